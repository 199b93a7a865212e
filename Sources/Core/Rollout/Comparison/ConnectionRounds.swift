import ClusterModel

/// Connects to each new pod on a maintained node, and again to all pods there at growing intervals. The number of
/// connections stays small, because a server such as MySQL blocks a host after a hundred empty ones.
struct ConnectionRounds: Sendable {
    private var nextRound = Instant(milliseconds: 0)
    /// The UIDs of the pods to which a connection was requested since the last round.
    private var triedPods: Set<String> = []
    /// For each maintained node: when connections to all its pods were last requested.
    private var podsReachedAt: [String: Instant] = [:]

    private static let retryInterval: Duration = .seconds(2)
    private static let shortestInterval: Duration = .seconds(5)
    private static let maxNodesAtOnce = 8

    mutating func advance(in run: RunView) -> Decision {
        guard run.spec.podCheck?.checksConnections == true, run.recorded.baseline?.workloads.isEmpty == false,
            run.cluster != nil, !WindowWaits.isIdle(at: run.now, for: .zero, in: run)
        else { return .idle }
        let busy = Set(
            run.session.inFlight.observations.compactMap { if case .reachPods(let node, _) = $0 { node } else { nil } }
        )
        let isRound = run.now >= nextRound
        // An attempt that leaves a new pod without a result must not be repeated at once.
        let pods = FailingPods.podsToReach(in: run).filter { isRound || $0.isNew && !triedPods.contains($0.pod.uid) }
            .map(
                \.pod
            )
        var work = Dictionary(grouping: pods) { $0.node ?? "" }.filter { !busy.contains($0.key) }
        if isRound {
            (nextRound, triedPods) = (run.now + Self.retryInterval, [])
            for node in dueNodes(in: run).filter({ !busy.contains($0) }).prefix(
                max(0, Self.maxNodesAtOnce - busy.count)
            ) {
                (work[node], podsReachedAt[node]) = (FailingPods.comparedPods(on: node, in: run), run.now)
            }
        }
        let next = work.filter { !$0.value.isEmpty }.sorted { $0.key < $1.key }.prefix(
            max(0, Self.maxNodesAtOnce - busy.count)
        )
        triedPods.formUnion(next.flatMap(\.value).map(\.uid))
        let wait = Wait(
            "waiting for the next round of pod connection tests",
            since: run.now,
            deadline: nil,
            recheckAt: [nextRound]
        )
        return .wait(wait, doing: next.map { .reachPods(node: $0.key, pods: $0.value.map(\.id).sorted()) })
    }

    private func dueNodes(in run: RunView) -> [String] {
        run.nodes.filter { node, progress in
            guard run.isBackInService(node) else { return false }
            let last = max(podsReachedAt[node] ?? progress.phaseStartedAt, progress.phaseStartedAt)
            return run.now >= last + max(Self.shortestInterval, last.since(progress.phaseStartedAt) / 2)
        }.keys.sorted()
    }
}
