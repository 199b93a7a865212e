import ClusterModel
import PlanModel
import Simulation
import Testing

struct AdviceTests {
    @Test(arguments: PlanCases.of(DurableFixCases.cases, SingleReplicaCases.cases, SealedVaultCases.cases))
    func `workloads that would be down are reported with a fix that works`(_ example: PlanCase) throws {
        try example.check()
    }
}

/// A suggested fix must last, because operators revert changes to the objects that they manage.
private enum DurableFixCases {
    /// A workload with one pod, and optionally the object that manages it.
    static func web(
        _ kind: String,
        app: String = "web",
        manager: String? = nil,
        _ spec: FakeAPIJSONValue = [:]
    ) -> TestCluster {
        TestCluster(workers: 2).controller(kind, "shop/web", app: app, manager: manager, template: spec)
            .pod("shop/web-0", on: "w-1", of: kind, app: app, spec: spec)
    }

    @PlanCases static var cases: [PlanCase] {
        let twice = "accept the outage; if two instances can run at once, add a replica first"
        PlanCase("a second replica is asked for where its number is set")
            .given(web("ReplicationController")).only("w-1").reports(.singleReplica)
            .advising("\(twice): kubectl -n shop scale replicationcontroller web --replicas=2")
            .given(web("StatefulSet", manager: "Prometheus/k8s")).only("w-1").reports(.singleReplica)
            .advising("\(twice) (set the replica count in the Prometheus resource k8s, which manages the StatefulSet)")
            .given(web("ReplicationController", manager: "DeploymentConfig/k8s")).only("w-1").reports(.singleReplica)
            .advising("\(twice): kubectl -n shop scale deploymentconfig k8s --replicas=2")

        // Rook restores the node selector, and an OSD keeps its data on a local disk.
        let pinned: [(app: String, manager: String?, fix: String)] = [
            ("web", nil, "remove kubernetes.io/hostname from the pod's nodeSelector, if it can run elsewhere"),
            (
                "rook-ceph-mon", "CephCluster/k8s",
                "change the placement settings in the CephCluster resource k8s, so that the operator moves the pod"
            ),
            (
                "rook-ceph-osd", "CephCluster/k8s",
                "remove the OSD from Ceph first: mark it out, and purge it once its data has moved"
            ),
        ]
        for (app, manager, fix) in pinned {
            PlanCase("a pod that names its node is moved by who wrote that: \(app)")
                .given(web("StatefulSet", app: app, manager: manager, SpecBuilder.pinned(to: "w-1"))).removing("w-1")
                .obstacles([.pinnedPod]).advising(fix)
        }

        // Two controllers would do the same work, and two caches would answer differently.
        PlanCase("no command doubles a pod that may have data of its own")
            .given(web("StatefulSet"), web("ReplicationController", ["volumes": [["name": "data", "emptyDir": [:]]]]))
            .only("w-1").reports(.singleReplica).advising("accept the outage, and schedule it off-peak")
        PlanCase("a budget for one pod names the object that sets the replicas")
            .given(web("StatefulSet", manager: "Keycloak/login").budget("shop/web", ["minAvailable": 1])).only("w-1")
            .obstacle().advising(
                "scale up to 2 replicas in the Keycloak resource login, or lower minAvailable: kubectl -n shop patch pdb web…"
            )

        let worker = web("StatefulSet").budget("shop/worker", ["maxUnavailable": 1])
        for replicas in [0, 1] {
            PlanCase("a budget without pods may be for a workload that rests: \(replicas) replicas")
                .given(worker.controller("Deployment", "shop/worker", replicas: replicas)).reports(.emptyBudget)
                .advising("no action is needed if the PDB is meant for Deployment shop/worker…", replicas == 0)
        }
        let resting = TestCluster(workers: 1).controller("Deployment", "shop/search", replicas: 0)
            .controller("Deployment", "shop/worker", replicas: 0)
        let mend = "correct the PDB's selector, or delete the PDB"
        PlanCase("only a workload that the budget would select is named as the resting one")
            .given(resting.budget("shop/b", ["maxUnavailable": 1], selecting: ["app": "worker"])).reports(.emptyBudget)
            .advising(
                "no action is needed if the PDB is meant for Deployment shop/worker, which is scaled to 0; otherwise \(mend)"
            )
            .given(resting.budget("shop/typo", ["maxUnavailable": 1])).reports(.emptyBudget).advising(mend)
    }
}

