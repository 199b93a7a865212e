extension Cluster {
    /// Returns a smaller copy of the cluster that gives the same safety results for a drain of these nodes.
    ///
    /// Unrelated pods are removed, and their requests are subtracted from their nodes' allocatable resources.
    package func relevantPart(forDraining drainedNodes: Set<String>) -> Cluster {
        let dependencies = DrainRelevantPodFilter(to: drainedNodes, in: self)
        let areRelevant = mapByTemplate(dependencies.isRelevant)
        var taken: [String: ResourceAmounts] = [:]
        var kept: [Pod] = []
        for index in pods.indices {
            guard !areRelevant[index], let node = pods[index].node, !drainedNodes.contains(node),
                !pods[index].hasDifferentReplacement, devices.claims[pods[index].id] == nil
            else {
                kept.append(pods[index])
                continue
            }
            if !pods[index].isFinished { taken[node, default: .zero] += pods[index].requests }
        }
        var other = withPods(kept)
        other.subtractAllocatable(taken)
        other.cachedNodeBoundServices = allNodeBoundServices
        other.cachedExceededQuotas = exceededQuotas
        other.cachedUnavailableComponents = unavailableComponents
        return other
    }
}

/// Some pods on nodes that are not drained still affect a drain, for example through a shared PDB. This filter finds
/// those pods.
private struct DrainRelevantPodFilter {
    /// The data of one namespace that matters for a drain: the pods to evict, their PDBs, and related label selectors.
    private struct NamespaceRules {
        /// The pods to evict. Of several pods with the same pod template, only one needs to be listed.
        var evicted: [Pod] = []
        /// The PDBs that select a pod to evict.
        var budgets: [DisruptionBudget] = []
        /// Selectors for other pods that matter for the drain. They come from topology spread constraints, or select
        /// the pods that an operator can fail over to.
        var selectors: [LabelSelector] = []
        var terms: Set<PodAffinityTerm> = []
    }

    private let namespaces: [String: Labels]
    private let serviceGroups: [WorkloadID: [WorkloadID]]
    private var rulesByNamespace: [String: NamespaceRules] = [:]
    private var workloads: Set<WorkloadID> = []
    /// Affinity terms that have a `namespaceSelector`.
    private var crossNamespaceTerms: Set<PodAffinityTerm> = []
    private var bindPorts = false
    private var haveVolumes = false
    private let haveDevices: Bool
    /// The webhooks that affect a drain.
    private let webhooks: [AdmissionWebhook]

    init(to nodes: Set<String>, in cluster: Cluster) {
        namespaces = cluster.namespaces
        serviceGroups = cluster.serviceGroups
        haveDevices = !cluster.devices.capacity.isEmpty
        webhooks = cluster.webhooks.filter { !$0.scope.isEmpty }
        for index in cluster.pods.indices {
            guard let node = cluster.pods[index].node, nodes.contains(node) else { continue }
            let pod = cluster.pods[index].replacement
            if pod.drainBehavior == .stays || isKnown(pod) { continue }
            addDependencies(pod)
        }
        for budget in cluster.budgets {
            guard rulesByNamespace[budget.id.namespace]?.evicted.contains(where: budget.selects) == true else {
                continue
            }
            rulesByNamespace[budget.id.namespace]?.budgets.append(budget)
            if let peers = budget.managingOperator?.failoverPeers {
                rulesByNamespace[budget.id.namespace]?.selectors.append(peers)
            }
        }
    }

    private func isKnown(_ pod: Pod) -> Bool {
        rulesByNamespace[pod.id.namespace]?.evicted.last?.sharesTemplate(with: pod) == true
    }

    private mutating func addDependencies(_ pod: Pod) {
        rulesByNamespace[pod.id.namespace, default: NamespaceRules()].evicted.append(pod)
        rulesByNamespace[pod.id.namespace]?.selectors += pod.topologySpread.compactMap(\.selector)
        for term in pod.podAffinity + pod.podAntiAffinity {
            if term.namespaceSelector != nil { crossNamespaceTerms.insert(term) }
            for namespace in term.namespaces {
                rulesByNamespace[namespace, default: NamespaceRules()].terms.insert(term)
            }
        }
        if let workload = pod.workload {
            workloads.insert(workload)
            if let partners = serviceGroups[workload] { workloads.formUnion(partners) }
        }
        bindPorts = bindPorts || !pod.hostPorts.isEmpty
        haveVolumes = haveVolumes || pod.mountsVolumes
    }

    /// True if the pod affects the planned evictions, for example by sharing a PDB with an evicted pod. Pods of the
    /// same template get the same result.
    func isRelevant(_ pod: Pod) -> Bool {
        if pod.revealsNodeRoleOrMaintenance || pod.workload.map(workloads.contains) == true { return true }
        if pod.startProblem?.isImagePull == true { return true }
        if bindPorts && !pod.hostPorts.isEmpty || haveVolumes && pod.mountsVolumes { return true }
        // Keep pods that request devices, such as GPUs. Dropping a pod means subtracting its requests from
        // `allocatable`. But a device is missing there if a driver reports it, not the kubelet.
        if haveDevices, !pod.requests.extended.isEmpty { return true }
        if webhooks.contains(where: { $0.isServed(by: pod) }) { return true }
        if let rules = rulesByNamespace[pod.id.namespace] {
            if rules.budgets.contains(where: { $0.selects(pod) }) { return true }
            if rules.selectors.contains(where: { $0.matches(pod.labels) }) { return true }
            if rules.terms.contains(where: { $0.selects(pod, namespaces: namespaces) }) { return true }
        }
        return crossNamespaceTerms.contains { $0.selects(pod, namespaces: namespaces) }
            || pod.podAntiAffinity.contains(where: selectsEvictedPod)
    }

    private func selectsEvictedPod(_ term: PodAffinityTerm) -> Bool {
        let candidates = term.namespaceSelector == nil ? term.namespaces : Array(rulesByNamespace.keys)
        return candidates.contains { namespace in
            rulesByNamespace[namespace]?.evicted.contains { term.selects($0, namespaces: namespaces) } == true
        }
    }
}
