import ClusterModel

/// Keeps a node cordoned while it has an ``UncordonBlocker``. This is the only way back into service for a node on which
/// a script has run.
enum NodeFitness {
    /// Returns nil if the node is fit. Otherwise it returns the next check, and the wait that gives the node up.
    static func awaitFitness(of node: String, _ cluster: WatchedClusterCache, in run: RunView) -> Decision? {
        guard let progress = run.nodes[node], let blocker = uncordonBlocker(of: node, cluster, in: run) else {
            return nil
        }
        // After an undo and in an abort, a person waits for the answer. But a node needs its usual time after a reboot.
        let isVerifying = run.isVerifying(node)
        let hasJustRebooted = progress.isUntouched && progress.lastReboot.map { $0.at == progress.lastStepEnd } == true
        let limit =
            isVerifying || hasJustRebooted
            ? run.spec.timeouts.nodeReady : min(.seconds(60), run.spec.timeouts.nodeReady)
        if let wait = DaemonSetControl.awaitRecovery(on: node, since: progress.phaseStartedAt, in: run) { return wait }
        let start =
            isVerifying
            ? DaemonSetControl.afterTroubles(on: node, since: progress.phaseStartedAt, in: run)
            : progress.lastStepEnd ?? progress.phaseStartedAt
        var end: Instant? = run.deadline(for: limit, since: start)
        var (effects, recheckAt) = ([RunEffect](), [PodStartCheck.slowProbeTime(on: node, in: run)].compactMap(\.self))
        let probe =
            PodStartCheck.wantsProbe(on: node, in: run) && !run.isDeletingProbePod(on: node)
            ? [RunEffect.runProbePod(node: node)] : []
        var reason = blocker.text()
        var (shownLimit, detail): (Duration, LocalizableMessage?) = (limit, nil)
        switch blocker {
        case .gone:
            guard isVerifying else { return nil }
            let skip = Wait.Deadline(
                verificationDeadline(progress, in: run),
                then: .skipped(node: node, reason: blocker.text())
            )
            return .wait(Wait(blocker.text(), since: start, deadline: skip))
        case .staleReady(let until): (end, recheckAt) = (nil, [until])
        case .probePodNotStarted, .lostConnection, .connectionsNotTried:
            // A healthy pod needs some seconds too, so a cause would send the user after no fault.
            if case .probePodNotStarted = blocker,
                PodStartCheck.slowProbeTime(on: node, in: run).map({ run.now < $0 }) == true
            {
                reason = UncordonBlocker.probePodNotStarted(reason: nil).text()
            }
            (end, effects) = (
                probePodDeadline(on: node, limit: limit, since: isVerifying ? start : nil, in: run), probe
            )
        case .notReady, .noReportSinceReboot, .missingComponent:
            // After a reboot, the probe pod can start while the node waits for its kubelet and its DaemonSet pods.
            if isVerifying, progress.lastReboot != nil { effects = probe }
            // A broken runtime fails the probe pod first, and turns the node NotReady half a minute later.
            if let lost = lostConnectionDeadline(on: node, in: run), end.map({ lost < $0 }) == true {
                (end, shownLimit) = (lost, lost.since(start))
            }
            if case .missingComponent = blocker { detail = startProblemOfAgent(on: node, in: run) }
            if case .missingComponent = blocker, let (crash, text) = crashingAgent(on: node, in: run) {
                detail = text
                let lost = run.deadline(for: run.lossTimeout, since: max(start, crash))
                // After a reboot, an agent can crash for minutes until the node's network is up.
                if progress.lastReboot == nil, end.map({ lost < $0 }) == true {
                    (end, shownLimit) = (lost, run.lossTimeout)
                }
            } else if progress.lastReboot == nil, let text = crashingStaticPod(on: node, in: run) {
                // A changed manifest restarts the servers, and each one can crash until the API server is back.
                (detail, shownLimit) = (text, min(limit, RetryPolicies.machineStartTimeout))
                end = run.deadline(for: shownLimit, since: start)
            }
        case .outdatedAPIServer, .oldKubelet: break
        case .servicesNotAsked: (end, effects) = (nil, [.observeServices])
        case .serviceFails(_, let until): end = until
        case .machineNotCompared:
            let effect = RunEffect.compareMachine(node: node)
            let wait =
                RetryPolicies.waitDescription(ofCheck: effect, in: run)
                ?? WaitDescription(blocker.text(), since: progress.phaseStartedAt)
            return .wait(Wait(following: wait), doing: [effect])
        }
        let failure = blocker.text(after: isVerifying ? shownLimit : run.now.since(start))
        let event = unfitEvent(for: node, detail.map { "\(failure): \($0)" } ?? failure, in: run)
        let deadline = end.map { Wait.Deadline($0, then: event) }
        return .wait(
            Wait(reason, since: progress.phaseStartedAt, deadline: deadline, recheckAt: recheckAt),
            doing: effects
        )
    }

