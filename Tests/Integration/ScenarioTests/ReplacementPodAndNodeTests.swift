import ClusterModel
import PlanModel
import Simulation
import Testing

struct ReplacementPodAndNodeTests {
    @Test(arguments: PlanCases.of(PodTemplateCases.cases, StatefulSetRevisionCases.cases))
    func `the replacement pod that the controller creates must fit on another node`(_ example: PlanCase) throws {
        try example.check()
    }

    @Test(arguments: ReplacementNodeCases.cases)
    func `a replacement node gets only some properties of the old node`(_ example: PlanCase) throws {
        try example.check()
    }
}

private enum PodTemplateCases {
    /// Two nodes with 4 cores, and one node with 8. The large node has a pod that requests `cpu`, while its template
    /// requests `template`.
    static func cache(
        _ kind: String = "ReplicaSet",
        cpu: String = "1",
        template: String,
        version: String = "v1.35.4"
    ) -> TestCluster {
        TestCluster().nodes(["w-1"], version: version, cpu: "8").nodes(["w-2", "w-3"], version: version)
            .controller(kind, "shop/cache", cpu: template).pod("shop/cache-0", on: "w-1", of: kind, cpu: cpu)
    }

    @PlanCases static var cases: [PlanCase] {
        for kind in ["ReplicaSet", "StatefulSet", "Job", "ReplicationController"] {
            PlanCase("a pod that was resized in place comes back as its template says: \(kind)")
                .given(cache(kind, template: "6")).canLeave(false).obstacle().of(.noCapacity).saying("…6 cores…")
                .forced(["w-1"], ["shop/cache-0": "w-2"])
                .isRefused(
                    onlySaying:
                        "wave 1: node w-2 has 4000 cpu free, but the pods that would move to it request 6000"
                )
                .given(cache(kind, cpu: "6", template: "1")).removing("w-1").moves(to: ["w-2"])
        }
        let resized = { (key: String, now: String, next: String) in
            let container = { (memory: String) -> FakeAPIJSONValue in
                [["name": "main", "resources": [key: ["memory": .string(memory)]]]]
            }
            return cache(template: "1").with("cache-0", "spec.containers", container(now))
                .with("cache", "spec.template.spec.containers", container(next))
        }
        for key in ["limits", "requests"] {
            PlanCase("a pod that comes back with less memory gets a warning: \(key)")
                .given(resized(key, "2Gi", "1Gi")).warns(.smallerPod).saying(
                    "…has 2 GiB of memory, but its replacement would get 1 GiB…"
                )
                .given(resized(key, "1Gi", "2Gi"), resized(key, "1Gi", "1Gi")).never(.smallerPod)
                .given(resized(key, "2Gi", "1Gi").with("cache-0", "metadata.generation", 1)).never(.smallerPod)
        }
        let images = { (now: FakeAPIJSONValue, next: FakeAPIJSONValue) in
            cache(template: "1").with("cache-0", "spec.containers", [["name": "main", "image": now]])
                .with("cache", "spec.template.spec.containers", [["name": "main", "image": next]])
        }
        PlanCase("a pod whose template has another tag gets a warning, and one whose registry was rewritten gets none")
            .given(images("db:7.2.9", "db:7.2.1")).warns(.otherImage).saying(
                "…db:7.2.9, but its replacement pod would run db:7.2.1"
            )
            .given(
                images("mirror:5000/db:7@sha256:ab", "db:7"),
                images("db@sha256:ab", "db:7"),
                images("proxy:1", "auto")
            )
            .never(.otherImage)
        let scaled = cache("StatefulSet", template: "1")
            .object("VerticalPodAutoscaler", "shop/cache", api: "autoscaling.k8s.io/v1")
            .with("cache", "spec.targetRef", ["kind": "StatefulSet", "name": "cache"])
            .with("cache", "status.recommendation.containerRecommendations", [["target": ["cpu": "6"]]])
        PlanCase("an autoscaler's recommendation counts for the next pod, unless it changes none")
            .given(scaled.with("cache", "spec.updatePolicy.updateMode", "Initial")).canLeave(false)
            .given(scaled.with("cache", "spec.updatePolicy.updateMode", "Off")).canLeave()
        let flaky = TestCluster(workers: 2).with("w-2", "spec.taints", [["key": "flaky", "effect": "NoExecute"]])
        let toleration: FakeAPIJSONValue = ["key": "flaky", "operator": "Exists", "effect": "NoExecute"]
        PlanCase("a node from which a pod is evicted after some seconds is no place for it")
            .given(flaky.pod("shop/web-1", on: "w-1", spec: ["tolerations": [toleration]])).canLeave()
            .given(
                flaky.pod("shop/web-1", on: "w-1", spec: ["tolerations": [toleration.and(["tolerationSeconds": "60"])]])
            )
            .canLeave(false)
        // Generation 1 means that the spec has not changed since admission.
        let update: FakeAPIJSONValue = "Pod resources updated by cache: container 0: cpu request"
        PlanCase("what admission gave a pod it gives its successor too")
            .given(cache(template: "6").with("cache-0", "metadata.generation", 1)).canLeave()
            .given(cache(template: "6").with("cache-0", "metadata.annotations.vpaUpdates", update)).canLeave()
        PlanCase("before pods could be resized, their requests are what admission made of them")
            .given(cache(template: "6", version: "v1.28.3")).canLeave()
        let meshed: FakeAPIJSONValue = [SpecBuilder.container(cpu: "1"), SpecBuilder.container("proxy", cpu: "2")]
        PlanCase("a container that was injected is injected again")
            .given(cache(template: "3").with("cache-0", "spec.containers", meshed)).removing("w-1").obstacle()
            .saying("…5 cores…")
        // While the pod still holds 7 of 8 cores, no other pod fits on its node.
        let resizing = cache(template: "1").with(
            "cache-0",
            "status.containerStatuses",
            [SpecBuilder.container(cpu: "7")]
        )
        PlanCase("a resize under way takes the larger amount now and the template's later")
            .given(resizing).canLeave()
            .given(resizing.pod("shop/other", on: "w-2", cpu: "2", spec: SpecBuilder.pinned(to: "w-1")))
            .removing("w-2").obstacles([.noCapacity])
        let gated = cache(template: "1")
            .with("cache", "spec.template.spec.schedulingGates", [["name": "example.com/quota"]])
        PlanCase("a pod of a gated template stays Pending, unless somebody answers for the gate")
            .given(gated).obstacles([.schedulingGate]).takes(["w-2", "w-3"])
            .given(gated).waiving(.schedulingGate, ["example.com/quota"]).takes(count: 3)
    }
}

