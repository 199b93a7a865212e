import ClusterModel
import PlanModel
import Simulation
import Testing
import Verifier

struct VolumeTests {
    @Test(arguments: PlanCases.of(VolumeAttachmentCases.cases, SharedDiskCases.cases, VolumeProvisioningCases.cases))
    func `a pod moves only to a node that can use its volumes`(_ example: PlanCase) throws { try example.check() }

    @Test(arguments: DataLossCases.cases)
    func `no data is lost or left on a node without a finding`(_ example: PlanCase) throws { try example.check() }
}

private let csi = "disk.csi.example"

/// Three nodes that can each attach `limit` volumes of the driver.
private func attaching(_ limit: FakeAPIJSONValue?, by driver: String = csi) -> TestCluster {
    TestCluster(workers: 3).driver(driver, on: threeWorkers, limit.map { ["allocatable": ["count": $0]] } ?? [:])
}

extension TestCluster {
    /// Adds the pods `db/pg0` and so on, one per node. Each has its own volume, or all share the first one.
    fileprivate func databases(
        on nodes: [String],
        _ source: FakeAPIJSONValue = SpecBuilder.disk(of: csi),
        mode: String = "ReadWriteOnce",
        sharing: Bool = false
    ) -> TestCluster {
        each(0..<(sharing ? 1 : nodes.count)) {
            $0.volume("pv-\($1)", source, mode: mode).claim("db/claim-\($1)", to: "pv-\($1)", mode: mode)
        }
        .each(zip(0..., nodes)) {
            $0.pod(
                "db/pg\($1.0)",
                on: $1.1,
                of: "StatefulSet",
                spec: SpecBuilder.mounting("claim-\(sharing ? 0 : $1.0)")
            )
        }
    }
}

/// Volume attachment limits, and which volumes a node can reach.
private enum VolumeAttachmentCases {
    /// The former in-tree plugins, the field that names the disk, and the CSI driver that replaces each plugin.
    static let formerPlugins: [(field: String, disk: String, driver: String)] = [
        ("awsElasticBlockStore", "volumeID", "ebs.csi.aws.com"),
        ("gcePersistentDisk", "pdName", "pd.csi.storage.gke.io"),
        ("azureDisk", "diskURI", "disk.csi.azure.com"), ("cinder", "volumeID", "cinder.csi.openstack.org"),
        ("vsphereVolume", "volumePath", "csi.vsphere.vmware.com"),
    ]

    /// A pod on `w-1`, whose volume has a VolumeAttachment with this status for each of these nodes.
    static func attached(_ statuses: [String: FakeAPIJSONValue]) -> TestCluster {
        let cluster = TestCluster(workers: 3).volume("disk").claim("shop/data", to: "disk")
            .workload("shop/wiki", on: ["w-1"], spec: SpecBuilder.mounting("data"))
        return statuses.reduce(cluster) { cluster, entry in
            let spec: FakeAPIJSONValue = ["nodeName": .string(entry.key), "source": ["persistentVolumeName": "disk"]]
            let fields: FakeAPIJSONValue = ["spec": spec, "status": entry.value]
            return cluster.object("VolumeAttachment", "csi-\(entry.key)", api: "storage.k8s.io/v1", fields)
        }
    }

