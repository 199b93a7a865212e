import BackendAPI
import ClusterModel
import Execution
import Support

/// Cordons and uncordons nodes outside a run. An annotation on each cordoned node names the user who cordoned it.
struct ManualCordon {
    private let backend: any ClusterBackend
    private let dryRun: Bool
    private let steps: PlaybookStillRunningCheck?

    /// Creates the object that cordons and uncordons nodes.
    ///
    /// - Parameters:
    ///   - dryRun: if true, nothing is changed, and the result only says what would happen.
    ///   - steps: checks, before an uncordon, whether a playbook step is still executing on the node. Nil skips this
    ///     check.
    init(_ backend: any ClusterBackend, dryRun: Bool, steps: PlaybookStillRunningCheck? = nil) {
        (self.backend, self.dryRun, self.steps) = (backend, dryRun, steps)
    }

    /// Cordons the nodes.
    func cordon(_ names: [String]) async throws -> CordonCommandResult {
        if let reason = backend.cordonUnsupportedReason { throw UserError(reason) }
        return CordonCommandResult(
            kind: "Cordon",
            nodes: try await change(names, for: "cordon") { try await cordon($0, $1) }
        )
    }

    /// Uncordons the nodes, but only those that `owner` has cordoned.
    ///
    /// - Parameter owner: the run or user that the node's `evenkeel.io/cordoned-by` annotation must name. Nil selects
    ///   nodes that were cordoned without Evenkeel.
    func uncordon(_ names: [String], of owner: String?) async throws -> CordonCommandResult {
        let nodes = try await change(names, for: "uncordon") {
            try await uncordon($0, $1, of: owner)
        } settle: {
            // Wait until the uncordoned nodes accept pods again. During a run, the run itself waits for that. `evenkeel
            // uncordon` has no run, so it must wait here.
            try await backend.waitForReturningNodes()
        }
        return CordonCommandResult(kind: "Uncordon", nodes: nodes)
    }

    /// Applies `body` to each named node. Checks first that all these nodes exist, so that a misspelt name changes no
    /// node.
    private func change(
        _ names: [String],
        for purpose: String,
        _ body: (String, Node?) async throws -> NodeCordonResult,
        settle: () async throws -> Void = {}
    ) async throws -> [NodeCordonResult] {
        var seen: [String: Node] = [:]
        for name in names {
            guard let node = try await backend.readNode(name) else {
                throw UserError("\(name): the cluster has no such node: correct the name", isUsage: true)
            }
            seen[name] = node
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
            return NodeCordonResult(node: name, changed: false, outcome: "would be cordoned for \(CurrentUser.name)")
        }
        return state(name, try await backend.cordon(node: name, owner: CurrentUser.name))
    }

    private func state(_ name: String, _ outcome: CordonOutcome) -> NodeCordonResult {
        switch outcome {
        case .cordoned: NodeCordonResult(node: name, changed: true, outcome: "cordoned for \(CurrentUser.name)")
        case .alreadyOurs:
            NodeCordonResult(node: name, changed: false, outcome: "was cordoned by \(CurrentUser.name) already")
        case .cordonedByOther(let owner):
            NodeCordonResult(node: name, changed: false, outcome: "was cordoned by \(owner ?? "somebody else") already")
        case .gone: NodeCordonResult(node: name, changed: false, outcome: "is no longer in the cluster")
        }
    }

    private func uncordon(_ name: String, _ node: Node?, of wanted: String?) async throws -> NodeCordonResult {
        if dryRun { return previewUncordon(name, node, of: wanted) }
        if let node, node.unschedulable, node.cordonOwner == wanted, wanted.map(Node.isRun) == true,
            let script = await steps?.script(on: node)
        {
            let outcome =
                "is left as it is: a step of the run still works there (\(script.text)): let it end, or end it there"
            return NodeCordonResult(node: name, changed: false, outcome: outcome, isBusy: true)
        }
        if let previousOwner = staleOwner(of: try await backend.readNode(name), wanted) {
            return try await removeStaleAnnotations(of: previousOwner, from: name, node, wanted)
        }
        let outcome = try await backend.uncordon(node: name, cordonedBy: wanted)
        // Also remove the node conditions that a drain has set. Ignore errors: the user may lack the permission to
        // change node conditions.
        if case .uncordoned = outcome, node?.hasMaintenanceConditions == true {
            await tryOrLog { try await backend.eventRecorder?.setConditions([], on: name) }
        }
        return try await removeOutOfServiceTaint(on: node, of: wanted, after: state(name, outcome))
    }

