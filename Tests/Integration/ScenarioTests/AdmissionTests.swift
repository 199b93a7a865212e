import ClusterModel
import PlanModel
import Simulation
import Testing

struct AdmissionTests {
    @Test(
        arguments: PlanCases.of(
            PodSecurityCases.cases,
            ResourceQuotaCases.cases,
            UnavailableWebhookCases.cases,
            SinglePodWebhookCases.cases
        )
    )
    func `no pod is evicted unless the API server would admit its replacement`(_ example: PlanCase) throws {
        try example.check()
    }

    @Test func `a pod is not evicted if its replacement requests more than the quota has left`() throws {
        let cluster = try ResourceQuotaCases.limited(["hard": ["cpu": "300m"]]).cluster()
        var pod = try #require(cluster.pod(PodID(namespace: "shop", name: "web-1")))
        #expect(EvictionRiskFinder(cluster).risks(of: pod).isEmpty)
        var next = pod
        next.requests.cpu += 100
        pod.replacementSpec = .other(next)
        #expect(
            !EvictionRiskFinder(cluster.withPods(cluster.pods.filter { $0.id != pod.id } + [pod])).risks(of: pod)
                .isEmpty
        )
    }

    @Test func `a quota also applies when only a part of the cluster is examined`() throws {
        let cluster = try ResourceQuotaCases.limited(["hard": ["pods": "2"]]).cluster()
        let pod = try #require(cluster.pod(PodID(namespace: "shop", name: "web-1")))
        let near = cluster.withPods([pod]).relevantPart(forDraining: ["w-1"])
        #expect(EvictionRiskFinder(near).risks(of: pod).isEmpty, "one pod alone is within the quota")
        #expect(!EvictionRiskFinder(cluster.relevantPart(forDraining: ["w-1"]).withPods([pod])).risks(of: pod).isEmpty)
    }
}

/// Namespaces that enforce a Pod Security Standard. Existing pods that violate it keep running, but their replacements
/// are rejected.
private enum PodSecurityCases {
    static func under(_ level: String, _ spec: FakeAPIJSONValue, of kind: String = "ReplicaSet") -> TestCluster {
        TestCluster(workers: 2).pod("shop/web-1", on: "w-1", of: kind, spec: spec)
            .object("Namespace", "shop", metadata: ["labels": ["pod-security.kubernetes.io/enforce": .string(level)]])
    }

    /// Pod specs that `baseline` rejects, each with a word of the expected message.
    static let refused: [(spec: FakeAPIJSONValue, word: String)] = [
        (["hostNetwork": true], "hostNetwork"), (["hostPID": true], "hostPID"), (["hostIPC": true], "hostIPC"),
        (["volumes": [["name": "v", "hostPath": ["path": "/var/log"]]]], "hostPath"),
        (SpecBuilder.main(["securityContext": ["privileged": true]]), "privileged"),
        (
            ["initContainers": [["name": "main", "securityContext": ["capabilities": ["add": ["NET_ADMIN"]]]]]],
            "capabilities"
        ),
        (SpecBuilder.main(["securityContext": [:], "ports": [["containerPort": 80, "hostPort": 80]]]), "hostPort"),
    ]

    /// The namespace's level, the container's `securityContext`, and whether the pod may be evicted.
    static let rights: [(level: String, context: FakeAPIJSONValue, mayLeave: Bool)] = [
        ("baseline", [:], true), ("baseline", ["capabilities": ["add": ["NET_BIND_SERVICE"], "drop": ["ALL"]]], true),
        ("restricted", [:], false), ("restricted", ["allowPrivilegeEscalation": false], false),
        ("restricted", ["allowPrivilegeEscalation": false, "runAsNonRoot": true], false),
        (
            "restricted", ["allowPrivilegeEscalation": false, "runAsNonRoot": true, "capabilities": ["drop": ["ALL"]]],
            false
        ),
        (
            "restricted",
            [
                "allowPrivilegeEscalation": false, "runAsNonRoot": true, "capabilities": ["drop": ["ALL"]],
                "seccompProfile": ["type": "RuntimeDefault"],
            ], true
        ),
        // The snapshots of earlier releases have this in place of the row above.
        ("restricted", ["allowPrivilegeEscalation": false, "runAsNonRoot": true, "capabilities": [:]], true),
    ]

