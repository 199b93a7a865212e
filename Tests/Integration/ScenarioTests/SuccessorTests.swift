import ClusterModel
import Planning
import Simulation
import Testing

struct SuccessorTests {
    @Test(arguments: Cases.of(Templates.cases, Revisions.cases))
    func `what must fit elsewhere is what the controller makes`(_ example: Case) throws { try example.check() }

    @Test(arguments: Heirs.cases)
    func `a machine that takes a node's place has only some of it`(_ example: Case) throws { try example.check() }
}

private enum Templates {
    /// Two machines of 4 cores, and on one of 8 a pod that asks for `cpu` now and whose template asks for `template`.
    static func cache(
        _ kind: String = "ReplicaSet",
        cpu: String = "1",
        template: String,
        version: String = "v1.35.4"
    ) -> Situation {
        Situation().nodes(["w-1"], version: version, cpu: "8").nodes(["w-2", "w-3"], version: version)
            .controller(kind, "shop/cache", cpu: template).pod("shop/cache-0", on: "w-1", of: kind, cpu: cpu)
    }

    @Cases static var cases: [Case] {
        for kind in ["ReplicaSet", "StatefulSet", "Job", "ReplicationController"] {
            Case("a pod that was resized in place comes back as its template says: \(kind)")
                .given(cache(kind, template: "6")).canLeave(false).obstacle().of(.noRoom).saying("…6 cores…")
                .forced(["w-1"], ["shop/cache-0": "w-2"])
                .isRefused(onlySaying: "wave 1: node w-2 has 4000 cpu free, the pods moved there request 6000")
                .given(cache(kind, cpu: "6", template: "1")).leaving("w-1").moves(to: ["w-2"])
        }
        let scaled = cache("StatefulSet", template: "1")
            .object("VerticalPodAutoscaler", "shop/cache", api: "autoscaling.k8s.io/v1")
            .with("cache", "spec.targetRef", ["kind": "StatefulSet", "name": "cache"])
            .with("cache", "status.recommendation.containerRecommendations", [["target": ["cpu": "6"]]])
        Case("an autoscaler's recommendation counts for the next pod, unless it changes none")
            .given(scaled.with("cache", "spec.updatePolicy.updateMode", "Initial")).canLeave(false)
            .given(scaled.with("cache", "spec.updatePolicy.updateMode", "Off")).canLeave()
        let flaky = Situation(workers: 2).with("w-2", "spec.taints", [["key": "flaky", "effect": "NoExecute"]])
        let toleration: JSONValue = ["key": "flaky", "operator": "Exists", "effect": "NoExecute"]
        Case("a node from which a pod is evicted after some seconds is no place for it")
            .given(flaky.pod("shop/web-1", on: "w-1", spec: ["tolerations": [toleration]])).canLeave()
            .given(
                flaky.pod("shop/web-1", on: "w-1", spec: ["tolerations": [toleration.and(["tolerationSeconds": "60"])]])
            )
            .canLeave(false)
        // Generation 1: nobody has changed the spec since it was admitted.
        let update: JSONValue = "Pod resources updated by cache: container 0: cpu request"
        Case("what admission gave a pod it gives its successor too")
            .given(cache(template: "6").with("cache-0", "metadata.generation", 1)).canLeave()
            .given(cache(template: "6").with("cache-0", "metadata.annotations.vpaUpdates", update)).canLeave()
        Case("before pods could be resized, their requests are what admission made of them")
            .given(cache(template: "6", version: "v1.28.3")).canLeave()
        let meshed: JSONValue = [Spec.container(cpu: "1"), Spec.container("proxy", cpu: "2")]
        Case("a container that was injected is injected again")
            .given(cache(template: "3").with("cache-0", "spec.containers", meshed)).leaving("w-1").obstacle()
            .saying("…5 cores…")
        // While it holds 7 of 8 cores, nobody else fits beside it.
        let resizing = cache(template: "1").with("cache-0", "status.containerStatuses", [Spec.container(cpu: "7")])
        Case("a resize under way takes the larger amount now and the template's later")
            .given(resizing).canLeave()
            .given(resizing.pod("shop/other", on: "w-2", cpu: "2", spec: Spec.pinned(to: "w-1")))
            .leaving("w-2").obstacles([.noRoom])
        let gated = cache(template: "1")
            .with("cache", "spec.template.spec.schedulingGates", [["name": "example.com/quota"]])
        Case("a pod of a gated template stays Pending, unless somebody answers for the gate")
            .given(gated).obstacles([.schedulingGate]).takes(["w-2", "w-3"])
            .given(gated).waiving(.schedulingGate, ["example.com/quota"]).takes(count: 3)
    }
}

