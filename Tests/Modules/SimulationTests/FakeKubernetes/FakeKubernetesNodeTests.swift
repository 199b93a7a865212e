import Simulation
import Testing

/// Tests how the fake cluster reacts to node reboots and failures.
struct FakeKubernetesNodeTests {
    private func busy() -> FakeKubernetes {
        cluster(node("n1"), node("n2"), web(4), .daemonSet("kube-system", "agent"))
    }

    @Test func `a reboot restarts a node's pods, and an evicted pod is removed only after it`() throws {
        var cluster = busy()
        let boot = cluster.nodeObject("n1")["status", "nodeInfo", "bootID"]
        let pods = cluster.app("web").filter { $0.nodeName == "n1" }
        cluster.reboot(node: "n1", duration: .seconds(120))
        #expect(cluster.evict("shop", pods[0].name).status == 201)
        cluster.pass(seconds: 100)
        #expect(!cluster.nodeObject("n1").isReady)
        for pod in pods { #expect(cluster.app("web").contains { $0.uid == pod.uid && !$0.isReady }) }
        cluster.advanceUntilIdle()
        let node = cluster.nodeObject("n1")
        #expect(node.isReady && node.taints.isEmpty)
        #expect(node["status", "nodeInfo", "bootID"] != boot)
        #expect(!cluster.app("web").contains { $0.uid == pods[0].uid })
        let again = try #require(cluster.app("web").first { $0.uid == pods[1].uid })
        #expect(again.isReady)
        #expect(again["status", "containerStatuses"]?.array?.first?["restartCount"] == 1)
    }

    @Test func `a NotReady node is tainted at once, and later loses all pods except DaemonSet pods`() {
        var cluster = busy()
        cluster.setReady(node: "n1", false)
        cluster.pass(seconds: 1)
        let shut = "node.kubernetes.io/not-ready:NoSchedule"
        #expect(cluster.nodeObject("n1").taints == [shut])
        cluster.pass(seconds: 6)
        #expect(cluster.nodeObject("n1").taints == [shut, "node.kubernetes.io/not-ready:NoExecute"])
        #expect(cluster.app("web").count { $0.nodeName == "n1" && $0.isReady } == 2, "the kubelet still reports them")
        cluster.advanceUntilIdle()
        #expect(cluster.app("web").allSatisfy { $0.nodeName == "n2" && $0.isReady })
        #expect(Set(cluster.app("agent").compactMap(\.nodeName)) == ["n1", "n2"])
        cluster.setReady(node: "n1", true)
        cluster.advanceUntilIdle()
        #expect(cluster.nodeObject("n1").taints.isEmpty)
    }

    @Test func `a silent kubelet is noticed after the grace period, and its pods become not Ready`() {
        var cluster = busy()
        cluster.setReachable(node: "n1", false)
        cluster.pass(seconds: 49)
        #expect(cluster.nodeObject("n1").isReady, "until then everything looks healthy")
        cluster.pass(seconds: 3)
        #expect(cluster.nodeObject("n1").condition("Ready")?["status"] == "Unknown")
        #expect(cluster.nodeObject("n1").taints.contains("node.kubernetes.io/unreachable:NoExecute"))
        #expect(cluster.app("web").filter { $0.nodeName == "n1" }.allSatisfy { !$0.isReady })
        cluster.setReachable(node: "n1", true)
        cluster.advanceUntilIdle()
        #expect(cluster.nodeObject("n1").isReady)
        #expect(cluster.app("web").allSatisfy { $0.isReady })
    }

    @Test(arguments: [90, nil] as [Int?])
    func `an unannounced reboot is not noticed until the grace period is over`(silence: Int?) {
        var cluster = busy()
        func boot() -> FakeAPIJSONValue? { cluster.nodeObject("n1")["status", "nodeInfo", "bootID"] }
        let old = boot()
        cluster.rebootUnnoticed(node: "n1", kubeletAfter: silence.map { .seconds($0) }, bootID: "new")
        cluster.pass(seconds: 45)
        #expect(cluster.nodeObject("n1").isReady && boot() == old)
        cluster.pass(seconds: 10)
        #expect(cluster.nodeObject("n1").condition("Ready")?["status"] == "Unknown")
        cluster.pass(seconds: 45)
        #expect(cluster.nodeObject("n1").isReady == (silence != nil))
        #expect(boot() == (silence == nil ? old : "new"))
    }

    @Test func `reachable kubelets send a heartbeat every five minutes`() {
        var cluster = busy()
        func heartbeat(_ node: String) -> FakeAPIJSONValue? {
            cluster.nodeObject(node).condition("Ready")?["lastHeartbeatTime"]
        }
        let first = heartbeat("n1")
        #expect(first != nil)
        cluster.setReachable(node: "n2", false)
        cluster.pass(seconds: 301)
        #expect(heartbeat("n1") != first)
        #expect(heartbeat("n2") == first)
    }

    @Test func `the kubelet reports the version it is given`() {
        var cluster = busy()
        cluster.setKubeletVersion(node: "n2", version: "v1.36.2")
        let versions = ["n1", "n2"].map { cluster.nodeObject($0)["status", "nodeInfo", "kubeletVersion"] }
        #expect(versions == ["v1.35.4", "v1.36.2"])
    }

    @Test func `the pods of a deleted node are recreated on another node`() {
        var cluster = busy()
        cluster.send("DELETE", "/api/v1/nodes/n1")
        cluster.advanceUntilIdle()
        #expect(cluster.app("web").count { $0.isReady && $0.nodeName == "n2" } == 4)
    }

    @Test func `the demo is healthy, a little over half full, and every budget allows something`() {
        let cluster = FakeKubernetes.demo(seed: 1)
        let pods = cluster.objects(.pod).map(\.object)
        #expect(cluster.objects(.node).count == 12)
        #expect((70...90).contains(pods.count))
        #expect(pods.allSatisfy { $0.isReady })
        for (key, budget) in cluster.objects(.budget) {
            #expect(budget["status", "disruptionsAllowed"]?.integer ?? 0 >= 1, "\(key)")
        }
        #expect(cluster.nodeObject("cp-1").taints == ["node-role.kubernetes.io/control-plane:NoSchedule"])
        #expect(cluster.nodeObject("worker-9")["status", "addresses"]?.array?.first?["address"] == "127.0.77.12")
        let mirrors = pods.filter { $0["metadata", "annotations", "kubernetes.io/config.mirror"] != nil }
        #expect(mirrors.count == 12)
        #expect(mirrors.first?["metadata", "ownerReferences"]?.array?.first?["kind"] == "Node")
        #expect(cluster.nextEventTime == nil)
    }
}
