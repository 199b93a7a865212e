package import ClusterModel
import PlanModel

/// The recorded facts about one node in a run. Its phase follows from them, and is never stored.
package struct NodeProgress: Hashable, Sendable {
    package static let notStarted = NodeProgress()

    /// The number of playbook steps that the node must get.
    var stepCount = 0
    /// True if the node's drain was found safe, so that it may be cordoned.
    var isAdmitted = false
    /// True if the node is ready for its steps: it is empty, or keeps its pods.
    var isDrained = false
    /// Nil until the run has chosen, and for a node that had no choice.
    var method: MaintenanceMethod?
    /// True if the node has passed the checks after its last step.
    var isVerified = false
    /// True if the node's maintenance is over: it is uncordoned, or has left service for good.
    var hasReturned = false
    /// True if the workloads that had pods on the node are as healthy as before.
    var hasRecovered = false
    /// True if the run has cordoned the node and has not uncordoned it.
    package var isCordoned = false
    /// True if a cordon was requested, and its outcome is unknown.
    var mayBeCordoned = false
    /// How often a user or another tool has uncordoned the node during its maintenance.
    package internal(set) var externalUncordons = 0
    /// True if the drain was interrupted. It must be checked again before it continues, because the cluster might have
    /// changed.
    var needsDrainValidation = false
    /// True if the node's labels, taints and annotations were copied to its replacement node.
    package var isMetadataCopied = false
    /// True if it has been confirmed that the node's machine is powered off.
    package var isPoweredOff = false
    /// The number of completed playbook steps.
    package var stepsDone = 0
    /// The boot ID from before the current step rebooted the node. Nil if the step has started no reboot.
    package var rebootedFrom: String?
    /// The time when the current playbook step sent the reboot command to the node.
    var rebootRequestedAt: Instant?
    /// The machine ID (`/etc/machine-id`) that the node had when its last playbook step ended. Nil if unknown.
    package internal(set) var machineID: String?
    /// Only reboots that a playbook step caused are recorded.
    var lastReboot: LastReboot?
    /// When the last playbook step or undo script ended.
    package internal(set) var lastStepEnd: Instant?
    /// True if the node runs an API server or etcd as a static pod.
    var runsControlPlane = false
    package internal(set) var podStartCheck = PodStartCheckState.notNeeded
    /// The node has failed the checks after its maintenance, and has not passed them since.
    var hasFailedVerification = false
    /// True if the node was uncordoned after its maintenance, and its pods then failed.
    package internal(set) var hasFailedInService = false
    /// The workload whose pod has failed the node. Nil again when the node has passed its checks.
    var failedWorkload: WorkloadID?
    /// The pod of `failedWorkload` that has made the node a suspect. A resumed run might not see it fail yet.
    private(set) var failedPod: PodID?
    /// When the suspect node was uncordoned for its ``SecondTry``. A node gets only one.
    var secondTryAt: Instant?
    /// True if the node has passed the test of the first maintained node.
    package internal(set) var isTested = false
    /// True if the node has failed during or after its steps. This stays true after a repair.
    package internal(set) var hasFailed = false
    /// The components that were ready on the node before its maintenance, such as DaemonSet pods. Nil if unknown.
    package var readiness: NodeReadiness?
    package var phaseStartedAt = Instant(milliseconds: 0)
    /// The pods whose eviction was accepted and that still exist, by UID.
    package var leaving: [String: PodID] = [:]
    /// The time when the eviction of each leaving pod was accepted, by UID.
    var leavingSince: [String: Instant] = [:]
    /// The earliest time to retry a refused eviction, by pod UID.
    package var retryAt: [String: Instant] = [:]
    /// The time when the eviction of a pod was first refused, by UID.
    package var refusedSince: [String: Instant] = [:]
    /// The API server's message for the last refused eviction, by pod UID.
    var refusalMessages: [String: LocalizableMessage] = [:]
    /// The user who asked to skip the node. Nil if no user did.
    package internal(set) var skippedBy: String?
    /// The reason why the node failed, and the phase in which it failed.
    package var failure: Failure?
    /// The indices of the steps that changed something on the node, in order.
    package var changedSteps: [Int] = []
    /// The indices of the steps whose undo has begun since the node's last finished step.
    var undoneSteps: Set<Int> = []
    /// The reason why the node stays cordoned after an abort, or why the run skipped it.
    package var remark: LocalizableMessage?
    /// Why the run skipped the node; nil if it did not.
    var skipCode: SkipReasonCode?
    /// The number of the node's own wave, if the node has started early and joined another wave.
    package internal(set) var plannedWave: Int?

    /// The data about a reboot of the node. The run uses it to find out whether the kubelet has reported since the
    /// reboot.
    struct LastReboot: Hashable, Sendable {
        var bootID: String
        var at: Instant
        /// When Evenkeel sent the reboot command. Nil if a script rebooted the node.
        ///
        /// A later step that changes the node resets this to nil. The reboot has not tested that change.
        var requestedAt: Instant?
    }

    /// The state of the check that the node can still start pods after its last playbook step.
    package enum PodStartCheckState: Hashable, Sendable {
        /// No check that the node can start pods is needed, because no playbook step has run on the node.
        case notNeeded
        case probeIsDue
        /// Evenkeel could not start its test pod. So the run waits for a regular pod to start on the node.
        case awaitsFirstPod
        case proven
    }

    package struct Failure: Hashable, Sendable {
        /// Describes the failure. It does not decide where a resumed node continues.
        package var phase: NodePhase
        package var reason: LocalizableMessage
        /// True until the control has shown whether the node is the cause.
        package var isProvisional = false
    }

    /// True if no playbook step has changed the node, and no step is in progress. Such a node can be uncordoned without
    /// undoing anything.
    package var isUntouched: Bool { changedSteps.isEmpty && rebootedFrom == nil && !stepBegan }

    /// True if a step has started, and might have left partial changes.
    package var stepBegan = false
    /// True if the current step failed, and its undo script has already run.
    var isStepUndone = false

    /// True if no playbook step has touched the node yet, so the run can safely uncordon it at any time. The only cost
    /// is that the node must be drained again later.
    package var isSafeToUncordon: Bool { isUntouched && [.admitted, .draining, .inMaintenance].contains(phase) }

    /// True if the run skipped the node because Evenkeel could not connect to it, or could not work on it. `evenkeel
    /// resume` tries the node again.
    var isUnreachable: Bool { phase == .skipped && skipCode == .unreachable }

    /// True if a user has skipped the node after a playbook step had begun, so that it stays cordoned.
    package var isSkippedAndCordoned: Bool { skipCode == .byUser && isCordoned }

    /// True if a skip returns the node to service: it is cordoned, and no playbook script has run there.
    package var needsUncordonBeforeSkip: Bool { needsUncordon && isSafeToUncordon && lastStepEnd == nil }

    /// True if the node failed after its drain, so that a step might have changed it.
    package var hasFailedAfterDrain: Bool {
        phase == .failed && failure.map { ![.pending, .admitted, .draining].contains($0.phase) } ?? true
    }

    /// True if the node has failed, and is back in service without its steps.
    package var isRolledBack: Bool { phase == .failed && !undoneSteps.isEmpty && isUntouched && !needsUncordon }

    /// True if the node keeps its pods during its steps.
    package var isInPlace: Bool { method == .inPlace }

    /// True while the cluster must keep room for the node's pods. An in-place node is drained if it fails.
    var mayStillBeDrained: Bool {
        [.admitted, .draining].contains(phase) || isInPlace && [.inMaintenance, .verifying].contains(phase)
    }

    package var isSuspected: Bool { failure?.isProvisional == true }

    /// True if the run has cordoned the node, or might have done so without seeing the result.
    package var needsUncordon: Bool { isCordoned || mayBeCordoned }

    /// True if the node is drained, and has not finished its first playbook step yet.
    package var awaitsFirstStep: Bool {
        phase == .inMaintenance && stepsDone == 0 && changedSteps.isEmpty && rebootedFrom == nil
    }

    package var phase: NodePhase {
        if failure != nil { return .failed }
        return skipCode == nil ? reachedPhase : .skipped
    }

    /// How far the node's maintenance has come. A failed node continues here.
    var reachedPhase: NodePhase {
        if hasReturned { return hasRecovered ? .recovered : .returned }
        if isVerified { return .returning }
        if isDrained { return stepsDone < max(1, stepCount) ? .inMaintenance : .verifying }
        if isCordoned { return .draining }
        return isAdmitted ? .admitted : .pending
    }

    /// True if the node is drained, and has finished all its steps.
    var isMaintained: Bool { isDrained && !stepBegan && stepsDone >= stepCount }

    /// The indices of the steps that have changed the node. Includes an unfinished step, which might have changed it.
    var stepsToUndo: [Int] { stepBegan ? changedSteps + [stepsDone] : changedSteps }

    /// Forgets all progress.
    mutating func reset() { self = NodeProgress(stepCount: stepCount) }

    /// Applies an event that affects only this node.
    mutating func apply(_ event: RunEvent, at instant: Instant) {
        switch event {
        case .readinessRecorded(let node, let fitness):
            (readiness, runsControlPlane) = (fitness, fitness.hasControlPlanePods(on: node))
        case .evictionAdmitted(_, let pod, let uid), .deletionAdmitted(_, let pod, let uid, _):
            leaving[uid] = pod
            leavingSince[uid] = instant
            (retryAt[uid], refusalMessages[uid]) = (nil, nil)
            // An eviction shows that the machine is on again. The run evicts pods only after the kubelet has reported.
            isPoweredOff = false
        case .evictionRefused(_, _, let uid, let reason, let retryAt):
            self.retryAt[uid] = retryAt
            refusalMessages[uid] = reason
            if refusedSince[uid] == nil { refusedSince[uid] = instant }
        case .podGone(_, _, let uid):
            leaving[uid] = nil
            leavingSince[uid] = nil
            (retryAt[uid], refusalMessages[uid]) = (nil, nil)
            refusedSince[uid] = nil
        case .rebooting(_, _, let bootID): (rebootedFrom, rebootRequestedAt) = (bootID, instant)
        case .podStarted: podStartCheck = .proven
        case .probeUnavailable: podStartCheck = .awaitsFirstPod
        case .cordoned:
            // A node that is already in maintenance is drained again, because it might have received pods.
            if phase == .inMaintenance { (isDrained, method) = (false, method.map { _ in .drain }) }
            (isCordoned, mayBeCordoned) = (true, false)
        case .drained, .evacuated: isDrained = true
        case .methodChosen(_, let method, _): (self.method, isDrained) = (method, method == .inPlace)
        case .stepFinished(_, let step, let report): finish(step, report, at: instant)
        case .undoing(_, let step): beginUndo(of: step)
        case .undone(_, let step, let report):
            beginUndo(of: step)
            stepBegan = report.outcome == .failed
            endStep(hasChangedNode: true, at: instant)
            recordReboot(in: report, at: instant)
        case .verified: (isVerified, hasFailedVerification, failedWorkload) = (true, false, nil)
        case .firstNodeTested: isTested = true
        case .nodeFailed(_, let phase, _):
            let isInSteps = phase == .inMaintenance && (lastStepEnd != nil || !isUntouched)
            if isInSteps || phase == .verifying || phase == .returned { (hasFailed, isTested) = (true, false) }
        case .nodeRestored(_, let facts):
            // The copy has dropped the resume that has ended an earlier skip of this node.
            (skipCode, remark) = (nil, nil)
            restore(facts)
        case .podFailed(_, let pod, let workloads): (failedPod, failedWorkload) = (pod, workloads.first)
        case .nodeSuspected: isTested = false
        case .nodeCleared: (failure, failedWorkload) = (nil, nil)
        case .foundUncordoned: externalUncordons += 1
        case .recovered: if phase == .returned { hasRecovered = true }
        case .metadataCopied: isMetadataCopied = true
        case .declaredPoweredOff: isPoweredOff = true
        case .retired: hasReturned = true
        case .deleted: (hasReturned, isCordoned) = (true, false)
        default: break
        }
    }

    private mutating func finish(_ step: Int, _ report: PlaybookStepResult, at instant: Instant) {
        endStep(hasChangedNode: report.outcome != .alreadyDone, at: instant)
        isStepUndone = report.isUndone == true
        undoneSteps = isStepUndone ? [step] : []
        stepBegan = report.outcome == .failed && !isStepUndone
        if !stepBegan { rebootedFrom = nil }
        machineID = report.machineID ?? machineID
        recordReboot(in: report, at: instant)
        if report.outcome == .failed { return }
        if report.outcome == .done || report.wasBegunEarlier == true { changedSteps.append(step) }
        stepsDone = step + 1
    }

    private mutating func recordReboot(in report: PlaybookStepResult, at instant: Instant) {
        guard let id = report.bootID else { return }
        (lastReboot, rebootRequestedAt) = (LastReboot(bootID: id, at: instant, requestedAt: rebootRequestedAt), nil)
    }

    private mutating func endStep(hasChangedNode: Bool, at instant: Instant) {
        (lastStepEnd, podStartCheck) = (instant, .probeIsDue)
        if hasChangedNode { lastReboot?.requestedAt = nil }
    }

    /// Marks the step as half done while its undo script runs. This makes a crash safe: `resume` runs the step again,
    /// and `abort` runs the undo script again.
    private mutating func beginUndo(of step: Int) {
        changedSteps.removeAll { $0 == step }
        undoneSteps.insert(step)
        (stepsDone, stepBegan, rebootedFrom, isVerified) = (step, true, nil, false)
        (hasFailedInService, failedWorkload, method) = (false, nil, method.map { _ in .drain })
    }
}
