package import ClusterModel

/// What a simulated cluster is made of, by number: nothing of it changes while a campaign runs.
package struct SimulationInput: Sendable {
    package let cluster: Cluster
    package let isControlPlane: [Bool]
    /// By node.
    package let zones: [Int]
    package let zoneCount: Int
    /// By node: what is left for pods that move, without what its own agents take.
    private(set) var capacity: [[Double]]
    /// Those that a drain evicts.
    package private(set) var pods: [Pod] = []
    /// By pod: what it asks for, where it stands, and whose it is.
    package private(set) var requests: [[Double]] = []
    package private(set) var initialNode: [Int] = []
    package private(set) var workload: [Int] = []
    /// By pod: the budget that counts it, as a place in `budgets`; nil for none.
    private(set) var budget: [Int?] = []
    /// In the order of the cluster's.
    private(set) var budgets: [SimulatedDisruptionBudget] = []
    /// By pod: the rules that say where it may run, as a place in `masks`.
    private(set) var rules: [Int] = []
    /// By node: whether it may take such a pod, room and other pods aside.
    private(set) var masks: [[Bool]] = []
    private(set) var neighbours = SchedulingRelevantPodsIndex()
    /// By workload.
    package private(set) var replicas: [Int] = []
    /// By workload, `NAMESPACE/NAME`.
    package private(set) var names: [String] = []
    /// By node: workloads whose only pod no drain moves; it is down as long as the machine.
    private(set) var nodeBoundWorkloads: [Int: [Int]] = [:]

    private let restartingMachines: Set<PodID>
    private let resources: [String]
    private let nodeNumbers: [String: Int]

    package init(_ present: Cluster) {
        // A small snapshot has no UIDs, and a run tells pods apart by them.
        let cluster = present.withPods(
            present.pods.map { pod in
                var pod = pod
                if pod.uid.isEmpty { pod.uid = "\(pod.id)" }
                return pod
            }
        )
        self.cluster = cluster
        restartingMachines = cluster.restartingMachines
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
        var masksByRules: [PodNodeConstraints: Int] = [:]
        let images = ImageRequirementsFinder(cluster)
        // Those of DaemonSets count as well, though nobody evicts them.
        var selected = Array(repeating: 0, count: cluster.budgets.count)
        let places = zip(Self.budgets(in: cluster), cluster.templateNumbers)
        for (pod, (selecting, row)) in zip(cluster.pods, places) where !pod.isFinished {
            guard let node = pod.node.flatMap({ nodeNumbers[$0] }) else { continue }
            for budget in selecting { selected[budget] += 1 }
            let needs = Self.amounts(pod.requests, resources)
            neighbours.add(pod.drainBehavior == .stays ? .staying(pod, node: node) : .moving(pods.count), pod, row: row)
            if pod.drainBehavior == .stays {
                for column in needs.indices { capacity[node][column] -= needs[column] }
                continue
            }
            let name = pod.workload.map { "\($0)" } ?? "\(pod.id)"
            let number = workloads[name] ?? replicas.count
            if number == replicas.count { addWorkload(of: pod) }
            workloads[name] = number
            replicas[number] += 1
            let rules = PodNodeConstraints(of: pod, needing: images.requirements(of: pod), in: cluster)
            if masksByRules[rules] == nil {
                masksByRules[rules] = masks.count
                masks.append(cluster.nodes.map(rules.admit))
            }
            pods.append(pod)
            self.requests.append(needs)
            initialNode.append(node)
            workload.append(number)
            budget.append(selecting.first)
            self.rules.append(masksByRules[rules] ?? 0)
        }
        neighbours.relate(namespaces: cluster.namespaces)
        budgets = zip(cluster.budgets, selected).map { SimulatedDisruptionBudget($0, pods: $1) }
        for service in cluster.singleNodeServices { add(service) }
    }

    /// By pod of the cluster: the budgets that select it.
    private static func budgets(in cluster: Cluster) -> [[Int]] {
        let budgets = cluster.budgets
        return cluster.mapByTemplate { pod in budgets.indices.filter { budgets[$0].selects(pod) } }
    }

    package func node(_ name: String) -> Int? { nodeNumbers[name] }

    /// How many pods its budget lets be missing at once; nil without one.
    package func maxUnavailable(with pod: Int) -> Int? { budget[pod].map { budgets[$0].effectiveMaxUnavailable } }

    /// Its orchestrator starts the next pod before this one ends; Kubernetes does so for single pods only.
    func startsFirst(_ pod: Int) -> Bool {
        if pods[pod].isVirtualMachine { return !restartingMachines.contains(pods[pod].id) }
        if let budget = budget[pod] { return budgets[budget].startsFirst }
        return pods[pod].startsFirst && (replicas[workload[pod]] == 1 || pods[pod].waitsForReplacement)
    }

    private mutating func addWorkload(of pod: Pod) {
        names.append(pod.workload.map { "\($0.namespace)/\($0.name)" } ?? "\(pod.id)")
        replicas.append(0)
    }

    private mutating func add(_ service: NodeBoundService) {
        guard let node = service.pod.node.flatMap({ nodeNumbers[$0] }) else { return }
        var pod = service.pod
        pod.workload = service.workload
        nodeBoundWorkloads[node, default: []].append(replicas.count)
        addWorkload(of: pod)
        replicas[replicas.count - 1] = 1
    }

    private static func amounts(_ amounts: Resources, _ extended: [String]) -> [Double] {
        [Double(amounts.cpu), Double(amounts.memory), Double(amounts.pods)]
            + extended.map { Double(amounts.extended[$0, default: 0]) }
    }
}

/// What decides where a pod may run, room and other pods aside.
private struct PodNodeConstraints: Hashable {
    private var requirements: PodNodeRequirements
    /// The only node it is for.
    private var requiredNode: String?

    init(of pod: Pod, needing images: ImageRequirements, in cluster: Cluster) {
        let volumes = pod.claims.isEmpty ? [] : cluster.volumes(of: pod)
        requirements = PodNodeRequirements(of: pod, images: images, volumes: volumes)
        requiredNode = pod.drainBehavior == .leavesWithNode ? pod.node : nil
    }

    func admit(_ node: Node) -> Bool { (requiredNode ?? node.name) == node.name && requirements.areMet(by: node) }
}
