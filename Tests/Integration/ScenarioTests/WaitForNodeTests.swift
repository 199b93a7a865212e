import PlanModel
import Simulation
import Testing

/// Tests pods that fit on no other node while their own node is out of service.
struct WaitForNodeTests {
    @Test(arguments: PlanCases.of(WaitForNodeCases.cases, KafkaBrokerCases.cases))
    func `a pod waits for its node only as far as its PDB allows`(_ example: PlanCase) throws { try example.check() }

    @Test(arguments: BlockedNodeCases.cases)
    func `a node's obstacles are only the causes that really block it`(_ example: PlanCase) throws {
        try example.check()
    }
}

private enum WaitForNodeCases {
    /// One pinned pod on each of these nodes.
    static func pinned(_ kind: String, on places: [String], nodes: Int) -> TestCluster {
        TestCluster(workers: nodes).controller(kind, "shop/db", replicas: places.count)
            .pods("shop/db", on: places, of: kind, pinned: true)
    }

    /// Two workloads, each with a large pod on two nodes. The pods of the first workload can be pinned.
    static func crowded(pinned: Bool) -> TestCluster {
        TestCluster(workers: 4).each(["shop/red", "shop/blue"]) {
            $0.controller("ReplicaSet", $1, replicas: 2, cpu: "3")
        }
        .pods("shop/red", on: twoWorkers, cpu: "3", pinned: pinned).pods("shop/blue", on: ["w-3", "w-4"], cpu: "3")
    }

    @PlanCases static var cases: [PlanCase] {
        // Example: CoreDNS in a single-node kubeadm cluster.
        PlanCase("a cluster of one node is serviced though a workload has two pods there")
            .given(
                pinned("ReplicaSet", on: ["w-1", "w-1"], nodes: 1),
                pinned("StatefulSet", on: ["w-1", "w-1"], nodes: 1)
            )
            .takes(["w-1"]).finds { $0.severity == .warning && $0.outage != nil }
        PlanCase("a node with most members of a database stays, as these may need a majority")
            .given(pinned("StatefulSet", on: ["w-1", "w-1", "w-2"], nodes: 2)).takes(["w-2"])
            .obstacles(only: [.pinnedPod, .lostMajority]).finds { $0.severity == .obstacle && $0.rule == .pinnedPod }
            .advising("…PDB with maxUnavailable 2…")
            .given(pinned("ReplicaSet", on: ["w-1", "w-1", "w-2"], nodes: 2)).takes(inAnyOrder: twoWorkers)
        // PostgreSQL operators create a PDB that selects only the primary.
        let led = pinned("StatefulSet", on: twoWorkers, nodes: 3).with("db-0", "metadata.labels.role", "primary")
        PlanCase("two members wait one after another, though a PDB counts only one of them")
            .given(led.budget("shop/primary", ["minAvailable": 0], selecting: ["role": "primary"])).maxOut(3)
            .takes(count: 3)
            .inEachWave { $0.moves.count < 2 }.joined(threeWorkers).isRefused(where: { "\($0)".contains("db-") })
        PlanCase("a pod waits only while no other one can take its place on the node that is back first")
            .given(crowded(pinned: true)).maxOut(2).takes(count: 4).waves(count: 4)
            .joined(["w-1", "w-3"]).violations { $0.map(\.isCapacityViolation) == [true] }
            .given(crowded(pinned: false)).maxOut(2).takes(count: 4).waves(count: 2).joined(["w-1", "w-3"])
            .isRefused(false)

        // Too many pods for an exhaustive search.
        let busy = TestCluster(workers: 3).workload("shop/web", on: threeWorkers, spec: SpecBuilder.spread("web"))
            .each(0..<15) { $0.workload("shop/a\($1)", on: [threeWorkers[$1 % 3], threeWorkers[($1 + 1) % 3]]) }
        PlanCase("a pod that no other node could take without breaking its spread waits, whatever else moves")
            .given(busy).takes(inAnyOrder: threeWorkers)
        // Two of the four pods are on one node. The default budget lets one of them be unavailable.
        let four = TestCluster(workers: 3).controller("ReplicaSet", "shop/web", replicas: 4)
            .pods("shop/web", on: ["w-1", "w-1", "w-2", "w-3"], spec: SpecBuilder.spread("web"))
        PlanCase("the last pod of a node waits for it where its spread leaves no other place")
            .given(four).only("w-1").obstacles([]).holds { $0.moves.count { $0.to == "w-1" } == 1 }
            .reports(.topologySpread).saying("…it must wait for w-1 to return…")
        // The search finds out late that `x2-0` may have to wait. It then restarts from the pod's current node.
        let tainted = TestCluster(workers: 3)
            .with("w-2", "spec.taints", [["key": "dedicated", "value": "x", "effect": "NoSchedule"]])
            .pods("shop/x0", on: ["w-3", "w-3"], cpu: "1500m").pod("shop/x1-0", on: "w-1", cpu: "900m")
            .pod("shop/x2-0", on: "w-2", cpu: "500m").pod("shop/x2-1", on: "w-1", cpu: "500m")
        PlanCase("a pod that a new taint would keep out never waits for its node, whatever later waves need")
            .given(tainted).maxOut(2).holds { !$0.waves.isEmpty }
    }
}

