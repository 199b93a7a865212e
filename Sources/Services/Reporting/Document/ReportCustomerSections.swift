import Availability
import ClusterModel
import Rollout

/// The sections of a report that are for the customer: objectives, calendar, incidents and maintenance.
struct ReportCustomerSections {
    private let report: AvailabilityReport
    /// The start of the JSON paths of the figures that count only the workloads with objectives.
    private let root: String

    init(report: AvailabilityReport) { (self.report, root) = report.customerView }

    /// With more incidents, the table has the longest ones and those with a note.
    private static let maxIncidents = 25

    var sections: [Document.Section] {
        let calendar = report.run == nil ? ReportCalendar(report.days, at: root + "days") : nil
        return [
            .init(title: "Objectives", blocks: objectives),
            .init(title: "Calendar", blocks: calendar.map { [.calendar($0)] } ?? []),
            .init(title: "Incidents", blocks: incidents), .init(title: "API server outages", blocks: apiOutages),
            .init(title: "Maintenance work", blocks: maintenance),
            .init(title: "Methodology", blocks: [.definitions(definitions)]),
        ]
    }

    // MARK: Objectives

    private var objectives: [Document.Block] {
        if report.objectives.isEmpty {
            return report.run == nil ? [.note(ReportSummary.noObjective)] : []
        }
        let rows = report.objectives.withPaths("objectives").map { path, objective -> [ReportText] in
            [
                .detailed(.name(objective.title), terms(of: objective)), .verdict(objective.outcome.met),
                .number(.percent(objective.target), at: path + ".target"), availability(of: objective, at: path),
                downtime(of: objective, at: path),
            ]
        }
        let headings = ["Objective", "Result", "Target", "Availability", "Downtime"]
        return Document.Table(caption: "Objectives", headings: headings, textColumns: 2, rows: rows).blocks
    }

    private func terms(of objective: AvailabilityReport.SLOResult) -> [ReportText] {
        let pattern = objective.name.map { _ in ReportText.name(objective.workload) }
        let members = [pattern, objective.countingText].compactMap(\.self)
        var terms = (members.isEmpty ? [] : [ReportText.list(members)]) + [objective.sourceText].compactMap(\.self)
        terms.append(objective.plannedCounts ? "maintenance counted" : "maintenance not counted")
        if objective.from != report.period.from { terms.append("evaluated since \(ReportText.time(objective.from))") }
        return terms
    }

    private func availability(of objective: AvailabilityReport.SLOResult, at path: String) -> ReportText {
        func share(_ outcome: AvailabilityReport.ObjectiveOutcome, _ key: String) -> ReportText {
            .number(.availability(outcome.availability, target: objective.target), at: "\(path).\(key).availability")
        }
        var details: [ReportText] = []
        if objective.afterExclusions != nil {
            let result = ReportText.words(ReportText.verdictWord(objective.measured.met))
            details.append("before exclusions: \(share(objective.measured, "measured")) (\(result))")
        }
        if objective.outcome.availability == nil || objective.outcome.met == nil {
            let coverage = ReportText.number(.coverage(objective.coverage), at: path + ".coverage")
            if objective.coverage != nil { details.append("data for \(coverage) of the time") }
        }
        return .detailed(share(objective.outcome, objective.outcomeKey), details)
    }

    private func downtime(of objective: AvailabilityReport.SLOResult, at objectivePath: String) -> ReportText {
        let (outcome, path) = (objective.outcome, "\(objectivePath).\(objective.outcomeKey)")
        let allowed = ReportText.duration(outcome.secondsAllowed, at: path + ".secondsAllowed")
        let hasResult = outcome.met != nil || outcome.secondsSpent > 0
        let spent = ReportText.duration(hasResult ? outcome.secondsSpent : nil, at: path + ".secondsSpent")
        let isSum = objective.appliesTo == .average && outcome.workloads.count > 1
        let worst = !isSum && outcome.workloads.count > 1 && outcome.secondsSpent > 0 ? outcome.workloads.first : nil
        let earlier = ReportText.duration(
            objective.secondsSpentBefore,
            at: objectivePath + ".secondsSpentBefore"
        )
        return spent.with(
            "allowed: \(allowed)",
            isSum ? "summed over all workloads" : worst.map { .name($0.workload) },
            objective.secondsSpentBefore > 0 ? "before this period: \(earlier)" : nil
        )
    }

    // MARK: Incidents

