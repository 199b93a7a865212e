package import ClusterModel

/// How far a run has come with one node.
package struct NodeProgress: Hashable, Sendable {
    package var phase: NodePhase = .pending
    /// The run took the node from the scheduler and has not given it back.
    package var isCordoned = false
    /// A cordon was asked for, and nobody knows what came of it.
    var mayBeCordoned = false
    /// How often somebody has given it back while the run had it.
    package internal(set) var externalUncordons = 0
    /// An earlier process began to empty it, for a reason that may no longer hold.
    var needsProof = false
    /// The node that takes its place has what people had given this one.
    package var isMetadataCopied = false
    /// Its machine is off, as somebody has proven.
    package var isPoweredOff = false
    /// Playbook steps that are done.
    package var stepsDone = 0
    /// The boot id from before a reboot that the present step has begun.
    package var rebootedFrom: String?
    /// When the present step ordered a reboot.
    var rebootOrderedAt: Instant?
    /// On which machine its last step ended; nil where that is not known.
    package internal(set) var machineID: String?
    /// The last reboot that a step has brought; nil where none has.
    var boot: RebootRecord?
    /// The end of its last step or undo; nil if there was none.
    var lastStep: StepEnd?
    package internal(set) var podStartCheck = PodStartCheck.notNeeded
    /// The node has failed the checks after its maintenance, and has not passed them since.
    var hasFailedVerification = false
    /// The node was uncordoned after its maintenance, and then started no pod.
    package internal(set) var hasFailedInService = false
    /// What it had ready before it left service; nil where that is not known.
    package var readiness: NodeReadiness?
    /// When the present phase began.
    package var since = Instant(milliseconds: 0)
    /// Pods the API server has agreed to let go and that are still there, by UID.
    package var leaving: [String: PodID] = [:]
    /// Since when each of them is to go.
    var leavingSince: [String: Instant] = [:]
    /// Not before this may a refused pod be asked for again, by UID.
    package var retryAt: [String: Instant] = [:]
    /// Since when a pod has been refused again and again, by UID.
    package var refusedSince: [String: Instant] = [:]
    /// What the API server said when it refused a pod last, by UID.
    var refusals: [String: String] = [:]
    /// The person who wants the run to do without the node; nil where nobody does.
    package internal(set) var skippedBy: String?
    /// Why the node failed, and where.
    package var failure: Failure?
    /// Steps that changed something on the node, in their order.
    package var changedSteps: [Int] = []
    /// Why an abort leaves the node cordoned, or why the campaign goes on without it.
    package var remark: String?
    /// Why the run skipped the node; nil if it did not.
    var skipCode: SkipCode?

    /// What tells whether the node has reported since its machine came up.
    struct RebootRecord: Hashable, Sendable {
        /// As the machine calls it.
        var id: String
        var at: Instant
        /// The node's last word when the machine was back; nil where nobody saw it.
        var heartbeat: Instant?
        /// When the reboot was ordered; nil if a script did it, or if a later step has changed the node.
        var orderedAt: Instant?
    }

    struct StepEnd: Hashable, Sendable {
        var at: Instant
        /// The node's heartbeat at that moment; nil if the cluster was not visible.
        var heartbeat: Instant?
    }

    /// Whether a pod has started on the node since its last step.
    package enum PodStartCheck: Hashable, Sendable {
        /// No step has run.
        case notNeeded
        case probeIsDue
        /// There is no probe pod, so the run watches for another pod.
        case awaitsFirstPod
        case proven
    }

    package struct Failure: Hashable, Sendable {
        package var phase: NodePhase
        package var reason: String
    }

    /// Nothing of the playbook has begun here, so the node may be given back as it is.
    package var isUntouched: Bool { changedSteps.isEmpty && rebootedFrom == nil && !stepBegan }

    /// A step has begun, whose outcome may be unknown.
    package var stepBegan = false
    /// The present step failed, and its own undo has run already.
    var isStepUndone = false

    /// It may go back to service at any time: nothing is missed then but a drain.
    package var isSafeToUncordon: Bool { isUntouched && [.admitted, .draining, .inMaintenance].contains(phase) }

    /// It was passed by, since nothing could be done on its machine: `resume` tries again.
    var isUnreachable: Bool { phase == .skipped && skipCode == .unreachable }

    /// It has failed after its drain, so a step may have changed it.
    package var hasFailedAfterDrain: Bool {
        phase == .failed && failure.map { ![.pending, .admitted, .draining].contains($0.phase) } ?? true
    }

    /// The run has it, or may have it without knowing.
    package var needsUncordon: Bool { isCordoned || mayBeCordoned }

    /// It is empty, and no step has ended on it yet.
    package var awaitsFirstStep: Bool {
        phase == .inMaintenance && stepsDone == 0 && changedSteps.isEmpty && rebootedFrom == nil
    }

    mutating func enter(_ phase: NodePhase, at instant: Instant) {
        self.phase = phase
        since = instant
    }

    /// The part of the fold that concerns nothing but this node.
    mutating func apply(_ event: RunEvent, at instant: Instant) {
        switch event {
        case .measured(_, let fitness): self.readiness = fitness
        case .evictionAdmitted(_, let pod, let uid), .deletionAdmitted(_, let pod, let uid, _):
            leaving[uid] = pod
            leavingSince[uid] = instant
            (retryAt[uid], refusals[uid]) = (nil, nil)
            // Only a machine that reports again is asked to end pods: that it was off is no longer proven.
            isPoweredOff = false
        case .evictionRefused(_, _, let uid, let reason, let retryAt):
            self.retryAt[uid] = retryAt
            refusals[uid] = reason
            if refusedSince[uid] == nil { refusedSince[uid] = instant }
        case .podGone(_, _, let uid):
            leaving[uid] = nil
            leavingSince[uid] = nil
            (retryAt[uid], refusals[uid]) = (nil, nil)
            refusedSince[uid] = nil
        case .rebooting(_, _, let bootID): (rebootedFrom, rebootOrderedAt) = (bootID, instant)
        case .podStarted: podStartCheck = .proven
        case .probeUnavailable: podStartCheck = .awaitsFirstPod
        case .verified:
            hasFailedVerification = false
            enter(.returning, at: instant)
        case .foundOpen: externalUncordons += 1
        case .recovered: if phase == .returned { enter(.recovered, at: instant) }
        case .inherited: isMetadataCopied = true
        case .declaredOff: isPoweredOff = true
        case .retired, .deleted: enter(.returned, at: instant)
        default: break
        }
    }
}
