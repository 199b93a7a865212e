import ClusterModel
import TestSupport
import Testing

@testable import PlanModel
@testable import Planning

@Suite struct PlannerFindingTests {

    /// The arguments are the rule and status of a PDB for three pods, the number of unready pods, whether unready pods
    /// may always be evicted, and the expected obstacle.
    @Test(
        arguments: [
            (.maxUnavailable(.count(1)), nil, 0, false, nil),
            (.maxUnavailable(.count(0)), nil, 0, false, .impossibleBudget),
            (.minAvailable(.count(3)), nil, 0, false, .impossibleBudget),
            (.minAvailable(.count(4)), nil, 0, false, .impossibleBudget),
            (.minAvailable(.percent(100)), nil, 0, false, .impossibleBudget),
            // Percentages are rounded up: 67 % is all three pods, and 1 % is one pod.
            (.minAvailable(.percent(67)), nil, 0, false, .impossibleBudget),
            (.maxUnavailable(.percent(1)), nil, 0, false, nil),
            // Three cases: unready pods block each other; only the unready pod may be evicted; all pods are unready and
            // may be evicted.
            (.minAvailable(.count(2)), nil, 2, false, .unhealthyPods),
            (.minAvailable(.count(2)), nil, 1, true, .exhaustedBudget),
            (.minAvailable(.count(1)), nil, 3, true, nil),
            (.maxUnavailable(.count(1)), .ofThree(allowed: 0), 0, false, .exhaustedBudget),
            (.maxUnavailable(.count(1)), .ofThree(allowed: 1, isCurrent: false), 0, false, .uncountedBudget),
        ] as [(DisruptionBudget.Rule, DisruptionBudget.Status?, Int, Bool, Finding.Rule?)]
    )
    func `a PDB that allows no eviction gives the matching obstacle`(
        rule: DisruptionBudget.Rule,
        status: DisruptionBudget.Status?,
        unready: Int,
        alwaysAllow: Bool,
        obstacle: Finding.Rule?
    ) {
        let plan = plan(of: 4, nodes: ["w-1"]) { builder in
            builder.addWorkload("web", on: ["w-1", "w-2", "w-3"])
            let unhealthy: DisruptionBudget.UnhealthyPodEvictionPolicy = alwaysAllow ? .alwaysAllow : .ifHealthyBudget
            builder.addBudget("guard", app: "web", rule, unhealthy: unhealthy, status: status)
            // The last pods fail first, so the pod on w-1 is healthy unless all pods are unready.
            for number in 0..<unready { builder["web-\(3 - number)"].ready = false }
        }
        #expect(plan.obstacles.map(\.rule) == (obstacle.map { [$0] } ?? []))
        #expect(plan.obstacles.allSatisfy { $0.node == "w-1" && $0.pod == shop("web-1") })
        #expect(plan.obstacles.allSatisfy { $0.budget == shop("guard") })
        #expect(plan.nodes == (obstacle == nil ? ["w-1"] : []))
    }

    @Test(arguments: [true, false])
    func `AlwaysAllow is offered only for pods that crash`(crashes: Bool) throws {
        let plan = plan(of: 4, nodes: ["w-1"]) { builder in
            builder.addWorkload("web", on: ["w-1", "w-2", "w-3"])
            builder.addBudget("guard", app: "web", .minAvailable(.count(2)))
            for pod in ["web-2", "web-3"] {
                (builder[pod].ready, builder[pod].lastExitReason) = (false, crashes ? "Error" : nil)
            }
        }
        #expect("\(try #require(plan.obstacles.first).fix)".contains("AlwaysAllow") == crashes)
    }

    @Test func `an impossible PDB is reported with its numbers and a fix`() {
        let finding =
            "impossible-budget w-1: PDB shop/license (minAvailable 1) never allows an eviction (1 of 1 must be healthy) "
            + "… scale up to 2 replicas (raise minReplicas if autoscaled), or lower minAvailable"
        plan(of: 2) {
            $0.addWorkload("license", on: ["w-1"])
            $0.addBudget("license", app: "license", .minAvailable(.count(1)))
        }.check(["w-2"], [finding])
    }

