import ClusterModel

/// The recent restarts of one pod that had been Ready on a maintained node.
struct PodRestarts: Sendable {
    /// This many restarts within `RecordedRun.restartMemory` fail the node.
    static let limit = 3

    var node: String
    var pod: PodID
    /// The pod's restart count at the last of them.
    var count: Int
    var times: [Instant]
}

extension RecordedRun {
    /// An older restart does not count.
    package static let restartMemory: Duration = .seconds(900)

    mutating func addRestart(of pod: PodID, uid: String, on node: String, count: Int, at instant: Instant) {
        let earlier = restarts[uid]?.times.filter { instant.since($0) < Self.restartMemory } ?? []
        restarts[uid] = PodRestarts(node: node, pod: pod, count: count, times: earlier + [instant])
    }
}
