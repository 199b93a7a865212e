import ClusterModel
import PlanModel
import Planning
import Rollout
import Simulation

/// A test cluster with six nodes and three workloads: `web` and `db` with three pods each, and `tool` with one pod.
enum ShopCluster {
    static func cluster() -> Cluster {
        let allocatable = ResourceAmounts(cpu: 4_000, memory: 8 << 30, pods: 110)
        let nodes = (1...6).map {
            Node(name: "node-\($0)", allocatable: allocatable, kubeletVersion: Version("v1.35.0"))
        }
        let apps = [("web", 3), ("db", 3), ("tool", 1)]
        let pods = apps.enumerated().flatMap { offset, app in
            (0..<app.1).map { pod(app.0, $0, on: nodes[(offset + $0 * 2) % nodes.count].name) }
        }
        let budgets = ["web", "db"].map { app in
            let (id, selector) = (BudgetID(namespace: "shop", name: app), LabelSelector(matchLabels: ["app": app]))
            return DisruptionBudget(id: id, selector: selector, rule: .maxUnavailable(.count(1)))
        }
        let workloads = apps.map { Workload(id: id($0.0), replicas: $0.1) }
        return Cluster(nodes: nodes, pods: pods, workloads: workloads, budgets: budgets)
    }

    /// The cluster with a single PDB named `all` for the pods of `apps`, instead of the two usual PDBs.
    static func cluster(
        under rule: DisruptionBudget.Rule,
        keptBy managingOperator: DisruptionBudget.ManagingOperator? = nil,
        apps: [String]
    ) -> Cluster {
        var cluster = cluster()
        for budget in cluster.budgets { cluster.apply(.budgetGone(budget.id)) }
        let selector = LabelSelector(matchExpressions: [.init(key: "app", operator: .in, values: apps)])
        let id = BudgetID(namespace: "shop", name: "all")
        cluster.apply(
            .budget(DisruptionBudget(id: id, selector: selector, rule: rule, managingOperator: managingOperator))
        )
        return cluster
    }

    /// A simulator for a plan on `cluster`. By default, it injects no faults.
    static func rehearsal(
        of purpose: PlanRequest.PlanKind = .maintenance,
        on cluster: Cluster = ShopCluster.cluster(),
        _ policy: MaintenancePolicy = MaintenancePolicy(maxOut: .count(2)),
        times: WaveDurationEstimates = WaveDurationEstimates(),
        rates: FaultProbabilities = .none,
        seed: UInt64 = 1,
        judgedBy judge: @escaping WaveValidationCache.ValidatorDecorator = { $0 }
    ) -> PlanSimulator {
        let (campaign, start) = (PlanRequest(purpose: purpose), Instant(milliseconds: 0))
        let plan = Planner(cluster: cluster, policy: policy, request: campaign, createdAt: start).plan()
        return PlanSimulator(
            plan,
            on: cluster,
            SimulationParameters(times: times, rates: rates),
            pace: .eager,
            seed: seed,
            judgedBy: judge
        )
    }

    static func id(_ name: String) -> WorkloadID { WorkloadID(kind: "Deployment", namespace: "shop", name: name) }

    private static func pod(_ app: String, _ number: Int, on node: String) -> Pod {
        let name = "\(app)-\(number)"
        var pod = Pod(id: PodID(namespace: "shop", name: name), uid: name, labels: ["app": app], node: node)
        (pod.owner, pod.workload) = (OwnerReference(kind: "ReplicaSet", name: app), id(app))
        pod.requests = ResourceAmounts(cpu: 500, memory: 1 << 30, pods: 1)
        return pod
    }
}

extension Cluster {
    /// A copy with `change` applied to the named pods, or to all pods if there are no names.
    func changing(_ names: String..., by change: (inout Pod) -> Void) -> Cluster {
        var changed = pods
        for index in changed.indices where names.isEmpty || names.contains(pods[index].id.name) {
            change(&changed[index])
        }
        return withPods(changed)
    }
}
