import ClusterModel
import PlanModel
import Simulation
import Testing

struct DisruptionBudgetCaseTests {
    @Test(
        arguments: PlanCases.of(
            DisruptionBudgetCases.cases,
            OperatorManagedPDBCases.cases,
            DefaultBudgetCases.cases,
            ServiceGroupCases.cases,
            LeaderWorkerSetCases.cases
        )
    )
    func `no more pods are unavailable than their PDB or the default budget allows`(_ example: PlanCase) throws {
        try example.check()
    }

    @Test func `the default budget counts whole groups`() throws {
        let leaders = WorkloadID(kind: "StatefulSet", namespace: "ai", name: "llm")
        var situation = LeaderWorkerSetCases.both()
        #expect(try situation.cluster().podGroupCounts(ledBy: leaders)?.healthy == 2)
        for pod in ["llm-0", "llm-0-1", "llm-1-1"] {
            situation = situation.with(pod, "status.conditions", [SpecBuilder.ready("False")])
            let cluster = try situation.cluster()
            let count = try #require(cluster.podGroupCounts(ledBy: leaders))
            #expect(
                count == DisruptionBudgetPodCounts(desired: 2, healthy: pod == "llm-1-1" ? 0 : 1, nonTerminating: 2)
            )
            let worker = WorkloadID(kind: "StatefulSet", namespace: "ai", name: "llm-1")
            #expect(WatchedClusterCache(cluster).defaultBudgetReplicas(of: worker) == count)
        }
        let restarting = try LeaderWorkerSetCases.both().without("llm-1").without("llm-1-1").cluster().podGroupCounts(
            ledBy: leaders
        )
        #expect(restarting?.desired == 2 && restarting?.healthy == 1, "a group that starts anew still counts")
    }
}

private let three = TestCluster(workers: 3)

/// PDBs and their pods, as they occur in real clusters.
private enum DisruptionBudgetCases {
    static func trio(_ id: String, _ spec: FakeAPIJSONValue = [:]) -> TestCluster {
        three.statefulSet(id, replicas: 3).pods(id, on: threeWorkers, of: "StatefulSet", spec: spec)
    }

