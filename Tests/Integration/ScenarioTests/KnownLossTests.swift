import ClusterModel
import PlanModel
import Simulation
import Testing

struct KnownLossTests {
    @Test(arguments: PlanCases.of(PodDataCases.cases, UnmountedDataCases.cases, NodeDataCases.cases))
    func `a known loss of data blocks its node until a waiver names it`(_ example: PlanCase) throws {
        try example.check()
    }

    @Test(arguments: ReplicaCases.cases)
    func `a quorum and a last healthy pod stay, however loose their PDB`(_ example: PlanCase) throws {
        try example.check()
    }
}

private enum PodDataCases {
    static func database(in source: FakeAPIJSONValue, at path: String = "/var/lib/postgresql/data") -> TestCluster {
        let container = SpecBuilder.main(["volumeMounts": [["name": "data", "mountPath": .string(path)]]])
        let spec = container.and(["volumes": [source.and(["name": "data"])]])
        return TestCluster(workers: 3).workload("shop/db", on: ["w-1"], of: "StatefulSet", spec: spec)
    }

    static var uploads: TestCluster {
        let container = SpecBuilder.main(["volumeMounts": [["name": "data", "mountPath": "/data"]]])
        let spec = container.and(["volumes": [["name": "data", "hostPath": ["path": "/srv/uploads"]]]])
        return TestCluster(workers: 3).workload("shop/uploads", on: ["w-1", "w-2"], spec: spec)
    }

    /// The StatefulSet has the strategy `OnDelete`, and a newer revision than its pod.
    static func updated(to image: String, claim: FakeAPIJSONValue = SpecBuilder.mounting("data")) -> TestCluster {
        func spec(_ image: String) -> FakeAPIJSONValue { SpecBuilder.main(["image": .string(image)]).and(claim) }
        return TestCluster(workers: 2).volume("disk").claim("shop/data", to: "disk", mode: "ReadWriteOnce")
            .controller(
                "StatefulSet",
                "shop/db",
                template: spec(image),
                spec: ["updateStrategy": ["type": "OnDelete"]],
                status: ["currentRevision": "db-old", "updateRevision": "db-new"]
            )
            .pod(
                "shop/db-0",
                on: "w-1",
                of: "StatefulSet",
                labels: ["controller-revision-hash": "db-old"],
                spec: spec("postgres:16")
            )
    }

    @PlanCases static var cases: [PlanCase] {
        let inEmptyDir = database(in: ["emptyDir": [:]])
        PlanCase("a database in an emptyDir blocks only its own node")
            .given(inEmptyDir).takes(inAnyOrder: ["w-2", "w-3"]).obstacles([.emptyDirectory]).waivable(as: "shop/db")
            .forced(["w-1"], ["shop/db-0": "w-2"]).isRefused(
                onlySaying: "…will lose the data in /var/lib/postgresql/data…"
            )
            .given(inEmptyDir).removing("w-1").obstacles([.emptyDirectory])
        PlanCase("a waiver names the workload, or --delete-emptydir-data all of them, but not the node")
            .given(inEmptyDir).waiving(.emptyDirectory, ["shop/db"]).takes(count: 3).unwaived().isRefused()
            .given(inEmptyDir).requesting { $0.policy.waivers = [.deletingEmptyDirData(from: $0.now)] }.takes(count: 3)
            .given(inEmptyDir).waiving(.emptyDirectory, ["w-1"]).blocks(["w-1"])
        PlanCase("--delete-emptydir-data gives up no hostPath")
            .given(database(in: ["hostPath": ["path": "/srv/db"]]))
            .requesting { $0.policy.waivers = [.deletingEmptyDirData(from: $0.now)] }.obstacles([.localData])
        PlanCase("the hostPath of equal replicas blocks only a node that leaves for good")
            .given(uploads).obstacles([])
            .given(uploads).removing("w-1").obstacles([.localData]).saying(
                "…/srv/uploads will be lost when w-1 is removed"
            )
        PlanCase("a generic ephemeral volume is lost like an emptyDir")
            .given(database(in: ["ephemeral": [:]]).volume("disk").claim("shop/db-0-data", to: "disk"))
            .obstacles([.emptyDirectory])
        PlanCase("a scratch directory, and a pod that has not started, lose nothing")
            .given(database(in: ["emptyDir": [:]], at: "/tmp"), inEmptyDir.with("db-0", "status", ["phase": "Pending"]))
            .obstacles([])
        PlanCase("a drain does not start another image of a database")
            .given(updated(to: "postgres:17")).only("w-1").obstacles([.otherImage]).saying("…postgres:16…postgres:17…")
            .forced(["w-1"], ["shop/db-0": "w-2"]).isRefused()
            .given(updated(to: "postgres:17")).only("w-1").waiving(.otherImage, ["shop/db"]).takes(["w-1"])
        PlanCase("a new revision with the same image, or without data, is only a warning")
            .given(updated(to: "postgres:16"), updated(to: "postgres:17", claim: [:]))
            .only("w-1").takes(["w-1"]).warns(.newRevision)
    }
}

