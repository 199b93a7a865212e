import Availability
import ClusterModel
import PlanModel
import Reporting
import Rollout
import Testing

struct OutageReasonTests {
    private static let lostNode = OutageReason(.nodeNotReady, subject: "w-1")

    private static func cause(_ second: Double, _ reason: OutageReason, heartbeat: Double? = nil) -> RecordedOutageCause
    {
        RecordedOutageCause(
            at: TestJournal.at(second),
            workload: .web,
            reason: reason,
            lastHeartbeat: heartbeat.map(TestJournal.at)
        )
    }

    /// By its readiness, shop/web is down from second 100 to second 200.
    private func incidents(
        _ causes: [RecordedOutageCause],
        probes: [ProbeMeasurements] = []
    ) -> [AvailabilityReport.Incident] {
        var watch = RecordedClusterHealth([.web: .steps((-50_000, 1, 1), (100, 0, 1), (200, 1, 1))])
        watch.causes = causes
        return AvailabilityReport(watch: watch, probes: probes).incidents
    }

    private func probe(of workload: String, downFrom start: Double, to end: Double) -> ProbeMeasurements {
        let id = ProbeID(workload: workload, name: "health", source: "http", interval: .seconds(1))
        var down = ProbeStatusPeriod.up(start, end)
        down.isUp = false
        return ProbeMeasurements(id, sources: [[.up(0, start), down, .up(end, 1000)]])
    }

    @Test func `a cause that shows late is the main one, and causes of other outages are ignored`() {
        let pull = OutageReason(.failedPull, subject: "web:2")
        let causes = [
            Self.cause(50, OutageReason(.crashLoop)), Self.cause(100, OutageReason(.podDeleted)),
            Self.cause(131, OutageReason(.rollout)), Self.cause(135, pull), Self.cause(300, Self.lostNode),
        ]
        #expect(incidents(causes).map(\.reasons) == [[OutageReason(.rollout), pull]])
    }

    @Test func `the incident of a lost node begins between its last heartbeat and the next`() {
        let found = incidents([Self.cause(100, Self.lostNode, heartbeat: 50)])
        #expect(found.map(\.seconds) == [145] && found.map(\.reasons) == [[Self.lostNode]])
        #expect(incidents([Self.cause(100, Self.lostNode)]).map(\.seconds) == [100])
    }

    @Test(arguments: [("shop/web", 58.0, 142.0), ("shop/web", 100, 100), ("shop/cart", 58, 142)])
    func `a probe dates the loss of a node better than its heartbeat`(workload: String, start: Double, seconds: Double)
    {
        let probes = [probe(of: workload, downFrom: start, to: 200)]
        #expect(incidents([Self.cause(100, Self.lostNode, heartbeat: 50)], probes: probes).map(\.seconds) == [seconds])
    }

    @Test(arguments: [(70.0, OutageReason.Code.nodeNotReady), (130, .unknown)])
    func `a lost node explains a failed probe only until it is NotReady`(start: Double, code: OutageReason.Code) {
        let nodes: [String: HealthTimeline] = ["w-1": .steps((-50_000, 1, 1), (100, 0, 1), (200, 1, 1))]
        let watch = RecordedClusterHealth([.web: .steps((-50_000, 2, 2))], nodes: nodes)
        let report = AvailabilityReport(watch: watch, probes: [probe(of: "shop/web", downFrom: start, to: start + 2)])
        #expect(report.incidents.flatMap(\.reasons).map(\.code) == [code])
    }

    @Test(arguments: [(40.0, [30.0, 0.0], OutageReason.Code.eviction), (500, [0, 490], .failedMaintenance)])
    func `an outage that a failed node prolongs is not planned`(end: Double, seconds: [Double], code: OutageReason.Code)
    {
        let journal = TestJournal([
            9: .cordon, 10: .eviction(of: "db-0"), 11: .end(of: "db-0"), 30: .failure, 31: .halt,
        ])
        let watch = RecordedClusterHealth([.database: .steps((-50_000, 1, 1), (10, 0, 1), (end, 1, 1))])
        let report = AvailabilityReport([journal], watch: watch, probes: [])
        #expect(report.workload(.database)?.figures.plannedAndUnplannedSeconds == seconds)
        #expect(report.incidents.map(\.reasons) == [[OutageReason(code, subject: "w-1")]])
    }