    private var incidents: [Document.Block] {
        let all = report.incidents.withPaths(root + "incidents")
        if all.isEmpty {
            return [.note(report.overall.measured.hasResult ? "No incidents occurred." : "There is not enough data.")]
        }
        let longest = Set(all.sorted { $0.row.seconds > $1.row.seconds }.prefix(Self.maxIncidents).map(\.path))
        let shown = all.filter { longest.contains($0.path) || !$0.row.notes.isEmpty }
        let rows = shown.map { path, incident -> [ReportText] in
            let length = ReportText.duration(incident.seconds, at: path + ".seconds")
            return [
                .time(incident.from), length.with(incident.over ? nil : "still down at the last observation"),
                affected(by: incident, at: path), cause(of: incident), kind(of: incident, at: path),
            ]
        }
        let headings = ["Began", "Lasted", "Affected", "Cause", "Type"]
        let table = Document.Table(caption: "Incidents", headings: headings, textColumns: 5, rows: rows)
        if shown.count == all.count { return table.blocks }
        let listed = Set(shown.map(\.path))
        let rest = all.filter { !listed.contains($0.path) }.map(\.row)
        let sums = Dictionary(grouping: rest.flatMap(\.downtimes), by: \.affected).sorted { $0.key < $1.key }.map {
            name,
            parts -> ReportText in
            let planned = parts.map(\.secondsPlanned).filter { $0 > 0 }
            let text = ReportText.list([.name(name), .sum(parts.map(\.seconds))], separator: " ")
            return planned.isEmpty ? text : .list([text, "planned: \(ReportText.sum(planned))"])
        }
        return table.blocks + [
            .note("Shorter incidents not listed here: \(rest.count)."),
            .note(
                "They lasted \(ReportText.sum(rest.map(\.seconds))) in total. By workload: \(ReportText.list(sums, separator: "; "))."
            ),
        ]
    }

    /// With objectives, each workload has its own downtime, so that a reader can add up the downtime of an objective.
    private func affected(by incident: AvailabilityReport.Incident, at path: String) -> ReportText {
        guard !report.objectives.isEmpty, incident.downtimes.count > 1 else {
            return .names(incident.affected, limit: 4)
        }
        let items = incident.downtimes.withPaths(path + ".downtimes").map { path, time -> ReportText in
            var parts = [ReportText.duration(time.seconds, at: path + ".seconds")]
            if !incident.planned, time.secondsPlanned > 0 {
                parts.append("planned: \(ReportText.duration(time.secondsPlanned, at: path + ".secondsPlanned"))")
            }
            if !incident.excluded, time.secondsExcluded > 0 {
                parts.append("excluded: \(ReportText.duration(time.secondsExcluded, at: path + ".secondsExcluded"))")
            }
            return "\(name: time.affected) (\(ReportText.list(parts)))"
        }
        return .list(items)
    }

    /// A person's note comes first, and what the cluster showed below it.
    private func cause(of incident: AvailabilityReport.Incident) -> ReportText {
        let tickets = incident.noted(\.ticket)
        let actions = incident.noted(\.action).map(ReportText.verbatim)
        let isExplained = incident.notes.contains { $0.cause != nil }
        let hasReason = incident.reasons.contains { $0.code != .unknown }
        return incident.causeText.with(
            isExplained && hasReason ? "observed: \(incident.reasons.reportText)" : nil,
            incident.outages.allSatisfy { $0.source == .probe } ? "seen only by a probe" : nil,
            actions.isEmpty ? nil : "action taken: \(ReportText.list(actions, separator: "; "))",
            tickets.isEmpty ? nil : "ticket: \(ReportText.names(tickets))"
        )
    }

    private func kind(of incident: AvailabilityReport.Incident, at path: String) -> ReportText {
        var details: [ReportText] = []
        if !incident.planned, incident.secondsPlanned > 0 {
            details.append("planned: \(ReportText.duration(incident.secondsPlanned, at: path + ".secondsPlanned"))")
        }
        if !incident.excluded, incident.secondsExcluded > 0 {
            details.append("excluded: \(ReportText.duration(incident.secondsExcluded, at: path + ".secondsExcluded"))")
        } else if !incident.excluded, incident.outages.contains(where: \.excluded) {
            let names = incident.outages.filter(\.excluded).map(\.affected).withoutRepeats
            details.append("excluded: \(ReportText.names(names))")
        }
        return .detailed(.result(.words(incident.kind.word), incident.kind.style), details)
    }

    /// Workloads can serve without the API, so its outages are no incidents.
    private var apiOutages: [Document.Block] {
        let all = (report.controlPlane?.outages ?? []).withPaths("controlPlane.outages")
        let longest = Set(all.sorted { $0.row.seconds > $1.row.seconds }.prefix(Self.maxIncidents).map(\.path))
        let rows = all.filter { longest.contains($0.path) }.map { path, outage -> [ReportText] in
            [
                .time(outage.from),
                ReportText.duration(outage.seconds, at: path + ".seconds").with(
                    outage.over ? nil : "still down at the last observation"
                ),
                report.cause(ofAPIOutage: outage),
                outage.planned ? .result("planned", .plain) : .result("unplanned", .warning),
            ]
        }
        let headings = ["Began", "Lasted", "Cause", "Type"]
        return Document.Table(caption: "API server outages", headings: headings, textColumns: 4, rows: rows)
            .blocks
            + (rows.count < all.count
                ? [.note("Only the longest are shown. See the JSON report for the full list.")] : [])
    }

