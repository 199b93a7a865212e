import ClusterModel

/// Keeps the state of this process in step with the events of the run.
extension RunStateMachine {
    /// Call this after `recorded` has got the event.
    mutating func updateSession(after event: RunEvent, at instant: Instant) {
        session.inFlight.remove(completedBy: event)
        if event.isEvictionEvent { return }
        session.checks = session.checks.filter { session.inFlight.contains($0.key) }
        invalidateCounts()
        switch event {
        case .resumed, .aborting, .undoRequested:
            session = RunSession(resumedAt: instant)
            session.uncheckedCordons = Set(nodes.filter(\.value.isCordoned).keys)
        case .waveAdmitted: session.waitingSince = nil
        case .waveFinished: (session.waitingSince, session.services.lastChangeAt) = (nil, instant)
        case .baselineRecorded: session.hasBaseline = true
        case .replanned:
            // The old wave waited to become safe. If that wait has timed out, the new wave gets a fresh timeout.
            if let validationDeadline, now > validationDeadline { session.waitingSince = nil }
        case .gatePassed(let name, let point): session.openGates.insert(TriggeredHealthGate(gate: name, point: point))
        case .taskStarted, .taskFinished, .taskSkipped:
            (session.waitingSince, session.services.lastChangeAt) = (nil, instant)
            forgetAnswersOfWaveGates()
        default: if let node = event.node { updateSession(of: node, after: event, at: instant) }
        }
    }

    private mutating func updateSession(of node: String, after event: RunEvent, at instant: Instant) {
        switch event {
        case .startedEarly:
            startValidationCooldown()
            resetEarlyStartDelay()
        case .cordoned:
            session.confirmedCordons.remove(node)
            session.workloadsToRecover[node] = cluster.map {
                Set($0.pods(on: node).filter(\.isEvictable).compactMap(\.workload))
            }
            rememberWaitingPods(on: node)
            session.returnedPods[node] = nil
            trackReturnedPods(on: node)
        case .drained, .evacuated:
            resetEarlyStartDelay()
            forgetAnswersOfWaveGates()
        case .stepFinished(_, _, let report), .undone(_, _, let report):
            session.heartbeatsAtStepEnd[node] = cluster?.node(node)?.heartbeat
            if report.bootID != nil { session.heartbeatsAtReboot[node] = session.heartbeatsAtStepEnd[node] }
            forgetAnswersOfWaveGates()
        case .uncordoned, .leftCordoned:
            if case .uncordoned = event { expectReopening(of: node, at: instant) }
            (session.waitingPods[node], session.spareMoves[node]) = (nil, nil)
            session.canaryNodesWithPods.remove(node)
            trackPods(on: node)
            session.openGates = session.openGates.filter { $0.point != .node(node) }
            resetEarlyStartDelay()
        case .beforeDrainFinished(_, let report) where report.outcome == .failed:
            session.failedBeforeDrain[node] = report.commandFailureMessage
        case .afterReturnFinished(_, let report, _) where report.outcome == .failed:
            session.failedAfterReturn.insert(node)
        case .nodeFailed: session.notReadySince[node] = nil
        case .skipped: (session.lostCordons[node], session.notReadySince[node]) = (nil, nil)
        default: break
        }
    }
}
