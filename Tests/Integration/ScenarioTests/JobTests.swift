import ClusterModel
import PlanModel
import Simulation
import Testing
import Verifier

struct JobTests {
    @Test(arguments: PlanCases.of(JobFailureCases.cases, BatchWorkCases.cases))
    func `batch work is not terminated without a finding`(_ example: PlanCase) throws { try example.check() }

    @Test func `the headline for running batch work does not call it a Job`() {
        let headline = FindingHeadline.of(.jobRunning, .obstacle)
        #expect(headline.text(2) == "2 pods run to completion, and --jobs forbids their eviction")
    }
}

/// Jobs that an eviction would fail permanently, although their pods could run on other nodes.
private enum JobFailureCases {
    static let isEviction: FakeAPIJSONValue = [["type": "DisruptionTarget", "status": "True"]]
    static let ignores: FakeAPIJSONValue = ["action": "Ignore", "onPodConditions": isEviction]

    /// Returns a pod failure policy rule on exit codes, with the operator `In` or `NotIn`.
    static func rule(
        _ action: FakeAPIJSONValue,
        _ sign: FakeAPIJSONValue,
        _ code: FakeAPIJSONValue,
        of name: FakeAPIJSONValue? = nil
    ) -> FakeAPIJSONValue {
        var codes: FakeAPIJSONValue = ["operator": sign, "values": [code]]
        codes["containerName"] = name
        return ["action": action, "onExitCodes": codes]
    }

    static func policy(_ rules: FakeAPIJSONValue...) -> FakeAPIJSONValue {
        ["podFailurePolicy": ["rules": .array(rules)]]
    }

    /// A Job with one pod on each of the first nodes.
    static func job(
        _ spec: FakeAPIJSONValue,
        status: FakeAPIJSONValue = [:],
        nodes: Int = 3,
        pods: Int = 1
    ) -> TestCluster {
        let template: FakeAPIJSONValue = ["initContainers": [["name": "setup"]]]
        return TestCluster(workers: nodes).controller("Job", "shop/etl", template: template, spec: spec, status: status)
            .pods("shop/etl", on: (1...pods).map { "w-\($0)" }, of: "Job", spec: template)
    }

    /// The Job's failure settings, its failures so far, and whether an eviction fails the Job.
    static let limits: [(spec: FakeAPIJSONValue, failed: FakeAPIJSONValue, ends: Bool)] = [
        (["backoffLimit": 0], 0, true), (["backoffLimit": 2], 1, false), (["backoffLimit": 2], 2, true),
        ([:], 5, false), ([:], 6, true),
        // Both limits apply. With only a per-index limit, the Job has no overall limit.
        (["backoffLimit": 0, "backoffLimitPerIndex": 1], 0, true), (["backoffLimitPerIndex": 1], 9, false),
        (["backoffLimitPerIndex": 0], 0, true),
        (
            policy(["action": "Ignore", "onPodConditions": [["type": "DisruptionTarget"]]]).and(["backoffLimit": 0]), 0,
            false
        ),
        (
            policy(["action": "FailJob", "onPodConditions": [["type": "DisruptionTarget"]]]).and(["backoffLimit": 0]),
            0, true
        ),
        (policy(rule("FailJob", "NotIn", 42)), 0, true),
        // A container that does not stop in time is killed, with exit code 137.
        (policy(rule("FailJob", "In", 137)), 0, true), (policy(rule("FailJob", "In", 42)), 0, false),
        (policy(rule("FailIndex", "NotIn", 42)), 0, true), (policy(rule("Count", "NotIn", 42)), 0, false),
        // The first matching rule decides.
        (policy(rule("FailJob", "In", 42), ignores), 0, false),
        (policy(rule("FailJob", "NotIn", 42), ignores), 0, true),
        (policy(ignores, rule("FailJob", "NotIn", 42)), 0, false),
        (policy(["action": "FailJob", "onPodConditions": isEviction]), 0, true),
        (policy(["action": "FailJob", "onPodConditions": [["type": "ConfigIssue"]]]), 0, false),
        // The init container has already finished, so its rule does not apply.
        (policy(rule("FailJob", "NotIn", 42, of: "setup")), 0, false),
        (policy(rule("FailJob", "NotIn", 42, of: "main")), 0, true),
    ]

