/// What a cluster's users and nodes went through in a period: the result of `report` for a month or any other time.
///
/// `docs/period-report.schema.json` describes the JSON, `docs/metrics.md` each figure. Times of day are RFC 3339 in UTC,
/// lengths are seconds; what cannot be said is left out.
package struct PeriodReport: Hashable, Sendable, Codable {
    package var apiVersion = "evenkeel/v1"
    package var kind = "PeriodReport"
    package var cluster: String
    /// For whom the report is, and under which contract, as the settings have it.
    package var customer: String?
    package var contract: String?
    package var period: Period
    /// Over all workloads, or of the node that the report is about.
    package var totals: AvailabilityStatistics
    package var changes: MaintenanceCounts
    package var observation: MonitoringCoverage
    /// Runs that were begun and are not in the record any more: somebody has removed them. Absent where there is none.
    package var missingRuns: Int?
    /// The cluster's API as those saw it who ran and watched; absent where nobody looked.
    package var controlPlane: Probe?
    package var objectives: [Objective]
    /// Those that felt something first, the most down leading; then by namespace and name.
    package var workloads: [Workload]
    /// By workload and name.
    package var probes: [Probe]
    /// By name.
    package var nodes: [Node]
    /// By name; nodes whose zone is not known are in none.
    package var zones: [Zone]
    /// The earliest first.
    package var runs: [Run]
    /// By name.
    package var steps: [StepStatistics]
    /// The time before of the same length, or the month before, for comparison; absent where nobody looked then.
    package var previous: PreviousPeriod?

    package struct PreviousPeriod: Hashable, Sendable, Codable {
        package var period: Period
        package var totals: AvailabilityStatistics
        package var changes: MaintenanceCounts
    }

    package struct Period: Hashable, Sendable, Codable {
        package var name: String
        package var from: String
        package var to: String
        package var timeZone: String
        package var seconds: Double
    }

    /// How often something was changed, and how often that failed.
    package struct MaintenanceCounts: Hashable, Sendable, Codable {
        /// Times that a run took a node out of service.
        package var maintenances: Int
        /// Of these, those in which the node failed.
        package var failed: Int
        package var failureRate: Double?

        private enum CodingKeys: String, CodingKey {
            case maintenances = "services"
            case failed, failureRate
        }
    }

    /// When anybody looked, in runs or between them.
    package struct MonitoringCoverage: Hashable, Sendable, Codable {
        package var secondsObserved: Double
        package var secondsUnobserved: Double
        package var gaps: [MonitoringGap]
    }

    package struct MonitoringGap: Hashable, Sendable, Codable {
        package var from: String
        package var to: String
    }

    private enum CodingKeys: String, CodingKey {
        case apiVersion, kind, cluster, customer, contract, period, totals, changes, observation, missingRuns,
            controlPlane, objectives, workloads, probes, nodes, zones, runs, steps
        case previous = "before"
    }
}
