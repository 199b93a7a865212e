import ClusterModel
import PlanModel
import Simulation
import Testing
import Verifier

struct SchedulingTests {
    @Test(
        arguments: PlanCases.of(
            InterPodRuleCases.cases,
            PreemptionCases.cases,
            RareSchedulingRuleCases.cases,
            UnknownPodFieldCases.cases
        )
    )
    func `a pod moves only to a node that the scheduler would accept`(_ example: PlanCase) throws {
        try example.check()
    }
}

/// Pod affinity, anti-affinity, topology spread and host ports.
private enum InterPodRuleCases {
    /// Pods on the nodes with these numbers, spread over zones. The scheduler puts none of them on a node without a
    /// zone label.
    static func spread(zones: [String?], on nodeNumbers: [Int]) -> TestCluster {
        TestCluster().each(zip(1..., zones)) {
            $0.nodes(["w-\($1.0)"], labels: $1.1.map { [TestLabels.zone: $0] } ?? [:])
        }
        .workload("shop/web", on: nodeNumbers.map { "w-\($0)" }, spec: SpecBuilder.spread("web", over: TestLabels.zone))
    }

    static let region = "topology.kubernetes.io/region"

    /// Two pods on `w-1` with affinity to each other. `w-2` is in their zone, and `w-3` is in their region.
    static func near(by key: String) -> TestCluster {
        TestCluster().nodes(twoWorkers, labels: [TestLabels.zone: "a", region: "eu"])
            .nodes(["w-3"], labels: [TestLabels.zone: "b", region: "eu"])
            .pods("shop/x", on: ["w-1", "w-1"], spec: SpecBuilder.affinity("x", by: key))
    }

    @PlanCases static var cases: [PlanCase] {
        PlanCase("no pod that is spread over zones moves to a node without a zone")
            .given(spread(zones: ["a", "b", "c", nil], on: [1, 2, 3])).maxOut(2).takes(count: 4)
            .holds { !$0.moves.map(\.to).contains("w-4") }
        PlanCase("if all other nodes lack the label, it is named")
            .given(spread(zones: ["a", nil, nil], on: [1])).removing("w-1").blocks(["w-1"])
            .saying("…2 nodes without the topology spread label \(TestLabels.zone)…")
            .advising("label the other nodes with \(TestLabels.zone)")
        PlanCase("a pod does not wait for a node that lost the label after the pod started")
            .given(spread(zones: [nil, nil], on: [1])).only("w-1").takes([])
            .obstacle(advising: "…label w-1 with \(TestLabels.zone)…")

        PlanCase("pods that need one another move within their zone one after another")
            .given(near(by: TestLabels.zone)).only("w-1").obstacles([]).rounds([2]).moves(to: ["w-2", "w-2"])
            .given(near(by: region)).only("w-1").obstacles([]).rounds([2])
            .holds { $0.moves.count { $0.to != "w-1" } == 2 }
        PlanCase("pods that need one another on their node cannot leave it one after another")
            .given(near(by: TestLabels.host).budget("shop/x", ["minAvailable": 1])).only("w-1")
            .waves([]).obstacles(only: [.podAffinity])

        // Three rules keep each ingress pod off all other nodes.
        let rules = SpecBuilder.main(["ports": [["containerPort": 8000, "hostPort": 80]]]).and(
            SpecBuilder.antiAffinity(from: "edge")
        )
        let edge = TestCluster(workers: 3).workload(
            "web/edge",
            on: threeWorkers,
            spec: rules.and(SpecBuilder.spread("edge"))
        )
        PlanCase("only the rules that keep the pod are named")
            .given(edge).removing("w-1").obstacles(only: [.podAntiAffinity, .topologySpread, .hostPort])
            .blocks(["w-1", "w-1", "w-1"])
        PlanCase("a pod that waits for its node is not said to lack room").given(edge).takes(count: 3).never(
            .noCapacity
        )
    }
}

