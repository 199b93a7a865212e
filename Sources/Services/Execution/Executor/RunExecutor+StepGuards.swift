import BackendAPI
import ClusterModel
import Config
import Planning
import Rollout
import Support
import Synchronization

/// The safety checks before a script runs on a node, for example that the node is still cordoned.
///
/// They are repeated for each script, because the previous script might have taken a long time.
extension RunExecutor {
    /// An older confirmation of the Lease is renewed before a script starts.
    private static let maxLeaseConfirmationAge: Duration = .seconds(5)
    /// A step acts at once on its permission. It can be this late only if the process was suspended.
    private static let permissionLifetime: Duration = .seconds(5)
    /// The quorum check asks the members in several rounds, and each round can include a slow login.
    private static let quorumCheckTimeout: Duration = .seconds(180)
    private static let pause: Duration = .seconds(5)

    /// Creates the safety checks that run before each script of a playbook step.
    ///
    /// - Parameter isInService: true if the script runs while the node still has its pods. The checks that the node is
    ///   cordoned and drained are then skipped.
    func makeStepGuard(
        for work: String,
        step: Int,
        on node: String,
        isInService: Bool = false
    ) -> PlaybookStepPermissionCallbacks {
        let grantedAt = Mutex(time.now)
        var stepGuard = PlaybookStepPermissionCallbacks(
            fencingToken: lease.fencingToken.map {
                ScriptFencingToken(token: $0, stepID: "\(setup.run.id)/\(work)", skipsIfSucceeded: true)
            },
            requestPermission: {
                let instant = try await self.grantPermission(on: node, isInService: isInService)
                grantedAt.withLock { $0 = instant }
            },
            willReboot: { [steps] bootID in
                try await self.recordEvent(.rebooting(node: node, step: step, bootID: bootID))
                steps.recordReboot(of: node)
            },
            bootIDInCluster: { await self.stateMachine.run.cluster?.node(node)?.bootID },
            mayRetry: { await self.shouldRunSteps(on: node) },
            onActivity: { [steps, time, report] activity in
                if case .output(let line) = activity { return report(.notice("\(node) | \(line)")) }
                steps.record(activity, on: node, at: time.now)
                if let event = Self.event(for: activity, on: node) { self.enqueue(.outcome([event], of: nil)) }
            }
        )
        stepGuard.isPermissionCurrent = { [time] in
            time.now.since(grantedAt.withLock { $0 }) <= Self.permissionLifetime
        }
        stepGuard.requestReset = { try await self.requestReset(of: node, rebootedFrom: $0) }
        stepGuard.willUndo = { try await self.nodeChecks.machines.recordVersions(on: node) }
        return stepGuard
    }

    /// Returns why the machine must not be reset. Otherwise records the reset, so that no later process repeats it.
    private func requestReset(of name: String, rebootedFrom bootID: String) async throws -> LocalizableMessage? {
        if stateMachine.run.recorded.resets[name] == bootID { return "resetCommand has already run for this reboot" }
        if let reason = try await reasonMayBeInService(name) { return reason }
        if let attempt = try await failedPermissionAttempt(on: name, isInService: false) { return attempt.reason }
        try await recordEvent(.machineReset(node: name, rebootedFrom: bootID))
        return nil
    }

    /// A machine without an answer over SSH might only be cut off from this computer.
    private func reasonMayBeInService(_ name: String) async throws -> LocalizableMessage? {
        guard let cluster = stateMachine.run.cluster else { return "the cluster cannot be seen" }
        if let node = cluster.node(name) {
            if node.ready { return "the cluster shows it as Ready" }
            return node.unschedulable ? nil : "it is not cordoned any more"
        }
        let isOut = try await checks.quorum?.reasonNotRejoined(of: name, in: cluster.snapshot) != nil
        return isOut ? nil : "nothing shows that it is out of service"
    }

    /// Converts an activity of a playbook step, such as a retry, to a journal event. Nil if it is not recorded.
    private static func event(for activity: PlaybookStepProgress, on node: String) -> RunEvent? {
        switch activity {
        case .notice(let step, let text): .stepNotice(node: node, step: step, text: text)
        case .retry(let step, let attempt, let attempts, let reason):
            .stepRetried(node: node, step: step, failedAttempt: attempt, attempts: attempts, reason: reason)
        case .script, .scriptEnded, .busyMachine, .reboot, .output, .printed: nil
        }
    }

