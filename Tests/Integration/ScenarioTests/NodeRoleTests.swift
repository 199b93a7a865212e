import ClusterModel
import PlanModel
import Simulation
import Testing
import Verifier

/// Tests which nodes run the control plane or an ingress, and when these nodes may be drained.
struct NodeRoleTests {
    @Test(
        arguments: PlanCases.of(
            ControlPlaneDetectionCases.cases,
            EtcdQuorumCases.cases,
            ExternalMaintenanceCases.cases,
            IngressDaemonSetCases.cases
        )
    )
    func `enough nodes stay for the cluster to work`(_ example: PlanCase) throws { try example.check() }
}

private let abc = ["a", "b", "c"]
private let oneByOne = [["a"], ["b"], ["c"]]
private let master = ["node-role.kubernetes.io/master": ""]
private let etcd = ["node-role.kubernetes.io/etcd": "true"]
private let labelled = TestCluster().nodes(abc, labels: TestLabels.controlPlane)

/// The violation of a first wave that drains `a` while the member on `c` is out of service.
private func noMajority(of store: String) -> PlanViolation {
    .controlPlane(.quorum(of: store, ready: 1, needed: 2, members: 3, unavailable: ["c"]), wave: 1)
}

/// How control-plane nodes are detected.
private enum ControlPlaneDetectionCases {
    /// etcd containers that are recognized by their name, image, command or port.
    static let stores: [FakeAPIJSONValue] = [
        ["name": "etcd"], ["name": "x", "image": "registry.example:5000/mirror/etcd:3.5.21-0"],
        ["name": "x", "image": "registry.example/etcd@sha256:0123"],
        ["name": "x", "command": ["/usr/local/bin/etcd", "--name=a"]],
        ["name": "x", "ports": [["containerPort": 2380]]],
    ]

    /// API servers whose `--etcd-servers` flag names these hosts.
    static func servers(of stores: [String]) -> TestCluster {
        let flag = "--etcd-servers=" + stores.map { "https://\($0):2379" }.joined(separator: ",")
        let spec = SpecBuilder.main(["command": ["kube-apiserver", .string(flag)]])
        return labelled.staticPods("kube-apiserver", on: abc, labels: ["app": "x"], spec: spec)
    }

