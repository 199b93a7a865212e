import BackendAPI
import ClusterModel
import Config
import Rollout
import Support

/// The safety checks before any script runs on a node. The run must hold the Lease, and the node must be cordoned and
/// drained. The control plane must keep its quorum, and the SSH address must lead to this node's machine.
///
/// The checks run before each script, not once for each step, because an earlier script may have taken a long time.
extension RunExecutor {
    /// A playbook script may start only if the run has confirmed its Lease within this time. The Lease duration is
    /// longer than this time plus the script's startup time. So the Lease cannot expire before the script has started.
    private static let freshness: Duration = .seconds(5)
    private static let pause: Duration = .seconds(5)

    /// Creates the safety checks that run before each script of a playbook step.
    ///
    /// - Parameter isInService: true if the script runs while the node still has its pods. The checks that the node is
    ///   cordoned and drained are then skipped.
    func makeStepGuard(for work: String, step: Int, on node: String, isInService: Bool = false) -> StepGuard {
        StepGuard(
            ticket: token.map {
                ScriptFencingToken(token: $0, stepID: "\(setup.run.id)/\(work)", skipsIfSucceeded: true)
            },
            admit: {
                try await self.requireLease(on: node)
                if !isInService { try await self.requireReadiness(of: node) }
                await self.endStepWait(on: node)
            },
            willReboot: { bootID in try await self.recordEvent(.rebooting(node: node, step: step, bootID: bootID)) },
            mayRetry: { await self.isWanted(on: node) },
            onActivity: { [steps, time] activity in
                steps.record(activity, on: node, at: time.now)
                if let event = Self.event(for: activity, on: node) { self.enqueue(.outcome([event], of: nil)) }
            }
        )
    }

    /// Converts an activity during a playbook step, such as a retry, to a journal event. Nil if the journal does not
    /// record this kind of activity.
    private static func event(for activity: StepActivity, on node: String) -> RunEvent? {
        switch activity {
        case .notice(let step, let text): .stepNotice(node: node, step: step, text: text)
        case .retry(let step, let attempt, let attempts, let reason):
            .stepRetried(node: node, step: step, failedAttempt: attempt, attempts: attempts, reason: reason)
        case .script, .busyMachine, .reboot: nil
        }
    }

    /// Confirms that the run still holds the Lease.
    ///
    /// While the API is unreachable, another process could take the Lease and work on the same node. So this method
    /// waits until the API answers, and no script starts during that time.
    ///
    /// - Throws: `FatalRunError.leaseLost` if the Lease is lost. `PlaybookStepRefusedError` if the run stops or skips
    ///   the node while this method waits.
    private func requireLease(on node: String) async throws {
        let wasSuspended = time.now.since(leaseConfirmedAt) > setup.leaseDuration
        while time.now.since(leaseConfirmedAt) > Self.freshness {
            let requestedAt = time.now
            do {
                let outcome = try await control.acquireLease(holder: setup.holder, duration: setup.leaseDuration)
                if case .heldBy(let holder, _) = outcome { throw FatalRunError.leaseLost(to: holder) }
                leaseConfirmedAt = requestedAt
            } catch ClusterAPIError.unreachable(let reason) {
                try await wait(on: node, because: "the cluster's API does not answer: \(reason)", until: nil)
            }
        }
        // If this process was suspended, for example on a sleeping laptop, its view of the cluster is outdated. Wait
        // briefly, so that the missed watch events can arrive.
        if wasSuspended { try await time.sleep(until: time.now + Self.pause) }
    }

    /// Waits until it is safe to run a playbook step on the node.
    ///
    /// - Throws: `PlaybookStepRefusedError` if the step must not start. The error carries the events to write to the
    ///   journal.
    private func requireReadiness(of node: String) async throws {
        var deadline: Instant?
        while let reason = try await obstacle(toWorkOn: node) {
            deadline = deadline ?? time.now + stateMachine.spec.timeouts.recover
            try await wait(on: node, because: reason, until: deadline)
        }
    }

