import ClusterModel
import PlanModel
import Reporting
import Testing

/// Tests what `drain --dry-run` prints for each pod.
struct DrainForecastTests {
    struct EvictionReasonCase: Sendable, CustomTestStringConvertible {
        var testDescription: String
        var allowed = 0
        var managingOperator: DisruptionBudget.ManagingOperator?
        var isReady = true
        var reason: String
    }

    static let cases = [
        EvictionReasonCase(
            testDescription: "room",
            allowed: 1,
            reason: "PDB db/pg permits the eviction (disruptions allowed: 1)"
        ),
        EvictionReasonCase(
            testDescription: "an operator's budget",
            managingOperator: DisruptionBudget.ManagingOperator(
                name: "CloudNativePG",
                actionText: "lets another instance take over"
            ),
            reason: "PDB db/pg is managed by CloudNativePG, which lets another instance take over"
        ),
        EvictionReasonCase(
            testDescription: "a broken pod",
            isReady: false,
            reason: "PDB db/pg allows the eviction, because the pod is not Ready"
        ),
        EvictionReasonCase(
            testDescription: "a budget that is yet to be counted",
            reason: "must wait until PDB db/pg allows the eviction"
        ),
    ]

    @Test(arguments: cases)
    func `an evictable pod is listed with the effect of its PDB`(_ example: EvictionReasonCase) {
        var pod = Pod(id: PodID(namespace: "db", name: "pg-1"), labels: ["app": "pg"], node: "w-1")
        (pod.ready, pod.owner) = (example.isReady, OwnerReference(kind: "Cluster", name: "pg"))
        let budget = DisruptionBudget(
            id: BudgetID(namespace: "db", name: "pg"),
            selector: LabelSelector(matchLabels: ["app": "pg"]),
            rule: .minAvailable(.count(1)),
            status: .init(disruptionsAllowed: example.allowed, currentHealthy: 1, desiredHealthy: 1, expectedPods: 1),
            managingOperator: example.managingOperator
        )
        let text = Self.text([pod], [budget], movingTo: ["w-2"])
        #expect(text.contains(example.reason), "\(text)")
        #expect(!text.contains("allowed: 0"), "\(text)")
    }

    /// - Parameter targetNodes: The target nodes of the first pods on w-1. Each move takes one round.
    private static func text(
        _ pods: [Pod],
        _ budgets: [DisruptionBudget] = [],
        movingTo targetNodes: [String]
    ) -> String {
        let nodes = ["w-1", "w-2"].map { Node(name: $0, allocatable: ResourceAmounts(cpu: 4000, pods: 10)) }
        let moves = zip(pods, targetNodes).map { PlannedPodMove(pod: $0.id, from: "w-1", to: $1) }
        let plan = Plan([Wave(number: 1, rounds: moves.count, nodes: ["w-1"], moves: moves)], of: .manualDrain)
        return DrainForecast(plan, for: "w-1", in: Cluster(nodes: nodes, pods: pods, budgets: budgets)).text
    }

    @Test(arguments: [(["w-1", "w-1"], false), (["w-1", "w-2"], true)])
    func `no round awaits replacements if all pods wait for the node`(targetNodes: [String], awaits: Bool) {
        let owner = OwnerReference(kind: "ReplicaSet", name: "web")
        let pods = [1, 2].map { Pod(id: PodID(namespace: "shop", name: "web-\($0)"), node: "w-1", owner: owner) }
        let text = Self.text(pods, movingTo: targetNodes)
        #expect(text.contains("2 of 2 pods would move"), "\(text)")
        #expect(text.contains("replacements") == awaits, "\(text)")
    }

    @Test func `a guard pod of OpenShift is not said to have a DaemonSet`() {
        let id = PodID(namespace: "openshift-etcd", name: "etcd-guard-w-1")
        let pod = Pod(id: id, labels: ["app": "guard"], node: "w-1", owner: .init(kind: "DaemonSet", name: "guard"))
        let text = Self.text([pod], movingTo: [])
        #expect(text.contains("OpenShift would recreate it on this node"), "\(text)")
        #expect(!text.contains("DaemonSet"), "\(text)")
    }
}