    @PlanCases static var cases: [PlanCase] {
        let fellows: FakeAPIJSONValue = ["matchExpressions": [SpecBuilder.requirement("app", in: ["etcd"])]]
        let apart: FakeAPIJSONValue = [
            SpecBuilder.required: [["labelSelector": fellows, "topologyKey": .string(TestLabels.host)]]
        ]
        PlanCase("a quorum of three that may not share a node is served one node at a time")
            .given(trio("shop/etcd", ["affinity": ["podAntiAffinity": apart]]).budget("shop/etcd", ["minAvailable": 2]))
            .maxOut(3).waves([["w-1"], ["w-2"], ["w-3"]]).obstacles([])
        let local = trio("shop/kafka").each(0...2) { situation, number in
            situation.with("kafka-\(number)", "spec", adding: SpecBuilder.mounting("data-\(number)"))
                .volume(
                    "pv-\(number)",
                    SpecBuilder.reached(from: [threeWorkers[number]]).and(["local": ["path": "/data"]]),
                    mode: nil
                )
                .claim("shop/data-\(number)", to: "pv-\(number)")
        }
        PlanCase("a stateful set on local disks needs no waiver for each pod")
            .given(local).maxOut(3).waves(ofSizes: [1, 1, 1]).reports(.volume, times: 3).withSeverity(.note)
        let led = trio("shop/pg").pod("shop/leader", on: "w-1", of: "StatefulSet/pg", app: "leader")
        PlanCase("a budget of the primary alone expects one pod, and raising the replicas is no way out")
            .given(led.budget("shop/leader", ["minAvailable": 1])).obstacle().of(.impossibleBudget)
            .saying("…(1 of 1 must be healthy…").advising(
                "fail over to another pod of StatefulSet shop/pg…"
            )

        // With a broken pod, changing only the PDB or the replicas would still allow no eviction.
        let web = three.workload("shop/web", on: twoWorkers)
        let tight = web.budget("shop/web", ["minAvailable": 2])
        let raise =
            "scale up to 3 replicas (raise minReplicas if autoscaled), or lower minAvailable: "
            + #"kubectl -n shop patch pdb web -p '{"spec":{"minAvailable":1}}'"#
        PlanCase("a budget that is never enough says as well which pod is broken")
            .given(tight).obstacle().of(.impossibleBudget).saying("…never allows an eviction (2 of 2 must be healthy)")
            .advising(raise)
            .given(tight.with("web-2", "status.conditions", [SpecBuilder.ready("False")])).obstacle().of(
                .impossibleBudget
            )
            .saying("…never allows an eviction (2 of 2 must be healthy); in addition, shop/web-2 is not Ready")
            .advising(
                "get the pods back to Ready, then \(raise)"
            )

        let shares: [FakeAPIJSONValue] = [["maxUnavailable": 1], ["maxUnavailable": "25%"], ["minAvailable": "50%"]]
        for rule in shares {
            PlanCase(
                "a share of pods whose kind has no scale is refused for ever, with the rule that works: \(rule.text)"
            )
            .given(three.pods("ml/ray", on: threeWorkers, of: "RayCluster").budget("ml/ray", rule)).waves([])
            .obstacles(only: [.uncountedBudget]).saying("…RayCluster…")
            .advising("…with an integer minAvailable")
        }
        let job = web.pod("shop/migrate", on: "w-3", of: "Job", app: "web").budget("shop/web", ["maxUnavailable": 1])
        PlanCase("a Job's pod under a budget of a share keeps all pods in place, though it has ended")
            .given(job, job.with("migrate", "status.phase", "Succeeded")).only("w-1")
            .obstacles([.uncountedBudget]).advising("…exclude Job pods…")
            .forced(["w-1"], ["shop/web-1": "w-2"]).isRefused(where: \.isBudgetViolation)
        let twice = three.pod("shop/x", on: "w-1")
            .each(["shop/one", "shop/two"]) { $0.budget($1, ["minAvailable": 1], selecting: ["app": "x"]) }
        PlanCase("of two budgets that select a pod, each that lets nothing go is told at once")
            .given(twice).only("w-1").obstacles(only: [.twoBudgets, .impossibleBudget]).blocks(["w-1", "w-1", "w-1"])

        // The first pod would wait for its node, so the PDB would never allow the eviction of the second pod.
        let pinned = three.controller("StatefulSet", "shop/x", replicas: 2)
            .each(["shop/x-1", "shop/x-2"]) { $0.pod($1, on: "w-1", of: "StatefulSet", pinned: true) }
        let waits = ["shop/x-1": "w-1", "shop/x-2": "w-1"]
        PlanCase("a waiver lets pods wait for their node only as far as their budget lets all of them leave it")
            .given(pinned.budget("shop/x", ["minAvailable": 1])).only("w-1").waiving(.pinnedPod, ["shop/x"])
            .takes([]).obstacles([.budgetDeadlock]).forced(["w-1"], waits, rounds: 2).isRefused()
            .given(pinned.budget("shop/x", ["minAvailable": 0])).only("w-1").waiving(.pinnedPod, ["shop/x"])
            .takes(["w-1"]).obstacles([]).forced(["w-1"], waits, rounds: 2).isRefused(false)
    }
}

/// PDBs that an operator creates, and relaxes when a node is cordoned.
private enum OperatorManagedPDBCases {
    /// The managing operators, each with the labels that its PDB selects.
    static let operators: [(name: String, labels: [String: String])] = [
        ("Longhorn", ["longhorn.io/component": "instance-manager", "longhorn.io/node": "x"]),
        ("KubeVirt", ["kubevirt.io/created-by": "x"]),
        ("Strimzi", ["strimzi.io/cluster": "x", "strimzi.io/kind": "Kafka", "strimzi.io/name": "x-kafka"]),
        ("CloudNativePG", ["cnpg.io/cluster": "x", "cnpg.io/instanceRole": "primary"]),
        ("CloudNativePG", ["cnpg.io/cluster": "x", "role": "primary"]),
        (
            "EDB Postgres for Kubernetes",
            ["k8s.enterprisedb.io/cluster": "x", "k8s.enterprisedb.io/instanceRole": "primary"]
        ),
        ("Zalando's postgres-operator", ["application": "spilo", "cluster-name": "x", "spilo-role": "master"]),
        ("Rook", ["topology-location-host": "x"]), ("Portworx", ["operator.libopenstorage.org/node-name": "x"]),
    ]

