import PlanModel

/// The members of a system that might need a majority.
struct QuorumMembers: Hashable {
    var name: String
    var healthy: Int
    var members: Int

    /// True if the others have no majority while these healthy members are down. If all go down together, that is an
    /// outage of the workload, which other findings report.
    func isLost(without down: Int) -> Bool { down < healthy && 2 * (healthy - down) <= members }
}
