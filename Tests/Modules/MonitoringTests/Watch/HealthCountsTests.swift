import Availability
import ClusterModel
import TestSupport
import Testing

/// Compares the incrementally updated health counts with a full recount of the cluster.
struct HealthCountsTests {
    @Test(arguments: 0..<200) func `incremental counts equal a full recount`(seed: UInt64) {
        var generator = RandomClusterChanges(random: SplitMix(seed: seed))
        var cluster = Cluster(nodes: [])
        var counts = ClusterHealthTracker(cluster)
        var known: [ClusterObjectHealth.ObjectID: ClusterObjectHealth] = [:]
        var selections = NaiveBudgetSelections()
        for _ in 0..<60 {
            let change = generator.change()
            selections.prepare(for: change, in: cluster)
            cluster.apply(change)
            selections.update(at: cluster)
            counts.apply(change)
            for reading in counts.changes() {
                known[reading.subject] = reading.wanted == 0 && reading.healthy == 0 ? nil : reading
            }
        }
        let fresh = ClusterHealthTracker(cluster, guarded: selections.workloads).currentHealth.filter {
            $0.wanted > 0 || $0.healthy > 0
        }
        let expected = Dictionary(fresh.map { ($0.subject, $0) }, uniquingKeysWith: { $1 })
        #expect(known == expected)
        for workload in cluster.workloads.values {
            guard let replicas = workload.replicas else { continue }
            let reading = known[.workload(workload.id)]
            let healthy = cluster.pods.count { $0.workload == workload.id && $0.isHealthy }
            #expect(reading?.healthy ?? 0 == healthy)
            #expect(reading?.wanted ?? 0 == replicas)
        }
        for budget in cluster.budgets {
            let selected = cluster.pods.filter { budget.selects($0) && !$0.isFinished }
            let reading = known[.budget(budget.id)]
            #expect(reading?.healthy ?? 0 == selected.count(where: \.isHealthy))
            let expected = cluster.expectedPods(of: budget) + selections.missing(from: budget.id, in: cluster)
            #expect(reading?.wanted ?? 0 == (expected > 0 ? budget.rule.desiredHealthy(of: expected) : 0))
        }
    }

    @Test func `a PDB keeps its desired count while no pod is left, until its workload is scaled to zero`() {
        let web = WorkloadID(kind: "Deployment", namespace: "shop", name: "web")
        let (id, selector) = (BudgetID(namespace: "shop", name: "web"), LabelSelector(matchLabels: ["app": "web"]))
        let budget = DisruptionBudget(id: id, selector: selector, rule: .maxUnavailable(.count(1)))
        let pod = Pod(id: PodID(namespace: "shop", name: "a"), uid: "a", labels: ["app": "web"], workload: web)
        let cluster = Cluster(nodes: [], pods: [pod], workloads: [Workload(id: web, replicas: 3)], budgets: [budget])
        var counts = ClusterHealthTracker(cluster)
        func kept() -> ClusterObjectHealth? { counts.currentHealth.first { $0.subject == .budget(budget.id) } }
        #expect(kept()?.wanted == 2)
        counts.apply(.podGone(pod.id, uid: "a"))
        #expect(kept()?.wanted == 2)
        #expect(kept()?.workloads == [web])
        counts.apply(.workload(Workload(id: web, replicas: 0)))
        #expect(kept()?.wanted == 0)
    }
}

/// Tracks the workloads whose last pods each PDB selected, by checking all pods after each change.
private struct NaiveBudgetSelections {
    private var selected: [BudgetID: [WorkloadID: Bool]] = [:]

    var workloads: [BudgetID: [WorkloadID]] {
        selected.mapValues { workloads in workloads.filter(\.value).keys.sorted() }
    }

    /// Forgets the workloads of a PDB that is deleted or gets a new selector.
    mutating func prepare(for change: ClusterChange, in cluster: Cluster) {
        switch change {
        case .budgetGone(let id): selected[id] = nil
        case .budget(let budget):
            let known = cluster.budgets.first { $0.id == budget.id }
            if known?.selector != budget.selector { selected[budget.id] = nil }
        default: break
        }
    }

    mutating func update(at cluster: Cluster) {
        let pods = Dictionary(grouping: cluster.pods.filter { !$0.isFinished }, by: \.workload)
        for budget in cluster.budgets {
            for (workload, pods) in pods {
                if let workload { selected[budget.id, default: [:]][workload] = pods.contains { budget.selects($0) } }
            }
        }
    }

    /// The total replicas of the PDB's workloads that have no pod left.
    func missing(from budget: BudgetID, in cluster: Cluster) -> Int {
        let present = Set(cluster.pods.filter { !$0.isFinished }.compactMap(\.workload))
        return workloads[budget, default: []].filter { !present.contains($0) }
            .reduce(0) { $0 + (cluster.workloads[$1]?.replicas ?? 0) }
    }
}

private struct RandomClusterChanges {
    var random: SplitMix

    mutating func change() -> ClusterChange {
        let namespace = ["a", "b"][below(2)]
        let kind = ["Deployment", "DaemonSet"][below(2)]
        let workload = WorkloadID(kind: kind, namespace: namespace, name: "w\(below(2))")
        let pod = PodID(namespace: namespace, name: "p\(below(6))")
        let budget = BudgetID(namespace: namespace, name: "b\(below(2))")
        switch below(9) {
        case 0: return .node(Node(name: "n\(below(3))", ready: below(2) == 0, allocatable: ResourceAmounts(pods: 1)))
        case 1: return .nodeGone("n\(below(3))")
        case 2: return .workload(Workload(id: workload, replicas: workload.kind == "DaemonSet" ? nil : below(4)))
        case 3: return .workloadGone(workload)
        case 4: return .podGone(pod, uid: "u\(below(2))")
        case 5: return .budgetGone(budget)
        case 6: return .budget(DisruptionBudget(id: budget, selector: selector(), rule: .minAvailable(.percent(50))))
        default:
            var made = Pod(id: pod, uid: "u\(below(2))", labels: ["app": "\(below(2))"], ready: below(3) > 0)
            (made.phase, made.workload) = (below(5) == 0 ? .succeeded : .running, below(4) == 0 ? nil : workload)
            return .pod(made)
        }
    }

    private mutating func selector() -> LabelSelector? {
        below(5) == 0 ? nil : LabelSelector(matchLabels: below(3) == 0 ? [:] : ["app": "\(below(2))"])
    }

    private mutating func below(_ limit: Int) -> Int { random.below(limit) }
}
