import ClusterModel
import PlanModel
import Simulation
import Testing
import Verifier

struct OperatorTests {
    @Test(arguments: PlanCases.of(LonghornCases.cases, RookCases.cases, KubeVirtCases.cases))
    func `a plan takes into account how an operator manages its pods`(_ example: PlanCase) throws {
        try example.check()
    }
}

/// Longhorn's pods and volumes, and when Longhorn allows a drain.
private enum LonghornCases {
    /// Three nodes, each with an instance manager that has its own PDB.
    static let storage = TestCluster(workers: 3).driver("driver.longhorn.io", on: threeWorkers).each(threeWorkers) {
        let id = "longhorn-system/manager-\($1)"
        let labels = ["longhorn.io/component": "instance-manager", "longhorn.io/node": $1]
        return $0.pod(id, on: $1, of: "InstanceManager/\(id.name)", app: "manager", cpu: "480m", labels: labels)
            .budget(id, ["minAvailable": 1], selecting: labels)
    }

    static func database(replicas: Int, locality: FakeAPIJSONValue = "disabled") -> TestCluster {
        let attributes: FakeAPIJSONValue = ["numberOfReplicas": "\(replicas)", "dataLocality": locality]
        return storage.volume("pv", ["csi": ["driver": "driver.longhorn.io", "volumeAttributes": attributes]])
            .claim("db/data", to: "pv", mode: "ReadWriteOnce")
            .pod("db/pg-0", on: "w-1", of: "StatefulSet", spec: SpecBuilder.mounting("data"))
    }

    @PlanCases static var cases: [PlanCase] {
        PlanCase("an instance manager goes with its node, and no other node has to take it")
            .given(storage.pod("shop/web", on: "w-1").pods("shop/big", on: ["w-2", "w-3"], cpu: "3200m"))
            .removing("w-1").takes(["w-1"]).moves(pods: ["web"])
        PlanCase("Longhorn is known to make the pod again by which several nodes use a volume")
            .given(storage.pod("longhorn-system/share", on: "w-1", of: "ShareManager/pvc-1", app: "share"))
            .takes(count: 3).never(.unknownController)
        PlanCase("a volume with one replica may keep its node in service")
            .given(database(replicas: 1)).obstacles([])
            .warns(.notChecked, times: 1).saying("…PVC db/data was created with only 1 replica…")
            .given(database(replicas: 3)).obstacles([]).warns(.notChecked, times: 0)
        // If all replicas of a volume were on cordoned nodes, Longhorn would remove none of their PDBs.
        for (replicas, maxOut) in [(1, 1), (2, 1), (3, 2)] {
            PlanCase("fewer nodes are out at once than a volume has replicas: \(replicas)")
                .given(database(replicas: replicas)).maxOut(3).takes(count: 3)
                .holds { $0.waves.map(\.nodes.count).max() == maxOut }
                .forced(threeWorkers)
                .isRefused(for: .wave(.tooManyOfService("Longhorn's storage", 3, limit: maxOut), wave: 1))
                .then { outcome in
                    // A run has drained `w-3`: its instance manager is gone, and its volume replicas are down.
                    var drained = outcome.situation
                    drained.objects.removeAll { $0["kind"] == "Pod" && $0["metadata", "name"] == "manager-w-3" }
                    let verifier = try drained.verifier(of: outcome.plan)
                    let joining = verifier.nodesSafeToDrain(
                        among: ["w-2"],
                        whileUnavailable: ["w-3"],
                        draining: [],
                        at: drained.now
                    )
                    outcome.expect("joining", joining, maxOut > 1 ? ["w-2"] : [])
                }
        }
        PlanCase("a volume whose only replica lies beside its pod keeps the node in service")
            .given(database(replicas: 1, locality: "strict-local")).only("w-1").obstacles([.evictionForbidden])
            .forced(["w-1"], ["db/pg-0": "w-2"]).isRefused(where: \.isUnproven)
    }
}

