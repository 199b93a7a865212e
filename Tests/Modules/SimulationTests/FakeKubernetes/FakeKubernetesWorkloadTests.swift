import Simulation
import Testing

/// Tests the fake controllers, scheduler and kubelets, beyond the contract that the fake cluster shares with a real
/// one.
struct FakeKubernetesWorkloadTests {
    private static let path = "/apis/apps/v1/namespaces/shop/deployments/web"

    @Test func `scaling a Deployment updates its generation, its pods and its PDB`() {
        var cluster = cluster(node("n1"), web(2), .budget("shop", "web", maxUnavailable: "50%"))
        cluster.patch(Self.path, ["metadata": ["labels": ["a": "b"]]])
        for (generation, replicas) in [(1, 2), (2, 6), (3, 0)] {
            cluster.patch(Self.path, ["spec": ["replicas": FakeAPIJSONValue(replicas)]])
            cluster.advanceUntilIdle()
            #expect(cluster.objects(.deployment)[0].object["metadata", "generation"]?.integer == generation)
            #expect(cluster.app("web").count == replicas)
            #expect(cluster.budgetStatus("shop", "web")["disruptionsAllowed"]?.integer == replicas / 2)
        }
    }

    @Test func `a new template creates a ReplicaSet, and deleting the Deployment deletes all of them`() {
        var cluster = cluster(node("n1"), web(2))
        let old = cluster.app("web").map(\.uid)
        let template: FakeAPIJSONValue = ["metadata": ["annotations": ["restarted": "now"]]]
        cluster.patch(Self.path, ["spec": ["template": template]], .strategic)
        cluster.advanceUntilIdle()
        let sizes = cluster.objects(.replicaSet).compactMap { $0.object["spec", "replicas"]?.integer }
        #expect(sizes.sorted() == [0, 2])
        #expect(cluster.app("web").map { $0.isReady && !old.contains($0.uid) } == [true, true])
        cluster.send("DELETE", Self.path)
        cluster.advanceUntilIdle()
        #expect(cluster.app("web").isEmpty)
        #expect(cluster.objects(.replicaSet).isEmpty)
    }

    @Test(arguments: [(parallel: false, started: 1), (parallel: true, started: 3)])
    func `only a parallel StatefulSet starts pods before the earlier ones are Ready`(parallel: Bool, started: Int) {
        let pod = FakePodTemplate(annotations: [FakePodLifecycleAnnotations.readySeconds: "never"])
        let cluster = cluster(node("n1"), .statefulSet("data", "db", replicas: 3, parallel: parallel, pod: pod))
        #expect(cluster.app("db").count == started)
    }

    @Test func `a cordoned node keeps its pods, and accepts only DaemonSet pods`() throws {
        var cluster = cluster(node("n1"), web(2), .daemonSet("kube-system", "agent"))
        cluster.cordon("n1")
        cluster.advanceUntilIdle()
        #expect(cluster.app("web").count(where: \.isReady) == 2)
        let daemon = try #require(cluster.app("agent").first)
        cluster.evict("kube-system", daemon.name)
        cluster.evict("shop", cluster.app("web")[0].name)
        cluster.advanceUntilIdle()
        #expect(cluster.app("agent").map { $0.isReady && $0.uid != daemon.uid } == [true])
        #expect(cluster.app("web").count(where: \.isReady) == 1)
    }

    @Test func `a Job runs for its duration and then completes`() {
        var cluster = FakeKubernetes(seed: 5, startingAt: morning)
        cluster.create([node("n1"), .job("batch", "report", completions: 2, seconds: 30)])
        cluster.pass(seconds: 20)
        #expect(cluster.app("report").map { $0["status", "phase"] } == ["Running"])
        cluster.advanceUntilIdle()
        let job = cluster.object(.job, ObjectKey(namespace: "batch", name: "report"))
        #expect(job?["status", "succeeded"] == 2)
        #expect(job?.condition("Complete")?["status"] == "True")
    }

    @Test func `a pod becomes Ready after the delay in its annotation`() {
        var cluster = FakeKubernetes(seed: 1, startingAt: morning)
        let pod = FakePodTemplate(annotations: [FakePodLifecycleAnnotations.readySeconds: "45"])
        cluster.create([node("n1"), web(1, pod)])
        cluster.pass(seconds: 44)
        #expect(cluster.app("web").map { $0["status", "phase"] } == ["Running"])
        #expect(!cluster.app("web")[0].isReady)
        cluster.advanceUntilIdle()
        #expect(cluster.app("web")[0].isReady)
    }

    // MARK: Waiting pods

    @Test func `an unschedulable pod reports the reason, and starts when a node joins`() {
        var cluster = cluster(
            node("n1", cpu: "1"),
            .daemonSet("kube-system", "agent"),
            .deployment("shop", "big", replicas: 2, pod: FakePodTemplate(cpu: "600m"))
        )
        let waiting = cluster.app("big").first { $0.nodeName == nil }
        let message = waiting?.condition("PodScheduled")?["message"]
        #expect(message == "0/1 nodes are available: 1 Insufficient cpu.")
        cluster.create(node("n2", cpu: "1"))
        cluster.advanceUntilIdle()
        #expect(cluster.app("big").count(where: \.isReady) == 2)
        #expect(cluster.app("agent").count(where: \.isReady) == 2)
    }