    /// Returns when the node fails, if its probe pod cannot make a connection that worked before the maintenance.
    static func lostConnectionDeadline(on node: String, in run: RunView) -> Instant? {
        guard let check = probePodCheck(on: node, in: run), check.last.kind == .loss else { return nil }
        return run.deadline(for: run.lossTimeout, since: check.kindSince)
    }

    /// - Parameter start: nil if the time counts from the first attempt.
    private static func probePodDeadline(
        on node: String,
        limit: Duration,
        since start: Instant?,
        in run: RunView
    ) -> Instant? {
        if let end = lostConnectionDeadline(on: node, in: run) { return end }
        let (check, grace) = (probePodCheck(on: node, in: run), min(PodStartCheck.slowProbeThreshold, limit))
        guard let start else { return check.map { run.deadline(for: limit, since: $0.since) } }
        // The probe pod might be very new when the node's timeout expires, so it gets some time of its own.
        let end = run.deadline(for: limit, since: start)
        return max(end, run.deadline(for: grace, since: check?.since ?? end))
    }

    /// The kubelet's reason why a DaemonSet pod that the node needs does not start, such as a key that its Secret lacks.
    private static func startProblemOfAgent(on node: String, in run: RunView) -> LocalizableMessage? {
        let agents = run.requiredReadiness(of: node).agents
        return run.cluster?.pods(on: node).lazy.compactMap { pod -> LocalizableMessage? in
            guard !pod.ready, pod.workload.map(agents.contains) == true else { return nil }
            return pod.startProblem.map { "\(pod.id): \($0.text)" }
        }.first
    }

    /// Returns the first crash of a DaemonSet pod that the node needs, unless that DaemonSet has another cause to crash.
    private static func crashingAgent(on node: String, in run: RunView) -> (since: Instant, text: LocalizableMessage)? {
        let agents = run.requiredReadiness(of: node).agents
        guard !run.session.liveControlPlaneNodes.contains(node) else { return nil }
        return run.cluster?.pods(on: node).lazy.compactMap { pod -> (since: Instant, text: LocalizableMessage)? in
            guard let entry = run.comparison.maintainedPods.entries[pod.id], agents.contains(entry.workload),
                FailingPods.isExpectedToServe(entry, in: run),
                let crash = run.comparison.maintainedPods.firstCrash(of: pod),
                let error = pod.startProblem?.text ?? pod.lastExitReason
            else { return nil }
            return (crash, "\(pod.id): \(error)")
        }.first
    }

    private static func crashingStaticPod(on node: String, in run: RunView) -> LocalizableMessage? {
        let pods = run.requiredReadiness(of: node).staticPods.compactMap { run.cluster?.pod($0) }
        return pods.first { !$0.ready && $0.startProblem?.code == PodStartProblem.crashLoop }.map {
            "\($0.id): \($0.startProblem?.text ?? "")"
        }
    }

    /// Returns why the node is not fit for service. Nil if it is. Success, undo, abort, the test of the first node and the
    /// canary all ask here.
    static func uncordonBlocker(of node: String, _ cluster: WatchedClusterCache, in run: RunView) -> UncordonBlocker? {
        guard let liveNode = cluster.node(node), let progress = run.nodes[node] else { return .gone }
        if !liveNode.ready { return .notReady(message: liveNode.notReadyMessage) }
        if let boot = progress.lastReboot, !hasReported(liveNode, since: boot, in: run) { return .noReportSinceReboot }
        var required = run.requiredReadiness(of: node)
        // On a node in service, `waitForFailingPod` judges the DaemonSets, because a rollout can replace their pods.
        if progress.hasReturned { required.agents = [] }
        if let missing = required.missingComponent(
            on: liveNode,
            holding: run.session.firstNode.nodesHeld(by: node, in: run),
            in: cluster
        ) {
            return .missingComponent(missing)
        }
        if progress.hasReturned { return nil }
        // A node that failed after its uncordon has moved to the current wave, which might want a higher version. A node
        // that goes back unchanged keeps its old version.
        let needsVersion = !progress.hasFailedInService && (run.isVerifying(node) || !progress.isUntouched)
        if let wantedVersion = run.wantedVersion, needsVersion, !cluster.snapshot.satisfies(wantedVersion, on: liveNode)
        {
            if liveNode.kubeletVersion?.satisfies(wantedVersion) == true { return .outdatedAPIServer(wantedVersion) }
            return .oldKubelet(liveNode.kubeletVersion, wanted: wantedVersion)
        }
        if PodStartCheck.needsProbe(progress, in: run) { return probeBlocker(of: node, in: run) }
        if let end = endOfStaleReady(liveNode, progress, in: run) { return .staleReady(until: end) }
        // The machine's comparison comes last, because it makes a new kernel the default.
        return run.comparison.services.serviceBlocker(of: progress, in: run)
            ?? (run.recorded.machinesToCompare.contains(node) ? .machineNotCompared : nil)
    }

