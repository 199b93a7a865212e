import ClusterModel

/// Starts one more replica on a suspect node, after the ``WorkloadControl`` has passed. The workload's own fault might
/// have ended just before the control.
///
/// A replica that does not start serves no request, so this harms no client. A workload's last healthy pod never moves.
struct SecondTry {
    /// A fault that each move brings back, such as the lock of a predecessor, has ended within the first try and the
    /// control. So this is longer than both.
    private static let timeout: Duration = .seconds(150)
    /// A container without a readiness probe is Ready until it crashes.
    private static let stableTime: Duration = .seconds(30)
    /// The scheduler chooses the node, so a moved pod might go elsewhere.
    private static let maxMoves = 3

    private let node: Node
    private let progress: NodeProgress
    private let workload: WorkloadID
    private let cluster: WatchedClusterCache
    private let run: RunView

    /// Nil unless the node is a suspect because of a pod.
    init?(on name: String, in run: RunView) {
        guard let progress = run.nodes[name], progress.isSuspected, let workload = progress.failedWorkload,
            let cluster = run.cluster, let node = cluster.node(name), !run.recorded.stopsAfterCurrentStep
        else { return nil }
        (self.node, self.progress, self.workload, self.cluster, self.run) = (node, progress, workload, cluster, run)
    }

    /// True while the scheduler may place the replica.
    var isOpen: Bool { progress.secondTryAt != nil && !progress.isCordoned }

    /// Uncordons the node. Nil if the control alone has to decide. A new pod says nothing about pods that were kept in place.
    func begin() -> Decision? {
        guard progress.secondTryAt == nil, !progress.isInPlace, run.recorded.stopReason == nil, node.ready,
            run.comparison.maintainedPods.unstartedSuspect == progress.failedPod, spareReplica != nil
        else { return nil }
        return .wait(wait(until: run.now), doing: [.uncordon(node: node.name)])
    }

    /// Nil before the try, and when it has failed.
    func advance() -> Decision? {
        guard let start = progress.secondTryAt else { return nil }
        let end = run.deadline(for: min(Self.timeout, run.spec.timeouts.recover), since: start)
        let moved = run.nodes.filter { $0.key != node.name }.flatMap { name, other in
            other.leaving.map { (node: name, uid: $0.key, pod: $0.value) }
        }
        if let gone = moved.filter({ cluster.pod($0.pod)?.uid != $0.uid }).min(by: { $0.uid < $1.uid }) {
            return .record(.podGone(node: gone.node, pod: gone.pod, uid: gone.uid))
        }
        guard run.now < end else { return nil }
        guard let pod = replica(since: start) else { return isOpen ? bringReplica(since: start, until: end) : nil }
        if isOpen { return .wait(wait(until: end), doing: [.cordon(node: node.name)]) }
        guard pod.ready, moved.isEmpty else { return .wait(wait(until: end)) }
        let stableAt = pod.readySince.map { $0 + run.spec.windows.clockOffset + Self.stableTime } ?? run.now
        if run.now < min(stableAt, end + .seconds(-1)) { return .wait(wait(until: min(stableAt, end + .seconds(-1)))) }
        return .record(.nodeCleared(node: node.name, reason: "a new pod of \(workload) now works on this node"))
    }

    private func replica(since start: Instant) -> Pod? {
        cluster.pods(on: node.name).first { pod in
            pod.workload == workload && !pod.terminating
                && (!pod.ready || pod.readySince.map { $0 + run.spec.windows.clockOffset >= start } ?? true)
        }
    }

    private func bringReplica(since start: Instant, until end: Instant) -> Decision? {
        let isMoving = run.isEvicting || run.shortfall(of: workload, in: cluster, nodesAreOut: true) != nil
        if run.showsOwnCordon(node) || isMoving { return .wait(wait(until: end)) }
        let moves = run.recorded.evictedPods.values.joined().count { $0.at >= start }
        guard moves < Self.maxMoves, let pod = spareReplica, let source = pod.node else { return nil }
        return .wait(wait(until: end), doing: [.evict(node: source, pod: pod.id, uid: pod.uid)])
    }

    /// The youngest one, which is usually the control's pod.
    private var spareReplica: Pod? {
        let isSpare = SparePods.movableTest(for: node, cluster, in: run)
        let replicas = run.nodes.filter { $0.key != node.name && !$0.value.isCordoned }.flatMap { name, other in
            cluster.pods(on: name).filter { $0.workload == workload && other.retryAt[$0.uid] == nil && isSpare($0) }
        }
        return replicas.max { ($0.readySince ?? run.now, $0.id) < ($1.readySince ?? run.now, $1.id) }
    }

    private func wait(until end: Instant) -> Wait {
        let reason: LocalizableMessage = "testing whether a different pod of \(workload) works on this node"
        return Wait(reason, since: progress.secondTryAt ?? run.now, deadline: nil, recheckAt: [end])
    }
}
