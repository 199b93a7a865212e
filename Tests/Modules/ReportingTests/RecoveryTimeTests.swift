import ClusterModel
import Rollout
import Testing

@testable import Reporting

struct RecoveryTimeTests {
    /// The node is back at 20 s, and the run halts at 99 s. Another workload stays unhealthy.
    @Test(arguments: [(22.0, 2.0), (15, 0), (200, 79)])
    func `a recovery ends when the node's workloads are healthy, also in a run that stops`(
        healthyAt: Double,
        seconds: Double
    ) {
        var journal = TestJournal(waves: [["a"]])
        let pod = PodID(namespace: "shop", name: "web-6d4b75cb6d-x7k2p")
        journal.add([
            1: .cordoned(node: "a"), 2: .evictionAdmitted(node: "a", pod: pod, uid: "1"), 5: .drained(node: "a"),
        ])
        journal.add([
            10: .interrupted, 19: .verified(node: "a"), 20: .uncordoned(node: "a"), 99: .halted(reason: "interrupted"),
        ])
        let counts: [(Double, WorkloadID, Int)] = [
            (0, .web, 2), (0, .deployment("api"), 2), (2, .web, 1), (3, .deployment("api"), 1), (healthyAt, .web, 2),
        ]
        var entry = journal.entry
        entry.samples = counts.filter { $0.0 < 99 }.map {
            RunHealthSample(at: TestJournal.at($0), subject: .workload($1), healthy: $2, wanted: 2)
        }
        #expect(RunReportBuilder(entry, now: TestJournal.at(300)).jsonReport.nodes.map(\.recovery) == [seconds])
    }
}
