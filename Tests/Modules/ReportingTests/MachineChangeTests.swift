import ClusterModel
import FoundationEssentials
import PlanModel
import Reporting
import Rollout
import Testing

struct MachineChangeTests {
    static var journal: TestJournal {
        let kernel = MachineChange(.kernel, before: "6.1.47", after: "6.1.50")
        let library = MachineChange(.package, name: "libc6", before: "2.36.8", after: "2.36.9")
        return TestJournal(
            waves: [["w-1", "w-2"]],
            [
                0.2: .admission, 1: .machineCompared(node: "w-2", changes: [kernel, library], hasPassed: true),
                2: .machineCompared(node: "w-1", changes: [kernel], hasPassed: true),
            ]
        )
    }

    @Test func `equal changes are listed once with their nodes`() {
        #expect(
            Self.journal.text().contains("w-1, w-2: kernel: 6.1.47 -> 6.1.50\nw-2: package libc6: 2.36.8 -> 2.36.9\n")
        )
    }

    @Test(arguments: ["6.1.47", "6.1.50", "libc6", "2.36.8", "2.36.9"])
    func `every form of the report has both versions`(text: String) {
        let report = RunReportBuilder(Self.journal.entry, now: TestJournal.at(10)).availabilityReport(in: .gmt)
        #expect(Document(report, language: .ko).html.contains(text))
        #expect(Document(report, language: .en).markdown.contains(text))
        #expect(CSVReportRenderer.render(report).contains(text))
        #expect(CSVReportTable.changes.render(report).contains(text))
    }

    @Test func `a node whose update a person has taken back is not done`() {
        let kernel = MachineChange(.kernel, before: "6.1.47", after: "6.1.47")
        let library = MachineChange(.package, name: "libc6", before: "2.36.8", after: "2.36.9")
        var journal = TestJournal([0.2: .admission, 1: .cordon, 2: .drain, 3: .step("patch")])
        journal.add([4: .machineCompared(node: "w-1", changes: [kernel, library], hasPassed: false)])
        journal.add([5: .nodeFailed(node: "w-1", phase: .verifying, reason: "broken"), 6: .halt, 100: .resumed])
        journal.add([101: .machineCompared(node: "w-1", changes: [kernel], hasPassed: true)])
        journal.add([102: .verification, 103: .uncordon, 104: .waveEnd, 105: .finished])
        #expect(journal.entry.timeline.progress == (0, 1) && journal.report().leftOut.map(\.node) == ["w-1"])
        #expect(journal.text().hasPrefix("Maintenance finished: 0 of 1 nodes done"))
    }

    @Test(arguments: [(5.0, 1), (200, 0)])
    func `a node that lacks its update after a long wait between the steps is not done`(wait: Double, done: Int) {
        var session = RunStartOrResumeRecord(user: "ops", process: 1, release: "1", plan: "", steps: [])
        let json = #"{"otherKinds":{},"usualKind":"","updates":[{"nodes":["w-1"],"packages":[{"name":"a","to":"2"}]}]}"#
        session.changes = try? JSONDecoder().decode(PlannedChanges.self, from: Data(json.utf8))
        let reboot = PlaybookStepResult(name: "reboot", outcome: .alreadyDone)
        let kernel = MachineChange(.kernel, before: "6.1.47", after: "6.1.47")
        var journal = TestJournal([0: .sessionStarted(by: session), 0.2: .admission, 1: .cordon, 2: .drain])
        journal.add([3: .step("patch"), wait: .stepFinished(node: "w-1", step: 1, report: reboot)])
        journal.add([wait + 1: .machineCompared(node: "w-1", changes: [kernel], hasPassed: true)])
        journal.add([wait + 2: .verification, wait + 3: .uncordon, wait + 4: .waveEnd, wait + 5: .finished])
        #expect(journal.entry.timeline.progress == (done, 1))
    }
}
