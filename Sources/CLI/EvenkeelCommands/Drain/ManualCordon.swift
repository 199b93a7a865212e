import BackendAPI
import ClusterModel
import Execution
import Support

/// Cordons by hand, each with the name of who made it.
struct ManualCordon {
    private let backend: any ClusterBackend
    private let dryRun: Bool
    private let steps: RunningStepCheck?

    /// - Parameters:
    ///   - dryRun: says what would happen, and changes nothing.
    ///   - steps: asks machines of a run whether its step is still at work there; nil asks none.
    init(_ backend: any ClusterBackend, dryRun: Bool, steps: RunningStepCheck? = nil) {
        (self.backend, self.dryRun, self.steps) = (backend, dryRun, steps)
    }

    /// Keeps the scheduler from the nodes.
    func cordon(_ names: [String]) async throws -> CordonCommandResult {
        if let reason = backend.cordonUnsupportedReason { throw UserError(reason) }
        return CordonCommandResult(
            kind: "Cordon",
            nodes: try await change(names, for: "cordon") { try await cordon($0, $1) }
        )
    }

    /// Gives nodes back to the scheduler.
    ///
    /// - Parameter owner: whose cordon is undone; nil for one that names nobody.
    func uncordon(_ names: [String], of owner: String?) async throws -> CordonCommandResult {
        let nodes = try await change(names, for: "uncordon") {
            try await uncordon($0, $1, of: owner)
        } settle: {
            // Without a run nobody else sees to what comes back.
            try await backend.waitForReturningNodes()
        }
        return CordonCommandResult(kind: "Uncordon", nodes: nodes)
    }

    /// All nodes are known before the first one is touched.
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
        if node?.unschedulable == true { return state(name, CordonOutcome.foreign(owner: node?.cordonOwner)) }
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
        case .foreign(let owner):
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
        // What a drain had it show; some may do the one and not the other.
        if case .uncordoned = outcome, node?.hasMaintenanceConditions == true {
            await tryOrLog { try await backend.eventRecorder?.setConditions([], on: name) }
        }
        return try await removeOutOfServiceTaint(on: node, of: wanted, after: state(name, outcome))
    }

    /// Who left a name on a node that somebody else has uncordoned; nil where another owner was asked for.
    private func staleOwner(of node: Node?, _ wanted: String?) -> String? {
        guard let node, !node.unschedulable, let owner = node.cordonOwner else { return nil }
        return [owner, CurrentUser.name].contains(wanted) ? owner : nil
    }

    /// They would keep autoscalers from the node, and claim the next cordon for their owner.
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
            return state(name, UncordonOutcome.foreign(owner: node?.cordonOwner))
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

    /// A killed drain leaves the taint behind by which the cluster takes the machine for off: no ordinary pod runs there.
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
        case .foreign(let owner):
            NodeCordonResult(
                node: name,
                changed: false,
                outcome: "is left as it is: \(owner ?? "somebody else (it names nobody)") cordoned it",
                isStillCordoned: true
            )
        }
    }
}

/// What came of some nodes.
struct CordonCommandResult: Encodable, Sendable {
    let apiVersion = "evenkeel/v1"
    let kind: String
    let nodes: [NodeCordonResult]

    /// A line for each.
    var text: String { nodes.map { "\($0.node) \($0.outcome)" }.joined(separator: "\n") }

    /// Those that were to be given back and are not.
    var stillCordoned: [String] { nodes.filter { $0.isStillCordoned == true }.map(\.node) }

    /// Those on whose machines a step is still at work.
    var busy: [String] { nodes.filter { $0.isBusy == true }.map(\.node) }

    /// Those that are uncordoned, and that still count as off.
    var stillOutOfService: [String] { nodes.filter { $0.isStillOutOfService == true }.map(\.node) }
}

/// What came of a node.
struct NodeCordonResult: Encodable, Sendable {
    var node: String
    var changed: Bool
    var outcome: String
    /// Was to be given back and is not.
    var isStillCordoned: Bool?
    /// A taint still keeps ordinary pods away from it.
    var isStillOutOfService: Bool?
    /// A script is at work on its machine.
    var isBusy: Bool?

    private enum CodingKeys: String, CodingKey {
        case node, changed, outcome
        case isStillCordoned = "isLeft"
        case isStillOutOfService = "isClosed"
        case isBusy
    }
}