    @PlanCases static var cases: [PlanCase] {
        for (spec, failed, ends) in limits {
            let situation = job(spec, status: ["failed": failed])
            PlanCase("an eviction is a failure, unless the Job is waited for: \(spec.text) after \(failed.text)")
                .given(situation).obstacles(only: ends ? [.evictionForbidden] : [])
                .given(situation).waitingForJobs().obstacles([])
        }
        let indexed = job(["completionMode": "Indexed", "backoffLimitPerIndex": 2])
        let count = "batch.kubernetes.io/job-index-failure-count"
        PlanCase("an index of a Job bears as many failures as it has left")
            .given(indexed, indexed.with("etl-1", "metadata.annotations", [count: "1"])).obstacles([])
            .given(indexed.with("etl-1", "metadata.annotations", [count: "2"])).obstacles([.evictionForbidden])
        let fragile: FakeAPIJSONValue = ["completionMode": "Indexed", "backoffLimitPerIndex": 0, "maxFailedIndexes": 4]
        for (lost, isEnd) in [("", false), ("1,4-6", true)] {
            PlanCase("one lost index more may be the end of the whole Job: [\(lost)]")
                .given(job(fragile, status: ["failedIndexes": .string(lost)])).obstacles([.evictionForbidden])
                .saying("…with maxFailedIndexes set to 4, the whole Job…", isEnd)
        }
        for condition in ["SuccessCriteriaMet", "FailureTarget"] {
            PlanCase("a Job whose end is decided has nothing to lose: \(condition)")
                .given(
                    job(["backoffLimit": 0], status: ["conditions": [["type": .string(condition), "status": "True"]]])
                )
                .obstacles([])
        }

        // Most Jobs finish by themselves before the last waves.
        PlanCase("a Job that all evictions of a plan together would end is told, and keeps no node")
            .given(job(["backoffLimit": 3], status: ["failed": 1], nodes: 5, pods: 4)).takes(count: 5)
            .reports(.evictionForbidden, times: 1).withSeverity(.warning).saying("…tolerates only 2 more failures…")
            .advising("…kubectl -n shop patch job etl -p…")
            .given(job(["backoffLimit": 20], nodes: 5, pods: 4)).never(.evictionForbidden)
        // Without a spare node, the first evicted pod is evicted a second time.
        let repeated: [(spec: FakeAPIJSONValue, warnings: Int)] = [
            (["backoffLimit": 3], 0), (["completionMode": "Indexed", "backoffLimitPerIndex": 2], 0),
            (["backoffLimit": 2], 1), (["completionMode": "Indexed", "backoffLimitPerIndex": 1], 1),
        ]
        for (spec, warnings) in repeated {
            PlanCase("a pod that is evicted twice has failed twice, and so has its index: \(spec.text)")
                .given(job(spec, nodes: 2, pods: 2)).warns(.evictionForbidden, times: warnings)
        }
        let bearing = job(["backoffLimit": 1], pods: 2)
        let late: [(situation: TestCluster, harm: String?)] = [
            (
                job(["backoffLimit": 0], pods: 2),
                "that would fail this Job permanently, because it has no retries left (backoffLimit 0)"
            ), (bearing, nil),
            (job(policy(rule("FailJob", "NotIn", 42)), pods: 2), "an eviction would fail its whole Job"),
            (
                bearing.budget("shop/etl", ["maxUnavailable": 0]),
                "PDB shop/etl (maxUnavailable 0) would block the eviction"
            ),
        ]
        for (situation, harm) in late {
            PlanCase("a plan that waits for a Job tells what comes of it if the Job takes longer: \(harm ?? "nothing")")
                .given(situation).waitingForJobs().takes(count: 3).warns(.evictionForbidden, times: harm == nil ? 0 : 1)
                .saying(
                    "shop/etl-1: the drain evicts a Job pod if it has not finished within 30 min: \(harm ?? "")…"
                )
        }
        let doomed = job(["backoffLimit": 0], nodes: 2, pods: 2)
        PlanCase("by a waiver the Job ends, and the plan tells it")
            .given(doomed, job(["backoffLimit": 2], nodes: 2, pods: 2))
            .waiving(.evictionForbidden, ["shop/etl"], until: "2030-01-01").takes(count: 2).never(.expiredWaiver)
            .warns(.evictionForbidden).finds(times: 0) {
                $0.rule == .evictionForbidden
                    && !$0.message.isLike("…Job would fail permanently…waived until 2030-01-01…")
            }
        PlanCase("a plan that ends a Job for good is refused")
            .given(job(["backoffLimit": 3], nodes: 2, pods: 2)).verified(on: doomed)
            .isRefused(where: { $0.moveFault == .exceedsBackoffLimit(limit: 0) && $0.waveNumber == 1 })
    }
}

/// Which pods do batch work, and which pods work as a group, so that evicting one stops all.
private enum BatchWorkCases {
    /// The kind of the pod's controller, its `restartPolicy`, and whether it is batch work.
    static let kinds: [(kind: String, policy: String, isBatch: Bool)] = [
        ("Workflow", "Never", true), ("TaskRun", "OnFailure", true), ("Pod", "Never", true),
        ("Workflow", "Always", false), ("Job", "Never", true),
        // These pods run indefinitely, although their `restartPolicy` is `Never`.
        ("VirtualMachineInstance", "Never", false), ("ShareManager", "Never", false),
        ("AutoscalingListener", "Never", false), ("KafkaCluster", "Never", false), ("CouchbaseCluster", "Never", false),
    ]

    static func build(of kind: String?, _ policy: String) -> TestCluster {
        TestCluster(workers: 3).pod("ci/build-1", on: "w-1", of: kind, spec: ["restartPolicy": .string(policy)])
    }

