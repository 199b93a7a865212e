/// One change of a cluster, as reported by a watch.
package enum ClusterChange: Hashable, Sendable {
    case node(Node)
    case nodeGone(String)
    case pod(Pod)
    case podGone(PodID, uid: String)
    case workload(Workload)
    case workloadGone(WorkloadID)
    case budget(DisruptionBudget)
    case budgetGone(BudgetID)
    case volume(Volume)
    case volumeGone(ClaimID)
    /// The new volume attach limits of a node, by CSI driver.
    case volumeLimits(node: String, [String: Int])
    case devices(DRADeviceInventory)
    case namespace(String, labels: Labels)
    case namespaceGone(String)
    /// The nodes that now run the leading controller manager or scheduler.
    case leaders(Set<String>)
    /// The API server on this node now behaves as this Kubernetes version, for example after an upgrade or a change of
    /// `--emulated-version`.
    case effectiveServerVersion(node: String, Version)
    /// The cluster now reports this version at `/version`.
    case serverVersion(Version)
    /// The complete new list of quotas, sorted by namespace and name.
    case quotas([PodResourceQuota])
}

extension Cluster {
    /// Updates the cluster with one change.
    package mutating func apply(_ change: ClusterChange) {
        switch change {
        case .node(let node): replace(node)
        case .nodeGone(let name): removeNode(name)
        case .pod(let pod): replace(pod)
        case .podGone(let id, let uid): removePod(id, uid: uid)
        case .workload(let workload): replace(workload)
        case .workloadGone(let id): removeWorkload(id)
        case .budget(let budget): replace(budget)
        case .budgetGone(let id): removeBudget(id)
        case .volume(let volume): replace(volume)
        case .volumeGone(let claim): removeVolume(claim)
        case .volumeLimits(let node, let limits): limitVolumes(on: node, limits)
        case .devices(let devices): replace(devices)
        case .namespace(let name, let labels): replaceNamespace(name, labels: labels)
        case .namespaceGone(let name): removeNamespace(name)
        case .leaders(let names): leaders = names.filter { node($0) != nil }
        case .effectiveServerVersion(let node, let version): setEffectiveServerVersion(version, on: node)
        case .serverVersion(let version): serverVersion = version
        case .quotas(let quotas): self.quotas = quotas
        }
    }
}