    @Test(arguments: [["w-1"], ["w-1", "w-2"]])
    func `the PDB of a StatefulSet that still creates its pods only needs time`(nodes: [String]) {
        let plan = plan(of: 4, nodes: ["w-1"]) {
            $0.addWorkload("db", kind: "StatefulSet", on: nodes, replicas: 3)
            $0.addBudget("db", app: "db", .minAvailable(.count(2)))
        }
        #expect(plan.obstacles.map(\.rule) == [.exhaustedBudget])
        #expect(plan.obstacles.map(\.fix) == ["wait until the pods are healthy"])
    }

    /// Each pod runs on its own node, out of six. The last `broken` pods are not Ready.
    @Test(arguments: [
        ("Deployment", 3, 1, ["w-1", "w-2", "w-3", "w-4", "w-5", "w-6"], ["broken-pod -: shop/web-3"]),
        ("StatefulSet", 3, 1, ["w-3", "w-4", "w-5", "w-6"], ["spent-budget w-1: fix it if", "spent-budget w-2"]),
        ("Deployment", 5, 3, ["w-3", "w-4", "w-5", "w-6"], ["spent-budget w-1", "spent-budget w-2"]),
    ])
    func `unready pods block the nodes of healthy replicas only if those may be needed`(
        kind: String,
        pods: Int,
        broken: Int,
        leaving: [String],
        findings: [String]
    ) {
        plan(of: 6) { builder in
            builder.addWorkload("web", kind: kind, on: (1...pods).map { "w-\($0)" })
            for index in (pods - broken)..<pods { builder.pods[index].ready = false }
        }.check(leaving, findings, without: kind == "Deployment" && broken == 1 ? [.exhaustedBudget] : [])
    }

    @Test func `the default budget blocks a workload that has fewer pods than replicas`() {
        let plan = plan(of: 2) { $0.addWorkload("web", on: ["w-1", "w-2"], replicas: 3) }
        plan.check([], ["spent-budget w-1", "spent-budget w-2"])
        #expect(plan.finding(.exhaustedBudget)?.budget == nil)
    }

    @Test func `each pod without a controller gets its own finding`() {
        plan(of: 3) {
            $0.addPod("shell", on: "w-1")
            // Like a pod that `kubectl debug node` leaves behind. No warning about its toleration is expected, because
            // no controller recreates it.
            $0.addPod("debugger", on: "w-1")
            $0["debugger"].tolerations = [Toleration(key: nil, exists: true)]
        }.check(
            ["w-2", "w-3"],
            ["bare-pod w-1: shop/shell has no controller", "bare-pod w-1: shop/debugger has no controller"],
            without: [.toleratesCordon]
        )
    }

    @Test func `a pod under two budgets names both`() {
        plan(of: 2) {
            $0.addWorkload("ledger", on: ["w-1", "w-2"])
            for name in ["a", "b"] { $0.addBudget(name, app: "ledger", .maxUnavailable(.count(1))) }
        }.check([], ["two-budgets w-1: shop/a and shop/b", "two-budgets w-2"])
    }

    @Test func `a pod with an unknown controller is a warning and is evicted`() {
        plan(of: 2, nodes: ["w-1"]) { $0.addWorkload("widget", kind: "Widget", on: ["w-1"]) }
            .check(["w-1"], ["unknown-controller w-1: warning"])
    }

    @Test
    func `a pod bound to one node is pinned, and an oversized pod is reported with its shortfall`() {
        plan(of: 3) {
            $0.addWorkload("local", on: ["w-1"]) { $0.pin() }
            $0[node: "w-2"].allocatable.cpu = 8000
            $0.addWorkload("huge", on: ["w-2"], cpu: 5500)
        }.check(
            ["w-1", "w-3"],
            [
                "no-room w-2: requests 5.5 cores … w-1, is 1.5 cores short",
                "pinned-pod w-1: warning … kubernetes.io/hostname=w-1",
            ]
        )
        plan(of: 2) {
            for node in ["w-1", "w-2"] { $0.addWorkload(node, on: [node], cpu: 3000) }
        }.check([], ["no-room w-1: even the closest fit, w-2, is 2 cores short", "no-room w-2"])
    }

    @Test func `nodes that are not Ready or externally cordoned are skipped`() {
        plan(of: 4) {
            $0[node: "w-1"].ready = false
            $0[node: "w-2"].unschedulable = true
            ($0[node: "w-3"].unschedulable, $0[node: "w-3"].cordonOwner) = (true, "run-1")
        }.check(["w-3", "w-4"], ["foreign-cordon w-2", "node-not-ready w-1"])
    }

