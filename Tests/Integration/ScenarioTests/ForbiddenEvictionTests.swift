import ClusterModel
import PlanModel
import Planning
import Simulation
import Testing
import Verifier

struct ForbiddenEvictionTests {
    @Test(arguments: PlanCases.of(DoNotDisruptCases.cases, PodRecreationCases.cases, SlowShutdownCases.cases))
    func `a pod is not evicted if that is forbidden, or if it would not be recreated`(_ example: PlanCase) throws {
        try example.check()
    }

    /// The owner of the cordon, the run that plans, and whether the pod blocks the node.
    static let cordons: [(owner: String, run: String?, holds: Bool)] = [
        ("run-1", "run-1", false), ("run-1", nil, true), ("kim@bastion", "run-1", true), ("kim@bastion", nil, true),
    ]

    @Test(arguments: cordons)
    func `a pod stuck in Terminating blocks its node, unless this run has cordoned the node`(
        owner: String,
        run: String?,
        holds: Bool
    ) throws {
        let situation = SlowShutdownCases.stuck(for: 20).cordoned(by: owner)
        let waiver = Waiver(
            rule: .externalCordon,
            subject: "w-1",
            reason: "agreed",
            expires: situation.now + .seconds(3600)
        )
        let (cluster, policy, now) = (try situation.cluster(), MaintenancePolicy(waivers: [waiver]), situation.now)
        let campaign = PlanRequest(purpose: .maintenance, nodeNames: ["w-1"])
        var plan = Planner(cluster: cluster, policy: policy, request: campaign, createdAt: now, run: run)
            .plan()
        #expect(plan.nodes == (holds ? [] : ["w-1"]))
        plan.waves = [Wave(number: 1, rounds: 1, nodes: ["w-1"], moves: [])]
        let verifier = PlanVerifier(cluster: cluster, policy: policy, request: campaign, run: run)
        #expect(verifier.violations(of: plan).isEmpty != holds)
    }

    @Test func `a run's own cordon is not an obstacle`() throws {
        let cluster = try TestCluster(workers: 2).cordoned(by: "kim@bastion").cluster()
        let (campaign, now, run) = (PlanRequest(purpose: .maintenance), Instant(milliseconds: 0), "kim@bastion")
        let planner = Planner(
            cluster: cluster,
            policy: MaintenancePolicy(),
            request: campaign,
            createdAt: now,
            run: run
        )
        #expect(planner.plan().obstacles.isEmpty)
    }
}

private let three = TestCluster(workers: 3)

extension TestCluster {
    /// Cordons `w-1` through Evenkeel, with this owner.
    fileprivate func cordoned(by owner: String) -> TestCluster {
        with("w-1", "metadata.annotations", [Node.cordonOwnerAnnotation: .string(owner)])
            .with("w-1", "spec.unschedulable", true)
    }

    /// Sets the hold annotation on a node or a pod.
    fileprivate func holding(_ name: String, until end: String) -> TestCluster {
        with(name, "metadata.annotations", [KeepNodeInServiceAnnotation.annotation: .string(end)])
    }
}

/// Annotations that users set on pods and nodes to prevent a disruption.
private enum DoNotDisruptCases {
    /// An annotation, its value, the kind of the pod's controller, and the expected severity.
    static let annotations: [(key: String, value: String, kind: String, severity: Finding.Severity?)] = [
        ("karpenter.sh/do-not-disrupt", "true", "ReplicaSet", .obstacle),
        ("karpenter.sh/do-not-evict", "true", "Job", .obstacle),
        ("karpenter.sh/do-not-disrupt", "false", "ReplicaSet", nil),
        ("cluster-autoscaler.kubernetes.io/safe-to-evict", "false", "Job", .obstacle),
        ("cluster-autoscaler.kubernetes.io/safe-to-evict", "false", "ReplicaSet", .warning),
        ("cluster-autoscaler.kubernetes.io/safe-to-evict", "true", "Job", nil),
    ]

    /// Hold values, and whether they are in effect. The plans are made at the start of 1970.
    static let ends: [(text: String, holds: Bool)] = [
        ("1970-01-02 month-end run, Kim", true), ("1970-01-01T00:30Z", true), ("1969-12-31T23:59:00Z", false),
        ("1969-12-30 over", false), ("until Kim is done", true),
    ]