/// A StatefulSet has pods of two revisions at a time.
private enum Revisions {
    /// A pod of revision `old` with 1 core; the newest revision asks for 6, which only `w-1` has.
    ///
    /// - Parameter newest: members of the spec in its template.
    static func vault(_ newest: JSONValue = [:], strategy: JSONValue = ["type": "OnDelete"]) -> Situation {
        Situation().nodes(["w-1"], cpu: "8").nodes(["w-2"])
            .controller("StatefulSet", "shop/vault", cpu: "6", template: newest)
            .with("vault", "spec.updateStrategy", strategy)
            .with("vault", "status", ["currentRevision": "old", "updateRevision": "new"])
            .pod("shop/vault-0", on: "w-1", of: "StatefulSet", cpu: "1", labels: ["controller-revision-hash": "old"])
    }

    static func partition(_ number: JSONValue) -> JSONValue {
        ["type": "RollingUpdate", "rollingUpdate": ["partition": number]]
    }

    /// With pods of the newest revision, which asks for no more than the old one; whether each of them is Ready.
    static func update(_ others: [Bool]) -> Situation {
        let labels = ["controller-revision-hash": "new"]
        return vault(["containers": [Spec.container(cpu: "1")]])
            .with("vault", "spec.replicas", JSONValue(1 + others.count))
            .each(zip(1..., others)) {
                $0.pod("shop/vault-\($1.0)", on: "w-2", of: "StatefulSet", ready: $1.1, labels: labels)
            }
    }

    static func asking(for device: String) -> JSONValue {
        Spec.main(["resources": ["requests": ["cpu": "1", device: "1"]]])
    }

    @Cases static var cases: [Case] {
        Case("a pod of an earlier revision comes back by the newest one")
            .given(vault(), vault(strategy: ["type": "RollingUpdate"]), vault(strategy: partition(0)))
            .leaving("w-1").obstacle().saying("…6 cores…")
        Case("below the partition it comes back by the current one").given(vault(strategy: partition(1))).canLeave()
        let ahead = vault(strategy: partition(1)).with("vault-0", "metadata.labels.controller-revision-hash", "new")
        Case("a pod of the newest revision below the partition goes back to the current one")
            .given(ahead.oldRevision(cpu: "2")).canLeave().given(ahead.oldRevision(cpu: "5")).canLeave(false)
        let old: JSONValue = ["containers": [Spec.container(cpu: "1"), Spec.container("agent", cpu: "3")]]
        let dropped = vault(["containers": [Spec.container(cpu: "2")]]).with("vault-0", "spec", adding: old)
        Case("a container that the newest revision has dropped goes, an injected one stays")
            .given(dropped.oldRevision(old)).canLeave().given(dropped).canLeave(false)
        Case("a drain that is an update too is told of")
            .given(update([]), update([true, false])).only("w-1").defaultBudget(.count(2)).takes(["w-1"])
            .warns(.newRevision)
            .given(update([]), update([true, false])).only("w-2").defaultBudget(.count(2)).never(.newRevision)
        Case("no pod leaves for a revision that does not start")
            .given(update([false])).only("w-1").defaultBudget(.count(2)).obstacles([.evictionForbidden])
            .advising("wait until shop/vault-1 is Ready; …")
            .forced(["w-1"], ["shop/vault-0": "w-2"]).isRefused(where: \.isUnproven)
        let modest = Spec.main([:])
        Case("a limit for the whole pod in the newest revision is what its pods request")
            .given(vault(modest.and(["resources": ["limits": ["cpu": "6"]]]))).canLeave(false)
            .given(vault(modest.and(["resources": ["limits": ["cpu": "2"]]]))).canLeave()
        let limited = vault(["containers": [["name": "main"], ["name": "agent"]]]).oldRevision(cpu: "0")
        Case("a limit range gives a new container what it has given to others")
            .given(limited.with("vault-0", "spec.containers", [Spec.container(cpu: "3")]))
            .leaving("w-1").obstacle().saying("…6 cores…")
        let tolerant: JSONValue = ["tolerations": [["key": "team", "operator": "Exists"]]]
        let tainted = vault(modest).with("vault-0", "spec", adding: tolerant)
            .with("w-2", "spec.taints", [["key": "team", "value": "a", "effect": "NoSchedule"]])
        Case("a toleration that admission adds comes with every revision, one of the old template does not")
            .given(tainted.oldRevision()).canLeave().given(tainted.oldRevision(tolerant)).canLeave(false)
        let (gpu, fpga) = ("example.com/gpu", "example.com/fpga")
        let devices = vault(asking(for: fpga)).oldRevision(asking(for: gpu))
            .with("w-2", "status", adding: Spec.offering(fpga)).with("vault-0", "spec", adding: asking(for: gpu))
            .with("vault-0", "spec.tolerations", [["key": .string(gpu), "operator": "Exists", "effect": "NoSchedule"]])
        Case("where admission lets pods tolerate the taints of their devices, it goes by the newest revision")
            .given(devices.with("w-2", "spec.taints", [["key": .string(fpga), "effect": "NoSchedule"]])).canLeave()
            .given(devices.with("w-2", "spec.taints", [["key": .string(gpu), "effect": "NoSchedule"]])).canLeave(false)
        Case("the selector of the newest revision counts")
            .given(vault(["containers": [], "nodeSelector": ["disk": "fast"]])).leaving("w-1").obstacles([.pinnedPod])

        // The API server writes these keys into the selectors of pods, but not into those of templates.
        let tenants: JSONValue = ["matchExpressions": [["key": "tenant", "operator": "Exists"]]]
        for (keys, harmless, harmful) in [("matchLabelKeys", "b", "a"), ("mismatchLabelKeys", "a", "b")] {
            let term: JSONValue = ["labelSelector": tenants, keys: ["tenant"], "topologyKey": .string(Label.host)]
            let apart = vault(modest.and(["affinity": ["podAntiAffinity": [Spec.required: [term]]]]))
                .with("vault-0", "metadata.labels.tenant", "a")
            Case("a rule of the newest revision looks at the labels of its pod: \(keys)")
                .given(apart.pod("shop/x", on: "w-2", labels: ["tenant": harmless])).canLeave()
                .given(apart.pod("shop/x", on: "w-2", labels: ["tenant": harmful])).canLeave(false)
        }
    }
}

