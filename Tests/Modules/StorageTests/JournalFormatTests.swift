import ClusterModel
import FoundationEssentials
import PlanModel
import Planning
import TestSupport
import Testing

@testable import Rollout

/// The stored form of every event and effect, with every optional field filled. A new case does not compile without its JSON.
struct JournalFormatTests {
    @Test(arguments: events)
    func `an event with all its fields keeps its form`(event: RunEvent) throws {
        try expect(event, isStoredAs: Self.json(of: event))
    }

    @Test(arguments: effects)
    func `an effect with all its fields keeps its form`(effect: RunEffect) throws {
        try expect(effect, isStoredAs: Self.json(of: effect))
    }

    @Test func `every case of an event and of an effect has a sample`() {
        #expect(Set(Self.events.map(Self.json)).count == CompiledEnum(RunEvent.self).caseCount)
        #expect(Set(Self.effects.map(Self.json)).count == CompiledEnum(RunEffect.self).caseCount)
    }

    private static let (pod, web) = (JournalExamples.pod, JournalExamples.web)
    private static let health = WorkloadHealth(workload: web, healthy: 3, waiting: 1)

    private static let task = BetweenWavesTask(
        name: "etcd-1",
        point: .beforeFirstNode,
        version: Version("v1.36.2"),
        fromVersion: Version("v1.35.6"),
        machine: NonNodeControlPlaneMachine(name: "etcd-1", address: "10.0.0.5", role: .etcd)
    )
    private static let taskJSON =
        #""task":{"fromVersion":"v1.35.6","machine":{"address":"10.0.0.5","name":"etcd-1","role":"etcd"},"#
        + #""name":"etcd-1","point":"beforeFirstNode","version":"v1.36.2"}"#

    private static var report: PlaybookStepResult {
        var report = PlaybookStepResult(name: "kernel", outcome: .failed, attempts: 3, output: "out", failure: "exit 1")
        (report.isUndone, report.bootID, report.machineID, report.logFile) = (true, "b", "m", "l")
        return report
    }

    private static var session: RunStartOrResumeRecord {
        let steps = [PlaybookStepsForNodeGroup(nodes: ["w-1"], steps: ["kernel"])]
        var session = RunStartOrResumeRecord(
            user: "ops",
            process: 7,
            release: "0.1.0",
            plan: "abc",
            steps: steps,
            inputs: ["A": "b"],
            files: ["f": "def"]
        )
        session.conditions = RunStartSettings(
            windows: ["daily"],
            followsSettings: true,
            maintenance: "os-patch",
            order: 3
        )
        session.lockFolders = ["/locks"]
        return session
    }