    @PlanCases static var cases: [PlanCase] {
        for (key, value, kind, severity) in annotations {
            PlanCase("an annotation that forbids an eviction is heeded: \(key)=\(value) in a \(kind)")
                .given(three.pod("ml/x-1", on: "w-1", of: kind, annotations: [key: value])).only("w-1")
                .takes(severity == .obstacle ? [] : ["w-1"])
                .reports(.evictionForbidden, times: severity == nil ? 0 : 1).each { $0.severity == severity }
        }
        // The replacement pod would have another name, but the same annotation.
        let vetoed = three.pod("shop/web-1", on: "w-1", annotations: ["karpenter.sh/do-not-disrupt": "true"])
        PlanCase("the waiver that is proposed names the workload").given(vetoed).obstacle().waivable(as: "shop/web")
        for subject in ["shop/web", "shop/web-1", "w-1"] {
            PlanCase("a waiver may name the workload, the pod or the node: \(subject)")
                .given(vetoed).waiving(.evictionForbidden, [subject]).takes(count: 3)
        }

        let free = three.workload("shop/x", on: ["w-1"])
        for (end, holds) in ends {
            let (node, pod) = (free.holding("w-1", until: end), free.holding("x-1", until: end))
            PlanCase("a node that somebody needs stays in service until then, and the proof says so too: \(end)")
                .given(node, pod).obstacles(holds ? [.externalMaintenance] : []).on("w-1")
                .takes(inAnyOrder: holds ? ["w-2", "w-3"] : threeWorkers)
                .given(free).verified(on: node).isRefused(holds).verified(on: pod).isRefused(holds)
        }
        let wanted = free.holding("w-1", until: "1969-12-30").each([("y-1", "1970-01-03"), ("y-2", "1969-12-29")]) {
            $0.pod("shop/\($1.0)", on: "w-1", of: "ReplicaSet/x").holding($1.0, until: $1.1)
        }
        PlanCase("of two wishes the longer one counts").given(wanted).obstacle(saying: "…1970-01-04…").of(
            .externalMaintenance
        )
        let taint: FakeAPIJSONValue = ["key": "DeletionCandidateOfClusterAutoscaler", "effect": "PreferNoSchedule"]
        PlanCase("a node that an autoscaler may delete later is held too")
            .given(TestCluster(workers: 2).holding("w-1", until: "1970-01-03").with("w-1", "spec.taints", [taint]))
            .takes(["w-2"])
        // An aborted run or `evenkeel cordon` leaves such a cordon. A new run would only wait for it.
        PlanCase("a node that somebody has cordoned by Evenkeel is theirs, and the command that gives it back is named")
            .given(TestCluster(workers: 2).cordoned(by: "kim@bastion")).obstacle().on("w-1")
            .saying("w-1 was cordoned by kim@bastion")
            .advising("…`evenkeel uncordon w-1 --owner kim@bastion`…").advising("…run…", false)
    }
}

/// Pods that would not be recreated, or that would be recreated on the same node.
private enum PodRecreationCases {
    static func single(_ kind: String, template: FakeAPIJSONValue = [:], status: FakeAPIJSONValue = [:]) -> TestCluster
    {
        three.controller(kind, "shop/x", template: template, status: status)
            .pod("shop/x-1", on: "w-1", of: kind, spec: template)
    }

    static func failing(_ kind: String, _ status: FakeAPIJSONValue) -> TestCluster {
        single(kind, status: ["conditions": [["type": "ReplicaFailure", "status": status, "reason": "FailedCreate"]]])
    }

    /// A pod for the scheduler `volcano`, a pod for the default scheduler, and a program that may be `volcano`.
    static func scheduled(beside program: String, ready: Bool) -> TestCluster {
        three.workload("batch/train", on: ["w-1"], of: "StatefulSet").with("train-0", "spec.schedulerName", "volcano")
            .workload("shop/web", on: ["w-2"], of: "StatefulSet")
            .controller("StatefulSet", "system/\(program)", app: "scheduler")
            .pod("system/\(program)-0", on: "w-3", of: "StatefulSet", app: "scheduler", ready: ready)
    }

    /// The first of three pods is terminating, on a node that may be dead.
    static func ending(on state: String, lastReport: FakeAPIJSONValue) -> TestCluster {
        three.nodes(["w-0"], status: ["conditions": [SpecBuilder.ready(state).and(["lastHeartbeatTime": lastReport])]])
            .controller("StatefulSet", "db/x", replicas: 3)
            .pods("db/x", on: ["w-0", "w-1", "w-2"], of: "StatefulSet", broken: 0)
            .with("x-0", "metadata.deletionTimestamp", SlowShutdownCases.noon).changed {
                $0.now = SlowShutdownCases.afterNoon(60)
            }
    }

