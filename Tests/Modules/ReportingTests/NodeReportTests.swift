import ClusterModel
import Reporting
import Rollout
import Testing

struct NodeReportTests {
    @Test func `a maintained node has its drain, maintenance and return times, and their sum`() throws {
        var journal = TestJournal([0.5: .admission])
        journal.addMaintenance(from: 1)
        journal.add([60: .waveEnd, 61: .finished])
        let report = journal.report()
        let node = try #require(report.node())
        #expect(node.state == .recovered && node.times == [42, 10, 30, 2])
        #expect(node.steps?.map(\.name) == ["kernel"] && node.steps?.map(\.outcome) == [.done])
        #expect(report.totals.returned == 1 && report.totals.waves == 1 && report.totals.duration == 61)
        #expect(report.nodeMeanTimeOut == 42)
    }

    @Test func `a node's time out of service is the sum of its phases, without recovery`() throws {
        var journal = TestJournal([0: .admission, 1: .cordon, 2: .eviction(of: "a"), 3: .eviction(of: "a"), 11: .drain])
        journal.add([31: .step("patch"), 36: .rebooting(node: "w-1", step: 1, bootID: "b"), 96: .step("boot", 1)])
        journal.add([103: .verification, 105: .uncordon, 125: .waveEnd, 125: .finished])
        let node = try #require(journal.report().node())
        #expect(node.times == [104, 10, 92, 2] && node.steps?.map(\.seconds) == [20, 65])
        #expect(node.reboot == 60 && node.verify == 7 && node.recovery == 20 && node.evictions == 1)
        let parts = AvailabilityReport([journal]).runs.first?.maintenances.first?.spans?.map(\.part)
        #expect(parts == [.drain, .service, .reboot, .verify, .return, .recovery])
    }

    @Test(arguments: [
        (0, NodePhase.pending, [0.0, 0, 0, 0]), (1, .admitted, [0, 0, 0, 0]), (2, .draining, [98, 98, 0, 0]),
        (3, .inMaintenance, [98, 10, 88, 0]), (4, .verifying, [98, 10, 88, 0]), (5, .returning, [98, 10, 30, 58]),
        (6, .returned, [42, 10, 30, 2]),
    ]) func `an unfinished phase counts up to now while the run is running`(
        count: Int,
        state: NodePhase,
        times: [Double]
    ) {
        var journal = TestJournal([0.5: .admission])
        journal.addMaintenance(from: 2)
        journal.events = Array(journal.events.prefix(count))
        let report = journal.report(now: 100)
        #expect(report.node()?.state == state && report.node()?.times == times)
        #expect(report.run.state == .running && report.run.endedAt == nil)
    }

    @Test func `after a halt, only the time out of service keeps counting`() {
        let journal = TestJournal(waves: [["w-1"], ["w-2"]], [0: .admission, 10: .cordon, 20: .failure, 25: .halt])
        let report = journal.report(now: 5000)
        #expect(report.nodes.map(\.state) == [.failed, .pending] && report.node()?.times == [4990, 15, 0, 0])
        #expect(report.totals.failed == 1 && report.totals.duration == 25 && report.run.reason == "late")
    }

    /// A wave ends when it has no work left. That does not mean that all of its nodes were maintained.
    @Test func `skipped, failed and unstarted nodes do not count as maintained when the wave ends`() {
        var journal = TestJournal(waves: [["w-1", "w-2", "w-3", "w-4"]], [0: .admission])
        journal.addMaintenance(from: 1)
        journal.add([50: .skipped(node: "w-2", reason: "cordoned"), 51: .cordoned(node: "w-3")])
        journal.add([
            52: .nodeFailed(node: "w-3", phase: .inMaintenance, reason: "exit 1"), 60: .waveEnd, 61: .finished,
        ])
        let report = journal.report()
        #expect(report.nodes.map(\.state) == [.recovered, .skipped, .failed, .admitted])
        #expect(report.totals.returned == 1 && report.totals.failed == 1)
    }

    @Test func `a node that is resumed after a halt was out of service the whole time`() {
        var journal = TestJournal([0: .admission, 10: .cordon, 20: .failure, 21: .halt, 100: .resumed])
        #expect(journal.report(now: 101).node()?.state == .draining)
        journal.add([110: .cordon, 120: .drain, 150: .verification, 151: .uncordon])
        #expect(journal.report().node()?.times == [141, 110, 30, 1])
    }

    /// The process died right after it had uncordoned the node, and was restarted the next morning.
    @Test func `time after an unrecorded uncordon does not count as out of service`() {
        var journal = TestJournal([0: .admission, 10: .cordon, 20: .drain, 50: .verification, 30_000: .resumed])
        journal.add([30_001: .foundUncordoned(node: "w-1"), 30_001: .uncordon, 30_005: .waveEnd])
        let node = journal.report().node()
        #expect(node?.times == [40, 10, 30, 0] && node?.state == .recovered && node?.recovery == 4)
    }

    @Test func `a node that was uncordoned during a halt and cordoned again was out twice`() {
        var journal = TestJournal([0: .admission, 10: .cordon, 20: .drain, 21: .haltAsAsked, 1000: .resumed])
        journal.add([
            1001: .foundUncordoned(node: "w-1"), 1001: .cordon, 1011: .drain, 1021: .verification, 1022: .uncordon,
        ])
        #expect(journal.report(now: 2000).node()?.times == [31, 20, 10, 1])
    }

