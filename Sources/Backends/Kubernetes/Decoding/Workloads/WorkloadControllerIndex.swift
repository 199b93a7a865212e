import ClusterModel

/// An index of all workload controllers and their `ownerReferences`. It finds each pod's workload, and predicts the
/// pod's replacement.
struct WorkloadControllerIndex: Sendable {
    var controllers: [WorkloadID: WorkloadController] = [:]
    /// The current and earlier pod templates of StatefulSets, by ControllerRevision.
    var revisions: [PodID: PodTemplate] = [:]
    /// The requests that a VerticalPodAutoscaler recommends for a workload's next pod, summed over its containers.
    private var recommended: [WorkloadID: ResourceAmounts] = [:]
    /// The PodGroups whose pods are scheduled together but may stop one by one.
    private var independentPodGroups: Set<PodID> = []
    /// True if the cluster can resize pods in place, which is the default from Kubernetes 1.33.
    var resizesPods = true

    /// True if Evenkeel moves the only pod of a Deployment by a rollout restart instead of an eviction, where that is
    /// safe. The new pod then starts before the old pod stops.
    var startsFirst = false

    /// The workloads of all top-level controllers.
    var workloads: [Workload] {
        controllers.values.filter { top(of: $0.workload.id) == $0.workload.id }
            .map { $0.workload(startingFirst: startsFirst) }
            + replicaSetsByRollout.map { Workload(id: $0.key, parts: $0.value.values) }
    }

    /// The ReplicaSets that belong to a custom controller, such as an Argo Rollout, grouped by that controller.
    /// Evenkeel does not read the objects of such custom kinds.
    var replicaSetsByRollout: [WorkloadID: [WorkloadID: Workload]] {
        var parts: [WorkloadID: [WorkloadID: Workload]] = [:]
        for controller in controllers.values {
            guard let rollout = controller.parent, rollout.rollsOut else { continue }
            parts[rollout, default: [:]][controller.workload.id] = controller.workload
        }
        return parts
    }

    /// The controllers whose `ownerReferences` form a cycle.
    var cycles: [WorkloadID] {
        controllers.values.filter { $0.parent != nil }.map(\.workload.id).filter { top(of: $0) == $0 }
    }

    /// Follows the `ownerReferences` of a controller, and returns the top-level controller. For example, returns the
    /// Deployment of a ReplicaSet. Returns the controller itself if the references form a cycle.
    func top(of id: WorkloadID) -> WorkloadID {
        guard let above = controllers[id]?.parent else { return id }
        var seen: Set<WorkloadID> = [id]
        var current = above
        while let next = controllers[current]?.parent {
            if !seen.insert(current).inserted { return id }
            current = next
        }
        return current
    }

    mutating func put(_ group: PodGroup, gone: Bool) {
        if gone || group.stopsTogether {
            independentPodGroups.remove(group.id)
        } else {
            independentPodGroups.insert(group.id)
        }
    }

    mutating func merge(_ other: WorkloadControllerIndex) {
        controllers.merge(other.controllers) { $1 }
        revisions.merge(other.revisions) { $1 }
        independentPodGroups.formUnion(other.independentPodGroups)
        recommended.merge(other.recommended) { $1 }
    }

    mutating func put(_ recommendation: VPARecommendation) {
        if let requests = recommendation.requests { recommended[recommendation.workload] = requests }
    }

    /// True if a replacement pod may differ from the old pod, although both have the same template. The cause is a
    /// scheduling gate or a VerticalPodAutoscaler.
    var changesReplacements: Bool {
        !recommended.isEmpty || controllers.values.contains { $0.template?.isGated ?? false }
    }