/// A StatefulSet can have pods of two revisions at the same time.
private enum StatefulSetRevisionCases {
    /// A pod of the revision `old` with 1 core. The newest revision requests 6 cores, which only `w-1` has.
    ///
    /// - Parameter newest: fields of the pod spec in the newest revision.
    static func vault(
        _ newest: FakeAPIJSONValue = [:],
        strategy: FakeAPIJSONValue = ["type": "OnDelete"]
    ) -> TestCluster {
        TestCluster().nodes(["w-1"], cpu: "8").nodes(["w-2"])
            .controller("StatefulSet", "shop/vault", cpu: "6", template: newest)
            .with("vault", "spec.updateStrategy", strategy)
            .with("vault", "status", ["currentRevision": "old", "updateRevision": "new"])
            .pod("shop/vault-0", on: "w-1", of: "StatefulSet", cpu: "1", labels: ["controller-revision-hash": "old"])
    }

    static func partition(_ number: FakeAPIJSONValue) -> FakeAPIJSONValue {
        ["type": "RollingUpdate", "rollingUpdate": ["partition": number]]
    }

    /// Adds pods of the newest revision, which requests no more than the old one. `others` says whether each pod is
    /// Ready.
    static func update(_ others: [Bool]) -> TestCluster {
        let labels = ["controller-revision-hash": "new"]
        return vault(["containers": [SpecBuilder.container(cpu: "1")]])
            .with("vault", "spec.replicas", FakeAPIJSONValue(1 + others.count))
            .each(zip(1..., others)) {
                $0.pod("shop/vault-\($1.0)", on: "w-2", of: "StatefulSet", ready: $1.1, labels: labels)
            }
    }

    static func asking(for device: String) -> FakeAPIJSONValue {
        SpecBuilder.main(["resources": ["requests": ["cpu": "1", device: "1"]]])
    }

