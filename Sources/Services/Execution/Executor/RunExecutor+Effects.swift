import BackendAPI
import ClusterModel
package import Config
import Planning
import Rollout
import Support

/// Performs the actions (effects) that the run's state machine requests. Each method calls the cluster's API or a node,
/// and returns the resulting events. A check makes one attempt, and throws a `FailedAttempt` if that does not pass.
extension RunExecutor {
    func perform(_ effect: RunEffect) async throws -> [RunEvent] {
        switch effect {
        case .validateWave(let wave): try await validateWave(wave)
        case .validateEarlyStart(let nodes, _): try await validateEarlyStarts(nodes)
        case .checkGate(let gate, let position): try await checkGate(gate, position)
        case .prepare(let node): try await prepare(node)
        case .cordon(let node): try await cordon(node)
        case .evict(let node, let pod, let uid): try await evict(pod, uid, from: node)
        case .delete(let node, let pod, let uid, let waiver): try await delete(pod, uid, from: node, by: waiver)
        case .runStep(let node, let step, let bootID): try await performStep(step, on: node, rebootedFrom: bootID)
        case .undoStep(let node, let step): try await undo(step, on: node)
        case .runProbePod(let node): try await probe(node)
        case .deleteProbePod(let node, let pod): try await deleteProbePod(pod, on: node)
        case .reachPods(let node, let pods): try await reach(pods, on: node)
        case .observeServices: try await reportServices()
        case .recordBaseline: try await recordBaseline()
        case .measureNode(let node): try await measure(node)
        case .tryConnections(let node): try await tryConnections(of: node)
        case .retestNode(let node): try await retest(node)
        case .compareMachine(let node): try await compareMachine(of: node)
        case .uncordon(let node): try await uncordon(node)
        case .copyNodeMetadata(let node, let replacementNode):
            try await copyNodeMetadata(from: node, to: replacementNode)
        case .evacuate(let node): try await removePodsFromPoweredOffNode(node)
        case .deleteNode(let node): try await delete(node)
        case .steer(let nodes, let mark, let unmark): try await updateTaints(nodes, addTo: mark, removeFrom: unmark)
        case .rebalance(let mayMove):
            await inBackground { [stateMachine] in [stateMachine.nextRelocation(mayMove: mayMove)].compactMap(\.self) }
        case .runTask(let task): try await run(task)
        case .awaitScript(let task): try await checkEarlierScript(of: task)
        case .record, .wake, .conclude, .recheckPermission: []
        }
    }