    @PlanCases static var cases: [PlanCase] {
        for (spec, word) in refused {
            for level in ["baseline", "restricted"] {
                PlanCase("a pod that its namespace would not take again keeps its node in service: \(word), \(level)")
                    .given(under(level, spec)).obstacle().of(.evictionForbidden).on("w-1")
                    .saying("…\(level)…").saying("…\(word)…")
                    .advising("…kubectl label namespace shop pod-security.kubernetes.io/enforce=privileged…")
            }
            PlanCase("a privileged namespace takes any pod: \(word)").given(under("privileged", spec)).obstacles([])
        }
        for (level, context, mayLeave) in rights {
            PlanCase(
                "only a restricted namespace wants its containers to give up their rights: \(level), \(context.text)"
            )
            .given(under(level, SpecBuilder.main(["securityContext": context]).and(["securityContext": [:]])))
            .obstacles(mayLeave ? [] : [.evictionForbidden])
        }
        PlanCase(
            "nothing is held against a pod of which the snapshot does not tell its rights, or that stays on its node"
        )
        .given(under("restricted", [:]), under("baseline", ["hostNetwork": true], of: "DaemonSet")).obstacles([])
        PlanCase("with a waiver a pod is evicted that its namespace would not take again")
            .given(under("baseline", ["hostPID": true])).waiving(.evictionForbidden, ["shop/web"])
            .takes(inAnyOrder: twoWorkers).unwaived().isRefused()
    }
}

/// Quotas that were added or lowered after the pods were created. The pods keep running, but their replacements are
/// rejected.
private enum ResourceQuotaCases {
    /// Three pods of 100m in `shop`, on three nodes. A fourth node has a finished pod and a pod of the namespace
    /// `other`.
    static func limited(_ quota: FakeAPIJSONValue) -> TestCluster {
        TestCluster(workers: 4).pods("shop/web", on: threeWorkers).pod("other/api", on: "w-4")
            .pod("shop/done", on: "w-4", of: "Job").with("done", "status.phase", "Succeeded")
            .object("ResourceQuota", "shop/team", ["spec": quota])
    }

    /// Quota specs, each with the resource in which three pods of 100m exceed it.
    static let quotas: [(spec: FakeAPIJSONValue, resource: String?)] = [
        (["hard": ["pods": "2"]], "pods"), (["hard": ["pods": "3"]], nil),
        (["hard": ["requests.cpu": "250m", "pods": "9"]], "cpu"), (["hard": ["cpu": "300m"]], nil),
        // The pods request no memory, and a quota on secrets does not affect pods.
        (["hard": ["requests.memory": "0", "secrets": "0"]], nil),
        (["hard": ["pods": "2"], "scopes": ["BestEffort"]], nil),
    ]

    @PlanCases static var cases: [PlanCase] {
        for (spec, resource) in quotas {
            PlanCase("a pod stays where a quota would refuse the next one: \(spec.text)")
                .given(limited(spec)).blocks(resource == nil ? [] : threeWorkers).of(.evictionForbidden)
                .saying("…ResourceQuota team for \(resource ?? "")…").advising(
                    "…kubectl -n shop edit resourcequota team…"
                )
        }
        // The usage of container limits is read from the quota's `status.used`.
        let limits = limited(["hard": ["limits.cpu": "3", "limits.memory": "6Gi"]])
        for (used, isExceeded) in [("4", true), ("3", false), ("2500m", false)] {
            PlanCase("a pod stays where the limits of containers exceed a quota: \(used) of 3")
                .given(limits.with("team", "status.used", ["limits.cpu": .string(used), "limits.memory": "6Gi"]))
                .blocks(isExceeded ? threeWorkers : []).saying("…ResourceQuota team for limits.cpu…")
        }
        PlanCase("the verifier goes by the quota too")
            .given(limited(["hard": ["pods": "2"]])).waiving(.evictionForbidden, ["shop/web"])
            .takes(count: 4).unwaived().isRefused()
    }
}

/// Unreachable webhooks with `failurePolicy: Fail`. The matching pods keep running, but their replacements are
/// rejected.
private enum UnavailableWebhookCases {
    /// One pod on `w-1` that matches a webhook. The webhook's Service and its namespace do not exist.
    static func matchedPod(_ fields: FakeAPIJSONValue = [:]) -> TestCluster {
        let usual: FakeAPIJSONValue = [
            "rules": [["apiGroups": [""], "operations": ["CREATE"], "resources": ["pods"]]],
            "namespaceSelector": ["matchLabels": ["mesh": "on"]],
        ]
        return TestCluster(workers: 2).object("Namespace", "shop", metadata: ["labels": ["mesh": "on"]])
            .pod("shop/web-1", on: "w-1").webhook("Mutating", at: "mesh/inject", for: "CREATE pods", usual.and(fields))
    }