    @PlanCases static var cases: [PlanCase] {
        let stuck: FakeAPIJSONValue = ["attached": true, "detachError": ["message": "no such machine"]]
        PlanCase("a volume that fails to detach from another node keeps its pod in place")
            .given(attached(["w-1": ["attached": true], "w-0": stuck]))
            .obstacles([.evictionForbidden]).saying("…fails to detach from w-0…")
            .given(attached(["w-1": ["attached": true]]), attached(["w-2": stuck])).obstacles([])
        PlanCase("pods go where their volumes can be attached, and nowhere else")
            .given(attaching(2).databases(on: ["w-1", "w-1", "w-2", "w-3"])).removing("w-1").moves(to: ["w-2", "w-3"])
            .redirected(to: "w-2").isRefused(at: "w-2", .volumeLimit(driver: csi, volumes: 3, limit: 2))
        PlanCase("where too few can be attached, the driver and its limit are named")
            .given(attaching(2).databases(on: ["w-1", "w-1", "w-2", "w-3", "w-3"])).canLeave(false)
            .obstacle().saying("…2 volumes of \(csi)…").saying("…attach limit per node: 2…")
        let former: FakeAPIJSONValue = ["awsElasticBlockStore": ["volumeID": "vol-1"]]
        PlanCase("a volume of Kubernetes' own former plugin counts for the driver that attaches it")
            .given(attaching(1, by: "ebs.csi.aws.com").databases(on: threeWorkers, former))
            .removing("w-1").obstacle().saying("…ebs.csi.aws.com…")
        for (field, disk, driver) in formerPlugins {
            let named = attaching(1, by: driver).each(zip(["a", "b", "c"], threeWorkers)) {
                $0.pod("db/\($1.0)", on: $1.1, spec: ["volumes": [["name": "data", field: [disk: "disk-\($1.0)"]]]])
            }
            let fault = PlanViolation.DestinationNodeViolation.volumeLimit(driver: driver, volumes: 2, limit: 1)
            let claim = PlanViolation.target(PodID(namespace: "db", name: "a"), to: "w-2", fault, wave: 1)
            PlanCase("a disk that a pod names without a claim counts, too: \(field)")
                .given(named).canLeave(false).obstacle().saying("…1 volume of \(driver)…")
                .forced(["w-1"], ["db/a": "w-2"]).violations { $0 == [claim] }
        }
        PlanCase("a volume counts once, however many pods of a node use it")
            .given(attaching(1).databases(on: ["w-1", "w-1"], sharing: true)).removing("w-1")
            .holds { Set($0.moves.map(\.to)).count == 1 }
        PlanCase("a driver without a limit, and volumes of other drivers, do not count")
            .given(
                attaching(nil).databases(on: threeWorkers),
                attaching(1, by: "other.example").databases(on: threeWorkers)
            )
            .canLeave()
        let waiting = attaching(1).databases(on: threeWorkers).with("claim-0", "status.phase", "Pending")
            .with("claim-0", "spec", ["storageClassName": "block", "accessModes": ["ReadWriteOnce"]])
            .object(
                "StorageClass",
                "block",
                ["provisioner": .string(csi), "volumeBindingMode": "WaitForFirstConsumer"]
            )
        PlanCase("a claim that waits for its pod is attached by its class's driver").given(waiting).removing("w-1")
            .obstacles([.noCapacity])
        let single = attaching(nil).databases(on: ["w-1"])
        PlanCase("a pod waits for its node where the driver of its volume has registered on no other")
            .given(single.with("w-2", "spec.drivers", []).with("w-3", "spec.drivers", [])).only("w-1").moves(to: ["w-1"]
            )
            .reports(.volume).saying("…none of them has the volume driver … registered…")
            .redirected(to: "w-2").isRefused(at: "w-2", .volumeLimit(driver: csi, volumes: 1, limit: 0))
        let local = single.with("pv-0", "spec", adding: SpecBuilder.reached(from: ["w-1"]))
        PlanCase("a volume that was made for one pod alone ties nobody to its place")
            .given(local).canLeave(false)
            .given(local.with("claim-0", "metadata", adding: SpecBuilder.owned(by: "Pod/pg0"))).removing("w-1").moves(
                pods: [
                    "pg0"
                ])

        // `w-3` is the only node in its zone. It has a search server with a zonal disk, and a pod without affinity
        // rules.
        let search = TestCluster()
            .each(zip(threeWorkers, ["a", "b", "c"])) { $0.nodes([$1.0], labels: [TestLabels.zone: $1.1]) }
            .pod("ci/runner-0", on: "w-3", of: "StatefulSet")
            .pods(
                "log/es",
                on: threeWorkers,
                of: "StatefulSet",
                spec: SpecBuilder.antiAffinity(from: "es", by: TestLabels.zone)
            )
            .with("es-2", "spec", adding: SpecBuilder.mounting("data"))
            .volume("disk", SpecBuilder.reached(from: ["c"], by: TestLabels.zone)).claim("log/data", to: "disk")
        PlanCase("an obstacle of anti-affinity names the pod that has the rule")
            .given(search).removing("w-3").obstacles(only: [.volume, .podAntiAffinity])
            .each { $0.pod?.description == "log/es-2" }
    }
}

