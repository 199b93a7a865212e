package import ClusterModel
import PlanModel

/// The actions in progress, and what they wait for.
extension RunView {
    /// True while an eviction request has no answer.
    var isEvicting: Bool { session.inFlight.nodeEffects.contains { if case .evict = $0 { true } else { false } } }

    /// The next probe pod has the same name, so it must wait for the deletion.
    func isDeletingProbePod(on node: String) -> Bool {
        session.inFlight.effects(on: node).contains { if case .deleteProbePod = $0 { true } else { false } }
    }

    /// Describes what the node's maintenance is waiting for. Nil before the node's wave, and when the node is finished.
    package func waitDescription(of node: String) -> WaitDescription? { session.nodeWaits[node] }

    /// Describes what keeps the next wave or task from starting, or the current wave from ending.
    package func waveWaitDescription() -> WaitDescription? { session.runWait }

    /// Returns when the run began to wait for this reason.
    func startOfWait(for reason: LocalizableMessage) -> Instant {
        session.runWait.flatMap { $0.reason == reason ? $0.since : nil } ?? now
    }

    /// True if an action that would conflict with an uncordon is in progress on the node.
    func hasEffectInFlight(_ node: String) -> Bool {
        session.inFlight.effects(on: node).contains { if case .uncordon = $0 { false } else { true } }
    }

    var hasOnlyCancellableEffects: Bool { !session.inFlight.contains { !$0.isCancellable } }

    /// True if the pod is being evicted for rebalancing, not for a drain.
    package func isRelocating(_ uid: String) -> Bool { recorded.rebalanceProgress.relocation?.uid == uid }

    func isPerforming(on node: String) -> Bool {
        session.inFlight.effects(on: node).contains { if case .runStep = $0 { true } else { false } }
    }

    /// The attempts that the effect has had so far. Nil before the first has ended.
    package func attempts(of effect: RunEffect) -> RepeatedCheck? { session.checks[effect] }

    /// The probe pod that an earlier attempt has created on the node.
    package func probePod(on node: String) -> PodID? { comparison.probePods[node] }

    /// The deadline for the current wave to pass its validation against the live cluster. Nil if no wave waits for that.
    package var validationDeadline: Instant? { session.waveStart.deadline(in: self) }

    /// Returns the event that fails the running task with this name, or else the node.
    func failure(on name: String, _ reason: LocalizableMessage) -> RunEvent {
        runningTask(named: name).map { .taskFailed(task: $0, reason: reason) }
            ?? .nodeFailed(node: name, phase: .inMaintenance, reason: reason)
    }
}