/// Pods that may preempt other pods, and capacity that the scheduler reserves for a nominated pod.
private enum PreemptionCases {
    /// Two full nodes, each with one pod of `data/db` and one of `shop/api`. One `shop/api` pod may be unavailable.
    static func full(_ spec: FakeAPIJSONValue, apiPriority: FakeAPIJSONValue = 0) -> TestCluster {
        TestCluster(workers: 2)
            .each(1...2) { $0.pod("data/db-\($1)", on: "w-\($1)", of: "StatefulSet", cpu: "1500m", spec: spec) }
            .pods("shop/api", on: twoWorkers, cpu: "2", spec: ["priority": apiPriority])
            .budget("shop/api", ["minAvailable": 1])
    }

    /// `shop/web` on `w-1` requests 2 cores. `w-2` is empty, but its 4 cores are reserved for `shop/urgent` with
    /// priority 10.
    static func reserved(against priority: FakeAPIJSONValue) -> TestCluster {
        TestCluster(workers: 2).pod("shop/web", on: "w-1", cpu: "2", spec: ["priority": priority])
            .pod("shop/urgent", on: "", cpu: "4", spec: ["priority": 10])
            .with("urgent", "status", ["phase": "Pending", "nominatedNodeName": "w-2"])
    }

    @PlanCases static var cases: [PlanCase] {
        let high: FakeAPIJSONValue = ["priority": 1000]
        PlanCase("the plan names the pods that the scheduler may delete for one that waits")
            .given(full(high)).only("w-1").takes(["w-1"]).reports(.preemption, times: 1).withSeverity(.warning)
            .saying(
                "data/db-1 may preempt the lower-priority ReplicaSet shop/api on w-2 while w-1 is unavailable…"
            )
            .saying("…leaving as few as 0 of that workload's 2 pods running; PDBs do not prevent preemption")
        let (meek, pinned) = (high.and(["preemptionPolicy": "Never"]), high.and(SpecBuilder.pinned(to: "w-1")))
        PlanCase("a pod that can take nobody's room is no danger, nor is one of the same priority")
            .given(full([:]), full(meek), full(pinned), full(high, apiPriority: 1000))
            .only("w-1").takes(["w-1"]).never(.preemption)

        for (rank, situation) in [("lower", reserved(against: 0)), ("the same", reserved(against: 10))] {
            PlanCase("a pod does not get the room that is kept for another one: its rank is \(rank)")
                .given(situation).removing("w-1").waves([]).obstacles([.noCapacity])
                .saying("…w-2, is 2 cores short because capacity there is reserved for shop/urgent…")
                .given(situation.with("urgent", "status.nominatedNodeName", nil)).removing("w-1")
                .verified(on: situation).isRefused(onlySaying: "…node w-2 has 0 cpu free…")
        }
        PlanCase("a pod that ranks higher takes that room, and nothing is kept for a pod that runs by now")
            .given(reserved(against: 11), reserved(against: 0).nodes(["w-3"]).with("urgent", "spec.nodeName", "w-3"))
            .removing("w-1").moves(to: ["w-2"])
    }
}

/// Less common scheduling rules of a pod.
private enum RareSchedulingRuleCases {
    static func web(_ spec: FakeAPIJSONValue) -> TestCluster {
        TestCluster().nodes(["new", "old"]).pod("shop/web", on: "new", spec: spec)
    }

