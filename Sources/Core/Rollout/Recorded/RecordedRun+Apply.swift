import ClusterModel
import PlanModel

extension RecordedRun {
    /// Updates the state for one event. Replaying a journal calls this method for each of its events.
    mutating func apply(_ event: RunEvent, at instant: Instant) {
        defer { podStartTracker.apply(event, to: nodes, at: instant) }
        switch event {
        case .waveAdmitted(_, let healthy): admit(healthy, at: instant)
        case .replanned(_, let waves): replan(waves)
        case .startedEarly(let node, let healthy): startEarly(node, healthy, at: instant)
        case .waveFinished: finishWave(at: instant)
        case .ownerHealthRecorded(let health): ownerHealthBefore.merge(health)
        case .baselineRecorded(let baseline): self.baseline = baseline
        case .nodeBaselineRecorded(let node, let baseline): nodeBaselines[node] = baseline
        case .baselineExtended(let later): baseline?.pods?.extend(by: later)
        case .checkSkipped(let check, _, let node): skippedChecks[check, default: []].insert(node)
        case .podRestarted(let node, let pod, let uid, let count):
            addRestart(of: pod, uid: uid, on: node, count: count, at: instant)
        case .undoRequested(let node, _): beginUndo(of: node, at: instant)
        case .inPlaceProofAdvanced(let node, let step): inPlaceProofs[node] = step
        case .aheadAdvanced(let node, let step): ahead.record(step, of: node, at: instant)
        case .kexecAdvanced(let node, let step): kexec.record(step, of: node)
        case .machineRecorded(let node): machinesToCompare.insert(node)
        case .machineCompared(let node, _, let hasPassed): if hasPassed { machinesToCompare.remove(node) }
        case .machineReset(let node, let bootID): resets[node] = bootID
        case .nodeCommandsBegan, .beforeDrainFinished, .afterReturnFinished: applyNodeCommand(event, at: instant)
        case .stopRequested, .findingWaived: break
        case .interrupted: stopOnRequest()
        case .quickStopRequested:
            stopOnRequest()
            stopsAfterCurrentStep = true
        case .aborting(let who): beginAbort(by: who)
        case .aborted: conclusion = .aborted
        case .sessionStarted(let session): applySession(session)
        case .nodeStartsPaused(let reason): pauseReason = reason
        case .nodeNotReady, .nodeReadyAgain, .gatePassed, .failureExcused, .apiLost: break
        case .gateFailed(let gate, let point, let reason): close(gate, at: point, because: reason)
        case .drifted(let reason): stopReason = stopReason ?? reason
        case .halted(let reason, let code):
            conclusion = .halted(reason: reason)
            haltCode = code
        case .finished: conclusion = .finished
        case .resumed: resume(at: instant)
        case .steering(let nodes):
            taintedNodes = Set(nodes)
            areTaintsConfirmed = false
        case .steered(let nodes, _):
            taintedNodes = Set(nodes)
            areTaintsConfirmed = true
        case .nodeFailed(let node, let phase, let reason):
            nodes[node]?.apply(event, at: instant)
            if phase == .verifying { failVerification(of: node, at: instant) }
            nodes[node]?.failure = NodeProgress.Failure(phase: phase, reason: reason)
            nodes[node]?.phaseStartedAt = instant
            if hasFailedTooOften || nodes[node]?.failedWorkload != nil {
                stopReason = stopReason ?? "\(node): \(reason)"
            }
        case .nodeSuspected(let node, let reason):
            nodes[node]?.apply(event, at: instant)
            failVerification(of: node, at: instant)
            nodes[node]?.failure = NodeProgress.Failure(phase: .verifying, reason: reason, isProvisional: true)
            nodes[node]?.phaseStartedAt = instant
            suspectedNode = node
        case .taskStarted, .taskRebooting, .taskStepFinished, .taskFinished, .taskFailed, .taskSkipped:
            applyToTask(event, at: instant)
        case .relocating, .relocated, .rebalanced: rebalanceProgress.apply(event, at: instant)
        case .evictionAdmitted(_, _, let uid), .evictionRefused(_, _, let uid, _, _), .podGone(_, _, let uid):
            if rebalanceProgress.relocation?.uid == uid {
                rebalanceProgress.apply(event, at: instant)
            } else {
                applyToNode(event, at: instant)
            }
        default: applyToNode(event, at: instant)
        }
    }