    private static let events: [RunEvent] = [
        .waveAdmitted(wave: 2, healthy: [health]),
        .replanned(reason: "why", waves: [PlannedWave(rounds: 2, nodes: ["w-1"], version: "v1.36.2", isCanary: true)]),
        .startedEarly(node: "w-1", healthy: [health]),
        .prepared(node: "w-1", steps: [report]),
        .readinessRecorded(
            node: "w-1",
            readiness: NodeReadiness(agents: [web], staticPods: [pod], devices: ["gpu": 2], drivers: ["csi"])
        ),
        .ownerHealthRecorded(health: RecordedOwnerHealth()),
        .cordoned(node: "w-1"),
        .evictionAdmitted(node: "w-1", pod: pod, uid: "u"),
        .deletionAdmitted(node: "w-1", pod: pod, uid: "u", waiver: "w"),
        .evictionRefused(node: "w-1", pod: pod, uid: "u", reason: "why", retryAt: Instant(milliseconds: 5000)),
        .podGone(node: "w-1", pod: pod, uid: "u"),
        .drained(node: "w-1"),
        .rebooting(node: "w-1", step: 1, bootID: "b"),
        .stepFinished(node: "w-1", step: 1, report: report),
        .podStarted(node: "w-1", pod: pod),
        .probeUnavailable(node: "w-1", reason: "why"),
        .baselineRecorded(baseline: RunBaseline()),
        .baselineExtended(by: PodBaseline.Extension(healthyOwners: [7], recoveredPods: [])),
        .checkSkipped(check: .realPod, reason: "why", node: "w-1"),
        .failureExcused(reason: "why"),
        .apiLost(node: "w-1"),
        .podRestarted(node: "w-1", pod: pod, uid: "u", count: 2),
        .nodeRestored(node: "w-1", facts: FinishedNodeFacts()),
        .undoRequested(node: "w-1", by: "ops"),
        .firstNodeTested(node: "w-1", pod: nil),
        .nodeBaselineRecorded(node: "w-1", baseline: nodeBaseline),
        .machineRecorded(node: "w-1"),
        .machineReset(node: "w-1", rebootedFrom: "b"),
        .methodChosen(node: "w-1", method: .inPlace, reason: "why"),
        .inPlaceProofAdvanced(node: "w-1", step: .failed(reason: "why")),
        .aheadAdvanced(node: "w-1", step: .installed),
        .kexecAdvanced(node: "w-1", step: .gaveUp(reason: "why")),
        .nodeCommandsBegan(node: "w-1", hasAfterReturn: true),
        .beforeDrainFinished(node: "w-1", report: PlaybookStepResult(name: "c", outcome: .done)),
        .afterReturnFinished(node: "w-1", report: PlaybookStepResult(name: "c", outcome: .done), isCordoned: false),
        .findingWaived(node: "w-1", code: "lost", waiver: "why"),
        .machineCompared(
            node: "w-1",
            changes: [MachineChange(.package, name: "a", before: "1", after: "2")],
            hasPassed: true
        ),
        .podFailed(node: "w-1", pod: pod, workloads: []),
        .nodeSuspected(node: "w-1", reason: "why"),
        .nodeCleared(node: "w-1", reason: "why"),
        .stepNotice(node: "w-1", step: "kernel", text: "note"),
        .stepRetried(node: "w-1", step: "kernel", failedAttempt: 1, attempts: 3, reason: "why"),
        .verified(node: "w-1"),
        .uncordoned(node: "w-1"),
        .foundUncordoned(node: "w-1"),
        .recovered(node: "w-1"),
        .retired(node: "w-1"),
        .metadataCopied(node: "w-1", replacementNode: "w-9", added: ["a=b"]),
        .deleted(node: "w-1"),
        .declaredPoweredOff(node: "w-1", evidence: "fenced"),
        .etcdMemberRemoved(node: "w-1", member: "8e9e"),
        .evacuated(node: "w-1"),
        .waveFinished(wave: 2),
        .steering(nodes: ["w-1"]),
        .steered(nodes: ["w-1"], failure: "denied"),
        .nodeFailed(node: "w-1", phase: .inMaintenance, reason: "why"),
        .nodeNotReady(node: "w-1", message: "no status", inMaintenance: true),
        .nodeReadyAgain(node: "w-1"),
        .skipRequested(node: "w-1", by: "ops", isPermanent: true),
        .interrupted,
        .stopRequested(by: .person, user: "ops"),
        .halted(reason: "why", code: .lastWave),
        .resumed,
        .finished,
        .sessionStarted(by: session),
        .nodeStartsPaused(reason: "why"),
        .quickStopRequested,
        .aborting(by: "ops"),
        .undoing(node: "w-1", step: 1),
        .undone(node: "w-1", step: 1, report: report),
        .leftCordoned(node: "w-1", reason: "why"),
        .aborted,
        .gatePassed(gate: "errors", point: .end),
        .gateFailed(gate: "errors", point: .wave(2), reason: "why"),
        .drifted(reason: "why"),
        .skipped(node: "w-1", reason: "why", code: .atVersion),
        .relocating(
            PodMoveForRebalancing(pod: pod, uid: "u", node: "w-1", workload: web, healthy: 3, onNode: 2),
            NodeUtilizationRange(highest: 90, lowest: 10)
        ),
        .relocated(pod: pod, hasLeft: true),
        .rebalanced(
            RebalanceSummary(
                pods: 4,
                before: NodeUtilizationRange(highest: 90, lowest: 10),
                after: NodeUtilizationRange(highest: 60, lowest: 40)
            )
        ),
        .taskStarted(task: task),
        .taskRebooting(task: task, bootID: "b"),
        .taskStepFinished(task: task, step: 1, report: report),
        .taskFinished(task: task),
        .taskFailed(task: task, reason: "why"),
        .taskSkipped(task: task, reason: "why"),
    ]