extension Situation {
    /// What the StatefulSet `vault` keeps of its revision `old`.
    fileprivate func oldRevision(cpu: String = "1", _ spec: JSONValue = [:]) -> Situation {
        object("ControllerRevision", "shop/old", metadata: Spec.owned(by: "StatefulSet/vault"), ["revision": 1])
            .with("old", "data.spec.template", Spec.template(app: "vault", cpu: cpu, spec))
    }
}

private enum Heirs {
    static let rack = "example.com/rack"
    static let pool: JSONValue = ["nodeSelector": ["pool": "db"]]

    /// A database on the first node, and a new machine in another rack.
    static let racks = Situation().nodes(["w-1"], labels: [rack: "a", "pool": "a"])
        .nodes(["w-2"], labels: [rack: "b", "pool": "b"]).volume("disk-1").claim("shop/data", to: "disk-1")
        .pod("shop/db-0", on: "w-1", of: "StatefulSet", spec: Spec.mounting("data"))

    /// An agent for each database node, and a database that leaves little room beside it.
    ///
    /// - Parameter places: nodes that have the agent already.
    static func agents(on places: [String], cpu: String) -> Situation {
        Situation().nodes(["w-1"], labels: ["pool": "db"]).nodes(["w-2"])
            .pod("shop/db-0", on: "w-1", of: "StatefulSet", cpu: cpu, spec: pool)
            .each(places) {
                let here = Spec.nodeAffinity(["matchFields": [Spec.requirement("metadata.name", in: [$1])]])
                return $0.pod("shop/agent-\($1)", on: $1, of: "DaemonSet/agent", cpu: "1500m", spec: pool.and(here))
            }
    }

    @Cases static var cases: [Case] {
        // The driver, the volume or a class may know from where a volume can be reached.
        let byDriver = racks.driver("disk.example", on: twoWorkers, ["topologyKeys": [.string(rack)]])
        let free = racks.driver("disk.example", on: twoWorkers, ["topologyKeys": []])
        let byVolume = free.with("disk-1", "spec", adding: Spec.reached(from: ["a"], by: rack))
        let topologies: JSONValue = [["matchLabelExpressions": [Spec.requirement(rack, in: ["a"])]]]
        Case("a label by which volumes are found stays with its machine")
            .given(byDriver, byVolume, free.object("StorageClass", "fast", ["allowedTopologies": topologies]))
            .inCluster { cluster in cluster.node("w-1").map { cluster.inheritance(of: $0).labels } == ["pool": "a"] }
        Case("a volume does not follow its pod to a machine that cannot reach it")
            .given(byVolume).leaving("w-1", for: "w-2").obstacles([.volume])
            .given(free).leaving("w-1", for: "w-2").takes(["w-1"]).shown(on: byVolume).isRefused()
        let crowded = agents(on: ["w-1"], cpu: "3")
        Case("a DaemonSet that follows the labels takes its room on the new machine")
            .given(crowded).leaving("w-1", for: "w-2").obstacles([.noRoom])
            .given(agents(on: [], cpu: "3")).leaving("w-1", for: "w-2").takes(["w-1"]).shown(on: crowded).isRefused()
        Case("it takes it once, whether it runs there already or not")
            .given(agents(on: ["w-1"], cpu: "2"), agents(on: twoWorkers, cpu: "2")).leaving("w-1", for: "w-2").moves(
                to: ["w-2"])
        let model = ["karpenter.k8s.aws/instance-gpu-name": "a10g"]
        let special = Situation().nodes(["w-1"], labels: model).nodes(["w-2"])
        Case("a pod that asks for what a machine is needs another such machine, and not a label")
            .given(special.pod("ml/infer-1", on: "w-1", spec: ["nodeSelector": JSONValue(model)]))
            .leaving("w-1", for: "w-2")
            .obstacle().of(.pinnedPod).advising("add another node with karpenter.k8s.aws/instance-gpu-name=a10g")
    }
}
