package import Planning
import Rollout

/// How long earlier runs took for the steps of a wave.
package struct MeasuredDurations: Sendable {
    /// How many nodes' services were measured.
    package private(set) var maintenanceCount = 0

    private var maintenanceSeconds: [Double] = []
    private var maintenanceSecondsByNode: [String: [Double]] = [:]
    private var drainSeconds: [Double] = []
    private var recoverySeconds: [Double] = []

    /// Fewer measurements than these are no range.
    package static let minSamples = 5
    private static let minSamplesPerNode = 2

    /// - Parameter nodes: of runs that did the same to them as the one that is planned.
    package init(_ nodes: [SingleRunReport.Node]) {
        for node in nodes where node.state == .recovered && node.service > 0 {
            maintenanceCount += 1
            maintenanceSeconds.append(node.service)
            maintenanceSecondsByNode[node.node, default: []].append(node.service)
            // One that carried nothing had nothing to move, or to recover.
            guard node.evictions > 0 else { continue }
            recoverySeconds.append(node.recovery)
            drainSeconds.append(node.drain)
        }
    }

    /// The range from the 10th to the 90th of a hundred measurements, where there are five or more; a node that was
    /// measured twice or more has a range of its own. For the rest, `defaults` hold.
    package func estimates(over defaults: DurationEstimates = DurationEstimates()) -> DurationEstimates {
        var estimates = defaults
        if maintenanceSeconds.count >= Self.minSamples { estimates.maintenance = Self.range(of: maintenanceSeconds) }
        if drainSeconds.count >= Self.minSamples { estimates.round = Self.range(of: drainSeconds) }
        if recoverySeconds.count >= Self.minSamples { estimates.recovery = Self.range(of: recoverySeconds) }
        let shares = relativeSpread
        for (node, seconds) in maintenanceSecondsByNode where seconds.count >= Self.minSamplesPerNode {
            let mean = seconds.reduce(0, +) / Double(seconds.count)
            estimates.maintenanceByNode[node] =
                shares.map { TimeEstimate(low: mean * $0.low, high: mean * $0.high) } ?? Self.range(of: seconds)
        }
        return estimates
    }

    /// What a node's service takes, as a share of what its other ones took on average; nil where too few tell.
    ///
    /// Two or three measurements of one node lie closer together than its next service will lie to them.
    private var relativeSpread: TimeEstimate? {
        let shares = maintenanceSecondsByNode.values.flatMap { seconds in
            let (sum, others) = (seconds.reduce(0, +), Double(seconds.count - 1))
            return others < 1 ? [] : seconds.map { $0 * others / (sum - $0) }
        }
        return shares.count < Self.minSamples ? nil : Self.range(of: shares)
    }

    private static func range(of seconds: [Double]) -> TimeEstimate {
        let sorted = seconds.sorted()
        let last = sorted.count - 1
        return TimeEstimate(low: sorted[last / 10], high: sorted[last - last / 10])
    }
}
