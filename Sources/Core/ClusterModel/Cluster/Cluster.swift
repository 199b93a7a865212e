/// The state of a cluster at one moment: everything that planning and execution need.
package struct Cluster: Hashable, Sendable {
    /// The cluster's nodes, sorted by name.
    package private(set) var nodes: [Node]
    /// The cluster's pods, sorted by namespace and name.
    package private(set) var pods: [Pod] { didSet { cachedTemplateRanges = PodsGroupedByTemplate() } }
    private(set) var cachedTemplateRanges = PodsGroupedByTemplate()
    package private(set) var workloads: [WorkloadID: Workload]
    /// The cluster's PDBs, sorted by namespace and name.
    package private(set) var budgets: [DisruptionBudget]
    package private(set) var volumes: [ClaimID: Volume]
    /// The volume attach limits, by node and CSI driver. `Int.max` means no limit. A driver that has not registered has
    /// no entry.
    package private(set) var volumeLimits: [String: [String: Int]]
    /// The node labels that volumes and CSI drivers use as topology keys.
    package var storageTopologyKeys: Set<String> = []
    /// The storage capacity for ephemeral volumes, by node and resource name. Includes the capacity in use, so it stays
    /// constant while pods move.
    package var storageCapacity: [String: [String: Int64]] = [:]
    package private(set) var devices: DRADeviceInventory
    /// The labels of the namespaces by name.
    package private(set) var namespaces: [String: Labels]
    /// The nodes that run the leading controller manager or scheduler, and the `roleHolders`, if known.
    package var leaders: Set<String>
    /// The kinds of objects that the snapshot does not contain at all.
    package var missingKinds: Set<ObjectKind>
    /// The admission webhooks with `failurePolicy: Fail`. Empty if the snapshot contains none.
    package var webhooks: [AdmissionWebhook] = []
    /// The ResourceQuotas that limit pods. Empty if the snapshot contains none.
    package var quotas: [PodResourceQuota] = []
    /// Maps a workload to all workloads of the same application, sorted. Without a PDB, they share one eviction limit.
    ///
    /// Examples: single-pod workloads behind one Service, the workloads of one custom resource, or a LeaderWorkerSet.
    package var serviceGroups: [WorkloadID: [WorkloadID]] = [:]
    /// The leader StatefulSets of LeaderWorkerSets. In `serviceGroups`, a leader and its worker StatefulSets form one
    /// group.
    package var leaderStatefulSets: Set<WorkloadID> = []
    /// DaemonSets whose pods are selected by a Service.
    package var daemonSetsWithService: Set<WorkloadID> = []
    /// DaemonSets that can be reached from outside of the cluster through a Service.
    package var exposedDaemonSets: Set<WorkloadID> = []
    /// Warnings from reading the snapshot, sorted by text.
    package private(set) var notes: [SnapshotWarning]
    /// The Kubernetes version that the API server reports. Nil if the snapshot does not contain it.
    package var serverVersion: Version?
    /// The oldest `--emulated-version` of any API server. Nil if no API server sets it.
    package var emulatedVersion: Version?
    /// The version that each node's API server behaves as, read from its pod. `--emulated-version` takes precedence.
    package var effectiveServerVersions: [String: Version] = [:]
    /// The version of each etcd member, by node, as read from its pod.
    package var etcdVersions: [String: Version] = [:]
    /// The known addresses and host names of the API servers.
    package var apiHosts: Set<String> = []
    /// See `ClusterBackend.onlyAPIHost`. Nil for a snapshot.
    package var connectedHost: String?
    /// The addresses and host names of external datastore servers, such as etcd, that the API servers are configured to
    /// use.
    package var datastoreHosts: Set<String> = []
    /// The name of the cluster's datastore, whose members need a quorum.
    package var datastore = etcd

    package static let etcd = "etcd"
    /// A second etcd that stores only events, as with kops.
    package static let eventsEtcd = "events etcd"
    /// The datastore of MicroK8s.
    package static let dqlite = "dqlite"
    /// The words that this orchestrator uses for nodes, pods and other objects.
    package var wording = PlatformSpecificTerminology()
    package var upgradeCheckData = PreUpgradeClusterFacts()
    /// The latest kubelet heartbeat of any node. The snapshot was taken at most a few minutes later.
    package var lastHeartbeat: Instant?
    /// How long pods have taken to start, and will take to stop. Only time estimates use it.
    package var podTimings = PodTimings()
    /// The time when the snapshot was anonymized. Nil if it has the real names.
    package var anonymizedAt: Instant?
    /// A reduced copy of the cluster has too few pods to compute `allNodeBoundServices`. So it stores the full
    /// cluster's value here.
    var cachedNodeBoundServices: [DaemonSetLikeWorkload]?
    /// The full cluster's `exceededQuotas`. Set only in a reduced copy, which lacks the pods to compute it.
    var cachedExceededQuotas: [String: [QuotaUsage]]?
    /// The full cluster's `unavailableComponents`. Set only in a reduced copy, which lacks the pods to compute it.
    var cachedUnavailableComponents: [UnhealthyDrainCriticalController]?
    /// The name of each workload's HorizontalPodAutoscaler.
    package var autoscalers: [WorkloadID: String] = [:]
    /// What other workloads need, such as DNS, a registry or a file server, and who uses it.
    package var sharedServices = SharedServices()
    /// The volumes and Services that refer to each node address or host name.
    package var dependentsByAddress: [String: Set<String>] = [:]
    /// The data owners whose health a run can read. Empty for a snapshot.
    package var ownersWithReadableHealth: Set<DataOwner> = []
    /// The bad words that data owners show now. Empty for a snapshot.
    package var badHealth: [DataOwner: [HealthCell]] = [:]
    /// Maps a workload to all workloads with data of its owner, sorted, if no single PDB limits them together.
    /// One of their pods leaves at a time.
    package var dataSystems: [WorkloadID: [WorkloadID]] = [:]
    /// For a pod with a role of its own among the replicas of its workload: the Service that selects only this pod.
    package var servicesOfOnePod: [PodID: ServiceOfOnePod] = [:]
    /// By Lease: the node that holds it for a role, such as announcing a floating address.
    package var roleHolders: [String: String] = [:]
    /// The Leases of controllers outside the control plane that end in a short outage of the API.
    package var otherShortLeases: Set<String> = []
    /// Empty for a snapshot, and without the right to create pods. Evenkeel's copies of admission rules decide then.
    package var podAdmission = PodAdmission()
    /// True if the settings have a gate before each wave. Evenkeel assumes that it waits until data is in sync.
    package var hasGateBeforeWaves = false
    /// KubeVirt's VirtualMachineInstances. Empty if they were not read.
    package var virtualMachines: [PodID: VirtualMachine] = [:]
    package var nodePolicies: Set<NodePolicy> = []
    /// Sorted by name.
    package var releasedVolumes: [ReleasedVolume] = []

    package init(
        nodes: [Node],
        pods: [Pod] = [],
        workloads: [Workload] = [],
        budgets: [DisruptionBudget] = [],
        volumes: [Volume] = [],
        volumeLimits: [String: [String: Int]] = [:],
        devices: DRADeviceInventory = DRADeviceInventory(),
        namespaces: [String: Labels] = [:],
        leaders: Set<String> = [],
        missingKinds: Set<ObjectKind> = [],
        notes: [SnapshotWarning] = [],
        serverVersion: Version? = nil
    ) {
        self.nodes = nodes.sorted { $0.name < $1.name }
        self.pods = Self.inOrder(pods)
        self.workloads = Dictionary(workloads.map { ($0.id, $0) }, uniquingKeysWith: { _, last in last })
        self.budgets = budgets.sorted { $0.id < $1.id }
        self.volumes = Dictionary(volumes.map { ($0.claim, $0) }, uniquingKeysWith: { _, last in last })
        self.volumeLimits = volumeLimits
        self.devices = devices
        self.namespaces = namespaces
        self.leaders = leaders
        self.missingKinds = missingKinds
        self.notes = notes.map { ($0, $0.message.description) }.sorted { $0.1 < $1.1 }.map(\.0)
        self.serverVersion = serverVersion
        cachedTemplateRanges = PodsGroupedByTemplate(self.pods)
    }

    /// Sorts the pods only if needed. A large cluster's pods arrive sorted, and a copy would double the memory.
    private static func inOrder(_ pods: [Pod]) -> [Pod] {
        let isOrdered = pods.indices.dropFirst().allSatisfy { pods[$0 - 1].precedes(pods[$0]) }
        return isOrdered ? pods : pods.sorted { $0.id < $1.id }
    }

    /// The kinds of objects in a snapshot.
    package enum ObjectKind: String, Hashable, Sendable, CaseIterable {
        case nodes
        case pods
        case workloads
        case budgets
        case volumes
        case volumeLimits = "volume limits"
        case namespaces
    }

    package func node(_ name: String) -> Node? { nodes.sortedIndex(of: name) { $0.name }.map { nodes[$0] } }

    package func pod(_ id: PodID) -> Pod? { podIndex(of: id).map { pods[$0] } }

    package func budget(_ id: BudgetID) -> DisruptionBudget? {
        budgets.sortedIndex(of: id) { $0.id }.map { budgets[$0] }
    }

    /// The index of the pod in `pods`.
    package func podIndex(of id: PodID) -> Int? { pods.sortedIndex(of: id) { $0.id } }

    /// The pods that are bound to `node`, finished ones too.
    package func pods(on node: String) -> [Pod] { pods.filter { $0.node == node } }

    /// The pod's claimed volumes and inline volumes. Claims that are missing from the snapshot are omitted.
    package func volumes(of pod: Pod) -> [Volume] {
        let claimed = pod.claims.compactMap { volumes[ClaimID(namespace: pod.id.namespace, name: $0)] }
        return pod.inlineVolumes.isEmpty ? claimed : claimed + pod.inlineVolumes
    }

    /// The PDBs that select `pod`.
    package func budgets(of pod: Pod) -> [DisruptionBudget] { budgets.filter { $0.selects(pod) } }

    /// The PDBs of a namespace, sorted by name.
    package func budgets(in namespace: String) -> [DisruptionBudget] { budgets.filter { $0.id.namespace == namespace } }

    /// The same cluster with these pods in place of its own.
    package func withPods(_ pods: [Pod]) -> Cluster {
        var other = self
        other.pods = Self.inOrder(pods)
        other.cachedTemplateRanges = PodsGroupedByTemplate(other.pods)
        return other
    }

    /// A copy without PDBs, for checks of capacity only.
    package var withoutBudgets: Cluster {
        var other = self
        other.budgets = []
        return other
    }

    /// Computes a PDB's `expectedPods` as the disruption controller does: it sums the workloads' desired replicas. If a
    /// workload has no replica count, its selected pods are counted instead.
    package func expectedPods(of budget: DisruptionBudget) -> Int {
        let selected = pods.filter { budget.selects($0) && !$0.isFinished }
        let counted = Set(selected.compactMap(\.workload)).compactMap { workloads[$0]?.replicas }
        let uncounted = selected.count { pod in pod.workload.flatMap { workloads[$0]?.replicas } == nil }
        return counted.reduce(uncounted, +)
    }
}

