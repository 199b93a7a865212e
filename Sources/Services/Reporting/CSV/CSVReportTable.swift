import Availability
import ClusterModel
import PlanModel
import Rollout

/// One kind of row of a report, as a CSV table of its own. Times are RFC 3339 in the report's time zone, and an empty
/// cell means that a figure is not known.
package enum CSVReportTable: String, Sendable, CaseIterable {
    case objectives, incidents, outages, days, workloads, nodes, zones, runs, tasks, probes, changes, evidence

    package func render(_ report: AvailabilityReport) -> String { CSVText.of(CSVTableBuilder(report).rows(of: self)) }
}

/// Add new columns at the end of a table, because programs rely on their positions.
private struct CSVTableBuilder {
    private typealias Column<Row> = (name: String, cell: (Row) -> String?)

    private let report: AvailabilityReport
    private let writer: ReportTextWriter
    private let localTime: LocalTimeFormatter

    init(_ report: AvailabilityReport) {
        self.report = report
        writer = ReportTextWriter(.plain, report)
        localTime = LocalTimeFormatter(report.timeZone)
    }

    func rows(of kind: CSVReportTable) -> [[String]] {
        switch kind {
        case .objectives: objectives
        case .incidents: incidents
        case .outages: outages
        case .days: days
        case .workloads: workloads
        case .nodes: nodes
        case .zones: zones
        case .runs: runs
        case .tasks: tasks
        case .probes: probes
        case .changes: changes
        case .evidence: evidence
        }
    }

    private var objectives: [[String]] {
        let columns: [Column<AvailabilityReport.SLOResult>] = [
            ("objective", { $0.workload }), ("from", { time($0.from) }), ("to", { time($0.to) }),
            ("applies_to", { $0.appliesTo.rawValue }), ("maintenance_counted", { flag($0.plannedCounts) }),
            ("target_percent", { String(ReportNumberFormatter.percent($0.target).dropLast(2)) }),
            ("result", { ReportText.verdictWord($0.outcome.met) }),
            ("availability_percent", { percent($0.outcome.availability, target: $0.target) }),
            ("result_before_exclusions", { ReportText.verdictWord($0.measured.met) }),
            ("availability_percent_before_exclusions", { percent($0.measured.availability, target: $0.target) }),
            ("seconds_down", { seconds($0.outcome.secondsSpent) }),
            ("seconds_allowed", { seconds($0.outcome.secondsAllowed) }),
            ("data_percent", { percent($0.coverage) }),
            ("below_target", { list($0.outcome.belowTarget) }), ("name", { $0.name }),
            ("probed_workloads", { list($0.byProbes) }),
        ]
        return table(columns, report.objectives)
    }

    private var incidents: [[String]] {
        let columns: [Column<AvailabilityReport.Incident>] = [
            ("incident", { $0.id }), ("from", { time($0.from) }), ("to", { time($0.to) }), ("over", { flag($0.over) }),
            ("seconds_down", { seconds($0.seconds) }), ("seconds_planned", { seconds($0.secondsPlanned) }),
            ("seconds_excluded", { seconds($0.secondsExcluded) }), ("type", { $0.kind.word }),
            ("affected", { list($0.affected) }), ("reason_codes", { codes($0.reasons) }),
            ("reason", { writer.write($0.reasons.reportText) }), ("cause", { list($0.noted(\.cause)) }),
            ("ticket", { list($0.notes.compactMap(\.ticket)) }), ("author", { list($0.notes.map(\.author)) }),
            ("action", { list($0.noted(\.action)) }),
        ]
        return table(columns, report.incidents)
    }

    private var outages: [[String]] {
        let columns: [Column<(incident: String, outage: AvailabilityReport.IncidentOutage)>] = [
            ("incident", { $0.incident }), ("affected", { $0.outage.affected }), ("from", { time($0.outage.from) }),
            ("to", { time($0.outage.to) }), ("seconds_down", { seconds($0.outage.seconds) }),
            ("planned", { flag($0.outage.planned) }), ("excluded", { flag($0.outage.excluded) }),
            ("source", { $0.outage.source.rawValue }), ("reason_codes", { codes($0.outage.reasons) }),
            ("reason", { writer.write($0.outage.reasons.reportText) }), ("cause", { $0.outage.note?.cause }),
            ("action", { $0.outage.note?.action }), ("ticket", { $0.outage.note?.ticket }),
        ]
        let merged = Dictionary(grouping: report.outages, by: \.workload)
        let rows = report.incidents.flatMap { incident in
            // An outage that both the pods and a probe have shown is one row, so that the column adds up.
            incident.outages.map { seen in
                let whole = merged[seen.affected]?.first { $0.outage.from <= seen.from && seen.from <= $0.outage.to }
                guard let whole = whole?.outage else { return seen }
                var row = incident.outages.first { $0.affected == seen.affected && $0.from == whole.from } ?? seen
                (row.from, row.to, row.seconds, row.planned) = (whole.from, whole.to, whole.seconds, whole.planned)
                (row.reasons, row.note) = (whole.reasons ?? row.reasons, whole.note)
                return row
            }.withoutRepeats.map { (incident: incident.id, outage: $0) }
        }
        return table(columns, rows)
    }

