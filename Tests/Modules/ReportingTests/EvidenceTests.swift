import Availability
import ClusterModel
import Foundation
import PlanModel
import Rollout
import TestSupport
import Testing

@testable import Reporting

struct EvidenceTests {
    private static let ticket = RunApproval(tickets: ["CHG-2041"], approvers: ["Kim Minji"])
    private static let order = RunApproval(
        approvers: ["lee@vendor.example", "park@vendor.example"],
        order: 7,
        note: "CHG-2050"
    )
    private static let patch = [
        MachineChange(.kernel, before: "6.1.0-27-amd64", after: "6.1.0-28-amd64"),
        MachineChange(.system, before: "Debian GNU/Linux 12", after: "Debian GNU/Linux 12"),
        MachineChange(.package, name: "libssl3", before: "3.0.14-1~deb12u2", after: "3.0.15-1~deb12u1"),
    ]

    private static func session(_ user: String, _ approvals: [RunApproval]) -> RunEvent {
        var session = RunStartOrResumeRecord(user: user, process: 1, release: "1", plan: "3fa9", steps: [])
        session.approvals = approvals
        return .sessionStarted(by: session)
    }

    private static func maintenance(of node: String) -> [RunEvent] {
        [
            .cordoned(node: node), .machineRecorded(node: node), .drained(node: node),
            .machineCompared(node: node, changes: patch, hasPassed: true), .verified(node: node),
            .uncordoned(node: node),
        ]
    }

    /// One event a minute.
    private static func report(
        _ events: [RunEvent],
        waves: [String],
        minutes: Range<Double> = 0..<60
    ) -> AvailabilityReport {
        var journal = TestJournal(waves: waves.map { [$0] })
        for index in waves.indices where Set(waves).count < waves.count {
            journal.plan.waves[index].version = Version(major: 1, minor: 35 + index, patch: 0)
        }
        for (minute, event) in events.enumerated() { journal.add([Double(60 * minute): event]) }
        let history = AvailabilityHistory(cluster: "seoul-prod", runs: [journal.entry], now: TestJournal.at(3600))
        let time = TimeRange(from: TestJournal.at(60 * minutes.lowerBound), to: TestJournal.at(60 * minutes.upperBound))
        let period = ReportPeriod(time, name: "night", zone: .gmt)
        var report = history.report(on: period)
        report.evidence = history.evidence(in: period, about: .everything)
        return report
    }

    private static func night(minutes: Range<Double> = 0..<60) -> AvailabilityReport {
        let failure = PlaybookStepResult(name: "patch", outcome: .failed, failure: "exit status \(100)").failureMessage
        var events = [session("ops@desk", [ticket])] + maintenance(of: "worker-1")
        events += [.halted(reason: "interrupted"), session("evenkeel@site", [ticket, order]), .resumed]
        events +=
            maintenance(of: "worker-2") + [
                .skipped(node: "worker-3", because: .notNeeded), .cordoned(node: "worker-4"),
            ]
        events += [.nodeFailed(node: "worker-4", phase: .inMaintenance, reason: failure), .halted(reason: failure)]
        return report(events, waves: (1...5).map { "worker-\($0)" }, minutes: minutes)
    }

    @Test func `each node has its own user, the approvals of its time, and its result`() throws {
        let evidence = try #require(Self.night().evidence)
        #expect(evidence.map(\.result) == [.done, .done, .notNeeded, .failed, .notStarted])
        #expect(evidence.prefix(2).map(\.users) == [["ops@desk"], ["evenkeel@site"]])
        #expect(evidence.prefix(2).map(\.approvals) == [[Self.ticket], [Self.ticket, Self.order]])
        #expect(evidence.map(\.changes) == [Self.patch, Self.patch, nil, nil, nil])
        #expect([evidence[0].from, evidence[0].to] == [60, 360].map { "\(TestJournal.at($0))" })
    }

    private static let sameKernel = MachineChange(.kernel, before: "1", after: "1")
    private static let newTool = MachineChange(.package, name: "tool", before: "1", after: "2")

    @Test(
        arguments: [
            ([sameKernel], ["package tool: 1 -> 2", "kernel: 1, as before", "package tool: 2 -> 1"]),
            ([MachineChange(.kernel, before: "1", after: "2"), newTool], ["kernel: 1 -> 2", "package tool: 1 -> 2"]),
            ([], ["kernel: 1, as before", "package tool: 1 -> 2"]),
        ] as [([MachineChange], [String])]
    )
    func `a change shows both ways only if a later comparison has read that it is gone`(
        later: [MachineChange],
        expected: [String]
    ) {
        let events: [RunEvent] = [
            .machineRecorded(node: "a"),
            .machineCompared(node: "a", changes: [Self.sameKernel, Self.newTool], hasPassed: false),
            .nodeFailed(node: "a", phase: .inMaintenance, reason: "x"),
            .machineCompared(node: "a", changes: later, hasPassed: true),
        ]
        #expect(Self.report(events, waves: ["a"]).evidence?.first?.changes?.map(\.text) == expected)
    }

