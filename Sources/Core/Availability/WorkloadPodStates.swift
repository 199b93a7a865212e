import ClusterModel

/// The pods of one workload, reduced to what explains an outage.
struct WorkloadPodStates: Sendable {
    struct NodeState: Hashable, Sendable {
        var isReady: Bool
        var isCordoned: Bool
        var isCordonedByEvenkeel: Bool
    }

    private struct PodState: Sendable {
        var uid: String
        var node: String?
        /// Differs between pods of different templates. Nil if the orchestrator does not show it.
        var revision: String?
        var isHealthy: Bool
        var isRunning: Bool
        var isTerminating: Bool
        /// True if the API has a request to delete the pod. Swarm and ECS also stop failed tasks, and have none.
        var isDeleted: Bool
        var problem: OutageReason?
    }

    /// The pod that has most recently stopped serving.
    private struct LostPod: Sendable {
        var id: PodID
        var state: PodState
        /// The state of the pod's node at that moment.
        var node: NodeState?
        /// True if a new pod of the same revision followed. A later rollout is then a repair, and not the cause.
        var hasSameSuccessor = false

        /// True if the pod was told to stop while its node worked.
        var wasRemoved: Bool { state.isTerminating && node?.isReady == true }
    }

    private var wanted: Int
    private var pods: [PodID: PodState] = [:]
    private var healthy = 0
    private var lost: LostPod?
    /// True from the creation of the workload, or its scaling from zero, until its first healthy pod.
    private var isFirstStart = false

    init(wanted: Int = 0) { self.wanted = wanted }

    var isDown: Bool { wanted > 0 && healthy == 0 }
    var isEmpty: Bool { wanted == 0 && pods.isEmpty }

    mutating func scale(to replicas: Int) {
        if wanted == 0, replicas > 0, healthy == 0 { (isFirstStart, lost) = (true, nil) }
        wanted = replicas
    }

    mutating func put(_ pod: Pod, _ nodes: [String: NodeState]) {
        let state = Self.state(of: pod)
        if let known = pods[pod.id], known.uid != pod.uid { _ = remove(pod.id, uid: nil, nodes) }
        let before = pods.updateValue(state, forKey: pod.id)
        if before == nil, lost?.state.revision == state.revision { lost?.hasSameSuccessor = true }
        if state.isHealthy { isFirstStart = false }
        let wasHealthy = before?.isHealthy == true
        if wasHealthy == state.isHealthy { return }
        healthy += wasHealthy ? -1 : 1
        if wasHealthy { lost = LostPod(id: pod.id, state: state, node: state.node.flatMap { nodes[$0] }) }
    }

    /// Returns false if the workload has no such pod.
    mutating func remove(_ id: PodID, uid: String?, _ nodes: [String: NodeState]) -> Bool {
        guard let state = pods[id], uid == nil || uid == state.uid else { return false }
        pods[id] = nil
        if state.isHealthy {
            healthy -= 1
            lost = LostPod(id: id, state: state, node: state.node.flatMap { nodes[$0] })
        }
        return true
    }

    /// Returns everything that the cluster shows now as a cause of the outage.
    func reasons(_ nodes: [String: NodeState]) -> [OutageReason] {
        let present = pods.values.filter { !$0.isTerminating }
        var reasons = present.compactMap(\.problem)
        // A node that reboots after its drain is not what took the pod away.
        let lostNode = lost.flatMap { $0.wasRemoved ? nil : $0.state.node }
        let used = (lost == nil ? Array(pods.values) : present).compactMap(\.node) + [lostNode].compactMap(\.self)
        for node in Set(used).sorted() where nodes[node]?.isReady == false {
            reasons.append(OutageReason(.nodeNotReady, subject: node))
        }
        if isFirstStart { reasons.append(OutageReason(.firstStart)) }
        guard let lost else { return reasons }
        if lost.wasRemoved {
            if !lost.hasSameSuccessor, present.contains(where: { $0.revision != lost.state.revision }) {
                reasons.append(OutageReason(.rollout))
            }
            if lost.node?.isCordoned == true {
                reasons.append(
                    OutageReason(
                        lost.node?.isCordonedByEvenkeel == true ? .eviction : .otherDrain,
                        subject: lost.state.node
                    )
                )
            } else if lost.state.isDeleted {
                reasons.append(OutageReason(.podDeleted))
            }
        } else if let pod = pods[lost.id], pod.uid == lost.state.uid, pod.isRunning, pod.problem == nil,
            !pod.isTerminating
        {
            reasons.append(OutageReason(.readinessFailed))
        }
        return reasons
    }

    private static func state(of pod: Pod) -> PodState {
        PodState(
            uid: pod.uid,
            node: pod.node,
            revision: pod.labels["controller-revision-hash"] ?? pod.owner?.name,
            isHealthy: pod.isHealthy,
            isRunning: pod.phase == .running,
            isTerminating: pod.terminating,
            isDeleted: pod.deletionDeadline != nil,
            // A finished pod can stay for days, and would explain every later outage.
            problem: pod.isHealthy || pod.isFinished ? nil : problem(of: pod)
        )
    }

    private static func problem(of pod: Pod) -> OutageReason? {
        if pod.lastExitReason == "OOMKilled" { return OutageReason(.outOfMemory) }
        // After a power failure, the runtime does not know how the containers ended. They have not crashed.
        let crash = pod.lastExitReason?.hasSuffix("Unknown") == true ? nil : OutageReason(.crashLoop)
        guard let problem = pod.startProblem else { return pod.lastExitReason == nil ? nil : crash }
        if problem.isImagePull { return OutageReason(.failedPull, subject: problem.image) }
        switch problem.code {
        case PodStartProblem.crashLoop: return crash
        case PodStartProblem.unschedulable: return OutageReason(.unschedulable)
        default: return OutageReason(.cannotStart)
        }
    }
}