/// Disks that several pods use.
private enum SharedDiskCases {
    /// A website pod and a jobs pod on the first node, which write to the same disk.
    static func site(nodes: Int = 3, mode: String = "ReadWriteOnce", jobs: FakeAPIJSONValue = [:]) -> TestCluster {
        TestCluster(workers: nodes).volume("disk", mode: mode).claim("shop/files", to: "disk", mode: mode)
            .pod("shop/web-1", on: "w-1", spec: SpecBuilder.mounting("files"))
            .pod("shop/jobs-1", on: "w-1", spec: SpecBuilder.mounting("files").and(jobs))
    }

    static let san: FakeAPIJSONValue = ["targetPortal": "10.0.0.9:3260", "iqn": "iqn.2026-01.example:san", "lun": 0]

    /// Inline volumes. For most of them, the scheduler allows only one pod per node to use the same disk.
    static let named: [(kind: String, disk: FakeAPIJSONValue, maySharePlace: Bool)] = [
        ("iscsi", san, false), ("iscsi", san.and(["readOnly": true]), true),
        ("rbd", ["monitors": ["10.0.0.9"], "pool": "kube", "image": "disk"], false),
        ("awsElasticBlockStore", ["volumeID": "vol-1", "readOnly": true], false),
        ("gcePersistentDisk", ["pdName": "disk", "readOnly": true], true),
    ]

    @PlanCases static var cases: [PlanCase] {
        PlanCase("pods that share a disk are named if the scheduler may part them, whatever other pods they seek")
            .given(site(), site(jobs: SpecBuilder.affinity("jobs"))).only("w-1").reports(.wrongNode, times: 1)
            .saying("…share PVC shop/files…").advising("…podAffinity…")
        PlanCase("nobody is warned where they stay together, or need not")
            .given(site(jobs: SpecBuilder.affinity("web")), site(nodes: 2), site(mode: "ReadWriteMany")).only("w-1")
            .never(.wrongNode)
        for (driver, isListed) in [(csi, false), ("nfs.csi.k8s.io", true)] {
            let apart = attaching(nil, by: driver).databases(
                on: threeWorkers,
                SpecBuilder.disk(of: driver),
                sharing: true
            )
            PlanCase("whether a volume for one node binds its pods, its driver says, or else a list: \(driver)")
                .given(apart).canLeave(isListed)
                .given(apart.object("CSIDriver", driver, ["spec": ["attachRequired": .bool(isListed)]]))
                .canLeave(!isListed)
        }
        // The volume stays attached while one of its pods is on the node. The PDB keeps the second pod there until the
        // first is Ready again.
        let pair = attaching(nil).databases(on: ["w-1", "w-1"], sharing: true)
        let both = ["db/pg0": "w-2", "db/pg1": "w-2"]
        PlanCase("pods that share a volume leave together or not at all")
            .given(pair.budget("db/all", ["maxUnavailable": 1, "selector": [:]])).only("w-1").waves([])
            .obstacles([.budgetDeadlock]).forced(["w-1"], both, rounds: 2).isRefused()
            .given(pair.budget("db/all", ["maxUnavailable": 2, "selector": [:]])).only("w-1").waves(count: 1)
            .obstacles([]).forced(["w-1"], both).isRefused(false)
        // Only `w-3` is available while both nodes are out of service.
        for (kind, disk, maySharePlace) in named {
            let two = TestCluster(workers: 3).each(zip(["db/one", "db/two"], twoWorkers)) {
                $0.controller("ReplicaSet", $1.0)
                    .pods($1.0, on: [$1.1], spec: ["volumes": [["name": "disk", kind: disk]]])
            }
            PlanCase("two pods with one disk share a node only where the scheduler lets them: \(kind) \(disk.text)")
                .given(two).only("w-1", "w-2").maxOut(2).holds { ($0.waves.count == 1) == maySharePlace }
                .forced(twoWorkers, ["db/one-1": "w-3", "db/two-1": "w-3"])
                .isRefused(
                    !maySharePlace,
                    where: { if case .target(_, "w-3", .takenDisk, _) = $0 { true } else { false } }
                )
        }
    }
}