    @Test func `the fix first suggests uncordoning a node that would fit the pod`() {
        let plan = plan(of: 3, nodes: ["w-1"]) {
            for node in ["w-1", "w-3"] { $0[node: node].labels["disk"] = "ssd" }
            $0[node: "w-3"].unschedulable = true
            $0.addWorkload("db", on: ["w-1", "w-1"]) { $0.nodeSelector = ["disk": "ssd"] }
            $0.addBudget("db", app: "db", .maxUnavailable(.count(1)))
        }
        let fix = plan.obstacles.first?.fix ?? ""
        #expect(fix.hasPrefix("return w-3 to service first, or label another node with"), "\(fix)")
    }

    @Test func `an ingress that runs on only one node is a warning`() {
        plan(of: 4) {
            $0.addNode("cp-1", isControlPlane: true)
            $0.addStaticPod("etcd", on: "cp-1")
            $0.addWorkload("ingress", kind: "DaemonSet", on: ["w-1"]) { $0.hostPorts = [HostPort(port: 443)] }
            $0.addWorkload("agent", kind: "DaemonSet", on: ["w-2"])
            $0.addStaticPod("haproxy", on: "w-3")
        }.check(["cp-1", "w-1", "w-2", "w-3", "w-4"], ["pinned-pod w-1: warning", "pinned-pod w-3: warning"])
    }

    @Test func `adding a replica is suggested only for a PDB with minAvailable`() {
        func fix(_ rule: DisruptionBudget.Rule) -> String? {
            let cluster = Cluster.with(nodes: 4) {
                $0.addWorkload("web", on: ["w-1", "w-2", "w-3"])
                $0.addBudget("web", app: "web", rule)
                $0["web-3"].ready = false
            }
            return plan(cluster, nodes: ["w-1"]).finding(.exhaustedBudget)?.fix
        }
        #expect(fix(.minAvailable(.count(2))) == "wait until the pods are healthy, or add a replica")
        let waitAdvice = "wait for shop/web-3 to become Ready, or fix it if it does not recover"
        #expect(fix(.maxUnavailable(.count(1))) == waitAdvice)
    }

    /// Pods with anti-affinity or a host port run on w-1 to w-3. Only a fourth node could take another replica.
    @Test(arguments: [3, 4], [true, false])
    func `adding a replica is suggested only if a node could run it`(nodes: Int, bindsPort: Bool) {
        func fix(replicas: Int, minAvailable: Int) -> String? {
            let cluster = Cluster.with(nodes: nodes) { builder in
                builder.addWorkload("db", on: ["w-1", "w-2", "w-3"], replicas: replicas) { pod in
                    if bindsPort { pod.hostPorts = [HostPort(port: 80)] }
                    if !bindsPort { pod.podAntiAffinity = [term("db", hostKey)] }
                }
                if replicas > 3 {
                    var pod = builder.pods[0]
                    (pod.id, pod.node, pod.phase, pod.ready) = (shop("db-4"), nil, .pending, false)
                    builder.pods.append(pod)
                }
                builder.addBudget("db", app: "db", .minAvailable(.count(minAvailable)))
            }
            return plan(cluster, nodes: ["w-1"]).obstacles.first?.fix
        }
        let patch = #": kubectl -n shop patch pdb db -p '{"spec":{"minAvailable":2}}'"#
        let lowering = "lower minAvailable to 2, because no other node could take an extra replica" + patch
        let raising = "scale up to 4 replicas (raise minReplicas if autoscaled), or lower minAvailable" + patch
        #expect(fix(replicas: 3, minAvailable: 3) == (nodes == 3 ? lowering : raising))
        // A user who has already added a replica now has an unschedulable pod.
        let waitAdvice = "wait until the pods are healthy, or add a replica"
        #expect(fix(replicas: 4, minAvailable: 3) == (nodes == 3 ? lowering : waitAdvice))
    }