/// Five brokers with their own volumes on three nodes. Topology spread allows only one more broker on the emptiest
/// node.
private enum KafkaBrokerCases {
    @PlanCases static var cases: [PlanCase] {
        let kafka = TestCluster(workers: 3).statefulSet("shop/kafka", replicas: 5)
            .budget("shop/kafka", ["maxUnavailable": 1])
            .pods("shop/kafka", on: threeWorkers + twoWorkers, of: "StatefulSet", spec: SpecBuilder.spread("kafka"))
            .each(0..<5) {
                $0.with("kafka-\($1)", "spec", adding: SpecBuilder.mounting("data-\($1)"))
                    .volume("pv-\($1)").claim("shop/data-\($1)", to: "pv-\($1)", mode: "ReadWriteOnce")
            }
        PlanCase("of two brokers with volumes one moves, and the last waits for its node")
            .given(kafka).obstacles([]).takes(inAnyOrder: threeWorkers)
            .holds { plan in
                let moves = plan.moves.filter { $0.from == "w-1" }
                return moves.count == 2 && moves.count { $0.to == "w-1" } == 1
            }
        // If the waiting pod were evicted first, it would be unschedulable, and the PDB would block the second
        // eviction.
        let places = ["shop/kafka-0": "w-1", "shop/kafka-3": "w-3"]
        PlanCase("the last broker waits only if it could also have gone first")
            .given(kafka).only("w-1").takes(["w-1"]).forced(["w-1"], places, rounds: 2).isRefused(false)
            .given(kafka.with("pv-0", "spec", adding: SpecBuilder.reached(from: twoWorkers))).only("w-1").takes([])
            .forced(["w-1"], places, rounds: 2).isRefused()
    }
}

/// The obstacles that a plan reports for a node whose pods would have to wait for it.
private enum BlockedNodeCases {
    /// A pod of 1 core on each of these nodes, with a PDB that allows one eviction at a time.
    static func database(
        on nodes: [String] = threeWorkers,
        pinned: Bool = false,
        _ spec: FakeAPIJSONValue = [:]
    ) -> TestCluster {
        TestCluster(workers: 3).statefulSet("shop/db", replicas: nodes.count).budget("shop/db", ["maxUnavailable": 1])
            .pods("shop/db", on: nodes, of: "StatefulSet", cpu: "1", pinned: pinned, spec: spec)
    }

    /// Two workers, and GPU nodes whose only GPU is used by a single-pod workload.
    static func gpus(_ nodes: [String]) -> TestCluster {
        TestCluster(workers: 2).nodes(nodes, status: SpecBuilder.offering("nvidia.com/gpu"))
            .each(nodes) {
                $0.workload(
                    "ai/on-\($1)",
                    on: [$1],
                    spec: SpecBuilder.main(["resources": ["requests": ["nvidia.com/gpu": "1"]]])
                )
            }
    }

