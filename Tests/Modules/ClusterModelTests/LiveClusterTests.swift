import ClusterModel
import TestSupport
import Testing

/// Checks that an incrementally updated `WatchedClusterCache` gives the same answers as a full snapshot.
struct LiveClusterTests {
    private static let rules: [DisruptionBudget.Rule] = [.maxUnavailable(.count(1)), .minAvailable(.percent(50))]

    private static func change(_ random: inout SplitMix) -> ClusterChange {
        func number(_ count: UInt64) -> Int { Int(random.next() % count) }
        let namespace = "ns-\(number(2))"
        let app = "app-\(number(3))"
        switch number(20) {
        case 0: return .nodeGone("n-\(number(4))")
        case 1...3:
            let node = Node(
                name: "n-\(number(4))",
                ready: number(2) == 0,
                allocatable: ResourceAmounts(cpu: 1000, pods: 10)
            )
            return .node(node)
        case 4: return .budgetGone(BudgetID(namespace: namespace, name: app))
        case 5...7:
            let labels = number(4) == 0 ? [:] : ["app": app]
            let id = BudgetID(namespace: namespace, name: app)
            return .budget(
                DisruptionBudget(id: id, selector: LabelSelector(matchLabels: labels), rule: rules[number(2)])
            )
        case 8, 9:
            let id = WorkloadID(kind: "Deployment", namespace: namespace, name: app)
            if number(4) == 0 { return .workloadGone(id) }
            var workload = Workload(id: id, replicas: number(3) + 1)
            workload.isOrdered = number(2) == 0
            return .workload(workload)
        case 10, 11:
            return .podGone(PodID(namespace: namespace, name: "p-\(number(9))"), uid: "\(number(2))")
        default:
            let phases: [Pod.Phase] = [.running, .running, .pending, .succeeded]
            return .pod(
                Pod(
                    id: PodID(namespace: namespace, name: "p-\(number(9))"),
                    uid: "\(number(2))",
                    labels: ["app": app],
                    node: number(5) == 0 ? nil : "n-\(number(4))",
                    phase: phases[number(4)],
                    ready: number(4) > 0,
                    terminating: number(5) == 0,
                    workload: number(6) == 0 ? nil : WorkloadID(kind: "Deployment", namespace: namespace, name: app)
                )
            )
        }
    }

    @Test(arguments: 1...UInt64(TestThoroughness.cases(6, of: 20)))
    func `every query gives the same answer as the full snapshot`(
        seed: UInt64
    ) {
        var random = SplitMix(seed: seed)
        var whole = Cluster(nodes: [])
        for _ in 0..<30 { whole.apply(Self.change(&random)) }
        var live = WatchedClusterCache(whole)
        for _ in 0..<300 {
            let change = Self.change(&random)
            let before = whole
            whole.apply(change)
            #expect(live.apply(change) || whole == before)
            expectSame(live, whole)
        }
    }

    @Test func `a later heartbeat is stored but does not count as a change`() {
        func node(heartbeat: Int64) -> Node {
            var node = Node(name: "n-1", allocatable: .zero)
            node.heartbeat = Instant(milliseconds: heartbeat)
            return node
        }
        var live = WatchedClusterCache(Cluster(nodes: [node(heartbeat: 1)]))
        let isChange = live.apply(.node(node(heartbeat: 2)))
        #expect(!isChange)
        #expect(live.node("n-1")?.heartbeat == Instant(milliseconds: 2))
    }

    private func expectSame(_ live: WatchedClusterCache, _ whole: Cluster) {
        #expect(live.snapshot == whole)
        for name in (0..<4).map({ "n-\($0)" }) {
            #expect(live.node(name) == whole.node(name))
            #expect(live.pods(on: name) == whole.pods(on: name))
        }
        for pod in whole.pods {
            #expect(live.pod(pod.id) == pod)
            #expect(live.budgets(of: pod) == whole.budgets(of: pod))
            #expect(live.isBlockedByEarlierOrdinal(pod) == isBehindAnother(pod, in: whole))
        }
        let healthy = Dictionary(grouping: whole.pods.filter(\.isHealthy)) { $0.workload }.mapValues(\.count)
        for workload in whole.workloads.keys { #expect(live.healthyPods[workload] == healthy[workload]) }
        for (workload, pods) in Dictionary(grouping: whole.pods.filter { !$0.isFinished }, by: \.workload) {
            guard let workload else { continue }
            #expect(live.expectedPods(of: workload) == whole.workloads[workload]?.replicas ?? pods.count)
        }
        for budget in whole.budgets {
            let selected = whole.pods.filter { budget.selects($0) && !$0.isFinished }
            #expect(live.count(under: budget).healthy == selected.count(where: \.isHealthy))
            #expect(live.surplus(under: budget) == surplus(of: selected, in: whole))
            #expect(live.count(under: budget).desired == whole.expectedPods(of: budget))
        }
    }

    /// Compares the pod names as strings, which works for `p-0` to `p-8`.
    private func isBehindAnother(_ pod: Pod, in whole: Cluster) -> Bool {
        guard let id = pod.workload, whole.workloads[id]?.isOrdered == true else { return false }
        return whole.pods.contains { other in
            // A terminating pod is stuck if its node is not Ready.
            let isBroken = other.terminating ? other.node.flatMap(whole.node)?.ready == false : !other.ready
            return other.workload == id && !other.isFinished && isBroken && other.id.name < pod.id.name
        }
    }

    private func surplus(of selected: [Pod], in whole: Cluster) -> Int {
        var surplus = 0
        for (workload, pods) in Dictionary(grouping: selected, by: \.workload) {
            if let workload, let replicas = whole.workloads[workload]?.replicas {
                let all = whole.pods.filter { $0.workload == workload && !$0.isFinished }
                surplus += all.count { !$0.terminating } - replicas
            } else {
                surplus -= pods.count(where: \.terminating)
            }
        }
        return surplus
    }
}