    /// Waits until a script may start on the node, and returns that time.
    ///
    /// The other checks can be slow, so the Lease is confirmed again after them. The rule `RepeatChecks` decides when they
    /// are repeated, and for how long.
    ///
    /// - Throws: `PlaybookStepRefusedError` if the step must not start.
    private func grantPermission(on node: String, isInService: Bool) async throws -> Instant {
        let (start, effect) = (time.now, RunEffect.recheckPermission(name: node))
        defer {
            (stepWaits[node], waitingSteps[node]) = (nil, nil)
            stateMachine.receive(.dropped(effect), at: time.now)
        }
        while let attempt = try await failedPermissionAttempt(on: node, isInService: isInService) {
            try requireStepIsWanted(on: node)
            if let earlier = stateMachine.run.attempts(of: effect), earlier.isLast, earlier.last.kind == attempt.kind {
                guard attempt.kind == .noData else {
                    throw PlaybookStepRefusedError(events: [
                        failure(on: node, "its next step would do harm: \(attempt.reason)")
                    ])
                }
                enqueue(.failed(ClusterAPIError.unreachable("\(attempt.reason)")))
            }
            stateMachine.receive(.attemptFailed(effect, attempt), at: time.now)
            stepWaits[node] = RetryPolicies.waitDescription(ofCheck: effect, in: stateMachine.run)
            reportWait(.step(node: node, reason: attempt.reason))
            let (signal, waiter) = AsyncStream<Void>.makeStream()
            waitingSteps[node] = waiter
            enqueue(.outcome([], of: nil))
            for await _ in signal {}
            try Task.checkCancellation()
        }
        if time.now.since(start) >= Self.pause { steps.recordEndOfWait(on: node, at: time.now) }
        return time.now
    }

    private func failedPermissionAttempt(on node: String, isInService: Bool) async throws -> FailedAttempt? {
        do {
            return try await reasonToDelayStep(on: node, isInService: isInService).map { FailedAttempt(.pending, $0) }
        } catch let attempt as FailedAttempt {
            return attempt
        }
    }

    /// Returns why a playbook step must not start yet, such as a risk to the quorum. Nil if it may start.
    private func reasonToDelayStep(on node: String, isInService: Bool) async throws -> LocalizableMessage? {
        var lateRenewals = lease.lateRenewals
        try await requireLease(on: node)
        // If this process was suspended, for example on a sleeping laptop, its view of the cluster is outdated. The
        // pause lets the missed watch events arrive.
        if lease.lateRenewals != lateRenewals { try await time.sleep(until: time.now + Self.pause) }
        if isInService { return nil }
        lateRenewals = lease.lateRenewals
        if let reason = try await reasonInCluster(on: node) { return reason }
        let askedAt = time.now
        if let reason = try await reasonOfQuorumCheck(on: node) { return reason }
        if time.now.since(askedAt) >= Self.pause, let reason = try await reasonInCluster(on: node) { return reason }
        try await requireLease(on: node)
        return lease.lateRenewals == lateRenewals
            ? nil : "the Lease had expired during its checks, so they are repeated"
    }

    /// Confirms that the run still holds the Lease. While the API is unreachable, another process could have taken it.
    ///
    /// - Throws: `FatalRunError.leaseLost`, or a `FailedAttempt` if the API does not answer in time.
    private func requireLease(on node: String) async throws {
        guard time.now.since(lease.confirmedAt) > Self.maxLeaseConfirmationAge else { return }
        let limit = APIServerWaiter.timeout
        do {
            try await showing("the renewal of the Lease", on: node, until: time.now + limit) { try await renewLease() }
        } catch ClusterAPIError.unreachable(let error) {
            throw FailedAttempt(.noData, "the cluster's API does not answer: \(error)", timeout: limit)
        }
        // A slow renewal counts, if it leaves a third of the Lease's duration for the start of the script.
        if time.now.since(lease.confirmedAt) <= setup.leaseDuration * 2 / 3 { return }
        throw FailedAttempt(.noData, "the cluster's API needs too long to renew the Lease", timeout: limit)
    }

    private func reasonOfQuorumCheck(on node: String) async throws -> LocalizableMessage? {
        guard let quorum = checks.quorum, let cluster = stateMachine.run.cluster,
            stateMachine.run.runningTask(named: node) != nil || cluster.node(node)?.ready == true
        else { return nil }
        let (snapshot, limit) = (cluster.snapshot, Self.quorumCheckTimeout)
        return try await showing("the answer of etcd", on: node, until: time.now + limit) {
            let answer = try await time.withTimeout(limit) {
                try await quorum.reasonToStayUp(leaving: [node], in: snapshot)
            }
            return answer ?? "etcd has not answered within \(DurationFormatter.text(limit))"
        }
    }

    /// Shows what the node waits for while `body` runs. An earlier reason stays, because `body` only checks it again.
    private func showing<Value>(
        _ reason: LocalizableMessage,
        on node: String,
        until deadline: Instant,
        _ body: () async throws -> Value
    ) async throws -> Value {
        guard stepWaits[node] == nil else { return try await body() }
        stepWaits[node] = WaitDescription(reason, since: time.now, until: deadline)
        defer { stepWaits[node] = nil }
        return try await body()
    }

