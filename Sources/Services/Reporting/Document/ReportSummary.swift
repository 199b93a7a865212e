import Availability
import ClusterModel

/// The top of a report: its title, the verdict and the key figures.
struct ReportSummary {
    private let report: AvailabilityReport
    /// The start of the JSON paths of the figures that count only the workloads with objectives.
    private let root: String

    init(report: AvailabilityReport) { (self.report, root) = report.customerView }

    private static let monthNames = [
        "January", "February", "March", "April", "May", "June", "July", "August", "September", "October", "November",
        "December",
    ]

    private var overall: AvailabilityReport.Overall { report.overall }
    private var month: ReportPeriod? { ReportPeriod(month: report.period.name, zone: report.timeZone) }

    var title: ReportText {
        if let run = report.run { return run.headline }
        guard month != nil, let number = Int(report.period.name.suffix(2)) else { return "Availability report" }
        let year = ReportText.verbatim(String(report.period.name.prefix(4)))
        let name = ReportText.words(Self.monthNames[number - 1] + " …", [year, .verbatim(String(number))])
        return "Availability report, \(name)"
    }

    var subtitles: [ReportText] {
        let period = report.period
        let times: ReportText =
            "\(ReportText.time(period.from)) – \(ReportText.time(period.to)) (\(name: period.timeZone))"
        let names: [ReportText?] = [
            report.recipientText.map(ReportText.verbatim), .name(report.cluster),
            report.vendor.map { "operated by \(ReportText.verbatim($0))" },
        ]
        return [.list(names.compactMap(\.self), separator: " · "), times]
    }

    // MARK: The verdict

    /// The first sentence has the verdict, and names the time without data.
    var sentences: [ReportText] {
        let verdicts = verdicts.map { ReportText.list([.verdict($0.met), $0.sentence], separator: " ") }
        let first: [ReportText?] = [verdicts.first ?? downtime, timeWithoutData]
        var lines: [ReportText] = [.list(first.compactMap(\.self), separator: " ")]
        lines += verdicts.dropFirst()
        lines += windowsWithoutData + workloadsBelowTarget
        if !verdicts.isEmpty { lines.append(downtime) }
        lines += workloadsBelowTargetBeforeExclusions
        if let month, let end = Instant(text: report.period.to), end < month.interval.end {
            lines.append("The month is not over, so these figures are not final.")
        }
        if let missing = report.missingRuns {
            let count = ReportText.count(missing, at: "missingRuns")
            lines.append("Runs deleted from the history and missing from these figures: \(count).")
        }
        return lines
    }

    /// One sentence for each result that an objective has, the worst first.
    var verdicts: [(met: Bool?, sentence: ReportText)] {
        let results: [Bool?] = [false, nil, true]
        return results.compactMap { met in
            let objectives = report.objectives.filter { $0.outcome.met == met }
            if objectives.isEmpty { return nil }
            let list = ReportText.names(objectives.map(\.title), limit: 8)
            let sentence: ReportText =
                switch met {
                case false?: "The target was missed for \(list)."
                case true? where objectives.allSatisfy { $0.measured.met == true }: "The target was met for \(list)."
                case true?: "The target was met for \(list), not counting outages excluded under the contract."
                case nil: "Not enough data to evaluate \(list)."
                }
            return (met, sentence)
        }
    }

    static let noObjective: ReportText = "No SLO is set for these workloads."
    static let noResult: ReportText = "There is not enough data to determine whether any workload was down."

    /// An objective can lack data although the period has enough, because its window is longer than the period.
    var windowsWithoutData: [ReportText] {
        guard report.run == nil, overall.measured.availability != nil else { return [] }
        let unjudged = report.objectives.filter { $0.outcome.met == nil && $0.from != report.period.from }
        return unjudged.map(\.from).withoutRepeats.map { start in
            let names = ReportText.names(unjudged.filter { $0.from == start }.map(\.title), limit: 8)
            return
                """
                The SLO window for \(names) starts on \(ReportText.time(start)), before this report's period, and \
                there is not enough data to cover it.
                """
        }
    }

    /// For each objective with several workloads, a sentence that names those that missed the target.
    var workloadsBelowTarget: [ReportText] {
        report.objectives.withPaths("objectives").compactMap { path, objective -> ReportText? in
            let outcome = objective.outcome
            guard let list = missed(in: outcome, objective.target, at: "\(path).\(objective.outcomeKey)") else {
                return nil
            }
            if outcome.met == true {
                return "\(name: objective.title) met the target on average, but \(list) did not."
            }
            return "Workloads that missed the target for \(name: objective.title): \(list)."
        }
    }

