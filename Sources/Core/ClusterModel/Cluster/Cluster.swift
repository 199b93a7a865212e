/// Everything the planner and the runner know of a cluster at one moment.
package struct Cluster: Hashable, Sendable {
    /// Sorted by name.
    package private(set) var nodes: [Node]
    /// Sorted by namespace and name.
    package private(set) var pods: [Pod] { didSet { cachedTemplateRanges = SameTemplatePodIndexRanges() } }
    private(set) var cachedTemplateRanges = SameTemplatePodIndexRanges()
    package private(set) var workloads: [WorkloadID: Workload]
    /// Sorted by namespace and name.
    package private(set) var budgets: [DisruptionBudget]
    /// By claim.
    package private(set) var volumes: [ClaimID: Volume]
    /// How many volumes of a driver a node attaches at most, by node and driver: `Int.max` for any number, and no entry where
    /// the driver has not registered.
    package private(set) var volumeLimits: [String: [String: Int]]
    /// Labels of nodes by which volumes and their drivers know from where they can be reached.
    package var storageKeys: Set<String> = []
    /// By node, and by the names of ``Volume/room(of:for:)``: the storage for volumes that come and go with their pods. What such
    /// volumes take is part of it, so it stays the same while pods move.
    package var storageCapacity: [String: [String: Int64]] = [:]
    package private(set) var devices: DeviceInventory
    /// The labels of the namespaces by name.
    package private(set) var namespaces: [String: Labels]
    /// Nodes whose controller manager or scheduler leads at the moment, as far as it is known.
    package var leaders: Set<String>
    /// Kinds of objects that the source did not hold at all.
    package var missingKinds: Set<ObjectKind>
    /// As far as the source holds them.
    package var webhooks: [AdmissionWebhook] = []
    /// As far as the source holds them.
    package var quotas: [PodQuota] = []
    /// Workloads that the policy's default budget counts as one: by each, all of them in order. Most clusters have none.
    ///
    /// They have one pod each and are all there is behind a Service, such as a quorum of three StatefulSets, belong to one object of
    /// an operator, or their pods form groups.
    package var serviceGroups: [WorkloadID: [WorkloadID]] = [:]
    /// StatefulSets whose pods each lead a group of workers. They are partners of the workers' StatefulSets.
    package var groupLeaders: Set<WorkloadID> = []
    /// DaemonSets behind any Service.
    package var servedDaemonSets: Set<WorkloadID> = []
    /// DaemonSets that can be reached from outside of the cluster through a Service.
    package var exposedDaemonSets: Set<WorkloadID> = []
    /// What was odd in the source, sorted by its text.
    package private(set) var notes: [SnapshotWarning]
    /// The version the API server states; nil in a snapshot without it.
    package var serverVersion: Version?
    /// The oldest version that any API server behaves as (`--emulated-version`); nil where all behave as their own.
    package var emulatedVersion: Version?
    /// What each API server behaves as, by node, as far as their pods tell.
    package var effectiveServerVersions: [String: Version] = [:]
    /// The release of each member of etcd, by node, as far as their pods tell.
    package var memberVersions: [String: Version] = [:]
    /// Addresses and host names of machines that serve the API, as far as the cluster tells them.
    package var apiHosts: Set<String> = []
    /// Addresses and host names of the machines that keep the cluster's state, as far as its API servers name others than
    /// themselves.
    package var datastoreHosts: Set<String> = []
    /// What the cluster keeps its state in, whose members need a majority.
    package var datastore = etcd

    package static let etcd = "etcd"
    /// Of MicroK8s.
    package static let dqlite = "dqlite"
    /// What its people call things.
    package var wording = OrchestratorWording()
    package var upgradeCheckData = PreUpgradeClusterFacts()
    /// When a kubelet has reported last: the cluster was read a few minutes later at most. Nil where no node says so.
    package var lastReport: Instant?
    /// When all names were replaced, so that the snapshot could leave its site; nil where they are the cluster's own.
    package var anonymizedAt: Instant?
    /// Worked out before pods were left out; nil where all are there.
    var cachedNodeBoundServices: [NodeBoundService]?
    /// Likewise.
    var cachedExceededQuotas: [String: [QuotaUsage]]?
    /// Likewise.
    var cachedUnavailableComponents: [UnavailableComponent]?
    /// By workload: the HorizontalPodAutoscaler that sets how many pods it has.
    package var autoscalers: [WorkloadID: String] = [:]
    /// What hangs on the address of a machine, by that address: volumes that it serves, and Services that are reached there.
    package var dependents: [String: Set<String>] = [:]
    /// Worked out before budgets or pods were left out; nil where all are there.
    var hasMachineBudgets: Bool?

    package init(
        nodes: [Node],
        pods: [Pod] = [],
        workloads: [Workload] = [],
        budgets: [DisruptionBudget] = [],
        volumes: [Volume] = [],
        volumeLimits: [String: [String: Int]] = [:],
        devices: DeviceInventory = DeviceInventory(),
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
        cachedTemplateRanges = SameTemplatePodIndexRanges(self.pods)
    }

    /// A big cluster's pods come in order, and must not be there twice.
    private static func inOrder(_ pods: [Pod]) -> [Pod] {
        let isOrdered = pods.indices.dropFirst().allSatisfy { pods[$0 - 1].precedes(pods[$0]) }
        return isOrdered ? pods : pods.sorted { $0.id < $1.id }
    }

    /// Kinds of objects that a picture of a cluster is made of.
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

    /// Where the pod stands in `pods`.
    package func podIndex(of id: PodID) -> Int? { pods.sortedIndex(of: id) { $0.id } }

    /// The pods that are bound to `node`, finished ones too.
    package func pods(on node: String) -> [Pod] { pods.filter { $0.node == node } }

    /// What the claims of `pod` are bound to, and the volumes that it names itself; claims that the picture does not hold are
    /// left out.
    package func volumes(of pod: Pod) -> [Volume] {
        let claimed = pod.claims.compactMap { volumes[ClaimID(namespace: pod.id.namespace, name: $0)] }
        return pod.inlineVolumes.isEmpty ? claimed : claimed + pod.inlineVolumes
    }

    /// The budgets that select `pod`.
    package func budgets(of pod: Pod) -> [DisruptionBudget] { budgets.filter { $0.selects(pod) } }

    /// The budgets of a namespace, sorted by name.
    package func budgets(in namespace: String) -> [DisruptionBudget] { budgets.filter { $0.id.namespace == namespace } }

    /// The same cluster with these pods in place of its own.
    package func withPods(_ pods: [Pod]) -> Cluster {
        var other = self
        other.pods = Self.inOrder(pods)
        other.cachedTemplateRanges = SameTemplatePodIndexRanges(other.pods)
        return other
    }

    /// The same cluster without any budget, for whoever only asks for room.
    package var withoutBudgets: Cluster {
        var other = self
        other.hasMachineBudgets = guardsMachinesByBudgets
        other.budgets = []
        return other
    }

    /// How many pods a budget expects: the replicas of the workloads its pods belong to, and each pod whose workload
    /// has no such number, as the disruption controller counts.
    package func expectedPods(of budget: DisruptionBudget) -> Int {
        let selected = pods.filter { budget.selects($0) && !$0.isFinished }
        let counted = Set(selected.compactMap(\.workload)).compactMap { workloads[$0]?.replicas }
        let uncounted = selected.count { pod in pod.workload.flatMap { workloads[$0]?.replicas } == nil }
        return counted.reduce(uncounted, +)
    }
}

extension Cluster {
    /// Takes these amounts off what the nodes offer, by node.
    mutating func subtractAllocatable(_ amounts: [String: Resources]) {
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
    mutating func replace(_ devices: DeviceInventory) { self.devices = devices }
    mutating func replaceNamespace(_ name: String, labels: Labels) { namespaces[name] = labels }
    mutating func replace(_ workload: Workload) { workloads[workload.id] = workload }

    mutating func removeNode(_ name: String) { nodes.removeSorted(name) { $0.name } }
    mutating func removeBudget(_ id: BudgetID) { budgets.removeSorted(id) { $0.id } }
    mutating func removeWorkload(_ id: WorkloadID) { workloads[id] = nil }

    mutating func removeVolume(_ claim: ClaimID) { volumes[claim] = nil }
    mutating func removeNamespace(_ name: String) { namespaces[name] = nil }

    /// Takes the pod away unless another one has its name by now.
    mutating func removePod(_ id: PodID, uid: String) {
        if let index = podIndex(of: id), pods[index].uid == uid { pods.remove(at: index) }
    }
}

/// An array kept sorted by a key, looked up by bisection.
extension Array {
    /// - Parameter keyOf: a closure, as it reads the key in place; a key path copies the whole element for each look.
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
