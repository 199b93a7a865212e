import ClusterModel
import Testing

@testable import Kubernetes

/// What watched objects mean together.
struct WatchEventMapperTests {
    private let tracer = WatchEventMapper(ObjectCollector())
    private let claim = ClaimID(namespace: "a", name: "c")
    private let pod = object("p", owner("ReplicaSet", "odd"))

    /// Whose the pod is said to be, where nothing else is told.
    private func workload(after kind: String, _ json: String, gone: Bool = false) throws -> String? {
        let changes = try tracer.sees(kind, json, gone: gone)
        return if case .pod(let pod)? = changes.first, changes.count == 1 { pod.workload?.name } else { nil }
    }

    @Test func `ReplicaSets come and go`() throws {
        let set = object("odd", owner("Deployment", "web"))
        #expect(try workload(after: "Pod", pod) == "odd")
        #expect(try workload(after: "ReplicaSet", set) == "web")
        #expect(try tracer.sees("ReplicaSet", set) == [])
        #expect(try workload(after: "ReplicaSet", set, gone: true) == "odd")
    }

    @Test func `an Argo Rollout wants as many pods as its ReplicaSets together`() throws {
        let odd = object("odd", owner("Rollout", "web"), spec: #""replicas":3"#)
        let new = object("new", owner("Rollout", "web"), spec: #""replicas":1"#)
        let web = WorkloadID(kind: "Rollout", namespace: "a", name: "web")
        #expect(try tracer.sees("ReplicaSet", odd) == [.workload(Workload(id: web, replicas: 3))])
        #expect(try tracer.sees("ReplicaSet", new) == [.workload(Workload(id: web, replicas: 4))])
        #expect(try workload(after: "Pod", pod) == "web")
        _ = try tracer.sees("Pod", pod, gone: true)
        #expect(try tracer.sees("ReplicaSet", odd, gone: true) == [.workload(Workload(id: web, replicas: 1))])
        #expect(try tracer.sees("ReplicaSet", new, gone: true) == [.workloadGone(web)])
    }

    private static let losses: [(String, ClusterChange)] = [
        ("Node", .nodeGone("x")), ("Pod", .podGone(PodID(namespace: "a", name: "x"), uid: "x-1")),
        ("PodDisruptionBudget", .budgetGone(BudgetID(namespace: "a", name: "x"))), ("Namespace", .namespaceGone("x")),
        ("StatefulSet", .workloadGone(WorkloadID(kind: "StatefulSet", namespace: "a", name: "x"))),
        ("PersistentVolumeClaim", .volumeGone(ClaimID(namespace: "a", name: "x"))),
    ]

    @Test(arguments: losses)
    func `what is gone is told by its watch, or once by a new list`(kind: String, loss: ClusterChange) throws {
        func listed(_ names: String...) throws -> ObjectCollector {
            try ObjectCollector(reading: names.map { (kind, object($0, #""uid":"\#($0)-1""#)) })
        }
        #expect(try tracer.sees(kind, object("x", #""uid":"x-1""#), gone: true) == [loss])
        let knowing = WatchEventMapper(try listed("x", "y"))
        let there = Set(try ["y", "z"].flatMap { try tracer.sees(kind, object($0, #""uid":"\#($0)-1""#)) })
        let first = knowing.changes(relisting: ObjectType(kind: kind), try listed("y", "z"))
        #expect(first.count == 3 && first.first == loss && Set(first.dropFirst()) == there)
        let second = knowing.changes(relisting: ObjectType(kind: kind), try listed("y", "z"))
        #expect(second.count == 2 && Set(second) == there)
    }

    @Test func `workloads and namespaces come as they are`() throws {
        var workload = Workload(id: WorkloadID(kind: "StatefulSet", namespace: "a", name: "b"), replicas: 1)
        workload.isOrdered = true
        #expect(try tracer.sees("StatefulSet", object("b")) == [.workload(workload)])
        let labels = ["kubernetes.io/metadata.name": "b"]
        #expect(try tracer.sees("Namespace", object("b")) == [.namespace("b", labels: labels)])
    }

    @Test(arguments: [("other:1", ["cam:1"]), ("localhost/cam:1", [])] as [(String, Set<String>)])
    func `a node lacks an image that nobody pulls until it lists it`(listed: String, missing: Set<String>) throws {
        var collector = ObjectCollector()
        collector.pods = [Pod(id: PodID(namespace: "a", name: "p"))]
        collector.pods[0].unpulledImages = ["cam:1"]
        let json = #"{"metadata":{"name":"n"},"status":{"images":[{"names":["\#(listed)"]}]}}"#
        var cluster = Cluster(nodes: [])
        for change in try WatchEventMapper(collector).sees("Node", json) { cluster.apply(change) }
        #expect(cluster.nodes.map(\.missingImages) == [missing])
    }

    @Test func `a claim changes with its volume`() throws {
        let bound = object("c", spec: #""volumeName":"v","accessModes":["ReadWriteOnce"]"#)
        let volume = object("v", #""labels":{"topology.kubernetes.io/zone":"z"}"#, spec: #""nfs":{}"#)
        var expected = Volume(claim: claim, binding: .bound(volume: "v"), attachesToOneNode: true)
        expected.isForManyNodes = false
        #expect(try tracer.sees("PersistentVolumeClaim", bound) == [.volume(expected)])
        (expected.topology, expected.attachesToOneNode) = (["topology.kubernetes.io/zone": ["z"]], false)
        #expect(try tracer.sees("PersistentVolume", volume) == [.volume(expected)])
        #expect(try tracer.sees("PersistentVolumeClaim", bound, gone: true) == [.volumeGone(claim)])
        #expect(try tracer.sees("PersistentVolume", volume, gone: true) == [])
    }

    @Test func `a claim that waits changes with its class`() throws {
        let waiting = object("c", spec: #""storageClassName":"late""#)
        let late = #"{"metadata":{"name":"late"},"volumeBindingMode":"WaitForFirstConsumer"}"#
        #expect(try tracer.sees("PersistentVolumeClaim", waiting) == [.volume(Volume(claim: claim, binding: .unbound))])
        #expect(try tracer.sees("StorageClass", late) == [.volume(Volume(claim: claim, binding: .waitsForPod))])
    }

    @Test func `how many volumes a node attaches is watched`() throws {
        let node = object("n1", spec: #""drivers":[{"name":"disk","allocatable":{"count":7}},{"name":"files"}]"#)
        #expect(try tracer.sees("CSINode", node) == [.volumeLimits(node: "n1", ["disk": 7, "files": .max])])
        #expect(try tracer.sees("CSINode", node, gone: true) == [.volumeLimits(node: "n1", [:])])
    }

    @Test func `elections are told when another node wins`() throws {
        func lease(_ name: String, _ holder: String) -> String {
            #"{"metadata":{"namespace":"kube-system","name":"\#(name)"},"spec":{"holderIdentity":"\#(holder)"}}"#
        }
        #expect(try tracer.sees("Lease", lease("kube-scheduler", "cp-1_a")) == [.leaders(["cp-1"])])
        #expect(try tracer.sees("Lease", lease("kube-scheduler", "cp-1_a")) == [])
        #expect(try tracer.sees("Lease", lease("kube-controller-manager", "cp-2_b")) == [.leaders(["cp-1", "cp-2"])])
        #expect(try tracer.sees("Lease", lease("apiserver-x", "cp-3_b")) == [])
        #expect(try tracer.sees("Lease", lease("kube-scheduler", ""), gone: true) == [.leaders(["cp-2"])])
    }

    @Test func `an API server tells its version once it is another one`() throws {
        for (patch, isNew) in [(1, true), (1, false), (2, true)] {
            let pod = """
                {"metadata":{"name":"kube-apiserver-cp-1","namespace":"kube-system",\
                "annotations":{"kubernetes.io/config.mirror":"x"}},"spec":{"nodeName":"cp-1",\
                "containers":[{"name":"kube-apiserver","image":"registry.example/kube-apiserver:v1.36.\(patch)"}]}}
                """
            let told = try tracer.sees("Pod", pod).filter { if case .serverBehaviour = $0 { true } else { false } }
            #expect(told == (isNew ? [.serverBehaviour(node: "cp-1", Version(major: 1, minor: 36, patch: patch))] : []))
        }
    }
}