    @Test func `a node that is uncordoned before its maintenance waits again, and its times add up`() {
        var journal = TestJournal([0: .admission, 10: .cordon, 15: .uncordon])
        #expect(journal.report().node()?.state == .pending)
        journal.add([100: .admission])
        journal.addMaintenance(from: 101)
        #expect(journal.report().node()?.times == [47, 15, 30, 2] && journal.report().node()?.state == .returned)
    }

    @Test func `an uncordoned failed node stays failed until the run is resumed`() {
        var journal = TestJournal([10: .cordon, 20: .failure, 30: .uncordon])
        #expect(journal.report().node()?.state == .failed)
        journal.add([40: .resumed])
        #expect(journal.report().node()?.state == .pending && journal.report().node()?.outOfService == 20)
    }

    @Test func `a node that a run leaves cordoned is out of service until it is uncordoned`() {
        var journal = TestJournal([
            10: .cordon, 20: .nodeFailed(node: "w-1", phase: .inMaintenance, reason: "x"), 30: .aborted,
        ])
        #expect(journal.report(now: 700).node()?.outOfService == 690)
        journal.add([900: .uncordon])
        #expect(journal.report().node()?.times == [890, 20, 0, 0])
    }

    /// At the eager pace, a node can be done before its wave is.
    @Test func `a node that is done stays so when its wave is admitted again after a pause`() {
        var journal = TestJournal(waves: [["w-1", "w-2"]], [0: .admission])
        journal.addMaintenance(from: 1)
        journal.add([50: .recovered(node: "w-1"), 51: .interrupted, 52: .haltAsAsked, 60: .resumed, 61: .admission])
        #expect(journal.report(now: 62).nodes.map(\.state) == [.recovered, .admitted])
        journal.addMaintenance("w-2", from: 70)
        journal.add([120: .waveEnd, 121: .finished])
        let report = journal.report()
        #expect(report.nodes.map(\.state) == [.recovered, .recovered] && report.totals.returned == 2)
        #expect(report.nodes.map(\.recovery) == [7, 8])
    }

    @Test func `a node in a later hop of an upgrade is admitted again`() {
        var journal = TestJournal(waves: [["w-1"], ["w-1"]], [0: .admission])
        journal.addMaintenance(from: 1)
        journal.add([50: .waveEnd, 51: .waveAdmitted(wave: 2, healthy: [])])
        #expect(journal.report(now: 52).nodes.map(\.state) == [.admitted])
    }

    @Test func `a node that started before a replan recovers with its wave`() {
        var journal = TestJournal(waves: [["w-1", "w-2"], ["w-3"]], [0: .admission, 1: .interrupted, 2: .resumed])
        let rest = ["w-3", "w-2"].map { PlannedWave(rounds: 1, nodes: [$0]) }
        journal.add([3: .replanned(reason: "less room", waves: rest), 4: .admission])
        journal.addMaintenance(from: 10)
        journal.add([60: .waveEnd])
        #expect(journal.report().node()?.state == .recovered && journal.report().node()?.recovery == 8)
    }

    @Test func `a finished node stays finished if a takeover gives its wave a lower number`() {
        let waves = [["w-1", "w-2"], ["w-3"]].map { PlannedWave(rounds: 1, nodes: $0) }
        var journal = TestJournal(
            waves: [["w-2"], ["w-1"], ["w-3"]],
            [0: .replanned(reason: "takeover", waves: waves)]
        )
        journal.add([1: .waveAdmitted(wave: 2, healthy: []), 2: .startedEarly(node: "w-1", healthy: [])])
        journal.addMaintenance(from: 10)
        journal.add([60: .recovered(node: "w-1"), 61: .resumed, 62: .admission, 63: .waveEnd])
        journal.add([64: .waveAdmitted(wave: 2, healthy: [])])
        #expect(journal.report(now: 65).node()?.state == .recovered)
    }

    @Test func `a step that was begun again shows its last outcome and all its attempts`() throws {
        let report = PlaybookStepResult(name: "kernel", outcome: .failed, attempts: 3, failure: "exit 1")
        let failed = RunEvent.stepFinished(node: "w-1", step: 0, report: report)
        let idle = RunEvent.stepFinished(
            node: "w-1",
            step: 1,
            report: PlaybookStepResult(name: "boot", outcome: .alreadyDone)
        )
        let journal = TestJournal([1: failed, 2: .step("kernel"), 3: idle])
        let steps = try #require(journal.report().node()?.steps)
        #expect(steps.map(\.name) == ["kernel", "boot"] && steps.map(\.outcome) == [.done, .alreadyDone])
        #expect(steps.map(\.attempts) == [4, 1])
    }

    @Test func `the mean time out of service ignores nodes that were never cordoned`() {
        var journal = TestJournal(waves: [["w-1", "w-2"], ["w-3"]])
        #expect(journal.report().nodeMeanTimeOut == nil)
        journal.addMaintenance(from: 0)
        journal.add([100: .cordoned(node: "w-2"), 120: .uncordoned(node: "w-2")])
        #expect(journal.report().nodeMeanTimeOut == 31)
    }

    @Test func `nodes are listed in the plan's order with their wave`() {
        let nodes = TestJournal(waves: [["w-9", "w-1"], ["w-5"]]).report().nodes
        #expect(nodes.map(\.node) == ["w-9", "w-1", "w-5"] && nodes.map(\.wave) == [1, 1, 2])
    }
}

extension SingleRunReport.Node {
    /// The seconds out of service, followed by their three parts: drain, maintenance and return.
    fileprivate var times: [Double] { [outOfService, drain, service, self.return] }
}
