import PlanModel
package import Planning
import Rollout

/// How long earlier runs took for the steps of a wave.
package struct PastRunDurations: Sendable {
    /// The number of node maintenances that were measured.
    package private(set) var maintenanceCount = 0

    /// The time from the start of a run until its first node begins maintenance. Zero without an earlier run.
    package let medianPreparationSeconds: Double

    private var maintenanceSeconds: [Double] = []
    private var maintenanceSecondsByNode: [String: [Double]] = [:]
    private var drainSeconds: [Double] = []
    private var recoverySeconds: [Double] = []

    /// A range of durations is estimated only if there are at least this many measurements.
    package static let minSamples = 5
    private static let minSamplesPerNode = 2

    /// Collects the durations of completed node maintenances. `nodes` must come from earlier runs that did the same
    /// work as the planned run.
    package init(_ nodes: [SingleRunReport.Node], preparationSeconds: [Double] = []) {
        medianPreparationSeconds = preparationSeconds.sorted().dropFirst(preparationSeconds.count / 2).first ?? 0
        for node in nodes where node.state == .recovered && node.service > 0 {
            maintenanceCount += 1
            maintenanceSeconds.append(node.service)
            maintenanceSecondsByNode[node.node, default: []].append(node.service)
            // A node without evictions gives no measurement of drain time or recovery time.
            guard node.evictions > 0 else { continue }
            recoverySeconds.append(node.recovery)
            drainSeconds.append(node.drain)
        }
    }

    /// Estimates each duration as the range from the 10th to the 90th percentile. With too few measurements, uses
    /// `defaults`.
    ///
    /// A node that was measured at least twice gets its own maintenance time.
    package func estimates(over defaults: WaveDurationEstimates = WaveDurationEstimates()) -> WaveDurationEstimates {
        var estimates = defaults
        if maintenanceSeconds.count >= Self.minSamples { estimates.maintenance = Self.range(of: maintenanceSeconds) }
        if drainSeconds.count >= Self.minSamples { estimates.round = Self.range(of: drainSeconds) }
        if recoverySeconds.count >= Self.minSamples { estimates.recovery = Self.range(of: recoverySeconds) }
        let shares = relativeSpread
        for (node, seconds) in maintenanceSecondsByNode where seconds.count >= Self.minSamplesPerNode {
            let mean = seconds.reduce(0, +) / Double(seconds.count)
            estimates.maintenanceByNode[node] =
                shares.map { EstimatedDurationRange(low: mean * $0.low, high: mean * $0.high) }
                ?? Self.range(of: seconds)
        }
        return estimates
    }

    /// True if drains, maintenances and recoveries were all measured often enough for a range.
    package var isComplete: Bool { drainSeconds.count >= Self.minSamples }

    /// The mean time of each measured node's maintenance, in seconds.
    package var meanMaintenanceByNode: [String: Double] {
        maintenanceSecondsByNode.mapValues { $0.reduce(0, +) / Double($0.count) }
    }

    /// How much maintenance times vary between runs, as a range of factors. Example: 12 minutes instead of the node's
    /// usual 10 gives 1.2.
    ///
    /// One node has too few measurements, so all nodes are combined.
    private var relativeSpread: EstimatedDurationRange? {
        let shares = maintenanceSecondsByNode.values.flatMap { seconds in
            let (sum, others) = (seconds.reduce(0, +), Double(seconds.count - 1))
            return others < 1 ? [] : seconds.map { $0 * others / (sum - $0) }
        }
        return shares.count < Self.minSamples ? nil : Self.range(of: shares)
    }

    private static func range(of seconds: [Double]) -> EstimatedDurationRange {
        let sorted = seconds.sorted()
        let last = sorted.count - 1
        return EstimatedDurationRange(low: sorted[last / 10], high: sorted[last - last / 10])
    }
}