    /// If such pods return to the cordoned node, a run lets them go down with it, as far as their PDB allows.
    @Test(arguments: [1, 2]) func `pods that tolerate a cordon are a warning only if they cannot all be down`(
        allowed: Int
    ) {
        let plan = plan(of: 3, nodes: ["w-1"]) {
            let all = Toleration(key: nil, exists: true)
            $0.addWorkload("typha", on: ["w-1", "w-1", "w-2"]) { $0.tolerations = [all] }
            $0.addBudget("typha", app: "typha", .maxUnavailable(.count(allowed)))
        }
        #expect(plan.nodes == ["w-1"])
        let findings = plan.findings.filter { $0.rule == .toleratesCordon }
        #expect(findings.map(\.severity) == (allowed == 1 ? [.warning, .note] : [.note]))
        let fix =
            #"shop/typha to allow 2 unavailable at a time: kubectl -n shop patch pdb typha -p '{"spec":{"maxUnavailable":2}}'"#
        #expect(allowed > 1 || findings.first?.fix.hasSuffix(fix) == true)
    }

    @Test(arguments: ["CloneSet", "StrimziPodSet", "InstanceSet", "KafkaCluster", "CouchbaseCluster", "Cluster"])
    func `known controllers of other projects have the default budget`(kind: String) {
        let plan = plan(of: 4, maxOut: 2, nodes: ["w-1", "w-2"]) {
            $0.addWorkload("cart", kind: kind, on: ["w-1", "w-2"])
        }
        #expect(plan.waves.flatMap(\.budgets).map(\.budget) == ["\(kind) shop/cart"])
        #expect(plan.waves.map(\.rounds) == [2])
        #expect(plan.finding(.unknownController) == nil)
    }

    @Test func `a single replica is a warning, and the emptyDir of a Deployment is a note`() {
        let plan = plan(of: 2) { $0.addWorkload("solo", on: ["w-1"]) { $0.hasEmptyDir = true } }
        #expect(plan.findings.map(\.rule) == [.singleReplica, .emptyDirectory])
        #expect(plan.findings.map(\.severity) == [.warning, .note])
        #expect(plan.nodes.count == 2)
    }

    @Test func `fixes for a cluster of services do not use commands of another orchestrator`() {
        let plan = plan(of: 3) {
            $0.addWorkload("files", kind: WorkloadID.serviceKind, on: ["w-1"])
            $0[node: "w-2"].unschedulable = true
        }
        let outage = "add a replica first (raise the replica count of Service files wherever it is configured)"
        let findings = ["single-replica w-1: \(outage)", "foreign-cordon w-2: `evenkeel uncordon w-2 --owner nobody`"]
        plan.check(["w-1", "w-3"], findings)
    }

    @Test func `findings use the wording of the cluster's orchestrator`() {
        var cluster = Cluster.with(nodes: 5) {
            $0.addWorkload("files", kind: WorkloadID.serviceKind, on: ["w-1"]) { $0.hasEmptyDir = true }
            $0.addWorkload("slow", kind: WorkloadID.serviceKind, on: ["w-2"]) { $0.gracePeriod = 7200 }
            $0.addWorkload("db", kind: WorkloadID.serviceKind, on: ["w-3"]) { $0.nodeAffinity = [inZones("z")] }
            $0.addPod("once", on: "w-4")
            $0[node: "w-5"].unschedulable = true
        }
        (cluster.wording.pod, cluster.wording.cordoned, cluster.wording.scratch) = (
            "task", "paused", "anonymous volumes"
        )
        (cluster.wording.excludedNodesText, cluster.wording.nodeAffinityFix) = (
            "that its constraints exclude", "change its constraints"
        )
        (cluster.wording.barePodText, cluster.wording.barePodFix) = ("belongs to no service", "run it as a service")
        let findings = plan(cluster).findings
        let expected: Set<Finding.Rule> = [.emptyDirectory, .slowShutdown, .pinnedPod, .barePod, .externalCordon]
        #expect(expected.isSubset(of: findings.map(\.rule)), "\(findings)")
        #expect(kubernetesWords(in: findings.flatMap { [$0.message, $0.fix] }).isEmpty, "\(findings)")
        for rule in Finding.Rule.allCases {
            let headline = FindingHeadline.of(rule, .obstacle).text(2, in: cluster.wording)
            #expect(kubernetesWords(in: ["\(headline)"]).isDisjoint(with: ["pod", "pods", "cordoned"]), "\(headline)")
        }
    }

