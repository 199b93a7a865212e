import BackendAPI
import ClusterModel
import PlanModel
import Rollout

/// Computes the node conditions that show the maintenance state of each node, such as planned or drained. The
/// conditions are derived from the events of a run.
struct MaintenanceNodeConditionTracker {
    private let run: String
    private var refusals = RefusedEvictions()
    /// For each node: the estimated start time of its maintenance, as last written to its conditions.
    private var startTimes: [String: Instant] = [:]
    private var shown: [String: [MaintenanceNodeCondition]] = [:]

    /// At most this many nodes get the "maintenance planned" condition, because each node costs two API writes.
    private static let maxPlannedNodes = 100
    /// The estimated start time in a node condition is updated only if it changes by at least this much.
    private static let minStartTimeChange: Duration = .seconds(1800)

    init(of run: String) { self.run = run }

    /// An earlier run might have left outdated maintenance conditions on some nodes. Finds these nodes, so that the
    /// next update overwrites their conditions.
    mutating func begin(with cluster: Cluster) {
        for node in cluster.nodes where node.hasMaintenanceConditions && !node.unschedulable && shown[node.name] == nil
        {
            shown[node.name] = [MaintenanceNodeCondition(.inMaintenance, "")]
        }
    }

    /// Updates the node conditions for one event of the run.
    ///
    /// - Parameter recorded: the state of the run after the event.
    /// - Returns: the new conditions, only for the nodes that have a change.
    mutating func apply(
        _ event: RunEvent,
        at instant: Instant,
        in recorded: RecordedRun
    ) -> [String: [MaintenanceNodeCondition]] {
        refusals.apply(event)
        let nodes: [String]
        if let node = event.node, !event.endsWorkOnNode {
            nodes = [node]
        } else {
            estimateStartTimes(from: instant, in: recorded)
            nodes = Array(Set(recorded.nodes.keys).union(shown.keys))
        }
        var changes: [String: [MaintenanceNodeCondition]] = [:]
        for node in nodes {
            let current = conditions(of: node, in: recorded)
            if current != shown[node, default: []] { changes[node] = current }
            shown[node] = current.isEmpty ? nil : current
        }
        return changes
    }

    private func conditions(of node: String, in recorded: RecordedRun) -> [MaintenanceNodeCondition] {
        guard let progress = recorded.nodes[node] else { return [] }
        guard progress.isCordoned else {
            return startTimes[node].map {
                [condition(.planned, "maintenance is expected to start around \($0.textToTheMinute)")]
            }
                ?? []
        }
        if progress.isInPlace {
            let reason = progress.failure?.reason ?? progress.remark
            return [
                condition(
                    .inMaintenance,
                    reason.map { "the node stays cordoned: \($0)" } ?? "the node is being updated in place"
                )
            ]
        }
        if let failure = progress.failure { return failed(while: failure.phase, failure.reason) }
        if let remark = progress.remark { return failed(while: progress.phase, remark) }
        switch progress.phase {
        case .pending, .admitted, .draining:
            let obstacle = refusals.last(on: node).map { "waiting for \($0.pod): \($0.reason)" } ?? "evicting pods"
            return [condition(.inMaintenance, "the node is being drained"), condition(.draining, obstacle)]
        case .inMaintenance, .verifying, .returning:
            return [condition(.inMaintenance, "the node is under maintenance"), drained]
        // The node is finished, but still cordoned. So it was removed from service permanently, and stays "drained".
        case .returned, .recovered: return [drained]
        case .failed, .skipped: return []
        }
    }

    private func failed(while phase: NodePhase, _ reason: LocalizableMessage) -> [MaintenanceNodeCondition] {
        let isEmpty = [.inMaintenance, .verifying, .returning].contains(phase)
        return [condition(.inMaintenance, "the node stays cordoned: \(reason)")] + (isEmpty ? [drained] : [])
    }

    private var drained: MaintenanceNodeCondition { condition(.drained, "all evictable pods have left") }

    private func condition(_ kind: MaintenanceNodeCondition.Kind, _ text: String) -> MaintenanceNodeCondition {
        MaintenanceNodeCondition(kind, "\(text) (\(run))")
    }

    /// Estimates the latest start time of the maintenance for each of the next nodes. Assumes that every wave takes its
    /// maximum time.
    private mutating func estimateStartTimes(from now: Instant, in recorded: RecordedRun) {
        let earlier = startTimes
        startTimes = [:]
        guard recorded.conclusion == nil, recorded.stopReason == nil else { return }
        let (spec, present) = (recorded.spec, recorded.waveIndex)
        var start = now
        for wave in spec.waves.dropFirst(present) {
            let maintenanceTimes = wave.nodes.map { spec.expected.maintenanceByNode[$0] ?? spec.expected.maintenance }
            let time = (maintenanceTimes.max() ?? .zero) + spec.expected.round * max(1, wave.rounds)
            if !spec.windows.isAlwaysOpen { start = spec.windows.earliestStart(for: time, from: start) ?? start }
            for node in wave.nodes
            where recorded.nodes[node].map({ [.pending, .admitted].contains($0.phase) }) == true {
                if startTimes.count == Self.maxPlannedNodes { return }
                let published = earlier[node].flatMap {
                    abs($0.since(start).seconds) < Self.minStartTimeChange.seconds ? $0 : nil
                }
                startTimes[node] = published ?? start
            }
            start = start + time + (wave.isCanary ? spec.soak : .zero)
        }
    }
}

extension Instant {
    /// For example `2026-12-21T02:45Z`.
    fileprivate var textToTheMinute: String { "\(self)".prefix(16) + "Z" }
}