extension Cluster {
    /// Subtracts these amounts, keyed by node name, from the nodes' allocatable resources.
    mutating func subtractAllocatable(_ amounts: [String: ResourceAmounts]) {
        for index in nodes.indices {
            if let amount = amounts[nodes[index].name] { nodes[index].allocatable -= amount }
        }
    }

    mutating func replace(_ node: Node) { nodes.insertSorted(node) { $0.name } }
    mutating func replace(_ pod: Pod) { pods.insertSorted(pod) { $0.id } }
    mutating func replace(_ budget: DisruptionBudget) { budgets.insertSorted(budget) { $0.id } }
    mutating func replace(_ volume: Volume) { volumes[volume.claim] = volume }
    mutating func limitVolumes(on node: String, _ limits: [String: Int]) {
        volumeLimits[node] = limits.isEmpty ? nil : limits
    }
    mutating func replace(_ devices: DRADeviceInventory) { self.devices = devices }
    mutating func replaceNamespace(_ name: String, labels: Labels) { namespaces[name] = labels }
    mutating func replace(_ workload: Workload) { workloads[workload.id] = workload }

    mutating func removeNode(_ name: String) { nodes.removeSorted(name) { $0.name } }
    mutating func removeBudget(_ id: BudgetID) { budgets.removeSorted(id) { $0.id } }
    mutating func removeWorkload(_ id: WorkloadID) { workloads[id] = nil }

