/// All that chance decides in one night, the same for every way to go about a campaign; in seconds.
package struct SimulationScenario: Sendable {
    /// Something that goes wrong while a node is serviced.
    package enum MaintenanceFailure: String, Sendable {
        /// A step fails.
        case stepFails
        /// The machine does not come back.
        case neverReturns = "staysAway"
    }

    /// By node: what the playbook takes.
    package var maintenance: [Double]
    /// What the same took in the campaign before.
    package var previousMaintenance: [Double]
    /// By pod, for its first eviction, its second, and so on: until it is gone.
    package var grace: [[Double]]
    /// Until its successor is Ready.
    package var readiness: [[Double]]
    /// What the scheduler leaves to chance.
    package var tieBreakers: [Double]
    /// The nodes in an order that says nothing.
    package var shuffled: [Int]
    package var maintenanceFailures: [Int: MaintenanceFailure] = [:]
    /// Machines that fail by themselves, and when.
    package var machineFailures: [Int: Double] = [:]
    /// Nodes that are deleted from the cluster, and when.
    package var deletions: [Int: Double] = [:]
    /// When the API server is away.
    package var apiOutage: ClosedRange<Double>?
    /// From when Evenkeel is killed until it goes on with the run.
    package var killedInterval: ClosedRange<Double>?
    /// What is brought to the nodes is bad, and none of them is Ready afterwards.
    package var isUpdateBad = false

    /// How often a pod has times of its own.
    package static let samplesPerPod = 8
    package static let tieBreakerRows = 61

    /// What happens is moved to the nearest multiple of so many seconds, so that a run decides less often; nil for the exact time.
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