    @PlanCases static var cases: [PlanCase] {
        let feature = "RestartAllContainersOnContainerExits"
        let declared: FakeAPIJSONValue = ["declaredFeatures": [.string(feature)]]
        let restart: FakeAPIJSONValue = ["action": "RestartAllContainers", "exitCodes": ["operator": "In"]]
        let needy = web(SpecBuilder.main(["restartPolicyRules": [restart]])).with("new", "status", adding: declared)
        PlanCase("a pod that needs a declared feature does not go back to nodes without it")
            .given(needy).removing("new").obstacles([.pinnedPod]).saying("…\(feature)…")
            .given(needy.nodes(["newer"], status: declared)).removing("new").moves(to: ["newer"])
        let load: FakeAPIJSONValue = ["key": "load", "value": "7", "effect": "NoSchedule"]
        for (sign, value, waves) in [("Lt", "5", 0), ("Lt", "10", 1), ("Gt", "5", 1), ("Gt", "10", 0), ("Gt", "x", 0)] {
            let toleration = load.and(["operator": .string(sign), "value": .string(value)])
            PlanCase("a toleration may compare numbers: 7 \(sign) \(value)")
                .given(web(["tolerations": [toleration]]).with("old", "spec.taints", [load])).removing("new")
                .waves(count: waves)
        }
        PlanCase("another scheduler's pods are planned by the default rules, and it is said")
            .given(web(["schedulerName": "volcano"])).removing("new").waves(count: 1)
            .reports(.otherScheduler).withSeverity(.warning).saying("…volcano…")
        PlanCase("nobody is asked to check the scheduler of a provider")
            .given(web(["schedulerName": "gke.io/optimize-utilization-scheduler"])).removing("new").waves(count: 1)
            .reports(.otherScheduler).withSeverity(.note).advising("no action is needed")

        let training = TestCluster(workers: 3).object("PodGroup", "ai/train", api: "scheduling.k8s.io/v1beta1")
            .pods("ai/train", on: twoWorkers, of: "Job", spec: ["schedulingGroup": ["podGroupName": "train"]])
        PlanCase("a group that stops as one is named with its size")
            .given(training.with("train", "spec.disruptionMode.all", [:])).reports(.podGroup, times: 1)
            .saying("…all 2 pods…")
            .given(training.with("train", "spec.disruptionMode.single", [:])).never(.podGroup)
        let labels = ["leaderworkerset.sigs.k8s.io/name": "llm", "leaderworkerset.sigs.k8s.io/group-index": "0"]
        let group = TestCluster(workers: 3).each(zip(["ai/llm-0", "ai/llm-0-1", "ai/llm-0-2"], threeWorkers)) {
            $0.pod($1.0, on: $1.1, of: "StatefulSet", app: "llm", labels: labels)
        }
        PlanCase("a leader and its workers are one group, in whatever stateful sets they are")
            .given(group).reports(.podGroup, times: 1).saying("…group ai/llm-0, so evicting it may stop all 3 pods…")
    }
}

/// A pod field from a future Kubernetes version must block the plan, instead of producing a wrong proof.
private enum UnknownPodFieldCases {
    /// The field name that the finding and a waiver use, and a pod spec with that field.
    static let novelties: [(name: String, spec: FakeAPIJSONValue)] = [
        ("placementHints", ["placementHints": ["near": "gpu"]]),
        ("containers.bandwidth", SpecBuilder.main(["bandwidth": "1G"])),
        ("containers.bandwidth", ["initContainers": [["name": "a", "bandwidth": "1G"]]]),
        ("resources.shares", SpecBuilder.main(["resources": ["shares": ["cpu": 3]]])),
        ("resources.shares", ["resources": ["shares": ["cpu": 3]]]),
        ("volumes.tapeDrive", ["volumes": [["name": "t", "tapeDrive": ["slot": 1]]]]),
        ("affinity.rackAffinity", ["affinity": ["rackAffinity": ["rack": "r1"]]]),
        ("affinity.\(always)", ["affinity": ["nodeAffinity": [always: ["x": 1]]]]),
        (
            "affinity.maxDistance",
            ["affinity": ["podAffinity": [SpecBuilder.required: [["topologyKey": "zone", "maxDistance": 2]]]]]
        ),
        (
            "affinity.operator.Like",
            SpecBuilder.nodeAffinity(["matchExpressions": [["key": "zone", "operator": "Like"]]])
        ),
        (
            "topologySpreadConstraints.weight",
            ["topologySpreadConstraints": [["maxSkew": 1, "topologyKey": "zone", "weight": 2]]]
        ),
        ("tolerations.operator.Matches", ["tolerations": [["key": "pool", "operator": "Matches", "value": "gpu.*"]]]),
        ("tolerations.until", ["tolerations": [["operator": "Exists", "until": "noon"]]]),
    ]

    static let always = "requiredDuringSchedulingRequiredDuringExecution"

