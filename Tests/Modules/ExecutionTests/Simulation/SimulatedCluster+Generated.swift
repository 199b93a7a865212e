import ClusterModel
import Simulation
import TestSupport

extension SimulatedCluster {
    /// Generates a cluster with `workers` nodes and four extra nodes. The last node is cordoned externally.
    ///
    /// The scheduler respects only the anti-affinity within each app, because no run may depend on a smart scheduler.
    /// Delays are whole seconds, so many events happen at the same time.
    static func generated(
        workers: Int,
        apps: Int,
        asking requests: ResourceAmounts,
        using random: inout SplitMix
    ) -> SimulatedCluster {
        let cluster = Cluster(size: workers + 4, apps: apps, asking: requests, using: &random)
        return generated(from: cluster, schedulerNoise: 10_000, using: &random)
    }

    /// Generates the delays for the pods of this cluster.
    ///
    /// - Parameter schedulerNoise: the most that chance adds to a node's score. With 1, chance only breaks ties.
    static func generated(from cluster: Cluster, schedulerNoise: Int, using random: inout SplitMix) -> SimulatedCluster
    {
        let input = SimulationInput(cluster)
        func number(_ lower: Int, _ upper: Int) -> Double { Double(lower + random.below(upper - lower + 1)) }
        let (nodes, visits) = (input.cluster.nodes.count, 0..<SimulatedRunRandomValues.samplesPerPod)
        let times = SimulatedRunRandomValues(
            maintenanceSeconds: Array(repeating: 0, count: nodes),
            previousMaintenanceSeconds: [],
            terminationSeconds: input.pods.map { _ in visits.map { _ in number(1, 5) } },
            secondsUntilReady: input.pods.map { _ in visits.map { _ in number(4, 12) } },
            tieBreakers: (0..<SimulatedRunRandomValues.tieBreakerRows * nodes).map { _ in number(0, schedulerNoise) },
            shuffledNodes: []
        )
        return SimulatedCluster(input, times)
    }
}

extension Cluster {
    fileprivate init(size: Int, apps count: Int, asking requests: ResourceAmounts, using random: inout SplitMix) {
        var nodes = (1...size).map { number in
            let name = "n\(String(number + 1000).dropFirst())"
            let (labels, capacity) = (["kubernetes.io/hostname": name], ResourceAmounts(cpu: 1_000_000, pods: 500))
            return Node(name: name, labels: labels, allocatable: capacity, kubeletVersion: Version("v1.35.0"))
        }
        let apps = (0..<count).map { GeneratedDeployment(number: $0) }
        var pods: [Pod] = []
        for app in apps {
            var free = nodes.map(\.name)
            for _ in 0..<app.replicas {
                let node = free.remove(at: random.below(free.count))
                pods.append(app.pod(pods.count + 1, on: node, asking: requests))
            }
        }
        nodes[size - 1].unschedulable = true
        let workloads = apps.map { Workload(id: $0.id, replicas: $0.replicas) }
        self.init(nodes: nodes, pods: pods, workloads: workloads, budgets: apps.compactMap(\.budget))
    }
}

private struct GeneratedDeployment {
    let number: Int

    var name: String { "app-\(number)" }
    var id: WorkloadID { WorkloadID(kind: "Deployment", namespace: "shop", name: name) }
    var replicas: Int { 2 + number % 3 }
    private var selector: LabelSelector { LabelSelector(matchLabels: ["app": name]) }

    /// The app's PDB. Only every second app has one.
    var budget: DisruptionBudget? {
        if number % 2 == 1 { return nil }
        let id = BudgetID(namespace: "shop", name: name)
        return DisruptionBudget(id: id, selector: selector, rule: .maxUnavailable(.count(1)))
    }

    /// Returns a pod with anti-affinity to the other pods of its app.
    func pod(_ number: Int, on node: String, asking requests: ResourceAmounts) -> Pod {
        var pod = Pod.only(of: name, on: node)
        (pod.id.name, pod.uid) = ("\(name)-\(number)", "\(name)-\(number)")
        (pod.labels, pod.requests) = (["app": name], requests)
        let apart = PodAffinityTerm(selector: selector, namespaces: ["shop"], topologyKey: "kubernetes.io/hostname")
        pod.podAntiAffinity = [apart]
        return pod
    }
}
