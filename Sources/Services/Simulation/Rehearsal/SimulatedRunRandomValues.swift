/// The random values of one simulated run, with times in seconds. Different strategies get the same values, so that
/// they are compared fairly.
package struct SimulatedRunRandomValues: Sendable {
    /// A failure during a node's maintenance.
    package enum MaintenanceFailure: String, Sendable {
        /// A playbook step fails.
        case stepFails
        /// The node does not come back after its reboot.
        case neverReturns = "staysAway"
    }

    /// The time before the run looks at its first wave.
    package var preparationSeconds = 0.0
    /// The duration of the playbook. Indexed by node.
    package var maintenanceSeconds: [Double]
    /// How long the playbook took in an imaginary earlier run. Indexed by node.
    package var previousMaintenanceSeconds: [Double]
    /// The time from an eviction until the pod is gone. Indexed by pod, then by the number of its earlier evictions.
    package var terminationSeconds: [[Double]]
    /// The time until the replacement pod is Ready. Indexed like `terminationSeconds`.
    package var secondsUntilReady: [[Double]]
    /// Random values with which the scheduler breaks ties.
    package var tieBreakers: [Double]
    /// The node indices in random order.
    package var shuffledNodes: [Int]
    package var maintenanceFailures: [Int: MaintenanceFailure] = [:]
    /// The time at which a node fails unexpectedly, by node index.
    package var machineFailures: [Int: Double] = [:]
    /// The time at which a node is deleted from the cluster, by node.
    package var deletions: [Int: Double] = [:]
    /// The interval in which the API server is unreachable.
    package var apiOutage: ClosedRange<Double>?
    /// The interval in which no Evenkeel process runs. It begins when the process is killed, and ends when the run is
    /// resumed.
    package var killedInterval: ClosedRange<Double>?
    /// True if the update is bad, so that no node is Ready after its maintenance.
    package var isUpdateBad = false

    /// How many evictions of each pod get their own random times. Further evictions reuse the last times.
    package static let samplesPerPod = 8
    package static let tieBreakerRows = 61

    /// If set, event times are rounded to a multiple of this many seconds. More events are then handled together, which
    /// is faster.
    package var timeResolution: Double?

    package init(
        maintenanceSeconds: [Double],
        previousMaintenanceSeconds: [Double],
        terminationSeconds: [[Double]],
        secondsUntilReady: [[Double]],
        tieBreakers: [Double],
        shuffledNodes: [Int]
    ) {
        (self.maintenanceSeconds, self.previousMaintenanceSeconds, self.terminationSeconds, self.secondsUntilReady) = (
            maintenanceSeconds, previousMaintenanceSeconds, terminationSeconds, secondsUntilReady
        )
        (self.tieBreakers, self.shuffledNodes) = (tieBreakers, shuffledNodes)
    }

    package func terminationSeconds(of pod: Int, visit: Int) -> Double {
        terminationSeconds[pod][min(visit, Self.samplesPerPod - 1)]
    }
    package func secondsUntilReady(of pod: Int, visit: Int) -> Double {
        secondsUntilReady[pod][min(visit, Self.samplesPerPod - 1)]
    }
    func tieBreaker(of pod: Int, visit: Int, on node: Int) -> Double {
        tieBreakers[(pod + visit) % Self.tieBreakerRows * maintenanceSeconds.count + node]
    }
}
