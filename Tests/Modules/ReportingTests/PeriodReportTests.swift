import Availability
import ClusterModel
import Foundation
import Reporting
import Rollout
import Testing

/// The figures of the complete `PeriodFixture` are checked in `Golden/period.json`.
struct PeriodReportTests {
    @Test func `a report about one node has only that node's figures, also for each run`() throws {
        let report = PeriodFixture.report(about: .nodes(["worker-2"]))
        #expect(report.nodes.map(\.node) == ["worker-2"] && report.workloads.isEmpty && report.objectives.isEmpty)
        #expect(report.totals.secondsDown == 30 && report.changes.maintenances == 1)
        let run = try #require(report.runs.first)
        #expect(run.maintenances.map(\.node) == ["worker-2"])
        #expect(run.evictions == 0 && run.refusals == 0 && run.movesPerPod == nil)
        let first = PeriodFixture.report(about: .nodes(["worker-1.rack-3.example.internal"])).runs.first
        #expect(first?.evictions == 2 && first?.refusals == 1)
    }

    @Test func `a report about some workloads counts their evictions, and the maintenance of all nodes`() {
        let report = PeriodFixture.report(about: .workloads { $0.name == "db" })
        #expect(report.workloads.map(\.workload) == ["shop/db"] && report.nodes.isEmpty && report.objectives.count == 1)
        #expect(report.runs.first?.evictions == 1 && report.runs.first?.refusals == 0)
        #expect(report.changes == PeriodFixture.whole.changes)
    }

    @Test func `a period that ends in the future ends now`() {
        let report = AvailabilityReport(
            [ReportGoldenTests.disruptiveRun],
            watch: PeriodFixture.watch,
            on: .seconds(-43_200, 400_000)
        )
        #expect(report.period.seconds == 86_400 && report.workload(.web)?.figures.secondsObserved == 79_200)
    }

    @Test func `a period before anything was seen has no figures`() {
        let report = AvailabilityReport(
            [ReportGoldenTests.disruptiveRun],
            watch: PeriodFixture.watch,
            on: .seconds(-90_000, -80_000)
        )
        #expect(report.workloads.isEmpty && report.nodes.isEmpty && report.runs.isEmpty)
        #expect(report.totals.availability == nil && report.totals.mttr == nil)
        #expect(report.observation.secondsUnobserved == 10_000)
    }

    @Test func `a killed run that was never resumed counts as ended before the next run`() {
        var next = TestJournal([510: .cordon, 600: .uncordon, 601: .finished])
        (next.run.id, next.run.startedAt) = ("r-2", TestJournal.at(500))
        let report = AvailabilityReport([TestJournal([1: .cordon, 21: .drain]), next])
        #expect(report.node()?.secondsOutOfService == 110)
        #expect(report.runs.map(\.seconds) == [21, 101] && report.runs.map(\.state) == [.crashed, .finished])
    }

    @Test func `runs that overlap count no second twice`() {
        var first = TestJournal([1: .cordon, 20: .uncordon, 30: .finished])
        first.workload(.database, of: 1, [0: 1, 5: 0, 15: 1])
        var second = first
        second.run.id = "r-2"
        let report = AvailabilityReport([first, second])
        #expect(report.workload(.database)?.figures.secondsDown == 10)
        #expect(report.workload(.database)?.figures.outages == 1)
        #expect(report.node()?.secondsOutOfService == 19 && report.observation.secondsObserved == 30)
    }

    @Test func `a workload that was deleted and made again is not down between`() throws {
        let watch = RecordedClusterHealth([.web: .steps((-40_000, 2, 2), (0, 0, 0), (100, 0, 2), (130, 2, 2))])
        let web = try #require(AvailabilityReport(watch: watch, probes: []).workload(.web)).figures
        #expect(web.secondsDown == 30 && web.secondsObserved == 83_200)
    }

