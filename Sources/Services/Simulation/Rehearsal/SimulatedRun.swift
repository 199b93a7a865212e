package import ClusterModel
import Rollout

/// The result of one simulated run.
package struct SimulatedRun: Sendable {
    package enum RunOutcome: Hashable, Sendable {
        /// All nodes have completed their maintenance.
        case done
        /// The run stopped by itself, and waits for the user.
        case halted(reason: LocalizableMessage)
        /// The run would have waited forever.
        case stuck
    }

    /// The time for which one workload had no Ready pod.
    package struct WorkloadDowntime: Hashable, Sendable {
        /// The workload as `NAMESPACE/NAME`.
        package var workload: String
        /// The sum of all outages, in seconds.
        package var seconds: Double
    }

    package var number: Int
    package var end: RunOutcome
    /// The seconds from the start until each node was back in service, in order of return.
    package var returnTimes: [Double]
    package var outages: [WorkloadDowntime]
    /// The number of nodes that stay not Ready after their maintenance.
    package var brokenNodeCount: Int

    /// The seconds until the last node was back. Nil if the run did not finish.
    package var duration: Double? { end == .done ? returnTimes.last ?? 0 : nil }

    init(_ number: Int, _ simulatedCluster: SimulatedCluster, _ end: RunFinalStatus?, isDoneForNow: Bool) {
        self.number = number
        self.end =
            switch end {
            case .finished: .done
            case .halted where isDoneForNow: .done
            case .halted(let reason): .halted(reason: reason)
            case .aborted, nil: .stuck
            }
        brokenNodeCount = simulatedCluster.broken.count
        returnTimes = simulatedCluster.returnTimes.map { $0.since(SimulatedCluster.start) / .seconds(1) }
        outages = simulatedCluster.allOutages.map { workload, times in
            let lengths = times.map { $0.upperBound.since($0.lowerBound) / .seconds(1) }
            return WorkloadDowntime(
                workload: simulatedCluster.input.workloadNames[workload],
                seconds: lengths.reduce(0, +)
            )
        }.sorted { ($0.seconds, $1.workload) > ($1.seconds, $0.workload) }
    }
}
