import ClusterModel

/// Tracks the pending checks of whether nodes can start pods after their maintenance.
struct PodStartTracker: Sendable {
    /// A probe pod that has not started yet. A probe pod is a small test pod that checks whether a node can start pods.
    struct AwaitedTestPod: Sendable {
        var since: Instant
        var reason: String
    }

    /// The first pod on a node after its maintenance. The pod has not started yet. When it starts, the node counts as
    /// working.
    struct AwaitedFirstPodAfterMaintenance: Sendable {
        var pod: PodID
        var since: Instant
    }

    /// The test pods (probe pods) that have not started yet, by node. A resumed run does not restore them from the
    /// journal.
    var probes: [String: AwaitedTestPod] = [:]
    /// For each maintained node: the first pod that was scheduled to it, until that pod starts. Not restored on resume.
    var firstPods: [String: AwaitedFirstPodAfterMaintenance] = [:]
    /// For each cordoned node: its former pods whose replacements may stay Pending until the uncordon. Not restored on
    /// resume.
    var waitingPods: [String: [Pod]] = [:]
    /// The maintained nodes on which no pod has started yet, not even a test pod.
    private(set) var nodesAwaitingFirstPod: Set<String> = []
    /// Nodes that have failed the checks after their maintenance, and have not passed them since.
    private(set) var failedNodes: Set<String> = []
    /// The time when the run last evicted a pod, or saw an evicted pod end.
    private(set) var lastEviction = Instant(milliseconds: 0)

    /// Updates, after an event of the run, which nodes still have to show that they can start pods.
    ///
    /// - Parameter nodes: the progress of the nodes after the event.
    mutating func apply(_ event: RunEvent, to nodes: [String: NodeProgress], at instant: Instant) {
        switch event {
        case .evictionAdmitted, .deletionAdmitted, .podGone: lastEviction = instant
        case .uncordoned(let node): waitingPods[node] = nil
        case .resumed, .aborting: (probes, firstPods) = ([:], [:])
        case .podStarted(let node, _), .probeUnavailable(let node, _), .nodeFailed(let node, _, _):
            (probes[node], firstPods[node]) = (nil, nil)
            nodesAwaitingFirstPod.insert(node)
            failedNodes.insert(node)
        default: break
        }
        if event.isEvictionEvent { return }
        // Drop the nodes whose progress was reset, for example before their upgrade to the next minor version.
        nodesAwaitingFirstPod = nodesAwaitingFirstPod.filter { nodes[$0]?.podStartCheck == .awaitsFirstPod }
        failedNodes = failedNodes.filter { nodes[$0]?.hasFailedVerification == true }
        firstPods = firstPods.filter { nodesAwaitingFirstPod.contains($0.key) }
    }
}