    @PlanCases static var cases: [PlanCase] {
        PlanCase("a control plane of three leaves one node at a time")
            .given(labelled.nodes(twoWorkers).pod("shop/web-1", on: "w-1")).waves(count: 5)
            .holds { $0.waves.prefix(3).map(\.nodes) == oneByOne }
        let plain = TestCluster(workers: 2).nodes(abc)
        let renamed = plain.staticPods("apiserver", on: abc, labels: ["app": "x", "component": "kube-apiserver"])
            .staticPods("etcd-member", on: abc, labels: ["app": "x", "component": "etcd"])
        PlanCase("a control plane without labels leaves one node at a time, whatever its static pods are called")
            .given(plain.staticPods("etcd", on: abc).staticPods("kube-apiserver", on: abc), renamed).maxOut(3)
            .waves(oneByOne + [twoWorkers]).forced(abc).isRefused(for: .controlPlane(.several(abc), wave: 1))
            .isRefused(
                for: .controlPlane(.quorum(of: "etcd", ready: 0, needed: 2, members: 3, unavailable: []), wave: 1)
            )
        for container in stores {
            let spec: FakeAPIJSONValue = ["hostNetwork": true, "containers": [container]]
            PlanCase("what runs in a static pod tells that it is a member of etcd: \(container.text)")
                .given(
                    TestCluster().nodes(["cp-1"], labels: master).nodes(abc).staticPods("store", on: abc, spec: spec)
                )
                .maxOut(4).waves(count: 4).members(abc)
        }
        PlanCase("a control plane that hosts itself leaves one node at a time")
            .given(
                TestCluster().nodes(abc)
                    .pods("kube-system/kube-apiserver", on: abc, of: "DaemonSet", spec: ["hostNetwork": true])
            )
            .maxOut(3).waves(oneByOne)
        let strangers = [
            ("tenant-1/kube-apiserver-0", "ReplicaSet/kube-apiserver"), ("tenant-1/etcd-0", "StatefulSet/etcd"),
            ("kube-system/etcd-1", "StatefulSet/etcd"), ("monitoring/etcd-x", "DaemonSet/kube-etcd"),
        ]
        let hosting = TestCluster(workers: 1).nodes(["m-1"], labels: TestLabels.controlPlane).each(strangers) {
            $0.pod(
                $1.0,
                on: "w-1",
                of: $1.1,
                spec: ["hostNetwork": true, "containers": [["name": .string($1.1.name)]]]
            )
        }
        PlanCase("control planes of other clusters, and etcd of applications, are no part of this one")
            .given(hosting).members(["m-1"]).servers(["m-1"])

        let addressed = TestCluster().each(zip(1..., abc + ["w-1"])) {
            $0.nodes([$1.1], status: ["addresses": [["type": "InternalIP", "address": "10.0.0.\($1.0)"]]])
        }
        let endpoints = addressed.object("Endpoints", "default/kubernetes")
            .with(
                "kubernetes",
                "subsets",
                [["addresses": [["ip": "10.0.0.1"], ["ip": "10.0.0.2"], ["ip": "10.0.0.3"]]]]
            )
        let slice = addressed.object("EndpointSlice", "default/kubernetes-x", api: "discovery.k8s.io/v1")
            .with("kubernetes-x", "metadata.labels", ["kubernetes.io/service-name": "kubernetes"])
            .with("kubernetes-x", "endpoints", [["addresses": ["10.0.0.1", "10.0.0.2", "10.0.0.3"]]])
        PlanCase("the endpoints of the API name the nodes that serve it").given(endpoints, slice).maxOut(4)
            .waves(oneByOne + [["w-1"]])
        let leased = plain.each(abc) {
            let labels: FakeAPIJSONValue = [
                "apiserver.kubernetes.io/identity": "kube-apiserver", TestLabels.host: .string($1),
            ]
            return $0.object(
                "Lease",
                "kube-system/apiserver-\($1)",
                api: "coordination.k8s.io/v1",
                metadata: ["labels": labels]
            )
        }
        PlanCase("the leases of API servers name their nodes").given(leased).servers(abc)

        // etcd is external, or k3s has labeled no node as a member. In both cases, these nodes need no quorum.
        let (external, k3s) = (
            servers(of: ["10.9.0.1", "10.9.0.2"]),
            TestCluster().nodes(abc, labels: TestLabels.controlPlane, version: "v1.35.4+k3s1")
        )
        PlanCase("a control plane whose state lies elsewhere needs one API server")
            .given(external.with("c", "spec.unschedulable", true), k3s.with("c", "spec.unschedulable", true))
            .members([]).takes(["a", "b"])
        // etcd runs as a service on the machines, and the API servers use fully qualified host names.
        PlanCase("a control-plane node is told by the first part of its host name too")
            .given(servers(of: ["a.example.com", "b.example.com", "c.example.com"])).members(abc)
        let guarded = TestCluster().nodes(abc, labels: master).each(abc) {
            $0.pod("openshift-etcd/etcd-guard-\($1)", on: $1, of: nil, app: "guard")
        }
        PlanCase("pods that OpenShift keeps beside its static pods leave with their node").given(guarded).waves(
            oneByOne
        )
        .moves(to: [])
        let cloud = TestCluster(workers: 1).nodes(["fargate-1"], labels: ["eks.amazonaws.com/compute-type": "fargate"])
        PlanCase("a node that stands for pods of a cloud is no machine to service, unless somebody names it")
            .given(cloud).takes(["w-1"]).given(cloud).only("fargate-1").takes(["fargate-1"])
    }
}

extension PlanCase {
    fileprivate func members(_ nodes: [String]) -> PlanCase {
        inCluster { $0.controlPlane.members.keys.sorted() == nodes }
    }
    fileprivate func servers(_ nodes: [String]) -> PlanCase {
        inCluster { $0.controlPlane.servers.keys.sorted() == nodes }
    }
}

