import Availability
import ClusterModel
import Rollout

/// Draws a run as a Gantt chart. Each node has a row with its maintenance phases, and the waves are shaded behind the
/// rows.
///
/// A long run is split into parts that each fit on one printed page.
package struct GanttChart {
    private let run: AvailabilityReport.Run
    private let page: HTMLPageFormatter

    private static let maxRows = 600
    /// The number of rows that fit on an A4 page.
    private static let rowsPerPage = 80
    private static let (label, right, top) = (210.0, 988.0, 26.0)

    package init(run: AvailabilityReport.Run, page: HTMLPageFormatter) { (self.run, self.page) = (run, page) }

    /// The chart as HTML. Empty if no node was taken out of service.
    package var markup: HTMLMarkup {
        let moved = run.maintenances.filter { $0.spans?.isEmpty == false }
        let shown = moved.sorted {
            ($0.wave, $0.spans?.first?.from ?? "", $0.node) < ($1.wave, $1.spans?.first?.from ?? "", $1.node)
        }
        .prefix(Self.maxRows)
        return Self.parts(of: Array(shown)).map(figure).joined + page.truncatedChartNote(moved.count > shown.count)
    }

    private static func parts(
        of services: [AvailabilityReport.NodeMaintenance]
    ) -> [[AvailabilityReport.NodeMaintenance]] {
        let waves = Dictionary(grouping: services, by: \.wave).sorted { $0.key < $1.key }.map(\.value)
        return waves.reduce(into: []) { parts, wave in
            if let last = parts.last, last.count + wave.count <= rowsPerPage {
                parts[parts.count - 1] += wave
            } else {
                let starts = stride(from: 0, to: wave.count, by: rowsPerPage)
                parts += starts.map { Array(wave.dropFirst($0).prefix(rowsPerPage)) }
            }
        }
    }

    /// Draws one part of the chart, with its own time axis.
    private func figure(_ services: [AvailabilityReport.NodeMaintenance]) -> HTMLMarkup {
        let numbers = services[0].wave...services[services.count - 1].wave
        let waves = run.waves.filter { numbers.contains($0.number) }
        let times =
            waves.flatMap { [$0.from, $0.to] } + services.flatMap { $0.spans ?? [] }.flatMap { [$0.from, $0.to] }
        let moments = times.compactMap(Instant.init(text:))
        let time = TimeRange(from: moments.min() ?? page.window.start, to: moments.max() ?? page.window.end)
        let height = services.count > 40 ? 14.0 : 24.0
        let bottom = Self.top + Double(services.count) * height
        let axis = TimeAxis(interval: time, left: Self.label, right: Self.right, localTime: page.localTime)
        let rows = services.enumerated().map { row($1, y: Self.top + Double($0) * height, height, axis) }.joined
        let name = page.localize(
            "Maintenance timeline (nodes: …) from … to …",
            "\(services.count)",
            "\(page.timeText(time.start))",
            "\(page.timeText(time.end))"
        )
        return """
            <figure class="card"><h3>\(page.untranslated(run.id))</h3>\(page.drawing(
                name,
                height: bottom + 24,
                "\(bands(waves, axis, bottom))\(axis.grid(top: Self.top, bottom: bottom))\(rows)"
            ))\(legend)</figure>

            """
    }

    private func bands(_ waves: [AvailabilityReport.Wave], _ axis: TimeAxis, _ bottom: Double) -> HTMLMarkup {
        waves.enumerated().map { index, wave -> HTMLMarkup in
            guard index % 2 == 0, let from = Instant(text: wave.from), let to = Instant(text: wave.to) else {
                return ""
            }
            let x = axis.x(from)
            return
                "<rect class=\"band\" x=\"\(x)\" y=\"2\" width=\"\(max(1, axis.x(to) - x))\" height=\"\(bottom - 2)\"/>"
        }.joined
    }

    private func row(
        _ service: AvailabilityReport.NodeMaintenance,
        y: Double,
        _ height: Double,
        _ axis: TimeAxis
    ) -> HTMLMarkup {
        let bars = (service.spans ?? []).map { span -> HTMLMarkup in
            guard let from = Instant(text: span.from), let to = Instant(text: span.to) else { return "" }
            let width = max(1.5, axis.x(to) - axis.x(from))
            let title =
                "\(service.node): \(page.localize(span.part.label)), \(page.duration(to.since(from).seconds))"
            return """
                <rect class="\(span.part.rawValue)" x="\(axis.x(from))" y="\(y + 3)" width="\(width)" \
                height="\(height - 6)" rx="2"><title>\(title)</title></rect>
                """
        }.joined
        let name = TerminalText.truncated((service.state == .failed ? "✗ " : "") + service.node, to: 30)
        return "<text class=\"ink end\" x=\"\(Self.label - 10)\" y=\"\(y + height / 2 + 4)\">\(name)</text>\(bars)"
    }

    private var legend: HTMLMarkup {
        page.legend(
            NodeTimeline.Part.allCases.map {
                ("<rect class=\"\($0.rawValue)\" width=\"18\" height=\"10\" rx=\"2\"/>", $0.label)
            }
        )
    }
}

extension NodeTimeline.Part {
    /// The phase is stored as "service", but Swarm, Compose and ECS use that word for a workload.
    fileprivate var label: String { self == .service ? "work" : rawValue }
}