    @Test func `a workload that is gone is not up for the rest of the period`() throws {
        var watch = RecordedClusterHealth([.database: .steps((-50_000, 1, 1))])
        watch.workloads[.web] = .steps((-43_200, 0, 2), (-42_200, 2, 2), (-41_200, 0, 0))
        (watch.nodes["w-1"], watch.zones) = (.steps((-43_200, 0, 1), (-42_200, 1, 1), (-41_200, 0, 0)), ["w-1": "a"])
        let report = AvailabilityReport(watch: watch, probes: [], objectives: [PeriodFixture.objective])
        let web = try #require(report.workload(.web)?.figures)
        #expect(web.secondsObserved == 2000 && web.availability == 0.5 && web.coverage == 1 && web.mttr == 1000)
        #expect(abs((report.totals.availability ?? 0) - 87_400.0 / 88_400) < 1e-12)
        #expect(report.objectives.first?.availability == report.totals.availability)
        #expect(report.node()?.figures.availability == 0.5 && report.zones.first?.figures.availability == 0.5)
    }

    @Test func `deleted nodes and workloads without replicas are not in the report`() {
        var watch = RecordedClusterHealth([
            .web: .steps((-50_000, 2, 2), (-45_000, 0, 0)), .database: .steps((-50_000, 0, 1)),
        ])
        watch.nodes["old"] = .steps((-50_000, 1, 1), (-45_000, 0, 0))
        let report = AvailabilityReport(watch: watch, probes: [])
        #expect(report.workloads.map(\.workload) == ["shop/db"] && report.totals.availability == 0)
        #expect(report.nodes.isEmpty)
    }

    @Test func `a node that returns under a new name does not count as down under the old one`() {
        let nodes: [String: HealthTimeline] = [
            // This node joined as NotReady.
            "new": .steps((400, 0, 1), (420, 1, 1)),
            // This node turned NotReady and was then removed.
            "old": .steps((0, 1, 1), (100, 0, 1), (130, 0, 0)),
            "same": .steps((0, 1, 1), (130, 0, 0), (400, 1, 1)).withAbsenceAsDowntime,
        ]
        let time = TimeRange.seconds(0, 1000)
        let report = AvailabilityReport(
            watch: RecordedClusterHealth([:], nodes: nodes).seen(in: time),
            on: time,
            now: 1000
        )
        #expect(report.nodes.map(\.node) == ["new", "old", "same"])
        #expect(report.nodes.map(\.figures.secondsDown) == [20, 30, 270])
        #expect(report.nodes.map(\.figures.outages) == [1, 1, 1] && report.node("new")?.figures.secondsObserved == 600)
    }

    @Test func `a PDB counts only from its creation`() {
        var journal = TestJournal([100: .finished])
        journal.workload(.web, of: 3, [0: 1])
        journal.budget(.web, over: [.web], of: 2, [50: 1, 60: 2])
        #expect(AvailabilityReport([journal]).workload(.web)?.figures.secondsBelowBudget == 10)
    }

    @Test func `a workload that was never seen to recover has no time to repair, and is named`() {
        let watch = RecordedClusterHealth([.web: .steps((-50_000, 3, 3), (0, 0, 3))]).seen(in: .seconds(-43_200, 60))
        let report = AvailabilityReport(watch: watch)
        #expect(report.totals.secondsDown == 60 && report.totals.mttr == nil)
        #expect(report.table.contains("\nstill down at the last observation: shop/web\n"))
        #expect(!report.table.contains(", MTTR") && report.page().contains("still down at the last observation"))
    }

    @Test func `a workload that changes too often for a chart is drawn coarser, and to the end`() throws {
        let blips: [(Double, Int, Int)] = (0..<3000).map { (Double($0) * 10, $0 % 2, 1) }
        let day: [(Double, Int, Int)] = [(-50_000, 1, 1)] + blips + [(30_000, 1, 1)]
        let report = AvailabilityReport(watch: RecordedClusterHealth([.web: .steps(day)]))
        let web = try #require(report.workload(.web))
        let steps = try #require(web.readiness)
        #expect(web.readinessJoined == true && steps.count < 2000 && steps.first?.healthy == 1)
        // Every step in the flapping time is drawn as down, and is marked as down only at times.
        #expect(steps.dropFirst().dropLast().allSatisfy { $0.healthy == 0 && $0.isIntermittent == true })
        #expect(steps.last?.healthy == 1 && steps.last?.at == TestJournal.at(30_000).description)
        #expect(steps.last?.isIntermittent == nil)
        let page = report.page()
        #expect(page.contains("<title>Intermittently down</title>") && !page.contains("<title>Down</title>"))
        #expect(page.contains("In shaded areas, the status changed too often to show in detail"))
        #expect(report.page(in: .ko).contains("<title>일부 시간 중단</title>"))
    }