    /// Selectors of PDBs that no operator relaxes: for poolers, connectors, exporters, gateways, and the operator's own
    /// pods.
    static let ordinary: [[String: String]] = [
        ["cnpg.io/poolerName": "x"], ["cnpg.io/cluster": "x", "cnpg.io/podRole": "pooler"],
        ["k8s.enterprisedb.io/poolerName": "x"],
        ["strimzi.io/cluster": "x", "strimzi.io/kind": "KafkaConnect", "strimzi.io/name": "x-connect"],
        ["strimzi.io/cluster": "x", "strimzi.io/kind": "Kafka", "strimzi.io/name": "x-kafka-exporter"],
        ["application": "db-connection-pooler", "cluster-name": "x"], ["application": "spilo", "cluster-name": "x"],
        ["longhorn.io/component": "share-manager"], ["kubevirt.io": "virt-api"], ["rook_file_system": "x"],
        ["name": "x", "storage": "true"], ["kibana.k8s.elastic.co/name": "x"],
    ]

    static let conditions: [(labels: [String: String], end: String)] = [
        (["elasticsearch.k8s.elastic.co/cluster-name": "x"], "Elasticsearch is green"),
        (["app": "rook-ceph-mon"], "all Ceph monitors are in quorum"),
        (["cluster-name": "x", "critical-operation": "true"], "the critical-operation label is removed from the pods"),
    ]

    /// Pods with these labels, under a PDB that requires all of them.
    static func protectedPods(
        _ labels: [String: String],
        on nodes: [String] = threeWorkers,
        of kind: String
    ) -> TestCluster {
        three.pods("db/x", on: nodes, of: kind, labels: labels)
            .budget("db/x", ["minAvailable": FakeAPIJSONValue(nodes.count)], selecting: labels)
    }

