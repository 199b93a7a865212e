import Availability
import ClusterModel
import Reporting
import Rollout
import Testing

struct WorkloadReportTests {
    /// The journal of a run that observed this health for the only pod of `web`.
    private func journal(_ script: TestJournal.TimedEvents, web health: TestJournal.HealthyPodCounts) -> TestJournal {
        var story = TestJournal(script)
        story.workload(.web, of: 1, health)
        return story
    }

    private func web(_ story: TestJournal) throws -> SingleRunReport.Workload {
        try #require(story.report().workload(.web))
    }

    @Test func `a workload is down when it wants pods but has no healthy one`() throws {
        let story = journal([60: .finished], web: [0: 1, 10: 0, 14.5: 1, 30: 0, 31.5: 1])
        let (report, web) = (story.report(), try web(story))
        #expect(web.secondsDown == 6 && web.outages == 2 && report.mttr == 3 && report.totals.secondsDown == 6)
        #expect(!web.hasBudget && web.secondsBelowBudget == 0 && web.budgets.isEmpty)
    }

    @Test func `a workload with zero replicas is never down`() throws {
        var story = TestJournal()
        story.workload(.web, of: 0, [0: 0])
        #expect(try web(story).secondsDown == 0 && story.report().mttr == nil)
    }

    @Test func `an outage that has not ended counts up to the run's end, and is named`() throws {
        let story = journal([20: .halt], web: [0: 0])
        #expect(try web(story).secondsDown == 20 && web(story).stillDown && story.report().mttr == nil)
        #expect(story.text().contains("\nstill down at the last observation: shop/web\n"))
    }

    @Test func `workloads are sorted by impact, then by name`() {
        var story = TestJournal([10: .finished])
        for name in ["c", "a", "b", "e", "d"] {
            story.workload(.deployment(name, in: "x"), of: 1, [0: name == "d" ? 0 : 1])
        }
        story.budget(.web, over: [.deployment("e", in: "x")], of: 2, [0: 1])
        #expect(story.report().workloads.map(\.workload) == ["x/d", "x/e", "x/a", "x/b", "x/c"])
    }

    // MARK: Budgets

    @Test func `below budget is the union over the workload's budgets`() throws {
        var story = TestJournal([60: .finished])
        story.workload(.web, of: 3, [0: 3, 15: 3])
        story.workload(.database, of: 1, [0: 1])
        story.budget(.web, over: [.web], of: 2, [0: 2, 10: 1, 20: 2])
        story.budget(BudgetID(namespace: "shop", name: "all"), over: [.database, .web], of: 4, [0: 4, 15: 3, 30: 4])
        let (report, web) = (story.report(), try web(story))
        #expect(web.secondsBelowBudget == 20 && web.budgets == ["shop/all", "shop/web"] && web.hasBudget)
        let database = try #require(report.workload(.database))
        #expect(database.secondsBelowBudget == 15 && database.budgets == ["shop/all"])
        #expect(report.totals.secondsBelowBudget == 35)
    }

    @Test func `a budget counts for its workload while no pod of it is left`() throws {
        var story = journal([:], web: [0: 1])
        for (second, healthy, wanted) in [(0.0, 1, 1), (10, 0, 1), (14, 1, 1), (50, 0, 1), (52, 0, 0)] {
            story.budget(.web, over: healthy == 0 ? [] : [.web], of: wanted, [second: healthy])
        }
        #expect(try web(story).secondsBelowBudget == 6)
    }

    @Test func `a workload without a number of replicas counts by its budget`() throws {
        var story = TestJournal([9: .finished])
        story.budget(.web, over: [.agent], of: 2, [0: 2, 5: 1])
        let workload = try #require(story.report().workload(.agent))
        #expect(workload.secondsBelowBudget == 4 && workload.secondsDown == 0 && workload.outages == 0)
    }

    // MARK: Unobserved time

    /// Returns the seconds down, the seconds unobserved, and the number of outages.
    private func sums(_ script: TestJournal.TimedEvents, web health: TestJournal.HealthyPodCounts) throws -> [Double] {
        let web = try web(journal(script, web: health))
        return [web.secondsDown, web.secondsUnobserved, Double(web.outages)]
    }

    @Test func `unobserved time is neither up nor down`() throws {
        #expect(try sums([60: .finished], web: [5: 0, 10: nil, 40: 1]) == [5, 30, 1])
    }

    @Test func `the time between a halt and a resume is unobserved`() throws {
        #expect(try sums([10: .halt, 100: .resumed, 110: .finished], web: [0: 0, 101: 1]) == [10, 91, 1])
        #expect(TestJournal([10: .halt, 100: .resumed, 110: .finished]).report().totals.duration == 110)
        #expect(try sums([10: .halt, 500: .resumed, 600: .finished], web: [0: 1, 501: 1]) == [0, 491, 0])
        // A resuming process records its session before any other event.
        let kim = RunEvent.sessionStarted(
            by: RunStartOrResumeRecord(user: "kim@bastion", process: 7, release: "1", plan: "", steps: [])
        )
        #expect(try sums([10: .halt, 500: kim, 500: .resumed, 600: .finished], web: [0: 1, 501: 1]) == [0, 491, 0])
    }

    @Test func `after a kill, the time since the last journal entry is unobserved`() throws {
        #expect(try sums([10: .cordon, 50: .resumed, 60: .finished], web: [0: 1, 12: 0, 52: 0, 55: 1]) == [3, 40, 1])
    }

    @Test func `a workload without a sample after a resume stays unobserved`() throws {
        #expect(try sums([10: .interrupted, 20: .resumed, 60: .finished], web: [0: 1]) == [0, 50, 0])
    }

    @Test func `after a takeover, the report shows the earlier time as unobserved`() throws {
        var story = journal([1: .admission, 2: .cordon, 50: .resumed, 60: .finished], web: [52: 1])
        story.workload(.database, of: 1, [55: 1])
        #expect(try web(story).secondsUnobserved == 52)
        #expect(story.report().workload(.database)?.secondsUnobserved == 0, "it is new")
        #expect(story.text().contains("2 workloads stayed healthy; data is missing for up to 52 s per workload\n"))
        #expect(
            AvailabilityReport([story], probes: [], on: .seconds(0, 60), now: 100).workload(.web)?.figures
                .secondsUnobserved == 52
        )
    }

    @Test func `a watcher's data fills the time in which the run had no process`() throws {
        var story = TestJournal([10: .cordon, 50: .resumed, 60: .finished])
        story.workload(.database, of: 1, [0: 1, 52: 1])
        let watch = RecordedClusterHealth([
            .database: .steps((-100, 1, 1), (20, 0, 1), (28, 1, 1)), .web: .steps((-100, 2, 2), (-50, 0, 0)),
        ]).seen(in: .seconds(-100, 60))
        let database = try #require(story.report(watch: watch).workload(.database))
        #expect(database.secondsDown == 8 && database.outages == 1 && database.secondsUnobserved == 0)
        #expect(story.report(watch: watch).workload(.web) == nil, "it was gone before the run")
        let period = AvailabilityReport([story], watch: watch, on: .seconds(0, 60), now: 100)
        #expect(period.workload(.database)?.figures.secondsDown == 8)
    }
}
