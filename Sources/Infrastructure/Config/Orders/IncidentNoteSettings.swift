/// A note on an incident that an order carries to a site. Its keys are the options of `evenkeel history note`.
package struct IncidentNoteSettings: Hashable, Sendable, Codable {
    package var incident: String
    var cause: String?
    var action: String?
    var ticket: String?
    var excluded: Bool?
    var workloads: [String]

    package static func load(file: String, text: String) throws(YAMLValidationError) -> Self {
        let report = YAMLDiagnosticCollector(file: file, emptyValue: .refused)
        let root = YAMLValueWithLocation.root(of: text, schema: nil, report: report)
        if root == nil, report.isEmpty {
            report.add("the file is empty", fix: "add `incident` and `cause`", line: 1, column: 1)
        }
        let keys = root?.mapping(keys: ["incident", "cause", "action", "ticket", "excluded", "workload"])
        return try report.finish(keys.flatMap(read))
    }

    private static func read(_ keys: YAMLMapping) -> Self? {
        guard let incident = keys.required("incident")?.singleLine("the incident ID") else { return nil }
        guard ["cause", "action", "ticket", "excluded"].contains(where: keys.has) else {
            return keys.node.reportProblem(
                "the note changes nothing",
                fix: "add `cause`, `action`, `ticket` or `excluded`"
            )
        }
        func text(_ key: String) -> String? {
            keys[key].flatMap { $0.scalarText == "" ? "" : $0.singleLine("the value") }
        }
        return Self(
            incident: incident,
            cause: text("cause"),
            action: text("action"),
            ticket: text("ticket"),
            excluded: keys["excluded"]?.boolean(),
            workloads: keys["workload"]?.oneOrMore(of: "workloads") { $0.singleLine("the workload") } ?? []
        )
    }

    /// The arguments of `evenkeel history note`.
    package var arguments: [String] {
        let texts =
            [("--cause", cause), ("--action", action), ("--ticket", ticket)] + workloads.map { ("--workload", $0) }
        // Only `--option=VALUE` allows a dash at the start of a value, but it cannot give an empty one.
        let options = texts.flatMap { option, text in
            text.map { $0.isEmpty ? [option, ""] : ["\(option)=\($0)"] } ?? []
        }
        return [incident] + options + (excluded.map { [$0 ? "--excluded" : "--no-excluded"] } ?? [])
    }
}
