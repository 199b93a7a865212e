import ClusterModel

/// No process can take the Lease while the only API server is down. The node checks the fencing token by itself.
struct AllowRollbackWithoutAPI: PermissionRule {
    func decide(on request: PermissionRequest, in run: RunView) -> PermissionRequest.Decision? {
        run.session.surprises.lostAPI.isRolledBackOverSSH(request.name, in: run) ? .grant : nil
    }
}

/// While the API is unreachable, another process could have taken the Lease.
struct ConfirmLease: PermissionRule {
    func decide(on request: PermissionRequest, in run: RunView) -> PermissionRequest.Decision? {
        guard let lease = request.firstLease else { return .ask(.confirmLease) }
        if case .renewedLate = lease, !request.hasAwaitedWatch { return .ask(.awaitWatch) }
        return lease.failure.map { .delay($0) }
    }
}

/// The other rules protect a drained node.
struct AllowScriptInService: PermissionRule {
    func decide(on request: PermissionRequest, in run: RunView) -> PermissionRequest.Decision? {
        request.isInService ? .grant : nil
    }
}

struct RequireWatch: PermissionRule {
    func decide(on request: PermissionRequest, in run: RunView) -> PermissionRequest.Decision? {
        run.cluster == nil || request.isWatchStale ? .delay(FailedAttempt(.pending, "the cluster is unreachable")) : nil
    }
}

/// A node that was uncordoned after its drain is cordoned and drained again.
struct RequireOwnCordon: PermissionRule {
    func decide(on request: PermissionRequest, in run: RunView) -> PermissionRequest.Decision? {
        guard let node = request.node(in: run) else { return nil }
        let name = node.name
        switch request.cordon {
        case nil:
            let isCordoned = run.ownsCordon(node) || run.mayIgnoreExternalBlock(name) || run.hasAcceptedCordon(node)
            return isCordoned ? nil : .ask(.restoreCordon)
        case .alreadyOurs, .gone: return nil
        case .cordonedByOther(let owner):
            let reason: LocalizableMessage =
                """
                the node was uncordoned during maintenance and is now cordoned by \
                \(NodeSkipReason.name(ofOwner: owner))
                """
            return .refuse([.nodeFailed(node: name, phase: .inMaintenance, reason: reason)])
        case .cordoned:
            return .refuse(
                [.foundUncordoned(node: name), .cordoned(node: name)],
                notice: "\(name) was uncordoned before its maintenance finished; draining it again before the next step"
            )
        }
    }
}

struct RequireEmptyNode: PermissionRule {
    func decide(on request: PermissionRequest, in run: RunView) -> PermissionRequest.Decision? {
        guard let node = request.node(in: run), node.ready, run.nodes[node.name]?.isInPlace != true,
            let pods = run.podsToLeave(node.name), pods > 0
        else {
            return nil
        }
        return .refuse(
            [.cordoned(node: node.name)],
            notice:
                """
                \(node.name): found \(pods.counted("pod")) on the node after the drain; draining again before the next \
                step
                """
        )
    }
}

struct RequireControlPlaneQuorum: PermissionRule {
    func decide(on request: PermissionRequest, in run: RunView) -> PermissionRequest.Decision? {
        guard request.node(in: run) != nil else { return nil }
        guard let problem = request.controlPlaneProblem else { return .ask(.controlPlaneQuorum) }
        return problem.map { .delay(FailedAttempt(.pending, $0)) }
    }
}

/// A node that is not Ready is down already, so its step costs no member.
struct RequireEtcdQuorum: PermissionRule {
    func decide(on request: PermissionRequest, in run: RunView) -> PermissionRequest.Decision? {
        if let problem = request.etcdProblem { return problem.map { .delay(FailedAttempt(.pending, $0)) } }
        let isUp = run.runningTask(named: request.name) != nil || request.node(in: run)?.ready == true
        return isUp ? .ask(.etcdQuorum) : nil
    }
}

/// The other answers can take a long time.
struct ConfirmLeaseAgain: PermissionRule {
    func decide(on request: PermissionRequest, in run: RunView) -> PermissionRequest.Decision? {
        guard let lease = request.lastLease else { return .ask(.confirmLease) }
        guard case .renewedLate = lease else { return lease.failure.map { .delay($0) } }
        return .delay(
            FailedAttempt(
                .pending,
                "the run's cluster lock expired during the safety checks, so they are being repeated"
            )
        )
    }
}

extension PermissionRequest {
    /// Nil for a task, and for a node that is no longer in the cluster. Neither has pods to protect.
    fileprivate func node(in run: RunView) -> Node? {
        run.runningTask(named: name) == nil ? run.cluster?.node(name) : nil
    }
}

extension PermissionRequest.LeaseConfirmation {
    fileprivate var failure: FailedAttempt? {
        switch self {
        case .current, .renewedLate: nil
        case .tooSlow(let timeout):
            FailedAttempt(
                .noData,
                "the API server is responding too slowly for the run to renew its Lease",
                timeout: timeout
            )
        case .unreachable(let error, let timeout):
            FailedAttempt(.noData, "the cluster API is not responding (\(error))", timeout: timeout)
        }
    }
}