    /// True if so many nodes have failed that the run must stop.
    ///
    /// Failed drains have their own limit. One failed drain is tolerated, but several suggest a common cause.
    private var hasFailedTooOften: Bool {
        let failures = nodes.values.filter { $0.phase == .failed && $0.skippedBy == nil }.compactMap(\.failure)
        if let leader = spec.leader, nodes[leader]?.phase == .failed { return true }
        let undrained = failures.count { [.pending, .admitted, .draining].contains($0.phase) }
        // In an automatic run, failed preparations do not count as failed nodes. Otherwise a short outage of a package
        // mirror would stop the run until a user resumes it.
        let unprepared = spec.isUnattended ? failures.count { $0.phase == .pending } : 0
        return failures.count - undrained >= spec.maxFailures
            || undrained - unprepared >= max(spec.maxFailures, Self.maxFailedDrains)
    }

    private static let maxFailedDrains = 3

    private mutating func applyToNode(_ event: RunEvent, at instant: Instant) {
        guard let node = event.node else { return }
        lastNodeEventAt = instant
        trackEviction(event, at: instant)
        update(node, at: instant) { $0.apply(event, at: instant) }
        switch event {
        case .nodeCleared(_, let reason):
            // Without a suspicion, the node has failed before its control, and the run is stopping for that.
            if suspectedNode != node { stopReason = reason }
            clearances += 1
        case .cordoned: restarts = restarts.filter { $0.value.node != node }
        case .verified: if nodes[node]?.hasFailed == true { lastRepairAt = instant }
        case .prepared: preparedNodes.insert(node)
        case .drained, .evacuated: drainedAt[node] = drainedAt[node] ?? instant
        // The drain timeout starts now, because the node may have waited long for its method to be chosen.
        case .methodChosen: nodes[node]?.phaseStartedAt = instant
        case .uncordoned:
            applyUncordon(of: node, at: instant)
            // However the try ends, the node needs its cordon again.
            if nodes[node]?.isSuspected == true {
                update(node, at: instant) { ($0.secondTryAt, $0.mayBeCordoned) = (instant, true) }
            }
        case .skipRequested(_, let who, _) where nodes[node] == nil: requestSkip(ofTask: node, by: who)
        case .skipRequested(_, let who, .some(true)): requestPermanentSkip(of: node, by: who)
        case .skipRequested(_, let who, _): requestSkip(of: node, by: who)
        case .skipped(_, let reason, let code):
            applySkip(of: node, code, because: reason, at: instant)
        case .leftCordoned(_, let reason):
            // The node counts as done although it stays cordoned. Usually it was already cordoned before the run. It is
            // not done if it failed halfway, or if the run is aborting.
            let isHalfMaintained =
                nodes[node].map { $0.phase == .failed && (!$0.isUntouched || needsChecks(node)) } ?? false
            if !isAborting, !isHalfMaintained { applyUncordon(of: node, at: instant) }
            nodes[node]?.remark = reason
        default: break
        }
    }

    private mutating func applySession(_ session: RunStartOrResumeRecord) {
        requiredNodes = session.requiredNodes.map { Set($0) }
        if let changes = session.changes, changes != self.changes {
            (self.changes, spec.testGroups) = (changes, TestGroups(changes, nodes: Array(nodes.keys)))
            kexec.setGroups(changes.kexecGroups ?? [])
        }
        for list in session.steps {
            for node in list.nodes {
                spec.steps[node] = list.steps
                nodes[node]?.stepCount = list.steps.count
            }
        }
    }