    @PlanCases static var cases: [PlanCase] {
        for (name, labels) in operators {
            PlanCase("a budget that its operator lifts is no obstacle: \(labels)")
                .given(protectedPods(labels, of: "Thing")).maxOut(3).waves(ofSizes: [1, 1, 1]).obstacles([])
                .reports(.operatorBudget).saying("…is managed by \(name), which…")
        }
        let primary = protectedPods(
            ["cnpg.io/cluster": "x", "cnpg.io/instanceRole": "primary"],
            on: twoWorkers,
            of: "Cluster"
        )
        for (name, isThere) in [("cnpg-controller-manager", true), ("something-else", false)] {
            PlanCase("an operator that is nowhere in the cluster is missed: \(name)")
                .given(primary.pod("system/\(name)-1", on: "w-3", app: "o")).reports(.operatorBudget)
                .withSeverity(isThere ? .note : .warning).saying(
                    "…; the drain may hang, because the cluster has no CloudNativePG pod to do that",
                    !isThere
                )
        }
        for labels in ordinary {
            let single = protectedPods(labels, on: ["w-1"], of: "ReplicaSet").with(
                "x",
                "metadata.labels",
                FakeAPIJSONValue(labels)
            )
            PlanCase("a budget that nobody lifts is an obstacle, whatever its vendor lifts elsewhere: \(labels)")
                .given(single.controller("ReplicaSet", "db/x").pod("db/y-1", on: "w-2"))
                .obstacles([.impossibleBudget]).takes(inAnyOrder: ["w-2", "w-3"])
                .forced(["w-1"], ["db/x-1": "w-2"]).isRefused(where: \.isBudgetViolation)
        }
        for (labels, end) in conditions {
            PlanCase("a budget that its operator lifts for no cordon is waited for: \(end)")
                .given(protectedPods(labels, of: "StatefulSet")).obstacle().of(.exhaustedBudget)
                .advising("wait until \(end), then plan again")
        }

        // Since version 1.18.3, Rook uses `matchExpressions` instead of `matchLabels`.
        let osds = three.each(1...6) {
            $0.pod(
                "storage/osd-\($1)",
                on: "w-\(($1 + 1) / 2)",
                of: "ReplicaSet/osd-\($1)",
                app: "rook-ceph-osd",
                pinned: true
            )
        }
        .budget("storage/osd", ["maxUnavailable": 1], selecting: ["app": "rook-ceph-osd"])
        let expression: FakeAPIJSONValue = ["matchExpressions": [SpecBuilder.requirement("app", in: ["rook-ceph-osd"])]]
        PlanCase("the storage pods of a node go together, however Rook selects them")
            .given(osds, osds.with("osd", "spec.selector", expression)).obstacles([]).takes(count: 3)

        // The pooler pod also has the cluster's label, but cannot become the primary.
        for domain in ["cnpg.io", "k8s.enterprisedb.io"] {
            let alone = protectedPods(
                ["\(domain)/cluster": "x", "\(domain)/instanceRole": "primary"],
                on: ["w-1"],
                of: "Cluster"
            )
            PlanCase("a database of one instance cannot be moved by its operator: \(domain)")
                .given(alone.pod("db/pooler", on: "w-2", labels: ["\(domain)/cluster": "x"]))
                .obstacles([.impossibleBudget]).advising(
                    "…second instance to the database's Cluster resource, or set its enablePDB to false…"
                )
                .never(.unknownController)
        }

        // An operator's PDB that normally allows one eviction is an ordinary PDB. A broken pod uses it up.
        for labels in [["app": "rook-ceph-mon"], ["strimzi.io/name": "c-kafka"], ["cnpg.io/instanceRole": "replica"]] {
            let members = three.each(1...3) {
                $0.pod("db/x-\($1)", on: "w-\($1)", of: "StatefulSet/x-\($1)", app: "x", ready: $1 < 3, labels: labels)
            }
            PlanCase("a budget that a broken pod has spent is spent, whoever made it: \(labels)")
                .given(members.budget("db/x", ["minAvailable": 2], selecting: labels))
                .takes(["w-3"]).obstacles(only: [.exhaustedBudget]).obstacle(on: "w-1")
        }
    }
}

/// Workloads without a PDB, in a cluster with free capacity.
private enum DefaultBudgetCases {
    static func members(of kind: String, on nodes: [String], restart: FakeAPIJSONValue = "Always") -> TestCluster {
        TestCluster(workers: 4).pods("db/x", on: nodes, of: kind, spec: ["restartPolicy": restart])
    }

    @PlanCases static var cases: [PlanCase] {
        // One old pod and one new pod, as during a canary release. One pod serves while the other moves.
        for (part, whole) in [("ReplicaSet", "Rollout"), ("ReplicationController", "DeploymentConfig")] {
            let canary = TestCluster(workers: 4).each(zip(["shop/web-old", "shop/web-new"], twoWorkers)) {
                $0.controller(part, $1.0, app: "web", manager: "\(whole)/web")
                    .pod("\($1.0)-1", on: $1.1, of: part, app: "web")
            }
            PlanCase("the versions of a rollout share one default budget: \(whole)")
                .given(canary).only("w-1", "w-2").maxOut(2).rounds([2]).never(.singleReplica)
        }
        for kind in ["Cluster", "VitessShard", "StatefulSet"] {
            PlanCase("members of a database without a budget leave one by one, whoever makes them: \(kind)")
                .given(members(of: kind, on: threeWorkers)).only("w-1", "w-2").maxOut(2).rounds([2])
                .given(members(of: kind, on: threeWorkers)).only("w-1", "w-2").maxOut(2).defaultBudget(nil).rounds([1])
                .modifyingPlan { $0.policy.defaultBudget = .count(1) }.isRefused()
        }
        PlanCase("members of a database on one node leave it in as many rounds")
            .given(members(of: "VitessShard", on: ["w-1", "w-1", "w-1"])).only("w-1").rounds([3]).obstacles([])
        PlanCase("steps of a workflow are no members of anything, and leave together")
            .given(members(of: "Workflow", on: ["w-1", "w-1", "w-1"], restart: "Never")).only("w-1").rounds([1])
    }
}

