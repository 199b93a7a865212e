package import ClusterModel
package import Config
package import PlanModel

/// What the user wants a plan for.
package enum PlanGoal: Sendable {
    /// `finishedNodes` are not planned again. Unlike skipped nodes, they need not exist any more.
    case maintenance(NodeSelection, finishedNodes: [String] = [])
    case upgrade(NodeSelection, to: Version, through: IntermediateUpgradeVersions, skipsMinors: Bool)
    /// Only the control plane gets the version, and emulates the old one.
    case trial(of: Version)
    case replacement(of: String, with: String?, deletesNode: Bool)

    var selection: NodeSelection {
        switch self {
        case .maintenance(let selection, _), .upgrade(let selection, _, _, _): selection
        case .trial, .replacement: NodeSelection()
        }
    }

    /// The node names that the user has typed, each with its option.
    var namedNodes: [(option: String, node: String)] {
        guard case .replacement(let node, let replacement, _) = self else { return selection.named }
        return [("replace", node)] + (replacement.map { [("--with", $0)] } ?? [])
    }

    /// Returns the request as far as it is known without the cluster.
    package func request(_ settings: Settings) throws -> PlanRequest {
        switch self {
        case .maintenance: return try selection.planRequest(.maintenance, settings)
        case .upgrade(_, let version, let stops, let skipsMinors):
            var request = try selection.planRequest(.upgrade(to: version), settings)
            (request.intermediateVersions, request.skipsMinors) = (stops.versions, skipsMinors)
            return request
        case .trial: return PlanRequest(purpose: .maintenance, skippedNodes: settings.policy.skippedNodes)
        case .replacement(let node, let replacement, let deletesNode):
            return PlanRequest(purpose: .replace(node: node, with: replacement), deletesNode: deletesNode)
        }
    }

    func adjust(_ request: inout PlanRequest, to cluster: Cluster, in context: OperationContext) throws {
        switch self {
        case .maintenance(_, let finishedNodes):
            let known = finishedNodes.filter { cluster.node($0) != nil || request.hasMachine(named: $0) }
            request.skippedNodes = Set(request.skippedNodes + known).sorted()
        case .upgrade(_, _, let stops, _):
            if let note = stops.unusedVersionsNote(for: request, in: cluster) { context.note(note) }
            if let hint = IntermediateUpgradeVersions.skipMinorsHint(for: request, in: cluster) { context.note(hint) }
        case .trial(let version):
            request.leaveOutMachines(named: Set(request.machines.map(\.name)))
            try EmulatedVersionUpgradeValidator(to: version, on: cluster).apply(to: &request)
        case .replacement: break
        }
    }
}
