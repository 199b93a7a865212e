package import Availability
import ClusterModel

/// Decides whether enough of a period was observed for a figure to represent the whole period.
package enum MinimumMonitoredTimeCheck {
    /// True if at least 90 % of the time was observed. `share` is a fraction from 0 to 1.
    package static func isEnough(_ share: Double?) -> Bool { share ?? 0 >= 0.9 }
}

extension AvailabilityReport {
    /// The availability figures of one workload, node or probe, or the total of several.
    package struct AvailabilityStatistics: Hashable, Sendable, Codable {
        package var secondsObserved: Double
        /// The fraction of the report's period in which the workload, node or probe was observed. Time before it
        /// existed is not counted.
        package var coverage: Double?
        package var secondsUnobserved: Double
        package var secondsDown: Double
        package var secondsDownPlanned: Double
        package var secondsDownUnplanned: Double
        package var secondsBelowBudget: Double
        package var secondsBelowBudgetPlanned: Double
        package var outages: Int
        package var outagesPlanned: Int
        package var outagesUnplanned: Int
        package var availability: Double?
        package var availabilityWithoutPlanned: Double?
        package var mttr: Double?
        package var mttrPlanned: Double?
        package var mttrUnplanned: Double?
        package var mtbf: Double?
        package var mttd: Double?
        /// True if enough was observed for the availability to stand for the whole period.
        package var isKnown: Bool

        private enum CodingKeys: String, CodingKey {
            case secondsObserved, coverage, secondsUnobserved, secondsDown, secondsDownPlanned, secondsDownUnplanned,
                secondsBelowBudget, secondsBelowBudgetPlanned, outages, outagesPlanned, outagesUnplanned, availability,
                availabilityWithoutPlanned, mttr, mttrPlanned, mttrUnplanned, mtbf, mttd
            case isKnown = "known"
        }

        package init(_ tally: AvailabilityTotals) {
            secondsObserved = tally.observed.seconds
            coverage = tally.coverage
            secondsUnobserved = tally.unobserved.seconds
            secondsDown = tally.downtime.seconds
            secondsDownPlanned = tally.plannedDowntime.seconds
            secondsDownUnplanned = tally.unplannedDowntime.seconds
            secondsBelowBudget = tally.belowBudget.seconds
            secondsBelowBudgetPlanned = tally.plannedBelowBudget.seconds
            outages = tally.outages
            outagesPlanned = tally.plannedOutages
            outagesUnplanned = tally.unplannedOutages
            availability = tally.availability
            availabilityWithoutPlanned = tally.availabilityWithoutPlanned
            mttr = tally.meanTimeToRepair?.seconds
            mttrPlanned = tally.plannedMeanTimeToRepair?.seconds
            mttrUnplanned = tally.unplannedMeanTimeToRepair?.seconds
            mtbf = tally.meanTimeBetweenFailures?.seconds
            mttd = tally.meanTimeToDetect?.seconds
            isKnown = availability != nil && MinimumMonitoredTimeCheck.isEnough(coverage)
        }

        package var wasAffected: Bool { secondsDown > 0 || secondsBelowBudget > 0 }
        /// The availability to show for the period. Nil if too little was observed.
        package var knownAvailability: Double? { isKnown ? availability : nil }
    }

    /// An availability objective, and how well it was met.
    package struct SLOResult: Hashable, Sendable, Codable {
        /// The workload pattern as written in the settings. The pattern can match several workloads.
        package var workload: String
        /// The workloads that match the objective's workload pattern.
        package var workloads: [String]
        package var target: Double
        /// The length of the rolling period over which the objective applies, in seconds.
        package var windowSeconds: Double
        /// The start of the SLO's evaluation period. It can be before the report's start, as with a 30-day SLO in a
        /// weekly report.
        package var from: String
        package var to: String
        package var plannedCounts: Bool
        /// The availability in the evaluated time range. Planned downtime is included or excluded as the objective
        /// specifies. Nil if nothing was observed.
        package var availability: Double?
        package var counted: ErrorBudgetUsage
        /// The use of the error budget if planned downtime is counted as downtime too.
        package var withPlanned: ErrorBudgetUsage
        package var withoutPlanned: ErrorBudgetUsage
        package var secondsUnobserved: Double
        /// How much of the SLO's time range has observations, from 0 to 1. Nil if no workload existed.
        package var coverage: Double?
        package var burnRates: [BurnRate]
        /// The consumption of the error budget, outage by outage.
        package var spending: [ErrorBudgetSpentByOutage]
        /// The verdict, after exclusions like `availability` and the budgets. Nil if too little was observed.
        package var isMet: Bool?
        package var appliesTo: AvailabilitySLO.AppliesTo
        /// The result with every outage.
        package var measured: ObjectiveOutcome
        /// The result without the outages that notes exclude. Nil if that changes no figure.
        package var afterExclusions: ObjectiveOutcome?
        /// The name from the settings, for people.
        package var name: String?
        /// The workloads whose pods were observed, as `NAMESPACE/NAME`.
        package var byPods: [String]
        /// The workloads that a probe has checked.
        package var byProbes: [String]
        /// The downtime that counts, but lies before the report's period. The objective's window can be longer.
        package var secondsSpentBefore: Double

        private enum CodingKeys: String, CodingKey {
            case workload, workloads, target, windowSeconds, from, to, plannedCounts, availability, counted,
                withPlanned, withoutPlanned, secondsUnobserved, coverage, burnRates, spending, appliesTo, measured,
                afterExclusions, name, byPods, byProbes, secondsSpentBefore
            case isMet = "kept"
        }
    }

    package struct ErrorBudgetUsage: Hashable, Sendable, Codable {
        package var availability: Double?
        package var secondsAllowed: Double
        package var secondsSpent: Double
        package var secondsLeft: Double
        package var spentShare: Double?
    }

    /// One outage, with the total error budget that was used by the time it ended.
    package struct ErrorBudgetSpentByOutage: Hashable, Sendable, Codable {
        package var from: String
        package var to: String
        package var secondsSpent: Double
    }

    /// The burn rate of the error budget. At a rate of 1, the budget is used up exactly at the end of the objective's
    /// rolling period.
    package struct BurnRate: Hashable, Sendable, Codable {
        package var seconds: Double
        package var rate: Double
        /// The observed share of the time. Time without data spends nothing, so the true rate can be higher.
        package var coverage: Double?
    }
}