    /// Validates against the live cluster that the wave with this number is safe to start. Returns the events for the
    /// journal. The result is empty if the wave is not safe at the moment.
    private func validateWave(_ number: Int) async throws -> [RunEvent] {
        validationFailureReason = nil
        if let events = try await awaitImages(ofWave: number) { return events }
        await refreshServerVersion()
        guard let cluster = stateMachine.cluster, let wave = stateMachine.recorded.waveToValidate, wave.number == number
        else {
            return []
        }
        if wave.nodes.isEmpty { return [admission(of: number, in: cluster, [])] }
        let settled = Set(stateMachine.nodes.filter { $0.value.phase == .recovered }.map(\.key))
        let later = stateMachine.spec.waves[(stateMachine.waveIndex + 1)...].flatMap(\.nodes)
        let remaining = wave.nodes + later.filter { !stateMachine.recorded.isSkipPermanent($0) }
        try await askAboutNextPods(on: wave.nodes, in: cluster.snapshot)
        let known = nextPods.added(to: cluster.snapshot)
        let question = LastFailedWaveSafetyCheck.CheckedWaveAndCluster(
            wave: wave,
            remaining: remaining,
            settled: settled,
            cluster: known
        )
        if let lastFailedValidation, lastFailedValidation.isValid(question, at: time.now) {
            return reportUnproven(number, lastFailedValidation.reason, fix: lastFailedValidation.fix)
        }
        let verdict = await inBackground { [validator, first = stateMachine.spec.leader] in
            let snapshot = known.keepingFirst(first, among: remaining)
            return validator.validate(wave, remaining: remaining, settled: settled, in: snapshot)
        }
        switch verdict {
        case .safe(let waiting):
            if let reason = try await quorum?.reasonToStayUp(leaving: wave.nodes, in: cluster.snapshot) {
                return try await startOtherNodes(insteadOf: wave, reason) ?? reportUnproven(number, reason)
            }
            // A wave that was interrupted might itself be the cause of a worse health, so it must go on.
            let starting = stateMachine.recorded.hasBegunWave ? [] : wave.nodes
            if let reason = try await ownerHealthProblems(on: starting, in: cluster.snapshot).values.min() {
                return try await startOtherNodes(insteadOf: wave, reason)
                    ?? reportUnproven(number, reason, fix: Self.ownerHealthFix)
            }
            return [admission(of: number, in: cluster, waiting)]
        case .replaced(let reason, let waves):
            let difference = difference(from: waves)
            if stateMachine.spec.haltsOnDrift {
                return [.drifted(reason: "\(reason), and the policy is to halt on drift: \(difference)")]
            }
            return [stateMachine.recorded.replanEvent(reason: "\(reason): \(difference)", waves: waves)]
        case .blocked(let reason, let fix):
            lastFailedValidation = LastFailedWaveSafetyCheck(input: question, reason: reason, fix: fix, at: time.now)
            return try await startOtherNodes(insteadOf: wave, reason) ?? reportUnproven(number, reason, fix: fix)
        }
    }

    private func reportUnproven(_ wave: Int, _ reason: LocalizableMessage, fix: LocalizableMessage? = nil) -> [RunEvent]
    {
        validationFailureReason = reason
        reportWait(.unsafeWave(wave: wave, reason: reason, until: stateMachine.validationDeadline, fix: fix))
        return []
    }

    /// Describes for the user how the replanned `waves` differ from the run's remaining waves.
    private func difference(from waves: [PlannedWave]) -> LocalizableMessage {
        let before = stateMachine.spec.waves[stateMachine.waveIndex...]
        var parts: [LocalizableMessage] = []
        if before.count != waves.count { parts.append("\(waves.count) waves are left, not \(before.count)") }
        for (old, new) in zip(before, waves) where Set(old.nodes) != Set(new.nodes) {
            let (was, becomes) = (old.nodes.sorted(), new.nodes.sorted())
            parts.append("wave \(old.number) was \(Self.list(was)) and becomes \(Self.list(becomes))")
        }
        if parts.isEmpty { parts.append("the same waves in other rounds") }
        let first = Array(parts.prefix(3)).joined(separator: "; ")
        return parts.count > 3 ? "\(first); and \(parts.count - 3) more" : first
    }

    static func list(_ names: [String], limit: Int = 6) -> LocalizableMessage {
        let first = names.prefix(limit).joined(separator: ", ")
        return names.count > limit ? "\(first) and \(names.count - limit) more" : "\(first)"
    }

    /// Runs `body` outside the actor. Validating a large wave takes seconds, and the actor must stay free to renew the
    /// Lease.
    @concurrent nonisolated func inBackground<Value: Sendable>(_ body: @Sendable () -> Value) async -> Value { body() }

    private func admission(of number: Int, in cluster: WatchedClusterCache, _ waiting: Set<PodID>) -> RunEvent {
        let healthy = cluster.healthyPods.filter { $0.key.mayKeepReplicas }
        let waiting = podsWaitingForNode(on: stateMachine.currentWave?.nodes ?? [], in: cluster, waiting)
        // A wave that starts again keeps its earlier counts. Otherwise its own evicted pods would count as unhealthy
        // before the wave, and further replicas could leave.
        let recorded = stateMachine.recorded
        let before = recorded.mayAwaitReplacements(at: time.now) ? recorded.healthyPodsAtWaveStart : [:]
        let baseline = healthy.merging(before) { max($0, $1) }.sorted { $0.key < $1.key }.map {
            WorkloadHealth(workload: $0.key, healthy: $0.value, waiting: waiting[$0.key])
        }
        return .waveAdmitted(wave: number, healthy: baseline)
    }

