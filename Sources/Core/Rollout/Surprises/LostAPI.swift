import ClusterModel
import PlanModel

/// Handles an API that goes away right after a step.
///
/// The run tells a person. If the step has changed the only control-plane node, that node fails, and is rolled back over
/// SSH alone. Beside other control-plane nodes, the run could not check their quorum before a reboot.
struct LostAPI: Sendable {
    private var onlyControlPlaneNode: String?
    private var isReported = false
    /// True if SSH has failed too, so that the fault might be on this computer's side.
    private var isExcused = false
    /// The node that has failed in this outage.
    private var failedNode: String?

    private static let reportDelay: Duration = .seconds(30)
    /// A restart of the kubelet or of a static pod takes less.
    private static let restartTime: Duration = .seconds(90)
    /// An outage that begins later than this after a step has no clear link to it.
    private static let maxDelayAfterStep: Duration = .seconds(60)

    init() {}

    /// Call this with each snapshot, which also ends an outage.
    init(seeing cluster: Cluster) {
        let members = cluster.controlPlane.members.keys
        onlyControlPlaneNode = members.count == 1 ? members.first : nil
    }

    mutating func apply(_ event: RunEvent) {
        switch event {
        case .apiLost: isReported = true
        case .failureExcused: isExcused = true
        case .nodeFailed(let node, _, _) where node == onlyControlPlaneNode && isReported: failedNode = node
        default: break
        }
    }

    func isRolledBackOverSSH(_ node: String, in run: RunView) -> Bool {
        node == (run.spec.isWithoutAPI ? run.recorded.nodeToUndo : failedNode)
    }

    /// True if a stopping run need not wait for the API, so that `undo` and `abort` can begin.
    func allowsHalt(in run: RunView) -> Bool { isReported && failedNode == nil && suspect(in: run) != nil }

    /// True if the node fails as soon as no step runs there.
    func isOverdue(_ node: String, in run: RunView) -> Bool {
        guard let (suspect, since) = suspect(in: run), suspect == node else { return false }
        return deadline(of: node, since: since, in: run).map { run.now >= $0 } ?? false
    }

    func decide(in run: RunView) -> Decision? {
        guard let (node, since) = suspect(in: run) else { return nil }
        let half = run.spec.timeouts.nodeReady / 2
        let reportAt = since + (hasRebooted(node, in: run) ? half : min(half, Self.reportDelay))
        if run.now >= reportAt, !isReported { return .record(.apiLost(node: node)) }
        let end = deadline(of: node, since: since, in: run)
        if isOverdue(node, in: run), !run.isPerforming(on: node), let phase = run.nodes[node]?.phase {
            let time = DurationFormatter.text(run.now.since(since))
            return .record(
                .nodeFailed(
                    node: node,
                    phase: phase,
                    reason: "the API server has been unreachable for \(time) since a playbook step ran on this node"
                )
            )
        }
        let reason: LocalizableMessage = "the API server has been unreachable since a playbook step ran on \(node)"
        return .wait(Wait(reason, since: since, deadline: nil, recheckAt: [reportAt] + [end].compactMap(\.self)))
    }

    /// The changed node whose step has ended last, and since when the API has been away after that.
    private func suspect(in run: RunView) -> (node: String, since: Instant)? {
        guard run.cluster == nil, let lostAt = run.session.watchGaps.began else { return nil }
        let ends = (run.currentWave?.nodes ?? []).compactMap { node -> (node: String, end: Instant)? in
            guard let progress = run.nodes[node], [.inMaintenance, .verifying].contains(progress.phase),
                !progress.changedSteps.isEmpty, progress.rebootedFrom == nil, let end = progress.lastStepEnd,
                !progress.stepBegan || run.attempts(of: .recheckPermission(name: node)) != nil,
                lostAt <= end + Self.maxDelayAfterStep
            else { return nil }
            return (node, end)
        }
        return ends.max { ($0.end, $0.node) < ($1.end, $1.node) }.map { ($0.node, max($0.end, lostAt)) }
    }

    /// Nil if a failure of the node would not bring the API back.
    private func deadline(of node: String, since: Instant, in run: RunView) -> Instant? {
        guard node == onlyControlPlaneNode, !isExcused, run.recorded.wantsUndo(on: node),
            run.recorded.stepWithoutUndo(on: node) == nil
        else { return nil }
        return since
            + (hasRebooted(node, in: run)
                ? run.spec.timeouts.nodeReady : min(Self.restartTime, run.spec.timeouts.nodeReady))
    }

    private func hasRebooted(_ node: String, in run: RunView) -> Bool { run.nodes[node]?.lastReboot != nil }
}

struct WatchLostAPI: RunRule {
    func decide(in run: inout RunView) -> Decision? { run.session.surprises.lostAPI.decide(in: run) }
}
