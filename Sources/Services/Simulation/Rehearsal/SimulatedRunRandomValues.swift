/// All random values of one simulated run. Different maintenance strategies are simulated with the same values, so that
/// they can be compared fairly. Times are in seconds.
package struct SimulatedRunRandomValues: Sendable {
    /// A failure during a node's maintenance.
    package enum MaintenanceFailure: String, Sendable {
        /// A playbook step fails.
        case stepFails
        /// The node does not come back after its reboot.
        case neverReturns = "staysAway"
    }

    /// The duration of the playbook. Indexed by node.
    package var maintenance: [Double]
    /// How long the playbook took on each node in an imaginary earlier run. The simulation generates these durations
    /// randomly. Indexed by node.
    package var previousMaintenance: [Double]
    /// The time from an eviction until the pod is gone. Indexed by pod, then by the number of its earlier evictions.
    package var grace: [[Double]]
    /// The time until the replacement pod is Ready. Indexed like `grace`.
    package var readiness: [[Double]]
    /// Random values with which the scheduler breaks ties.
    package var tieBreakers: [Double]
    /// The node indices in random order.
    package var shuffled: [Int]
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

    /// The number of random termination times and start times that are generated for each pod. Each eviction of the pod
    /// uses the next pair of times. After this many evictions, the last pair is reused.
    package static let samplesPerPod = 8
    package static let tieBreakerRows = 61

    /// If set, the times of simulated events are rounded to a multiple of this many seconds. More events then happen at
    /// the same time. The run handles them together, so the simulation is faster. Nil keeps exact times.
    package var timeResolution: Double?

    package init(
        maintenance: [Double],
        previousMaintenance: [Double],
        grace: [[Double]],
        readiness: [[Double]],
        tieBreakers: [Double],
        shuffled: [Int]
    ) {
        (self.maintenance, self.previousMaintenance, self.grace, self.readiness) = (
            maintenance, previousMaintenance, grace, readiness
        )
        (self.tieBreakers, self.shuffled) = (tieBreakers, shuffled)
    }

    package func grace(of pod: Int, visit: Int) -> Double { grace[pod][min(visit, Self.samplesPerPod - 1)] }
    package func readiness(of pod: Int, visit: Int) -> Double { readiness[pod][min(visit, Self.samplesPerPod - 1)] }
    func tieBreaker(of pod: Int, visit: Int, on node: Int) -> Double {
        tieBreakers[(pod + visit) % Self.tieBreakerRows * maintenance.count + node]
    }
}