/// Single-pod workloads that are behind one Service, or that belong to one custom resource of an operator.
private enum ServiceGroupCases {
    /// The workloads `shop/keeper-a`, `-b` and `-c` behind one Service, each on a different node.
    static func quorum(of kind: String = "StatefulSet", pinned: Bool = false) -> TestCluster {
        three.service("shop/keeper").each(zip(["a", "b", "c"], threeWorkers)) { situation, member in
            let (id, labels) = ("shop/keeper-\(member.0)", ["member": member.0])
            return situation.object(kind, id, api: "apps/v1", ["spec": ["replicas": 1]])
                .pod("\(id)-0", on: member.1, of: kind, app: "keeper", pinned: pinned, labels: labels)
        }
    }

    /// Three single-pod StatefulSets under one PDB, like a Crunchy database or Rook's Ceph managers.
    ///
    /// - Parameter apps: the app of each of the three workloads.
    static func system(of apps: [String], keeping least: FakeAPIJSONValue, pinned: Bool = false) -> TestCluster {
        let labels = ["cluster": "pg"]
        return three.budget("shop/pg", ["minAvailable": least], selecting: labels).each(0...2) { situation, number in
            let (id, app, node) = ("shop/pg-\(number + 1)", apps[number], threeWorkers[number])
            let spec = pinned ? SpecBuilder.pinned(to: node) : [:]
            return situation.controller("StatefulSet", id, app: app, manager: "PostgresCluster/pg", template: spec)
                .pod("\(id)-0", on: node, of: "StatefulSet", app: app, labels: labels, spec: spec)
        }
    }

    /// Two workloads of one manager, whose pods are pinned to their nodes.
    static func pair(_ kind: String, _ names: [String], manager: String) -> TestCluster {
        TestCluster(workers: 2).each(zip(names, twoWorkers)) {
            $0.controller(kind, "shop/\($1.0)", app: "store", manager: manager)
                .pod("shop/\($1.0)-0", on: $1.1, of: kind, app: "store", pinned: true)
        }
    }