    /// Counts, by workload, the pods that will stay down until `nodes` are back in service. Such a pod fits on no other
    /// node, or the user has accepted its downtime.
    func podsWaitingForNode(
        on nodes: [String],
        in cluster: WatchedClusterCache,
        _ unplaceablePods: Set<PodID>
    ) -> [WorkloadID: Int] {
        let waivers = stateMachine.spec.waivers.filter { $0.letsPodsWait && time.now < $0.expires }
        let accepted = Set(waivers.map(\.subject))
        let pods = nodes.flatMap { cluster.pods(on: $0) }.filter { pod in
            if !pod.isEvictable { return false }
            if pod.drainBehavior == .leavesWithNode || unplaceablePods.contains(pod.id) { return true }
            return !accepted.isEmpty && !accepted.isDisjoint(with: pod.waiverSubjects)
        }
        return pods.reduce(into: [:]) { counts, pod in
            if let workload = pod.workload { counts[workload, default: 0] += 1 }
        }
    }

    private func cordon(_ node: String) async throws -> [RunEvent] {
        let wasOut = stateMachine.nodes[node]?.isCordoned == true
        if !wasOut, stateMachine.nodes[node]?.hasFailedInService != true,
            let reason = try await machineSkipReason(for: node)
        {
            return [.skipped(node: node, because: reason)]
        }
        if !wasOut { try await recordNodeBaseline(of: node) }
        do {
            let outcome =
                stateMachine.spec.returnsNodes
                ? try await control.cordonAndDisableScaleDown(node: node, owner: setup.run.id)
                : try await control.cordon(node: node, owner: setup.run.id)
            switch outcome {
            case .cordoned where wasOut:
                report(.notice("\(node) was uncordoned during its drain: it is cordoned again"))
                return [.foundUncordoned(node: node), .cordoned(node: node)]
            case .cordoned, .alreadyOurs:
                if let wait = stateMachine.jobWaitMessage(on: node) { report(.notice(wait)) }
                return [.cordoned(node: node)]
            case .gone: return [.skipped(node: node, because: .gone)]
            case .cordonedByOther(let owner) where stateMachine.acceptsCordon(of: node, by: owner):
                return [.cordoned(node: node)]
            case .cordonedByOther(let owner): return [.skipped(node: node, because: .cordoned(by: owner))]
            }
        } catch ClusterAPIError.denied(let reason) {
            return [.skipped(node: node, because: .cordonDenied(reason))]
        }
    }

    /// Checks before the drain that the SSH login works, and that the address leads to the machine of this node.
    ///
    /// - Returns: the reason to skip the node. Nil if the checks pass, or if the node's maintenance needs no SSH.
    private func machineSkipReason(for node: String) async throws -> NodeSkipReason? {
        guard let job = setup.jobs[node], !job.steps.isEmpty else { return nil }
        do {
            _ = try await requireMachine(of: job)
            if let machines, job.steps.contains(where: \.reboot) {
                await tryOrLog { try await machines.recordPodSettings(of: job) }
            }
            return nil
        } catch is CancellationError {
            throw CancellationError()
        } catch {
            return NodeSkipReason.unreachable("\(error)")
        }
    }

