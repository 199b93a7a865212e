import Availability
import ClusterModel
import PlanModel
import Simulation
import Testing

/// Tests the general rules behind the real-world cases with other products than those of the reports.
struct OtherProductsTests {
    @Test(arguments: DataCases.cases)
    func `data is counted by what keeps and serves it`(_ example: PlanCase) throws { try example.check() }

    @Test(arguments: AddressCases.cases)
    func `the address and the Leases of a leaving node are followed`(_ example: PlanCase) throws { try example.check() }

    @Test(arguments: NextPodCases.cases)
    func `the next pod may differ from the one that runs`(_ example: PlanCase) throws { try example.check() }

    @Test(arguments: PresentStateCases.cases)
    func `what is broken already, and what an upgrade also changes, is named`(_ example: PlanCase) throws {
        try example.check()
    }

    @Test func `a Service with one pod is down while that pod is gone, and ends with its workload`() throws {
        let cluster = try DataCases.withHead("DaskCluster").cluster()
        var tracker = ClusterHealthTracker(cluster)
        let service = WorkloadID(kind: "Endpoints", namespace: "ml", name: "head")
        var counts: [[Int]] = []
        for removed in [0..<0, 0..<1, 1..<3] {
            for pod in cluster.pods[removed] { tracker.apply(.podGone(pod.id, uid: pod.uid)) }
            counts += tracker.changes().filter { $0.subject == .workload(service) }.map { [$0.healthy, $0.wanted] }
        }
        #expect(counts == [[1, 1], [0, 1], [0, 0]])
    }

    @Test func `a pod that the API server admits is not held by the copy of Pod Security`() throws {
        var cluster = try NextPodCases.restricted(["runAsUser": 0]).cluster()
        cluster.podAdmission.admitted = Set(cluster.workloads.keys)
        #expect(EvictionRiskFinder(cluster).risks(of: cluster.pods[0]).isEmpty)
    }

    @Test(arguments: [
        ("mongo:latest", "Always", true), ("mysql:8", "IfNotPresent", true), ("mysql:8", "Always", false),
    ])
    func `a tag that means another image elsewhere is named`(image: String, policy: String, isNamed: Bool) throws {
        let container = SpecBuilder.main(["image": .string(image), "imagePullPolicy": .string(policy)])
        let situation = TestCluster(workers: 2).volume("a").claim("db/a", to: "a")
            .pod("db/main-0", on: "w-1", of: "StatefulSet", spec: SpecBuilder.mounting("a").and(container))
            .each(1...2) { cluster, number in
                let names = ["docker.io/library/\(image)", "docker.io/library/mysql@sha256:\(number)"]
                return cluster.with("w-\(number)", "status.images", [["names": SpecBuilder.list(names)]])
            }
        let plan = TestCluster.plan(
            PlanRequest(purpose: .maintenance),
            .init(),
            on: try situation.cluster(),
            at: situation.now
        )
        #expect(plan.findings.contains { $0.rule == .wrongNode } == isNamed)
    }
}

extension TestCluster {
    fileprivate static func withServers(
        _ count: Int,
        version: String = "v1.35.4",
        role: String = "control-plane"
    ) -> TestCluster {
        TestCluster().nodes(["w-1", "w-2"], version: version).each(1...count) { cluster, number in
            let status: FakeAPIJSONValue = [
                "addresses": [["type": "InternalIP", "address": .string("10.0.0.\(number)")]]
            ]
            return cluster.nodes(
                ["cp-\(number)"],
                labels: ["node-role.kubernetes.io/\(role)": ""],
                version: version,
                status: status
            )
            .program("kube-apiserver", version, on: "cp-\(number)")
        }
    }

    fileprivate func lease(_ id: String, heldBy holder: String) -> TestCluster {
        let spec: FakeAPIJSONValue = ["holderIdentity": .string(holder), "leaseDurationSeconds": 15]
        return object("Lease", id, api: "coordination.k8s.io/v1", ["spec": spec])
    }

