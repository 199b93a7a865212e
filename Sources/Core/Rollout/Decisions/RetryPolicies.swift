import ClusterModel
import PlanModel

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
package enum RetryPolicies {
    /// After a reboot, a service, a mount or a route can come later than the kubelet. So can the servers of the
    /// control plane after a change of their manifests.
    static let machineStartTimeout: Duration = .seconds(120)
    /// How long after the first report of a rebooted kubelet an early probe pod may take to start. Otherwise it has come
    /// before the network plugin's agent. The kubelet then retries only after 10 seconds, so a new pod is faster.
    private static let earlyStartTimeout: Duration = .seconds(3)

    package static func waitDescription(ofCheck effect: RunEffect, in run: RunView) -> WaitDescription? {
        run.session.checks[effect].map {
            WaitDescription($0.last.reason, since: $0.since, until: retryPolicy(of: effect, $0, in: run)?.deadline)
        }
    }

    /// Returns nil if the run does not need the check any more.
    static func retryPolicy(of effect: RunEffect, _ check: RepeatedCheck, in run: RunView) -> RetryPolicy? {
        let (last, nodeReady) = (check.last, run.spec.timeouts.nodeReady)
        switch effect {
        case .checkGate(let gate, let point): return policy(ofGate: gate, at: point, check, in: run)
        case .runProbePod(let node):
            guard PodStartCheck.wantsProbe(on: node, in: run) else { return nil }
            guard last.kind == .early else { return RetryPolicy(interval: probePodInterval(check, in: run)) }
            let interval =
                PodStartCheck.waitBesideProbe(on: node, in: run) == nil ? probePodInterval(check, in: run) : nil
            return RetryPolicy(interval: interval, deadline: check.kindSince + Self.earlyStartTimeout)
        case .retestNode(let node):
            guard run.stopReason == nil, PlaybookTest.nodeUnderTest(in: run) == node else { return nil }
            let limit = last.kind == .noData ? nodeReady : min(PodStartCheck.slowProbeThreshold, nodeReady / 2)
            let reason: LocalizableMessage = "a post-uncordon check failed: \(last.reason)"
            return RetryPolicy(
                interval: probePodInterval(check, in: run),
                deadline: run.deadline(for: limit, since: check.since),
                onTimeout: [.nodeFailed(node: node, phase: .verifying, reason: reason)]
            )
        case .compareMachine(let node):
            guard run.wantsChecks(on: node) else { return nil }
            let mightBeStarting =
                run.nodes[node]?.lastReboot != nil || run.cluster?.snapshot.controlPlane.contains(node) == true
            let isClear = last.kind == .loss && !mightBeStarting
            let limit = run.isAborting ? .zero : isClear ? run.lossTimeout : min(Self.machineStartTimeout, nodeReady)
            let events = [
                .machineCompared(node: node, changes: last.changes, hasPassed: false),
                NodeFitness.unfitEvent(for: node, last.reason, in: run),
            ]
            // The pauses grow, because a server might block a host after many refused logins or empty connections.
            let interval = min(max(.seconds(3), check.lastAt.since(check.since) / 3), .seconds(15))
            return RetryPolicy(interval: interval, deadline: check.since + limit, onTimeout: events)
        case .measureNode: return run.stopReason == nil ? policyBeforeMaintenance(check, in: run) : nil
        case .tryConnections(let node):
            return NodeFitness.hasUntriedConnections(node, in: run) ? policyBeforeMaintenance(check, in: run) : nil
        case .startWitness(let node):
            return StartWitness.isDue(on: node, in: run) ? policyBeforeMaintenance(check, in: run) : nil
        case .recheckPermission:
            let end = check.kindSince + (last.timeout ?? run.spec.timeouts.recover)
            return RetryPolicy(interval: .seconds(5), deadline: end, onTimeout: nil)
        case .runTask(let task): return policy(ofTask: task, check, in: run)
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

    private static func policyBeforeMaintenance(_ check: RepeatedCheck, in run: RunView) -> RetryPolicy {
        let end = run.deadline(for: min(.seconds(60), run.spec.timeouts.nodeReady), since: check.since)
        return RetryPolicy(interval: probePodInterval(check, in: run), deadline: end, onTimeout: nil)
    }

    private static func policy(
        ofGate gate: String,
        at point: HealthGateTrigger,
        _ check: RepeatedCheck,
        in run: RunView
    ) -> RetryPolicy {
        let (interval, limit) = (Duration.seconds(5), check.last.timeout ?? run.spec.timeouts.recover)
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
    private static func policy(ofTask task: BetweenWavesTask, _ check: RepeatedCheck, in run: RunView) -> RetryPolicy? {
        guard !run.recorded.stopsAfterCurrentStep, run.recorded.progress(of: task).skippedBy == nil else { return nil }
        let (last, nodeReady) = (check.last, run.spec.timeouts.nodeReady)
        if last.kind == .pending {
            let failure = RunEvent.taskFailed(
                task: task,
                reason: "the machine has not returned to service: \(last.reason)"
            )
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
    private static func probePodInterval(_ check: RepeatedCheck, in run: RunView) -> Duration {
        let (waited, longest) = (check.lastAt.since(check.kindSince), Duration.seconds(2))
        let isStarting = check.last.kind == .pending || check.last.kind == .early
        guard isStarting, run.nodes.count < RunView.nodesOfLargeRun || waited <= longest else { return longest }
        return min(max(.milliseconds(200), waited / 8), longest)
    }
}
