import ClusterModel

/// An index of all workload controllers and their `ownerReferences`. It finds each pod's workload, and predicts the
/// pod's replacement.
struct WorkloadControllerIndex: Sendable {
    var controllers: [WorkloadID: WorkloadController] = [:]
    /// The current and earlier pod templates of StatefulSets, by ControllerRevision.
    var revisions: [PodID: PodTemplate] = [:]
    var jobSets: [PodID: JobSet] = [:]
    /// The requests that a VerticalPodAutoscaler recommends for a workload's next pod, summed over its containers.
    private var vpaRecommendations: [WorkloadID: ResourceAmounts] = [:]
    /// The PodGroups whose pods are scheduled together but may stop one by one.
    private var independentPodGroups: Set<PodID> = []
    /// True if the cluster can resize pods in place, which is the default from Kubernetes 1.33.
    var resizesPods = true
    var startFirst = StartFirstPolicy()

    /// The workloads of all top-level controllers.
    var workloads: [Workload] {
        controllers.values.filter { topLevelController(of: $0.workload.id) == $0.workload.id }
            .map { $0.workload(under: startFirst) }
            + replicaSetsByRollout.map { Workload(id: $0.key, parts: $0.value.values) }
    }

    /// The ReplicaSets that belong to a custom controller, such as an Argo Rollout, grouped by that controller.
    /// Evenkeel does not read the objects of such custom kinds.
    var replicaSetsByRollout: [WorkloadID: [WorkloadID: Workload]] {
        var parts: [WorkloadID: [WorkloadID: Workload]] = [:]
        for controller in controllers.values {
            guard let rollout = controller.parent, rollout.usesReplicaSets else { continue }
            parts[rollout, default: [:]][controller.workload.id] = controller.workload
        }
        return parts
    }

    /// The controllers whose `ownerReferences` form a cycle.
    var controllersInCycles: [WorkloadID] {
        controllers.values.filter { $0.parent != nil }.map(\.workload.id).filter { topLevelController(of: $0) == $0 }
    }

    /// Follows `ownerReferences`, for example from a ReplicaSet to its Deployment. In a cycle, returns the controller
    /// itself.
    func topLevelController(of id: WorkloadID) -> WorkloadID {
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
        jobSets.merge(other.jobSets) { $1 }
        revisions.merge(other.revisions) { $1 }
        independentPodGroups.formUnion(other.independentPodGroups)
        vpaRecommendations.merge(other.vpaRecommendations) { $1 }
    }

    mutating func put(_ recommendation: VPARecommendation) {
        if let requests = recommendation.requests { vpaRecommendations[recommendation.workload] = requests }
    }

    /// True if a scheduling gate or a VerticalPodAutoscaler can make a replacement pod differ from the old pod.
    var mayChangeReplacements: Bool {
        !vpaRecommendations.isEmpty || controllers.values.contains { $0.template?.isGated ?? false }
    }

    /// Predicts the replacement that the pod's controller would create.
    ///
    /// If no template is known, the replacement is assumed to equal the pod.
    func predictReplacement(_ pod: inout Pod, containersAtCreation: ContainerSpecsSharedByReplicas?) {
        guard let owner = pod.owner, !pod.isFinished, !pod.terminating else { return }
        let ownerID = WorkloadID(kind: owner.kind, namespace: pod.id.namespace, name: owner.name)
        guard let controller = controllers[ownerID] else { return }
        let own = pod.labels[StatefulSetRevisions.label] ?? ""
        let next = controller.revisions.revision(for: pod)
        if next.isEmpty || own.isEmpty || next == own {
            // Find the pod's template: the StatefulSet's current one, or an older one in a ControllerRevision.
            let isNewest = controller.revisions.isNewest(own) || own.isEmpty || next.isEmpty
            let template = isNewest ? controller.template : revision(own, of: pod)
            pod.replacementSpec =
                template?.replacementOfSameRevision(
                    pod,
                    containers: containersAtCreation?.resourceSpec,
                    mayBeResized: containersAtCreation.map(mayBeResized) ?? false
                ) ?? .same
        } else if let containersAtCreation {
            let template = controller.revisions.isNewest(next) ? controller.template : revision(next, of: pod)
            let earlier = revision(own, of: pod)
            pod.replacementSpec =
                template?.replacementOfNewRevision(
                    pod,
                    resourcesAtCreation: containersAtCreation.resourceSpec,
                    instead: earlier
                ) ?? .same
        }
        if !vpaRecommendations.isEmpty { applyRecommendation(&pod) }
    }