    /// Checks whether a playbook step may start on the node now. For example, the control plane must keep its quorum
    /// without the node.
    ///
    /// - Returns: the reason why the step must not start yet; nil if the step may start.
    private func obstacle(toWorkOn node: String) async throws -> String? {
        guard let cluster = stateMachine.cluster, livenessCheck == nil || !watchFreshness.isStale(at: time.now) else {
            return "the cluster cannot be seen"
        }
        // A node that is no longer in the cluster has no pods to protect.
        guard let liveNode = cluster.node(node) else { return nil }
        if !stateMachine.ownsCordon(liveNode), !stateMachine.isWaived(node), !stateMachine.hasAcceptedCordon(liveNode),
            let events = try await restoreCordon(node)
        {
            throw PlaybookStepRefusedError(events: events)
        }
        if let pods = stateMachine.podsToLeave(node), pods > 0, liveNode.ready {
            report(
                .notice("\(node): \(pods.counted("pod")) came to it since it was drained: it is drained again first")
            )
            throw PlaybookStepRefusedError(events: [.cordoned(node: node)])
        }
        let snapshot = cluster.snapshot
        if let problem = await inBackground({ [validator] in validator.quorumProblem(without: node, in: snapshot) }) {
            return problem
        }
        return liveNode.ready ? try await quorum?.obstacle(toLeaving: [node], in: snapshot) : nil
    }

    /// Cordons the node again if it was uncordoned after its drain. The node is then drained again before the next
    /// step.
    ///
    /// - Returns: nil if the run's cordon is still in place.
    private func restoreCordon(_ node: String) async throws -> [RunEvent]? {
        switch try await control.cordon(node: node, owner: setup.run.id) {
        case .alreadyOurs, .gone: return nil
        case .cordonedByOther(let owner):
            let reason = "was given back meanwhile, and is cordoned by \(owner ?? "somebody else") now"
            return [.nodeFailed(node: node, phase: .inMaintenance, reason: reason)]
        case .cordoned:
            report(.notice("\(node) was uncordoned before its maintenance had ended: it is drained again first"))
            return [.foundUncordoned(node: node), .cordoned(node: node)]
        }
    }

    private func endStepWait(on node: String) { stepWaits[node] = nil }

    /// Reports why a playbook step cannot start yet, and sleeps briefly.
    ///
    /// - Throws: `PlaybookStepRefusedError` if the deadline has passed, the node is being skipped, or the run is
    ///   stopping. Exception: a stopping run keeps waiting if it must still finish this node's maintenance.
    private func wait(on node: String, because reason: String, until deadline: Instant?) async throws {
        let isNeedless = stateMachine.nodes[node]?.isUntouched ?? true
        let isOver = stateMachine.isHurried || stateMachine.stopReason != nil && isNeedless
        if isOver || !isWanted(on: node) { throw PlaybookStepRefusedError(events: []) }
        if let deadline, time.now > deadline {
            let reason = "its next step would do harm: \(reason)"
            throw PlaybookStepRefusedError(events: [.nodeFailed(node: node, phase: .inMaintenance, reason: reason)])
        }
        stepWaits[node] = WaitDescription(reason, since: stepWaits[node]?.since ?? time.now, until: deadline)
        reportWait(.step(node: node, reason: reason))
        try await time.sleep(until: time.now + Self.pause)
    }

    /// Checks that the SSH address still leads to the machine of this node.
    ///
    /// - Throws: `SSHAddressMismatchError`.
    func requireMachine(of node: String, at target: NodeSSHTarget) async throws -> MachineIdentity {
        let identity = try await shell.identity(of: target)
        guard let cluster = stateMachine.cluster?.snapshot, let liveNode = cluster.node(node) else { return identity }
        let isFresh = stateMachine.nodes[node]?.isUntouched ?? true
        if identity.isMachine(of: liveNode, in: cluster, sinceBoot: isFresh) { return identity }
        throw SSHAddressMismatchError(
            node: node,
            host: target.ssh.host,
            other: cluster.nodes.first { $0.bootID == identity.bootID }?.name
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
    /// The name of the other cluster node that answered at the SSH address. Nil if the machine that answered is not a
    /// node of this cluster.
    var other: String?

    var description: String {
        "the machine at \(host) is not \(node)\(other.map { " but \($0)" } ?? ""), by its boot id: "
            + "correct the address of \(node) in the settings or in ~/.ssh/config"
    }
}

extension MachineIdentity {
    /// Checks that SSH has reached the right server for `node`. The machine ID and the boot ID were read over SSH, and
    /// are compared with the Node object. An ID is ignored if it is missing on either side.
    ///
    /// Servers made from one image may share a machine ID. Only the boot ID can tell such servers apart.
    ///
    /// - Parameter sinceBoot: true if the run cannot have rebooted the node yet. The boot IDs should then be equal.
    func isMachine(of node: Node, in cluster: Cluster, sinceBoot: Bool) -> Bool {
        if !bootID.isEmpty, bootID == node.bootID { return true }
        if machineID.isEmpty || node.machineID.isEmpty {
            return bootID.isEmpty || node.bootID.isEmpty || !sinceBoot
        }
        if machineID != node.machineID { return false }
        return !sinceBoot || bootID.isEmpty || node.bootID.isEmpty
            || cluster.nodes.count { $0.machineID == machineID } == 1
    }
}