    @Test func `a node that is done keeps its failure and its waiver`() {
        let events: [RunEvent] = [
            .nodeFailed(node: "a", phase: .inMaintenance, reason: "a panic"), .resumed,
            .findingWaived(node: "a", code: "lost/mount/data", waiver: "retired"),
        ]
        let entry = Self.report(events + Self.maintenance(of: "a"), waves: ["a"]).evidence?.first
        #expect(entry?.result == .done)
        #expect(entry?.incidents?.map(\.description) == ["failed earlier: a panic", "waived lost/mount/data: retired"])
    }

    private static let failedPatch: [RunEvent] = [
        .cordoned(node: "a"), .drained(node: "a"), .step("patch", on: "a"),
        .nodeFailed(node: "a", phase: .verifying, reason: "no DNS"),
    ]

    private static func undo(_ outcome: PlaybookStepResult.Outcome) -> RunEvent {
        .undone(node: "a", step: 0, report: PlaybookStepResult(name: "undo of patch", outcome: outcome))
    }

    @Test func `the evidence and the customer's page name a failed node whose patch was undone`() {
        var report = Self.report(Self.failedPatch + [Self.undo(.done), .uncordoned(node: "a"), .aborted], waves: ["a"])
        #expect(report.evidence?.first?.result == .failed)
        #expect(report.evidence?.first?.incidents?.map(\.description) == ["changes were undone"])
        report.evidence = nil
        let page = Document(report, language: .en, hasAppendix: false).markdown
        #expect(page.contains("failed on a") && page.contains("rolled back on a"))
    }

    @Test(
        arguments: [
            [undo(.done)], [undo(.failed), .uncordoned(node: "a")],
            [undo(.done), .undoing(node: "a", step: 0), .uncordoned(node: "a")],
            [undo(.done), .foundUncordoned(node: "a"), .uncordoned(node: "a")],
            [undo(.done), .uncordoned(node: "a"), .resumed] + failedPatch,
        ] as [[RunEvent]]
    )
    func `a node counts as undone only if the run has returned it to service after a whole undo`(events: [RunEvent]) {
        #expect(Self.report(Self.failedPatch + events, waves: ["a"]).runs.map(\.nodesUndone) == [nil])
    }

    @Test(
        arguments: [
            ([], MaintenanceMethod.inPlace),
            ([.nodeFailed(node: "a", phase: .verifying, reason: "x"), .uncordoned(node: "a")], .inPlace),
            ([.methodChosen(node: "a", method: .drain, reason: "x"), .drained(node: "a"), stepOfA], .drain),
        ] as [([RunEvent], MaintenanceMethod)]
    )
    func `the method of a node is that of its last step`(later: [RunEvent], method: MaintenanceMethod) {
        let start: [RunEvent] = [
            .cordoned(node: "a"), .methodChosen(node: "a", method: .inPlace, reason: "x"), Self.stepOfA,
        ]
        #expect(Self.report(start + later, waves: ["a"]).evidence?.map(\.method) == [method])
    }

    private static let stepOfA = RunEvent.stepFinished(
        node: "a",
        step: 0,
        report: PlaybookStepResult(name: "patch", outcome: .done)
    )

    @Test func `a period has only the work that falls into it`() {
        #expect(Self.night(minutes: 8..<12).evidence?.map(\.node) == ["worker-2"])
    }

    @Test(
        arguments: [
            (maintenance(of: "a"), ["a", "a"], NodeEvidence.Result.unfinished),
            (maintenance(of: "a") + [.waveEnd] + maintenance(of: "a"), ["a", "a"], .done),
            ([.cordoned(node: "a"), .aborting(by: "kim"), .uncordoned(node: "a"), .aborted], ["a"], .unfinished),
            (
                maintenance(of: "a") + [.nodeFailed(node: "a", phase: .verifying, reason: "x"), .cordoned(node: "a")],
                ["a"], .failed
            ),
            ([.nodeFailed(node: "a", phase: .draining, reason: "x"), .resumed] + maintenance(of: "a"), ["a"], .done),
        ] as [([RunEvent], [String], NodeEvidence.Result)]
    )
    func `a node is done only after its last version and its checks`(
        events: [RunEvent],
        waves: [String],
        result: NodeEvidence.Result
    ) {
        #expect(Self.report(events, waves: waves).evidence?.map(\.result) == [result])
    }

    @Test func `the pages and the CSV are as recorded`() throws {
        let report = Self.night()
        for language in ReportLanguage.allCases {
            try GoldenFile.expect(Document(report, language: language).html, is: "evidence.\(language).html")
        }
        try GoldenFile.expect(CSVReportTable.evidence.render(report), is: "evidence.csv")
        try GoldenFile.expect(Document(report, forTerminalOf: 80).text(width: 80, color: false), is: "evidence.txt")
    }
}