    @Test func `a short outage is not planned if the successor has failed on a maintained node`() {
        var journal = TestJournal([9: .cordon, 10: .eviction(of: "db-0"), 11: .end(of: "db-0")])
        let pod = PodID(namespace: "shop", name: "db-0")
        journal.add([29: .podFailed(node: "w-2", pod: pod, workloads: [.database])])
        journal.add([30: .nodeFailed(node: "w-2", phase: .verifying, reason: "crash"), 41: .halt])
        let watch = RecordedClusterHealth([.database: .steps((-50_000, 1, 1), (10, 0, 1), (40, 1, 1))])
        let report = AvailabilityReport([journal], watch: watch, probes: [])
        #expect(report.workload(.database)?.figures.plannedAndUnplannedSeconds == [0, 30])
        #expect(report.incidents.map(\.reasons) == [[OutageReason(.failedMaintenance, subject: "w-2")]])
    }

    /// The run reboots w-1 at second 84. By its readiness, shop/web is down from second 100 to second 102.
    private func incidentsOfReboot(findings: [Finding], causes: [RecordedOutageCause]) -> [AvailabilityReport.Incident]
    {
        var journal = TestJournal([70: .cordon, 80: .drain])
        journal.add([84: .rebooting(node: "w-1", step: 0, bootID: "a"), 103: .uncordon])
        journal.plan.findings = findings
        var watch = RecordedClusterHealth([.web: .steps((-50_000, 1, 1), (100, 0, 1), (102, 1, 1))])
        watch.causes = causes
        return AvailabilityReport([journal], watch: watch, probes: []).incidents
    }

    @Test(arguments: [("w-1", 18.0, 18.0), ("w-2", 2.0, 0.0)])
    func `a pod that a waiver keeps on a node is down as planned from the reboot of that node`(
        node: String,
        seconds: Double,
        planned: Double
    ) {
        let finding = Finding(
            rule: .imageUnavailable,
            severity: .warning,
            node: node,
            pod: PodID(namespace: "shop", name: "web-5d8f7c9b4-x2vkq"),
            workload: .web,
            outage: "for 2 min",
            message: "stays",
            fix: "nothing"
        )
        let found = incidentsOfReboot(findings: [finding], causes: [])
        #expect(found.map(\.seconds) == [seconds])
        #expect(found.map(\.secondsPlanned) == [planned])
    }

    @Test func `a pod on a node that is NotReady in its reboot is down for the maintenance of that node`() {
        let found = incidentsOfReboot(findings: [], causes: [Self.cause(100, Self.lostNode)])
        #expect(found.map(\.secondsPlanned) == [18])
        #expect(found.map(\.reasons) == [[OutageReason(.eviction, subject: "w-1")]])
    }

    @Test func `a node that does not return from its reboot makes the outage of a pod on it unplanned`() {
        var journal = TestJournal([70: .cordon, 80: .drain])
        journal.add([84: .rebooting(node: "w-1", step: 0, bootID: "a"), 200: .failure, 201: .halt])
        var watch = RecordedClusterHealth([.web: .steps((-50_000, 1, 1), (130, 0, 1), (500, 1, 1))])
        watch.causes = [Self.cause(130, Self.lostNode)]
        let found = AvailabilityReport([journal], watch: watch, probes: []).incidents
        #expect(found.map(\.seconds) == [416])
        #expect(found.map(\.secondsPlanned) == [0])
        #expect(found.map(\.reasons) == [[OutageReason(.failedMaintenance, subject: "w-1")]])
    }
}
