import ClusterModel
import Rollout

/// Renders a report for the terminal: a summary, the objectives, the outages with their causes, and the maintenance
/// work.
package enum TextReportRenderer {
    /// Renders the report for a terminal of `width` columns and `height` rows. If `height` is nil, no rows are omitted.
    package static func render(_ report: AvailabilityReport, width: Int, height: Int? = nil, color: Bool) -> String {
        let head = TextWrapper.text(summaryLines(report), width: width, color: color)
        let workloads = TextTable(ReportColumns.workloads, report.workloads.filter(\.figures.wasAffected))
        let (outages, probes) = (outages(report), TextTable(ReportColumns.probes, report.probes))
        var tables =
            report.run == nil
            ? [objectives(report), workloads, outages, runs(report), nodes(report), tasks(report), probes]
            : [objectives(report), workloads, nodes(report), tasks(report), outages, probes]
        tables.removeAll(where: \.rows.isEmpty)
        let rest = footer(report)
        // Reserve four terminal lines below the tables: an empty line, two lines of text and the shell prompt.
        let shown = tables.fitted(into: height.map { $0 - head.split(separator: "\n").count - 4 })
        let texts = shown.map { table, omitted in
            table.render(width: width, color: color) + (omitted > 0 ? "and \(omitted) more\n" : "")
        }
        let isCut = shown.count < tables.count || shown.contains { $0.omitted > 0 }
        let more = isCut ? "Everything is in --output html and --output csv.\n" : ""
        return ([head] + texts + [rest + more]).filter { !$0.isEmpty }.joined(separator: "\n")
    }

    // MARK: The summary

    private static func summaryLines(_ report: AvailabilityReport) -> [(String, TextStyle)] {
        let page = HTMLPageFormatter(report, .en)
        let (totals, period) = (report.totals, report.period)
        var lines: [(String, TextStyle)?] = [report.recipientText.map { ($0, .bold) }]
        if let run = report.run {
            let before = report.preexistingOutages
            let down = totals.secondsDown - before.reduce(0) { $0 + $1.outage.seconds }
            let subject =
                "\(before.count.counted("workload")) \(before.count == 1 ? "was" : "were") down before the first cordon"
            lines += [
                ("\(run.headline) in \(length(run.seconds)), and workloads were down for \(length(down))", .bold),
                before.isEmpty ? nil : ("\(subject): \(names(before.map(\.workload)))", .warning),
                run.reason.map { ("it stopped: \($0)", .warning) }, run.unfinishedNodesText.map { ($0, .warning) },
                run.skippedText.map { ($0, .warning) }, run.unprovenNodesText.map { ($0, .warning) },
                run.nodesNotReady?.summary(inMaintenance: false).map { ($0, .warning) },
                run.nodesNotReady?.summary(inMaintenance: true).map { ($0, .plain) },
                ("\(run.id) on \(report.cluster) by \(run.startedBy), \(times(period, page))", .dim),
                (workSummary(run), .plain),
            ]
        } else {
            lines += [
                ("\(report.cluster), \(period.name): \(objectivesSummary(report))", .bold), (times(period, page), .dim),
            ]
        }
        lines += [(figures(totals), .plain), previousPeriodText(report).map { ($0, .plain) }, stillDown(report)]
        if let api = report.controlPlane?.figures, api.secondsObserved > 0 {
            let down = "\(length(api.secondsDown)) down (\(length(api.secondsDownUnplanned)) unplanned)"
            lines.append(("control plane: \(availability(api)), \(down)", api.secondsDown > 0 ? .warning : .plain))
        }
        if let missing = report.missingRuns {
            lines.append(("\(missing.counted("run")) removed from the record: these figures lack what it held", .bad))
        }
        if report.observation.secondsUnobserved > 0, report.run == nil {
            let unseen = length(report.observation.secondsUnobserved)
            let gaps = report.observation.gaps.count.counted("gap")
            lines.append(
                ("not observed for \(unseen) (\(gaps)): in no figure; `evenkeel watch` records between runs", .warning)
            )
        }
        return lines.compactMap(\.self) + notices(report.run?.notices ?? [])
    }

    private static func notices(_ notices: [ReportNoteFromPlaybookStep]) -> [(String, TextStyle)] {
        let limit = 20
        var lines = notices.prefix(limit).map { "notice from \(names($0.nodes)): \($0.step): \($0.text)" }
        if notices.count > limit {
            lines.append("and \((notices.count - limit).counted("more notice")): see --output html or --output json")
        }
        return lines.map { ($0, .warning) }
    }

    private static func times(_ period: AvailabilityReport.Period, _ page: HTMLPageFormatter) -> String {
        "from \(page.timeText(period.from)) to \(page.timeText(period.to)), \(period.timeZone)"
    }

    /// Summarizes whether the objectives were met, and names those that were not.
    private static func objectivesSummary(_ report: AvailabilityReport) -> String {
        let (all, broken) = (report.objectives, report.objectives.filter { $0.isMet == false }.map(\.workload))
        if all.isEmpty { return "no objective is set" }
        if !broken.isEmpty { return "NOT KEPT: \(broken.joined(separator: ", "))" }
        let unknown = all.filter { $0.isMet == nil }.map(\.workload)
        if !unknown.isEmpty {
            return "not known whether kept, as too little was seen: \(unknown.joined(separator: ", "))"
        }
        return all.count == 1 ? "the objective was kept" : "all \(all.count) objectives were kept"
    }

    /// Describes the availability. If too little of the time was observed, the text calls it unknown.
    private static func availability(_ figures: AvailabilityReport.AvailabilityStatistics) -> String {
        let seen = "seen \(ReportNumberFormatter.coverage(figures.coverage)) of the time"
        if figures.isKnown { return "\(ReportNumberFormatter.percent(figures.availability)) available, \(seen)" }
        let had = figures.availability.map { " (\(ReportNumberFormatter.percent($0)) of what was seen)" } ?? ""
        return "availability not known: \(seen)\(had)"
    }

    private static func figures(_ totals: AvailabilityReport.AvailabilityStatistics) -> String {
        let unplanned = totals.secondsDown > 0 ? " (\(length(totals.secondsDownUnplanned)) unplanned)" : ""
        var parts = [
            availability(totals),
            "\(length(totals.secondsDown)) down in \(totals.outages.counted("outage"))\(unplanned)",
        ]
        if totals.secondsBelowBudget > 0 { parts.append("\(length(totals.secondsBelowBudget)) below any budget") }
        if let mean = totals.mttr { parts.append("mean time to repair \(length(mean))") }
        if let mean = totals.mtbf { parts.append("\(length(mean)) from one outage of a workload to its next") }
        return parts.joined(separator: ", ")
    }

    /// Summarizes the previous period, for comparison.
    private static func previousPeriodText(_ report: AvailabilityReport) -> String? {
        report.previous.map { "the period before (\($0.period.name)): \(figures($0.totals))" }
    }

    private static func workSummary(_ run: AvailabilityReport.Run) -> String {
        var parts = ["\(run.evictions.counted("pod")) moved"]
        if run.refusals > 0 { parts.append(run.refusals.counted("refusal")) }
        if run.failed > 0 { parts.append("\(run.failed.counted("node")) failed") }
        if run.retries > 0 { parts.append("\(run.retries) retries") }
        if let mean = run.nodeMeanTimeOut { parts.append("a node was out for \(length(mean)) on average") }
        return parts.joined(separator: ", ")
    }

    private static func stillDown(_ report: AvailabilityReport) -> (String, TextStyle)? {
        let down = report.workloads.filter { $0.outages.last?.over == false }.map(\.workload)
        if down.isEmpty { return nil }
        return ("still down when last seen: \(names(down))", .bad)
    }

    private static func names(_ workloads: [String]) -> String {
        workloads.prefix(5).joined(separator: ", ") + (workloads.count > 5 ? " and \(workloads.count - 5) more" : "")
    }

    // MARK: The tables

    private static func objectives(_ report: AvailabilityReport) -> TextTable {
        var table = TextTable([
            .left("OBJECTIVE", mayShrink: true), .right("TARGET"), .right("AVAILABLE"), .right("SEEN"),
            .right("ALLOWED", isExtra: true), .right("SPENT"), .right("LEFT", isExtra: true),
            .left("MAINTENANCE", isExtra: true), .left("KEPT"),
        ])
        for objective in report.objectives {
            let verdict = objective.verdict
            table.add([
                .init(objective.workload), .init(ReportNumberFormatter.percent(objective.target)),
                .init(ReportNumberFormatter.percent(objective.availability)),
                .init(ReportNumberFormatter.coverage(objective.coverage)),
                .init(length(objective.counted.secondsAllowed)), .init(length(objective.counted.secondsSpent)),
                .init(length(objective.counted.secondsLeft)), .init(objective.plannedCounts ? "counted" : "excluded"),
                .init(verdict.word, verdict.style),
            ])
        }
        return table
    }

    private static func outages(_ report: AvailabilityReport) -> TextTable {
        let page = HTMLPageFormatter(report, .en)
        var table = TextTable([
            .left("OUTAGE OF", mayShrink: true), .left("BEGAN"), .right("LASTED"), .left("KIND"),
            .left("WHY", mayShrink: true),
        ])
        for (_, workload, outage) in report.outages {
            table.add([
                .init(workload), .init(page.timeText(outage.from)), .init(length(outage.seconds)),
                .init(outage.planned ? "planned" : "unplanned", outage.planned ? .plain : .warning),
                .init(outage.causeText),
            ])
        }
        return table
    }

    /// Returns the table of nodes: their maintenance phases for one run, or their time out of service for a period.
    private static func nodes(_ report: AvailabilityReport) -> TextTable {
        guard let run = report.run else {
            let moved = report.nodes.filter { $0.secondsOutOfService > 0 || $0.figures.outages > 0 }
            return TextTable(ReportColumns.nodes, moved)
        }
        let moved = run.maintenances.filter { $0.outOfService > 0 || $0.state != .pending }
        let isDone: (AvailabilityReport.NodeMaintenance) -> Bool = { [.returned, .recovered].contains($0.state) }
        return TextTable(ReportColumns.maintenances(of: run), moved.filter { !isDone($0) } + moved.filter(isDone))
    }

    /// Returns the table of tasks (the work between waves). A report for a period, such as a month, omits tasks that
    /// have not begun.
    private static func tasks(_ report: AvailabilityReport) -> TextTable {
        var table = TextTable([
            .left("TASK", mayShrink: true), .left("STATE"), .left("BEGAN"), .right("TOOK"),
            .left("STEPS", mayShrink: true),
        ])
        let page = HTMLPageFormatter(report, .en)
        for task in report.runs.flatMap({ $0.tasks ?? [] }) where report.run != nil || task.state != .waiting {
            let began = task.startedAt.map { page.timeText($0) }
            table.add([
                .init(task.label), .init(task.state.label, task.state.style), .init(began ?? "—"),
                .init(began == nil ? "—" : length(task.seconds)), .init(task.role == nil ? "" : task.stepsText),
            ])
        }
        return table
    }

    private static func runs(_ report: AvailabilityReport) -> TextTable {
        var table = TextTable([
            .left("WORK", mayShrink: true), .left("STARTED"), .left("STATE"), .right("NODES"),
            .right("PODS", isExtra: true),
            .right("TOOK"), .left("RUN", isExtra: true),
        ])
        let page = HTMLPageFormatter(report, .en)
        for run in report.runs {
            table.add([
                .init(run.title), .init(page.timeText(run.startedAt)),
                .init(run.stateLabel, run.state == .finished ? .good : .warning),
                .init("\(run.returned) of \(run.totalNodeCount)"),
                .init("\(run.evictions)"), .init(length(run.seconds)), .init(run.id, .dim),
            ])
        }
        return table
    }

    /// Returns the footer. It counts the workloads and nodes that the tables omit, because they were unaffected or have
    /// no data.
    private static func footer(_ report: AvailabilityReport) -> String {
        let affected = report.workloads.count(where: \.figures.wasAffected)
        let unseen = report.workloadsWithoutData
        let healthy = report.workloads.count - affected - unseen
        let waiting = report.run?.maintenances.count { $0.outOfService == 0 && $0.state == .pending } ?? 0
        var parts: [String] = []
        if healthy > 0 {
            let longest =
                report.workloads.filter { !$0.figures.wasAffected }.map(\.figures.secondsUnobserved).max() ?? 0
            let proviso = report.run != nil && longest > 0 ? "; up to \(length(longest)) not observed" : ""
            parts.append("\(healthy.counted(affected > 0 ? "other workload" : "workload")) stayed healthy\(proviso)")
        }
        if unseen > 0 { parts.append("no data of \(unseen.counted("workload"))") }
        if waiting > 0 { parts.append("\(waiting.counted("node")) not begun") }
        return parts.isEmpty ? "" : parts.joined(separator: "; ") + "\n"
    }

    private static func length(_ seconds: Double) -> String { ReportNumberFormatter.duration(seconds) }
}

extension [TextTable] {
    /// Removes rows, from the longest table first, until all tables together fit in `maxLines`.
    fileprivate func fitted(into maxLines: Int?) -> [(table: TextTable, omitted: Int)] {
        guard let maxLines else { return map { ($0, 0) } }
        var counts = map(\.rows.count)
        // Each table also needs an empty line and a header, and one more line if rows are omitted.
        func lines() -> Int { zip(counts, self).reduce(0) { $0 + $1.0 + ($1.0 < $1.1.rows.count ? 3 : 2) } }
        while lines() > maxLines, let maxCount = counts.max(), let index = counts.lastIndex(of: maxCount) {
            // If even two rows per table do not fit, drop the last tables.
            if maxCount > 2 { counts[index] -= 1 } else if counts.count > 1 { counts.removeLast() } else { break }
        }
        return zip(self, counts).map { ($0.prefix($1), $0.rows.count - $1) }
    }
}