    /// Adds a workload with a PDB, and with one pod and its volume on each node.
    fileprivate func members(_ name: String, of owner: String?, on nodes: [String]) -> TestCluster {
        controller("StatefulSet", "db/\(name)", replicas: nodes.count, manager: owner)
            .budget("db/\(name)", ["maxUnavailable": 1])
            .each(nodes.enumerated()) { cluster, place in
                let pod = "\(name)-\(place.offset)"
                return cluster.volume(pod).claim("db/\(pod)", to: pod)
                    .pod("db/\(pod)", on: place.element, of: "StatefulSet", spec: SpecBuilder.mounting(pod))
            }
    }
}

private enum DataCases {
    static func withHead(_ kind: String) -> TestCluster {
        TestCluster(workers: 3).pod("ml/job-0", on: "w-1", of: kind, labels: ["part": "head"])
            .pod("ml/job-1", on: "w-2", of: kind).pod("ml/job-2", on: "w-3", of: kind)
            .service("ml/head", ["selector": ["part": "head"]])
    }

    @PlanCases static var cases: [PlanCase] {
        for name in ["glusterfs", "seaweedfs-volume"] {
            PlanCase("a replaced node takes its copies with it: \(name)")
                .given(TestCluster(workers: 3).workload("storage/\(name)", on: ["w-1", "w-2"], of: "DaemonSet"))
                .removing("w-1").obstacles([.localData]).saying("removing w-1 would destroy the data replicas…")
        }
        let data = TestCluster(workers: 3)
        for owner in ["OpenSearchCluster/logs", "ClickHouseInstallation/events"] {
            PlanCase("the StatefulSets of one owner lose one pod at a time: \(owner)")
                .given(
                    data.members("hot", of: owner, on: ["w-1", "w-2"]).members("warm", of: owner, on: ["w-1", "w-3"])
                )
                .only("w-1").rounds([2])
        }
        let plain = data.members("hot", of: nil, on: ["w-1", "w-2"]).members("warm", of: nil, on: ["w-1", "w-3"])
        PlanCase("databases without an operator are separate, and their recovery is doubted once")
            .given(plain).only("w-1").rounds([1])
            .given(plain).reports(.readyNotRecovered, times: 1).saying("no operator reports…")
        for kind in ["DaskCluster", "StatefulSet"] {
            PlanCase("a Service with one pod is down while it moves: \(kind)")
                .given(withHead(kind)).warns(.serviceOfOnePod, times: 1).on("w-1")
        }
        let pair = data.each(["primary", "replica"].enumerated()) { cluster, role in
            cluster.pod(
                "db/pg-\(role.offset)",
                on: "w-\(role.offset + 1)",
                of: "StatefulSet",
                labels: ["role": role.element]
            )
            .service("db/\(role.element)", ["selector": ["role": .string(role.element)]])
        }
        PlanCase("of a Service for each member, only that of the primary counts")
            .given(pair).warns(.serviceOfOnePod, times: 1).on("w-1")
    }
}

