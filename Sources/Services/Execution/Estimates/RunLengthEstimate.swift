package import PlanModel

/// The expected length of a run, and what it rests on. All times are in seconds.
package struct RunLengthEstimate: Hashable, Sendable {
    package var range = EstimatedDurationRange(low: 0, high: 0)
    package var progress: [ExpectedProgress] = []
    /// The longest drain of a wave, and the longest maintenance of a node.
    package var longestDrain = 0.0
    package var longestMaintenance = 0.0

    package var usesPodTimes = false
    package var hasAskedMachines = false
    package var usesBootTimes = false
    /// The time of a reboot, if it is assumed for a machine that has not reported its boot.
    package var assumedReboot: Double?
    package var assumesUpdates = false
    /// True if the playbook can skip nodes, and the nodes were not asked.
    package var assumesAllNodesNeedWork = false
    /// The steps that run programs of which nothing is known, sorted.
    package var guessedSteps: [String] = []
    /// What long grace periods and waits for Jobs can add to `range`.
    package var possibleDelay = 0.0
}

extension EstimatedDurationRange {
    /// The upper end is less than three times the lower end, also when both are rounded for display.
    private static let spread = 1.68

    /// The range around an expected time.
    ///
    /// - Parameter fixed: the part of the time that is exactly known, such as the observation of a canary.
    init(around seconds: Double, fixed: Double = 0) {
        let rest = seconds - fixed
        let step: Double = rest < 120 ? 1 : rest < 1200 ? 10 : 60
        let low = (rest / Self.spread / step).rounded(.up) * step
        self.init(low: fixed + low, high: fixed + max(low, (rest * Self.spread / step).rounded(.down) * step))
    }
}