/// Volumes that are not provisioned yet. They can be created only where the StorageClass allows it and the driver
/// reports capacity.
private enum VolumeProvisioningCases {
    /// Zone a has one node, with a pod whose next volume is not provisioned yet.
    static func zonal(_ zones: [String], isEphemeral: Bool) -> TestCluster {
        let topology: FakeAPIJSONValue = [
            "matchLabelExpressions": [["key": .string(TestLabels.zone), "values": SpecBuilder.list(zones)]]
        ]
        let nodes = TestCluster().nodes(["a-1"], labels: [TestLabels.zone: "a"])
            .nodes(["b-1", "b-2"], labels: [TestLabels.zone: "b"])
            .object(
                "StorageClass",
                "fast",
                ["volumeBindingMode": "WaitForFirstConsumer", "allowedTopologies": [topology]]
            )
        if isEphemeral { return nodes.podWithEphemeralVolume("sort-0", on: "a-1", class: "fast", source: [:]) }
        let claim: FakeAPIJSONValue = ["spec": ["storageClassName": "fast"], "status": ["phase": "Pending"]]
        return nodes.pod("shop/sort-0", on: "a-1", spec: SpecBuilder.mounting("data"))
            .object("PersistentVolumeClaim", "shop/data", claim)
    }

    /// Nodes with this much free storage, in GiB. The pods `a`, `b` and `c` each have an ephemeral volume of 100 GiB,
    /// which is not counted as free.
    static func lvm(free: [Int], podsOn nodes: [String] = ["w-1"]) -> TestCluster {
        TestCluster().object("CSIDriver", "topolvm.io", ["spec": ["storageCapacity": true]])
            .object("StorageClass", "lvm", ["provisioner": "topolvm.io", "volumeBindingMode": "WaitForFirstConsumer"])
            .each(zip(1..., free)) { situation, node in
                let (name, labels) = ("w-\(node.0)", ["topology.topolvm.io/node": "w-\(node.0)"])
                return situation.nodes([name], labels: labels)
                    .pool(name, node.1, for: ["matchLabels": FakeAPIJSONValue(labels)])
            }
            .each(zip(["a", "b", "c"], nodes)) {
                $0.podWithEphemeralVolume($1.0, on: $1.1, class: "lvm", source: SpecBuilder.disk(of: "topolvm.io"))
            }
    }

    @PlanCases static var cases: [PlanCase] {
        PlanCase("a pod stays where its next volume may be made")
            .given(zonal(["a"], isEphemeral: true), zonal(["a"], isEphemeral: false)).only("a-1").moves(to: ["a-1"])
            .reports(.volume).saying("…StorageClass…").redirected(to: "b-1").isRefused()
            .given(zonal(["a", "b"], isEphemeral: true), zonal(["a", "b"], isEphemeral: false)).only("a-1")
            .holds { $0.moves.first?.to.first == "b" }

        let room = "storage of topolvm.io (class lvm)"
        PlanCase("a new volume goes where its driver has enough room, and nowhere else")
            .given(lvm(free: [5, 20, 120])).removing("w-1").moves(to: ["w-3"]).redirected(to: "w-2")
            .violations { claims in
                guard case .capacity("w-2", let shortage, wave: 1)? = claims.first, claims.count == 1 else {
                    return false
                }
                return (shortage.resource, shortage.requested, shortage.free) == (room, 100 << 30, 20 << 30)
            }
        PlanCase("where no node has the room, driver and size are named")
            .given(lvm(free: [5, 20, 20])).canLeave(false).obstacles([.noCapacity])
            .saying("…requests 100 GiB of \(room)…is 80 GiB of \(room) short…")
        PlanCase("new volumes add up")
            .given(lvm(free: [0, 150, 150], podsOn: ["w-1", "w-1"])).removing("w-1").moves(to: ["w-2", "w-3"])
            .given(lvm(free: [0, 150, 20], podsOn: ["w-1", "w-1"])).canLeave(false)
        PlanCase("what a pod leaves is free for the next one")
            .given(lvm(free: [20, 20, 20, 120], podsOn: threeWorkers)).only("w-1", "w-2", "w-3").takes(count: 3)
            .holds { $0.moves.allSatisfy { $0.to != $0.from } }
        PlanCase("a pool of all nodes takes back what a pod leaves")
            .given(lvm(free: [0, 0, 0])).canLeave(false).given(lvm(free: [0, 0, 0]).pool("all", 20, for: [:]))
            .canLeave()
        let full = lvm(free: [0, 0])
        PlanCase("a pool for no node, and one of another class, is of no use")
            .given(
                full,
                full.pool("none", 500, for: .null).pool("other", 500, for: [:])
                    .with("pool-other", "storageClassName", "ssd")
            )
            .canLeave(false)
        PlanCase("no volume is larger than its driver makes them")
            .given(lvm(free: [0, 500])).canLeave()
            .given(lvm(free: [0, 500]).with("pool-w-2", "maximumVolumeSize", "50Gi")).canLeave(false)
        PlanCase("room is no matter for a volume that is there, or whose driver reports none")
            .given(full.with("a-scratch", "metadata.ownerReferences", nil)).canLeave()
            .given(full.with("topolvm.io", "spec.storageCapacity", false), full.without("CSIStorageCapacity"))
            .canLeave()
    }
}

