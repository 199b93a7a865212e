import Availability
import ClusterModel
import Foundation
import Reporting
import Rollout
import Testing

struct IncidentTests {
    private static let api = MonthFixture.api
    private static let powerCut = "20261012-031405"

    private static func report(
        _ outages: [WorkloadID: [(Double, Double)]],
        probes: [ProbeMeasurements] = [],
        about focus: ReportScope = .everything
    ) -> AvailabilityReport {
        let timelines = outages.mapValues { times -> HealthTimeline in
            let changes: [(Double, Int, Int)] = times.flatMap { [($0.0, 0, 1), ($0.1, 1, 1)] }
            return HealthTimeline.steps([(-50_000, 1, 1)] + changes)
        }
        return AvailabilityReport(watch: RecordedClusterHealth(timelines), probes: probes, about: focus)
    }

    @Test func `outages that overlap or touch are one incident, also through a third`() {
        let report = Self.report([.web: [(0, 100), (150, 200), (301, 310)], Self.api: [(90, 160), (200, 300)]])
        #expect(report.incidents.map(\.seconds) == [300, 9])
        #expect(report.overall.measured.secondsDown == 309 && report.totals.secondsDown == 329)
    }

    @Test func `two incidents in one second have different IDs that can be read again`() {
        let ids = Self.report([.web: [(0.1, 0.2), (0.7, 0.9)]]).incidents.map(\.id)
        #expect(ids == ["20251124-160000", "20251124-160000.700"])
        #expect(ids.map { IncidentID($0)?.description } == ids)
    }