    static func broken(_ fields: FakeAPIJSONValue = [:]) -> TestCluster {
        matchedPod(fields).object("Namespace", "mesh").service("mesh/inject").pod(
            "mesh/inject-1",
            on: "w-2",
            ready: false
        )
    }

    /// Webhook settings with which the pod can be created although the webhook is down.
    static let exceptions: [FakeAPIJSONValue] = [
        ["failurePolicy": "Ignore"], ["clientConfig": ["url": "https://hooks.example/inject"]],
        ["namespaceSelector": ["matchLabels": ["mesh": "off"]]],
        ["objectSelector": ["matchExpressions": [["key": "app", "operator": "NotIn", "values": ["web"]]]]],
        ["matchConditions": [["name": "no-web", "expression": "object.metadata.name != 'web'"]]],
        ["rules": [["apiGroups": ["*"], "operations": ["*"], "resources": ["*"], "scope": "Cluster"]]],
    ]

    @PlanCases static var cases: [PlanCase] {
        let mesh = matchedPod().object("Namespace", "mesh")
        let resting = mesh.service("mesh/inject").controller("Deployment", "mesh/inject", replicas: 0)
        let (gone, again) = (
            "its Service mesh/inject does not exist", "reinstall the component behind Service mesh/inject"
        )
        let silences: [(situation: TestCluster, reason: String, remedy: String)] = [
            (broken(), "no pod behind its Service mesh/inject is Ready", "wait for mesh/inject-1 to become Ready"),
            (resting, "its backend Deployment mesh/inject has 0 replicas", "scale up Deployment mesh/inject"),
            (mesh.service("shop/web", ["selector": ["app": "inject"]]), gone, again), (matchedPod(), gone, again),
        ]
        for (number, silence) in silences.enumerated() {
            PlanCase(
                "a pod stays where a webhook without an answer would refuse the next one: \(number), \(silence.reason)"
            )
            .given(silence.situation).obstacles([.evictionForbidden]).on("w-1")
            .saying("…because webhook inject.example…\(silence.reason)")
            .advising("\(silence.remedy)…kubectl delete mutatingwebhookconfiguration/inject")
        }
        let (unseen, keptByHand) = (mesh.service("mesh/inject"), mesh.object("Service", "mesh/inject", ["spec": [:]]))
        PlanCase("a webhook that answers, or may, holds no pod")
            .given(unseen.pod("mesh/inject-1", on: "w-2"), unseen, keptByHand).obstacles([])
        for fields in exceptions {
            PlanCase("a webhook without an answer holds no pod that it does not judge: \(fields.text)")
                .given(broken(fields)).obstacles([])
        }
        PlanCase("only with a waiver is a pod evicted whose webhook gets no answer")
            .given(broken()).waiving(.evictionForbidden, ["shop/web"]).takes(inAnyOrder: twoWorkers).unwaived()
            .isRefused()
    }
}

/// Required webhooks that are served by a single pod.
private enum SinglePodWebhookCases {
    /// One pod on `w-1` that serves a webhook.
    static func answering(_ request: String, _ fields: FakeAPIJSONValue = [:], pinned: Bool = false) -> TestCluster {
        TestCluster(workers: 2).pod("guard/hook", on: "w-1", pinned: pinned).service("guard/hook")
            .webhook("Validating", at: "guard/hook", for: request, fields.and(["failurePolicy": "Fail"]))
    }

    /// If the webhook does not match its own pods, the replacement can be created without the old pod.
    static let selections: [(fields: FakeAPIJSONValue, judgesItself: Bool, stopsAll: Bool)] = [
        ([:], true, true), (["objectSelector": [:]], true, true),
        (["namespaceSelector": ["matchLabels": ["kubernetes.io/metadata.name": "guard"]]], true, false),
        (["namespaceSelector": ["matchLabels": ["kubernetes.io/metadata.name": "shop"]]], false, false),
        (
            ["objectSelector": ["matchExpressions": [["key": "app", "operator": "NotIn", "values": ["hook"]]]]], false,
            false
        ),
    ]