    @PlanCases static var cases: [PlanCase] {
        let overlapping = quorum().with("keeper", "spec.selector", ["left": "yes"])
            .service("shop/other", ["selector": ["right": "yes"]])
            .each([("a", "left"), ("b", "left"), ("b", "right"), ("c", "right")]) {
                $0.with("keeper-\($1.0)-0", "metadata.labels.\($1.1)", "yes")
            }
        let oneDisk = quorum().claim("shop/data", to: "disk", mode: "ReadWriteOnce")
            .each(["keeper-a-0", "keeper-b-0"]) { $0.with($1, "spec", adding: SpecBuilder.mounting("data")) }
        let guarded = quorum().budget("shop/a", ["maxUnavailable": 1], selecting: ["member": "a"])
        let partners: [(which: String, situation: TestCluster, names: [String])] = [
            ("all that there is behind a Service", quorum(), ["a", "b", "c"]),
            ("none beside a workload that can lose a pod", quorum().with("keeper-a", "spec.replicas", 2), []),
            ("none that nothing selects", quorum().with("keeper", "spec.selector", [:]), []),
            ("those of Services that overlap", overlapping, ["a", "b", "c"]),
            ("not one with a budget of its own", guarded, ["b", "c"]),
            ("not one that can only leave with another", oneDisk, ["a", "c"]),
        ]
        let last = WorkloadID(kind: "StatefulSet", namespace: "shop", name: "keeper-c")
        for (which, situation, names) in partners {
            PlanCase("workloads of one pod share a default budget: \(which)")
                .given(situation)
                .inCluster { $0.serviceGroups[last, default: []].map(\.name) == names.map { "keeper-\($0)" } }
        }
        PlanCase("single pods without an identity are no quorum, though they share a Service")
            .given(quorum(of: "ReplicaSet")).inCluster { $0.serviceGroups.isEmpty }
            .given(quorum(of: "ReplicaSet").with("keeper-a-0", "status.conditions", [SpecBuilder.ready("False")]))
            .only("w-2", "w-3").takes(count: 2)
        // PD is the kind that the TiDB operator uses for its members.
        PlanCase("a quorum of single pods never leaves at once, also where each has an unknown controller")
            .given(quorum(), quorum(of: "PD")).maxOut(3).takes(count: 3).inEachWave { $0.moves.count <= $0.rounds }
            .given(quorum(pinned: true)).maxOut(3).waves(ofSizes: [1, 1, 1])

        PlanCase("a member of a system is not missed while its budget keeps others in place")
            .given(system(of: ["pg", "pg", "pg"], keeping: 1)).takes(count: 3).never(.singleReplica)
        PlanCase("single pods are missed if all may leave at once, or if they do different work")
            .given(system(of: ["pg", "pg", "pg"], keeping: 0), system(of: ["pg", "pooler", "backup"], keeping: 1))
            .reports(.singleReplica, times: 3)
        // Example: Ceph monitors, which Rook pins to their nodes.
        for least in [1, 0] {
            PlanCase("a member that waits for its node is away, and down only if all may be: \(least) must stay")
                .given(system(of: ["mon", "mon", "mon"], keeping: FakeAPIJSONValue(least), pinned: true)).takes(
                    count: 3
                )
                .reports(.pinnedPod, times: 3).each { ($0.outage != nil) == (least == 0) }
        }
        // Examples: the leaders and followers of a Redis cluster, and Ceph monitors.
        for kind in ["StatefulSet", "Deployment"] {
            PlanCase("workloads of one object of an operator are never down together: \(kind)")
                .given(pair(kind, ["leader", "follower"], manager: "Store/one")).maxOut(2).waves(ofSizes: [1, 1])
        }
        PlanCase("whoever installs things for somebody makes no system of them")
            .given(pair("StatefulSet", ["mail", "wiki"], manager: "HelmRelease/one")).maxOut(2).waves(ofSizes: [2])
    }
}

/// A LeaderWorkerSet with the groups `ai/llm-0` and `ai/llm-1`, on four of five nodes. Each group has a leader and a
/// worker.
private enum LeaderWorkerSetCases {
    static func both(pinned: Bool = false) -> TestCluster {
        TestCluster(workers: 5).controller("StatefulSet", "ai/llm", replicas: 2).each(0...1) { situation, group in
            let labels = [
                "leaderworkerset.sigs.k8s.io/name": "llm", "leaderworkerset.sigs.k8s.io/group-index": "\(group)",
            ]
            let (id, kind) = ("ai/llm-\(group)", "StatefulSet")
            return situation.controller(kind, id, app: "llm")
                .pod(id, on: "w-\(2 * group + 1)", of: kind, pinned: pinned, labels: labels)
                .pod("\(id)-1", on: "w-\(2 * group + 2)", of: kind, app: "llm", pinned: pinned, labels: labels)
        }
    }

    @PlanCases static var cases: [PlanCase] {
        PlanCase("two groups are never down at once")
            .given(both()).maxOut(4).takes(count: 5).inEachWave { $0.moves.count <= $0.rounds }
            .holds { $0.waves.contains { $0.moves.count > 1 } }
            .given(both(pinned: true)).maxOut(4).takes(count: 5).inEachWave { $0.moves.count < 2 }
        PlanCase("a percentage is one of the groups, not of their pods")
            .given(both()).maxOut(4).defaultBudget(.percent(50)).inEachWave { $0.moves.count <= $0.rounds }
    }
}
