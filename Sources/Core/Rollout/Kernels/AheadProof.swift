package import ClusterModel
import PlanModel

/// Tells how far the installation of a kernel on a node in service is proven.
///
/// On the drained first node of each kind, a probe pod lives through the first step as a witness. Then one node in
/// service gets the kernel alone, and its pods are watched. One failure ends this for the whole kind.
package struct AheadProof: Sendable {
    /// What has happened on one node. The journal stores it.
    package enum Step: Hashable, Sendable, Codable {
        case witnessSurvived
        case installed
        /// The machine has no trial boot, or its kernel cannot be installed alone.
        case notPossible
        case watched
        case failed(reason: LocalizableMessage)
    }

    enum Stage { case needsWitness, needsTrial, trusted, refused }

    /// Only the steps that tell something about other nodes.
    private var proofs: [String: Step] = [:]
    private(set) var installedAt: [String: Instant] = [:]
    private(set) var triedNodes: Set<String> = []

    mutating func record(_ step: Step, of node: String, at instant: Instant) {
        triedNodes.insert(node)
        switch step {
        case .installed: installedAt[node] = instant
        case .notPossible: break
        case .witnessSurvived, .watched, .failed: proofs[node] = step
        }
    }

    func stage(of node: String, in run: RunView) -> Stage {
        let (groups, group) = (run.spec.testGroups, run.spec.testGroups.group(of: node))
        let ofKind = proofs.filter { groups.areOfOneKind(groups.group(of: $0.key), group) }
        if ofKind.values.contains(where: { if case .failed = $0 { true } else { false } }) { return .refused }
        let witnesses = ofKind.filter { $0.value == .witnessSurvived && PlaybookTest.hasPassed($0.key, in: run) }
        guard groups.isTested(group, by: witnesses.keys.map(groups.group)) else { return .needsWitness }
        return ofKind.values.contains(.watched) ? .trusted : .needsTrial
    }

    /// True if the node's first step should prove the installation for a later node.
    func needsWitness(on node: String, in run: RunView) -> Bool {
        guard run.spec.aheadCandidates.contains(node), !triedNodes.contains(node),
            stage(of: node, in: run) == .needsWitness
        else { return false }
        let groups = run.spec.testGroups
        return run.spec.aheadCandidates.contains {
            run.nodes[$0]?.phase == .pending && groups.areOfOneKind(groups.group(of: $0), groups.group(of: node))
        }
    }
}
