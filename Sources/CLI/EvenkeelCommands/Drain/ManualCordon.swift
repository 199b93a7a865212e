import BackendAPI
import ClusterModel
import NodeAPI
import Operations
import Support

/// Cordons and uncordons nodes outside a run. An annotation on each cordoned node names the user who cordoned it.
struct ManualCordon {
    private let backend: any ClusterBackend
    private let dryRun: Bool
    private let runningStepCheck: PlaybookStillRunningCheck?
    /// Such a node would get pods as soon as it turns Ready, before anyone has checked it.
    var uncordonsNotReadyNodes = false

    /// - Parameters:
    ///   - dryRun: true to only report what would happen.
    ///   - runningStepCheck: checks before an uncordon whether a playbook step is still running on the node.
    init(_ backend: any ClusterBackend, dryRun: Bool, runningStepCheck: PlaybookStillRunningCheck? = nil) {
        (self.backend, self.dryRun, self.runningStepCheck) = (backend, dryRun, runningStepCheck)
    }

    /// Cordons the nodes.
    func cordon(_ names: [String]) async throws -> CordonCommandResult {
        if let reason = backend.cordonUnsupportedReason { throw UserError(reason) }
        return CordonCommandResult(
            kind: "Cordon",
            nodes: try await change(names, for: "cordon") { try await cordon($0, $1) }
        )
    }

    /// Uncordons each named node, but only if `owner` (a run or a user) has cordoned it. Pass nil for cordons that were
    /// set without Evenkeel.
    ///
    /// - Parameter recorded: the nodes that the state folder lists as cordoned. They might have been deleted since.
    func uncordon(_ names: [String], of owner: String?, recorded: Set<String>) async throws -> CordonCommandResult {
        let nodes = try await change(names, for: "uncordon", mayBeGone: recorded) {
            $1 == nil ? state($0, CordonOutcome.gone) : try await uncordon($0, $1, of: owner)
        } settle: {
            // Wait until the uncordoned nodes accept pods again. Normally a run does this, but `evenkeel uncordon` has
            // no run.
            try await backend.waitForReturningNodes()
        }
        return CordonCommandResult(kind: "Uncordon", nodes: nodes)
    }

    /// Applies `body` to each named node. Checks first that all these nodes exist, so that a misspelt name changes no
    /// node.
    private func change(
        _ names: [String],
        for purpose: String,
        mayBeGone: Set<String> = [],
        _ body: (String, Node?) async throws -> NodeCordonResult,
        settle: () async throws -> Void = {}
    ) async throws -> [NodeCordonResult] {
        var seen: [String: Node] = [:]
        for name in names {
            seen[name] = try await backend.readNode(name)
            if seen[name] == nil, !mayBeGone.contains(name) {
                throw UserError("node \(name) not found in the cluster: check the name", isUsageError: true)
            }
        }
        func all() async throws -> [NodeCordonResult] {
            var states: [NodeCordonResult] = []
            for name in names { states.append(try await body(name, seen[name])) }
            return states
        }
        if dryRun { return try await all() }
        return try await backend.withLock(for: purpose) {
            let states = try await all()
            try await settle()
            return states
        }
    }

    private func cordon(_ name: String, _ node: Node?) async throws -> NodeCordonResult {
        if node?.unschedulable == true { return state(name, CordonOutcome.cordonedByOther(owner: node?.cordonOwner)) }
        if dryRun {
            return NodeCordonResult(
                node: name,
                changed: false,
                outcome: "would be cordoned (owner: \(CurrentUser.name))"
            )
        }
        return state(name, try await backend.cordon(node: name, owner: CurrentUser.name))
    }