/// etcd quorum, and the findings about it for each kind of installer.
private enum EtcdQuorumCases {
    static func installed(_ version: String, on system: FakeAPIJSONValue = "Ubuntu 24.04.3 LTS") -> TestCluster {
        TestCluster().nodes(
            abc,
            labels: TestLabels.controlPlane.merging(["node-role.kubernetes.io/etcd": ""]) { $1 },
            version: version
        )
        .each(abc) { $0.with($1, "status.nodeInfo.osImage", system) }
    }

    /// Three k3s servers that are all Ready. The etcd member on the third server has no vote.
    static func servers(withoutVote reason: FakeAPIJSONValue) -> TestCluster {
        let vote: FakeAPIJSONValue = ["type": "EtcdIsVoter", "status": "True", "reason": "MemberNotLearner"]
        let labels = etcd.merging(["node-role.kubernetes.io/control-plane": "true"]) { $1 }
        return TestCluster()
            .nodes(
                abc,
                labels: labels,
                version: "v1.34.3+k3s1",
                status: ["conditions": [SpecBuilder.ready("True"), vote]]
            )
            .with(
                "c",
                "status.conditions",
                [SpecBuilder.ready("True"), vote.and(["status": "False", "reason": reason])]
            )
    }

    static let installers: [(version: String, system: FakeAPIJSONValue, command: String)] = [
        ("v1.35.4", "Ubuntu 24.04.3 LTS", "kubeadm reset"), ("v1.35.4", "Talos (v1.11.5)", "talosctl reset"),
        ("v1.35.4+k0s.0", "Debian GNU/Linux 13", "k0s etcd leave"),
        ("v1.35.4+k3s1", "Ubuntu 24.04.3 LTS", "kubectl delete node a"),
        ("v1.35.4+rke2r1", "SUSE Linux Enterprise Server 15 SP6", "kubectl delete node a"),
    ]

