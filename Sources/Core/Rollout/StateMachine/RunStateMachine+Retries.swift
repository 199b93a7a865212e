package import ClusterModel
import Planning

/// How a check goes on after an attempt that has not passed.
struct RetryPolicy {
    /// Nil while an attempt would be useless.
    var interval: Duration?
    /// The first attempt that ends at this time or later is the last. Nil if another wait has the deadline.
    var deadline: Instant?
    /// Nil if the last attempt has its own result, as that of a step does.
    var onTimeout: [RunEvent]? = []
}

/// The intervals and the deadlines of all repeated checks.
extension RunStateMachine {
    /// After a reboot, a service, a mount or a route can come later than the kubelet. So can the servers of the
    /// control plane after a change of their manifests.
    private static let machineStartTimeout: Duration = .seconds(120)
    /// How long after the first report of a rebooted kubelet an early probe pod may take to start. Otherwise it has come
    /// before the network plugin's agent. The kubelet then retries only after 10 seconds, so a new pod is faster.
    private static let earlyStartTimeout: Duration = .seconds(3)

    /// The attempts that the effect has had so far. Nil before the first has ended.
    package func attempts(of effect: RunEffect) -> RepeatedCheck? { session.checks[effect] }

    /// The probe pod that an earlier attempt has created on the node.
    package func probePod(on node: String) -> PodID? { session.probePods[node] }

    package func waitDescription(ofCheck effect: RunEffect) -> WaitDescription? {
        session.checks[effect].map {
            WaitDescription($0.last.reason, since: $0.since, until: retryPolicy(of: effect, $0)?.deadline)
        }
    }

    mutating func track(_ attempt: FailedAttempt, of effect: RunEffect) {
        // A step makes the first attempt for its permission by itself.
        if case .recheckPermission = effect { session.inFlight.insert(effect) }
        // Another event can have ended the check while this attempt ran.
        guard session.inFlight.contains(effect) else { return }
        let known = session.checks[effect]
        session.checks[effect] = RepeatedCheck(
            last: attempt,
            since: known.flatMap { $0.last.kind == .early ? nil : $0.since } ?? now,
            kindSince: known.flatMap { $0.last.kind == attempt.kind ? $0.kindSince : nil } ?? now,
            lastAt: now
        )
    }

    /// The time of an early probe pod counts from when the kubelet is back.
    mutating func restartEarlyProbeTimeout(of effect: RunEffect) {
        guard let check = session.checks[effect], check.last.kind == .early, let node = effect.node else { return }
        if check.waitsForKubelet { session.checks[effect]?.kindSince = now }
        let waitsForKubelet = waitBesideProbe(on: node) == .kubelet
        session.checks[effect]?.waitsForKubelet = waitsForKubelet
    }