    private func state(_ name: String, _ outcome: CordonOutcome) -> NodeCordonResult {
        switch outcome {
        case .cordoned: NodeCordonResult(node: name, changed: true, outcome: "cordoned (owner: \(CurrentUser.name))")
        case .alreadyOurs:
            NodeCordonResult(node: name, changed: false, outcome: "was already cordoned by \(CurrentUser.name)")
        case .cordonedByOther(let owner):
            NodeCordonResult(node: name, changed: false, outcome: "was already cordoned by \(owner ?? "someone else")")
        case .gone: NodeCordonResult(node: name, changed: false, outcome: "is no longer in the cluster")
        }
    }

    private func uncordon(_ name: String, _ node: Node?, of expectedOwner: String?) async throws -> NodeCordonResult {
        if let node, node.unschedulable, node.cordonOwner == expectedOwner, !node.ready, !uncordonsNotReadyNodes {
            let outcome = "stays cordoned, because it is NotReady" + (node.notReadyMessage.map { " (\($0))" } ?? "")
            return NodeCordonResult(node: name, changed: false, outcome: outcome, isNotReady: true)
        }
        if dryRun { return previewUncordon(name, node, of: expectedOwner) }
        if let node, node.unschedulable, node.cordonOwner == expectedOwner, expectedOwner.map(Node.isRun) == true,
            let script = await runningStepCheck?.script(on: node)
        {
            let outcome =
                "stays cordoned because a playbook step is still running (\(script.text)); wait for the step to finish, or stop it on the node"
            return NodeCordonResult(node: name, changed: false, outcome: outcome, isBusy: true)
        }
        if let previousOwner = staleOwner(of: try await backend.readNode(name), expectedOwner) {
            return try await removeStaleAnnotations(of: previousOwner, from: name, node, expectedOwner)
        }
        let outcome = try await backend.uncordon(node: name, cordonedBy: expectedOwner)
        // Also remove the node conditions that a drain has set. Ignore errors: the user might lack the permission to
        // change node conditions.
        if case .uncordoned = outcome, node?.hasMaintenanceConditions == true {
            await tryOrLog { try await backend.eventRecorder?.setConditions([], on: name) }
        }
        return try await removeOutOfServiceTaint(on: node, of: expectedOwner, after: state(name, outcome))
    }

    /// Returns the owner in a leftover `evenkeel.io/cordoned-by` annotation, as after `kubectl uncordon`.
    ///
    /// Nil unless `expectedOwner` is that owner or the current user.
    private func staleOwner(of node: Node?, _ expectedOwner: String?) -> String? {
        guard let node, !node.unschedulable, let owner = node.cordonOwner else { return nil }
        return [owner, CurrentUser.name].contains(expectedOwner) ? owner : nil
    }

    /// Removes Evenkeel's cordon annotations from a node that another tool has uncordoned.
    ///
    /// These stale annotations would keep autoscalers from removing the node. They would also name the wrong run or
    /// user when the node is cordoned again.
    private func removeStaleAnnotations(
        of owner: String,
        from name: String,
        _ node: Node?,
        _ expectedOwner: String?
    ) async throws -> NodeCordonResult {
        let outcome = try await backend.uncordon(node: name, cordonedBy: owner)
        if node?.hasMaintenanceConditions == true {
            await tryOrLog { try await backend.eventRecorder?.setConditions([], on: name) }
        }
        var result = state(name, outcome)
        if case .nothingToDo = outcome {
            result.changed = true
            result.outcome += "; removed the taints and annotations left by \(owner)"
        }
        return try await removeOutOfServiceTaint(on: node, of: expectedOwner, after: result)
    }

    private func previewUncordon(_ name: String, _ node: Node?, of expectedOwner: String?) -> NodeCordonResult {
        let isCordoned = node?.unschedulable == true
        if isCordoned, node?.cordonOwner != expectedOwner {
            return state(name, UncordonOutcome.cordonedByOther(owner: node?.cordonOwner))
        }
        var result = state(name, UncordonOutcome.nothingToDo)
        if isCordoned { result.outcome = "would be uncordoned" }
        if let previousOwner = staleOwner(of: node, expectedOwner) {
            result.outcome += "; the taints and annotations left by \(previousOwner) would be removed"
        }
        if node?.isOutOfService == true {
            result.outcome +=
                """
                ; if the node is Ready and you added its \(Taint.outOfServiceKey) taint with Evenkeel, the taint would \
                also be removed
                """
        }
        return result
    }

