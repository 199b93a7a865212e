import Availability

/// The metrics of incidents and objectives. A figure that could pass for a success is missing if too little was
/// observed.
extension OpenMetricsReportRenderer {
    private typealias Labels = [(String, String)]

    static func incidents(_ report: AvailabilityReport, _ cluster: (String, String), _ text: inout OpenMetricsWriter) {
        let overall = report.overall
        if overall.secondsObserved <= 0, report.incidents.isEmpty { return }
        let totals = byExclusions([cluster], overall.measured, overall.afterExclusions)
        text.gauge(
            "evenkeel_incidents",
            unit: nil,
            "Number of incidents in the period. Overlapping outages count as one incident."
        ) {
            totals.flatMap { labels, total in
                byPlanned(labels, Double(total.incidentsPlanned), Double(total.incidentsUnplanned))
            }
        }
        text.gauge("evenkeel_incidents_down_seconds", unit: "seconds", "Seconds during which any workload was down.") {
            totals.flatMap { labels, total in byPlanned(labels, total.secondsDownPlanned, total.secondsDownUnplanned) }
        }
        text.gauge(
            "evenkeel_incidents_availability_ratio",
            unit: "ratio",
            "Fraction of observed time during which no workload was down."
        ) {
            totals.compactMap { labels, total in total.availability.map { (labels, $0) } }
        }
        text.gauge("evenkeel_incidents_by_cause", unit: nil, "Number of incidents in the period, by initial cause.") {
            OutageReason.Code.allCases.map { code in
                let count = report.incidents.count { ($0.reasons.first?.code ?? .unknown) == code }
                return ([cluster, ("cause", code.rawValue)], Double(count))
            }
        }
    }

    static func objectives(_ report: AvailabilityReport, _ cluster: (String, String), _ text: inout OpenMetricsWriter) {
        let objectives = report.objectives.map { (labels($0, cluster), $0) }
        text.gauge("evenkeel_objective_target_ratio", unit: "ratio", "Availability target.") {
            objectives.map { ($0, $1.target) }
        }
        text.gauge(
            "evenkeel_objective_coverage_ratio",
            unit: "ratio",
            "Fraction of the SLO window for which data was recorded."
        ) {
            objectives.map { ($0, $1.coverage ?? 0) }
        }
        // An objective that is already missed stays missed, whatever happened in the time without data.
        let decided = objectives.filter { $1.isMet == false || MinimumMonitoredTimeCheck.isEnough($1.coverage) }
        text.gauge(
            "evenkeel_objective_availability_ratio",
            unit: "ratio",
            "Availability ratio for the SLO, after contractual exclusions."
        ) {
            decided.compactMap { labels, objective in objective.availability.map { (labels, $0) } }
        }
        text.gauge(
            "evenkeel_error_budget_left_seconds",
            unit: "seconds",
            "Remaining error budget; negative when overspent."
        ) {
            decided.map { ($0, $1.counted.secondsLeft) }
        }
        text.gauge(
            "evenkeel_error_budget_burn_rate",
            unit: nil,
            "Error budget burn rate; at 1, the budget lasts exactly the SLO window."
        ) {
            objectives.flatMap { burnRates($1.burnRates, $0) }
        }
        outcomes(objectives.flatMap { byExclusions($0, $1.measured, $1.afterExclusions) }, &text)
    }

    /// A rate from a part of the window is only a lower limit, so a low one says nothing and is left out.
    private static func burnRates(_ rates: [AvailabilityReport.BurnRate], _ labels: Labels) -> [OpenMetricsWriter.Value]
    {
        rates.filter { $0.rate >= 1 || MinimumMonitoredTimeCheck.isEnough($0.coverage) }.map {
            (labels + [("window", "\(Int($0.seconds))s")], $0.rate)
        }
    }

    private static func outcomes(
        _ outcomes: [(Labels, AvailabilityReport.ObjectiveOutcome)],
        _ text: inout OpenMetricsWriter
    ) {
        text.gauge(
            "evenkeel_objective_met",
            unit: nil,
            "1 if the SLO is met, 0 if missed; absent if there is not enough data."
        ) {
            outcomes.compactMap { labels, outcome in outcome.met.map { (labels, $0 ? 1 : 0) } }
        }
        text.gauge("evenkeel_objective_allowed_seconds", unit: "seconds", "Seconds of downtime that the SLO allows.") {
            outcomes.map { ($0, $1.secondsAllowed) }
        }
        text.gauge(
            "evenkeel_objective_spent_seconds",
            unit: "seconds",
            "Seconds of observed downtime counted against the SLO."
        ) {
            outcomes.map { ($0, $1.secondsSpent) }
        }
        func ofWorkloads(_ value: (AvailabilityReport.WorkloadOutcome) -> Double?) -> [OpenMetricsWriter.Value] {
            outcomes.flatMap { labels, outcome in
                outcome.workloads.compactMap { workload -> OpenMetricsWriter.Value? in
                    let parts = workload.workload.split(separator: "/", maxSplits: 1).map(String.init)
                    let names: Labels = [("namespace", parts.first ?? ""), ("workload", parts.last ?? "")]
                    return value(workload).map { (labels + names, $0) }
                }
            }
        }
        text.gauge(
            "evenkeel_objective_workload_met",
            unit: nil,
            "1 if this workload individually meets the SLO target, otherwise 0."
        ) {
            ofWorkloads { $0.met.map { $0 ? 1 : 0 } }
        }
        text.gauge(
            "evenkeel_objective_workload_availability_ratio",
            unit: "ratio",
            "Availability ratio of this workload, after contractual exclusions."
        ) {
            ofWorkloads { $0.availability }
        }
    }

    /// Both series always exist, so that a query does not depend on whether a note excludes something.
    private static func byExclusions<Figures>(
        _ labels: Labels,
        _ measured: Figures,
        _ afterExclusions: Figures?
    ) -> [(Labels, Figures)] {
        let (ignored, applied): (Labels, Labels) = ([("exclusions", "ignored")], [("exclusions", "applied")])
        return [(labels + ignored, measured), (labels + applied, afterExclusions ?? measured)]
    }

    private static func byPlanned(_ labels: Labels, _ planned: Double, _ unplanned: Double) -> [OpenMetricsWriter.Value]
    {
        [(labels + [("planned", "true")], planned), (labels + [("planned", "false")], unplanned)]
    }

    /// Returns the metric labels of an SLO. They include its settings, because one workload can have several SLOs.
    private static func labels(_ objective: AvailabilityReport.SLOResult, _ cluster: (String, String)) -> Labels {
        let labels: Labels = [
            cluster, ("objective", objective.workload),
            ("target", ReportNumberFormatter.percent(objective.target).replacing(" ", with: "")),
            ("objective_window", "\(Int(objective.windowSeconds))s"),
            ("maintenance", objective.plannedCounts ? "counted" : "excluded"),
        ]
        return objective.appliesTo == .each ? labels + [("applies_to", "each")] : labels
    }
}
