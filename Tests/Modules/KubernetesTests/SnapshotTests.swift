import ClusterModel
import Foundation
import TestSupport
import Testing

@testable import Kubernetes

struct SnapshotTests {
    private static let file = Project.file("Tests/Modules/KubernetesTests/Snapshots/three-nodes.json").path
    private static let lists = Project.file("Tests/Modules/KubernetesTests/Snapshots/three-nodes").path
    private static let node = #"{"apiVersion":"v1","kind":"Node","metadata":{"name":"n1"}}"#
    private let folder = ScratchFolder()

    @Test func `one list, a folder of lists, the files by name and standard input give the same cluster`() throws {
        let whole = try SnapshotReader.read(paths: [Self.file])
        #expect(try SnapshotReader.read(paths: [Self.lists]) == whole)
        let names = try FileManager.default.contentsOfDirectory(atPath: Self.lists).sorted()
        #expect(try SnapshotReader.read(paths: names.map { Self.lists + "/" + $0 }) == whole)
        #expect(try SnapshotReader.read(paths: [Self.file, Self.lists]) == whole)
        let input = try #require(FileHandle(forReadingAtPath: Self.file))
        #expect(try SnapshotReader.read(paths: ["-"], standardInput: input) == whole)
        #expect(whole.nodes.map(\.name) == ["cp-1", "node-001", "node-019"])
        #expect(whole.pods.count == 34 && whole.budgets.count == 6)
    }

    @Test func `a pod's workload is the owner of its ReplicaSet, or else its own controller`() throws {
        let cluster = try SnapshotReader.read(paths: [Self.file])
        let owners = Set(cluster.pods.compactMap(\.workload))
        #expect(owners.contains(WorkloadID(kind: "Deployment", namespace: "shop", name: "web")))
        #expect(owners.contains(WorkloadID(kind: "DaemonSet", namespace: "kube-system", name: "kube-proxy")))
        #expect(owners.contains(WorkloadID(kind: "Job", namespace: "batch", name: "cleanup-29923626")))
        #expect(!owners.contains { $0.kind == "ReplicaSet" || $0.kind == "CronJob" })
        #expect(!cluster.workloads.keys.contains { $0.kind == "ReplicaSet" })
        let job = WorkloadID(kind: "Job", namespace: "batch", name: "cleanup-29923626")
        var expected = Workload(id: job)
        expected.jobFailures = JobFailureCount(limit: 6, count: 0)
        expected.owner = OwnerReference(kind: "CronJob", name: "cleanup", uid: "")
        #expect(cluster.workloads[job] == expected)
        #expect(cluster.pod(PodID(namespace: "kube-system", name: "etcd-cp-1"))?.isMirror == true)
    }

    @Test(arguments: [
        (owner("ReplicaSet", "web-77") + #","labels":{"pod-template-hash":"77"}"#, "Deployment a/web"),
        (owner("ReplicaSet", "web-77"), "ReplicaSet a/web-77"), (owner("Rollout", "r"), "Rollout a/r"),
    ])
    func `a pod's workload is derived from its metadata if the controller is not listed`(
        metadata: String,
        workload: String
    ) throws {
        let cluster = try folder.snapshot(Self.node, object("p", kind: "Pod", metadata))
        #expect(cluster.pods.first?.workload?.description == workload)
    }

    @Test func `the ReplicaSet of an Argo Rollout says how many pods are wanted`() throws {
        let set = object("web-77", kind: "ReplicaSet", owner("Rollout", "web"), spec: #""replicas":3"#)
        let cluster = try folder.snapshot(Self.node, set, object("p", kind: "Pod", owner("ReplicaSet", "web-77")))
        let workload = try #require(cluster.pods.first?.workload)
        #expect(workload.keepsReplicas && cluster.workloads[workload]?.replicas == 3)
    }

    private static let items = #""items":[{"metadata":{"name":"p"}}]"#
    private static let pods = #"{"kind":"PodList","apiVersion":"v1",\#(items)}"#
    private static let log =
        "==== START logs for container c of pod a/p ====\n{\"not\": an object}\n==== END logs for container c ===="

    @Test(arguments: [
        [node, pods], [node, #"{\#(items),"kind":"PodList"}"#], [node + pods + #"{"kind":"List","items":null}"#],
        ["\u{FEFF}" + #"{"kind":"List","items":[\#(node),{"kind":"List","items":[\#(pods)]}]}"#],
        [
            node + "\n"
                + #"{"kind":"ConfigMapList","items":[{"metadata":{}}]} {"kind":"Secret","data":{"items":"x"}}\#(pods)"#
        ],
        [node + #"{"apiVersion":"longhorn.io/v1beta2","kind":"Node","metadata":{"name":"not-a-machine"}}"# + pods],
        // The output of `kubectl cluster-info dump` has logs between its lists.
        ["\(node)\n\(log)\n\(log)\n\(pods)\n\(log)"],
    ])
    func `the nesting of lists does not matter, and other kinds are skipped`(files: [String]) throws {
        let cluster = try SnapshotReader.read(paths: files.enumerated().map { try folder.write("\($0).json", $1) })
        #expect(cluster.nodes.map(\.name) == ["n1"] && cluster.pods.map(\.id.description) == ["default/p"])
    }

    @Test func `a missing file, an empty folder and files without Kubernetes objects are named`() throws {
        let path = folder.url.path
        #expect(throws: SnapshotError.missing(file: path)) { try SnapshotReader.read(paths: [path]) }
        try FileManager.default.createDirectory(at: folder.url, withIntermediateDirectories: true)
        #expect(throws: SnapshotError.emptyFolder(path)) { try SnapshotReader.read(paths: [path]) }
        let meta = try folder.write("meta.json", #"{"seed":1}"#)
        try folder.write("objects.json", Self.node + #"{"items":[],"kind":"PodList"}"#)
        let cluster = try SnapshotReader.read(paths: [path])
        #expect(cluster.nodes.map(\.name) == ["n1"] && cluster.pods.isEmpty)
        #expect(cluster.notes.contains(.foreignFile(meta)))
    }
}