    /// Removes the out-of-service taint, which an interrupted drain of a powered-off node can leave behind.
    private func removeOutOfServiceTaint(
        on node: Node?,
        of expectedOwner: String?,
        after state: NodeCordonResult
    ) async throws -> NodeCordonResult {
        guard let node, node.isOutOfService, state.isStillCordoned != true else { return state }
        let owner = expectedOwner ?? CurrentUser.name
        var state = state
        let taint = "the taint \(Taint.outOfServiceKey)"
        if node.ready {
            try await backend.poweredOffNodes?.unmarkOutOfService(node.name, owner: owner)
            guard try await backend.readNode(node.name)?.isOutOfService == true else {
                state.changed = true
                state.outcome += "; \(taint) was removed"
                return state
            }
            state.outcome +=
                """
                ; \(taint) was kept because Evenkeel only removes one that it added for \(owner). If the machine is \
                running, remove the taint with 
                """
            state.outcome += "`kubectl taint node \(node.name) \(Taint.outOfServiceKey)-`"
        } else {
            state.outcome +=
                "; \(taint) was kept because the node is NotReady. Rerun this command once the node is Ready"
        }
        state.isStillOutOfService = true
        return state
    }

    private func state(_ name: String, _ outcome: UncordonOutcome) -> NodeCordonResult {
        switch outcome {
        case .uncordoned: NodeCordonResult(node: name, changed: true, outcome: "uncordoned")
        case .nothingToDo: NodeCordonResult(node: name, changed: false, outcome: "was already uncordoned")
        case .cordonedByOther(let owner):
            NodeCordonResult(
                node: name,
                changed: false,
                outcome: "stays cordoned because the cordon was set by \(owner ?? "another tool, such as kubectl")",
                isStillCordoned: true
            )
        }
    }
}

/// The result of a cordon or uncordon command for all its nodes.
struct CordonCommandResult: Encodable, Sendable {
    let apiVersion = "evenkeel/v1"
    let kind: String
    let nodes: [NodeCordonResult]

    /// The result as text, with one line for each node.
    var text: String { nodes.map { "\($0.node) \($0.outcome)" }.joined(separator: "\n") }

    /// The nodes that stay cordoned, because a different run, user or tool has cordoned them.
    var stillCordoned: [String] { nodes.filter { $0.isStillCordoned == true }.map(\.node) }

    /// The nodes on which a playbook step is still executing.
    var nodesWithRunningStep: [String] { nodes.filter { $0.isBusy == true }.map(\.node) }

    var notReady: [String] { nodes.filter { $0.isNotReady == true }.map(\.node) }

    /// The nodes that are uncordoned, but still have the out-of-service taint.
    var stillOutOfService: [String] { nodes.filter { $0.isStillOutOfService == true }.map(\.node) }
}

/// The result of a cordon or uncordon command for one node.
struct NodeCordonResult: Encodable, Sendable {
    var node: String
    var changed: Bool
    var outcome: String
    /// True if the node stays cordoned, because a different run, user or tool has cordoned it.
    var isStillCordoned: Bool?
    /// True if the out-of-service taint still keeps regular pods away from the node.
    var isStillOutOfService: Bool?
    /// True if the script of a playbook step is still executing on the node.
    var isBusy: Bool?
    /// True if the node stays cordoned, because it is NotReady.
    var isNotReady: Bool?

    private enum CodingKeys: String, CodingKey {
        case node, changed, outcome
        case isStillCordoned = "isLeft"
        case isStillOutOfService = "isClosed"
        case isBusy, isNotReady
    }
}