    private var days: [[String]] {
        let columns: [Column<AvailabilityReport.Day>] = [
            ("date", { $0.date }), ("seconds_down", { $0.known || $0.secondsDown > 0 ? seconds($0.secondsDown) : nil }),
            ("seconds_planned", { seconds($0.secondsDownPlanned) }),
            ("seconds_excluded", { seconds($0.secondsExcluded) }),
            ("seconds_without_data", { seconds($0.secondsUnobserved) }), ("incidents", { list($0.incidents) }),
            ("maintenances", { String($0.maintenances) }),
        ]
        return table(columns, report.days)
    }

    private var workloads: [[String]] {
        let names: [Column<AvailabilityReport.Workload>] = [("workload", { $0.workload }), ("kind", { $0.kind })]
        let rest: [Column<AvailabilityReport.Workload>] = [
            ("seconds_below_budget", { seconds($0.figures.secondsBelowBudget) }),
            ("seconds_excluded", { seconds($0.afterExclusions?.secondsExcluded ?? 0) }),
            (
                "availability_percent_after_exclusions",
                { percent($0.afterExclusions?.availability ?? $0.figures.knownAvailability) }
            ),
        ]
        return table(names + figures(\AvailabilityReport.Workload.figures) + rest, report.workloads)
    }

    private var nodes: [[String]] {
        let columns: [Column<AvailabilityReport.Node>] = [
            ("node", { $0.node }), ("zone", { $0.zone }), ("maintenances", { String($0.maintenanceCount) }),
            ("failed", { String($0.failed) }), ("seconds_out_of_service", { seconds($0.secondsOutOfService) }),
        ]
        return table(columns + figures(\AvailabilityReport.Node.figures), report.nodes)
    }

    private var zones: [[String]] {
        let columns: [Column<AvailabilityReport.ZoneStatistics>] = [
            ("zone", { $0.zone }), ("nodes", { String($0.nodes) }),
            ("seconds_out_of_service", { seconds($0.secondsOutOfService) }),
        ]
        return table(columns + figures(\AvailabilityReport.ZoneStatistics.figures), report.zones)
    }

    private var runs: [[String]] {
        let columns: [Column<AvailabilityReport.Run>] = [
            ("run", { $0.id }), ("work", { $0.title.description }), ("started_by", { $0.startedBy }),
            ("from", { time($0.startedAt) }), ("to", { time($0.endedAt) }), ("seconds", { seconds($0.seconds) }),
            ("state", { $0.state.rawValue }), ("nodes", { String($0.totalNodeCount) }),
            ("nodes_done", { String($0.doneNodeCount) }), ("nodes_failed", { String($0.failed) }),
            ("left_out", { list($0.skippedEntries.map(\.node)) }), ("pods_moved", { String($0.evictions) }),
            ("reason", { $0.reason?.description }),
        ]
        return table(columns + approvalColumns { $0.approvals ?? [] }, report.runs)
    }

    private var tasks: [[String]] {
        let columns: [Column<(run: String, task: BetweenWavesTaskSummary)>] = [
            ("run", { $0.run }), ("task", { $0.task.name }), ("version", { $0.task.version }),
            ("state", { $0.task.state.label.lowercased() }), ("from", { time($0.task.startedAt) }),
            ("to", { time($0.task.endedAt) }), ("seconds", { seconds($0.task.seconds) }),
            ("reason", { $0.task.reason?.description }),
        ]
        return table(columns, report.runs.flatMap { run in (run.tasks ?? []).map { (run: run.id, task: $0) } })
    }

    private var changes: [[String]] {
        let columns: [Column<(run: String, node: String, change: MachineChange)>] = [
            ("run", { $0.run }), ("node", { $0.node }), ("kind", { $0.change.kind.rawValue }),
            ("name", { $0.change.name }), ("before", { $0.change.before }), ("after", { $0.change.after }),
        ]
        return table(columns, report.changesByMachine)
    }