private enum UnmountedDataCases {
    static func container(_ image: String, at path: String? = nil, _ more: FakeAPIJSONValue = [:]) -> FakeAPIJSONValue {
        let token: FakeAPIJSONValue = ["name": "token", "mountPath": "/var/run/secrets/token", "readOnly": true]
        let data: [FakeAPIJSONValue] = path.map { [["name": "data", "mountPath": .string($0)]] } ?? []
        return more.and(["name": .string(image), "image": .string(image), "volumeMounts": .array(data + [token])])
    }

    static func server(_ containers: FakeAPIJSONValue..., hasClaim: Bool = true) -> TestCluster {
        let spec = (hasClaim ? SpecBuilder.mounting("data") : [:]).and(["containers": .array(containers)])
        return TestCluster(workers: 2).volume("disk").claim("shop/data", to: "disk")
            .workload("shop/db", on: ["w-1"], of: "StatefulSet", spec: spec)
    }

    @PlanCases static var cases: [PlanCase] {
        PlanCase("a database without a volume, or with one at a path that it does not use, blocks its node")
            .given(
                server(container("postgres:16"), hasClaim: false),
                server(container("mysql:8", at: "/data")),
                server(container("mongo:7", ["args": ["mongod", "--auth"]]), container("backup", at: "/data/db")),
                server(container("nats:2"), container("reloader", at: "/data"))
            )
            .obstacles([.emptyDirectory]).waivable(as: "shop/db").saying("…does not mount a volume there")
        PlanCase("a mounted or moved data directory, a client, a router and a cache lose nothing")
            .given(
                server(container("postgres:18", at: "/var/lib/postgresql")),
                server(container("corp.example/postgres:16", at: "/data")),
                server(container("postgres:16", at: "/pg", ["env": [["name": "PGDATA", "value": "/pg/16"]]])),
                server(container("mysql:8", at: "/db", ["envFrom": [["secretRef": ["name": "db"]]]])),
                server(container("postgres:16", ["command": ["sleep", "infinity"]]), hasClaim: false),
                server(container("mongo:7", ["command": ["mongos"]]), hasClaim: false),
                server(container("redis:7"), hasClaim: false),
                server(container("shop", at: "/data"), container("redis:7"))
            )
            .obstacles([])
    }
}

private enum NodeDataCases {
    static func idle(_ spec: FakeAPIJSONValue) -> TestCluster {
        TestCluster(workers: 2).with(
            "w-1",
            "metadata.labels",
            adding: ["topology.example/node": "w-1", "example/zone": "a"]
        )
        .volume("disk", spec).claim("shop/archive", to: "disk")
    }