    @PlanCases static var cases: [PlanCase] {
        PlanCase("a broken member in a namespace of its own keeps the others in service")
            .given(
                labelled.each(abc) {
                    $0.pod("storage/etcd-\($1)", on: $1, of: "Node/\($1)", app: "x", ready: $1 != "c")
                }
            )
            .takes(["c"])
        let stores = ["etcd-1", "etcd-2", "etcd-3"]
        let apart = TestCluster().nodes(["cp-1", "cp-2"], labels: ["node-role.kubernetes.io/controlplane": "true"])
        PlanCase("a majority is counted over the nodes that have etcd")
            .given(apart.nodes(stores, labels: etcd).staticPods("etcd", on: stores, broken: "etcd-3"))
            .waves([["cp-1"], ["cp-2"], ["etcd-3"]]).obstacle(on: "etcd-1")
            .saying("…kube-system/etcd-etcd-3 is not Ready…")
        PlanCase("in an upgrade nodes that only have etcd go after the API servers")
            .given(TestCluster(workers: 1).nodes(abc, labels: etcd).nodes(["cp-1", "cp-2"], labels: master))
            .upgrade(to: "1.36.1").waves([["cp-1"], ["cp-2"], ["a"], ["b"], ["c"], ["w-1"]])
        // kops runs a second etcd for events. Since Kubernetes 1.34, an API server is not ready without it.
        PlanCase("the etcd for events keeps a majority of its own")
            .given(
                labelled.staticPods("etcd-manager-main", on: abc)
                    .staticPods("etcd-manager-events", on: abc, broken: "c")
            )
            .inCluster { $0.controlPlane.members.values.allSatisfy { $0 == .healthy } }.takes(["c"])
            .obstacle(on: "a").saying("…only 1 of 3 events etcd members…").forced(["a"])
            .isRefused(for: noMajority(of: "events etcd"))
        for reason in ["Unhealthy", "MemberIsLearner"] {
            PlanCase("a member of etcd without a vote keeps the others in service: \(reason)")
                .given(servers(withoutVote: .string(reason))).takes(["c"])
                .obstacle(on: "a").saying("…EtcdIsVoter=False, \(reason)…").forced(["a"])
                .isRefused(for: noMajority(of: "etcd"))
        }
        PlanCase("a server that etcd does not list is no member")
            .given(servers(withoutVote: "NotAMember")).members(["a", "b"]).servers(abc)
            .finds { $0.node == "a" && $0.message.hasPrefix("the cluster has only 2 etcd nodes") }
        // MicroK8s stores its state in dqlite, which has three voters. If a voter goes down, another node becomes a
        // voter.
        let micro = TestCluster()
            .nodes(abc + ["d"], labels: ["node.kubernetes.io/microk8s-controlplane": "microk8s-controlplane"])
            .with("d", "status.conditions", [SpecBuilder.ready("False")])
        PlanCase("of a control plane of MicroK8s two nodes must stay")
            .given(micro).takes(inAnyOrder: abc).blocks(["d"])
            .given(micro.with("c", "status.conditions", [SpecBuilder.ready("False")])).takes([])
            .obstacle(saying: "…only 1 of 4 dqlite members…")

        // k3s and RKE2 remove the etcd member when the Node object is deleted.
        for (version, system, command) in installers {
            PlanCase(
                "the member of a node that leaves for good is removed as its installer does it: \(version), \(command)"
            )
            .given(installed(version, on: system)).removing("a").takes(["a"]).reports(.controlPlaneQuorum)
            .advising("…`\(command)`…")
            .given(installed(version, on: system)).removing("a").requesting { $0.campaign.deletesNode = true }.takes([
                "a"
            ])
            .reports(.controlPlaneQuorum, times: command.contains("delete node") ? 0 : nil).advising("…`\(command)`…")
        }
        let folders = [
            ("v1.35.4", "/etc/kubernetes/manifests"), ("v1.35.4+rke2r1", "/var/lib/rancher/rke2/agent/pod-manifests"),
        ]
        for (version, folder) in folders {
            PlanCase("a missing static pod is looked for where the kubelet finds it: \(version)")
                .given(
                    installed(version).staticPods("etcd", on: ["a", "b"]).staticPods("kube-apiserver", on: ["a", "b"])
                )
                .only("a").obstacle().of(.controlPlaneQuorum).advising("…\(folder)")
        }
        PlanCase("a waiver for what etcd may say during the run is not told to be idle")
            .given(installed("v1.35.4")).waiving(.controlPlaneQuorum, ["a", "w-1"], until: "2999-01-01")
            .reports(.expiredWaiver, times: 1).waivable(as: "control-plane-quorum w-1 until 2999-01-01: agreed")
    }
}

/// Other programs that reboot or delete nodes.
private enum ExternalMaintenanceCases {
    static let rebooting = ["weave.works/kured-reboot-in-progress": "now"]

    static let workers: [(annotations: [String: String], name: String)] = [
        (rebooting, "kured"), (["update.node.deckhouse.io/draining": "bashible"], "Deckhouse"),
        (["machineconfiguration.openshift.io/state": "Working"], "the machine-config operator"),
        (["machineconfiguration.openshift.io/state": "Degraded"], "the machine-config operator"),
    ]

