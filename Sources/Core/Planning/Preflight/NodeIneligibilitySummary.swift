import ClusterModel
import PlanModel

/// Why a pod fits on no other node, and how to fix that.
struct UnschedulableReason {
    var rule: Finding.Rule
    var why: LocalizableMessage
    var fix: LocalizableMessage

    /// Appends to the message why the pod cannot wait for its node either.
    mutating func add(_ reason: (why: LocalizableMessage, fix: LocalizableMessage?), waitingFor node: String) {
        why += "; it also cannot be rescheduled onto \(node)\(reason.why)"
        fix += reason.fix.map { ", or \($0)" } ?? ""
    }
}

/// Explains why no other node meets a pod's node requirements. Groups the nodes by their first mismatch.
struct NodeIneligibilitySummary {
    /// The kinds of mismatch, in the order in which they are reported.
    private enum Kind: CaseIterable {
        case unavailable, labels, excluded, topologyKeys, taints, features, images, volumes
    }

    private let pod: Pod
    private let requirements: SchedulingRequirements
    private let wording: PlatformSpecificTerminology
    private let nodeReturnsToService: Bool
    /// The owner of the pod's workload, such as a custom resource. Its controller reverts direct changes to the
    /// workload.
    private let workloadOwner: OwnerReference?
    private var counts: [Kind: Int] = [:]
    /// For each kind of mismatch between the pod and other nodes: the details, such as the missing labels or the
    /// untolerated taints.
    private var details: [Kind: Set<String>] = [:]
    /// The labels that all nodes with a label mismatch lack. Nil if there is no such node.
    private var labelsThatAllLack: Set<String>?
    /// The missing labels of the node that comes closest to taking the pod.
    private var closestNode: (isTainted: Bool, missing: [String])?
    /// The first cordoned or NotReady node that would otherwise accept the pod.
    private var unavailableMatch: String?
    /// True if some other node can run the pod's images, regardless of other mismatches.
    private var hasNodeForImages = false

    /// Checks the pod against all other nodes, and records why each one does not match.
    init(
        _ cluster: Cluster,
        _ pod: Pod,
        _ requirements: SchedulingRequirements,
        on currentNode: Int,
        nodeReturnsToService: Bool
    ) {
        self.nodeReturnsToService = nodeReturnsToService
        (self.pod, self.requirements, wording) = (pod, requirements, cluster.wording)
        workloadOwner = pod.workload.flatMap { cluster.workloads[$0]?.owner }
        for index in cluster.nodes.indices where index != currentNode { add(cluster.nodes[index]) }
    }

    private mutating func add(_ node: Node) {
        if requirements.images.areMet(by: node) { hasNodeForImages = true }
        if !node.ready || node.unschedulable {
            if unavailableMatch == nil, requirements.mismatch(with: node, afterMaintenance: true) == nil {
                unavailableMatch = node.name
            }
            return record(.unavailable)
        }
        switch requirements.mismatch(with: node) {
        case .nodeSelector:
            let missing = pod.nodeSelector.filter { node.labels[$0.key] != $0.value }
            recordMissing(labels: missing.map { "\($0.key)=\($0.value)" }.sorted(), on: node)
        case .nodeAffinity: record(.excluded)
        case .topologyKey(let key): record(.topologyKeys, [key])
        case .taint(let taint): record(.taints, [taint.text])
        case .features: record(.features, pod.features)
        case .images(let needs): record(.images, [needs.text])
        case .volume: record(.volumes)
        case nil: break
        }
    }

    /// A control-plane node also lacks the labels that all workers have. Those labels do not explain the problem.
    private mutating func recordMissing(labels: [String], on node: Node) {
        record(.labels, labels)
        labelsThatAllLack = labelsThatAllLack?.intersection(labels) ?? Set(labels)
        let isTainted = node.taints.contains { taint in
            taint.effect != .preferNoSchedule && !pod.tolerations.contains { $0.tolerates(taint) }
        }
        if let best = closestNode, (best.isTainted ? 1 : 0, best.missing.count) <= (isTainted ? 1 : 0, labels.count) {
            return
        }
        closestNode = (isTainted, labels)
    }

    private var missingLabelsText: String {
        guard let common = labelsThatAllLack, !common.isEmpty else { return list(.labels) }
        return common.sorted().joined(separator: ", ")
    }

    private mutating func record(_ kind: Kind, _ more: [String] = []) {
        counts[kind, default: 0] += 1
        details[kind, default: []].formUnion(more)
    }

