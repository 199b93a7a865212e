import BackendAPI
import ClusterModel
import Config
import Rollout
import Support

/// What is asked before anything is done on a machine: whether the cluster is still this run's, whether the node is out and
/// empty, whether the control plane bears its loss, and whether it is the machine that the cluster means.
///
/// Nobody asks this once for the whole step: the answers are older than a script by as long as the one before has taken.
extension RunExecutor {
    /// So old the last proof of the lease may be. With the time that a machine takes to begin, that stays below a lease's life.
    private static let freshness: Duration = .seconds(5)
    private static let pause: Duration = .seconds(5)

    /// - Parameter isInService: the node still has its pods, and keeps them.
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

    /// Nil for an activity that the journal does not keep.
    private static func event(for activity: StepActivity, on node: String) -> RunEvent? {
        switch activity {
        case .notice(let step, let text): .stepNotice(node: node, step: step, text: text)
        case .retry(let step, let attempt, let attempts, let reason):
            .stepRetried(node: node, step: step, failedAttempt: attempt, attempts: attempts, reason: reason)
        case .script, .busyMachine, .reboot: nil
        }
    }

    /// Waits while the cluster's API is silent: whoever has taken over may be at work on the same machine.
    ///
    /// - Throws: `ExecutionError.leaseLost`, or `StepRefusal` where nobody wants to wait any more.
    private func requireLease(on node: String) async throws {
        let wasSuspended = time.now.since(leaseConfirmedAt) > setup.leaseDuration
        while time.now.since(leaseConfirmedAt) > Self.freshness {
            let requestedAt = time.now
            do {
                let outcome = try await control.acquireLease(holder: setup.holder, duration: setup.leaseDuration)
                if case .heldBy(let holder, _) = outcome { throw ExecutionError.leaseLost(to: holder) }
                leaseConfirmedAt = requestedAt
            } catch ClusterAPIError.unreachable(let reason) {
                try await wait(on: node, because: "the cluster's API does not answer: \(reason)", until: nil)
            }
        }
        // What has happened meanwhile is still on its way.
        if wasSuspended { try await time.sleep(until: time.now + Self.pause) }
    }

    /// - Throws: `StepRefusal`, with what is to be done first.
    private func requireReadiness(of node: String) async throws {
        var deadline: Instant?
        while let reason = try await obstacle(toWorkOn: node) {
            deadline = deadline ?? time.now + stateMachine.spec.timeouts.recover
            try await wait(on: node, because: reason, until: deadline)
        }
    }

    /// - Returns: what has to pass by itself; nil where the machine may go down now.
    private func obstacle(toWorkOn node: String) async throws -> String? {
        guard let cluster = stateMachine.cluster, livenessCheck == nil || !watchFreshness.isStale(at: time.now) else {
            return "the cluster cannot be seen"
        }
        // One that a step has taken out of the cluster, or that is down, has nothing to lose.
        guard let liveNode = cluster.node(node) else { return nil }
        if !stateMachine.ownsCordon(liveNode), !stateMachine.isWaived(node), !stateMachine.hasAcceptedCordon(liveNode),
            let events = try await restoreCordon(node)
        {
            throw StepRefusedError(events: events)
        }
        if let pods = stateMachine.podsToLeave(node), pods > 0, liveNode.ready {
            report(
                .notice("\(node): \(pods.counted("pod")) came to it since it was drained: it is drained again first")
            )
            throw StepRefusedError(events: [.cordoned(node: node)])
        }
        let snapshot = cluster.snapshot
        if let problem = await inBackground({ [validator] in validator.quorumProblem(without: node, in: snapshot) }) {
            return problem
        }
        return liveNode.ready ? try await quorum?.obstacle(toLeaving: [node], in: snapshot) : nil
    }

    /// Somebody may have given the node back since it was emptied: then it is emptied again before anything is done to it.
    ///
    /// - Returns: nil where it is still out of service.
    private func restoreCordon(_ node: String) async throws -> [RunEvent]? {
        switch try await control.cordon(node: node, owner: setup.run.id) {
        case .alreadyOurs, .gone: return nil
        case .foreign(let owner):
            let reason = "was given back meanwhile, and is cordoned by \(owner ?? "somebody else") now"
            return [.nodeFailed(node: node, phase: .inMaintenance, reason: reason)]
        case .cordoned:
            report(.notice("\(node) was uncordoned before its maintenance had ended: it is drained again first"))
            return [.foundOpen(node: node), .cordoned(node: node)]
        }
    }

    private func endStepWait(on node: String) { stepWaits[node] = nil }

    /// - Throws: `StepRefusal` where a run that is to stop need not wait, and past the deadline.
    private func wait(on node: String, because reason: String, until deadline: Instant?) async throws {
        let isNeedless = stateMachine.nodes[node]?.isUntouched ?? true
        let isOver = stateMachine.isHurried || stateMachine.stopReason != nil && isNeedless
        if isOver || !isWanted(on: node) { throw StepRefusedError(events: []) }
        if let deadline, time.now > deadline {
            let reason = "its next step would do harm: \(reason)"
            throw StepRefusedError(events: [.nodeFailed(node: node, phase: .inMaintenance, reason: reason)])
        }
        stepWaits[node] = WaitDescription(reason, since: stepWaits[node]?.since ?? time.now, until: deadline)
        reportWait(.step(node: node, reason: reason))
        try await time.sleep(until: time.now + Self.pause)
    }

    /// Asks the machine who it is. An address may be another machine's by now.
    ///
    /// - Throws: `WrongMachine`.
    func requireMachine(of node: String, at target: NodeSSHTarget) async throws -> MachineIdentity {
        let identity = try await shell.identity(of: target)
        guard let cluster = stateMachine.cluster?.snapshot, let liveNode = cluster.node(node) else { return identity }
        let isFresh = stateMachine.nodes[node]?.isUntouched ?? true
        if identity.isMachine(of: liveNode, in: cluster, sinceBoot: isFresh) { return identity }
        throw WrongMachineError(
            node: node,
            host: target.ssh.host,
            other: cluster.nodes.first { $0.bootID == identity.bootID }?.name
        )
    }
}

/// A step does not begin, and what is true in its place.
struct StepRefusedError: Error {
    /// None where it is only to be asked for again.
    var events: [RunEvent]
}

/// The address of a node leads to another machine.
struct WrongMachineError: Error, CustomStringConvertible {
    var node: String
    var host: String
    /// The node whose machine it is, if it is one of the cluster's.
    var other: String?

    var description: String {
        "the machine at \(host) is not \(node)\(other.map { " but \($0)" } ?? ""), by its boot id: "
            + "correct the address of \(node) in the settings or in ~/.ssh/config"
    }
}

extension MachineIdentity {
    /// Whether it is the machine behind the node. What either side does not tell refutes nothing.
    ///
    /// - Parameter sinceBoot: nothing of the run can have rebooted it, so its boot is the one that the node reports. A machine
    ///   id alone may be that of several machines, which were made of one image.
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
