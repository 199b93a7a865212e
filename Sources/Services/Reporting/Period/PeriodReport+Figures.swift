package import Availability
import ClusterModel

/// How much of a time somebody has to have looked, before a figure speaks for all of it.
package enum MonitoringCoverageThreshold {
    /// - Parameter share: of the time, from 0 to 1; nil where nothing was there to be seen.
    package static func isEnough(_ share: Double?) -> Bool { share ?? 0 >= 0.9 }
}

extension PeriodReport {
    /// The measures of one thing, or of many together.
    package struct AvailabilityStatistics: Hashable, Sendable, Codable {
        package var secondsObserved: Double
        /// Observed time as a part of the period, without what came before the thing was there.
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

        package init(_ tally: AvailabilityTotals) {
            secondsObserved = tally.observed.seconds
            coverage = tally.coverage
            secondsUnobserved = tally.unobserved.seconds
            secondsDown = tally.down.seconds
            secondsDownPlanned = tally.plannedDown.seconds
            secondsDownUnplanned = tally.unplannedDown.seconds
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
        }

        package var wasAffected: Bool { secondsDown > 0 || secondsBelowBudget > 0 }
        /// Enough of the time was observed to speak of the availability in the whole of it.
        var isKnown: Bool { availability != nil && MonitoringCoverageThreshold.isEnough(coverage) }
    }

    /// A promise of availability, and how it was kept.
    package struct Objective: Hashable, Sendable, Codable {
        /// As the settings write it; it may stand for several workloads.
        package var workload: String
        /// What it stood for.
        package var workloads: [String]
        package var target: Double
        /// That the promise speaks of.
        package var windowSeconds: Double
        /// What was judged: the window up to the period's end, or the whole period where that is longer.
        package var from: String
        package var to: String
        package var plannedCounts: Bool
        /// Over what was judged, as the contract counts; absent where nothing was observed.
        package var availability: Double?
        package var counted: ErrorBudgetUsage
        /// The same with planned downtime in it, and without.
        package var withPlanned: ErrorBudgetUsage
        package var withoutPlanned: ErrorBudgetUsage
        package var secondsUnobserved: Double
        /// Observed time as a part of what was judged; absent where nothing was there.
        package var coverage: Double?
        package var burnRates: [BurnRate]
        /// How the budget went, outage by outage.
        package var spending: [OutageErrorBudgetCost]
        /// Absent where too little was observed to tell.
        package var isMet: Bool?

        private enum CodingKeys: String, CodingKey {
            case workload, workloads, target, windowSeconds, from, to, plannedCounts, availability, counted,
                withPlanned, withoutPlanned, secondsUnobserved, coverage, burnRates, spending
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

    /// An outage that spent budget, and what was spent in all by its end.
    package struct OutageErrorBudgetCost: Hashable, Sendable, Codable {
        package var from: String
        package var to: String
        package var secondsSpent: Double
    }

    /// How fast the budget goes: 1 spends exactly all of it in the window.
    package struct BurnRate: Hashable, Sendable, Codable {
        package var seconds: Double
        package var rate: Double
    }
}