    var reason: UnschedulableReason {
        let reasons: [LocalizableMessage] = Kind.allCases.compactMap { kind in
            counts[kind].map { "\($0, "node") \(text(kind))" }
        }
        let which: LocalizableMessage = reasons.isEmpty ? "there are no other nodes" : reasons.joined(separator: "; ")
        return UnschedulableReason(rule: .pinnedPod, why: "cannot run on any other node (\(which))", fix: fix)
    }

    /// Describes the nodes with this kind of mismatch. The text is the last part of a sentence.
    private func text(_ kind: Kind) -> LocalizableMessage {
        switch kind {
        case .unavailable: "not Ready or \(wording.cordoned)"
        case .labels: "without the required label \(missingLabelsText)"
        case .excluded: wording.excludedNodesText
        case .topologyKeys: "without the topology spread label \(list(kind))"
        case .taints: "with the untolerated taint \(list(kind))"
        case .features: "without declared support for \(list(kind))"
        case .images: "lacking \(list(kind)), which the pod needs to start"
        case .volumes: "without access to the pod's volumes"
        }
    }

    private var fix: LocalizableMessage {
        guard let unavailableMatch else { return fixForOthers }
        return "return \(unavailableMatch) to service first" + (counts.count == 1 ? "" : ", or \(fixForOthers)")
    }

    /// The most useful advice for making the pod schedulable on another node. Cordoned and NotReady nodes are not
    /// considered here.
    private var fixForOthers: LocalizableMessage {
        if !hasNodeForImages, !requirements.images.isEmpty, !isTiedToHost { return fixForImages }
        switch Kind.allCases.first(where: { $0 != .unavailable && counts[$0] != nil }) {
        case .labels: return fixForLabels
        case .excluded: return wording.nodeAffinityFix
        case .topologyKeys: return "label the other nodes with \(list(.topologyKeys))"
        case .taints: return "add a node without the taint, or add a toleration to the pod\(ownerHint)"
        case .features: return "upgrade another eligible node first"
        case .images: return "add a node with \(list(.images))"
        case .volumes: return "add a node that can reach those volumes"
        case .unavailable, nil:
            return counts[.unavailable] == nil ? "add a node" : "return another node to service first"
        }
    }

    private var isTiedToHost: Bool {
        details[.labels, default: []].contains { $0.hasPrefix("kubernetes.io/hostname=") }
    }

    /// The advice if no other node can run the pod's images. Changing labels, taints or selectors would not help.
    private var fixForImages: LocalizableMessage {
        let labels = details[.labels, default: []].filter { !$0.hasPrefix("kubernetes.io/os=") }.sorted()
        return "add another node with \((labels + [requirements.images.text]).joined(separator: " and "))"
    }

    /// The advice when no other node has the labels that the pod requires. A hardware label cannot be copied to another
    /// node. In that case, the advice is to add a node.
    private var fixForLabels: LocalizableMessage {
        let missing = closestNode?.missing ?? []
        let facts = missing.filter { label in
            UserDefinedNodeMetadata.isMachineSpecific(label: String(label.prefix { $0 != "=" }))
        }
        if isTiedToHost { return fixForHost }
        let labels = missing.joined(separator: ", ")
        if facts.isEmpty {
            return "label another node with \(labels), or remove the label from the pod's nodeSelector\(ownerHint)"
        }
        return "add another node with \(facts.sorted().joined(separator: ", "))"
    }

    private var fixForHost: LocalizableMessage {
        // A Ceph OSD cannot move, because its data is on a disk of its node.
        if pod.labels["app"] == "rook-ceph-osd" {
            if nodeReturnsToService {
                return """
                    let the Rook operator manage the PDBs of its OSD pods, so that this pod is allowed to go down with \
                    its node
                    """
            }
            return "remove the OSD from Ceph first: mark it out, and purge it once its data has moved"
        }
        if let workloadOwner {
            return
                "change the placement settings in the \(workloadOwner.kind) resource \(workloadOwner.name), so that the operator moves the pod"
        }
        return "remove kubernetes.io/hostname from the pod's nodeSelector, if it can run elsewhere"
    }

    /// Text that tells the user which object to edit, such as the custom resource that owns the workload.
    private var ownerHint: LocalizableMessage {
        workloadOwner.map { " (the pod is managed by the \($0.kind) resource \($0.name))" } ?? ""
    }

    private func list(_ kind: Kind) -> String { details[kind, default: []].sorted().joined(separator: ", ") }
}

extension Taint {
    /// The taint in the syntax of `kubectl taint`.
    var text: String { "\(key)\(value.isEmpty ? "" : "=\(value)"):\(effect.rawValue)" }
}