    @PlanCases static var cases: [PlanCase] {
        let apart = database(SpecBuilder.antiAffinity(from: "db"))
        for (rule, situation) in [(Finding.Rule.pinnedPod, database(pinned: true)), (.podAntiAffinity, apart)] {
            let cordoned = situation.with("w-1", "spec.unschedulable", true)
            PlanCase("a cordon is the only obstacle of a node whose pod waits for it without the cordon: \(rule)")
                .given(situation).takes(count: 3)
                .given(cordoned).obstacles([.externalCordon]).takes(inAnyOrder: ["w-2", "w-3"])
                .given(cordoned).waiving(.externalCordon, ["w-1"]).obstacles([rule]).waivable(as: nil)
                .saying("…it also cannot be rescheduled onto w-1, which stays cordoned")
        }
        // With a second GPU node, the user could free that GPU or add one, so the pod does not wait.
        PlanCase("the only pod of a workload waits for the only node with a GPU")
            .given(gpus(["gpu-1"])).only("gpu-1").moves(to: ["gpu-1"]).obstacles([]).reports(.noCapacity)
            .saying("…nvidia.com/gpu…")
            .given(gpus(["gpu-1", "gpu-2"])).only("gpu-1").moves(to: []).obstacles([.noCapacity]).saying(
                "…nvidia.com/gpu…"
            )

        let stores = { (homes: [String]) in
            TestCluster(workers: 3).statefulSet("shop/db", replicas: homes.count).each(homes.indices) {
                cluster,
                index in
                cluster.volume("disk-\(index)", SpecBuilder.disk().and(SpecBuilder.reached(from: [homes[index]])))
                    .claim("shop/data-\(index)", to: "disk-\(index)")
                    .pod(
                        "shop/db-\(index)",
                        on: homes[index],
                        of: "StatefulSet",
                        spec: SpecBuilder.mounting("data-\(index)")
                    )
            }
        }
        PlanCase("without a PDB, pods with local volumes wait together only if a majority runs elsewhere")
            .given(stores(["w-1", "w-1", "w-2", "w-2", "w-3"])).waves(ofSizes: [1, 1, 1])
            .given(stores(["w-1", "w-1", "w-2", "w-3"])).takes(inAnyOrder: ["w-2", "w-3"])
            .obstacles(only: [.volume, .lostMajority]).finds { $0.severity == .obstacle && $0.rule == .volume }
            .saying("…Evenkeel's default budget for StatefulSet shop/db allows only 1 unavailable…")
            .forced(["w-1"], ["shop/db-0": "w-1", "shop/db-1": "w-1"]).isRefused()

        // A pod without a controller also blocks the node.
        let two = database(on: ["w-1", "w-1", "w-2"], pinned: true)
        PlanCase("pods that their PDB lets wait only one by one are told of at once, whatever else keeps the node")
            .given(two).obstacle(saying: "…shop/db allows only 1 unavailable at a time and 2 pods would be down…")
            .obstacles([.pinnedPod, .pinnedPod, .lostMajority])
            .then { outcome in
                let all = try two.pod("shop/debug", on: "w-1", of: nil).plan(outcome.plan.request).obstacles
                outcome.expect(
                    "others",
                    all.filter { $0.rule != .barePod }.map(\.message),
                    outcome.findings.map(\.message)
                )
                outcome.expect("all", all.count, 4)
            }
        let spread = database(on: ["w-1", "w-1", "w-2", "w-3"], SpecBuilder.spread("db"))
        PlanCase("a pod that can wait as the last of its PDB is no obstacle beside another one")
            .given(spread).only("w-1").obstacles([])
            .given(spread.pod("shop/debug", on: "w-1", of: nil)).only("w-1").obstacles([.barePod])
        let big = apart.with("w-1", "status.allocatable.cpu", "12").controller("ReplicaSet", "shop/big", cpu: "5")
            .pod("shop/big-x", on: "w-1", cpu: "5")
        let bigger = big.with("big", "spec.replicas", 2).pod("shop/big-y", on: "w-1", cpu: "5")
        PlanCase("a pod that can simply wait is no obstacle beside one that has no room")
            .given(big).obstacles([.noCapacity])
            .given(bigger.budget("shop/big", ["maxUnavailable": 1])).obstacles(only: [.noCapacity])
    }
}