    @PlanCases static var cases: [PlanCase] {
        PlanCase("a pod of an earlier revision comes back by the newest one")
            .given(vault(), vault(strategy: ["type": "RollingUpdate"]), vault(strategy: partition(0)))
            .removing("w-1").obstacle().saying("…6 cores…")
        PlanCase("below the partition it comes back by the current one").given(vault(strategy: partition(1))).canLeave()
        let ahead = vault(strategy: partition(1)).with("vault-0", "metadata.labels.controller-revision-hash", "new")
        PlanCase("a pod of the newest revision below the partition goes back to the current one")
            .given(ahead.oldRevision(cpu: "2")).canLeave().given(ahead.oldRevision(cpu: "5")).canLeave(false)
        let old: FakeAPIJSONValue = [
            "containers": [SpecBuilder.container(cpu: "1"), SpecBuilder.container("agent", cpu: "3")]
        ]
        let dropped = vault(["containers": [SpecBuilder.container(cpu: "2")]]).with("vault-0", "spec", adding: old)
        PlanCase("a container that the newest revision has dropped goes, an injected one stays")
            .given(dropped.oldRevision(old)).canLeave().given(dropped).canLeave(false)
        PlanCase("a drain that is an update too is told of")
            .given(update([]), update([true, false])).only("w-1").defaultBudget(.count(2))
            .waiving(.lostMajority, ["shop/vault"]).takes(["w-1"]).warns(.newRevision)
            .given(update([]), update([true, false])).only("w-2").defaultBudget(.count(2)).never(.newRevision)
        PlanCase("no pod leaves for a revision that does not start")
            .given(update([false])).only("w-1").defaultBudget(.count(2)).waiving(.brokenPod, ["shop/vault"])
            .obstacles([.evictionForbidden])
            .advising("wait for shop/vault-1 to become Ready; …")
            .forced(["w-1"], ["shop/vault-0": "w-2"]).isRefused(where: \.isUnproven)
        let modest = SpecBuilder.main([:])
        PlanCase("a limit for the whole pod in the newest revision is what its pods request")
            .given(vault(modest.and(["resources": ["limits": ["cpu": "6"]]]))).canLeave(false)
            .given(vault(modest.and(["resources": ["limits": ["cpu": "2"]]]))).canLeave()
        let limited = vault(["containers": [["name": "main"], ["name": "agent"]]]).oldRevision(cpu: "0")
        PlanCase("a limit range gives a new container what it has given to others")
            .given(limited.with("vault-0", "spec.containers", [SpecBuilder.container(cpu: "3")]))
            .removing("w-1").obstacle().saying("…6 cores…")
        let tolerant: FakeAPIJSONValue = ["tolerations": [["key": "team", "operator": "Exists"]]]
        let tainted = vault(modest).with("vault-0", "spec", adding: tolerant)
            .with("w-2", "spec.taints", [["key": "team", "value": "a", "effect": "NoSchedule"]])
        PlanCase("a toleration that admission adds comes with every revision, one of the old template does not")
            .given(tainted.oldRevision()).canLeave().given(tainted.oldRevision(tolerant)).canLeave(false)
        let (gpu, fpga) = ("example.com/gpu", "example.com/fpga")
        let devices = vault(asking(for: fpga)).oldRevision(asking(for: gpu))
            .with("w-2", "status", adding: SpecBuilder.offering(fpga)).with("vault-0", "spec", adding: asking(for: gpu))
            .with("vault-0", "spec.tolerations", [["key": .string(gpu), "operator": "Exists", "effect": "NoSchedule"]])
        PlanCase("where admission lets pods tolerate the taints of their devices, it goes by the newest revision")
            .given(devices.with("w-2", "spec.taints", [["key": .string(fpga), "effect": "NoSchedule"]])).canLeave()
            .given(devices.with("w-2", "spec.taints", [["key": .string(gpu), "effect": "NoSchedule"]])).canLeave(false)
        PlanCase("the selector of the newest revision counts")
            .given(vault(["containers": [], "nodeSelector": ["disk": "fast"]])).removing("w-1").obstacles([.pinnedPod])

        // The API server merges these keys into the selectors of pods, but not into the selectors of templates.
        let tenants: FakeAPIJSONValue = ["matchExpressions": [["key": "tenant", "operator": "Exists"]]]
        for (keys, harmless, harmful) in [("matchLabelKeys", "b", "a"), ("mismatchLabelKeys", "a", "b")] {
            let term: FakeAPIJSONValue = [
                "labelSelector": tenants, keys: ["tenant"], "topologyKey": .string(TestLabels.host),
            ]
            let apart = vault(modest.and(["affinity": ["podAntiAffinity": [SpecBuilder.required: [term]]]]))
                .with("vault-0", "metadata.labels.tenant", "a")
            PlanCase("a rule of the newest revision looks at the labels of its pod: \(keys)")
                .given(apart.pod("shop/x", on: "w-2", labels: ["tenant": harmless])).canLeave()
                .given(apart.pod("shop/x", on: "w-2", labels: ["tenant": harmful])).canLeave(false)
        }
    }
}