    private mutating func admit(_ healthy: [WorkloadHealth], at instant: Instant) {
        isAdmitted = true
        replanCount = 0
        pauseReason = nil
        soakEnd = nil
        healthyPodsAtWaveStart = Dictionary(
            healthy.map { ($0.workload, $0.healthy) },
            uniquingKeysWith: { _, last in last }
        )
        waitingForNode = Dictionary(
            healthy.compactMap { health in health.waiting.map { (health.workload, $0) } },
            uniquingKeysWith: { _, last in last }
        )
        for node in currentWave?.nodes ?? [] {
            nodes[node]?.needsDrainValidation = false
            if nodes[node]?.phase == .pending { update(node, at: instant) { $0.isAdmitted = true } }
        }
    }

    /// Moves a node of a later wave into the current wave, and starts its maintenance. If the run is stopping, the node
    /// is only moved.
    private mutating func startEarly(_ node: String, _ healthy: [WorkloadHealth], at instant: Instant) {
        guard spec.waves.indices.contains(waveIndex) else { return }
        if !spec.waves[waveIndex].nodes.contains(node) { moveToCurrentWave(node) }
        // The cluster's copy has the node in this wave from the start. So its replay has admitted the node already, and a
        // resume in it has asked for a new validation. This event is that validation.
        guard stopReason == nil, [.pending, .admitted].contains(nodes[node]?.phase) else { return }
        update(node, at: instant) { ($0.isAdmitted, $0.needsDrainValidation) = (true, false) }
        for health in healthy {
            healthyPodsAtWaveStart[health.workload] = max(
                healthyPodsAtWaveStart[health.workload, default: 0],
                health.healthy
            )
            if let waiting = health.waiting { waitingForNode[health.workload, default: 0] += waiting }
        }
    }

    /// Moves the node from its own wave to the current wave.
    private mutating func moveToCurrentWave(_ node: String) {
        let later = spec.waves.indices.dropFirst(waveIndex + 1)
        guard let index = later.first(where: { spec.waves[$0].nodes.contains(node) }) else { return }
        nodes[node]?.plannedWave = spec.waves[index].number
        spec.waves[index].nodes.removeAll { $0 == node }
        if spec.waves[index].nodes.isEmpty { spec.waves.remove(at: index) }
        spec.waves[waveIndex].nodes.append(node)
    }

    /// Resets the progress of the current wave's finished nodes, so that their next upgrade can start. The nodes in
    /// `settled` are not reset, because their next upgrade has already begun.
    mutating func resetNodesForNextVersion(except settled: [String] = []) {
        for node in currentWave?.nodes ?? [] where nodes[node]?.phase == .recovered && !settled.contains(node) {
            nodes[node]?.reset()
        }
    }

    private mutating func finishWave(at instant: Instant) {
        for node in currentWave?.nodes ?? [] where [.returned, .recovered].contains(nodes[node]?.phase) {
            update(node, at: instant) { $0.hasRecovered = true }
        }
        if let currentWave, currentWave.isCanary, !maintainedNodes(of: currentWave).isEmpty, spec.soak > .zero {
            soakEnd = instant + spec.soak
        }
        waveIndex += 1
        resetNodesForNextVersion()
        (lastNodeEventAt, lastEvictionOfWaveAt) = (nil, nil)
        isAdmitted = false
    }

