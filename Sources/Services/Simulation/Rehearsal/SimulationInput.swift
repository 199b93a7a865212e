package import ClusterModel
import PlanModel

/// The immutable data of a simulated cluster, with nodes, pods and workloads identified by index.
package struct SimulationInput: Sendable {
    package let cluster: Cluster
    package let isControlPlane: [Bool]
    /// The zone index of each node. Indexed by node.
    package let zones: [Int]
    package let zoneCount: Int
    /// Each node's capacity for evictable pods: its allocatable resources minus the requests of pods that never leave.
    private(set) var capacity: [[Double]]
    /// The pods that a drain evicts.
    package private(set) var pods: [Pod] = []
    /// The requests of each pod. Indexed by pod, like `initialNode` and `workload`.
    package private(set) var requests: [[Double]] = []
    package private(set) var initialNode: [Int] = []
    package private(set) var workload: [Int] = []
    /// The index in `budgets` of each pod's PDB, or nil if it has none. Indexed by pod.
    private(set) var budgetIndex: [Int?] = []
    /// The PDBs, in the same order as in `cluster`.
    private(set) var budgets: [SimulatedDisruptionBudget] = []
    /// For each pod: the entry of `allowedNodeMasks` that says on which nodes it may run.
    private(set) var maskIndex: [Int] = []
    /// For each distinct set of pod constraints (node selector, tolerations and so on): which nodes satisfy it. Ignores
    /// capacity and other pods.
    private(set) var allowedNodeMasks: [[Bool]] = []
    private(set) var neighbours = InterPodConstraintIndex()
    /// The number of pods of each workload. Indexed by workload.
    package private(set) var replicas: [Int] = []
    /// The `NAMESPACE/NAME` of each workload. Indexed by workload.
    package private(set) var workloadNames: [String] = []
    /// For each node: the single-pod workloads that cannot leave it, and so are down whenever it is down.
    private(set) var nodeBoundWorkloads: [Int: [Int]] = [:]
    /// By pod: the workload that stands for the Service that selects only this pod.
    private(set) var serviceOfPod: [Int: Int] = [:]

    private let restartingMachines: Set<PodID>
    private let resources: [String]
    private let nodeNumbers: [String: Int]

    package init(_ present: Cluster) {
        // Invent UIDs if the snapshot has none, because a run identifies pods by UID.
        let cluster = present.withPods(
            present.pods.map { pod in
                var pod = pod
                if pod.uid.isEmpty { pod.uid = "\(pod.id)" }
                return pod
            }
        )
        self.cluster = cluster
        restartingMachines = cluster.vmPodsRestartedOnEviction
        let controlPlane = cluster.controlPlane
        isControlPlane = cluster.nodes.map { controlPlane.contains($0.name) }
        let names = Set(cluster.nodes.map { $0.zone ?? "" }).sorted()
        zones = cluster.nodes.map { names.firstIndex(of: $0.zone ?? "") ?? 0 }
        zoneCount = names.count
        resources = Set(cluster.nodes.flatMap(\.allocatable.extended.keys)).sorted()
        nodeNumbers = Dictionary(zip(cluster.nodes.map(\.name), 0...), uniquingKeysWith: { first, _ in first })
        let resources = resources
        capacity = cluster.nodes.map { Self.amounts($0.allocatable, resources) }
        var workloads: [String: Int] = [:]
        var masksByRules: [PodPlacementConstraints: Int] = [:]
        let images = ImagePlatformDetector(cluster)
        // Count all pods that each PDB selects. This includes DaemonSet pods, although they are never evicted.
        var selected = Array(repeating: 0, count: cluster.budgets.count)
        let budgetsOfPods = Self.budgets(in: cluster)
        let systems = Self.systems(in: cluster, budgetsOfPods)
        let budgetsAndTemplates = zip(budgetsOfPods, cluster.templateNumbers)
        for (pod, (selecting, row)) in zip(cluster.pods, budgetsAndTemplates) where !pod.isFinished {
            guard let node = pod.node.flatMap({ nodeNumbers[$0] }) else { continue }
            for budget in selecting { selected[budget] += 1 }
            let needs = Self.amounts(pod.requests, resources)
            neighbours.add(
                pod.drainBehavior == .stays ? .staying(pod, node: node) : .moving(pods.count),
                pod,
                group: row
            )
            if pod.drainBehavior == .stays {
                for column in needs.indices { capacity[node][column] -= needs[column] }
                continue
            }
            let system = selecting.first.flatMap { systems[$0] }
            let name = system.map { "PDB \($0)" } ?? pod.workload.map { "\($0)" } ?? "\(pod.id)"
            let number = workloads[name] ?? replicas.count
            if number == replicas.count { addWorkload(of: pod, named: system) }
            workloads[name] = number
            replicas[number] += 1
            let rules = PodPlacementConstraints(of: pod, needing: images.requirements(of: pod), in: cluster)
            if masksByRules[rules] == nil {
                masksByRules[rules] = allowedNodeMasks.count
                allowedNodeMasks.append(cluster.nodes.map(rules.admit))
            }
            pods.append(pod)
            self.requests.append(needs)
            initialNode.append(node)
            workload.append(number)
            budgetIndex.append(selecting.first)
            self.maskIndex.append(masksByRules[rules] ?? 0)
        }
        neighbours.findRelatedGroups(namespaces: cluster.namespaces)
        budgets = zip(cluster.budgets, selected).map { SimulatedDisruptionBudget($0, podCount: $1) }
        for service in cluster.singleNodeServices { add(service) }
        for index in pods.indices {
            guard let service = cluster.servicesOfOnePod[pods[index].id], service.workloadSize > 1 else { continue }
            serviceOfPod[index] = replicas.count
            workloadNames.append("\(service.id)")
            replicas.append(1)
        }
    }

    /// Counts a single pod as down with its node if a waiver of `image-unavailable` keeps it there.
    mutating func keepPodsOnNodes(by waivers: [Waiver]) {
        let subjects = Set(waivers.filter { $0.rule == .imageUnavailable }.map(\.subject))
        if subjects.isEmpty { return }
        for index in pods.indices where replicas[workload[index]] == 1 {
            if subjects.isDisjoint(with: pods[index].waiverSubjects) { continue }
            nodeBoundWorkloads[initialNode[index], default: []].append(workload[index])
        }
    }

    /// Returns the indices of the PDBs that select each pod of the cluster.
    private static func budgets(in cluster: Cluster) -> [[Int]] {
        let budgets = cluster.budgets
        return cluster.mapByTemplate { pod in budgets.indices.filter { budgets[$0].selects(pod) } }
    }

    /// Finds the PDBs that an operator has made for single-pod workloads. Together, these count as one workload.
    ///
    /// - Returns: the name of each PDB, by its index.
    private static func systems(in cluster: Cluster, _ budgetsOfPods: [[Int]]) -> [Int: String] {
        var members: [Int: Set<WorkloadID>] = [:]
        for (pod, budgets) in zip(cluster.pods, budgetsOfPods) {
            guard let budget = budgets.first, cluster.budgets[budget].owner?.isInstaller == false else { continue }
            if let workload = pod.workload { members[budget, default: []].insert(workload) }
        }
        return members.reduce(into: [:]) { systems, entry in
            let budget = cluster.budgets[entry.key]
            if cluster.formQuorum(entry.value, under: budget) { systems[entry.key] = "\(budget.id)" }
        }
    }

    package func node(_ name: String) -> Int? { nodeNumbers[name] }

    /// Returns how many pods the pod's PDB allows to be unavailable at once. Nil without a PDB.
    package func maxUnavailable(with pod: Int) -> Int? { budgetIndex[pod].map { budgets[$0].effectiveMaxUnavailable } }

    /// True if the pod's replacement starts before the pod ends. On Kubernetes, this applies only to single-replica
    /// workloads.
    func startsFirst(_ pod: Int) -> Bool {
        if pods[pod].isVirtualMachine { return !restartingMachines.contains(pods[pod].id) }
        if let budget = budgetIndex[pod], budgets[budget].migratesLive { return true }
        guard pods[pod].startsFirst else { return false }
        let hasOtherNode = allowedNodeMasks[maskIndex[pod]].count { $0 } > 1
        return pods[pod].waitsForReplacement || replicas[workload[pod]] == 1 && hasOtherNode
    }

    private mutating func addWorkload(of pod: Pod, named name: String? = nil) {
        workloadNames.append(name ?? pod.workload.map { "\($0.namespace)/\($0.name)" } ?? "\(pod.id)")
        replicas.append(0)
    }

    private mutating func add(_ service: DaemonSetLikeWorkload) {
        guard let node = service.pod.node.flatMap({ nodeNumbers[$0] }) else { return }
        var pod = service.pod
        pod.workload = service.workload
        nodeBoundWorkloads[node, default: []].append(replicas.count)
        addWorkload(of: pod)
        replicas[replicas.count - 1] = 1
    }

    private static func amounts(_ amounts: ResourceAmounts, _ extended: [String]) -> [Double] {
        [Double(amounts.cpu), Double(amounts.memory), Double(amounts.pods)]
            + extended.map { Double(amounts.extended[$0, default: 0]) }
    }
}

/// The constraints that limit where a pod may run, such as its node selector. Capacity and other pods are ignored.
private struct PodPlacementConstraints: Hashable {
    private var requirements: SchedulingRequirements
    /// The only node on which the pod may run, if it is bound to one.
    private var requiredNode: String?

    init(of pod: Pod, needing images: ContainerImageRequirements, in cluster: Cluster) {
        let volumes = pod.claims.isEmpty ? [] : cluster.volumes(of: pod)
        requirements = SchedulingRequirements(of: pod, images: images, volumes: volumes)
        requiredNode = pod.drainBehavior == .leavesWithNode ? pod.node : nil
    }

    func admit(_ node: Node) -> Bool { (requiredNode ?? node.name) == node.name && requirements.areMet(by: node) }
}
