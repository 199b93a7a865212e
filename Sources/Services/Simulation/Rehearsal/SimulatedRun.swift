import ClusterModel
import Rollout

/// How one night went.
package struct SimulatedRun: Sendable {
    package enum RunOutcome: Hashable, Sendable {
        /// All nodes were served.
        case done
        /// The run stopped by itself, and waits for a person.
        case halted(reason: String)
        /// It would have waited without end.
        case stuck
    }

    /// A time in which a workload had no Ready pod.
    package struct WorkloadDowntime: Hashable, Sendable {
        /// `NAMESPACE/NAME`.
        package var workload: String
        /// The longest one of the night.
        package var longest: Double
        /// All of them together.
        package var seconds: Double
    }

    package var number: Int
    package var end: RunOutcome
    /// Seconds from the start until each node was back, in their order.
    package var returnTimes: [Double]
    package var outages: [WorkloadDowntime]
    /// How many nodes were not Ready after their service, and stay so.
    package var brokenNodeCount: Int

    /// Seconds until the last node was back; nil where not all came back.
    package var duration: Double? { end == .done ? returnTimes.last ?? 0 : nil }

    init(_ number: Int, _ fleet: SimulatedCluster, _ end: RunConclusion?, isDoneForNow: Bool) {
        self.number = number
        self.end =
            switch end {
            case .finished: .done
            case .halted where isDoneForNow: .done
            case .halted(let reason): .halted(reason: reason)
            case .aborted, nil: .stuck
            }
        brokenNodeCount = fleet.broken.count
        returnTimes = fleet.returns.map { $0.since(SimulatedCluster.start) / .seconds(1) }
        outages = fleet.allOutages.map { workload, times in
            let lengths = times.map { $0.upperBound.since($0.lowerBound) / .seconds(1) }
            return WorkloadDowntime(
                workload: fleet.input.names[workload],
                longest: lengths.max() ?? 0,
                seconds: lengths.reduce(0, +)
            )
        }.sorted { ($0.seconds, $1.workload) > ($1.seconds, $0.workload) }
    }
}