    private func uncordon(_ node: String) async throws -> [RunEvent] {
        let reason: LocalizableMessage
        do {
            switch try await control.uncordon(node: node, owner: setup.run.id) {
            case .uncordoned:
                if let job = setup.jobs[node] { await shell.disconnect(job.target) }
                if stateMachine.nodes.count >= RunStateMachine.nodesOfLargeRun,
                    let done = stateMachine.cluster?.node(node)
                {
                    await connections?.disconnect(done)
                }
                return [.uncordoned(node: node)]
            case .nothingToDo: return [.foundUncordoned(node: node), .uncordoned(node: node)]
            case .cordonedByOther(let owner) where stateMachine.acceptsCordon(of: node, by: owner):
                return [.leftCordoned(node: node, reason: "as before, by \(NodeSkipReason.name(ofOwner: owner))")]
            case .cordonedByOther(let owner)
            where !stateMachine.isAborting && stateMachine.nodes[node]?.isSafeToUncordon == true:
                return [.skipped(node: node, because: .cordoned(by: owner))]
            case .cordonedByOther(let owner):
                reason = "is cordoned by \(NodeSkipReason.name(ofOwner: owner)) now and is left as it is"
            }
        } catch ClusterAPIError.denied(let message) {
            reason = "may not be uncordoned: \(message)"
        }
        if stateMachine.isAborting { return [.leftCordoned(node: node, reason: reason)] }
        return [.nodeFailed(node: node, phase: .returning, reason: reason)]
    }

    private func evict(_ pod: PodID, _ uid: String, from node: String) async throws -> [RunEvent] {
        let admitted = RunEvent.evictionAdmitted(node: node, pod: pod, uid: uid)
        if let reason = try await ownerHealthProblem(beforeEvicting: pod) {
            return refusal(of: pod, uid, on: node, reason)
        }
        if let reason = try await switchPrimary(pod, uid) {
            return refusal(of: pod, uid, on: node, reason)
        }
        return outcome(of: try await control.evict(pod: pod, uid: uid), node, pod, uid, ifAdmitted: admitted)
    }

    private func delete(
        _ pod: PodID,
        _ uid: String,
        from node: String,
        by waiver: LocalizableMessage
    ) async throws -> [RunEvent] {
        let admitted = RunEvent.deletionAdmitted(node: node, pod: pod, uid: uid, waiver: waiver)
        return outcome(of: try await control.delete(pod: pod, uid: uid), node, pod, uid, ifAdmitted: admitted)
    }

    /// - Parameter pause: nil for a delay that grows with the time that the pod has waited.
    private func refusal(
        of pod: PodID,
        _ uid: String,
        on node: String,
        _ reason: LocalizableMessage,
        after pause: Duration? = nil
    ) -> [RunEvent] {
        let pause = pause ?? Self.retryDelay(after: refusalDuration(of: uid, on: node))
        DebugLog.retry("eviction", delay: pause, reason: "the eviction was refused", ["node": node, "pod": "\(pod)"])
        return [.evictionRefused(node: node, pod: pod, uid: uid, reason: reason, retryAt: time.now + pause)]
    }

    private func outcome(
        of answer: EvictionOutcome,
        _ node: String,
        _ pod: PodID,
        _ uid: String,
        ifAdmitted admitted: RunEvent
    ) -> [RunEvent] {
        switch answer {
        case .admitted, .namespaceTerminating: return [admitted]
        case .gone: return [.podGone(node: node, pod: pod, uid: uid)]
        case .blockedByBudget(let message):
            // The run often sees a Ready pod a moment before the PDB's status counts it, so the first retries come soon.
            let waited = refusalDuration(of: uid, on: node)
            return refusal(
                of: pod,
                uid,
                on: node,
                LocalizableMessage(message),
                after: min(max(.milliseconds(500), waited), Self.retryDelay(after: waited))
            )
        case .denied(let message):
            return refusal(of: pod, uid, on: node, LocalizableMessage(message))
        case .budgetNotProcessed(let pause):
            return refusal(of: pod, uid, on: node, "its budget has not been counted", after: pause)
        case .overloaded(let pause):
            return refusal(of: pod, uid, on: node, "the API server is overloaded", after: pause)
        case .impossible(let message) where stateMachine.isRelocating(uid):
            return refusal(of: pod, uid, on: node, LocalizableMessage(message), after: .zero)
        case .impossible(let message):
            return [.nodeFailed(node: node, phase: .draining, reason: "\(pod) can never be evicted: \(message)")]
        }
    }