    private static func json(of event: RunEvent) -> String {
        switch event {
        case .waveAdmitted:
            #"{"waveAdmitted":{"healthy":[{"healthy":3,"waiting":1,"workload":"Deployment shop/web"}],"#
                + #""wave":2}}"#
        case .replanned:
            #"{"replanned":{"reason":"why","waves":[{"isCanary":true,"nodes":["w-1"],"rounds":2,"#
                + #""version":"v1.36.2"}]}}"#
        case .startedEarly:
            #"{"joined":{"healthy":[{"healthy":3,"waiting":1,"workload":"Deployment shop/web"}],"node":"w-1"}}"#
        case .prepared:
            #"{"prepared":{"node":"w-1","steps":[{"attempts":3,"bootID":"b","failure":"exit 1","#
                + #""isUndone":true,"logFile":"l","machineID":"m","name":"kernel","outcome":"failed","output":"out"}]}}"#
        case .readinessRecorded:
            #"{"measured":{"fitness":{"agents":["Deployment shop/web"],"devices":{"gpu":2},"drivers":["csi"],"#
                + #""staticPods":["shop/web-0"]},"node":"w-1"}}"#
        case .ownerHealthRecorded: #"{"ownerHealthRecorded":{"health":{"owners":[],"values":{}}}}"#
        case .cordoned: #"{"cordoned":{"node":"w-1"}}"#
        case .evictionAdmitted: #"{"evictionAdmitted":{"node":"w-1","pod":"shop/web-0","uid":"u"}}"#
        case .deletionAdmitted: #"{"deletionAdmitted":{"node":"w-1","pod":"shop/web-0","uid":"u","waiver":"w"}}"#
        case .evictionRefused:
            #"{"evictionRefused":{"node":"w-1","pod":"shop/web-0","reason":"why","retryAt":5000,"uid":"u"}}"#
        case .podGone: #"{"podGone":{"node":"w-1","pod":"shop/web-0","uid":"u"}}"#
        case .drained: #"{"drained":{"node":"w-1"}}"#
        case .rebooting: #"{"rebooting":{"bootID":"b","node":"w-1","step":1}}"#
        case .stepFinished:
            #"{"stepFinished":{"node":"w-1","report":{"attempts":3,"bootID":"b","failure":"exit 1","#
                + #""isUndone":true,"logFile":"l","machineID":"m","name":"kernel","outcome":"failed","output":"out"},"step":1}}"#
        case .podStarted: #"{"podStarted":{"node":"w-1","pod":"shop/web-0"}}"#
        case .baselineRecorded:
            #"{"baselineRecorded":{"baseline":{"exceptions":{},"sources":[],"#
                + #""usual":{"ports":[],"reachesAPI":false},"workloads":[]}}}"#
        case .checkSkipped: #"{"checkSkipped":{"check":"realPod","node":"w-1","reason":"why"}}"#
        case .baselineExtended: #"{"baselineExtended":{"by":{"healthyOwners":[7],"recoveredPods":[]}}}"#
        case .apiLost: #"{"apiLost":{"node":"w-1"}}"#
        case .failureExcused: #"{"failureExcused":{"reason":"why"}}"#
        case .podRestarted: #"{"podRestarted":{"count":2,"node":"w-1","pod":"shop/web-0","uid":"u"}}"#
        case .nodeRestored:
            #"{"nodeRestored":{"facts":{"changedSteps":[],"hasFailed":false,"isTested":false},"node":"w-1"}}"#
        case .undoRequested: #"{"undoRequested":{"by":"ops","node":"w-1"}}"#
        case .nodeBaselineRecorded:
            #"{"nodeBaselineRecorded":{"baseline":{"offer":{},"paths":[{"acceptsRefusal":false,"destination":{"api":{}},"#
                + #""sources":[{"probePod":{}}],"test":{"host":"h","kind":"tcp","port":443},"worksElsewhere":false}]},"node":"w-1"}}"#
        case .machineRecorded: #"{"machineRecorded":{"node":"w-1"}}"#
        case .methodChosen: #"{"methodChosen":{"method":"inPlace","node":"w-1","reason":"why"}}"#
        case .inPlaceProofAdvanced: #"{"inPlaceProofAdvanced":{"node":"w-1","step":{"failed":{"reason":"why"}}}}"#
        case .aheadAdvanced: #"{"aheadAdvanced":{"node":"w-1","step":{"installed":{}}}}"#
        case .kexecAdvanced: #"{"kexecAdvanced":{"node":"w-1","step":{"gaveUp":{"reason":"why"}}}}"#
        case .machineReset: #"{"machineReset":{"node":"w-1","rebootedFrom":"b"}}"#
        case .nodeCommandsBegan: #"{"nodeCommandsBegan":{"hasAfterReturn":true,"node":"w-1"}}"#
        case .beforeDrainFinished:
            #"{"beforeDrainFinished":{"node":"w-1","report":{"attempts":1,"name":"c","outcome":"done","output":""}}}"#
        case .afterReturnFinished:
            #"{"afterReturnFinished":{"isCordoned":false,"node":"w-1","#
                + #""report":{"attempts":1,"name":"c","outcome":"done","output":""}}}"#
        case .findingWaived: #"{"findingWaived":{"code":"lost","node":"w-1","waiver":"why"}}"#
        case .machineCompared:
            #"{"machineCompared":{"changes":[{"after":"2","before":"1","kind":"package","name":"a"}],"#
                + #""hasPassed":true,"node":"w-1"}}"#
        case .firstNodeTested: #"{"firstNodeTested":{"node":"w-1"}}"#
        case .podFailed: #"{"podFailed":{"node":"w-1","pod":"shop/web-0","workloads":[]}}"#
        case .nodeSuspected: #"{"nodeSuspected":{"node":"w-1","reason":"why"}}"#
        case .nodeCleared: #"{"nodeCleared":{"node":"w-1","reason":"why"}}"#
        case .probeUnavailable: #"{"probeUnavailable":{"node":"w-1","reason":"why"}}"#
        case .stepNotice: #"{"stepNotice":{"node":"w-1","step":"kernel","text":"note"}}"#
        case .stepRetried:
            #"{"stepRetried":{"attempts":3,"failedAttempt":1,"node":"w-1","reason":"why","step":"kernel"}}"#
        case .verified: #"{"verified":{"node":"w-1"}}"#
        case .uncordoned: #"{"uncordoned":{"node":"w-1"}}"#
        case .foundUncordoned: #"{"foundOpen":{"node":"w-1"}}"#
        case .recovered: #"{"recovered":{"node":"w-1"}}"#
        case .retired: #"{"retired":{"node":"w-1"}}"#
        case .metadataCopied: #"{"inherited":{"gained":["a=b"],"heir":"w-9","node":"w-1"}}"#
        case .deleted: #"{"deleted":{"node":"w-1"}}"#
        case .declaredPoweredOff: #"{"declaredOff":{"node":"w-1","proof":"fenced"}}"#
        case .etcdMemberRemoved: #"{"memberRemoved":{"member":"8e9e","node":"w-1"}}"#
        case .evacuated: #"{"evacuated":{"node":"w-1"}}"#
        case .waveFinished: #"{"waveFinished":{"wave":2}}"#
        case .steering: #"{"steering":{"nodes":["w-1"]}}"#
        case .steered: #"{"steered":{"nodes":["w-1"],"trouble":"denied"}}"#
        case .nodeFailed: #"{"nodeFailed":{"node":"w-1","phase":"servicing","reason":"why"}}"#
        case .nodeNotReady: #"{"nodeNotReady":{"inMaintenance":true,"message":"no status","node":"w-1"}}"#
        case .nodeReadyAgain: #"{"nodeReadyAgain":{"node":"w-1"}}"#
        case .skipRequested: #"{"skipWanted":{"by":"ops","isPermanent":true,"node":"w-1"}}"#
        case .interrupted: #"{"interrupted":{}}"#
        case .stopRequested: #"{"stopRequested":{"by":"person","who":"ops"}}"#
        case .halted: #"{"halted":{"code":"lastWave","reason":"why"}}"#
        case .resumed: #"{"resumed":{}}"#
        case .finished: #"{"finished":{}}"#
        case .sessionStarted:
            #"{"takenUp":{"by":{"files":{"f":"def"},"inputs":{"A":"b"},"lockFolders":["/locks"],"plan":"abc","process":7,"#
                + #""release":"0.1.0","steps":[{"nodes":["w-1"],"steps":["kernel"]}],"#
                + #""terms":{"followsSettings":true,"maintenance":"os-patch","order":3,"windows":["daily"]},"#
                + #""who":"ops"}}}"#
        case .nodeStartsPaused: #"{"held":{"reason":"why"}}"#
        case .quickStopRequested: #"{"hurried":{}}"#
        case .aborting: #"{"aborting":{"by":"ops"}}"#
        case .undoing: #"{"undoing":{"node":"w-1","step":1}}"#
        case .undone:
            #"{"undone":{"node":"w-1","report":{"attempts":3,"bootID":"b","failure":"exit 1","isUndone":true,"#
                + #""logFile":"l","machineID":"m","name":"kernel","outcome":"failed","output":"out"},"step":1}}"#
        case .leftCordoned: #"{"left":{"node":"w-1","reason":"why"}}"#
        case .aborted: #"{"aborted":{}}"#
        case .gatePassed: #"{"gateOpened":{"gate":"errors","place":{"end":{}}}}"#
        case .gateFailed: #"{"gateClosed":{"gate":"errors","place":{"wave":{"_0":2}},"reason":"why"}}"#
        case .drifted: #"{"drifted":{"reason":"why"}}"#
        case .skipped: #"{"skipped":{"code":"atVersion","node":"w-1","reason":"why"}}"#
        case .relocating:
            #"{"relocating":{"_0":{"healthy":3,"node":"w-1","onNode":2,"pod":"shop/web-0","uid":"u","#
                + #""workload":"Deployment shop/web"},"_1":{"least":10,"most":90}}}"#
        case .relocated: #"{"relocated":{"hasLeft":true,"pod":"shop/web-0"}}"#
        case .rebalanced:
            #"{"rebalanced":{"_0":{"after":{"least":40,"most":60},"before":{"least":10,"most":90},"pods":4}}}"#
        case .taskStarted: #"{"taskStarted":{\#(taskJSON)}}"#
        case .taskRebooting: #"{"taskRebooting":{"bootID":"b",\#(taskJSON)}}"#
        case .taskStepFinished:
            #"{"taskStepFinished":{"report":{"attempts":3,"bootID":"b","failure":"exit 1","isUndone":true,"#
                + #""logFile":"l","machineID":"m","name":"kernel","outcome":"failed","output":"out"},"step":1,\#(taskJSON)}}"#
        case .taskFinished: #"{"taskFinished":{\#(taskJSON)}}"#
        case .taskFailed: #"{"taskFailed":{"reason":"why",\#(taskJSON)}}"#
        case .taskSkipped: #"{"taskSkipped":{"reason":"why",\#(taskJSON)}}"#
        }
    }