    @Test(arguments: ["", "20261012", "20261312-031405", "20260231-031405", "20261012T031405", "20261012-031405.7"])
    func `a text that no report prints is no ID`(text: String) { #expect(IncidentID(text) == nil) }

    @Test func `an incident keeps its ID in a report on another period or on one workload`() {
        let history = MonthFixture.history()
        // At this time, only the last of the three workloads is still down.
        let late = ReportPeriod(MonthFixture.range("10-12T12:50:00", "10-13T00:00:00"), name: "late", zone: .gmt)
        let cut = history.report(on: late)
        #expect(cut.incidents.map(\.id) == [Self.powerCut] && cut.overall.measured.secondsDown == 305)
        #expect(cut.overall.measured.mttr == 2460)
        let payments = history.report(on: MonthFixture.period, about: .workloads { $0.namespace == "payments" })
        #expect(payments.incidents.first?.id == Self.powerCut && payments.incidents.first?.seconds == 2100)
    }

    @Test func `an ID from before an import finds the incident, which now begins earlier`() throws {
        let named = MonthFixture.history().incident(try #require(IncidentID("20261012-031605")))
        #expect(named?.incident.id == Self.powerCut)
        #expect(MonthFixture.history().incident(try #require(IncidentID("20261012-031404"))) == nil)
    }

    @Test func `a workload that is always down does not join the incidents of a report on others`() {
        let outages: [WorkloadID: [(Double, Double)]] = [Self.api: [(-40_000, 40_000)], .web: [(0, 10), (100, 130)]]
        #expect(Self.report(outages).incidents.count == 1)
        let web = Self.report(outages, about: .workloads { $0 == .web })
        #expect(web.incidents.map(\.id) == ["20251124-160000", "20251124-160140"])
    }

    @Test func `an outage that only a probe saw is an incident, and one that both saw counts once`() {
        let id = ProbeID(workload: "shop/web", name: "front", source: "http", interval: .seconds(1))
        let down = { (start: Double, end: Double) in
            ProbeStatusPeriod(
                start: TestJournal.at(start),
                end: TestJournal.at(end),
                isUp: false,
                sinceLastSuccess: .seconds(1)
            )
        }
        let probe = ProbeMeasurements(id, sources: [[.up(0, 60), down(60, 130), .up(130, 500), down(500, 507)]])
        let report = Self.report([.web: [(100, 128)]], probes: [probe])
        #expect(report.incidents.map(\.seconds) == [70, 7] && report.totals.secondsDown == 77)
        #expect(report.incidents.first?.outages.map(\.source) == [.probe, .readiness])
    }

    @Test func `six minutes of data give no availability, no success and no burn rate for the last hour`() throws {
        let watch = RecordedClusterHealth([.web: .steps((0, 3, 3))]).seen(in: .seconds(0, 360))
        let report = AvailabilityReport(watch: watch, probes: [], objectives: [PeriodFixture.objective])
        #expect(report.overall.measured.availability == nil && report.overall.secondsUnobserved == 86_040)
        #expect(report.totals.knownAvailability == nil && report.days.allSatisfy { !$0.known })
        let objective = try #require(report.objectives.first)
        #expect(objective.outcome.met == nil && objective.outcome.availability == nil)
        #expect(objective.burnRates.map(\.seconds) == [86_400])
    }

    @Test func `an objective for each workload is not met while one of many has no data`() throws {
        var timelines: [WorkloadID: HealthTimeline] = [.web: HealthTimeline.steps((-50_000, 1, 1)).lost(at: 0)]
        for number in 0..<9 { timelines[.deployment("app-\(number)")] = .steps((-50_000, 1, 1)) }
        var each = PeriodFixture.objective
        each.objective.appliesTo = .each
        let report = AvailabilityReport(watch: RecordedClusterHealth(timelines), objectives: [each])
        let outcome = try #require(report.objectives.first?.outcome)
        #expect(outcome.met == nil && outcome.availability == nil && outcome.belowTarget == [])
    }

    @Test func `the reboot of a drained node is not the reason for an outage at about that time`() {
        var journal = TestJournal()
        journal.addMaintenance(from: 10)
        let nodes: [String: HealthTimeline] = ["w-1": .steps((-50_000, 1, 1), (30, 0, 1), (45, 1, 1))]
        let watch = RecordedClusterHealth([.web: .steps((-50_000, 1, 1), (0, 0, 1), (7, 1, 1))], nodes: nodes)
        let reasons = { (runs: [TestJournal]) in
            AvailabilityReport(runs, watch: watch, probes: []).incidents.flatMap(\.reasons).map(\.code)
        }
        #expect(reasons([journal]) == [.unknown] && reasons([]) == [.nodeNotReady])
    }

    @Test func `time in which the chosen workloads did not exist is no uptime`() {
        let watch = RecordedClusterHealth([
            .web: .steps((0, 1, 1), (3600, 0, 1), (7200, 0, 0)), .database: .steps((-60_000, 1, 1), (-50_000, 0, 0)),
        ])
        let short = AvailabilityReport(watch: watch, probes: [], about: .workloads { $0 == .web }).overall
        #expect(short.measured.availability == 0.5 && short.secondsObserved == 7200 && short.secondsUnobserved == 0)
        let gone = AvailabilityReport(watch: watch, probes: [], about: .workloads { $0 == .database }).overall
        #expect(gone.measured.availability == nil && gone.secondsObserved == 0)
    }

    @Test func `the ID of a whole incident names every outage of the chosen workloads in it`() throws {
        let watch = RecordedClusterHealth([
            .database: .steps((-100, 1, 1), (0, 0, 1), (10_800, 1, 1)),
            Self.api: .steps((-100, 1, 1), (300, 0, 1), (600, 1, 1), (1200, 0, 1), (1800, 1, 1)),
            .web: .steps((-100, 1, 1), (5400, 0, 1), (6000, 1, 1)),
        ])
        let history = AvailabilityHistory(cluster: "c", watch: watch, runs: [], now: TestJournal.at(20_000))
        let id = try #require(IncidentID("20251124-160000"))
        #expect(history.incident(id, about: .workloads { $0.name == "api" })?.time == .seconds(300, 1800))
        #expect(history.incident(id, about: .workloads { $0.name == "web" })?.time == .seconds(5400, 6000))
    }

    @Test func `the report of a run has its incidents too`() {
        var journal = TestJournal([1: .cordon, 100: .finished])
        journal.workload(.web, of: 1, [0: 1, 10: 0, 40: 1])
        journal.workload(.database, of: 1, [0: 1, 20: 0, 50: 1])
        let report = journal.report()
        #expect(report.totals.secondsDown == 60 && report.overall.measured.secondsDown == 40)
        #expect(report.incidents.map(\.affected) == [["shop/web", "shop/db"]])
    }

    @Test(arguments: [
        "store.1.k3x9a0bc", "store.edge.example.k3x9a0bc", "store.0f3c9a1b", "store-1.eu-west-host.example",
    ])
    func `the move of a task or a container of another orchestrator is planned`(task: String) {
        let store = WorkloadID(kind: WorkloadID.serviceKind, namespace: "shop", name: "store")
        var journal = TestJournal([1: .cordon, 10: .eviction(of: task), 60: .uncordon, 61: .finished])
        journal.workload(store, of: 1, [0: 1, 11: 0, 40: 1])
        journal.workload(WorkloadID(kind: store.kind, namespace: "shop", name: "store-1"), of: 1, [0: 1])
        let incident = AvailabilityReport([journal], probes: []).incidents.first
        #expect(incident?.planned == true && incident?.reasons == [OutageReason(.eviction, subject: "w-1")])
    }

    @Test(arguments: [
        (#"{"terms":{"pod":"task","server":"manager"}}"#, Orchestrator.swarm),
        (#"{"terms":{"pod":"container"}}"#, .compose), (#"{"terms":{"pod":"task"}}"#, .ecs), ("{}", .kubernetes),
    ])
    func `the words of a plan show its orchestrator`(plan: String, expected: Orchestrator) {
        var journal = TestJournal([1: .finished])
        journal.run.plan = plan
        journal.workload(WorkloadID(kind: WorkloadID.serviceKind, namespace: "shop", name: "store"), of: 1, [0: 1])
        #expect(AvailabilityReport([journal]).orchestrator == expected)
    }
}