    @PlanCases static var cases: [PlanCase] {
        let local = idle(SpecBuilder.reached(from: ["w-1"]).and(["local": ["path": "/mnt/disk"]]))
        let logical = idle(SpecBuilder.disk().and(SpecBuilder.reached(from: ["w-1"], by: "topology.example/node")))
        PlanCase("a node does not leave for good with a volume that no pod uses")
            .given(local, logical).removing("w-1").obstacles([.localData]).waivable(as: "shop/archive")
            .forced(["w-1"]).isRefused(onlySaying: "…the data in PVC shop/archive…")
            .given(local).removing("w-1").waiving(.localData, ["shop/archive"]).takes(["w-1"])
        PlanCase("a released volume still has its data")
            .given(local.without("PersistentVolumeClaim").with("disk", "status.phase", "Released"))
            .removing("w-1").obstacles([.localData]).waivable(as: "disk")
        PlanCase("nothing is lost with a node that returns, with another node, or with the last node of a zone")
            .given(local).takes(count: 2)
            .given(local).removing("w-2").takes(["w-2"])
            .given(local.without("PersistentVolumeClaim").with("disk", "status.phase", "Available"))
            .removing("w-1").takes(["w-1"])
            .given(idle(SpecBuilder.disk().and(SpecBuilder.reached(from: ["a"], by: "example/zone"))))
            .removing("w-1").takes(["w-1"])
        let broker = local.workload(
            "shop/broker",
            on: ["w-1"],
            of: "StatefulSet",
            spec: SpecBuilder.mounting("archive")
        )
        let unbinder = { (flags: [String]) in
            broker.controller(
                "Deployment",
                "ops/operator",
                template: SpecBuilder.main(["args": SpecBuilder.list(flags)])
            )
        }
        PlanCase("a pod does not wait for its node if a controller would delete its claim meanwhile")
            .given(
                unbinder(["--unbind-pvcs-after=60s"]),
                unbinder(["--unbind-pvcs-after", "5m", "--namespace=shop", "--unbinder-label-selector=app=broker"])
            )
            .obstacles([.localData]).waivable(as: "shop/broker").saying("…shop/archive…ops/operator…")
        PlanCase("a controller that is off, or watches other pods, deletes no claim")
            .given(
                unbinder(["--unbind-pvcs-after=0s"]),
                unbinder(["--unbind-pvcs-after=60s", "--namespace", "ops"]),
                unbinder(["--unbind-pvcs-after=60s", "--unbinder-label-selector=app=other"]),
                unbinder(["--run-pvc-unbinder"])
            )
            .obstacles([])
        let runner = TestCluster(workers: 2)
            .pod("evenkeel/evenkeel-1", on: "w-1", pinned: true, labels: ["evenkeel.io/runner": "true"])
        PlanCase("Evenkeel's own pod does not wait for its node, because nobody would uncordon that")
            .given(runner).takes(["w-2"]).obstacle(on: "w-1", saying: "…because it runs Evenkeel, which must stay up…")
    }
}

private enum ReplicaCases {
    static func members(on nodes: [String], broken: Int? = nil, pinned: Bool = false) -> TestCluster {
        let parallel: FakeAPIJSONValue = ["podManagementPolicy": "Parallel"]
        return TestCluster(workers: 4).controller("StatefulSet", "shop/etcd", replicas: nodes.count, spec: parallel)
            .pods("shop/etcd", on: nodes, of: "StatefulSet", broken: broken, pinned: pinned)
            .budget("shop/etcd", ["minAvailable": 1])
    }

    @PlanCases static var cases: [PlanCase] {
        let degraded = members(on: threeWorkers, broken: 2)
        PlanCase("with one of three members broken, the two others stay")
            .given(degraded).blocks(twoWorkers).of(.lostMajority).takes(inAnyOrder: ["w-3", "w-4"])
            .forced(["w-1"], ["shop/etcd-0": "w-4"]).isRefused(onlySaying: "…for a quorum")
            .given(degraded).waiving(.lostMajority, ["shop/etcd"]).takes(count: 4)
        PlanCase("five members can spare a second one")
            .given(members(on: threeWorkers + twoWorkers, broken: 2)).obstacles([])
        let paired = members(on: ["w-1", "w-1", "w-2"], pinned: true)
        PlanCase("two of three members do not wait for their node together")
            .given(paired).blocks(["w-1"]).of(.lostMajority)
            .given(paired).waiving(.lostMajority, ["shop/etcd"]).takes(count: 4).unwaived().isRefused()
            .given(members(on: ["w-1", "w-1", "w-2"])).obstacles([])
        let singles = TestCluster(workers: 4).budget("shop/keeper", ["minAvailable": 1]).each(threeWorkers) {
            $0.statefulSet("shop/keeper-\($1)", replicas: 1)
                .pod("shop/keeper-\($1)-0", on: $1, of: "StatefulSet", app: "keeper", ready: $1 != "w-3")
        }
        PlanCase("members that are each a workload count together under their PDB")
            .given(singles).blocks(twoWorkers).of(.lostMajority).waivable(as: "shop/keeper")
        let lastPod = TestCluster(workers: 3).controller("ReplicaSet", "shop/web", replicas: 2)
            .pods("shop/web", on: twoWorkers, broken: 2).budget("shop/web", ["maxUnavailable": 2])
        PlanCase("the only healthy replica stays")
            .given(lastPod).blocks(["w-1"]).of(.brokenPod).forced(["w-1"], ["shop/web-1": "w-3"]).isRefused()
            .given(lastPod).waiving(.brokenPod, ["shop/web"]).takes(count: 3)
    }
}
