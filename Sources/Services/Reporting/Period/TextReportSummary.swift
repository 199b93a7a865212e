import Availability
import ClusterModel
import Rollout

/// The lines of the text report above its tables.
struct TextReportSummary {
    typealias Line = (String, TextStyle)

    private let report: AvailabilityReport
    private let allWorkloads: AvailabilityReport.IncidentTotals
    private let writer: ReportTextWriter

    private static let maxNotices = 20
    private static let maxChanges = 6

    init(_ report: AvailabilityReport) {
        (self.report, allWorkloads) = (report.customerView.report, report.overall.measured)
        writer = ReportTextWriter(.plain, report)
    }

    var lines: [Line] {
        var lines: [Line] = report.recipientText.map { [($0, .bold)] } ?? []
        lines += report.run.map(runLines) ?? periodLines
        lines.append((figures(report.overall.measured, countsPlanned: true), .plain))
        if report.totals.secondsBelowBudget > 0 {
            let text = "workloads were below their PDB for \(length(report.totals.secondsBelowBudget)) in total"
            lines.append((writer.wording.inOwnWords(text), .plain))
        }
        if let rest = report.overall.afterExclusions { lines.append(("after exclusions: " + figures(rest), .plain)) }
        if let before = report.previous, before.overall.measured.availability != nil {
            lines.append(("prior period: " + figures(before.overall.measured), .plain))
        }
        if report.contracted?.otherIncidents.isEmpty == false {
            lines.append(
                (writer.wording.inOwnWords("including workloads without an SLO: ") + figures(allWorkloads), .plain)
            )
        }
        let down = report.workloads.filter { $0.outages.last?.over == false }.map(\.workload).withoutRepeats
        if !down.isEmpty { lines.append(line("still down at the last observation: \(ReportText.names(down))", .bad)) }
        if let api = report.controlPlane?.figures, api.secondsObserved > 0 { lines.append(controlPlane(api)) }
        if let missing = report.missingRuns {
            lines.append(("\(missing.counted("run")) deleted from the history, so these figures are incomplete", .bad))
        }
        if report.run == nil, report.overall.measured.availability == nil {
            lines.append(("between runs, data is recorded only while `evenkeel watch` is running", .warning))
        }
        return lines + changes + notices
    }

    private func line(_ text: ReportText, _ style: TextStyle) -> Line { (writer.write(text), style) }

    private func length(_ seconds: Double) -> String { ReportNumberFormatter.duration(seconds) }

    private var times: String {
        let (from, to) = (report.period.from, report.period.to)
        let range: ReportText =
            "from \(ReportText.time(from, hasSeconds: true)) to \(ReportText.time(to, hasSeconds: true))"
        return "\(writer.write(range)), \(report.period.timeZone)"
    }

    /// The end of the first line, which names the time without data.
    private var timeWithoutData: String {
        report.hasTimeWithoutData ? "; no data for \(length(report.overall.secondsUnobserved))" : ""
    }

    private func figures(_ totals: AvailabilityReport.IncidentTotals, countsPlanned: Bool = false) -> String {
        guard totals.hasResult else { return writer.write(ReportSummary.noResult) }
        var parts = [totals.incidents == 0 ? "no incidents" : totals.incidents.counted("incident")]
        if countsPlanned, totals.incidentsPlanned > 0 { parts[0] += " (\(totals.incidentsPlanned) planned)" }
        if totals.incidents > 0 { parts.append("\(length(totals.secondsDown)) down") }
        if let share = totals.availability {
            // A run is so short that a few seconds of downtime give a misleading percentage.
            if report.run == nil { parts.append("\(ReportNumberFormatter.availability(share)) up") }
        } else {
            parts.append("not enough data")
        }
        if let mean = totals.mttr { parts.append("MTTR \(length(mean))") }
        return parts.joined(separator: ", ")
    }

    private func controlPlane(_ api: AvailabilityReport.AvailabilityStatistics) -> Line {
        let coverage = ReportNumberFormatter.coverage(api.coverage)
        // With data for less than half of the time, "no outage seen" would promise too much.
        let isMostlySeenUp = api.secondsDown == 0 && api.secondsObserved >= api.secondsUnobserved
        let partialResult =
            isMostlySeenUp
            ? "no outage observed, with data for \(coverage) of the time" : "data for only \(coverage) of the time"
        let availability = api.knownAvailability.map { "\(ReportNumberFormatter.availability($0)) up" } ?? partialResult
        guard api.secondsDown > 0 else { return ("control plane: \(availability)", .plain) }
        let down = "\(length(api.secondsDown)) down (\(length(api.secondsDownUnplanned)) unplanned)"
        let longest = report.controlPlane?.outages.max { $0.seconds < $1.seconds }
        let cause = longest.flatMap {
            $0.reasons == [.unknown] ? nil : "; \(writer.write(report.cause(ofAPIOutage: $0)))"
        }
        return ("control plane: \(availability), \(down)\(cause ?? "")", .warning)
    }

