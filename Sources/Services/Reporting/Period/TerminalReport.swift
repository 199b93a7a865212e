import Availability
import ClusterModel
import Rollout

extension Document {
    /// A report for a terminal: a summary, the objectives, the incidents with their causes, and the maintenance work.
    ///
    /// - Parameter width: a narrow terminal omits some columns, and leaves the room to names and causes.
    package init(_ report: AvailabilityReport, forTerminalOf width: Int) {
        if let evidence = report.evidence {
            self.init(report, language: .en)
            useParagraphs(for: evidence)
        } else {
            self.init(HTMLPageFormatter(report, .en))
            sections =
                TerminalReport(report: report, writer: ReportTextWriter(.plain, report), isWide: width >= 100).sections
            footer = .text("Full details: --output html or --output csv.")
        }
    }
}

private struct TerminalReport {
    typealias Table = Document.Table

    let report: AvailabilityReport
    let writer: ReportTextWriter
    let isWide: Bool

    var sections: [Document.Section] {
        let head = TextReportSummary(report).lines.map { Document.Block.paragraph(.text($0), $1) }
        return [
            .init(blocks: head), .init(blocks: tables.flatMap(\.blocks)), .init(blocks: [.paragraph(.text(footer))]),
        ]
    }

    /// A small terminal loses the last tables. If a run has not finished, its nodes matter most.
    private var tables: [Table] {
        var workloads = Table(ReportColumns.workloads(of: report), report.affectedWorkloads.map(\.row))
        workloads.summary = .text(writer.wording.inOwnWords("\(workloads.rows.count.counted("workload")) affected"))
        let probes = Table(ReportColumns.probes, report.probes)
        var (objectives, incidents) = (objectives, table("INCIDENT", of: report.customerView.report.incidents))
        if let run = report.run {
            let first = run.state == .finished ? [objectives, workloads, nodes] : [nodes, objectives, workloads]
            return first + [tasks, incidents, probes]
        }
        (objectives.isEssential, incidents.isEssential) = (true, true)
        let others = table("INCIDENT (NO SLO)", of: report.contracted?.otherIncidents ?? [])
        return [objectives, incidents, others, workloads, runs, nodes, tasks, probes]
    }

    private var objectives: Table {
        var columns: [TextTable.Column] = [
            .name("OBJECTIVE"), .left("RESULT"), .right("TARGET"), .right("AVAILABLE"),
            .left("COUNTS"), .right("DOWN"), .right("ALLOWED", isExtra: true),
        ]
        if isWide { columns += [.right("DATA"), .left("MAINTENANCE", isExtra: true)] }
        let rows = report.objectives.map { objective -> [ReportText] in
            let outcome = objective.outcome
            let availability = ReportNumberWithFormat.availability(outcome.availability, target: objective.target)
            let method = objective.appliesTo == .average ? "average" : "lowest"
            let hasResult = outcome.met != nil || outcome.secondsSpent > 0
            return [
                .text(objective.title),
                .result(.words(ReportText.verdictWord(outcome.met)), ReportText.verdictStyle(outcome.met)),
                .text(ReportNumberFormatter.percent(objective.target)), .text(availability.text ?? "—"),
                .text(outcome.workloads.count > 1 ? method : ""),
                .text(hasResult ? length(outcome.secondsSpent) : "—"),
                .text(hasResult || outcome.secondsAllowed > 0 ? length(outcome.secondsAllowed) : "—"),
                .text(ReportNumberFormatter.coverage(objective.coverage)),
                objective.plannedCounts ? "counted" : "not counted",
            ]
        }
        return Table(columns, rows: rows)
    }

    /// The longest come first, because a small terminal shows only the first rows.
    private func table(_ title: String, of incidents: [AvailabilityReport.Incident]) -> Table {
        var columns: [TextTable.Column] = [
            .left(title), .left("BEGAN"), .right("LASTED"), .left("AFFECTED", mayShrink: true),
            .left("CAUSE", mayShrink: true),
        ]
        if isWide { columns.append(.left("TYPE")) }
        let rows = incidents.sorted { ($1.seconds, $0.from) < ($0.seconds, $1.from) }.map { incident -> [ReportText] in
            let others = incident.affected.count > 1 ? " +\(incident.affected.count - 1)" : ""
            let first = TerminalText.truncated(incident.affected.first ?? "", to: (isWide ? 40 : 15) - others.count)
            let began = writer.write(.time(incident.from)).dropFirst("2026-".count)
            let cause = (incident.excluded && !isWide ? "excluded: " : "") + writer.write(incident.causeText)
            return [
                .tinted(.name(incident.id), .dim), .text(String(began)), .text(length(incident.seconds)),
                .text(first + others), .text(cause), .result(.words(incident.kind.word), incident.kind.style),
            ]
        }
        return Table(columns, rows: rows)
    }

