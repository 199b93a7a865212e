import ClusterModel

/// Keeps a node cordoned while it has an ``UncordonBlocker``. This is the only way back into service for a node on which
/// a script has run.
extension RunStateMachine {
    /// Returns nil if the node is fit. Otherwise it returns the next check, and the wait that gives the node up.
    func awaitFitness(of node: String, _ cluster: WatchedClusterCache) -> Decision? {
        guard let progress = nodes[node], let blocker = uncordonBlocker(of: node, cluster) else { return nil }
        // After an undo and in an abort, a person waits for the answer. But a node needs its usual time after a reboot.
        let isVerifying = isVerifying(node)
        let hasJustRebooted = progress.isUntouched && progress.lastReboot.map { $0.at == progress.lastStepEnd } == true
        let limit =
            isVerifying || hasJustRebooted ? spec.timeouts.nodeReady : min(.seconds(60), spec.timeouts.nodeReady)
        let start = isVerifying ? progress.phaseStartedAt : progress.lastStepEnd ?? progress.phaseStartedAt
        var end: Instant? = deadline(for: limit, since: start)
        var (effects, recheckAt) = ([RunEffect](), [slowProbeTime(on: node)].compactMap(\.self))
        let probe = wantsProbe(on: node) && !isDeletingProbePod(on: node) ? [RunEffect.runProbePod(node: node)] : []
        var reason = blocker.text()
        var (shownLimit, detail): (Duration, LocalizableMessage?) = (limit, nil)
        switch blocker {
        case .gone:
            guard isVerifying else { return nil }
            let skip = Wait.Deadline(verificationDeadline(progress), then: .skipped(node: node, reason: blocker.text()))
            return .wait(Wait(blocker.text(), since: start, deadline: skip))
        case .staleReady(let until): (end, recheckAt) = (nil, [until])
        case .probePodNotStarted, .lostConnection, .connectionsNotTried:
            // A healthy pod needs some seconds too, so a cause would send the user after no fault.
            if case .probePodNotStarted = blocker, slowProbeTime(on: node).map({ now < $0 }) == true {
                reason = UncordonBlocker.probePodNotStarted(reason: nil).text()
            }
            (end, effects) = (probePodDeadline(on: node, limit: limit, since: isVerifying ? start : nil), probe)
        case .notReady, .noReportSinceReboot, .missingComponent:
            // After a reboot, the probe pod can start while the node waits for its kubelet and its DaemonSet pods.
            if isVerifying, progress.lastReboot != nil { effects = probe }
            if case .missingComponent = blocker { detail = startProblemOfAgent(on: node) }
            if case .missingComponent = blocker, let (crash, text) = crashingAgent(on: node) {
                detail = text
                let lost = deadline(for: lossTimeout, since: max(start, crash))
                // After a reboot, an agent can crash for minutes until the node's network is up.
                if progress.lastReboot == nil, end.map({ lost < $0 }) == true {
                    (end, shownLimit) = (lost, lossTimeout)
                }
            }
        case .outdatedAPIServer, .oldKubelet: break
        case .servicesNotAsked: (end, effects) = (nil, [.observeServices])
        case .serviceFails(_, let until): end = until
        case .machineNotCompared:
            let effect = RunEffect.compareMachine(node: node)
            let wait =
                waitDescription(ofCheck: effect) ?? WaitDescription(blocker.text(), since: progress.phaseStartedAt)
            return .wait(Wait(following: wait), doing: [effect])
        }
        let failure = blocker.text(after: isVerifying ? shownLimit : now.since(start))
        let event = unfitEvent(for: node, detail.map { "\(failure): \($0)" } ?? failure)
        let deadline = end.map { Wait.Deadline($0, then: event) }
        return .wait(
            Wait(reason, since: progress.phaseStartedAt, deadline: deadline, recheckAt: recheckAt),
            doing: effects
        )
    }

    /// Returns when the node fails, if its probe pod cannot make a connection that worked before the maintenance.
    func lostConnectionDeadline(on node: String) -> Instant? {
        guard let check = probePodCheck(on: node), check.last.kind == .loss else { return nil }
        return deadline(for: lossTimeout, since: check.kindSince)
    }

    /// - Parameter start: nil if the time counts from the first attempt.
    private func probePodDeadline(on node: String, limit: Duration, since start: Instant?) -> Instant? {
        if let end = lostConnectionDeadline(on: node) { return end }
        let (check, grace) = (probePodCheck(on: node), min(Self.slowProbeThreshold, limit))
        guard let start else { return check.map { deadline(for: limit, since: $0.since) } }
        // The probe pod might be very new when the node's timeout expires, so it gets some time of its own.
        let end = deadline(for: limit, since: start)
        return max(end, deadline(for: grace, since: check?.since ?? end))
    }

    /// The kubelet's reason why a DaemonSet pod that the node needs does not start, such as a key that its Secret lacks.
    private func startProblemOfAgent(on node: String) -> LocalizableMessage? {
        let agents = requiredReadiness(of: node).agents
        return cluster?.pods(on: node).lazy.compactMap { pod -> LocalizableMessage? in
            guard !pod.ready, pod.workload.map(agents.contains) == true else { return nil }
            return pod.startProblem.map { "\(pod.id): \($0.text)" }
        }.first
    }

    /// Returns the first crash of a DaemonSet pod that the node needs, unless that DaemonSet has another cause to crash.
    private func crashingAgent(on node: String) -> (since: Instant, text: LocalizableMessage)? {
        let agents = requiredReadiness(of: node).agents
        guard !session.liveControlPlaneNodes.contains(node) else { return nil }
        return cluster?.pods(on: node).lazy.compactMap { pod -> (since: Instant, text: LocalizableMessage)? in
            guard let entry = self.session.maintainedPods.entries[pod.id], agents.contains(entry.workload),
                self.isExpectedToServe(entry), let crash = self.session.maintainedPods.firstCrash(of: pod),
                let error = pod.startProblem?.text ?? pod.lastExitReason
            else { return nil }
            return (crash, "\(pod.id): \(error)")
        }.first
    }

    /// The next probe pod has the same name, so it must wait for the deletion.
    func isDeletingProbePod(on node: String) -> Bool {
        session.inFlight.effects(on: node).contains { if case .deleteProbePod = $0 { true } else { false } }
    }
}