    /// Returns why the watched state of the cluster forbids a playbook step. Nil if it does not.
    private func reasonInCluster(on node: String) async throws -> LocalizableMessage? {
        guard let cluster = stateMachine.run.cluster, checks.liveness == nil || !watchFreshness.isStale(at: time.now)
        else {
            return "the cluster cannot be seen"
        }
        if stateMachine.run.runningTask(named: node) != nil { return nil }
        // A node that is no longer in the cluster has no pods to protect.
        guard let liveNode = cluster.node(node) else { return nil }
        if !stateMachine.run.ownsCordon(liveNode), !stateMachine.run.mayIgnoreExternalBlock(node),
            !stateMachine.run.hasAcceptedCordon(liveNode),
            let events = try await restoreCordon(node)
        {
            throw PlaybookStepRefusedError(events: events)
        }
        if let pods = stateMachine.run.podsToLeave(node), pods > 0, liveNode.ready {
            report(
                .notice("\(node): \(pods.counted("pod")) came to it since it was drained: it is drained again first")
            )
            throw PlaybookStepRefusedError(events: [.cordoned(node: node)])
        }
        let snapshot = cluster.snapshot
        return await inBackground { [validator] in validator.quorumProblem(without: node, in: snapshot) }
    }

    /// Cordons the node again if it was uncordoned after its drain. The node is then drained again before the next
    /// step.
    ///
    /// - Returns: nil if the run's cordon is still in place.
    private func restoreCordon(_ node: String) async throws -> [RunEvent]? {
        switch try await control.cordon(node: node, owner: setup.run.id) {
        case .alreadyOurs, .gone: return nil
        case .cordonedByOther(let owner):
            let reason: LocalizableMessage =
                "was given back meanwhile, and is cordoned by \(NodeSkipReason.name(ofOwner: owner)) now"
            return [.nodeFailed(node: node, phase: .inMaintenance, reason: reason)]
        case .cordoned:
            report(.notice("\(node) was uncordoned before its maintenance had ended: it is drained again first"))
            return [.foundUncordoned(node: node), .cordoned(node: node)]
        }
    }

    private func requireStepIsWanted(on node: String) throws {
        let isTaskUntouched = stateMachine.run.runningTask(named: node).map {
            stateMachine.run.recorded.progress(of: $0).startedAt == nil
        }
        let isNeedless = isTaskUntouched ?? stateMachine.run.nodes[node]?.isUntouched ?? true
        let isOver = stateMachine.run.recorded.stopsAfterCurrentStep || stateMachine.run.stopReason != nil && isNeedless
        if isOver || !shouldRunSteps(on: node) { throw PlaybookStepRefusedError(events: []) }
    }

    /// Checks that the SSH address still leads to the machine of this node.
    ///
    /// - Throws: `SSHAddressMismatchError`.
    func requireMachine(of job: NodePlaybookSteps) async throws -> MachineIdentity {
        guard job.usesSSH else { return MachineIdentity() }
        let (node, target) = (job.target.node, job.target)
        let identity = try await shell.identity(of: target)
        guard let cluster = stateMachine.run.cluster?.snapshot, let liveNode = cluster.node(node) else {
            return identity
        }
        let isFresh = stateMachine.run.nodes[node]?.isUntouched ?? true
        if identity.isMachine(of: liveNode, in: cluster, expectsSameBootID: isFresh) { return identity }
        throw SSHAddressMismatchError(
            node: node,
            host: target.ssh.host,
            answeringNode: cluster.nodes.first { $0.bootID == identity.bootID }?.name
        )
    }
}

/// Thrown when a playbook step must not start. Carries the events to write to the journal instead of the step's result.
struct PlaybookStepRefusedError: Error {
    /// The events to write to the journal. If empty, the run's state machine may simply request the step again.
    var events: [RunEvent]
}

/// The SSH address of a node leads to a machine that is not this node.
struct SSHAddressMismatchError: Error, CustomStringConvertible {
    var node: String
    var host: String
    /// The node that answered instead. Nil if that machine is not in this cluster.
    var answeringNode: String?

    var description: String {
        "the machine at \(host) is not \(node)\(answeringNode.map { " but \($0)" } ?? ""), by its boot id: "
            + "correct the address of \(node) in the settings or in ~/.ssh/config"
    }
}

extension MachineIdentity {
    /// True if these IDs, read over SSH, match those in the Node object. Servers made from one image might share a
    /// machine ID, so the boot ID is compared too.
    ///
    /// - Parameter expectsSameBootID: true if the run cannot have rebooted the node yet.
    func isMachine(of node: Node, in cluster: Cluster, expectsSameBootID: Bool) -> Bool {
        if !bootID.isEmpty, bootID == node.bootID { return true }
        if machineID.isEmpty || node.machineID.isEmpty {
            return bootID.isEmpty || node.bootID.isEmpty || !expectsSameBootID
        }
        if machineID != node.machineID { return false }
        return !expectsSameBootID || bootID.isEmpty || node.bootID.isEmpty
            || cluster.nodes.count { $0.machineID == machineID } == 1
    }
}