    /// The same for the workloads that meet the target only because of an exclusion.
    private var workloadsBelowTargetBeforeExclusions: [ReportText] {
        report.objectives.withPaths("objectives").compactMap { path, objective -> ReportText? in
            guard objective.measured.belowTarget.count > objective.outcome.belowTarget.count,
                let list = missed(in: objective.measured, objective.target, at: path + ".measured")
            else { return nil }
            return """
                Workloads that missed the target for \(name: objective.title) when excluded downtime is also counted: \
                \(list).
                """
        }
    }

    private func missed(
        in outcome: AvailabilityReport.ObjectiveOutcome,
        _ target: Double,
        at path: String
    ) -> ReportText? {
        let below = outcome.workloads.withPaths(path + ".workloads").filter {
            outcome.belowTarget.contains($0.row.workload)
        }
        if below.isEmpty || outcome.workloads.count == 1 { return nil }
        let items = below.map { path, workload -> ReportText in
            let share = ReportNumberWithFormat.availability(workload.availability, target: target)
            return "\(name: workload.workload) (\(ReportText.number(share, at: path + ".availability")))"
        }
        return .first(8, of: items)
    }

    private var downtime: ReportText {
        let totals = overall.measured
        if totals.incidents == 0 {
            if totals.availability != nil {
                return report.contracted?.otherIncidents.isEmpty == false
                    ? "No workload with an SLO was down." : "No workload was down."
            }
            return Self.noResult
        }
        let length = ReportText.duration(totals.secondsDown, at: root + "overall.measured.secondsDown")
        let count = ReportText.count(totals.incidents, at: root + "overall.measured.incidents")
        var sentences: [ReportText] = ["\(count) incidents caused \(length) of downtime."]
        if totals.incidents == 1 { sentences = ["One incident caused \(length) of downtime."] }
        if overall.secondsExcluded > 0 {
            let excluded = ReportText.duration(overall.secondsExcluded, at: root + "overall.secondsExcluded")
            sentences.append("Of that, \(excluded) is excluded under the contract.")
        }
        return .list(sentences, separator: " ")
    }

    var timeWithoutData: ReportText? {
        guard report.hasTimeWithoutData else { return nil }
        let length = ReportText.duration(overall.secondsUnobserved, at: root + "overall.secondsUnobserved")
        return "No data for \(length)."
    }

    // MARK: The key figures

    var keyFigures: [Document.KeyFigure] {
        let totals = overall.measured
        let coverage = ReportText.number(.coverage(overall.coverage ?? 0), at: root + "overall.coverage")
        let plannedTime = ReportText.duration(
            totals.secondsDownPlanned,
            at: root + "overall.measured.secondsDownPlanned"
        )
        let plannedCount = ReportText.count(totals.incidentsPlanned, at: root + "overall.measured.incidentsPlanned")
        let longest = ReportText.duration(totals.secondsLongest, at: root + "overall.measured.secondsLongest")
        let hasIncidents = totals.incidents > 0
        let figures: [Document.KeyFigure] = [
            keyFigure("Downtime", "secondsDown", hasIncidents ? "planned: \(plannedTime)" : nil) {
                $0.hasResult ? .wholeDuration($0.secondsDown) : .availability(nil)
            },
            keyFigure("Number of incidents", "incidents", hasIncidents ? "planned: \(plannedCount)" : nil) {
                $0.hasResult ? .count($0.incidents) : .availability(nil)
            },
            keyFigure("Mean time to repair", "mttr", hasIncidents ? "longest: \(longest)" : nil) {
                .wholeDuration($0.mttr)
            },
        ]
        // A run is so short that a few seconds of downtime give a misleading percentage.
        if report.run != nil {
            return figures + [Document.KeyFigure(name: "Observed", value: coverage, details: [])]
        }
        let availability = keyFigure("Time without any outage", "availability", "data for \(coverage) of the time") {
            .availability($0.availability)
        }
        return [availability] + figures
    }

    /// Returns a figure as measured, with its value after the exclusions and in the period before.
    private func keyFigure(
        _ name: ReportText,
        _ key: String,
        _ detail: ReportText?,
        _ number: (AvailabilityReport.IncidentTotals) -> ReportNumberWithFormat
    ) -> Document.KeyFigure {
        var details: [ReportText] = detail.map { [$0] } ?? []
        if let rest = overall.afterExclusions {
            details.append(
                "after exclusions: \(ReportText.number(number(rest), at: root + "overall.afterExclusions." + key))"
            )
        }
        if let before = report.previous?.overall.measured, before.availability != nil {
            details.append(
                "prior period: \(ReportText.number(number(before), at: root + "before.overall.measured." + key))"
            )
        }
        let value = ReportText.number(number(overall.measured), at: root + "overall.measured." + key)
        return Document.KeyFigure(name: name, value: value, details: details)
    }
}

extension AvailabilityReport.IncidentTotals {
    /// False if nothing was seen down only because too little was observed.
    var hasResult: Bool { incidents > 0 || availability != nil }
}