    @PlanCases static var cases: [PlanCase] {
        for (annotations, name) in workers {
            let busy = TestCluster().nodes(
                ["b"],
                labels: master,
                annotations: annotations,
                spec: ["unschedulable": true]
            )
            PlanCase("who is at work on one control-plane node keeps the others in service: \(annotations)")
                .given(busy.nodes(["a", "c"], labels: master)).waves([]).blocks(["b", "a", "c"])
                .saying("…\(name) is working on b…").advising("…uncordon…", false)
        }
        let lock: FakeAPIJSONValue = ["annotations": ["weave.works/kured-node-lock": #"{"nodeID":"b","TTL":0}"#]]
        let locked = TestCluster().object("DaemonSet", "kube-system/kured", metadata: lock)
        let silent = SpecBuilder.ready("Unknown").and([
            "lastHeartbeatTime": "1970-01-01T00:00:00Z", "lastTransitionTime": "1970-01-01T00:05:00Z",
        ])
        PlanCase("a node is not Ready since its condition has changed, and not since its last heartbeat")
            .given(TestCluster().nodes(["a"]).nodes(["b"], status: ["conditions": [silent]]))
            .inCluster { $0.nodes.map(\.notReadySince) == [nil, Instant(milliseconds: 300_000)] }
        let hold = [KeepNodeInServiceAnnotation.annotation: "2099-01-01"]
        let others = TestCluster().nodes(["a", "c"], labels: master)
        PlanCase("a control-plane node that is held stays in service, so the others can leave")
            .given(others.nodes(["b"], labels: master, annotations: hold)).waves([["a"], ["c"]]).blocks(["b"])
        PlanCase("a held control-plane node that is cordoned, or that a reboot manager has locked, is not in service")
            .given(
                others.nodes(["b"], labels: master, annotations: hold, spec: ["unschedulable": true]),
                locked.nodes(["a", "c"], labels: master).nodes(["b"], labels: master, annotations: hold)
            )
            .waves([]).blocks(["b", "a", "c"])
        PlanCase("the lock of a reboot manager on its DaemonSet counts too")
            .given(locked.nodes(["a", "b"])).takes(["a"]).obstacle().saying("kured is working on b…")
        PlanCase("who waits for the lock of a reboot manager is still in service")
            .given(locked.nodes(["a", "b"], annotations: rebooting)).blocks(["b"])
        let taint: FakeAPIJSONValue = ["key": "ToBeDeletedByClusterAutoscaler", "value": "17", "effect": "NoSchedule"]
        PlanCase("nodes that an autoscaler is about to delete are named so")
            .given(TestCluster().nodes(["a"]).nodes(["b"], spec: ["taints": [taint]]).pods("shop/web", on: ["a", "b"]))
            .blocks(["b"]).finds(times: 2) { $0.message.contains("the cluster autoscaler is about to delete b") }
            .then { $0.expect("nodes", $0.findings.map(\.node), ["b", "a"]) }
        let ending: FakeAPIJSONValue = ["type": "Terminating", "status": "True", "reason": "ScaleDown"]
        PlanCase("a machine that is about to be deleted takes no pods, and is not serviced")
            .given(
                TestCluster().nodes(["a"]).nodes(["b"], status: ["conditions": [SpecBuilder.ready("True"), ending]])
            ).takes([
                "a"
            ])
            .obstacle().saying("the machine-controller-manager is about to delete b…")
    }
}

/// DaemonSets that receive external traffic. A drain does not move their pods.
private enum IngressDaemonSetCases {
    static let port = SpecBuilder.main(["ports": [["containerPort": 80, "hostPort": 80]]])
    static let chosen: FakeAPIJSONValue = ["hostNetwork": true, "nodeSelector": ["pool": "edge"]]

    /// Five nodes, and a DaemonSet on the first `count` nodes behind a Service of this type.
    static func ingress(on count: Int, _ spec: FakeAPIJSONValue, _ type: String) -> TestCluster {
        TestCluster(workers: 5).pods("edge/ingress", on: (1...count).map { "w-\($0)" }, of: "DaemonSet", spec: spec)
            .service("edge/ingress", ["type": .string(type)])
    }

    @PlanCases static var cases: [PlanCase] {
        let entrances: [(count: Int, spec: FakeAPIJSONValue, type: String)] = [
            (4, port, "ClusterIP"), (3, [:], "LoadBalancer"), (3, [:], "NodePort"), (2, chosen, "ClusterIP"),
            (2, [:], "ClusterIP"),
        ]
        for (count, spec, type) in entrances {
            let nodes = (1...count).map { "w-\($0)" }
            PlanCase("most nodes of an entrance stay in service: \(count) with \(spec.text) behind \(type)")
                .given(ingress(on: count, spec, type)).maxOut(5).takes(count: 5)
                .inEachWave { !Set(nodes).isSubset(of: $0.nodes) }
                .forced(nodes)
                .isRefused(for: .wave(.tooManyOfService("DaemonSet edge/ingress", count, limit: 1), wave: 1))
        }
        PlanCase("helpers of the nodes keep none of them in service")
            .given(
                ingress(on: 5, port, "LoadBalancer"),
                ingress(on: 5, chosen, "ClusterIP"),
                ingress(on: 3, [:], "ClusterIP")
            )
            .maxOut(5).waves(count: 1)
    }
}