    /// The probes of workloads, and that of the cluster's API.
    private var probes: [[String]] {
        let columns: [Column<AvailabilityReport.ProbeStatistics>] = [
            ("workload", { $0.workload }), ("probe", { $0.name }), ("source", { $0.source }),
        ]
        let rows = report.probes + (report.controlPlane.map { [$0] } ?? [])
        return table(columns + figures(\AvailabilityReport.ProbeStatistics.figures), rows)
    }

    /// A maintenance has one row for each version that is recorded, and one row if there is none.
    private var evidence: [[String]] {
        typealias Row = (entry: NodeEvidence, change: MachineChange?)
        let work: [Column<Row>] = [
            ("node", { $0.entry.node }), ("from", { time($0.entry.from) }), ("to", { time($0.entry.to) }),
            ("run", { $0.entry.run }), ("work", { "\($0.entry.work)" }), ("playbook", { $0.entry.playbook }),
            ("plan_sha256", { $0.entry.planDigest }), ("done_by", { list($0.entry.users) }),
            ("schedule", { $0.entry.schedule }),
        ]
        let result: [Column<Row>] = [
            ("result", { $0.entry.result.word }), ("reason", { $0.entry.reason?.description }),
            ("versions_recorded", { flag($0.entry.changes != nil) }), ("kind", { $0.change?.kind.rawValue }),
            ("name", { $0.change?.name }), ("before", { $0.change?.before }), ("after", { $0.change?.after }),
            ("incidents", { $0.entry.incidents?.map(\.description).joined(separator: "; ") }),
            ("method", { $0.entry.method?.rawValue }),
        ]
        let rows = (report.evidence ?? []).flatMap { entry -> [Row] in
            entry.versions.isEmpty ? [(entry, nil)] : entry.versions.map { (entry, $0) }
        }
        return table(work + approvalColumns { (row: Row) in row.entry.approvals } + result, rows)
    }

    private func approvalColumns<Row>(_ approvals: @escaping (Row) -> [RunApproval]) -> [Column<Row>] {
        [
            ("ticket", { list(approvals($0).flatMap(\.tickets)) }),
            ("approved_by", { list(approvals($0).flatMap(\.approvers)) }),
            ("order", { list(approvals($0).compactMap(\.order?.description)) }),
            ("order_note", { list(approvals($0).compactMap(\.note)) }),
        ]
    }

    private func figures<Row>(_ path: KeyPath<Row, AvailabilityReport.AvailabilityStatistics>) -> [Column<Row>] {
        let columns: [Column<AvailabilityReport.AvailabilityStatistics>] = [
            ("availability_percent", { percent($0.knownAvailability) }), ("data_percent", { percent($0.coverage) }),
            ("seconds_down", { $0.secondsObserved > 0 ? seconds($0.secondsDown) : nil }),
            ("seconds_planned", { seconds($0.secondsDownPlanned) }), ("outages", { String($0.outages) }),
            ("mttr_seconds", { seconds($0.mttr) }),
        ]
        return columns.map { column -> Column<Row> in (column.name, { column.cell($0[keyPath: path]) }) }
    }

    private func table<Row>(_ columns: [Column<Row>], _ rows: [Row]) -> [[String]] {
        let header: [String] = ["cluster"] + columns.map { $0.name }
        return [header] + rows.map { row -> [String] in [report.cluster] + columns.map { $0.cell(row) ?? "" } }
    }

    // MARK: Cells

    private func time(_ text: String?) -> String? { text.flatMap { Instant(text: $0) }.map(localTime.withOffset) }
    private func flag(_ value: Bool) -> String { value ? "yes" : "no" }
    private func list(_ items: [String]) -> String { items.withoutRepeats.joined(separator: "; ") }
    private func codes(_ reasons: [OutageReason]) -> String { list(reasons.map(\.code.rawValue)) }
    private func seconds(_ value: Double?) -> String? { value.map(ReportNumberFormatter.ratio) }

    private func percent(_ share: Double?, target: Double? = nil) -> String? {
        share.map { String(ReportNumberFormatter.availability($0, target: target).dropLast(2)) }
    }
}

extension LocalTimeFormatter {
    /// Formats the instant as RFC 3339 with the zone's offset: `2026-10-01T09:30:15+09:00`.
    func withOffset(_ instant: Instant) -> String {
        let minutes = offset(at: instant) / 60_000
        let digits = [abs(minutes) / 60, abs(minutes) % 60].map { $0 < 10 ? "0\($0)" : "\($0)" }
        let zone = minutes == 0 ? "Z" : (minutes < 0 ? "-" : "+") + digits.joined(separator: ":")
        return text(instant).replacing(" ", with: "T") + zone
    }
}
