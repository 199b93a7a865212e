import Simulation
import Testing

/// Tests loading existing objects into the fake cluster, as from a snapshot, and that the seed makes it deterministic.
struct FakeKubernetesSeedingTests {
    /// Copies all objects of `original` through its API into a new cluster, and applies `change` to each.
    private func copy(
        of original: inout FakeKubernetes,
        _ change: (inout FakeAPIJSONValue) -> Void = { _ in }
    ) -> FakeKubernetes {
        var copy = FakeKubernetes(seed: 99, startingAt: original.now)
        for kind in ResourceKind.allCases where kind != .namespace {
            let base = kind.group.isEmpty ? "/api/v1" : "/apis/\(kind.group)/v1"
            for var object in original.send("GET", "\(base)/\(kind.plural)").json?["items"]?.array ?? [] {
                object["kind"] = .string(kind.rawValue)
                change(&object)
                #expect(copy.create(object) != nil)
            }
        }
        return copy
    }

    @Test func `a copy of a healthy cluster stays as it is`() {
        var original = FakeKubernetes.demo(seed: 5)
        var copy = copy(of: &original)
        copy.advanceUntilIdle()
        for kind in [ResourceKind.node, .pod, .replicaSet, .statefulSet] {
            let before = original.objects(kind)
            let after = copy.objects(kind)
            #expect(before.map(\.key) == after.map(\.key))
            #expect(before.map(\.object.uid) == after.map(\.object.uid))
            for (old, new) in zip(before, after) { #expect(old.object["spec"] == new.object["spec"], "\(old.key)") }
        }
        for (key, budget) in original.objects(.budget) {
            #expect(copy.budgetStatus(key.namespace, key.name) == budget["status"], "\(key)")
        }
    }

    @Test func `a copy completes an eviction that was in progress`() {
        var original = FakeKubernetes.demo(seed: 6)
        let pod = original.app("web")[0]
        original.evict("shop", pod.name)
        var copy = copy(of: &original)
        #expect(copy.app("web").contains { $0.uid == pod.uid })
        copy.advanceUntilIdle()
        #expect(!copy.app("web").contains { $0.uid == pod.uid })
        #expect(copy.app("web").count { $0.isReady } == 12)
    }

    @Test func `a ReplicaSet is matched by its template, not by its name`() {
        var original = cluster(node("n1"), web(2))
        for pod in original.app("web") { original.evict("shop", pod.name, options: ["gracePeriodSeconds": 0]) }
        var copy = copy(of: &original) { object in
            if object["kind"] == "ReplicaSet" { object["metadata", "name"] = "web-5d8f" }
        }
        copy.advanceUntilIdle()
        #expect(copy.objects(.replicaSet).map(\.key.name) == ["web-5d8f"])
        #expect(copy.app("web").count { $0.isReady && $0.name.hasPrefix("web-5d8f-") } == 2)
    }

    @Test func `creating an unsupported kind returns nil`() {
        var cluster = FakeKubernetes(seed: 1, startingAt: morning)
        #expect(cluster.create(["kind": "Ingress", "metadata": ["name": "x"]]) == nil)
    }

    @Test func `time never goes back, and nothing happens before its time`() {
        var cluster = FakeKubernetes(seed: 1, startingAt: morning)
        cluster.create([node("n1"), web(1)])
        cluster.advance(to: morning)
        #expect(cluster.app("web").isEmpty)
        #expect(cluster.nextEventTime != nil)
        cluster.advanceUntilIdle()
        let rest = cluster.now
        cluster.advance(to: morning)
        #expect(cluster.now == rest)
        #expect(cluster.nextEventTime == nil)
    }

    @Test func `the same seed and calls give the same history, another seed another one`() {
        func history(_ seed: UInt64) -> [String] {
            var cluster = FakeKubernetes.demo(seed: seed)
            cluster.cordon("worker-1")
            for pod in cluster.objects(.pod) where pod.object.nodeName == "worker-1" {
                cluster.evict(pod.key.namespace, pod.key.name)
            }
            cluster.reboot(node: "worker-2", duration: .seconds(90))
            cluster.advanceUntilIdle()
            return ResourceKind.allCases.flatMap { kind in cluster.objects(kind).map(\.object.text) }
        }
        let first = history(11)
        #expect(first == history(11))
        #expect(first != history(12))
    }
}