private enum AddressCases {
    @PlanCases static var cases: [PlanCase] {
        let variable = SpecBuilder.main(["env": [["name": "KUBERNETES_SERVICE_HOST", "value": "10.0.0.1"]]])
        let cilium = TestCluster.withServers(3).controller("DaemonSet", "kube-system/cilium", template: variable)
        PlanCase("a variable with the address of one API server matters in each plan")
            .given(cilium).removing("cp-1").warns(.neededAddress).saying("…cilium (KUBERNETES_SERVICE_HOST)")
            .given(cilium).warns(.neededAddress, times: 1).on("cp-1")
        let flags = ["--peers=https://10.0.0.1:2379,https://10.0.0.3:2379", "--own=https://10.0.0.2:1"]
        let listed = TestCluster.withServers(3).program("haproxy", "3", flags, on: "cp-2")
        PlanCase("a flag with several addresses matters only if one goes for good")
            .given(listed).removing("cp-1").warns(.neededAddress).saying("…(--peers)")
            .given(listed).removing("cp-2").never(.neededAddress)
            .given(listed).never(.neededAddress)
        let allowing = { (cidr: String) in
            let rule: FakeAPIJSONValue = ["to": [["ipBlock": ["cidr": .string(cidr)]]]]
            return TestCluster.withServers(3)
                .object("NetworkPolicy", "shop/api", api: "networking.k8s.io/v1", ["spec": ["egress": [rule]]])
        }
        PlanCase("a NetworkPolicy that allows exactly a node's address matters only if the node goes for good")
            .given(allowing("10.0.0.1/32")).removing("cp-1").warns(.neededAddress).saying("…NetworkPolicy shop/api")
            .given(allowing("10.0.0.1/24")).removing("cp-1").never(.neededAddress)
            .given(allowing("10.0.0.1/32")).never(.neededAddress)
        for lease in ["kube-system/cilium-l2announce-shop", "edge/keepalived"] {
            PlanCase("the holder of a Lease is named and leaves last: \(lease)")
                .given(TestCluster.withServers(3).lease(lease, heldBy: "cp-1"))
                .warns(.leaseHolder).on("cp-1").holds { $0.nodes[2] == "cp-1" }
                .given(TestCluster.withServers(3).lease(lease, heldBy: "w-1")).holds { $0.nodes.last == "w-1" }
            PlanCase("a holder loses its Lease with the only API server: \(lease)")
                .given(TestCluster.withServers(1).lease(lease, heldBy: "w-2")).warns(.leaseHolder)
                .saying("w-2 cannot renew Lease…")
        }
    }
}

private enum NextPodCases {
    static func restricted(
        _ context: FakeAPIJSONValue,
        spec: FakeAPIJSONValue = [:],
        version: String = "latest"
    ) -> TestCluster {
        let safe: FakeAPIJSONValue = ["runAsNonRoot": true, "seccompProfile": ["type": "RuntimeDefault"]]
        let container: FakeAPIJSONValue = ["allowPrivilegeEscalation": false, "capabilities": ["drop": ["ALL"]]]
        let whole = SpecBuilder.main(["securityContext": container]).and(["securityContext": safe.and(context)]).and(
            spec
        )
        let labels = [PodSecurityLevel.label: "restricted", PodSecurityLevel.versionLabel: version]
        return TestCluster(workers: 2).object("Namespace", "shop", metadata: ["labels": FakeAPIJSONValue(labels)])
            .workload("shop/web", on: ["w-1"], spec: whole)
    }

    static let job = TestCluster(workers: 2)
        .controller("Job", "ml/train-lead-0", manager: "JobSet/train", spec: ["backoffLimit": 0])
        .pod("ml/train-lead-0-x", on: "w-1", of: "Job")

    static func jobSet(_ rule: FakeAPIJSONValue = ["action": "RestartJobSet"], restarts: Int = 0) -> TestCluster {
        job.object("JobSet", "ml/train", api: "jobset.x-k8s.io/v1alpha2")
            .with("train", "spec.failurePolicy", ["maxRestarts": 2, "rules": [rule]])
            .with("train", "status.restarts", FakeAPIJSONValue(restarts))
    }