    @Test func `pods with affinity stay Pending until a matching pod exists`() {
        let rule = FakePodTemplate.antiAffinity(app: "cache")["affinity", "podAntiAffinity"] ?? .null
        let companion = FakePodTemplate(spec: ["affinity": ["podAffinity": rule]])
        var cluster = cluster(node("n1"), node("n2"), web(3, companion))
        #expect(cluster.app("web").allSatisfy { $0.nodeName == nil })
        cluster.create(.deployment("shop", "cache", replicas: 1))
        cluster.advanceUntilIdle()
        let nodeName = cluster.app("cache").first?.nodeName
        #expect(nodeName != nil && cluster.app("web").allSatisfy { $0.nodeName == nodeName })
    }

    @Test func `anti-affinity applies only to the pod's own namespace`() {
        let hermit = FakePodTemplate(spec: FakePodTemplate.antiAffinity(app: "web"))
        var cluster = cluster(node("n1"), .deployment("shop", "hermit", replicas: 1, pod: hermit))
        cluster.create([web(1), .deployment("other", "web", replicas: 1)])
        cluster.advanceUntilIdle()
        let placed = cluster.app("web").filter { $0.nodeName != nil }
        #expect(placed.map { $0["metadata", "namespace"] } == ["other"])
    }

    @Test func `a pod with higher priority is scheduled first`() {
        let critical = FakePodTemplate(cpu: "800m", spec: ["priorityClassName": "critical"])
        var cluster = cluster(
            FakeAPIObject(kind: .priorityClass, value: ["metadata": ["name": "critical"], "value": 1000]),
            .deployment("shop", "a-low", replicas: 1, pod: FakePodTemplate(cpu: "800m")),
            .deployment("shop", "z-high", replicas: 1, pod: critical)
        )
        cluster.create(node("n1", cpu: "1"))
        cluster.advanceUntilIdle()
        #expect(cluster.app("z-high").first?.isReady == true)
        #expect(cluster.app("a-low").first?.nodeName == nil)
    }

    // MARK: Budgets and evictions

    @Test(arguments: [("1", 2, "InsufficientPods"), ("4", 4, "SufficientPods")])
    func `a PDB percentage refers to the expected pods, and the condition shows if it is met`(
        cpu: String,
        healthy: Int,
        reason: String
    ) {
        let cluster = cluster(
            node("n1", cpu: cpu),
            web(4, FakePodTemplate(cpu: "400m")),
            .budget("shop", "web", maxUnavailable: "50%")
        )
        let status = cluster.budgetStatus("shop", "web")
        let counts = ["expectedPods", "currentHealthy", "desiredHealthy", "disruptionsAllowed"]
        #expect(counts.map { status[$0]?.integer } == [4, healthy, 2, healthy - 2])
        #expect(status["conditions"]?.array?.first?["reason"]?.string == reason)
    }

    @Test func `a PDB over Job pods reports SyncFailed`() {
        var cluster = FakeKubernetes(seed: 1, startingAt: morning)
        cluster.create([
            node("n1"), .job("batch", "etl", seconds: 3000), .budget("batch", "etl", maxUnavailable: 1),
        ])
        cluster.pass(seconds: 60)
        let status = cluster.budgetStatus("batch", "etl")
        #expect(status["observedGeneration"] == nil)
        let condition = status["conditions"]?.array?.first
        #expect(condition?["reason"] == "SyncFailed")
        #expect(condition?["message"] == "jobs.batch does not implement the scale subresource")
    }

    @Test func `an evicted pod is listed in disruptedPods and no longer counts as healthy`() {
        var cluster = cluster(node("n1"), web(3), .budget("shop", "web", maxUnavailable: 2))
        let name = cluster.app("web")[0].name
        cluster.evict("shop", name, options: ["preconditions": ["uid": "other"]])
        #expect(cluster.budgetStatus("shop", "web")["disruptionsAllowed"] == 2, "it was for another pod")
        cluster.evict("shop", name)
        #expect(cluster.budgetStatus("shop", "web")["disruptedPods", name] != nil)
        cluster.pass(seconds: 0.3)
        #expect(cluster.budgetStatus("shop", "web")["currentHealthy"] == 2)
        #expect(cluster.budgetStatus("shop", "web")["disruptionsAllowed"] == 1)
    }

    @Test func `evicting a terminating pod can only shorten its grace`() {
        let slow = FakePodTemplate(grace: 300, annotations: [FakePodLifecycleAnnotations.stopSeconds: "200"])
        var cluster = cluster(node("n1"), web(1, slow))
        let name = cluster.app("web")[0].name
        for (requested, expected) in [(nil, 300), (5, 5), (100, 5)] as [(Int?, Int)] {
            let options = requested.map {
                FakeAPIJSONValue.object(JSONObject([("gracePeriodSeconds", FakeAPIJSONValue($0))]))
            }
            #expect(cluster.evict("shop", name, options: options).status == 201)
            let pod = cluster.app("web").first { $0.name == name }
            #expect(pod?["metadata", "deletionGracePeriodSeconds"]?.integer == expected)
        }
        cluster.pass(seconds: 6)
        #expect(!cluster.app("web").contains { $0.name == name })
    }
}