    // MARK: Maintenance

    private var maintenance: [Document.Block] {
        if report.maintained.isEmpty { return [.note("No node was taken out of service.")] }
        let rows = report.maintained.withPaths(root + "maintained").map { path, work -> [ReportText] in
            let run = report.runs.first { $0.id == work.run }
            let api = report.controlPlane?.outages.filter { ($0.cause?.run ?? $0.duringTask?.run) == work.run } ?? []
            return [
                .time(work.from), title(of: work, run).with(work.playbook.map(ReportText.name)), result(of: work, run),
                .duration(
                    report.overall.secondsObserved > 0 || !api.isEmpty ? work.secondsDown : nil,
                    at: path + ".secondsDown"
                )
                .with(api.isEmpty ? nil : "API server: \(ReportText.sum(api.map(\.seconds)))"),
            ]
        }
        let headings = ["Began", "Work", "Result", "Downtime"]
        return Document.Table(caption: "Maintenance work", headings: headings, textColumns: 3, rows: rows).blocks
    }

    private func title(of work: AvailabilityReport.MaintenanceSummary, _ run: AvailabilityReport.Run?) -> ReportText {
        if let label = run?.label { return .message(label) }
        switch work.kind {
        case .upgrade: return "Upgrade to \(name: work.version ?? "")"
        case .maintenance: return "Node maintenance"
        case .replacement: return "Node replacement"
        case .drain: return "Manual work on a node"
        }
    }

    private func result(of work: AvailabilityReport.MaintenanceSummary, _ run: AvailabilityReport.Run?) -> ReportText {
        // Nodes that the run never reached, or that it skipped, are not done either.
        let unreached = run?.maintenances.filter { [.pending, .admitted].contains($0.state) }.map(\.node) ?? []
        let skipped = run?.skippedNodes.map(\.node) ?? []
        let open = (work.nodesNotDone + skipped + unreached).withoutRepeats
        let failed = run?.maintenances.filter { $0.state == .failed }.map(\.node).filter(open.contains) ?? []
        let undone = run?.nodesUndone?.filter(open.contains) ?? []
        let done: ReportText = work.nodesDone.count == 1 ? "\(1) node done" : "\(work.nodesDone.count) nodes done"
        return done.with(
            (1...3).contains(work.nodesDone.count) ? ReportText.names(work.nodesDone) : nil,
            open.isEmpty ? nil : "not done: \(ReportText.names(open, limit: 3))",
            failed.isEmpty ? nil : "failed on \(ReportText.names(failed, limit: 3))",
            undone.isEmpty ? nil : "rolled back on \(ReportText.names(undone, limit: 3))",
            run?.state.isActive == true ? "still in progress" : nil
        )
    }

    // MARK: Definitions

    private var definitions: [(term: ReportText, meaning: ReportText)] {
        var all: [(term: ReportText, meaning: ReportText)] = [
            (
                "Incident",
                "A workload had no healthy pod or failed its probe. Overlapping outages count as one incident."
            ),
            ("Downtime", "Time during which any workload was down. An SLO counts only its own workloads."),
            ("Planned", "The outage was caused by maintenance that completed as planned."),
            (
                "No data",
                """
                This time counts as neither uptime nor downtime. An SLO is evaluated only if there is data for at \
                least \(name: "90 %") of the period.
                """
            ),
        ]
        if let contracted = report.contracted {
            let observed = ReportText.duration(report.overall.secondsObserved, at: root + "overall.secondsObserved")
            all.insert(
                (
                    "Availability",
                    """
                    One minus (downtime ÷ observed time); the observed time was \(observed). For an SLO that averages \
                    several workloads, both values are summed across those workloads.
                    """
                ),
                at: 2
            )
            let scope: ReportText = "This report covers only workloads that have an SLO."
            let others: [ReportText] =
                contracted.otherIncidents.isEmpty
                ? []
                : [
                    "Incidents in other workloads: \(contracted.otherIncidents.count)."
                ]
            all.insert(("Scope", .list([scope] + others, separator: " ")), at: 0)
        }
        if report.overall.afterExclusions != nil {
            all.append(("Excluded", "An outage that the operator has marked as not counting under the contract."))
        }
        return all
    }
}