    /// Raises the requests of the predicted replacement pod to the VerticalPodAutoscaler's recommendation. Never lowers
    /// the requests, because the recommendation might omit some containers.
    private func applyRecommendation(_ pod: inout Pod) {
        guard let amount = pod.workload.flatMap({ vpaRecommendations[$0] }) else { return }
        var next = pod.replacement
        next.requests = next.requests.maximum(amount)
        if next.requests != pod.replacement.requests { pod.replacementSpec = .other(next) }
    }

    /// True if the pod might have been resized in place. Resources in the pod's status show that the cluster supports
    /// resizing.
    private func mayBeResized(_ containersAtCreation: ContainerSpecsSharedByReplicas) -> Bool {
        !containersAtCreation.areAsAdmitted
            && (resizesPods || !containersAtCreation.resourceSpec.reportedResources.isEmpty)
    }

    private func revision(_ name: String, of pod: Pod) -> PodTemplate? {
        revisions[PodID(namespace: pod.id.namespace, name: name)]
    }

    /// Sets the pod's top-level workload, such as its Deployment, and its eviction risks.
    func resolveWorkload(_ pod: inout Pod, _ origin: PartiallyParsedPodSpec) {
        if !pod.evictionRisks.isEmpty, !independentPodGroups.isEmpty {
            pod.evictionRisks.removeAll {
                if case .group(let group) = $0 { independentPodGroups.contains(group) } else { false }
            }
        }
        guard let owner = pod.owner else { return }
        if owner.recreatesPods, owner.kind != "DaemonSet" {
            let ownerID = WorkloadID(kind: owner.kind, namespace: pod.id.namespace, name: owner.name)
            if let risk = controllers[ownerID]?.evictionRisk(after: origin.indexFailureCount) {
                pod.evictionRisks.append(risk)
            }
            if let left = controllers[ownerID]?.failuresLeft(after: origin.indexFailureCount) {
                pod.failuresLeft = left
            }
        }
        guard owner.replacesAtOnce, let workload = pod.workload else { return }
        if controllers[workload] != nil {
            pod.workload = topLevelController(of: workload)
        } else if let hash = pod.labels["pod-template-hash"], owner.name.hasSuffix("-\(hash)") {
            let name = String(owner.name.dropLast(hash.count + 1))
            pod.workload = WorkloadID(kind: "Deployment", namespace: pod.id.namespace, name: name)
        }
        if let controller = pod.workload.flatMap({ controllers[$0] }) { decideStartFirst(of: &pod, controller) }
    }

    private func decideStartFirst(of pod: inout Pod, _ controller: WorkloadController) {
        guard !pod.startsFirst, controller.workload(under: startFirst).startsFirst, pod.canOverlapWithReplacement else {
            return
        }
        let isByDefault = startFirst.mode == .automatic && !controller.workload.startsFirst
        // Two pods might write to a directory that the nodes share. And the old pod counts in a topology spread, so it
        // might keep its replacement from the only zone that has room.
        let isRisky =
            pod.hostFolder != nil || pod.topologySpread.contains { $0.topologyKey != "kubernetes.io/hostname" }
        if isByDefault, isRisky { return }
        (pod.startsFirst, pod.startsFirstByDefault) = (true, isByDefault)
    }
}