    @PlanCases static var cases: [PlanCase] {
        for kind in ["ReplicaSet", "ReplicationController"] {
            PlanCase("a controller that cannot make pods keeps those that it has: \(kind)")
                .given(failing(kind, "True")).only("w-1").obstacles([.evictionForbidden])
                .saying("…cannot create pods right now (FailedCreate)…")
                .given(failing(kind, "False")).only("w-1").obstacles([])
        }
        let named: FakeAPIJSONValue = ["nodeName": "w-1"]
        PlanCase("a template with a node's name passes by every cordon")
            .given(single("ReplicaSet", template: named), single("StatefulSet", template: named)).only("w-1")
            .obstacles([.evictionForbidden]).saying("…spec.nodeName…")
            .given(single("ReplicaSet"), single("StatefulSet")).only("w-1").obstacles([])
        let two = single("ReplicaSet", template: named).workload("shop/y", on: ["w-1"], spec: named)
        PlanCase("who answers for one workload has not answered for the next one with the same trouble")
            .given(two).only("w-1").takes([]).blocks(["w-1"]).waivable(as: "shop/x")
            .given(two).only("w-1").waiving(.evictionForbidden, ["shop/x"]).takes([]).blocks(["w-1"])
            .waivable(as: "shop/y")
            .given(two).only("w-1").waiving(.evictionForbidden, ["shop/x", "shop/y"]).takes(["w-1"]).obstacles([])

        let set = three.controller("StatefulSet", "db/x", replicas: 3)
            .pods("db/x", on: threeWorkers, of: "StatefulSet", broken: 1)
        PlanCase("a stateful set that makes pods in their order makes none after a broken one")
            .given(set.with("x", "spec.podManagementPolicy", "OrderedReady")).defaultBudget(.count(2))
            .waiving(.lostMajority, ["db/x"]).blocks(["w-3"])
            .advising("wait for db/x-1 to become Ready, or fix it if it does not recover")
            .given(set.with("x", "spec.podManagementPolicy", "Parallel")).defaultBudget(.count(2))
            .waiving(.lostMajority, ["db/x"]).obstacles([])
        let machines: [(state: String, lastReport: FakeAPIJSONValue, clue: String?)] = [
            ("Unknown", "2026-11-23T12:01:00Z", "kubectl delete node w-0"),
            ("True", "2026-11-23T13:00:00Z", "find out why db/x-0 is stuck Terminating on w-0"),
            ("True", "2026-11-23T12:01:00Z", nil),
        ]
        for (state, lastReport, clue) in machines {
            PlanCase("a stateful set makes no pods after one that does not end: \(clue ?? "it may still end")")
                .given(ending(on: state, lastReport: lastReport)).only("w-1", "w-2").defaultBudget(.count(2))
                .waiving(.lostMajority, ["db/x"]).takes(count: clue == nil ? 2 : 0).obstacles(
                    only: clue == nil ? [] : [.evictionForbidden]
                )
                .advising("…\(clue ?? "")…").forced(["w-2"], ["db/x-2": "w-3"])
                .isRefused(clue != nil, where: { "\($0)".contains("until db/x-0 is Ready") })
        }

        for program in ["volcano", "volcano-scheduler", "release-volcano-scheduler"] {
            PlanCase("nothing moves whose own scheduler is not at work: \(program)")
                .given(scheduled(beside: program, ready: false)).only("w-1", "w-2").takes(["w-2"])
                .blocks(["w-1"]).saying("…no new pod can be scheduled right now…")
        }
        PlanCase("a scheduler at work, or another program of its name, holds nothing back")
            .given(
                scheduled(beside: "volcano-scheduler", ready: true),
                scheduled(beside: "volcano-admission", ready: false)
            )
            .only("w-1", "w-2").obstacles([])
    }
}

/// Pods with a long grace period, and pods that are stuck in Terminating.
private enum SlowShutdownCases {
    static let noon: FakeAPIJSONValue = "2026-11-23T12:00:00Z"

    static func afterNoon(_ minutes: Int) -> Instant {
        Instant(milliseconds: 1_795_435_200_000) + .seconds(60 * minutes)
    }