extension TestCluster {
    fileprivate func pool(_ name: String, _ free: Int, for nodes: FakeAPIJSONValue) -> TestCluster {
        let fields: FakeAPIJSONValue = ["storageClassName": "lvm", "capacity": "\(free)Gi", "nodeTopology": nodes]
        return object("CSIStorageCapacity", "topolvm/pool-\(name)", fields)
    }

    /// Adds a pod with an ephemeral volume of 100 GiB.
    fileprivate func podWithEphemeralVolume(
        _ name: String,
        on node: String,
        class storage: FakeAPIJSONValue,
        source: FakeAPIJSONValue
    ) -> TestCluster {
        let volume: FakeAPIJSONValue = [
            "name": "scratch", "ephemeral": ["volumeClaimTemplate": ["spec": ["storageClassName": storage]]],
        ]
        let (claim, size) = ("\(name)-scratch", FakeAPIJSONValue(["storage": "100Gi"]))
        return pod("shop/\(name)", on: node, spec: ["volumes": [volume]]).volume("pv-\(name)", source, mode: nil)
            .claim("shop/\(claim)", to: "pv-\(name)", mode: "ReadWriteOnce")
            .with(claim, "spec", adding: ["storageClassName": storage, "resources": ["requests": size]])
            .with(claim, "metadata", adding: SpecBuilder.owned(by: "Pod/\(name)"))
    }
}

/// An `emptyDir` is lost with its pod, and `hostPath` data stays on the node. A deleted claim or volume exists only
/// while a pod uses it.
private enum DataLossCases {
    /// Two nodes and a single-pod workload. The pod has one container per mount path, and each mounts a volume of this
    /// source.
    static func mounting(
        _ source: FakeAPIJSONValue,
        at mountPaths: [String],
        readOnly: Bool = false,
        of kind: String = "ReplicationController"
    ) -> TestCluster {
        let containers = mountPaths.map { mountPath -> FakeAPIJSONValue in
            [
                "name": "main",
                "volumeMounts": [["name": "data", "mountPath": .string(mountPath), "readOnly": .bool(readOnly)]],
            ]
        }
        let spec: FakeAPIJSONValue = ["containers": .array(containers), "volumes": [source.and(["name": "data"])]]
        return TestCluster(workers: 2).workload("shop/db", on: ["w-1"], of: kind, spec: spec)
    }

    static func folder(_ path: String, _ type: String, at mountPath: String = "/var/lib/mysql") -> TestCluster {
        mounting(["hostPath": ["path": .string(path), "type": .string(type)]], at: [mountPath])
    }

    static let scratch: [(medium: String, places: [String], holdsData: Bool)] = [
        ("", ["/var/lib/mysql"], true), ("", ["/tmp", "/data"], true), ("", ["/tmpfiles"], true),
        ("", ["/tmp"], false), ("", ["/var/cache/nginx", "/run/"], false),
        ("Memory", ["/var/lib/mysql"], false), ("HugePages-2Mi", ["/hugepages"], false),
    ]

    /// Host paths without workload data: files, sockets, and folders that every node has.
    static let harmless: [(path: String, type: String)] = [
        ("/srv/my.cnf", "File"), ("/srv/mysql.sock", "Socket"), ("/srv/agent.sock", ""), ("/", ""), ("/var/lib", ""),
        ("/etc/ssl/certs", "Directory"), ("/var/run/docker.sock", ""),
        ("/var/lib/kubelet/plugins/x", "DirectoryOrCreate"),
        ("/var/lib/rook/rook-ceph/log", ""), ("/var/lib/rook/exporter", "DirectoryOrCreate"),
        ("/var/lib/k0s/kubelet/plugins/driver.longhorn.io", "DirectoryOrCreate"),
        ("/var/snap/microk8s/common/var/lib/kubelet", "Directory"),
    ]

    static func database(of kind: String?) -> TestCluster {
        TestCluster(workers: 3).claim("shop/data", to: "disk-1").volume("disk-1")
            .pod("shop/db-0", on: "w-1", of: kind, spec: SpecBuilder.mounting("data"))
    }

