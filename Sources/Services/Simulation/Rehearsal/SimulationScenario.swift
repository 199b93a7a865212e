/// All that chance decides in one night, the same for every way to go about a campaign; in seconds.
package struct SimulationScenario: Sendable {
    /// Something that goes wrong while a node is serviced.
    package enum MaintenanceFailure: String, Sendable {
        /// A step fails.
        case stepFails
        /// The machine does not come back.
        case staysAway
    }

    /// By node: what the playbook takes.
    package var service: [Double]
    /// What the same took in the campaign before.
    package var earlier: [Double]
    /// By pod, for its first eviction, its second, and so on: until it is gone.
    package var grace: [[Double]]
    /// Until its successor is Ready.
    package var readiness: [[Double]]
    /// What the scheduler leaves to chance.
    package var ties: [Double]
    /// The nodes in an order that says nothing.
    package var shuffled: [Int]
    package var troubles: [Int: MaintenanceFailure] = [:]
    /// Machines that fail by themselves, and when.
    package var deaths: [Int: Double] = [:]
    /// Nodes that are deleted from the cluster, and when.
    package var deletions: [Int: Double] = [:]
    /// When the API server is away.
    package var silence: ClosedRange<Double>?
    /// From when Evenkeel is killed until it goes on with the run.
    package var absence: ClosedRange<Double>?
    /// What is brought to the nodes is bad, and none of them is Ready afterwards.
    package var isUpdateBad = false

    /// How often a pod has times of its own.
    package static let visits = 8
    package static let turns = 61

    /// What happens is moved to the nearest multiple of so many seconds, so that a run decides less often; nil for the exact time.
    package var beat: Double?

    package init(
        service: [Double],
        earlier: [Double],
        grace: [[Double]],
        readiness: [[Double]],
        ties: [Double],
        shuffled: [Int]
    ) {
        (self.service, self.earlier, self.grace, self.readiness) = (service, earlier, grace, readiness)
        (self.ties, self.shuffled) = (ties, shuffled)
    }

    package func grace(of pod: Int, visit: Int) -> Double { grace[pod][min(visit, Self.visits - 1)] }
    package func readiness(of pod: Int, visit: Int) -> Double { readiness[pod][min(visit, Self.visits - 1)] }
    func tie(of pod: Int, visit: Int, on node: Int) -> Double {
        ties[(pod + visit) % Self.turns * service.count + node]
    }
}
