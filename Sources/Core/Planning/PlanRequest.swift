package import ClusterModel

/// What is to be done to the nodes.
package struct PlanRequest: Hashable, Sendable {
    package enum PlanKind: Hashable, Sendable {
        /// Bring every chosen node's kubelet (and with it the control plane) to this version.
        case upgrade(to: Version)
        /// Run a playbook on every chosen node.
        case maintenance
        /// Drain a machine for good; `with` names the node that takes its place, where it has joined already.
        case replace(node: String, with: String?)
    }

    package var purpose: PlanKind
    /// Which nodes take part; an empty selector means all.
    package var selector: LabelSelector
    /// Where not nil, only these nodes take part.
    package var nodeNames: [String]?
    /// Nodes that are left alone though they are selected.
    package var skippedNodes: [String]
    /// In an upgrade over several minors: the patch of a minor on the way, at most one of each.
    package var intermediateVersions: [Version]
    /// In an upgrade over several minors: workers go over minors though the makers of the distribution do not support it.
    package var skipsMinors = false
    /// Of a replacement: the Node object is deleted once the node is drained.
    package var deletesNode: Bool
    /// Of a drain by hand: the node stays cordoned until somebody uncordons it, and pods may wait for that.
    package var awaitsUncordon: Bool

    /// Of an upgrade with a way back: which part of it this is; nil for an upgrade in one go.
    package var trialPhase: TrialPhase?

    package init(
        purpose: PlanKind,
        selector: LabelSelector = LabelSelector(),
        nodeNames: [String]? = nil,
        skippedNodes: [String] = [],
        intermediateVersions: [Version] = [],
        deletesNode: Bool = false,
        awaitsUncordon: Bool = false
    ) {
        self.purpose = purpose
        self.selector = selector
        self.nodeNames = nodeNames
        self.skippedNodes = skippedNodes
        self.intermediateVersions = intermediateVersions
        self.deletesNode = deletesNode
        self.awaitsUncordon = awaitsUncordon
    }

    package func includes(_ node: Node) -> Bool { selects(node) && !cannotMaintain(node) }

    /// No playbook runs on Windows. A drain alone asks nothing of the machine.
    package func cannotMaintain(_ node: Node) -> Bool { returnsNodes && node.isWindows }

    /// Whether the node is meant, able to take part or not.
    package func selects(_ node: Node) -> Bool {
        if case .replace(let name, _) = purpose { return node.name == name }
        return selector.matches(node.labels) && (nodeNames?.contains(node.name) ?? !node.isVirtual)
            && !skippedNodes.contains(node.name)
    }

    /// Whether the nodes come back from their wave.
    package var returnsNodes: Bool {
        if case .replace = purpose { false } else { true }
    }

    /// Whether a pod that can run nowhere else may wait until its node is back.
    package var letsPodsWait: Bool { returnsNodes || awaitsUncordon }

    /// The node that takes the place of the one that leaves.
    package var replacementNode: String? {
        if case .replace(_, let replacement) = purpose { replacement } else { nil }
    }

    /// The cluster as it is when the first pod leaves: whoever takes a node's place has what people had given that one.
    package func expectedCluster(from cluster: Cluster) -> Cluster {
        guard case .replace(let node, let replacement?) = purpose else { return cluster }
        return cluster.copyingMetadata(from: node, to: replacement)
    }

    /// The version the nodes are brought to, if that is what this campaign is for.
    package var targetVersion: Version? {
        if case .upgrade(let version) = purpose { version } else { nil }
    }

    /// The version that a playbook installs; a control plane may get it while all kubelets stay as they are.
    package var installedVersion: Version? { targetVersion ?? trialPhase?.to }
}

/// A part of an upgrade with a way back.
///
/// First the control plane gets the new version and behaves as the old one (`--emulated-version`). Then people look, and it is
/// either confirmed, or the old version comes back on the same data.
package struct TrialPhase: Hashable, Sendable {
    package enum Kind: String, Hashable, Sendable, CaseIterable {
        case trial
        case back
        /// The point of no return.
        case confirm
    }

    package var kind: Kind
    /// What the API servers are at before.
    package var from: Version
    package var to: Version

    package init(_ kind: Kind, from: Version, to: Version) { (self.kind, self.from, self.to) = (kind, from, to) }
}
