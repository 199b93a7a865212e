/// Builds text in the OpenMetrics format (openmetrics.io, version 1.0).
package struct OpenMetricsWriter {
    package typealias Value = (labels: [(String, String)], value: Double)

    private var lines: [String] = []

    package init() {}

    /// The metric families without the end marker, so that other families can follow.
    package var families: String { lines.map { $0 + "\n" }.joined() }
    package var finished: String { families + "# EOF\n" }

    /// Appends a gauge metric family. A family without values is omitted.
    package mutating func gauge(
        _ name: String,
        unit: String?,
        _ help: String,
        _ values: () -> [Value]
    ) {
        let values = values()
        if values.isEmpty { return }
        lines.append("# HELP \(name) \(help)")
        lines.append("# TYPE \(name) gauge")
        if let unit { lines.append("# UNIT \(name) \(unit)") }
        var written: Set<String> = []
        for (labels, value) in values {
            let text = labels.map { "\($0)=\"\(Self.escaped($1))\"" }.joined(separator: ",")
            // Skip duplicates: the settings might define an objective twice, and Prometheus rejects duplicate series.
            if written.insert(text).inserted { lines.append("\(name){\(text)} \(value)") }
        }
    }

    private static func escaped(_ value: String) -> String {
        value.replacing("\\", with: "\\\\").replacing("\"", with: "\\\"").replacing("\n", with: "\\n")
    }
}