    /// Returns the run or user in a stale `evenkeel.io/cordoned-by` annotation. The annotation is stale if the node is
    /// no longer cordoned, for example after `kubectl uncordon`.
    ///
    /// - Parameter wanted: must equal the name in the annotation, or the current user's name. Otherwise the result is
    ///   nil.
    private func staleOwner(of node: Node?, _ wanted: String?) -> String? {
        guard let node, !node.unschedulable, let owner = node.cordonOwner else { return nil }
        return [owner, CurrentUser.name].contains(wanted) ? owner : nil
    }

    /// Removes Evenkeel's cordon annotations from a node that another tool has uncordoned.
    ///
    /// These stale annotations would keep autoscalers from removing the node. They would also name the wrong run or
    /// user when the node is cordoned again.
    private func removeStaleAnnotations(
        of owner: String,
        from name: String,
        _ node: Node?,
        _ wanted: String?
    ) async throws -> NodeCordonResult {
        let outcome = try await backend.uncordon(node: name, cordonedBy: owner)
        if node?.hasMaintenanceConditions == true {
            await tryOrLog { try await backend.eventRecorder?.setConditions([], on: name) }
        }
        var result = state(name, outcome)
        if case .nothingToDo = outcome {
            result.changed = true
            result.outcome += "; the marks that \(owner) left on it are removed"
        }
        return try await removeOutOfServiceTaint(on: node, of: wanted, after: result)
    }

    private func previewUncordon(_ name: String, _ node: Node?, of wanted: String?) -> NodeCordonResult {
        let isCordoned = node?.unschedulable == true
        if isCordoned, node?.cordonOwner != wanted {
            return state(name, UncordonOutcome.cordonedByOther(owner: node?.cordonOwner))
        }
        var result = state(name, UncordonOutcome.nothingToDo)
        if isCordoned { result.outcome = "would be uncordoned" }
        if let previousOwner = staleOwner(of: node, wanted) {
            result.outcome += "; the marks that \(previousOwner) left on it would be removed"
        }
        if node?.isOutOfService == true {
            result.outcome +=
                "; has the taint \(Taint.outOfServiceKey), which goes if it is yours and the node is Ready"
        }
        return result
    }

    /// Removes the out-of-service taint, which keeps regular pods off the node. The drain of a powered-off node sets
    /// this taint. The taint remains if that drain is killed halfway.
    private func removeOutOfServiceTaint(
        on node: Node?,
        of wanted: String?,
        after state: NodeCordonResult
    ) async throws -> NodeCordonResult {
        guard let node, node.isOutOfService, state.isStillCordoned != true else { return state }
        let owner = wanted ?? CurrentUser.name
        var state = state
        let taint = "the taint \(Taint.outOfServiceKey)"
        if node.ready {
            try await backend.poweredOffNodes?.unmarkOutOfService(node.name, owner: owner)
            guard try await backend.readNode(node.name)?.isOutOfService == true else {
                state.changed = true
                state.outcome += "; \(taint) is removed"
                return state
            }
            state.outcome += "; \(taint) is not \(owner)'s and stays. If the machine runs, remove it with "
            state.outcome += "`kubectl taint node \(node.name) \(Taint.outOfServiceKey)-`"
        } else {
            state.outcome += "; \(taint) stays, because the node is not Ready: repeat this command when it is"
        }
        state.isStillOutOfService = true
        return state
    }

    private func state(_ name: String, _ outcome: UncordonOutcome) -> NodeCordonResult {
        switch outcome {
        case .uncordoned: NodeCordonResult(node: name, changed: true, outcome: "uncordoned")
        case .nothingToDo: NodeCordonResult(node: name, changed: false, outcome: "was not cordoned")
        case .cordonedByOther(let owner):
            NodeCordonResult(
                node: name,
                changed: false,
                outcome: "is left as it is: \(owner ?? "somebody else (it names nobody)") cordoned it",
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
    var busy: [String] { nodes.filter { $0.isBusy == true }.map(\.node) }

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

    private enum CodingKeys: String, CodingKey {
        case node, changed, outcome
        case isStillCordoned = "isLeft"
        case isStillOutOfService = "isClosed"
        case isBusy
    }
}