    @PlanCases static var cases: [PlanCase] {
        PlanCase("each rule of the level restricted holds a pod")
            .given(
                restricted(["runAsUser": 0]),
                restricted(["sysctls": [["name": "net.core.somaxconn"]]]),
                restricted(["seLinuxOptions": ["type": "spc_t"]]),
                restricted(["appArmorProfile": ["type": "Unconfined"]]),
                restricted([:], spec: ["volumes": [["name": "files", "nfs": ["server": "nas"]]]])
            )
            .canLeave(false).obstacle(saying: "…restricted Pod Security Standard…")
        PlanCase("what the level allows in its version holds no pod")
            .given(
                restricted(["runAsUser": 0], version: "v1.22"),
                restricted(["sysctls": [["name": "net.ipv4.tcp_syncookies"]]]),
                restricted(
                    ["seLinuxOptions": ["level": "s0:c1"]],
                    spec: ["volumes": [["name": "a", "secret": ["secretName": "a"]]]]
                )
            )
            .canLeave()
        PlanCase("a Job is not lost if its JobSet restarts")
            .given(
                jobSet(),
                jobSet(["action": "RestartJobSetAndIgnoreMaxRestarts"], restarts: 2),
                jobSet(["action": "FailJobSet", "targetReplicatedJobs": ["other"]])
            )
            .canLeave().warns(.jobRunning).saying("each drain restarts the whole JobSet ml/train…")
        PlanCase("a Job is lost if its JobSet fails with it")
            .given(jobSet(restarts: 2), jobSet(["action": "FailJobSet", "targetReplicatedJobs": ["lead"]]))
            .canLeave(false).obstacle(saying: "…fail permanently…")
        PlanCase("an unread JobSet is named as that").given(job).canLeave(false).obstacle(
            saying: "…could not read … to check whether it would restart the Job"
        )
    }
}

private enum PresentStateCases {
    @PlanCases static var cases: [PlanCase] {
        for (name, reason) in [("amd-gpu-plugin", "CrashLoopBackOff"), ("rdma-driver", "ImagePullBackOff")] {
            let broken = TestCluster(workers: 2).pods(
                "devices/\(name)",
                on: ["w-1", "w-2"],
                of: "DaemonSet",
                broken: 2
            )
            .with(
                "\(name)-2",
                "status.containerStatuses",
                [["name": "main", "state": ["waiting": ["reason": .string(reason)]]]]
            )
            PlanCase("a broken DaemonSet is named on a node that may take pods: \(name)")
                .given(broken).only("w-1").warns(.brokenDaemon).saying("…on w-2…")
        }
        let cordoned = TestCluster(workers: 2).nodes(["w-3"], labels: ["pool": "fpga"], spec: ["unschedulable": true])
        for place in [SpecBuilder.pinned(to: "w-3"), ["nodeSelector": ["pool": "fpga"]]] {
            let waiting = cordoned.pod("video/encoder-1", on: "", ready: false, spec: place)
                .with("encoder-1", "spec.nodeName", nil).with("encoder-1", "status.phase", "Pending")
            PlanCase("a Pending pod that only a cordoned node fits is told as that")
                .given(waiting).only("w-1").warns(.pendingPods).saying(
                    "…is Pending and will stay down, because it needs w-3…"
                )
        }
        for (suffix, image) in [
            ("+rke2r1", "rancher/hardened-coredns:v1.12.1-build1"), ("+k0s", "quay.io/k0sproject/coredns:1.12.1"),
        ] {
            let packaged = TestCluster.withServers(1, version: "v1.33.1\(suffix)")
                .controller("Deployment", "kube-system/dns", template: SpecBuilder.main(["image": .string(image)]))
            PlanCase("a distribution upgrades what it packages: \(suffix)")
                .given(packaged).upgrade(to: "v1.34.1\(suffix)").warns(.addOn, times: 1).saying("…: coredns 1.12.1")
        }
        let old = TestCluster.withServers(3, version: "v1.23.17", role: "master")
        let user = old.pod("net/speaker-1", on: "cp-1", spec: ["nodeSelector": ["node-role.kubernetes.io/master": ""]])
        PlanCase("a label that the nodes lose is told, with and without a pod that uses it")
            .given(old, user).upgrade(to: "v1.24.17").finds {
                $0.message.hasPrefix("objects or tools may select nodes by the label")
            }
    }
}