    static let container: FakeAPIJSONValue = [
        "name": "main", "image": "x", "command": ["a"], "args": ["b"], "workingDir": "/", "ports": [["name": "p"]],
        "envFrom": [["prefix": "x"]], "env": [["name": "A"]], "resizePolicy": [["resourceName": "cpu"]],
        "volumeMounts": [["name": "v"]], "volumeDevices": [["name": "v"]], "livenessProbe": ["periodSeconds": 1],
        "readinessProbe": ["periodSeconds": 1], "startupProbe": ["periodSeconds": 1], "lifecycle": ["preStop": [:]],
        "terminationMessagePath": "/x", "terminationMessagePolicy": "File", "imagePullPolicy": "Always",
        "securityContext": ["privileged": true], "stdin": true, "stdinOnce": true, "tty": true,
        "restartPolicy": "Always", "restartPolicyRules": [["action": "Restart"]],
    ]

    static let known: FakeAPIJSONValue = [
        "containers": [container], "initContainers": [container], "ephemeralContainers": [container],
        "restartPolicy": "Always", "terminationGracePeriodSeconds": 30, "activeDeadlineSeconds": 9,
        "dnsPolicy": "Default", "serviceAccountName": "a", "serviceAccount": "a",
        "automountServiceAccountToken": false, "hostPID": true, "hostIPC": true, "shareProcessNamespace": true,
        "securityContext": ["runAsUser": 1], "imagePullSecrets": [["name": "x"]], "hostname": "h", "subdomain": "s",
        "hostAliases": [["ip": "::1"]], "priorityClassName": "p", "priority": 7, "dnsConfig": ["options": [1]],
        "readinessGates": [["conditionType": "x"]], "runtimeClassName": "r", "enableServiceLinks": true,
        "preemptionPolicy": "Never", "setHostnameAsFQDN": true, "hostnameOverride": "h", "hostUsers": true,
        "os": ["name": "linux"], "evictionResponders": [["name": "x"]], "schedulerName": "default-scheduler",
        "affinity": [
            "nodeAffinity": ["preferredDuringSchedulingIgnoredDuringExecution": [["weight": 1]]],
            "podAffinity": ["preferredDuringSchedulingIgnoredDuringExecution": [["weight": 1]]],
        ],
        "tolerations": [
            ["key": "x", "operator": "Gt", "value": "3", "effect": "NoExecute", "tolerationSeconds": 3]
        ],
        "volumes": [["name": "v", "hostPath": ["path": "/var/log"]], ["name": "i", "image": ["reference": "x"]]],
    ]

    static func web(_ spec: FakeAPIJSONValue) -> TestCluster {
        TestCluster().each(threeWorkers) { $0.nodes([$1], labels: ["zone": $1]) }
            .pod("shop/web", on: "w-1", spec: spec).pod("shop/api", on: "w-2")
    }

    @PlanCases static var cases: [PlanCase] {
        let pod = PodID(namespace: "shop", name: "web")
        for (name, spec) in novelties {
            PlanCase("no pod with a field that we do not know is called proven: \(spec.text)")
                .given(web(spec)).takes(inAnyOrder: ["w-2", "w-3"])
                .reports(.unknownField).withSeverity(.obstacle).on("w-1").saying("…the field \(name) …")
                .forced(["w-1"], ["shop/web": "w-3"])
                .isRefused(for: .move(pod, .mayNotRestart(.unknownField(name)), wave: 1))
        }
        let two = web(["placementHints": ["near": "gpu"]]).pod("shop/more", on: "w-2", spec: ["placementHints": [1]])
        PlanCase("somebody may answer for a field, wherever it is used")
            .given(two).blocks(twoWorkers).saying("…2 pods in total…")
            .given(two).waiving(.unknownField, ["placementHints"]).takes(count: 3)
        PlanCase("a field without a value is not used")
            .given(web(["novel": .null, "texts": [], "more": [:], "word": ""])).obstacles([])
        PlanCase("every field of Kubernetes today is known").given(web(known)).obstacles([])
    }
}