    mutating func removeVolume(_ claim: ClaimID) { volumes[claim] = nil }
    mutating func removeNamespace(_ name: String) { namespaces[name] = nil }

    /// Removes the pod with this name and UID. A newer pod with the same name but another UID is kept.
    mutating func removePod(_ id: PodID, uid: String) {
        if let index = podIndex(of: id), pods[index].uid == uid { pods.remove(at: index) }
    }
}

/// Binary search in an array that is sorted by a key.
extension Array {
    /// Finds by binary search where `key` belongs. `keyOf` is a closure, because a key path would copy the whole
    /// element on each access.
    @inline(__always)
    fileprivate func insertionIndex<Key: Comparable>(of key: Key, by keyOf: (Element) -> Key) -> Int {
        var low = startIndex
        var high = endIndex
        while low < high {
            let middle = low + (high - low) / 2
            if keyOf(self[middle]) < key { low = middle + 1 } else { high = middle }
        }
        return low
    }

    @inline(__always)
    fileprivate func sortedIndex<Key: Comparable>(of key: Key, by keyOf: (Element) -> Key) -> Int? {
        let index = insertionIndex(of: key, by: keyOf)
        return index < endIndex && keyOf(self[index]) == key ? index : nil
    }

    @inline(__always)
    fileprivate mutating func insertSorted<Key: Comparable>(_ element: Element, by keyOf: (Element) -> Key) {
        let key = keyOf(element)
        let index = insertionIndex(of: key, by: keyOf)
        if index < endIndex, keyOf(self[index]) == key {
            self[index] = element
        } else {
            insert(element, at: index)
        }
    }

    @inline(__always)
    fileprivate mutating func removeSorted<Key: Comparable>(_ key: Key, by keyOf: (Element) -> Key) {
        if let index = sortedIndex(of: key, by: keyOf) { remove(at: index) }
    }
}