    /// The maintenance phases of the nodes for one run, or their time out of service for a period.
    private var nodes: Table {
        guard let run = report.run else {
            return Table(
                ReportColumns.nodes,
                report.nodes.filter { $0.secondsOutOfService > 0 || $0.figures.outages > 0 }
            )
        }
        let moved = run.maintenances.filter { $0.outOfService > 0 || $0.state != .pending }
        let isDone: (AvailabilityReport.NodeMaintenance) -> Bool = { [.returned, .recovered].contains($0.state) }
        var table = Table(ReportColumns.maintenances(of: run), moved.filter { !isDone($0) } + moved.filter(isDone))
        if moved.contains(where: { $0.reboot > 0 || $0.verify > 0 }) {
            table.remark = ("REBOOT", .text("WORK includes the time spent in REBOOT and VERIFY."))
        }
        return table
    }

    /// A report for a period, such as a month, omits tasks that have not begun.
    private var tasks: Table {
        let columns: [TextTable.Column] = [
            .left("TASK", mayShrink: true), .left("STATE"), .left("BEGAN"), .right("TOOK"),
            .left("STEPS", mayShrink: true),
        ]
        let tasks = report.runs.flatMap { $0.tasks ?? [] }.filter { report.run != nil || $0.state != .waiting }
        let rows = tasks.map { task -> [ReportText] in
            [
                .text(task.label), .result(.words(task.state.label), task.state.style),
                task.startedAt.map { .time($0, hasSeconds: true) } ?? .text("—"),
                .text(task.startedAt == nil ? "—" : length(task.seconds)),
                .text(task.role == nil ? "" : task.stepsText),
            ]
        }
        return Table(columns, rows: rows)
    }

    private var runs: Table {
        let columns: [TextTable.Column] = [
            .left("WORK", mayShrink: true), .left("STARTED"), .left("STATE"), .right("NODES"),
            .right("PODS", isExtra: true), .right("TOOK"), .left("RUN", isExtra: true),
        ]
        let rows = report.runs.map { run -> [ReportText] in
            [
                .message(run.title), .time(run.startedAt, hasSeconds: true),
                .result(.words(run.state.rawValue), run.state == .finished ? .good : .warning),
                .text("\(run.doneNodeCount) of \(run.totalNodeCount)"), .text("\(run.evictions)"),
                .text(length(run.seconds)), .tinted(.name(run.id), .dim),
            ]
        }
        return Table(columns, rows: rows)
    }

    /// Counts the workloads and nodes that the tables omit, because they were unaffected or have no data.
    private var footer: String {
        let (affected, others) = (report.affectedWorkloads.count, report.unaffectedWorkloads)
        let (healthy, unseen) = (others.healthy.count, others.withoutData.count)
        var parts: [String] = []
        let observed = report.observation.secondsObserved / max(report.period.seconds, 1)
        if healthy > 0, report.run == nil, !MinimumMonitoredTimeCheck.isEnough(observed) {
            parts.append("not enough data to evaluate \(healthy.counted(affected > 0 ? "other workload" : "workload"))")
        } else if healthy > 0 {
            let longest = (others.healthy + others.withoutData).map(\.figures.secondsUnobserved).max() ?? 0
            let isPartial = report.run != nil || report.hasTimeWithoutData
            let proviso = isPartial && longest > 0 ? "; data is missing for up to \(length(longest)) per workload" : ""
            parts.append("\(healthy.counted(affected > 0 ? "other workload" : "workload")) stayed healthy\(proviso)")
        }
        if unseen > 0 { parts.append("no data for \(unseen.counted("workload"))") }
        // If some work is unfinished, the summary has this count beside it.
        if let run = report.run, run.unfinishedText == nil, let text = run.unstartedText { parts.append(text) }
        return writer.wording.inOwnWords(parts.joined(separator: "; "))
    }

    private func length(_ seconds: Double) -> String { ReportNumberFormatter.duration(seconds) }
}