    // MARK: Workloads that have no line of their own

    /// There are three workloads: one unobserved since the day before, one healthy all day, and one that is down if
    /// `isDisrupted` is true.
    @Test(arguments: [
        (true, "1 other workload", "All other workloads stayed healthy, according to health checks."),
        (false, "2 workloads", "No workload was seen to be down or to have fewer healthy pods than its PDB requires."),
    ])
    func `workloads without data are not among those that stayed healthy`(
        isDisrupted: Bool,
        count: String,
        message: String
    ) {
        var watch = RecordedClusterHealth([
            .database: .steps((-50_000, 1, 1)).lost(at: -45_000), .web: .steps((-50_000, 3, 3)),
        ])
        let cart: [(Double, Int, Int)] = isDisrupted ? [(-50_000, 1, 1), (0, 0, 1), (9, 1, 1)] : [(-50_000, 1, 1)]
        watch.workloads[.deployment("cart")] = .steps(cart)
        let report = AvailabilityReport(watch: watch, probes: [])
        #expect(report.table.contains("\n\(count) stayed healthy; no data for 1 workload\n"))
        #expect(report.page().contains(message))
        #expect(report.page().contains("Workloads without data: <span translate=\"no\">1<"))
    }

    @Test func `a workload whose probe has failed has not stayed healthy, although its pods were Ready`() {
        let report = AvailabilityReport(
            watch: RecordedClusterHealth([.web: .steps((-50_000, 3, 3))]),
            probes: [PeriodFixture.probes[0]]
        )
        #expect(!report.table.contains("stayed healthy"))
        #expect(report.table.contains("shop/web"))
    }

    @Test func `a kind without replicas has data as long as its budget was seen`() {
        var watch = RecordedClusterHealth([:])
        (watch.budgets, watch.workloadsByPDB) = ([.web: .steps((-50_000, 2, 2))], [.web: [.agent]])
        let text = AvailabilityReport(watch: watch, probes: []).table
        #expect(text.contains("\n1 workload stayed healthy\n") && !text.contains("no data for"), "\(text)")
    }
}

struct ObjectiveReportTests {
    @Test func `an objective without observations shows no allowed downtime`() {
        let watch = RecordedClusterHealth([:])
        let text = AvailabilityReport(watch: watch, probes: [], objectives: [PeriodFixture.objective]).table
        #expect(text.contains("ALLOWED") && !text.contains("  0 s"), "\(text)")
    }

    @Test func `an objective without observations is not reported as kept`() throws {
        let report = AvailabilityReport(
            probes: [],
            on: .seconds(0, 900),
            now: 1000,
            objectives: [PeriodFixture.objective]
        )
        let objective = try #require(report.objectives.first)
        #expect(objective.isMet == nil && objective.availability == nil)
    }

    @Test(arguments: [(0.05, nil as Bool?), (0.95, true)])
    func `an objective counts as kept only if most of the time was observed`(seen: Double, kept: Bool?) {
        var watch = RecordedClusterHealth([.web: .steps((0, 3, 3)).lost(at: 86_400 * seen)])
        watch.observedPeriods = [.seconds(0, 86_400 * seen)]
        let objectives = [PeriodFixture.objective]
        let report = AvailabilityReport(
            watch: watch,
            probes: [],
            on: .seconds(0, 86_400),
            now: 86_400,
            objectives: objectives
        )
        #expect(report.objectives.map(\.isMet) == [kept])
    }

