import BackendAPI
import ClusterModel
import Planning
import Rollout

/// What each node of a run shows of its maintenance, as the run's events have it.
struct MaintenanceConditions {
    private let run: String
    /// By node: the pod that was refused last, and why.
    private var refusals: [String: RefusedEviction] = [:]
    /// By node: when its maintenance comes, as it was told.
    private var turns: [String: Instant] = [:]
    private var shown: [String: [MaintenanceCondition]] = [:]

    private struct RefusedEviction {
        var uid: String
        var text: String
    }

    /// So many nodes are told that their turn comes: each of them costs two writes.
    private static let mostPlanned = 100
    /// An estimate that changes by less is not worth a write.
    private static let tolerance: Duration = .seconds(1800)

    init(of run: String) { self.run = run }

    /// Nodes that show signs of a run that ended without taking them away: whatever they show, it is not what is wanted.
    mutating func begin(with cluster: Cluster) {
        for node in cluster.nodes where node.showsMaintenance && !node.unschedulable && shown[node.name] == nil {
            shown[node.name] = [MaintenanceCondition(.inMaintenance, "")]
        }
    }

    /// Takes in what happened.
    ///
    /// - Parameter rollout: the run's state since.
    /// - Returns: the nodes that are to show something else from now on.
    mutating func take(
        _ event: RunEvent,
        at instant: Instant,
        in rollout: RunStateMachine
    ) -> [String: [MaintenanceCondition]] {
        note(event)
        let nodes: [String]
        if let node = event.node, !event.movesTheLine {
            nodes = [node]
        } else {
            planTurns(from: instant, in: rollout)
            nodes = Array(Set(rollout.nodes.keys).union(shown.keys))
        }
        var changes: [String: [MaintenanceCondition]] = [:]
        for node in nodes {
            let signs = signs(of: node, in: rollout)
            if signs != shown[node, default: []] { changes[node] = signs }
            shown[node] = signs.isEmpty ? nil : signs
        }
        return changes
    }

    private mutating func note(_ event: RunEvent) {
        switch event {
        case .evictionRefused(let node, let pod, let uid, let reason, _):
            refusals[node] = RefusedEviction(uid: uid, text: "\(pod): \(reason)")
        case .evictionAdmitted(let node, _, let uid), .podGone(let node, _, let uid),
            .deletionAdmitted(let node, _, let uid, _):
            if refusals[node]?.uid == uid { refusals[node] = nil }
        case .drained(let node), .uncordoned(let node): refusals[node] = nil
        default: break
        }
    }

    private func signs(of node: String, in rollout: RunStateMachine) -> [MaintenanceCondition] {
        guard let progress = rollout.nodes[node] else { return [] }
        guard progress.isCordoned else {
            return turns[node].map { [sign(.planned, "begins at about \($0.minute) or earlier")] } ?? []
        }
        if let failure = progress.failure { return failed(while: failure.phase, failure.reason) }
        if let remark = progress.remark { return failed(while: progress.phase, remark) }
        switch progress.phase {
        case .waiting, .admitted, .draining:
            let obstacle = refusals[node].map { "waits for \($0.text)" } ?? "its pods leave"
            return [sign(.inMaintenance, "the node is being drained"), sign(.draining, obstacle)]
        case .servicing, .verifying, .returning: return [sign(.inMaintenance, "the node is in work"), drained]
        // One that stays cordoned has left for good.
        case .returned, .recovered: return [drained]
        case .failed, .skipped: return []
        }
    }

    private func failed(while phase: NodePhase, _ reason: String) -> [MaintenanceCondition] {
        let isEmpty = [.servicing, .verifying, .returning].contains(phase)
        return [sign(.inMaintenance, "the node stays cordoned: \(reason)")] + (isEmpty ? [drained] : [])
    }

    private var drained: MaintenanceCondition { sign(.drained, "all pods that can move have left") }

    private func sign(_ kind: MaintenanceCondition.Kind, _ text: String) -> MaintenanceCondition {
        MaintenanceCondition(kind, "\(text) (\(run))")
    }

    /// When each of the next nodes leaves service at the latest, if everything takes as long as it may.
    private mutating func planTurns(from now: Instant, in rollout: RunStateMachine) {
        let earlier = turns
        turns = [:]
        guard rollout.conclusion == nil, rollout.stopping == nil else { return }
        let (outline, present) = (rollout.outline, rollout.waveIndex)
        var start = now
        for wave in outline.waves.dropFirst(present) {
            let services = wave.nodes.map { outline.expected.serviceByNode[$0] ?? outline.expected.service }
            let time = (services.max() ?? .zero) + outline.expected.round * max(1, wave.rounds)
            if !outline.windows.isAlwaysOpen { start = outline.windows.start(for: time, from: start) ?? start }
            for node in wave.nodes where rollout.nodes[node].map({ [.waiting, .admitted].contains($0.phase) }) == true {
                if turns.count == Self.mostPlanned { return }
                let told = earlier[node].flatMap { abs($0.since(start).seconds) < Self.tolerance.seconds ? $0 : nil }
                turns[node] = told ?? start
            }
            start = start + time + (wave.isCanary ? outline.soak : .zero)
        }
    }
}

extension RunEvent {
    /// Another node comes nearer to its turn.
    fileprivate var movesTheLine: Bool {
        switch self {
        case .uncordoned, .skipped, .retired, .deleted: true
        default: false
        }
    }
}

extension Instant {
    /// As `2026-12-21T02:45Z`.
    fileprivate var minute: String { "\(self)".prefix(16) + "Z" }
}