    // MARK: A period

    private var periodLines: [Line] {
        let summary = ReportSummary(report: report)
        let verdict = (summary.verdicts.first?.sentence ?? ReportSummary.noObjective).stressing("missed")
        let sentences = ReportText.list([verdict] + [summary.timeWithoutData].compactMap(\.self), separator: " ")
        let headline = "\(report.cluster), \(report.period.name): \(writer.write(sentences))"
        let warnings = (summary.windowsWithoutData + summary.workloadsBelowTarget).map { line($0, .warning) }
        return [(headline, .bold), (times, .dim)] + warnings
    }

    // MARK: A run

    private func runLines(_ run: AvailabilityReport.Run) -> [Line] {
        let impact =
            report.overall.secondsObserved > 0
            ? writer.wording.inOwnWords("; workload downtime was \(length(report.secondsDownDuringRun))") : ""
        var lines: [Line] = [
            ("\(writer.write(run.headline)) in \(length(run.seconds))\(impact)\(timeWithoutData)", .bold)
        ]
        let before = report.outagesAroundFirstChange.before.map(\.workload).withoutRepeats
        if !before.isEmpty {
            let subject = writer.wording.inOwnWords(
                "\(before.count.counted("workload")) \(before.count == 1 ? "was" : "were")"
            )
            lines.append(("\(subject) down before the work began: \(writer.write(.names(before)))", .warning))
        }
        let unstarted = run.unstartedText.map { "; \(writer.wording.inOwnWords($0))" } ?? ""
        let warnings: [String?] = [
            run.reason.map { "stopped: \($0)" }, run.unfinishedText.map { writer.write($0) + unstarted },
            run.skippedEntries.summaryText, run.unprovenText.map(writer.write), notReady(run, inMaintenance: false),
        ]
        for case let text? in warnings { lines.append((text, .warning)) }
        if let text = notReady(run, inMaintenance: true) { lines.append((text, .plain)) }
        for text in run.evidence?.texts(hasProbes: !report.probes.isEmpty) ?? [] {
            lines.append((writer.write(text), .plain))
        }
        lines.append(("\(run.id) on \(report.cluster), started by \(run.startedBy), \(times)", .dim))
        lines += (run.approvals ?? []).map { ("\($0.text)", .plain) }
        let playbook: String? = report.maintained.first { $0.run == run.id }?.playbook
        let prefix = playbook.map { "playbook \(writer.write(.name($0))): " } ?? ""
        lines.append((prefix + writer.wording.inOwnWords(work(of: run)), .plain))
        return lines
    }

    private func notReady(_ run: AvailabilityReport.Run, inMaintenance: Bool) -> String? {
        run.nodesNotReady?.summary(inMaintenance: inMaintenance).map { text in
            let label = text.prefix { $0 != ":" }
            return writer.wording.inOwnWords(String(label)) + text.dropFirst(label.count)
        }
    }

    private func work(of run: AvailabilityReport.Run) -> String {
        var parts = ["\(run.evictions.counted("pod")) moved"]
        if run.refusals > 0 { parts.append(run.refusals.counted("refusal")) }
        if run.failed > 0 { parts.append("\(run.failed.counted("node")) failed") }
        if run.retries > 0 { parts.append("\(run.retries) retries") }
        let timesOut = run.maintenances.map(\.outOfService).filter { $0 > 0 }
        if timesOut.count == 1 {
            parts.append("1 node was out of service for \(length(timesOut[0]))")
        } else if let mean = run.nodeMeanTimeOut {
            parts.append("each node was out of service for \(length(mean)) on average")
        }
        return parts.joined(separator: ", ")
    }

    private var changes: [Line] {
        let all = report.runs.flatMap { $0.changes ?? [] }.filter { line in
            switch line.change.kind {
            case .kernel: true
            case .firmwareBoot: false
            default: line.change.before != line.change.after
            }
        }
        var texts = all.prefix(Self.maxChanges).map { "\(writer.write(.names($0.nodes))): \($0.change.text)" }
        if all.count > texts.count {
            texts.append("and \((all.count - texts.count).counted("more change")): see --output csv --table changes")
        }
        return texts.map { ($0, .plain) }
    }

    private var notices: [Line] {
        let all = report.run?.notices ?? []
        var texts = all.prefix(Self.maxNotices).map {
            "notice from \(writer.write(.names($0.nodes))) (step \u{201C}\($0.step)\u{201D}): \($0.text)"
        }
        if all.count > texts.count {
            texts.append("and \((all.count - texts.count).counted("more notice")): see --output html or --output json")
        }
        return texts.map { ($0, .warning) }
    }
}