/// Rook's per-node helpers. Each is a single-pod Deployment that is pinned to a node with Ceph pods.
private enum RookCases {
    /// Three nodes, each with a pinned pod of `app`. `w-1` also has a pod that can move.
    static func everywhere(_ app: String) -> TestCluster {
        TestCluster(workers: 3).pod("shop/web", on: "w-1").each(threeWorkers) {
            $0.controller("ReplicaSet", "rook-ceph/\(app)-\($1)", app: app, template: SpecBuilder.pinned(to: $1))
                .pod("rook-ceph/\(app)-\($1)-x", on: $1, app: app, pinned: true)
        }
    }

    @PlanCases static var cases: [PlanCase] {
        for app in ["rook-ceph-exporter", "rook-ceph-crashcollector"] {
            PlanCase("a helper of Rook goes with its node, and keeps none from being replaced: \(app)")
                .given(everywhere(app)).removing("w-1").takes(["w-1"]).moves(pods: ["web"])
                .given(everywhere(app)).takes(count: 3).finds(times: 0) { $0.pod?.namespace == "rook-ceph" }
        }
        // The pod's data would be lost with the machine.
        PlanCase("a store that names its node keeps it from being replaced")
            .given(everywhere("rook-ceph-osd"), everywhere("postgres")).removing("w-1").takes([]).obstacles([.pinnedPod]
            )
            .forced(["w-1"], ["shop/web": "w-2"]).isRefused(where: { $0.moveFault == .missing(node: "w-1") })
    }
}

/// KubeVirt live-migrates a virtual machine only if two nodes can write to its disks at once.
private enum KubeVirtCases {
    /// - Parameter grace: the termination grace period, in seconds.
    static func machine(_ mode: String, claim: String = "erp-disk", grace: Int = 3600) -> TestCluster {
        let disk: FakeAPIJSONValue = ["name": "disk", "persistentVolumeClaim": ["claimName": .string(claim)]]
        let spec = SpecBuilder.grace(grace).and(["volumes": [disk, ["name": "private", "emptyDir": [:]]]])
        return TestCluster(workers: 2).launcher("erp", on: "w-1", spec)
            .volume("pv-erp", [:], mode: mode).claim("shop/\(claim)", to: "pv-erp", mode: mode)
    }

