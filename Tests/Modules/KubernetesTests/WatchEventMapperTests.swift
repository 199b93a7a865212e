import ClusterModel
import Testing

@testable import Kubernetes

/// Tests how watch events of related objects are combined into cluster changes.
struct WatchEventMapperTests {
    private let mapper = WatchEventMapper(KubernetesObjectCollector())
    private let claim = ClaimID(namespace: "a", name: "c")
    private let pod = object("p", owner("ReplicaSet", "odd"))

    /// Applies a watch event and returns the pod's workload name. Nil unless the only change is that pod.
    private func workload(after kind: String, _ json: String, gone: Bool = false) throws -> String? {
        let changes = try mapper.receive(kind, json, gone: gone)
        return if case .pod(let pod)? = changes.first, changes.count == 1 { pod.workload?.name } else { nil }
    }

    @Test func `a pod's workload is updated when its ReplicaSet appears or is deleted`() throws {
        let set = object("odd", owner("Deployment", "web"))
        #expect(try workload(after: "Pod", pod) == "odd")
        #expect(try workload(after: "ReplicaSet", set) == "web")
        #expect(try mapper.receive("ReplicaSet", set) == [])
        #expect(try workload(after: "ReplicaSet", set, gone: true) == "odd")
    }

    @Test func `an Argo Rollout wants as many pods as its ReplicaSets together`() throws {
        let odd = object("odd", owner("Rollout", "web"), spec: #""replicas":3"#)
        let new = object("new", owner("Rollout", "web"), spec: #""replicas":1"#)
        let web = WorkloadID(kind: "Rollout", namespace: "a", name: "web")
        #expect(try mapper.receive("ReplicaSet", odd) == [.workload(Workload(id: web, replicas: 3))])
        #expect(try mapper.receive("ReplicaSet", new) == [.workload(Workload(id: web, replicas: 4))])
        #expect(try workload(after: "Pod", pod) == "web")
        _ = try mapper.receive("Pod", pod, gone: true)
        #expect(try mapper.receive("ReplicaSet", odd, gone: true) == [.workload(Workload(id: web, replicas: 1))])
        #expect(try mapper.receive("ReplicaSet", new, gone: true) == [.workloadGone(web)])
    }

    private static let losses: [(String, ClusterChange)] = [
        ("Node", .nodeGone("x")), ("Pod", .podGone(PodID(namespace: "a", name: "x"), uid: "x-1")),
        ("PodDisruptionBudget", .budgetGone(BudgetID(namespace: "a", name: "x"))), ("Namespace", .namespaceGone("x")),
        ("StatefulSet", .workloadGone(WorkloadID(kind: "StatefulSet", namespace: "a", name: "x"))),
        ("PersistentVolumeClaim", .volumeGone(ClaimID(namespace: "a", name: "x"))),
    ]

    @Test(arguments: losses)
    func `a deletion is reported by the watch, or once by a new list`(kind: String, loss: ClusterChange) throws {
        func listed(_ names: String...) throws -> KubernetesObjectCollector {
            try KubernetesObjectCollector(reading: names.map { (kind, object($0, #""uid":"\#($0)-1""#)) })
        }
        #expect(try mapper.receive(kind, object("x", #""uid":"x-1""#), gone: true) == [loss])
        let knowing = WatchEventMapper(try listed("x", "y"))
        let there = Set(try ["y", "z"].flatMap { try mapper.receive(kind, object($0, #""uid":"\#($0)-1""#)) })
        let first = knowing.changes(relisting: KubernetesObjectType(kind: kind), try listed("y", "z"))
        #expect(first.count == 3 && first.first == loss && Set(first.dropFirst()) == there)
        let second = knowing.changes(relisting: KubernetesObjectType(kind: kind), try listed("y", "z"))
        #expect(second.count == 2 && Set(second) == there)
    }

    @Test func `workloads and namespaces are passed on unchanged`() throws {
        var workload = Workload(id: WorkloadID(kind: "StatefulSet", namespace: "a", name: "b"), replicas: 1)
        workload.isOrdered = true
        #expect(try mapper.receive("StatefulSet", object("b")) == [.workload(workload)])
        let labels = ["kubernetes.io/metadata.name": "b"]
        #expect(try mapper.receive("Namespace", object("b")) == [.namespace("b", labels: labels)])
    }

    @Test(arguments: [("other:1", ["cam:1"]), ("localhost/cam:1", [])] as [(String, Set<String>)])
    func `a node lacks a never-pulled image until its status lists that image`(
        listed: String,
        missing: Set<String>
    ) throws {
        var collector = KubernetesObjectCollector()
        collector.pods = [Pod(id: PodID(namespace: "a", name: "p"))]
        collector.pods[0].neverPulledImages = ["cam:1"]
        let json = #"{"metadata":{"name":"n"},"status":{"images":[{"names":["\#(listed)"]}]}}"#
        var cluster = Cluster(nodes: [])
        for change in try WatchEventMapper(collector).receive("Node", json) { cluster.apply(change) }
        #expect(cluster.nodes.map(\.missingImages) == [missing])
    }

    @Test func `a claim changes with its volume`() throws {
        let bound = object("c", spec: #""volumeName":"v","accessModes":["ReadWriteOnce"]"#)
        let volume = object("v", #""labels":{"topology.kubernetes.io/zone":"z"}"#, spec: #""nfs":{}"#)
        var expected = Volume(claim: claim, binding: .bound(volume: "v"), attachesToOneNode: true)
        expected.isForManyNodes = false
        #expect(try mapper.receive("PersistentVolumeClaim", bound) == [.volume(expected)])
        (expected.topology, expected.attachesToOneNode) = (["topology.kubernetes.io/zone": ["z"]], false)
        #expect(try mapper.receive("PersistentVolume", volume) == [.volume(expected)])
        #expect(try mapper.receive("PersistentVolumeClaim", bound, gone: true) == [.volumeGone(claim)])
        #expect(try mapper.receive("PersistentVolume", volume, gone: true) == [])
    }

    @Test func `a pending claim is updated when its StorageClass appears`() throws {
        let waiting = object("c", spec: #""storageClassName":"late""#)
        let late = #"{"metadata":{"name":"late"},"volumeBindingMode":"WaitForFirstConsumer"}"#
        #expect(
            try mapper.receive("PersistentVolumeClaim", waiting) == [.volume(Volume(claim: claim, binding: .unbound))]
        )
        #expect(try mapper.receive("StorageClass", late) == [.volume(Volume(claim: claim, binding: .waitsForPod))])
    }

    @Test func `a node's volume attachment limits are watched`() throws {
        let node = object("n1", spec: #""drivers":[{"name":"disk","allocatable":{"count":7}},{"name":"files"}]"#)
        #expect(try mapper.receive("CSINode", node) == [.volumeLimits(node: "n1", ["disk": 7, "files": .max])])
        #expect(try mapper.receive("CSINode", node, gone: true) == [.volumeLimits(node: "n1", [:])])
    }

    @Test func `a leader change is reported only when another node wins`() throws {
        func lease(_ name: String, _ holder: String) -> String {
            #"{"metadata":{"namespace":"kube-system","name":"\#(name)"},"spec":{"holderIdentity":"\#(holder)"}}"#
        }
        #expect(try mapper.receive("Lease", lease("kube-scheduler", "cp-1_a")) == [.leaders(["cp-1"])])
        #expect(try mapper.receive("Lease", lease("kube-scheduler", "cp-1_a")) == [])
        #expect(
            try mapper.receive("Lease", lease("kube-controller-manager", "cp-2_b")) == [.leaders(["cp-1", "cp-2"])]
        )
        #expect(try mapper.receive("Lease", lease("apiserver-x", "cp-3_b")) == [])
        #expect(try mapper.receive("Lease", lease("kube-scheduler", ""), gone: true) == [.leaders(["cp-2"])])
    }

    @Test func `an API server's version is reported only when it changes`() throws {
        for (patch, isNew) in [(1, true), (1, false), (2, true)] {
            let pod = """
                {"metadata":{"name":"kube-apiserver-cp-1","namespace":"kube-system",\
                "annotations":{"kubernetes.io/config.mirror":"x"}},"spec":{"nodeName":"cp-1",\
                "containers":[{"name":"kube-apiserver","image":"registry.example/kube-apiserver:v1.36.\(patch)"}]}}
                """
            let reported = try mapper.receive("Pod", pod).filter {
                if case .effectiveServerVersion = $0 { true } else { false }
            }
            #expect(
                reported
                    == (isNew
                        ? [.effectiveServerVersion(node: "cp-1", Version(major: 1, minor: 36, patch: patch))] : [])
            )
        }
    }
}