    /// A pod on `w-1` whose grace period ended at noon, this many minutes ago.
    static func stuck(
        for minutes: Int,
        finalizers: FakeAPIJSONValue = [],
        lastReport: FakeAPIJSONValue = "2026-11-23T13:00:00Z"
    ) -> TestCluster {
        TestCluster()
            .nodes(
                twoWorkers,
                status: ["conditions": [SpecBuilder.ready("True").and(["lastHeartbeatTime": lastReport])]]
            )
            .pod("shop/report-0", on: "w-1", of: "StatefulSet")
            .with("report-0", "metadata", adding: ["deletionTimestamp": noon, "finalizers": finalizers])
            .changed { $0.now = afterNoon(minutes) }
    }

    static func slow(_ kind: String, grace: Int) -> TestCluster {
        three.pod("game/x-1", on: "w-1", of: kind, spec: SpecBuilder.grace(grace))
    }

    @PlanCases static var cases: [PlanCase] {
        PlanCase("a pod that may take longer to end than a drain is given holds its node")
            .given(slow("StatefulSet", grace: 7200)).only("w-1").obstacle().of(.slowShutdown)
            .saying("game/x-1 may take 2 h to shut down, but the drain timeout is 30 min")
            .given(slow("StatefulSet", grace: 7200)).only("w-1").waiving(.slowShutdown, ["game/x"]).takes(["w-1"])
        // The RabbitMQ operator gives its brokers a grace period of one week, but they usually need seconds.
        PlanCase("a pod that is never to be killed does not hold its node")
            .given(slow("StatefulSet", grace: 604_800)).only("w-1").takes(["w-1"]).reports(.slowShutdown).withSeverity(
                .warning
            )
            .given(slow("StatefulSet", grace: 86_399)).only("w-1").takes([]).reports(.slowShutdown).withSeverity(
                .obstacle
            )
        // The OpenShift router has one hour to finish its connections, but usually needs seconds.
        PlanCase("a pod that is replaced while it ends does not hold its node, however long it may take")
            .given(slow("ReplicaSet", grace: 3600)).only("w-1").takes(["w-1"]).reports(.slowShutdown).withSeverity(
                .warning
            )
            .saying("…the drain of w-1 times out after 30 min")
        // A StatefulSet creates the replacement pod only after the old pod is gone. A ReplicaSet creates it at once.
        for (kind, allowed, isLong) in [("StatefulSet", 1, true), ("StatefulSet", 2, false), ("ReplicaSet", 1, false)] {
            let pair = three.controller(kind, "game/x", replicas: 5)
                .pods("game/x", on: ["w-1", "w-1", "w-2", "w-2", "w-3"], of: kind, spec: SpecBuilder.grace(1200))
            PlanCase(
                "pods that wait for each other's end may take too long together: \(allowed) of a \(kind) at a time"
            )
            .given(pair).only("w-1").defaultBudget(.count(allowed))
            .obstacles(isLong ? [.slowShutdown] : []).saying("…may take 40 min in total to shut down…")
        }

        let clues: [(finalizers: FakeAPIJSONValue, clue: String)] = [
            ([], "kubectl -n shop delete pod report-0 --force"), (["example.com/hold"], "example.com/hold"),
        ]
        for (finalizers, clue) in clues {
            PlanCase("a pod that does not end holds its node, and what helps is said: \(clue)")
                .given(stuck(for: 20, finalizers: finalizers)).obstacle().of(.slowShutdown).on("w-1")
                .saying("…should have exited 20 min ago…").advising("…\(clue)…")
        }
        PlanCase("a pod that is still ending holds nobody, and the proof fails once it is late")
            .given(stuck(for: 2)).takes(inAnyOrder: twoWorkers)
            .then { outcome in
                let claims = try outcome.situation.verifier(of: outcome.plan)
                    .violations(of: outcome.plan, at: afterNoon(22))
                outcome.expect(
                    "\(claims)",
                    claims.map { "\($0)".contains("shop/report-0 is stuck Terminating") },
                    [true]
                )
            }
        PlanCase("an old snapshot does not make a pod late")
            .given(stuck(for: 100_000, lastReport: "2026-11-23T12:01:00Z")).obstacles([])
        PlanCase("somebody may answer for a pod that does not end")
            .given(stuck(for: 20)).waiving(.slowShutdown, ["shop/report-0"]).takes(count: 2)
    }
}
