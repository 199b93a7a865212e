import ClusterModel

/// The controllers, and what each of them belongs to.
struct ControllerIndex: Sendable {
    var controllers: [WorkloadID: WorkloadController] = [:]
    /// What StatefulSets made their pods from before, and do now.
    var revisions: [PodID: PodTemplate] = [:]
    /// What an autoscaler gives the next pod of a workload, all containers together.
    private var recommended: [WorkloadID: Resources] = [:]
    /// Whose pods stop one by one, though they were placed together.
    private var independentPodGroups: Set<PodID> = []
    /// The cluster is new enough to resize pods in place, as Kubernetes does from 1.33 on unless told otherwise.
    var resizesPods = true

    /// Single pods start elsewhere before they end here, where nothing speaks against it.
    var startsFirst = false

    /// The controllers at the top.
    var workloads: [Workload] {
        controllers.values.filter { top(of: $0.workload.id) == $0.workload.id }
            .map { $0.workload(startingFirst: startsFirst) }
            + replicaSetsByRollout.map { Workload(id: $0.key, parts: $0.value.values) }
    }

    /// What keeps the pods of objects that nobody reads, by those objects; see ``WorkloadID/rollsOut``.
    var replicaSetsByRollout: [WorkloadID: [WorkloadID: Workload]] {
        var parts: [WorkloadID: [WorkloadID: Workload]] = [:]
        for controller in controllers.values {
            guard let rollout = controller.parent, rollout.rollsOut else { continue }
            parts[rollout, default: [:]][controller.workload.id] = controller.workload
        }
        return parts
    }

    /// Controllers of which none is at the top because they own one another.
    var cycles: [WorkloadID] {
        controllers.values.filter { $0.parent != nil }.map(\.workload.id).filter { top(of: $0) == $0 }
    }

    /// What a controller belongs to in the end; itself where its owners own one another.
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

    mutating func merge(_ other: ControllerIndex) {
        controllers.merge(other.controllers) { $1 }
        revisions.merge(other.revisions) { $1 }
        independentPodGroups.formUnion(other.independentPodGroups)
        recommended.merge(other.recommended) { $1 }
    }

    mutating func put(_ recommendation: VPARecommendation) {
        if let requests = recommendation.requests { recommended[recommendation.workload] = requests }
    }

    /// Whether new pods differ from the present ones though the template is the same: a scheduling gate keeps them Pending, or an
    /// autoscaler gives them other requests.
    var changesReplacements: Bool {
        !recommended.isEmpty || controllers.values.contains { $0.template?.isGated ?? false }
    }

    /// Works out what the pod's controller makes in its place.
    ///
    /// Where nobody knows a template, the pod itself stands for its successor.
    func predictReplacement(_ pod: inout Pod, made: SharedContainerSpecs?) {
        guard let owner = pod.owner, !pod.isFinished, !pod.terminating else { return }
        let ownerID = WorkloadID(kind: owner.kind, namespace: pod.id.namespace, name: owner.name)
        guard let controller = controllers[ownerID] else { return }
        let own = pod.labels[StatefulSetRevisions.label] ?? ""
        let next = controller.revisions.revision(for: pod)
        if next.isEmpty || own.isEmpty || next == own {
            let changed = made.flatMap { mayBeResized($0) ? $0.footprint : nil }
            // Only the newest revision is the controller's own template.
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

    /// An autoscaler may leave containers out, so that the present amount is the least that the next pod has.
    private func applyRecommendation(_ pod: inout Pod) {
        guard let amount = pod.workload.flatMap({ recommended[$0] }) else { return }
        var next = pod.replacement
        next.requests = next.requests.maximum(amount)
        if next.requests != pod.replacement.requests { pod.replacementSpec = .other(next) }
    }

    /// A kubelet that can resize reports what it has given each container.
    private func mayBeResized(_ made: SharedContainerSpecs) -> Bool {
        !made.areAsAdmitted && (resizesPods || !made.footprint.reported.isEmpty)
    }

    private func revision(_ name: String, of pod: Pod) -> PodTemplate? {
        revisions[PodID(namespace: pod.id.namespace, name: name)]
    }

    /// Traces the pod's workload to the top: a ReplicaSet's pod belongs to the Deployment.
    ///
    /// - Parameter make: what the pod was made with.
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
    /// Another pod like this one can start while this one runs, on another node: nothing is claimed that both would need.
    fileprivate var canOverlapWithReplacement: Bool {
        !mountsVolumes && hostPorts.isEmpty && !isPinnedToNode
            && podAntiAffinity.allSatisfy { term in
                term.topologyKey == "kubernetes.io/hostname" || term.selector?.matches(labels) != true
            }
    }
}