    @Test func `a workload adds to the error budget only for the time in which it existed`() throws {
        var watch = RecordedClusterHealth([.web: .steps((-50_000, 3, 3), (42_000, 0, 3), (42_100, 3, 3))])
        for start in stride(from: 0.0, to: 20_000, by: 1000) {
            watch.workloads[.deployment("preview-\(Int(start))")] = .steps((start, 1, 1), (start + 3600, 0, 0))
        }
        let objective = try #require(
            AvailabilityReport(watch: watch, probes: [], objectives: [PeriodFixture.objective]).objectives.first
        )
        let time: Double = 86_400 + 20 * 3600
        #expect(objective.workloads.count == 21 && objective.isMet == false)
        #expect(abs(objective.counted.secondsAllowed - time * 0.0005) < 0.01)
        #expect(abs((objective.availability ?? 0) - (1 - 100 / time)) < 1e-9)
        // Only one of the workloads existed in the last hour.
        #expect(abs(objective.burnRates[0].rate - 100 / (3600 * 0.0005)) < 0.1)
    }

    /// The outage lasts from second 0 to 1000. The objective's window is the hour before second 43,200.
    @Test(arguments: [(-43_200.0, -43_200.0, false), (20_000, 20_000, true), (43_100, 39_600, true)])
    func `a period longer than the window is judged as a whole`(start: Double, from: Double, kept: Bool) throws {
        let watch = RecordedClusterHealth([.web: .steps((-50_000, 3, 3), (0, 0, 3), (1000, 3, 3))])
        let hour = WorkloadSLO("shop", 0.999, over: 3600)
        let report = AvailabilityReport(watch: watch, on: .seconds(start, 43_200), objectives: [hour])
        let objective = try #require(report.objectives.first)
        #expect(objective.from == TestJournal.at(from).description && objective.isMet == kept)
        #expect(objective.burnRates.map(\.rate) == [0])
    }

    @Test func `two objectives for one workload, or a changed probe interval, give no duplicate series`() {
        let probes = [1, 5].map { seconds in
            let id = ProbeID(workload: "shop/web", name: "port", source: "tcp", interval: .seconds(seconds))
            return ProbeMeasurements(id, sources: [[.up(0, 60)]])
        }
        let terms = [(0.999, 30, true), (0.99, 30, true), (0.999, 7, true), (0.999, 30, false), (0.999, 30, true)]
        let objectives = terms.map { WorkloadSLO("shop", $0, over: $1 * 86_400, countsPlanned: $2) }
        let text = OpenMetricsReportRenderer.render(
            AvailabilityReport(watch: PeriodFixture.watch, probes: probes, objectives: objectives)
        )
        let series = text.split(separator: "\n").filter { !$0.hasPrefix("#") }.compactMap {
            $0.split(separator: "} ").first
        }
        #expect(Set(series).count == series.count)
        #expect(series.count { $0.hasPrefix("evenkeel_objective_target_ratio") } == 4)
        #expect(series.count { $0.hasPrefix("evenkeel_probe_availability_ratio") } == 2)
    }
}

struct ReportPeriodTests {
    @Test(arguments: [
        ("2026-10", "Asia/Seoul", "2026-09-30T15:00:00.000Z", 31 * 24),
        ("2026-12", "UTC", "2026-12-01T00:00:00.000Z", 31 * 24),
        // Daylight saving time ends in October and begins in March.
        ("2026-10", "Europe/Berlin", "2026-09-30T22:00:00.000Z", 31 * 24 + 1),
        ("2026-03", "Europe/Berlin", "2026-02-28T23:00:00.000Z", 31 * 24 - 1),
        ("2028-02", "America/New_York", "2028-02-01T05:00:00.000Z", 29 * 24),
    ])
    func `a month starts and ends in the given time zone`(month: String, zone: String, start: String, hours: Int) throws
    {
        let zone = try #require(TimeZone(identifier: zone))
        let period = try #require(ReportPeriod(month: month, zone: zone))
        #expect(period.interval.start.description == start)
        #expect(period.interval.duration == .seconds(hours * 3600))
    }

    @Test(arguments: ["2026-13", "2026-1", "26-10", "2026/10", "", "2026-00", "2026-10-01"])
    func `an invalid month is rejected`(text: String) {
        #expect(ReportPeriod(month: text, zone: .gmt) == nil)
    }
}
