import ClusterModel
import Reporting
import Rollout
import Testing

struct NotReadyReportTests {
    @Test func `a node that turned NotReady is in the report, and is the cause of the outage of that moment`() throws {
        var journal = TestJournal([
            0: .admission, 20: .nodeNotReady(node: "w-9", message: "no status", inMaintenance: false),
        ])
        journal.add([31: .nodeReadyAgain(node: "w-9"), 100: .finished])
        journal.workload(.web, of: 2, [0: 2, 21: 0, 33: 2])
        let period = try #require(journal.report().nodesNotReady.first)
        #expect(period.node == "w-9" && period.seconds == 11 && period.message == "no status" && period.to != nil)
        #expect(journal.text().contains("nodes NotReady outside maintenance: w-9 (11 s)"))
        #expect(journal.text(width: 200).contains("Node down: w-9"))
    }

    @Test func `a node that is still NotReady counts up to the end of the run`() {
        let journal = TestJournal([20: .nodeNotReady(node: "w-1", message: nil, inMaintenance: true), 50: .halt])
        #expect(journal.report().nodesNotReady.map(\.seconds) == [30])
        #expect(journal.text().contains("nodes NotReady during maintenance: w-1 (\u{2265} 30 s)"))
    }

    @Test func `a node on which no pod has started is named until one has`() {
        var journal = TestJournal([
            0: .admission, 1: .cordon, 2: .drain, 3: .probeUnavailable(node: "w-1", reason: nil),
        ])
        journal.add([4: .verification, 5: .uncordon])
        #expect(journal.report().nodesUnproven == ["w-1"])
        #expect(
            journal.text().replacing("\n", with: " ").contains(
                "could not confirm that these nodes can run pods, because no pod has started on them since maintenance: w-1"
            )
        )
        journal.add([6: .podStarted(node: "w-1", pod: nil)])
        #expect(journal.report().nodesUnproven.isEmpty)
    }

    @Test func `a node that was drained and has got no step counts as not begun`() {
        let journal = TestJournal([0: .admission, 1: .cordon, 2: .drain, 3: .uncordon, 4: .halt])
        #expect(journal.text().contains("1 node not started"))
    }

    @Test func `the time of checks that fail counts as verify`() {
        var journal = TestJournal([0: .admission, 1: .cordon, 2: .drain, 10: .step("kernel", on: "w-1")])
        journal.add([58: .nodeFailed(node: "w-1", phase: .verifying, reason: "no pod"), 59: .halt])
        #expect(journal.report().node()?.verify == 49)
        #expect(journal.report().node()?.service == 57)
    }

    @Test func `a node that is cordoned again after its failure counts as failed`() {
        var journal = TestJournal([0: .admission])
        journal.addMaintenance(from: 1)
        journal.add([90: .nodeFailed(node: "w-1", phase: .verifying, reason: "no pod"), 91: .cordon, 92: .halt])
        #expect(journal.report().node()?.state == .failed && journal.report().totals.returned == 0)
    }
}