    /// Returns the delay before the next attempt to evict the pod. The longer the eviction has been refused, the longer
    /// the delay, from 5 to 30 seconds.
    private static func retryDelay(after waited: Duration) -> Duration {
        min(max(.seconds(5), waited / 8), .seconds(30))
    }

    private func refusalDuration(of uid: String, on node: String) -> Duration {
        stateMachine.nodes[node]?.refusedSince[uid].map { time.now.since($0) } ?? .zero
    }

    private func performStep(_ step: Int, on node: String, rebootedFrom: String?) async throws -> [RunEvent] {
        guard let job = setup.jobs[node], step < job.steps.count else {
            return [.skipped(node: node, because: .gone)]
        }
        let version = stateMachine.currentWave?.version
        var stepGuard = makeStepGuard(for: "\(version.map { "\($0)/" } ?? "")\(step)", step: step, on: node)
        do {
            var before = MachineIdentity(bootID: rebootedFrom ?? "")
            if rebootedFrom == nil {
                try await stepGuard.requestPermission()
                before = try await requireMachine(of: job)
                if let events = resetIfMachineReplaced(before, on: node) { return events }
                if step == 0 { try await control.closeForMaintenance(node: node, owner: setup.run.id) }
                try await recordMachine(of: job)
            }
            stepGuard.bootCheck = bootCheck(for: node)
            guard shouldRunSteps(on: node) else { return [] }
            let wasBegun = stateMachine.nodes[node]?.stepBegan == true
            stateMachine.receive(.stepStarted(node: node), at: time.now)
            let variables = job.variables(towards: version, from: stateMachine.cluster?.node(node)?.kubeletVersion)
            let skipGuard = stoppingAfterSkip(stepGuard, on: node)
            var report = try await runSkippableStep(job.steps[step], on: node, at: job.target) { [shell] in
                try await shell.perform(
                    job.steps[step],
                    on: job.target,
                    variables: variables,
                    rebootTimeout: job.rebootTimeout,
                    rebootedFrom: rebootedFrom,
                    stepGuard: skipGuard
                )
            }
            guard report.outcome != .failed else { return events(forFailedStep: step, on: node, report) }
            if wasBegun, report.outcome == .alreadyDone { report.wasBegunEarlier = true }
            if job.usesSSH {
                report.recordIdentity(await tryOrLog { try await shell.identity(of: job.target) }, after: before)
            }
            return [.stepFinished(node: node, step: step, report: report)]
        } catch let refusedError as PlaybookStepRefusedError {
            return refusedError.events
        } catch is PlaybookStepSkippedError {
            return []
        } catch is SupersededByNewerRunError {
            return try await handleLargerToken(on: node)
        } catch let error where error is CancellationError || error is FatalRunError || error is ClusterAPIError {
            throw error
        } catch {
            return [.nodeFailed(node: node, phase: .inMaintenance, reason: "\(error)")]
        }
    }

    /// Checks whether the node's server was replaced: a new server has a different machine ID. The playbook steps must
    /// then run again on the new server.
    ///
    /// - Returns: the events that mark the completed steps as undone. Nil if the machine ID is unchanged.
    private func resetIfMachineReplaced(_ identity: MachineIdentity, on node: String) -> [RunEvent]? {
        guard let progress = stateMachine.nodes[node], progress.stepsDone > 0, let known = progress.machineID,
            !identity.machineID.isEmpty, identity.machineID != known
        else { return nil }
        report(.notice("\(node) is now a different machine: its maintenance starts again"))
        return Set(progress.changedSteps + [0]).sorted(by: >).map { step in
            .undone(
                node: node,
                step: step,
                report: PlaybookStepResult(name: "gone with its machine", outcome: .alreadyDone)
            )
        }
    }