    @PlanCases static var cases: [PlanCase] {
        for (medium, mountPaths, holdsData) in scratch {
            PlanCase("only what may be data is said to be lost: \(medium) \(mountPaths)")
                .given(mounting(["emptyDir": ["medium": .string(medium)]], at: mountPaths))
                .reports(.emptyDirectory, times: holdsData ? 1 : 0)
        }
        PlanCase("data in a folder of the node blocks it, and no second replica is advised")
            .given(
                folder("/srv/mysql", ""),
                folder("/srv/mysql", "Directory"),
                folder("/srv/mysql", "DirectoryOrCreate")
            )
            .obstacles([.localData]).on("w-1").saying("…data in /srv/mysql on its current node…")
            .given(folder("/srv/mysql", "")).waiving(.localData, ["shop/db"]).obstacles([])
            .reports(.singleReplica).advising("…would not share the volume's data…").advising("…replicas…", false)
        for (path, type) in harmless {
            PlanCase("nobody is warned of what is no data: \(path)").given(folder(path, type)).never(.localData)
        }
        let (source, mountPaths): (FakeAPIJSONValue, [String]) = (
            ["hostPath": ["path": "/srv/mysql"]], ["/var/lib/mysql"]
        )
        PlanCase("nobody is warned where the pod only reads, or stays on its node")
            .given(mounting(source, at: mountPaths, readOnly: true), mounting(source, at: mountPaths, of: "DaemonSet"))
            .never(.localData)
            .given(mounting(source, at: mountPaths).with("db-1", "spec", adding: SpecBuilder.pinned(to: "w-1")))
            .never(.localData)
        // The host path of Rook's folder is configurable, but its daemons mount it at `/run/ceph`.
        for (mountPath, warnings) in [("/run/ceph", 0), ("/csi/", 0), ("/srv/cache", 0), ("/running", 1)] {
            PlanCase("a folder in which programs only meet holds no data: \(mountPath)")
                .given(folder("/srv/rook/exporter", "DirectoryOrCreate", at: mountPath))
                .reports(.localData, times: warnings)
        }
        let second: FakeAPIJSONValue = ["volumes": [source.and(["name": "data"])]]
        PlanCase("a workload with several such pods blocks each of its nodes")
            .given(
                mounting(source, at: mountPaths).pod("shop/db-2", on: "w-2", of: "ReplicationController", spec: second)
            )
            .blocks(twoWorkers)
        let tied = TestCluster().each(twoWorkers) { $0.nodes([$1], labels: ["disk": $1]) }.databases(
            on: ["w-1"],
            source
        )
        PlanCase("data in a volume that is a folder of one machine does not move with its pod")
            .given(attaching(nil).databases(on: ["w-1"], source)).removing("w-1")
            .obstacle().of(.evictionForbidden).advising("…give PersistentVolume pv-0 a nodeAffinity…")
            .given(tied.with("pg0", "spec.nodeSelector.disk", "w-1")).removing("w-1").never(.evictionForbidden)
            .given(attaching(nil).databases(on: ["w-1"], source, mode: "ReadWriteMany")).removing("w-1").moves(pods: [
                "pg0"
            ])

        let (kept, bare, pod) = (database(of: "StatefulSet"), database(of: nil), ["shop/db-0"])
        for name in ["data", "disk-1"] {
            let deleted = kept.with(name, "metadata.deletionTimestamp", "2026-12-21T10:00:00Z")
            PlanCase("the pod that keeps a deleted claim or volume stays, and nobody can waive that: \(name)")
                .given(deleted).obstacle().of(.evictionForbidden).on("w-1").waivable(as: nil)
                .given(deleted).waiving(.volume, pod).waiving(.evictionForbidden, pod).takes(inAnyOrder: ["w-2", "w-3"])
                .given(kept).waiving(.volume, pod).waiving(.evictionForbidden, pod).takes(count: 3).verified(
                    on: deleted
                )
                .isRefused()
        }
        let deleted = bare.with("data", "metadata.deletionTimestamp", "2026-12-21T10:00:00Z")
        PlanCase("so does one without a controller that a waiver lets end")
            .given(deleted).waiving(.barePod, pod).obstacles([.evictionForbidden])
            .given(bare).waiving(.barePod, pod).verified(on: deleted).isRefused()
    }
}