    /// Returns nil if the run does not need the check any more.
    func retryPolicy(of effect: RunEffect, _ check: RepeatedCheck) -> RetryPolicy? {
        let (last, nodeReady) = (check.last, spec.timeouts.nodeReady)
        switch effect {
        case .checkGate(let gate, let point): return policy(ofGate: gate, at: point, check)
        case .runProbePod(let node):
            guard wantsProbe(on: node) else { return nil }
            guard last.kind == .early else { return RetryPolicy(interval: probePodInterval(check)) }
            let interval = waitBesideProbe(on: node) == nil ? probePodInterval(check) : nil
            return RetryPolicy(interval: interval, deadline: check.kindSince + Self.earlyStartTimeout)
        case .retestNode(let node):
            guard stopReason == nil, nodeUnderTest == node else { return nil }
            let limit = last.kind == .noData ? nodeReady : min(Self.slowProbeThreshold, nodeReady / 2)
            let reason: LocalizableMessage = "was uncordoned, but fails its second test: \(last.reason)"
            return RetryPolicy(
                interval: probePodInterval(check),
                deadline: deadline(for: limit, since: check.since),
                onTimeout: [.nodeFailed(node: node, phase: .verifying, reason: reason)]
            )
        case .compareMachine(let node):
            guard wantsChecks(on: node) else { return nil }
            let mightBeStarting =
                nodes[node]?.lastReboot != nil || cluster?.snapshot.controlPlane.contains(node) == true
            let isClear = last.kind == .loss && !mightBeStarting
            let limit = isAborting ? .zero : isClear ? lossTimeout : min(Self.machineStartTimeout, nodeReady)
            let events = [
                .machineCompared(node: node, changes: last.changes, hasPassed: false),
                unfitEvent(for: node, last.reason),
            ]
            // The pauses grow, because a server might block a host after many refused logins or empty connections.
            let interval = min(max(.seconds(3), check.lastAt.since(check.since) / 3), .seconds(15))
            return RetryPolicy(interval: interval, deadline: check.since + limit, onTimeout: events)
        case .measureNode: return stopReason == nil ? policyBeforeMaintenance(check) : nil
        case .tryConnections(let node): return hasUntriedConnections(node) ? policyBeforeMaintenance(check) : nil
        case .recheckPermission:
            let end = check.kindSince + (last.timeout ?? spec.timeouts.recover)
            return RetryPolicy(interval: .seconds(5), deadline: end, onTimeout: nil)
        case .runTask(let task): return policy(ofTask: task, check)
        case .awaitScript(let task):
            let halt = RunEvent.halted(reason: "\(task.title): \(last.reason)")
            return RetryPolicy(
                interval: .seconds(2),
                deadline: last.timeout.map { check.since + $0 },
                onTimeout: [halt]
            )
        default: return nil
        }
    }

    private func policyBeforeMaintenance(_ check: RepeatedCheck) -> RetryPolicy {
        let end = deadline(for: min(.seconds(60), spec.timeouts.nodeReady), since: check.since)
        return RetryPolicy(interval: probePodInterval(check), deadline: end, onTimeout: nil)
    }

    private func policy(ofGate gate: String, at point: HealthGateTrigger, _ check: RepeatedCheck) -> RetryPolicy {
        let (interval, limit) = (Duration.seconds(5), check.last.timeout ?? spec.timeouts.recover)
        if case .open(let stableFor) = check.last.kind, check.lastAt.since(check.kindSince) >= stableFor {
            return RetryPolicy(
                interval: interval,
                deadline: check.lastAt,
                onTimeout: [.gatePassed(gate: gate, point: point)]
            )
        }
        let reason: LocalizableMessage = "\(check.last.reason), after \(DurationFormatter.text(limit))"
        let failure = RunEvent.gateFailed(gate: gate, point: point, reason: reason)
        return RetryPolicy(interval: interval, deadline: check.since + limit, onTimeout: [failure])
    }

    /// After its steps, the machine of a task has to rejoin etcd. Then it is compared with its earlier state.
    private func policy(ofTask task: BetweenWavesTask, _ check: RepeatedCheck) -> RetryPolicy? {
        guard !recorded.stopsAfterCurrentStep, recorded.progress(of: task).skippedBy == nil else { return nil }
        let (last, nodeReady) = (check.last, spec.timeouts.nodeReady)
        if last.kind == .pending {
            let failure = RunEvent.taskFailed(task: task, reason: "it is not back in service: \(last.reason)")
            return RetryPolicy(interval: .seconds(5), deadline: check.since + nodeReady, onTimeout: [failure])
        }
        return RetryPolicy(
            interval: .seconds(3),
            deadline: min(check.kindSince + min(Self.machineStartTimeout, nodeReady), check.since + nodeReady * 2),
            onTimeout: [
                .machineCompared(node: task.name, changes: last.changes, hasPassed: false),
                .taskFailed(task: task, reason: last.reason),
            ]
        )
    }

    /// A pod usually starts within a second, so the first attempts follow quickly.
    private func probePodInterval(_ check: RepeatedCheck) -> Duration {
        let (waited, longest) = (check.lastAt.since(check.kindSince), Duration.seconds(2))
        let isStarting = check.last.kind == .pending || check.last.kind == .early
        guard isStarting, nodes.count < Self.nodesOfLargeRun || waited <= longest else { return longest }
        return min(max(.milliseconds(200), waited / 8), longest)
    }
}