    @PlanCases static var cases: [PlanCase] {
        let (shared, tied) = (machine("ReadWriteMany"), machine("ReadWriteOnce"))
        let away = ["shop/virt-launcher-erp": "w-2"]
        PlanCase("a machine whose disk only one node can use stays, as its operator denies the eviction")
            .given(tied.guarding("erp")).only("w-1").obstacles([.impossibleBudget]).saying("…PVC shop/erp-disk…")
            .advising("stop the virtual machine…").forced(["w-1"], away).isRefused(where: \.isBudgetViolation)
        PlanCase("its operator moves a machine with shared disks, and the state of its firmware")
            .given(
                shared.guarding("erp"),
                machine("ReadWriteOnce", claim: "persistent-state-for-erp-x1").guarding("erp")
            )
            .only("w-1").obstacles([]).moves(to: ["w-2"])
        PlanCase("a machine without a budget moves all the same if its disk is shared")
            .given(shared).only("w-1").obstacles([]).never(.unknownController, .emptyDirectory)
            .given(tied).only("w-1").obstacles([.evictionForbidden]).never(.unknownController, .emptyDirectory)
            .forced(["w-1"], away).isRefused()
        PlanCase("a machine whose instance was not read is named as not checked")
            .given(shared).only("w-1").warns(.notChecked).saying("…evictionStrategy…")
            .given(shared.guarding("erp")).only("w-1").never(.notChecked)
        let (quick, quickAndTied) = (machine("ReadWriteMany", grace: 180), machine("ReadWriteOnce", grace: 180))
        PlanCase("a machine restarts elsewhere if its instance has no strategy that migrates it")
            .given(
                quick.instance("erp", nil),
                quick.instance("erp", "None"),
                quickAndTied.instance("erp", "LiveMigrateIfPossible", isMigratable: false)
            )
            .only("w-1").obstacles([]).moves(to: ["w-2"]).warns(.singleReplica).saying("…instead of live-migrating it…")
        PlanCase("a machine that its instance migrates has no outage, and its shutdown takes no time")
            .given(shared.instance("erp", "LiveMigrate"), shared.instance("erp", "LiveMigrateIfPossible"))
            .only("w-1").takes(["w-1"]).never(.singleReplica, .notChecked, .slowShutdown)
        PlanCase("a machine that must migrate and cannot stays, whatever is waived")
            .given(shared.instance("erp", "LiveMigrate", isMigratable: false)).only("w-1")
            .waiving(.evictionForbidden, ["shop/erp"]).obstacles([.evictionForbidden]).forced(["w-1"], away).isRefused()
        PlanCase("a drain waits for the shutdown of a machine that is not migrated")
            .given(tied.instance("erp", nil)).only("w-1").obstacles([.slowShutdown])
        let scratchDisk: FakeAPIJSONValue = [["name": "root", "containerDisk": [:]]]
        PlanCase("a shutdown needs a waiver if it loses a disk, or if nothing starts the machine again")
            .given(quick.instance("erp", nil).with("erp", "spec.volumes", scratchDisk))
            .only("w-1").obstacles([.emptyDirectory])
            .given(quick.instance("erp", "LiveMigrate").with("erp", "spec.volumes", scratchDisk))
            .only("w-1").obstacles([])
            .given(quick.instance("erp", nil).with("erp", "metadata.ownerReferences", nil))
            .only("w-1").obstacles([.evictionForbidden])

        // The hotplug disk's pod is pinned to the node, and is owned by the virtual machine's pod.
        let attached = shared.guarding("erp")
            .pod("shop/hp-volume", on: "w-1", of: "Pod/virt-launcher-erp", app: "disk", pinned: true)
            .with("hp-volume", "metadata.labels", adding: ["kubevirt.io": "hotplug-disk"])
            .with("hp-volume", "spec.tolerations", [["operator": "Exists"]])
        PlanCase("a disk that was attached to a running machine follows it, and nobody has to see to that")
            .given(attached)
            .only("w-1").moves(pods: ["virt-launcher-erp"]).finds(times: 0) { $0.pod?.name == "hp-volume" }
            .given(attached).removing("w-1").takes(["w-1"])
    }
}

extension TestCluster {
    /// Adds the `virt-launcher` pod of a virtual machine.
    fileprivate func launcher(_ machine: String, on node: String, _ spec: FakeAPIJSONValue = [:]) -> TestCluster {
        let (owner, labels) = ("VirtualMachineInstance/\(machine)", ["kubevirt.io/created-by": machine])
        return pod("shop/virt-launcher-\(machine)", on: node, of: owner, labels: labels, spec: spec)
    }

    /// Adds the VirtualMachineInstance of a VirtualMachine, with this `evictionStrategy`.
    fileprivate func instance(_ machine: String, _ strategy: String?, isMigratable: Bool = true) -> TestCluster {
        let condition: FakeAPIJSONValue = ["type": "LiveMigratable", "status": isMigratable ? "True" : "False"]
        return object(
            "VirtualMachineInstance",
            "shop/\(machine)",
            api: "kubevirt.io/v1",
            metadata: SpecBuilder.owned(by: "VirtualMachine/\(machine)"),
            ["spec": strategy.map { ["evictionStrategy": .string($0)] } ?? [:], "status": ["conditions": [condition]]]
        )
    }

    /// Adds the PDB that KubeVirt, up to 1.6, creates for each virtual machine that must not simply be evicted.
    fileprivate func guarding(_ machine: String) -> TestCluster {
        budget("shop/\(machine)", ["minAvailable": 1], selecting: ["kubevirt.io/created-by": machine])
    }
}
