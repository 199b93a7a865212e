import ClusterModel

/// Follows the static pods of kube-controller-manager. While none is Ready, an evicted pod gets no replacement, and its
/// Service keeps sending requests to it.
struct ControllerManagerOutage: Sendable {
    private var readyPods: Set<PodID> = []
    private var since: Instant?
    private var lastOutage: (start: Instant, end: Instant)?

    /// kube-controller-manager is Ready before it wins the leader election (15 s by default) and syncs its informers.
    private static let startupTime: Duration = .seconds(30)

    mutating func track(_ cluster: Cluster, at now: Instant) {
        update(Set(cluster.pods.lazy.filter(Self.isReadyManager).map(\.id)), at: now)
    }

    mutating func track(_ change: ClusterChange, at now: Instant) {
        switch change {
        case .pod(let pod) where Self.isReadyManager(pod): update(readyPods.union([pod.id]), at: now)
        case .pod(let pod) where readyPods.contains(pod.id): update(readyPods.subtracting([pod.id]), at: now)
        case .podGone(let id, _) where readyPods.contains(id): update(readyPods.subtracting([id]), at: now)
        default: break
        }
    }

    /// Nil while a control-plane node is in maintenance: that outage is expected, and the node has its own timeouts.
    func wait(in run: RunView) -> Wait? {
        guard since != nil || lastOutage.map({ run.now < $0.end + Self.startupTime }) == true, run.hasNodesBeforeSteps,
            !run.session.liveControlPlaneNodes.contains(where: { run.hasHadSteps($0) && !run.isBackInService($0) })
        else { return nil }
        guard let since else { return waitForStartup(in: run) }
        let reason: LocalizableMessage = "no kube-controller-manager is Ready"
        let end = run.deadline(for: run.spec.timeouts.nodeReady, since: since)
        return Wait(reason, since: since, deadline: Wait.Deadline(end, then: .drifted(reason: reason)))
    }

    private func waitForStartup(in run: RunView) -> Wait? {
        guard let (start, end) = lastOutage else { return nil }
        let stepEnds = run.session.liveControlPlaneNodes.compactMap { run.nodes[$0]?.lastStepEnd }
        if stepEnds.contains(where: { start < $0 + Self.startupTime }) { return nil }
        return Wait(
            "kube-controller-manager is starting",
            since: end,
            deadline: nil,
            recheckAt: [end + Self.startupTime]
        )
    }

    private mutating func update(_ pods: Set<PodID>, at now: Instant) {
        if let since, !pods.isEmpty { lastOutage = (since, now) }
        since = pods.isEmpty ? since ?? (readyPods.isEmpty ? nil : now) : nil
        readyPods = pods
    }

    private static func isReadyManager(_ pod: Pod) -> Bool {
        pod.isMirror && pod.isHealthy && pod.id.name.hasPrefix("kube-controller-manager-")
    }
}
