extension AvailabilityReport {
    /// The result of an objective, with or without the outages that notes exclude.
    package struct ObjectiveOutcome: Hashable, Sendable, Codable {
        /// True if the objective was met, and false if it was missed. Nil if too little was observed.
        package var met: Bool?
        /// The figure to compare with the target: the average, or the lowest if each workload must meet the target.
        /// Nil if too little was observed.
        package var availability: Double?
        /// The error budget: that of all workloads together, or that of the worst one if each must meet the target.
        package var secondsAllowed: Double
        package var secondsSpent: Double
        /// The workloads that missed the target, the worst first. An average can be met although some did.
        package var belowTarget: [String]
        /// The result of each workload that has a number of replicas, the worst first.
        package var workloads: [WorkloadOutcome]
    }

    /// The headline, the incidents and the calendar of the workloads that have an objective.
    package struct Contracted: Hashable, Sendable, Codable {
        package struct Before: Hashable, Sendable, Codable { package var overall: Overall }

        package var overall: Overall
        package var incidents: [Incident]
        package var days: [Day]
        package var maintained: [MaintenanceSummary]
        /// The incidents of the workloads without an objective.
        package var otherIncidents: [Incident]
        package var before: Before?
    }

    /// The headline of the customer's pages.
    package var headline: Overall { contracted?.overall ?? overall }

    /// The report as the customer's pages show it, and the start of its paths in the JSON.
    var customerView: (report: AvailabilityReport, path: String) {
        guard let contracted else { return (self, "") }
        var view = self
        (view.overall, view.incidents) = (contracted.overall, contracted.incidents)
        (view.days, view.maintained) = (contracted.days, contracted.maintained)
        if let before = contracted.before { view.previous?.overall = before.overall }
        return (view, "contracted.")
    }

    /// The result of one workload, as if the objective were for it alone.
    package struct WorkloadOutcome: Hashable, Sendable, Codable {
        /// The workload, as `NAMESPACE/NAME`.
        package var workload: String
        /// Nil if too little was observed.
        package var met: Bool?
        /// Nil if too little was observed.
        package var availability: Double?
        package var coverage: Double?
        package var secondsAllowed: Double
        package var secondsSpent: Double
    }

    /// The figures of a workload without the outages that notes exclude.
    package struct FiguresAfterExclusions: Hashable, Sendable, Codable {
        package var secondsExcluded: Double
        package var secondsDown: Double
        package var outages: Int
        /// Nil if too little was observed.
        package var availability: Double?
    }
}

extension AvailabilityReport.SLOResult {
    /// The result that counts for the contract.
    package var outcome: AvailabilityReport.ObjectiveOutcome { afterExclusions ?? measured }
    var title: String { name ?? workload }
}
