import ClusterModel

/// Why a pod can go to no other node, as a sentence about it, and what helps.
struct UnschedulableReason {
    var rule: Finding.Rule
    var why: LocalizableMessage
    var fix: LocalizableMessage

    /// Says as well why the pod cannot wait for its own node, in words that follow the node's name.
    mutating func add(_ reason: (why: LocalizableMessage, fix: LocalizableMessage?), waitingFor node: String) {
        why += "; and it cannot wait for \(node)\(reason.why)"
        fix += reason.fix.map { ", or \($0)" } ?? ""
    }
}

/// Why no other node admits a pod, whatever stands there: the nodes by the first thing that each of them lacks.
struct PodNodeMismatchSummary {
    /// In the order in which they are told.
    private enum Kind: CaseIterable {
        case unavailable, labels, excluded, topologyKeys, taints, features, images, volumes
    }

    private let pod: Pod
    private let requirements: PodNodeRequirements
    private let wording: OrchestratorWording
    /// The node that it has to leave comes back.
    private let returns: Bool
    /// What manages its workload, and takes changes of that back.
    private let manager: OwnerReference?
    private var counts: [Kind: Int] = [:]
    /// What is missing, or in the way, on these nodes.
    private var details: [Kind: Set<String>] = [:]
    /// The first closed node on which the pod may run otherwise.
    private var unavailableMatch: String?
    /// Some other node runs its images, whatever else keeps the pod from there.
    private var hasNodeForImages = false

    /// - Parameters:
    ///   - home: the node that the pod has to leave.
    ///   - returns: whether that comes back.
    init(_ cluster: Cluster, _ pod: Pod, _ requirements: PodNodeRequirements, on home: Int, returns: Bool) {
        self.returns = returns
        (self.pod, self.requirements, wording) = (pod, requirements, cluster.wording)
        manager = pod.workload.flatMap { cluster.workloads[$0]?.owner }
        for index in cluster.nodes.indices where index != home { add(cluster.nodes[index]) }
    }

    private mutating func add(_ node: Node) {
        if requirements.images.areMet(by: node) { hasNodeForImages = true }
        if !node.ready || node.unschedulable {
            if unavailableMatch == nil, requirements.mismatch(with: node, isBack: true) == nil {
                unavailableMatch = node.name
            }
            return record(.unavailable)
        }
        switch requirements.mismatch(with: node) {
        case .nodeSelector:
            let missing = pod.nodeSelector.filter { node.labels[$0.key] != $0.value }
            record(.labels, missing.map { "\($0.key)=\($0.value)" })
        case .nodeAffinity: record(.excluded)
        case .topologyKey(let key): record(.topologyKeys, [key])
        case .taint(let taint): record(.taints, [taint.text])
        case .features: record(.features, pod.features)
        case .images(let needs): record(.images, [needs.text])
        case .volume: record(.volumes)
        case nil: break
        }
    }

    private mutating func record(_ kind: Kind, _ more: [String] = []) {
        counts[kind, default: 0] += 1
        details[kind, default: []].formUnion(more)
    }

    var reason: UnschedulableReason {
        let reasons: [LocalizableMessage] = Kind.allCases.compactMap { kind in
            counts[kind].map { "\($0, "node") \(text(kind))" }
        }
        let which: LocalizableMessage = reasons.isEmpty ? "there is none" : reasons.joined(separator: "; ")
        return UnschedulableReason(rule: .pinnedPod, why: "can run on no other node: \(which)", fix: fix)
    }

    /// As a part of a sentence about nodes.
    private func text(_ kind: Kind) -> LocalizableMessage {
        switch kind {
        case .unavailable: "not Ready, or \(wording.cordoned)"
        case .labels: "without the label \(list(kind)) it asks for"
        case .excluded: wording.excludedNodesText
        case .topologyKeys: "without the label \(list(kind)) of its topology spread"
        case .taints: "with a taint it does not tolerate: \(list(kind))"
        case .features: "that do not declare \(list(kind))"
        case .images: "where it never starts without \(list(kind))"
        case .volumes: "from where its volumes cannot be reached"
        }
    }

    private var fix: LocalizableMessage {
        guard let unavailableMatch else { return fixForOthers }
        return "bring \(unavailableMatch) back to service first" + (counts.count == 1 ? "" : ", or \(fixForOthers)")
    }

    /// What helps most of what was found, without the closed nodes.
    private var fixForOthers: LocalizableMessage {
        if !hasNodeForImages, !requirements.images.isEmpty, !isTiedToHost { return fixForImages }
        switch Kind.allCases.first(where: { $0 != .unavailable && counts[$0] != nil }) {
        case .labels: return fixForLabels
        case .excluded: return wording.nodeAffinityFix
        case .topologyKeys: return "give the other nodes the label \(list(.topologyKeys))"
        case .taints: return "add a node without the taint, or let the pod tolerate it\(ownerHint)"
        case .features: return "upgrade another node that it may run on first"
        case .images: return "add a node with \(list(.images))"
        case .volumes: return "add a node from where they can be reached"
        case .unavailable, nil:
            return counts[.unavailable] == nil ? "add a node" : "bring another node back to service first"
        }
    }

    private var isTiedToHost: Bool {
        details[.labels, default: []].contains { $0.hasPrefix("kubernetes.io/hostname=") }
    }

    /// No label, taint or selector helps where no node runs the images.
    private var fixForImages: LocalizableMessage {
        let labels = details[.labels, default: []].filter { !$0.hasPrefix("kubernetes.io/os=") }.sorted()
        return "add another node with \((labels + [requirements.images.text]).joined(separator: " and "))"
    }

    /// Some labels tell what a machine is, and cannot be given to another one.
    private var fixForLabels: LocalizableMessage {
        let facts = details[.labels, default: []].filter { label in
            CustomNodeMetadata.isMachineSpecific(label: String(label.prefix { $0 != "=" }))
        }
        if isTiedToHost { return fixForHost }
        if facts.isEmpty { return "give another node the label, or take it out of the pod's nodeSelector\(ownerHint)" }
        return "add another node with \(facts.sorted().joined(separator: ", "))"
    }

    private var fixForHost: LocalizableMessage {
        // Its data lies on a disk of this machine.
        if pod.labels["app"] == "rook-ceph-osd" {
            if returns { return "let Rook see to it: its operator lets the storage pods of one node go together" }
            return "remove the OSD from Ceph first: mark it out, and purge it once its data has moved"
        }
        if let manager {
            return "let its operator move it: change where it may run in the \(manager.kind) \(manager.name)"
        }
        return "take kubernetes.io/hostname out of the pod's nodeSelector, if it can run elsewhere"
    }

    /// Where its template is changed, as a last part of the advice.
    private var ownerHint: LocalizableMessage {
        manager.map { ", in the \($0.kind) \($0.name) that manages the pod" } ?? ""
    }

    private func list(_ kind: Kind) -> String { details[kind, default: []].sorted().joined(separator: ", ") }
}

extension Taint {
    /// As `kubectl taint` writes it.
    var text: String { "\(key)\(value.isEmpty ? "" : "=\(value)"):\(effect.rawValue)" }
}