    /// Predicts the replacement that the pod's controller would create.
    ///
    /// If no template is known, the replacement is assumed to equal the pod.
    func predictReplacement(_ pod: inout Pod, made: SharedContainerSpecs?) {
        guard let owner = pod.owner, !pod.isFinished, !pod.terminating else { return }
        let ownerID = WorkloadID(kind: owner.kind, namespace: pod.id.namespace, name: owner.name)
        guard let controller = controllers[ownerID] else { return }
        let own = pod.labels[StatefulSetRevisions.label] ?? ""
        let next = controller.revisions.revision(for: pod)
        if next.isEmpty || own.isEmpty || next == own {
            let changed = made.flatMap { mayBeResized($0) ? $0.footprint : nil }
            // Find the template from which the pod was created. If the pod has the StatefulSet's newest revision, that
            // is the controller's current template. Otherwise the template comes from the pod's ControllerRevision.
            let isNewest = controller.revisions.isNewest(own) || own.isEmpty || next.isEmpty
            let template = isNewest ? controller.template : revision(own, of: pod)
            pod.replacementSpec = template?.replacementOfSameRevision(pod, made: changed) ?? .same
        } else if let made {
            let template = controller.revisions.isNewest(next) ? controller.template : revision(next, of: pod)
            let earlier = revision(own, of: pod)
            pod.replacementSpec =
                template?.replacementOfNewRevision(pod, made: made.footprint, instead: earlier) ?? .same
        }
        if !recommended.isEmpty { applyRecommendation(&pod) }
    }

    /// Raises the requests of the predicted replacement pod to the VerticalPodAutoscaler's recommendation. Never lowers
    /// the requests, because the recommendation may omit some containers.
    private func applyRecommendation(_ pod: inout Pod) {
        guard let amount = pod.workload.flatMap({ recommended[$0] }) else { return }
        var next = pod.replacement
        next.requests = next.requests.maximum(amount)
        if next.requests != pod.replacement.requests { pod.replacementSpec = .other(next) }
    }

    /// True if the pod may have been resized in place. That requires support for in-place resize. Evenkeel assumes
    /// support if `resizesPods` is true, or if the pod's status reports its containers' resources.
    private func mayBeResized(_ made: SharedContainerSpecs) -> Bool {
        !made.areAsAdmitted && (resizesPods || !made.footprint.reported.isEmpty)
    }

    private func revision(_ name: String, of pod: Pod) -> PodTemplate? {
        revisions[PodID(namespace: pod.id.namespace, name: name)]
    }

    /// Sets the pod's top-level workload and its eviction risks. For example, a ReplicaSet's pod belongs to the
    /// Deployment.
    ///
    /// - Parameter origin: the pod's spec at the time of its creation.
    func resolveWorkload(_ pod: inout Pod, _ origin: PodSpecAtCreation) {
        if !pod.evictionRisks.isEmpty, !independentPodGroups.isEmpty {
            pod.evictionRisks.removeAll {
                if case .group(let group) = $0 { independentPodGroups.contains(group) } else { false }
            }
        }
        guard let owner = pod.owner else { return }
        if owner.recreatesPods, owner.kind != "DaemonSet" {
            let ownerID = WorkloadID(kind: owner.kind, namespace: pod.id.namespace, name: owner.name)
            if let risk = controllers[ownerID]?.evictionRisk(after: origin.failures) { pod.evictionRisks.append(risk) }
            if let left = controllers[ownerID]?.failuresLeft(after: origin.failures) { pod.failuresLeft = left }
        }
        guard owner.replacesAtOnce, let workload = pod.workload else { return }
        if controllers[workload] != nil {
            pod.workload = top(of: workload)
        } else if let hash = pod.labels["pod-template-hash"], owner.name.hasSuffix("-\(hash)") {
            let name = String(owner.name.dropLast(hash.count + 1))
            pod.workload = WorkloadID(kind: "Deployment", namespace: pod.id.namespace, name: name)
        }
        let starts = pod.workload.flatMap { controllers[$0]?.workload(startingFirst: startsFirst).startsFirst } ?? false
        pod.startsFirst = starts && pod.canOverlapWithReplacement
    }
}

extension Pod {
    /// True if the replacement pod can start on another node while this pod still runs. The two pods must not compete
    /// for a volume, a host port or a topology domain.
    fileprivate var canOverlapWithReplacement: Bool {
        !mountsVolumes && hostPorts.isEmpty && !isPinnedToNode
            && podAntiAffinity.allSatisfy { term in
                term.topologyKey == "kubernetes.io/hostname" || term.selector?.matches(labels) != true
            }
    }
}