/// Which workloads get a downtime warning, and which fix is suggested.
private enum SingleReplicaCases {
    @PlanCases static var cases: [PlanCase] {
        // The snapshot has only nodes and pods, as from `kubectl get nodes,pods`.
        for kind in ["ReplicaSet", "StatefulSet", "Cluster"] {
            let one = TestCluster(workers: 3).pod("shop/web-1", on: "w-1", of: kind)
            PlanCase("a workload that the snapshot does not hold has as many replicas as pods: \(kind)")
                .given(one).takes(count: 3).reports(.singleReplica, times: 1)
                .given(one.pod("shop/web-2", on: "w-2", of: kind)).takes(count: 3).never(.singleReplica)
        }
        // A lack of capacity can be fixed, so it is an obstacle.
        PlanCase("the only pod of such a workload does not wait for its node either where room is short")
            .given(TestCluster().nodes(["w-1"], cpu: "8").nodes(["w-2"]).pod("shop/big", on: "w-1", cpu: "6"))
            .only("w-1").obstacles([.noCapacity])

        // Two database pods are pinned to the only control-plane node. Their PDB allows one eviction, so the node stays
        // in service.
        let slow = SpecBuilder.grace(3600).and(["volumes": [["name": "tmp", "emptyDir": [:]]]])
        let held = TestCluster(workers: 1).nodes(["cp-1"], labels: TestLabels.controlPlane)
            .controller("StatefulSet", "shop/db", replicas: 2).budget("shop/db", ["maxUnavailable": 1])
            .pods("shop/db", on: ["cp-1", "cp-1"], of: "StatefulSet", pinned: true)
            .pod("shop/mail-x", on: "cp-1", spec: slow).pod("shop/wiki-x", on: "w-1", spec: slow)
        PlanCase("nobody is told of outages on a node that stays in service")
            .given(held).takes(["w-1"]).obstacles(only: [.pinnedPod]).on("cp-1").never(.controlPlaneQuorum)
            .finds(times: 3) { $0.severity != .obstacle && $0.pod != nil }.each { $0.pod?.name == "wiki-x" }
            .then { $0.expect("rules", $0.findings.map(\.rule), [.slowShutdown, .singleReplica, .emptyDirectory]) }

        // `Recreate` means that the pod must not run twice, as with the Calico controller. The webhook finding replaces
        // the less specific single-replica finding.
        for (strategy, mayRunTwice) in [("Recreate", false), ("RollingUpdate", true)] {
            let web = TestCluster(workers: 2)
                .controller("Deployment", "shop/web", spec: ["strategy": ["type": .string(strategy)]])
                .controller("ReplicaSet", "shop/web-1", app: "web", manager: "Deployment/web")
                .pod("shop/web-1-x", on: "w-1", app: "web").service("shop/web")
                .webhook("Validating", at: "shop/web", for: "CREATE secrets", ["failurePolicy": "Fail"])
            PlanCase("no second replica is advised for a Deployment that never runs two pods at once: \(strategy)")
                .given(web).only("w-1").never(.singleReplica)
                .reports(.singleWebhookPod).advising("…if two instances can run at once…", mayRunTwice)
                .given(web.budget("shop/web", ["minAvailable": 1])).only("w-1")
                .obstacle().advising("accept an outage by lowering minAvailable to 0…", !mayRunTwice)
        }
    }
}

/// Vault and OpenBao servers, which keep their encryption key only in memory.
private enum SealedVaultCases {
    /// Three servers on three nodes, labeled as by their Helm chart.
    static func servers(_ app: String, manager: String? = nil) -> TestCluster {
        let labels = ["app.kubernetes.io/name": app, "component": "server"]
        return TestCluster(workers: 3).controller("StatefulSet", "safe/x", replicas: 3, manager: manager)
            .pods("safe/x", on: threeWorkers, of: "StatefulSet", labels: labels)
    }

    @PlanCases static var cases: [PlanCase] {
        for (app, program) in [("vault", "vault"), ("openbao", "bao")] {
            PlanCase("a server that comes back sealed is told of once, with the command that unseals it: \(app)")
                .given(servers(app)).takes(count: 3).reports(.sealedVault, times: 1)
                .advising("…: kubectl -n safe exec -ti x-0 -- \(program) operator unseal")
        }
        // The Bank-Vaults operator unseals its servers automatically.
        PlanCase("an injector is no server, and an operator unseals its servers itself")
            .given(servers("vault-agent-injector"), servers("vault", manager: "Vault/vault"))
            .takes(count: 3).never(.sealedVault)
    }
}
