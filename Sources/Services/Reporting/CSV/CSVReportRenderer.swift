import ClusterModel
import Rollout

/// Renders a report as one combined CSV table. The cluster and each objective, workload, outage, run, zone, node, probe,
/// task and change of a machine has a row. Times are in the report's time zone.
package enum CSVReportRenderer {
    package static func render(_ report: AvailabilityReport) -> String {
        let writer = ReportTextWriter(.plain, report)
        var rows: [Row] = []
        func add(_ scope: String, _ name: String, kind: String = "", zone: String = "", _ row: Row) {
            rows.append(row.with([("scope", scope), ("name", name), ("kind", kind), ("zone", zone)]))
        }
        add("cluster", report.cluster, Row(report.totals))
        for objective in report.objectives { add("objective", objective.workload, Row(objective)) }
        for workload in report.workloads {
            add("workload", workload.workload, kind: workload.kind, Row(workload.figures))
        }
        for (workload, outage) in report.outages { add("outage", workload, Row(outage)) }
        for run in report.runs { add("run", run.id, kind: run.purposeTitle, Row(run, writer)) }
        for zone in report.zones {
            add("zone", zone.zone, zone: zone.zone, Row(zone.figures, out: zone.secondsOutOfService))
        }
        for node in report.nodes {
            add(
                "node",
                node.node,
                kind: "Node",
                zone: node.zone ?? "",
                Row(node.figures, out: node.secondsOutOfService)
            )
        }
        if let api = report.controlPlane { add("control-plane", api.name, kind: api.source, Row(api.figures)) }
        for probe in report.probes {
            add("probe", "\(probe.workload) \(probe.name)", kind: probe.source, Row(probe.figures))
        }
        for task in report.runs.flatMap({ $0.tasks ?? [] }) {
            add("task", task.label, kind: task.role?.rawValue ?? "once", Row(task))
        }
        for (_, node, change) in report.changesByMachine {
            add("change", node, kind: change.kind.rawValue, Row(change))
        }
        return text(rows, report)
    }

    /// Add new columns at the end, because programs rely on the column positions.
    private static let columns = [
        "cluster", "from", "to", "scope", "name", "kind", "zone", "seconds_observed", "seconds_unobserved",
        "seconds_down",
        "seconds_down_planned", "seconds_down_unplanned", "seconds_below_budget", "outages", "outages_planned",
        "availability", "availability_without_planned", "mttr", "mtbf", "mttd", "seconds_out_of_service", "coverage",
        "time_zone", "availability_percent", "downtime", "target_percent", "kept", "error_budget_left", "planned",
        "state",
        "nodes_done", "nodes", "reason", "from_rfc3339", "to_rfc3339",
    ]

    private static func text(_ rows: [Row], _ report: AvailabilityReport) -> String {
        let local = LocalTimeFormatter(report.timeZone)
        let common = [
            "cluster": report.cluster, "from": report.period.from, "to": report.period.to,
            "time_zone": report.period.timeZone,
        ]
        let lines = rows.map { row -> [String] in
            var cells = common.merging(row.cells) { $1 }
            for column in ["from", "to"] {
                guard let instant = cells[column].flatMap({ Instant(text: $0) }) else { continue }
                cells[column] = local.text(instant)
                cells[column + "_rfc3339"] = local.withOffset(instant)
            }
            return columns.map { cells[$0] ?? "" }
        }
        return CSVText.of([columns] + lines)
    }

    /// The cells of one row, by column name. Other columns stay empty.
    private struct Row {
        var cells: [String: String] = [:]

        func with(_ more: [(String, String)]) -> Row { Row(cells: cells.merging(more) { $1 }) }

        private init(cells: [String: String]) { self.cells = cells }

        private init(_ cells: [String: String?]) { self.cells = cells.compactMapValues(\.self) }

        init(_ change: MachineChange) { cells = ["reason": change.text] }

        init(_ figures: AvailabilityReport.AvailabilityStatistics, out: Double? = nil) {
            self.init([
                "seconds_observed": "\(figures.secondsObserved)", "seconds_unobserved": "\(figures.secondsUnobserved)",
                "seconds_down": "\(figures.secondsDown)", "seconds_down_planned": "\(figures.secondsDownPlanned)",
                "seconds_down_unplanned": "\(figures.secondsDownUnplanned)",
                "seconds_below_budget": "\(figures.secondsBelowBudget)", "outages": "\(figures.outages)",
                "outages_planned": "\(figures.outagesPlanned)", "availability": number(figures.availability),
                "availability_without_planned": number(figures.availabilityWithoutPlanned),
                "mttr": number(figures.mttr),
                "mtbf": number(figures.mtbf), "mttd": number(figures.mttd), "seconds_out_of_service": number(out),
                "coverage": number(figures.coverage),
                "availability_percent": figures.isKnown ? percent(figures.availability) : nil,
                "downtime": durationText(figures.secondsDown),
            ])
        }

        init(_ objective: AvailabilityReport.SLOResult) {
            let kept: String = objective.isMet.map { $0 ? "kept" : "not kept" } ?? "not known"
            self.init([
                "from": objective.from, "to": objective.to, "seconds_down": "\(objective.counted.secondsSpent)",
                "availability": number(objective.availability), "coverage": number(objective.coverage),
                "availability_percent": percent(objective.outcome.availability),
                "downtime": durationText(objective.counted.secondsSpent),
                "target_percent": percent(objective.target), "kept": kept,
                "error_budget_left": durationText(objective.counted.secondsLeft),
            ])
        }

        init(_ outage: AvailabilityReport.Outage) {
            self.init([
                "from": outage.from, "to": outage.to, "seconds_down": "\(outage.seconds)",
                "downtime": durationText(outage.seconds),
                "planned": outage.planned ? "planned" : "unplanned", "state": outage.over ? "over" : "still down",
                "reason": outage.causeText,
            ])
        }

        init(_ task: BetweenWavesTaskSummary) {
            self.init([
                "from": task.startedAt ?? "", "to": task.endedAt ?? "", "state": task.state.label.lowercased(),
                "seconds_out_of_service": number(task.role == nil ? nil : task.seconds),
                "reason": task.reason?.description,
            ])
        }

        init(_ run: AvailabilityReport.Run, _ writer: ReportTextWriter) {
            let remarks = [
                run.reason?.description, run.unfinishedText.map(writer.write), run.skippedEntries.summaryText,
            ]
            self.init([
                "from": run.startedAt, "to": run.endedAt ?? "", "state": run.state.rawValue,
                "nodes_done": "\(run.doneNodeCount)",
                "nodes": "\(run.totalNodeCount)",
                "reason": remarks.compactMap(\.self).joined(separator: "; "),
            ])
        }
    }

    private static func number(_ value: Double?) -> String? { value.map { "\($0)" } }

    /// Formats a fraction as a percentage such as `99.95`. The value is truncated, not rounded, as in all reports.
    private static func percent(_ share: Double?) -> String? {
        share.map { String(ReportNumberFormatter.percent($0).dropLast(2)) }
    }

    /// Formats seconds as `26:03:05`, which a spreadsheet can sum.
    private static func durationText(_ seconds: Double) -> String {
        let whole = Int(abs(seconds).rounded())
        func two(_ number: Int) -> String { number < 10 ? "0\(number)" : "\(number)" }
        return "\(seconds < 0 ? "-" : "")\(whole / 3600):\(two(whole / 60 % 60)):\(two(whole % 60))"
    }
}