    /// Called when a node rejects a script, because the node has seen a larger fencing token.
    ///
    /// A token is the time when the Lease was acquired. A larger one means that another process took the Lease, or a
    /// clock was set back. If this run still holds the Lease, it continues with a new token.
    func handleLargerToken(on node: String) async throws -> [RunEvent] {
        lease.confirmedAt = Instant(milliseconds: 0)
        do { try await makeStepGuard(for: "", step: 0, on: node, isInService: true).requestPermission() } catch let
            refusedError
            as PlaybookStepRefusedError
        {
            return refusedError.events
        }
        let last = lease.fencingToken ?? 0
        let next = max(last + 1, time.now.milliseconds)
        guard next - last > 1000 else {
            let reason: LocalizableMessage =
                "its machine has served a later run, by the record in .evenkeel-locks there: \(SupersededByNewerRunError())"
            return [failure(on: node, reason)]
        }
        lease.fencingToken = next
        return []
    }

    /// Runs the step's undo script. If the step has no undo script, there is nothing to undo.
    private func undo(_ step: Int, on node: String) async throws -> [RunEvent] {
        func notUndone(_ name: String, _ reason: LocalizableMessage) -> [RunEvent] {
            let report = PlaybookStepResult(name: name, outcome: .failed, failure: reason)
            return [.undone(node: node, step: step, report: report), .leftCordoned(node: node, reason: reason)]
        }
        guard let job = setup.jobs[node], step < job.steps.count else {
            return notUndone("undo", "its steps are not known any more")
        }
        let done = job.steps[step]
        let name = "undo of \(done.name)"
        guard let script = done.undo else {
            return [.undone(node: node, step: step, report: PlaybookStepResult(name: name, outcome: .alreadyDone))]
        }
        let stepGuard = makeStepGuard(for: "\(step)/undo", step: step, on: node)
        do {
            try await stepGuard.requestPermission()
            _ = try await requireMachine(of: job)
            if stateMachine.nodes[node]?.hasFailedInService == true {
                try await control.closeForMaintenance(node: node, owner: setup.run.id)
            }
            try await recordEvent(.undoing(node: node, step: step))
            let undo = PlaybookStep(
                name: name,
                run: script,
                timeout: done.timeout,
                become: done.become,
                location: done.location
            )
            let variables = job.variables(
                towards: stateMachine.currentWave?.version,
                from: stateMachine.cluster?.node(node)?.kubeletVersion
            )
            let report = try await runSkippableStep(undo, on: node, at: job.target) { [shell] in
                try await shell.perform(
                    undo,
                    on: job.target,
                    variables: variables,
                    rebootTimeout: job.rebootTimeout,
                    rebootedFrom: nil,
                    stepGuard: stepGuard
                )
            }
            let undone = RunEvent.undone(node: node, step: step, report: report)
            guard report.outcome == .failed else { return [undone] }
            return [
                undone, .leftCordoned(node: node, reason: "\u{201C}\(name)\u{201D}: \(report.failure ?? "failed")"),
            ]
        } catch is PlaybookStepSkippedError {
            return notUndone(name, "it was ended before it had begun, or its machine does not answer")
        } catch let refusedError as PlaybookStepRefusedError {
            return refusedError.events
        } catch let error where error is CancellationError || error is FatalRunError || error is ClusterAPIError {
            throw error
        } catch {
            return notUndone(name, "\(error)")
        }
    }
}

extension PlaybookStepResult {
    /// Records the node's machine ID and boot ID after a playbook step. A boot ID that differs from `before` means a
    /// reboot.
    fileprivate mutating func recordIdentity(_ identity: MachineIdentity?, after before: MachineIdentity) {
        guard let identity else { return }
        if !identity.machineID.isEmpty { machineID = identity.machineID }
        if !before.bootID.isEmpty, !identity.bootID.isEmpty, identity.bootID != before.bootID {
            bootID = identity.bootID
        }
    }
}

extension PlaybookStep {
    /// True if the step can be undone: it has an undo script, or makes no permanent change.
    package var isUndoable: Bool { undo != nil || (run == nil && uploads.isEmpty) }
}