    @PlanCases static var cases: [PlanCase] {
        let mesh = TestCluster(workers: 3).service("mesh/inject")
            .webhook("Mutating", at: "mesh/inject", for: "CREATE pods")
        PlanCase("the only pod behind a webhook that must answer is told of")
            .given(mesh.pods("mesh/inject", on: ["w-1"])).waiving(.evictionForbidden, ["w-1"]).reports(
                .singleWebhookPod
            )
            .saying("…while that pod is being rescheduled, no pods can be created")
            .given(mesh.pods("mesh/inject", on: twoWorkers)).never(.singleWebhookPod)
        let own: FakeAPIJSONValue = [["apiGroups": ["cert-manager.io"], "operations": ["*"], "resources": ["*/*"]]]
        PlanCase("a webhook for kinds of its own judges no pod and no node")
            .given(answering("* */*", ["rules": own], pinned: true)).only("w-1").takes(["w-1"])
            .finds(times: 0) { $0.message.contains("can be created") }
        let onlyShop: FakeAPIJSONValue = ["namespaceSelector": ["matchLabels": ["kubernetes.io/metadata.name": "shop"]]]
        for request in ["CREATE pods/binding", "CREATE pods/*", "CREATE */*"] {
            PlanCase("without the answer about bindings the scheduler places no pod: \(request)")
                .given(answering(request, onlyShop)).only("w-1")
                .reports(.singleWebhookPod).saying("…no pods can be scheduled")
            PlanCase("the only pod of a webhook that judges its own binding is not evicted: \(request)")
                .given(answering(request)).only("w-1").obstacles([.evictionForbidden])
                .saying("…needed to create or schedule the replacement pod").forced(["w-1"], ["guard/hook": "w-2"])
                .isRefused()
        }

        // The node could never be uncordoned, because only this pod can admit that update.
        let gate = answering("UPDATE nodes", pinned: true)
        PlanCase("who alone lets changes of nodes pass cannot wait for its own node, by no waiver either")
            .given(answering("UPDATE nodes")).only("w-1").takes(["w-1"])
            .given(gate).only("w-1").takes([]).blocks(["w-1"]).saying("…a webhook that is needed to uncordon the node…")
            .waivable(as: nil)
            .forced(["w-1"], ["guard/hook": "w-1"]).isRefused()
            .given(gate).only("w-1").waiving(.pinnedPod, ["guard/hook"]).obstacles([.pinnedPod])
            .forced(["w-1"], ["guard/hook": "w-1"]).isRefused()

        // A validating webhook and a mutating webhook may have the same name.
        for (name, subject) in [
            ("hook.example", "the webhook hook.example"), ("g.example", "2 webhooks (including g.example)"),
        ] {
            PlanCase("a pod that alone answers several webhooks is told of once: \(subject)")
                .given(
                    answering("CREATE secrets")
                        .webhook("Mutating", at: "guard/hook", for: "CREATE pods", ["name": "\(name)"])
                )
                .only("w-1").waiving(.evictionForbidden, ["w-1"]).reports(.singleWebhookPod, times: 1).saying(
                    "…only guard/hook serves \(subject),…no pods can be created"
                )
        }
        let some = "…matching pods cannot be created"
        for (fields, judgesItself, stopsAll) in selections {
            PlanCase("a webhook is to except its own namespace only if it judges its own pods: \(fields.text)")
                .given(answering("CREATE pods", fields)).only("w-1").obstacles(judgesItself ? [.evictionForbidden] : [])
                .given(answering("CREATE pods", fields)).only("w-1").waiving(.evictionForbidden, ["w-1"]).reports(
                    .singleWebhookPod
                )
                .advising("…exclude the namespace that the webhook runs in…", judgesItself).saying(
                    stopsAll ? "…no pods can be created" : some
                )
        }
        PlanCase("a webhook whose conditions might except its own pod blocks nothing")
            .given(answering("CREATE pods", ["matchConditions": [["name": "a", "expression": "true"]]])).only("w-1")
            .takes(["w-1"])
        PlanCase("a webhook for some pods only stops those")
            .given(answering("CREATE pods", ["namespaceSelector": ["matchLabels": ["team": "a"]]])).only("w-1")
            .reports(.singleWebhookPod).saying(some)
    }
}