    private static let effects: [RunEffect] = [
        .validateWave(wave: 2),
        .validateEarlyStart(nodes: ["w-1"], wave: 2),
        .checkGate(gate: "errors", point: .node("w-1")),
        .prepare(node: "w-1"),
        .cordon(node: "w-1"),
        .evict(node: "w-1", pod: pod, uid: "u"),
        .delete(node: "w-1", pod: pod, uid: "u", waiver: "w"),
        .runStep(node: "w-1", step: 1, rebootedFrom: "b"),
        .undoStep(node: "w-1", step: 1),
        .runProbePod(node: "w-1"),
        .recordBaseline,
        .retestNode(node: "w-1"),
        .deleteProbePod(node: "w-1", pod: pod),
        .reachPods(node: "w-1", pods: []),
        .observeServices,
        .measureNode(node: "w-1"),
        .inspectFileUsers(node: "w-1"),
        .startWitness(node: "w-1"),
        .endWitness(node: "w-1"),
        .installAhead(node: "w-1"),
        .changeDefaultKernel(node: "w-1"),
        .tryConnections(node: "w-1"),
        .recheckPermission(name: "w-1"),
        .runBeforeDrain(node: "w-1"),
        .runAfterReturn(node: "w-1"),
        .compareMachine(node: "w-1"),
        .uncordon(node: "w-1"),
        .copyNodeMetadata(node: "w-1", replacementNode: "w-9"),
        .evacuate(node: "w-1"),
        .deleteNode(node: "w-1"),
        .steer(nodes: ["w-1"], taint: ["w-2"], untaint: ["w-3"]),
        .rebalance(mayMove: true),
        .runTask(task: task),
        .awaitScript(task: task),
        .record(.resumed),
        .inquire(before: .finished),
        .wake(at: Instant(milliseconds: 5000)),
        .conclude(.aborted),
    ]

