import ClusterModel
import PlanModel

/// Passes the events of the run to the parts of this process's state.
extension RunView {
    /// Call this after `recorded` has got the event.
    mutating func updateSession(after event: RunEvent, at instant: Instant) {
        session.inFlight.remove(completedBy: event)
        if event.isEvictionEvent { return }
        session.checks.keepOnly(session.inFlight)
        if cluster == nil { session.surprises.lostAPI.apply(event) }
        session.earlyStarts.resumeSearch(at: now)
        switch event {
        case .resumed, .aborting, .undoRequested:
            (session, comparison) = (RunSession(), ComparisonSession())
            session.cordons = CordonTracker(resuming: recorded)
        case .waveAdmitted: session.waveStart.resetTimeout()
        case .waveFinished:
            session.waveStart.resetTimeout()
            comparison.services.expire(at: instant)
        case .baselineRecorded: comparison.baseline.finish()
        case .replanned:
            // The old wave waited to become safe. If that wait has timed out, the new wave gets a fresh timeout.
            if let validationDeadline, now > validationDeadline { session.waveStart.resetTimeout() }
        case .gatePassed(let name, let point): session.gates.open(name, at: point)
        case .taskStarted, .taskFinished, .taskSkipped:
            session.waveStart.resetTimeout()
            comparison.services.expire(at: instant)
            session.gates.forgetAnswersOfWaveGates()
        default: if let node = event.node { updateSession(of: node, after: event, at: instant) }
        }
    }

    private mutating func updateSession(of node: String, after event: RunEvent, at instant: Instant) {
        if !spec.inPlaceCandidates.isEmpty || !spec.aheadCandidates.isEmpty {
            session.inPlace.apply(event, on: node, in: self)
        }
        switch event {
        case .startedEarly:
            session.waveStart.startCooldown(in: self)
            session.earlyStarts.resetDelay()
        case .cordoned:
            session.cordons.awaitConfirmation(of: node)
            session.recovery.rememberPods(on: node, recorded, cluster)
            session.stayingPods.forget(node)
            session.stayingPods.track(on: node, recorded, cluster)
        case .drained, .evacuated, .methodChosen(_, .inPlace, _):
            session.earlyStarts.resetDelay()
            session.gates.forgetAnswersOfWaveGates()
        case .stepFinished(_, _, let report), .undone(_, _, let report):
            comparison.heartbeats.record(cluster?.node(node)?.heartbeat, of: node, after: report)
            session.gates.forgetAnswersOfWaveGates()
        case .uncordoned, .leftCordoned:
            if case .uncordoned = event {
                session.cordons.expectReopening(of: node, at: instant, within: spec.reopeningTimeout)
            }
            session.recovery.forgetWaitingPods(of: node)
            comparison.sparePods.forget(node)
            session.canary.forget(node)
            PodTracking.trackPods(on: node, in: &self)
            session.gates.forgetAnswers(for: node)
            session.earlyStarts.resetDelay()
        case .beforeDrainFinished, .afterReturnFinished: session.commands.apply(event)
        case .nodeFailed(_, .draining, _):
            guard let cluster, let progress = nodes[node] else { return }
            session.surprises.budgets.record(failedDrainOf: node, cluster)
            session.surprises.refusals.record(failedDrainOf: node, progress, cluster)
        case .podFailed(_, let pod, _):
            comparison.podTraits.suspect(pod)
            comparison.maintainedPods.suspect(pod)
        case .nodeFailed, .nodeSuspected: comparison.returnedNodes.forget(node)
        case .skipped:
            session.cordons.forgetLoss(of: node)
            comparison.returnedNodes.forget(node)
        default: break
        }
    }
}