    static let ends: FakeAPIJSONValue = ["restartPolicy": "Never"]

    /// A launcher Job with this `backoffLimit`, and workers without a Job. Each pod is on a different node.
    static func group(limit: FakeAPIJSONValue, top: String = "MPIJob") -> TestCluster {
        TestCluster(workers: 4)
            .controller(
                "Job",
                "hpc/weather-launcher",
                app: "launcher",
                manager: "\(top)/weather",
                spec: ["backoffLimit": limit]
            )
            .pod("hpc/launcher", on: "w-1", of: "Job/weather-launcher", app: "l", spec: ends)
            .each(2...3) { $0.pod("hpc/worker-\($1)", on: "w-\($1)", of: "\(top)/weather", app: "w", spec: ends) }
    }

    @PlanCases static var cases: [PlanCase] {
        let guarded = TestCluster(workers: 3).pod("ml/x-1", on: "w-1", of: "Job").budget("ml/x", ["minAvailable": 1])
        PlanCase("a job that is waited for asks no budget, and one that is never to be moved holds its node")
            .given(guarded).only("w-1").jobs(.evict).obstacles([.impossibleBudget])
            .given(guarded).only("w-1").waitingForJobs().obstacles([])
            .given(guarded).only("w-1").jobs(.never).obstacles([.jobRunning])
        for (kind, policy, isBatch) in kinds {
            PlanCase("work that has an end holds its node where Jobs are never to be evicted: \(kind), \(policy)")
                .given(build(of: kind, policy)).only("w-1").jobs(.never).obstacles(isBatch ? [.jobRunning] : [])
                .given(build(of: kind, policy)).only("w-1").waitingForJobs().takes(["w-1"])
                .given(build(of: kind, policy)).only("w-1").takes(["w-1"]).obstacles([])
                .modifyingPlan { $0.policy.jobs = .never }.isRefused(isBatch, where: { $0.moveFault == .batchPod })
        }
        let (bareBuild, bareServer) = (build(of: nil, "Never"), build(of: nil, "Always"))
        PlanCase("a build without a controller is to be waited for, not to be put under a Deployment")
            .given(bareBuild).only("w-1").obstacles([.barePod]).advising("…--jobs wait:30m")
            .given(bareBuild).only("w-1").jobs(.never).obstacles([.jobRunning])
            .given(bareServer).only("w-1").obstacles([.barePod])
            .given(bareServer).only("w-1").jobs(.never).obstacles([.barePod])
            .given(bareServer).only("w-1").waitingForJobs().takes([])
            .given(bareBuild).only("w-1").waitingForJobs().takes(["w-1"]).warns(.awaitedPod)
            .modifyingPlan { $0.policy.jobs = .evict }.isRefused(true, where: { $0.moveFault == .bare(node: "w-1") })

        let server: FakeAPIJSONValue = [
            "name": "main", "ports": [["containerPort": 2379]], "readinessProbe": ["tcpSocket": ["port": 2379]],
        ]
        let member = { (kind: String, containers: FakeAPIJSONValue) in
            TestCluster(workers: 3).pod("kv/member", on: "w-1", of: kind, spec: ends).with(
                "member",
                "spec.containers",
                containers
            )
        }
        PlanCase("a pod that never restarts is a server if each container has a port and a readiness probe")
            .given(member("Store", [server])).only("w-1").jobs(.never).obstacles([])
            .given(member("Store", [server, ["name": "step"]]), member("RayCluster", [server])).only("w-1").jobs(.never)
            .obstacles([.jobRunning])

        let helper = { (policy: FakeAPIJSONValue) in
            let home = SpecBuilder.nodeAffinity(["matchFields": [SpecBuilder.requirement("metadata.name", in: ["w-1"])]]
            )
            let spec = home.and(["tolerations": [["operator": "Exists"]], "restartPolicy": policy])
            return TestCluster(workers: 2).pod("csi/mount", on: "w-1", of: nil, spec: spec)
        }
        PlanCase("a pod without a controller stays if it is bound as a DaemonSet's is, and starts again after a reboot")
            .given(helper("OnFailure"), helper("Always")).only("w-1").takes(["w-1"]).moves(pods: [])
            .given(helper("Never")).only("w-1").takes([])

        PlanCase("workers are kept where their launcher would end for good")
            .given(group(limit: 0)).blocks(threeWorkers).of(.evictionForbidden).saying("…MPIJob hpc/weather…")
            .given(group(limit: 3)).obstacles([])
        PlanCase("the runs of a CronJob do not belong together").given(group(limit: 0, top: "CronJob")).blocks(["w-1"])
        let weather = WorkloadID(kind: "MPIJob", namespace: "hpc", name: "weather")
        PlanCase("pods that another pod has started belong to its work")
            .given(group(limit: 3).pod("hpc/executor", on: "w-4", of: "Pod/worker-2", app: "x", spec: ends))
            .inCluster { cluster in cluster.pods.count { cluster.workGroup(of: $0) == weather } == 4 }
    }
}