extension TestCluster {
    /// Adds the ControllerRevision `old` of the StatefulSet `vault`.
    fileprivate func oldRevision(cpu: String = "1", _ spec: FakeAPIJSONValue = [:]) -> TestCluster {
        object("ControllerRevision", "shop/old", metadata: SpecBuilder.owned(by: "StatefulSet/vault"), ["revision": 1])
            .with("old", "data.spec.template", SpecBuilder.template(app: "vault", cpu: cpu, spec))
    }
}

private enum ReplacementNodeCases {
    static let rack = "example.com/rack"
    static let pool: FakeAPIJSONValue = ["nodeSelector": ["pool": "db"]]

    /// A database on the first node, and a new node in another rack.
    static let racks = TestCluster().nodes(["w-1"], labels: [rack: "a", "pool": "a"])
        .nodes(["w-2"], labels: [rack: "b", "pool": "b"]).volume("disk-1").claim("shop/data", to: "disk-1")
        .pod("shop/db-0", on: "w-1", of: "StatefulSet", spec: SpecBuilder.mounting("data"))

    /// A DaemonSet for database nodes, and a database that leaves little free capacity on its node.
    ///
    /// - Parameter nodes: the nodes that already run the DaemonSet's pod.
    static func agents(on nodes: [String], cpu: String) -> TestCluster {
        TestCluster().nodes(["w-1"], labels: ["pool": "db"]).nodes(["w-2"])
            .pod("shop/db-0", on: "w-1", of: "StatefulSet", cpu: cpu, spec: pool)
            .each(nodes) {
                let here = SpecBuilder.nodeAffinity([
                    "matchFields": [SpecBuilder.requirement("metadata.name", in: [$1])]
                ])
                return $0.pod("shop/agent-\($1)", on: $1, of: "DaemonSet/agent", cpu: "1500m", spec: pool.and(here))
            }
    }

    @PlanCases static var cases: [PlanCase] {
        // The CSI driver, the volume or a StorageClass can each define the volume's topology.
        let byDriver = racks.driver("disk.example", on: twoWorkers, ["topologyKeys": [.string(rack)]])
        let free = racks.driver("disk.example", on: twoWorkers, ["topologyKeys": []])
        let byVolume = free.with("disk-1", "spec", adding: SpecBuilder.reached(from: ["a"], by: rack))
        let topologies: FakeAPIJSONValue = [["matchLabelExpressions": [SpecBuilder.requirement(rack, in: ["a"])]]]
        PlanCase("a label by which volumes are found stays with its machine")
            .given(byDriver, byVolume, free.object("StorageClass", "fast", ["allowedTopologies": topologies]))
            .inCluster { cluster in cluster.node("w-1").map { cluster.metadataToCopy(of: $0).labels } == ["pool": "a"] }
        PlanCase("a volume does not follow its pod to a machine that cannot reach it")
            .given(byVolume).removing("w-1", for: "w-2").obstacles([.volume])
            .given(free).removing("w-1", for: "w-2").takes(["w-1"]).verified(on: byVolume).isRefused()
        let crowded = agents(on: ["w-1"], cpu: "3")
        PlanCase("a DaemonSet that follows the labels takes its room on the new machine")
            .given(crowded).removing("w-1", for: "w-2").obstacles([.noCapacity])
            .given(agents(on: [], cpu: "3")).removing("w-1", for: "w-2").takes(["w-1"]).verified(on: crowded)
            .isRefused()
        PlanCase("it takes it once, whether it runs there already or not")
            .given(agents(on: ["w-1"], cpu: "2"), agents(on: twoWorkers, cpu: "2")).removing("w-1", for: "w-2").moves(
                to: ["w-2"])
        let model = ["karpenter.k8s.aws/instance-gpu-name": "a10g"]
        let special = TestCluster().nodes(["w-1"], labels: model).nodes(["w-2"])
        PlanCase("a pod that asks for what a machine is needs another such machine, and not a label")
            .given(special.pod("ml/infer-1", on: "w-1", spec: ["nodeSelector": FakeAPIJSONValue(model)]))
            .removing("w-1", for: "w-2")
            .obstacle().of(.pinnedPod).advising("add another node with karpenter.k8s.aws/instance-gpu-name=a10g")
    }
}
