import Availability
import ClusterModel
import PlanModel
import Reporting
import Rollout
import Testing

/// A node is out of service from its cordon until its uncordon, whether or not Evenkeel did either.
struct OutOfServiceTimeTests {
    private let aborted = TestJournal([
        1: .cordon, 5: .nodeFailed(node: "w-1", phase: .inMaintenance, reason: "1"), 6: .aborted,
    ])

    /// - Parameter open: When a watcher saw the node as schedulable. Nil if there was no watcher.
    private func node(after journals: [TestJournal], open: HealthTimeline? = nil) -> AvailabilityReport.Node? {
        var watch = RecordedClusterHealth()
        if let open { (watch.observedPeriods, watch.schedulable) = ([.day], ["w-1": open]) }
        return AvailabilityReport(journals, watch: watch, now: 40_000).node()
    }

    @Test func `a node that an aborted run left cordoned counts until it is uncordoned`() {
        var journal = aborted
        #expect(node(after: [journal])?.secondsOutOfService == 39_999, "up to now")
        journal.add([66: .uncordon])
        #expect(node(after: [journal])?.secondsOutOfService == 65)
    }

    @Test func `a cordon without a recorded end stops counting when a watcher sees the node schedulable`() {
        let node = node(after: [aborted], open: .steps((-9000, 1, 1), (1.2, 0, 1), (3601, 1, 1)))
        #expect(node?.secondsOutOfService == 3600)
    }

    @Test func `if a later run finds the cordon gone, only the certain time counts`() {
        var next = TestJournal()
        (next.run.id, next.run.startedAt) = ("r-2", TestJournal.at(20_000))
        next.addMaintenance(from: 20_000)
        next.add([20_043: .finished])
        #expect(node(after: [aborted, next])?.secondsOutOfService == 47)
    }

    @Test func `an external cordon counts as out of service, but not as maintenance`() {
        let node = node(after: [], open: .steps((-9000, 1, 1), (100, 0, 1), (400, 1, 1)))
        #expect(node?.secondsOutOfService == 300 && node?.maintenanceCount == 0)
    }

    /// The node is drained within four seconds, worked on for an hour, and then uncordoned.
    @Test func `a manual drain is maintenance, and its downtime is planned until the node is back`() throws {
        var journal = TestJournal([
            1: .cordon, 2: .eviction(of: "db-0"), 4: .drain, 4: .verification, 4: .retired(node: "w-1"),
        ])
        journal.add([5: .finished, 3605: .uncordon])
        journal.workload(.database, of: 1, [0: 1, 3: 0])
        (journal.run.id, journal.plan.request) = ("drain-w-1", .manualDrain)
        let watch = RecordedClusterHealth([.database: .steps((-9000, 1, 1), (3, 0, 1), (3620, 1, 1))])
        let report = AvailabilityReport([journal], watch: watch, now: 40_000)
        let node = try #require(report.node())
        #expect(node.secondsOutOfService == 3604 && node.maintenanceCount == 1 && node.failed == 0)
        #expect(report.runs.map(\.purpose) == ["drain w-1"] && report.runs.map(\.state) == [.finished])
        #expect(report.workload(.database)?.figures.plannedAndUnplannedSeconds == [3617, 0])
    }

    @Test func `a node that went back untouched, and was maintained after a resume, counts one maintenance`() {
        var journal = TestJournal([0: .admission, 1: .cordon, 2: .drain, 5: .uncordon, 6: .halt])
        #expect(node(after: [journal])?.maintenanceCount == 0)
        journal.add([100: .resumed, 101: .admission])
        journal.addMaintenance(from: 102)
        journal.add([150: .finished])
        let node = node(after: [journal])
        #expect(node?.maintenanceCount == 1 && node?.secondsOutOfService == 46)
    }

    @Test func `a node that a user uncordons during its drain counts one maintenance`() {
        var journal = TestJournal([0: .admission, 1: .cordon, 3: .eviction(of: "a"), 9: .foundUncordoned(node: "w-1")])
        journal.addMaintenance(from: 10)
        journal.add([60: .finished])
        #expect(node(after: [journal])?.maintenanceCount == 1)
    }

    @Test func `a node that fails in service and is cordoned again counts one maintenance, which has failed`() {
        var journal = TestJournal([0: .admission])
        journal.addMaintenance(from: 1)
        journal.add([50: .nodeFailed(node: "w-1", phase: .verifying, reason: "a pod fails"), 51: .cordon, 52: .halt])
        let node = node(after: [journal])
        #expect(node?.maintenanceCount == 1 && node?.failed == 1)
    }
}