    @Test func `a pod that serves only its own node is not a single-node service`() {
        let cluster = Cluster.with(nodes: 1) {
            for name in ["cp-1", "cp-2"] { $0.addNode(name, isControlPlane: true) }
            $0.addStaticPod("nginx-proxy", on: "w-1")
            $0.addWorkload("exporter", kind: "DaemonSet", on: ["w-1"]) { $0.hostPorts = [HostPort(port: 9182)] }
        }
        #expect(cluster.singleNodeServices.isEmpty)
    }

    @Test func `a PDB without pods and a request without nodes are reported`() {
        let plan = plan(of: 1, nodes: ["w-9"]) { $0.addBudget("stray", app: "nothing", .minAvailable(.count(1))) }
        #expect(plan.finding(.emptyBudget)?.budget == shop("stray"))
        #expect(plan.finding(.nothingToDo)?.severity == .warning)
        #expect(plan.bounds == WaveAndEvictionLowerBounds(waves: 0, rounds: 0, evictions: 0))
    }

    @Test func `findings are sorted with obstacles first, then by rule, node and pod`() {
        let plan = plan(of: 4) {
            $0.addPod("b", on: "w-3")
            $0.addPod("a", on: "w-2")
            $0.addWorkload("solo", on: ["w-4"])
            $0[node: "w-1"].ready = false
        }
        #expect(plan.findings.map(\.rule) == [.barePod, .barePod, .nodeNotReady, .singleReplica])
        #expect(plan.findings.map(\.node) == ["w-2", "w-3", "w-1", "w-4"])
    }

    @Test(arguments: [
        (1500, "cpu", "1.5 cores"), (1, "cpu", "0.01 cores"), (1005, "cpu", "1.01 cores"),
        (3 << 30, "memory", "3 GiB of memory"), (1 << 20, "memory", "1 MiB of memory"),
        (5, "memory", "5 bytes of memory"), (1, "pods", "1 pod"), (2, "example.com/gpu", "2 example.com/gpu"),
    ])
    func `resource amounts are formatted in readable units`(amount: Int64, resource: String, text: String) {
        #expect(ResourceQuantityFormatter.text(amount, of: resource) == text)
    }

    @Test(arguments: [
        (
            "1.33.4", "cri-o://1.33.2", "1.34.1",
            ["the container runtime CRI-O v1.33.2 supports only the matching Kubernetes minor version"]
        ),
        ("1.33.4", "cri-o://1.34.0", "1.34.1", []),
        (
            "1.33.8+k0s", "", "1.33.8+k0s.1",
            [
                "the nodes report their version without the build suffix, so Evenkeel cannot tell whether they already run v1.33.8+k0s.1"
            ]
        ),
        ("1.33.8+k0s", "", "1.33.8+k0s.0", []),
    ])
    func `a runtime or a build that an upgrade leaves behind is named`(
        from: String,
        runtime: String,
        to: String,
        expected: [String]
    ) throws {
        var node = Node(name: "w-1", allocatable: .zero, kubeletVersion: Version(from))
        node.containerRuntime = runtime
        var cluster = Cluster(nodes: [node])
        cluster.serverVersion = Version(to)
        let request = PlanRequest(purpose: .upgrade(to: try #require(Version(to))))
        let findings = Planner(cluster: cluster, policy: .init(), request: request, createdAt: Instant(milliseconds: 0))
            .plan().findings
        let warnings = findings.filter { $0.severity == .warning && [.addOn, .nothingToDo].contains($0.rule) }
        #expect(warnings.map(\.message) == expected)
    }

    @Test func `a pod whose successor the API server refuses blocks its node, with the server's words`() {
        var cluster = Cluster(nodes: ["w-1", "w-2"].map { Node(name: $0, allocatable: .zero) })
        let workload = WorkloadID(kind: "StatefulSet", namespace: "shop", name: "db")
        var pod = Pod(id: PodID(namespace: "shop", name: "db-0"))
        (pod.node, pod.workload, pod.owner) = (
            "w-1", workload, OwnerReference(kind: workload.kind, name: workload.name)
        )
        cluster = cluster.withPods([pod])
        cluster.podAdmission.rejectionReasons = [workload: "the policy wants a team"]
        let plan = Planner(
            cluster: cluster,
            policy: .init(),
            request: PlanRequest(purpose: .maintenance),
            createdAt: Instant(milliseconds: 0)
        ).plan()
        #expect(plan.finding(.evictionForbidden)?.message.hasSuffix("(the policy wants a team)") == true)
        #expect(!plan.nodes.contains("w-1"))
    }
}