    /// The event that gives up waiting for the node to become fit.
    static func unfitEvent(for node: String, _ reason: LocalizableMessage, in run: RunView) -> RunEvent {
        run.isVerifying(node)
            ? .nodeFailed(node: node, phase: .verifying, reason: reason) : .leftCordoned(node: node, reason: reason)
    }

    /// The attempts of the node's probe pod. Nil for a pod that was created before the other checks had passed.
    static func probePodCheck(on node: String, in run: RunView) -> RepeatedCheck? {
        run.session.checks[.runProbePod(node: node)].flatMap { $0.last.kind == .early ? nil : $0 }
    }

    private static func probeBlocker(of node: String, in run: RunView) -> UncordonBlocker {
        switch probePodCheck(on: node, in: run)?.last {
        case let last? where last.kind == .loss: .lostConnection(last.reason)
        case let last? where last.kind == .noData: .connectionsNotTried(last.reason)
        case let last: .probePodNotStarted(reason: last?.reason)
        }
    }

    static func verificationDeadline(_ progress: NodeProgress, in run: RunView) -> Instant {
        run.deadline(for: run.spec.timeouts.nodeReady, since: progress.phaseStartedAt)
    }

    /// True if the kubelet has reported its status since the reboot. Until then, the cluster shows the node's status
    /// from before the reboot.
    private static func hasReported(_ liveNode: Node, since boot: NodeProgress.LastReboot, in run: RunView) -> Bool {
        if liveNode.bootID == boot.bootID { return true }
        // Some node agents report neither a heartbeat nor a boot ID. Then there is nothing to wait for, so return true.
        if liveNode.heartbeat == nil { return liveNode.bootID.isEmpty }
        return hasHeartbeat(
            liveNode,
            after: boot.at,
            newerThan: run.comparison.heartbeats.atReboot[liveNode.name],
            in: run
        )
    }

    /// True if the node has sent a heartbeat after `moment`.
    ///
    /// If the node's clock is ahead, an old heartbeat can look new. So the heartbeat must also be newer than `last`.
    private static func hasHeartbeat(
        _ liveNode: Node,
        after moment: Instant,
        newerThan last: Instant?,
        in run: RunView
    ) -> Bool {
        guard let heartbeat = liveNode.heartbeat, last.map({ heartbeat > $0 }) ?? true else { return false }
        return heartbeat + run.spec.windows.clockOffset > moment
    }

    /// Right after the last playbook step, the node's Ready condition might be outdated. Returns the time when it is
    /// reliable again. Nil if it is reliable now.
    ///
    /// A broken node turns NotReady within `notReadyDelay`. Waiting for a new status takes longer: a healthy kubelet
    /// writes one every five minutes.
    private static func endOfStaleReady(_ liveNode: Node, _ progress: NodeProgress, in run: RunView) -> Instant? {
        guard let check = run.spec.podCheck, progress.podStartCheck == .awaitsFirstPod,
            let stepEnd = progress.lastStepEnd
        else {
            return nil
        }
        let isFromReboot = progress.lastReboot.map { $0.requestedAt != nil && $0.bootID == liveNode.bootID } ?? false
        let isFresh =
            isFromReboot
            || hasHeartbeat(
                liveNode,
                after: stepEnd,
                newerThan: run.comparison.heartbeats.atStepEnd[liveNode.name],
                in: run
            )
        // Trust a new node status, unless its container runtime version is `Unknown`. A kubelet that has lost its
        // runtime reports that version at once, but reports NotReady only 30 seconds later.
        if isFresh, !liveNode.containerRuntime.hasSuffix("://Unknown") { return nil }
        let end = run.deadline(for: check.notReadyDelay, since: stepEnd)
        return run.now < end ? end : nil
    }

    /// True if the node's first step is about to start, and has to wait for the effect `tryConnections`.
    static func hasUntriedConnections(_ node: String, in run: RunView) -> Bool {
        guard run.recorded.nodeBaselines[node]?.untried != nil, run.isWaitingForFirstStep(node) else { return false }
        return run.stopReason == nil || run.nodes[node]?.isUntouched == false && !run.isAborting
    }
}
