import ClusterModel

/// A node for which the rules decide.
struct NodeInWave {
    let name: String
    let progress: NodeProgress
    let wave: ValuesSharedByWaveNodes
    /// The node's pods. Empty unless the node is draining.
    let pods: [Pod]
    /// Those of `pods` that the drain has to remove.
    let podsToLeave: [Pod]

    init(_ name: String, _ progress: NodeProgress, _ wave: ValuesSharedByWaveNodes, in run: RunView) {
        (self.name, self.progress, self.wave) = (name, progress, wave)
        pods = progress.phase == .draining ? run.cluster?.pods(on: name) ?? [] : []
        podsToLeave = pods.filter { $0.isEvictable && !run.staysWithNode($0) }
    }

    var isEmpty: Bool { podsToLeave.isEmpty && progress.leaving.isEmpty }

    /// Returns a wait without a deadline of its own, because it ends with an action or with another wait.
    func wait(for reason: LocalizableMessage) -> Wait { Wait(reason, since: progress.phaseStartedAt, deadline: nil) }

    /// Returns a deadline after which the node fails.
    func failure(at time: Instant, _ reason: @autoclosure @escaping () -> LocalizableMessage) -> Wait.Deadline {
        let (name, phase) = (name, progress.phase)
        return Wait.Deadline(time, then: .nodeFailed(node: name, phase: phase, reason: reason()))
    }
}

/// Values that all nodes of a wave share during one decision. The variables are nil until a rule needs them.
final class ValuesSharedByWaveNodes {
    let mode: RunPauseOrStopMode
    /// A node of the wave that is neither cordoned nor finished.
    let uncordonedNode: String?
    /// Why no pod is evicted, and no node starts its playbook: a maintained node might be broken, or takes no pods yet.
    let evictionPause: Wait?
    /// The wait for a pod on a maintained node, which shows whether that node works.
    let firstPodWait: Wait?
    /// The maintained nodes that still have to show that a real pod serves there.
    let emptyNodes: [Node]
    /// Tracks how many more pods of each workload may be evicted. Two nodes might have pods of the same workload.
    var budgetTracker: AllowedEvictionTracker?
    var lastReplicaGuard: LastReplicaGuard?
    /// True if this decision lets a last pod test a maintained node.
    var hasRiskedLastPod = false
    var serverPods: ServerPodsInWave?
    /// How many more nodes may start their playbook now.
    var maintenanceSlots: Int?
    /// How many more evictions may start now.
    var evictionSlots: Int?

    init(_ nodes: [String], _ mode: RunPauseOrStopMode, in run: RunView) {
        self.mode = mode
        uncordonedNode = nodes.first { run.nodes[$0]?.isCordoned != true && !run.isFinished($0) }
        // The deadlines belong to the maintained node, not to the nodes that wait for it.
        evictionPause =
            run.comparison.returnedNodes.waitForSuspectNode(in: run).map {
                Wait($0.reason, since: $0.since, deadline: nil)
            } ?? PodStartCheck.waitForSchedulableNode(in: run)
        let unproven = PodStartCheck.unprovenNodes(in: run)
        emptyNodes = unproven.filter { PodStartCheck.servingPod(on: $0, in: run) == nil }.compactMap {
            run.cluster?.node($0)
        }
        firstPodWait =
            run.comparison.firstNodeTest.wait.map { Wait(following: $0) } ?? FailingPods.waitForNewPods(
                on: unproven,
                in: run
            )
            ?? PodStartCheck.waitForUnscheduledPods(in: run)
    }
}