    /// Updates a node's state after its uncordon. If the node's maintenance is done, its phase becomes `returned`. If
    /// the node was uncordoned before its maintenance, it becomes `pending` again.
    private mutating func applyUncordon(of node: String, at instant: Instant) {
        guard let before = nodes[node] else { return }
        drainedAt[node] = nil
        machinesToCompare.remove(node)
        update(node, at: instant) { progress in
            (progress.isCordoned, progress.mayBeCordoned) = (false, false)
            (progress.leaving, progress.leavingSince) = ([:], [:])
            (progress.retryAt, progress.refusedSince, progress.refusalMessages) = ([:], [:], [:])
        }
        if before.skipCode == .byUser { return }
        nodes[node]?.remark = nil
        switch before.phase {
        // A node that has failed or is finished keeps its phase. For example, a user might uncordon such a node after
        // the run has ended.
        case .failed, .returned, .recovered: break
        case .verifying, .returning: update(node, at: instant) { $0.hasReturned = true }
        default:
            update(node, at: instant) { $0.reset() }
            nodes[node]?.isPoweredOff = before.isPoweredOff
            if let who = before.skippedBy { return requestSkip(of: node, by: who) }
            // The node was uncordoned before its maintenance, so it must be drained again. Before that drain, the run
            // must check again on the live cluster that the wave is safe.
            if stopReason == nil, currentWave?.nodes.contains(node) == true { isAdmitted = false }
        }
    }

    /// Records that a node failed the checks after its maintenance.
    ///
    /// If the node is already uncordoned, it moves to the current wave. The run can cordon only nodes of that wave.
    mutating func failVerification(of node: String, at instant: Instant) {
        guard let progress = nodes[node] else { return }
        nodes[node]?.hasFailedVerification = true
        if progress.podStartCheck != .notNeeded { nodes[node]?.podStartCheck = .probeIsDue }
        guard [.returned, .recovered].contains(progress.phase) else { return }
        update(node, at: instant) { progress in
            (progress.hasFailedInService, progress.mayBeCordoned) = (true, true)
            (progress.isVerified, progress.hasReturned, progress.hasRecovered) = (false, false, false)
        }
        if currentWave?.nodes.contains(node) == true { return }
        if let past = spec.waves.prefix(waveIndex).lastIndex(where: { $0.nodes.contains(node) }) {
            spec.waves[past].nodes.removeAll { $0 == node }
        }
        if currentWave == nil { spec.waves.append(Wave(number: waveNumbers.last + 1, rounds: 1, nodes: [], moves: [])) }
        spec.waves[waveIndex].nodes.append(node)
    }

    /// Remembers a node's evicted pods until the node is verified, to recognize replacements that come back to it.
    private mutating func trackEviction(_ event: RunEvent, at instant: Instant) {
        switch event {
        case .evictionAdmitted(let node, let pod, _), .deletionAdmitted(let node, let pod, _, _):
            evictedPods[node, default: []].append(EvictedPod(pod: pod, at: instant))
            if isAdmitted { lastEvictionOfWaveAt = instant }
        case .uncordoned(let node):
            // A crash can lose the record of an eviction, and the copy in the cluster has none.
            if nodes[node]?.isCordoned == true, currentWave?.nodes.contains(node) == true {
                lastEvictionOfWaveAt = instant
            }
            for index in evictedPods[node, default: []].indices where evictedPods[node]?[index].uncordonedAt == nil {
                evictedPods[node]?[index].uncordonedAt = instant
            }
        case .verified(let node): evictedPods[node] = nil
        default: break
        }
    }

    private mutating func close(_ gate: String, at position: HealthGateTrigger, because reason: LocalizableMessage) {
        if case .node(let node) = position, !isAborting, isSkipPermanent(node) { return }
        let text: LocalizableMessage = "gate \u{201C}\(gate)\u{201D}: \(reason)"
        if isAborting, case .node(let node) = position { nodes[node]?.remark = text }
        stopReason = stopReason ?? text
        failedGate = text
    }

    /// Begins to stop the run, because a stop was requested. If the run is already stopping, for example after a
    /// failure, it keeps that earlier reason.
    private mutating func stopOnRequest() {
        if stopReason == nil { (stopReason, stopsOnRequest) = ("interrupted", true) }
    }
}
