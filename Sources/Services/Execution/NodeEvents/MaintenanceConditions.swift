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
    private var startTimes: [String: Instant] = [:]
    private var shown: [String: [MaintenanceCondition]] = [:]

    private struct RefusedEviction {
        var uid: String
        var text: String
    }

    /// So many nodes are told that their turn comes: each of them costs two writes.
    private static let maxPlannedNodes = 100
    /// An estimate that changes by less is not worth a write.
    private static let tolerance: Duration = .seconds(1800)

    init(of run: String) { self.run = run }

    /// Nodes that show signs of a run that ended without taking them away: whatever they show, it is not what is wanted.
    mutating func begin(with cluster: Cluster) {
        for node in cluster.nodes where node.hasMaintenanceConditions && !node.unschedulable && shown[node.name] == nil
        {
            shown[node.name] = [MaintenanceCondition(.inMaintenance, "")]
        }
    }

    /// Takes in what happened.
    ///
    /// - Parameter rollout: the run's state since.
    /// - Returns: the nodes that are to show something else from now on.
    mutating func apply(
        _ event: RunEvent,
        at instant: Instant,
        in stateMachine: RunStateMachine
    ) -> [String: [MaintenanceCondition]] {
        trackRefusals(event)
        let nodes: [String]
        if let node = event.node, !event.advancesSchedule {
            nodes = [node]
        } else {
            estimateStartTimes(from: instant, in: stateMachine)
            nodes = Array(Set(stateMachine.nodes.keys).union(shown.keys))
        }
        var changes: [String: [MaintenanceCondition]] = [:]
        for node in nodes {
            let current = conditions(of: node, in: stateMachine)
            if current != shown[node, default: []] { changes[node] = current }
            shown[node] = current.isEmpty ? nil : current
        }
        return changes
    }

    private mutating func trackRefusals(_ event: RunEvent) {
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

    private func conditions(of node: String, in stateMachine: RunStateMachine) -> [MaintenanceCondition] {
        guard let progress = stateMachine.nodes[node] else { return [] }
        guard progress.isCordoned else {
            return startTimes[node].map { [condition(.planned, "begins at about \($0.minute) or earlier")] } ?? []
        }
        if let failure = progress.failure { return failed(while: failure.phase, failure.reason) }
        if let remark = progress.remark { return failed(while: progress.phase, remark) }
        switch progress.phase {
        case .pending, .admitted, .draining:
            let obstacle = refusals[node].map { "waits for \($0.text)" } ?? "its pods leave"
            return [condition(.inMaintenance, "the node is being drained"), condition(.draining, obstacle)]
        case .inMaintenance, .verifying, .returning: return [condition(.inMaintenance, "the node is in work"), drained]
        // One that stays cordoned has left for good.
        case .returned, .recovered: return [drained]
        case .failed, .skipped: return []
        }
    }

    private func failed(while phase: NodePhase, _ reason: String) -> [MaintenanceCondition] {
        let isEmpty = [.inMaintenance, .verifying, .returning].contains(phase)
        return [condition(.inMaintenance, "the node stays cordoned: \(reason)")] + (isEmpty ? [drained] : [])
    }

    private var drained: MaintenanceCondition { condition(.drained, "all pods that can move have left") }

    private func condition(_ kind: MaintenanceCondition.Kind, _ text: String) -> MaintenanceCondition {
        MaintenanceCondition(kind, "\(text) (\(run))")
    }

    /// When each of the next nodes leaves service at the latest, if everything takes as long as it may.
    private mutating func estimateStartTimes(from now: Instant, in stateMachine: RunStateMachine) {
        let earlier = startTimes
        startTimes = [:]
        guard stateMachine.conclusion == nil, stateMachine.stopReason == nil else { return }
        let (spec, present) = (stateMachine.spec, stateMachine.waveIndex)
        var start = now
        for wave in spec.waves.dropFirst(present) {
            let maintenanceTimes = wave.nodes.map { spec.expected.maintenanceByNode[$0] ?? spec.expected.maintenance }
            let time = (maintenanceTimes.max() ?? .zero) + spec.expected.round * max(1, wave.rounds)
            if !spec.windows.isAlwaysOpen { start = spec.windows.start(for: time, from: start) ?? start }
            for node in wave.nodes
            where stateMachine.nodes[node].map({ [.pending, .admitted].contains($0.phase) }) == true {
                if startTimes.count == Self.maxPlannedNodes { return }
                let published = earlier[node].flatMap {
                    abs($0.since(start).seconds) < Self.tolerance.seconds ? $0 : nil
                }
                startTimes[node] = published ?? start
            }
            start = start + time + (wave.isCanary ? spec.soak : .zero)
        }
    }
}

extension RunEvent {
    /// Another node comes nearer to its turn.
    fileprivate var advancesSchedule: Bool {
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
