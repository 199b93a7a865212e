import ClusterModel
import PlanModel
import Rollout

/// One example of each kind of record, with text that is hard to encode.
enum JournalExamples {
    static let run: RunMetadata = run("r-1")

    static func run(_ id: String, at second: Int64 = 0) -> RunMetadata {
        let plan = "{\"kind\": \"Plan\", \"name\": \"it's 50 % – naïve\"}\n"
        return RunMetadata(id: id, startedAt: at(second), startedBy: "ops@bastion", cluster: "customer-a", plan: plan)
    }

    static let pod = PodID(namespace: "shop", name: "web-0")
    static let web = WorkloadID(kind: "Deployment", namespace: "shop", name: "web")
    static let database = WorkloadID(kind: "StatefulSet", namespace: "shop", name: "db")
    private static let failure =
        PlaybookStepResult(name: "kernel", outcome: .failed, attempts: 3, output: "\u{1B}[1m\"é\"", failure: "exit 1")
    private static let steps = [PlaybookStepsForNodeGroup(nodes: ["w-1"], steps: ["kernel"])]
    private static let budget = BudgetID(namespace: "shop", name: "all")

    private static var unattendedSession: RunStartOrResumeRecord {
        var session = RunStartOrResumeRecord(user: "evenkeel@pod", process: 1, release: "0.1.0", plan: "abc", steps: [])
        session.conditions = RunStartSettings(windows: ["sat 01:00-05:00 UTC"], maintenance: "os-patch", order: 3)
        return session
    }

    static let events: [RunEvent] = [
        .waveAdmitted(wave: 1, healthy: [WorkloadHealth(workload: web, healthy: 3)]),
        .cordoned(node: "w-1"),
        .evictionRefused(node: "w-1", pod: pod, uid: "u", reason: "it would break\nshop/web", retryAt: at(5)),
        .evictionAdmitted(node: "w-1", pod: pod, uid: "u"),
        .podGone(node: "w-1", pod: pod, uid: "u"),
        .drained(node: "w-1"),
        .rebooting(node: "w-1", step: 2, bootID: "b"),
        .stepFinished(node: "w-1", step: 0, report: failure),
        .stepFinished(node: "w-1", step: 1, report: PlaybookStepResult(name: "reboot", outcome: .alreadyDone)),
        .verified(node: "w-1"),
        .uncordoned(node: "w-1"),
        .waveFinished(wave: 1),
        .nodeFailed(node: "w-2", phase: .draining, reason: "30 min are over"),
        .stopRequested(by: .person, user: "ops@bastion"),
        .interrupted,
        .halted(reason: "w-2: 30 min are over", code: .other),
        .resumed,
        .finished,
        .sessionStarted(
            by: RunStartOrResumeRecord(
                user: "ops@bastion",
                process: 7,
                release: "0.1.0",
                plan: "abc",
                steps: steps,
                inputs: ["A": "b"]
            )
        ),
        .sessionStarted(by: unattendedSession),
        .nodeStartsPaused(reason: "not yet"),
        .quickStopRequested,
        .aborting(by: "ops@bastion"),
        .undoing(node: "w-1", step: 0),
        .undone(node: "w-1", step: 0, report: PlaybookStepResult(name: "kernel", outcome: .done)),
        .leftCordoned(node: "w-1", reason: "no undo"),
        .aborted,
        .drifted(reason: "w-1 is gone"),
        .skipped(node: "w-1", reason: "is gone", code: .gone),
        .gatePassed(gate: "errors", point: .wave(2)),
        .gateFailed(gate: "errors", point: .start, reason: "2, not below 1"),
        .foundUncordoned(node: "w-1"),
        .podStarted(node: "w-1", pod: pod),
        .probeUnavailable(node: "w-1", reason: "no right"),
        .nodeNotReady(node: "w-1", message: "no status", inMaintenance: false),
        .nodeReadyAgain(node: "w-1"),
        .stepNotice(node: "w-1", step: "kernel", text: "a file waits"),
        .stepRetried(node: "w-1", step: "kernel", failedAttempt: 1, attempts: 3, reason: "exit 1"),
    ]

    private static let task = BetweenWavesTask(
        name: "the \"network\"",
        point: .afterLastNode,
        version: Version("v1.36.2")
    )

    static let taskEvents: [RunEvent] = [
        .taskStarted(task: task),
        .taskStepFinished(task: task, step: 0, report: failure),
        .taskFailed(task: task, reason: "exit 1"),
    ]

    static let effects: [RunEffect] = [
        .validateWave(wave: 1),
        .cordon(node: "w-1"),
        .evict(node: "w-1", pod: pod, uid: "u"),
        .runStep(node: "w-1", step: 0, rebootedFrom: nil),
        .runStep(node: "w-1", step: 0, rebootedFrom: "b"),
        .uncordon(node: "w-1"),
        .undoStep(node: "w-1", step: 0),
        .checkGate(gate: "errors", point: .node("w-1")),
        .record(.cordoned(node: "w-1")),
        .wake(at: at(9)),
        .conclude(.finished),
        .conclude(.halted(reason: "w-2 failed")),
        .runProbePod(node: "w-1"),
    ]

    static let samples: [RunHealthSample] = [
        RunHealthSample(at: at(1), subject: .workload(web), healthy: 3, wanted: 3),
        RunHealthSample(at: at(1), subject: .budget(budget), healthy: 4, wanted: 3, workloads: [database, web]),
        RunHealthSample(at: at(2), subject: .workload(web), healthy: 2, wanted: 3),
        RunHealthSample(at: at(3), subject: .workload(web), healthy: 2, wanted: 3, observed: false),
    ]
}
