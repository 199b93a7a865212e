import Availability
import ClusterModel
import Rollout

/// Renders a report for the terminal: a summary, the objectives, the incidents with their causes, and the maintenance
/// work.
package struct TextReportRenderer {
    private let report: AvailabilityReport
    private let writer: ReportTextWriter
    private let width: Int

    /// A narrower terminal omits some columns, and leaves the room to names and causes.
    private static let wideTerminal = 100

    /// Renders the report for a terminal of `width` columns and `height` rows. If `height` is nil, no rows are omitted.
    package static func render(_ report: AvailabilityReport, width: Int, height: Int? = nil, color: Bool) -> String {
        if let evidence = report.evidence {
            return EvidenceTextRenderer.render(evidence, of: report, width: width, color: color)
        }
        return TextReportRenderer(report: report, writer: ReportTextWriter(.plain, report), width: width)
            .text(height: height, color: color)
    }

    private func text(height: Int?, color: Bool) -> String {
        let head = TextWrapper.text(TextReportSummary(report).lines, width: width, color: color)
        let workloads = TextTable(
            ReportColumns.workloads(of: report),
            report.affectedWorkloads.map(\.row),
            in: writer.wording
        )
        let probes = TextTable(ReportColumns.probes, report.probes, in: writer.wording)
        let incidents = table("INCIDENT", of: report.customerView.report.incidents)
        let main = (report.run == nil ? [objectives, incidents] : []).filter { !$0.rows.isEmpty }
        // A small terminal loses the last tables. If a run has not finished, its nodes matter most.
        let others: [TextTable]
        if let run = report.run {
            let first = run.state == .finished ? [objectives, workloads, nodes] : [nodes, objectives, workloads]
            others = first + [tasks, incidents, probes]
        } else {
            others = [
                table("NO OBJECTIVE", of: report.contracted?.otherIncidents ?? []), workloads, runs, nodes, tasks,
                probes,
            ]
        }
        let tables = main + others.filter { !$0.rows.isEmpty }
        // Reserve four terminal lines below the tables: an empty line, two lines of text and the shell prompt.
        let reserved = head.split(separator: "\n").count + 4 + (workNote.isEmpty ? 0 : 1)
        let shown = tables.fitted(into: height.map { $0 - reserved }, keeping: main.count)
        let texts = shown.map { table, omitted -> String in
            let rows = table.render(width: width, color: color)
            let note = table.columns.contains { $0.title == "REBOOT" } && rows.contains("REBOOT") ? workNote : ""
            return rows + (omitted > 0 ? "and \(omitted) more\n" : "") + note
        }
        let isCut = shown.count < tables.count || shown.contains { $0.omitted > 0 }
        let more = isCut ? "Everything is in --output html and --output csv.\n" : ""
        let rest = footer(listsWorkloads: shown.contains { $0.table.columns == workloads.columns })
        return ([head] + texts + [rest + more]).filter { !$0.isEmpty }.joined(separator: "\n")
    }

    /// The line below a run's table of nodes. Empty if the times in that table add up without it.
    private var workNote: String {
        let maintenances = report.run?.maintenances ?? []
        let hasParts = maintenances.contains { $0.reboot > 0 || $0.verify > 0 }
        return hasParts ? "WORK includes REBOOT and VERIFY.\n" : ""
    }

    // MARK: The tables

    private var objectives: TextTable {
        var columns: [TextTable.Column] = [
            .name("OBJECTIVE"), .left("RESULT"), .right("TARGET"), .right("AVAILABLE"),
            .left("COUNTS"), .right("DOWN"), .right("ALLOWED", isExtra: true),
        ]
        if width >= Self.wideTerminal { columns += [.right("DATA"), .left("MAINTENANCE", isExtra: true)] }
        var table = TextTable(columns)
        for objective in report.objectives {
            let outcome = objective.outcome
            let availability = ReportNumberWithFormat.availability(outcome.availability, target: objective.target)
            let method = objective.appliesTo == .average ? "average" : "lowest"
            let hasResult = outcome.met != nil || outcome.secondsSpent > 0
            table.add([
                .init(objective.title),
                .init(ReportText.verdictWord(outcome.met), ReportText.verdictStyle(outcome.met)),
                .init(ReportNumberFormatter.percent(objective.target)), .init(availability.text ?? "—"),
                .init(outcome.workloads.count > 1 ? method : ""),
                .init(hasResult ? length(outcome.secondsSpent) : "—"),
                .init(hasResult || outcome.secondsAllowed > 0 ? length(outcome.secondsAllowed) : "—"),
                .init(ReportNumberFormatter.coverage(objective.felt.coverage)),
                .init(objective.plannedCounts ? "counted" : "not counted"),
            ])
        }
        return table
    }

    /// The longest come first, because a small terminal shows only the first rows.
    private func table(_ title: String, of incidents: [AvailabilityReport.Incident]) -> TextTable {
        let isWide = width >= Self.wideTerminal
        var columns: [TextTable.Column] = [
            .left(title), .left("BEGAN"), .right("LASTED"), .left("AFFECTED", mayShrink: true),
            .left("CAUSE", mayShrink: true),
        ]
        if isWide { columns.append(.left("TYPE")) }
        var table = TextTable(columns)
        for incident in incidents.sorted(by: { ($1.seconds, $0.from) < ($0.seconds, $1.from) }) {
            let others = incident.affected.count > 1 ? " +\(incident.affected.count - 1)" : ""
            let first = TerminalText.truncated(incident.affected.first ?? "", to: (isWide ? 40 : 15) - others.count)
            let began = writer.write(.time(incident.from)).dropFirst("2026-".count)
            let cause = (incident.excluded && !isWide ? "excluded: " : "") + writer.write(incident.causeText)
            table.add([
                .init(incident.id, .dim), .init(String(began)), .init(length(incident.seconds)),
                .init(first + others), .init(cause),
                .init(incident.kind.word, incident.kind.style),
            ])
        }
        return table
    }

    /// Returns the table of nodes: their maintenance phases for one run, or their time out of service for a period.
    private var nodes: TextTable {
        guard let run = report.run else {
            let moved = report.nodes.filter { $0.secondsOutOfService > 0 || $0.figures.outages > 0 }
            return TextTable(ReportColumns.nodes, moved, in: writer.wording)
        }
        let moved = run.maintenances.filter { $0.outOfService > 0 || $0.state != .pending }
        let isDone: (AvailabilityReport.NodeMaintenance) -> Bool = { [.returned, .recovered].contains($0.state) }
        let rows = moved.filter { !isDone($0) } + moved.filter(isDone)
        return TextTable(ReportColumns.maintenances(of: run), rows, in: writer.wording)
    }

    /// Returns the table of tasks (the work between waves). A report for a period, such as a month, omits tasks that
    /// have not begun.
    private var tasks: TextTable {
        var table = TextTable([
            .left("TASK", mayShrink: true), .left("STATE"), .left("BEGAN"), .right("TOOK"),
            .left("STEPS", mayShrink: true),
        ])
        for task in report.runs.flatMap({ $0.tasks ?? [] }) where report.run != nil || task.state != .waiting {
            let began = task.startedAt.map { writer.write(.time($0, hasSeconds: true)) }
            table.add([
                .init(task.label), .init(task.state.label, task.state.style), .init(began ?? "—"),
                .init(began == nil ? "—" : length(task.seconds)), .init(task.role == nil ? "" : task.stepsText),
            ])
        }
        return table
    }

    private var runs: TextTable {
        let columns: [TextTable.Column] = [
            .left("WORK", mayShrink: true), .left("STARTED"), .left("STATE"), .right("NODES"),
            .right("PODS", isExtra: true),
            .right("TOOK"), .left("RUN", isExtra: true),
        ]
        var table = TextTable(columns, in: writer.wording)
        for run in report.runs {
            table.add([
                .init(run.title.description), .init(writer.write(.time(run.startedAt, hasSeconds: true))),
                .init(run.stateLabel, run.state == .finished ? .good : .warning),
                .init("\(run.returned) of \(run.totalNodeCount)"),
                .init("\(run.evictions)"), .init(length(run.seconds)), .init(run.id, .dim),
            ])
        }
        return table
    }

    /// Returns the footer. It counts the workloads and nodes that the tables omit, because they were unaffected or have
    /// no data.
    private func footer(listsWorkloads: Bool) -> String {
        let (affected, others) = (report.affectedWorkloads.count, report.unaffectedWorkloads)
        let (healthy, unseen) = (others.healthy.count, others.withoutData.count)
        var parts = affected > 0 && !listsWorkloads ? ["\(affected.counted("workload")) affected"] : []
        let observed = report.observation.secondsObserved / max(report.period.seconds, 1)
        if healthy > 0, report.run == nil, !MinimumMonitoredTimeCheck.isEnough(observed) {
            parts.append("too little data to judge \(healthy.counted(affected > 0 ? "other workload" : "workload"))")
        } else if healthy > 0 {
            let longest = (others.healthy + others.withoutData).map(\.figures.secondsUnobserved).max() ?? 0
            let isPartial = report.run != nil || report.hasTimeWithoutData
            let proviso = isPartial && longest > 0 ? "; no data for up to \(length(longest))" : ""
            parts.append("\(healthy.counted(affected > 0 ? "other workload" : "workload")) stayed healthy\(proviso)")
        }
        if unseen > 0 { parts.append("no data of \(unseen.counted("workload"))") }
        // If some work is unfinished, the summary has this count beside it.
        if let run = report.run, run.unfinishedText == nil, let text = run.unstartedText { parts.append(text) }
        let text = writer.wording.inOwnWords(parts.joined(separator: "; "))
        return parts.isEmpty ? "" : TextWrapper.text([(text, .plain)], width: width, color: false)
    }

    private func length(_ seconds: Double) -> String { ReportNumberFormatter.duration(seconds) }
}

extension [TextTable] {
    /// Removes rows, from the longest table first, until all tables together fit in `maxLines`.
    ///
    /// - Parameter keeping: the number of leading tables that lose rows only after all other tables are gone.
    fileprivate func fitted(into maxLines: Int?, keeping: Int) -> [(table: TextTable, omitted: Int)] {
        guard let maxLines else { return map { ($0, 0) } }
        var counts = map(\.rows.count)
        // Each table also needs an empty line and a header, and one more line if rows are omitted.
        func lines() -> Int { zip(counts, self).reduce(0) { $0 + $1.0 + ($1.0 < $1.1.rows.count ? 3 : 2) } }
        while lines() > maxLines {
            let candidates = counts.dropFirst(counts.count > keeping ? keeping : 0)
            guard let maxCount = candidates.max(), let index = candidates.lastIndex(of: maxCount) else { break }
            // If even two rows per table do not fit, drop the last table, and give its lines to the others.
            if maxCount > 2 {
                counts[index] -= 1
            } else if counts.count > Swift.max(1, keeping) {
                counts = prefix(counts.count - 1).map(\.rows.count)
            } else {
                break
            }
        }
        return zip(self, counts).map { ($0.prefix($1), $0.rows.count - $1) }
    }
}