    private static var nodeBaseline: NodeBaseline {
        var baseline = NodeBaseline()
        baseline.paths = [NetworkPath(from: [.probePod], to: .api, ConnectionTest(.tcp, "h", port: 443))]
        return baseline
    }

    private static func json(of effect: RunEffect) -> String {
        switch effect {
        case .validateWave: #"{"prove":{"wave":2}}"#
        case .validateEarlyStart: #"{"invite":{"nodes":["w-1"],"wave":2}}"#
        case .checkGate: #"{"knock":{"gate":"errors","place":{"node":{"_0":"w-1"}}}}"#
        case .prepare: #"{"prepare":{"node":"w-1"}}"#
        case .cordon: #"{"cordon":{"node":"w-1"}}"#
        case .evict: #"{"evict":{"node":"w-1","pod":"shop/web-0","uid":"u"}}"#
        case .delete: #"{"delete":{"node":"w-1","pod":"shop/web-0","uid":"u","waiver":"w"}}"#
        case .runStep: #"{"perform":{"node":"w-1","rebootedFrom":"b","step":1}}"#
        case .undoStep: #"{"undo":{"node":"w-1","step":1}}"#
        case .recordBaseline: #"{"recordBaseline":{}}"#
        case .compareMachine: #"{"compareMachine":{"node":"w-1"}}"#
        case .deleteProbePod: #"{"deleteProbePod":{"node":"w-1","pod":"shop/web-0"}}"#
        case .reachPods: #"{"reachPods":{"node":"w-1","pods":[]}}"#
        case .tryConnections: #"{"tryConnections":{"node":"w-1"}}"#
        case .inspectFileUsers: #"{"inspectFileUsers":{"node":"w-1"}}"#
        case .startWitness: #"{"startWitness":{"node":"w-1"}}"#
        case .endWitness: #"{"endWitness":{"node":"w-1"}}"#
        case .installAhead: #"{"installAhead":{"node":"w-1"}}"#
        case .changeDefaultKernel: #"{"changeDefaultKernel":{"node":"w-1"}}"#
        case .measureNode: #"{"measureNode":{"node":"w-1"}}"#
        case .recheckPermission: #"{"recheckPermission":{"name":"w-1"}}"#
        case .runBeforeDrain: #"{"runBeforeDrain":{"node":"w-1"}}"#
        case .runAfterReturn: #"{"runAfterReturn":{"node":"w-1"}}"#
        case .observeServices: #"{"observeServices":{}}"#
        case .retestNode: #"{"retestNode":{"node":"w-1"}}"#
        case .runProbePod: #"{"probe":{"node":"w-1"}}"#
        case .uncordon: #"{"uncordon":{"node":"w-1"}}"#
        case .copyNodeMetadata: #"{"inherit":{"heir":"w-9","node":"w-1"}}"#
        case .evacuate: #"{"evacuate":{"node":"w-1"}}"#
        case .deleteNode: #"{"deleteNode":{"node":"w-1"}}"#
        case .steer: #"{"steer":{"mark":["w-2"],"nodes":["w-1"],"unmark":["w-3"]}}"#
        case .rebalance: #"{"rebalance":{"mayMove":true}}"#
        case .runTask: #"{"runTask":{\#(taskJSON)}}"#
        case .awaitScript: #"{"awaitScript":{\#(taskJSON)}}"#
        case .record: #"{"record":{"_0":{"resumed":{}}}}"#
        case .inquire: #"{"inquire":{"before":{"finished":{}}}}"#
        case .wake: #"{"wake":{"at":5000}}"#
        case .conclude: #"{"conclude":{"_0":{"aborted":{}}}}"#
        }
    }
}
