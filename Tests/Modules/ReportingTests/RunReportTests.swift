import Availability
import ClusterModel
import PlanModel
import Reporting
import Rollout
import Testing

struct RunReportTests {
    /// The events come one per second. A run that has ended did so with its last event.
    static let endings: [(String, [RunEvent], RunState)] = [
        ("nothing yet", [], .running),
        ("finished", [.finished], .finished),
        ("asked to stop", [.interrupted], .stopping),
        ("stopped as asked", [.interrupted, .haltAsAsked], .paused),
        ("asked twice", [.interrupted, .interrupted, .haltAsAsked], .paused),
        ("stopped by itself", [.failure, .halt], .halted),
        ("asked to stop when it was stopping already", [.failure, .interrupted, .halt], .halted),
        ("a drain failed while it was stopping as asked", [.interrupted, .failure, .haltAsAsked], .paused),
        ("resumed", [.failure, .halt, .resumed], .running),
        ("resumed, then finished", [.interrupted, .haltAsAsked, .resumed, .finished], .finished),
        ("resumed, then stopped by itself", [.interrupted, .haltAsAsked, .resumed, .halt], .halted),
    ]

    @Test(arguments: endings)
    func `a run's state follows from its events since the last resume`(
        name: String,
        events: [RunEvent],
        state: RunState
    ) {
        var journal = TestJournal()
        for (second, event) in events.enumerated() { journal.add([Double(second + 1): event]) }
        let report = journal.report(now: 100)
        let reasons: [RunState: String] = [.stopping: "interrupted", .paused: "interrupted", .halted: "late"]
        #expect(report.run.state == state && report.run.reason?.description == reasons[state])
        #expect(report.totals.duration == (state.isActive ? 100 : Double(events.count)))
        #expect(report.run.endedAt == (state.isActive ? nil : "2025-11-24T16:00:0\(events.count).000Z"))
    }

    @Test func `evictions are counted per pod, and refusals per response`() {
        var journal = TestJournal([
            1: .refusal(of: "a"), 2: .refusal(of: "a"), 3: .eviction(of: "a"), 4: .eviction(of: "b"),
        ])
        journal.add([5: .resumed, 6: .eviction(of: "b")])
        let report = journal.report()
        #expect(report.evictions == 2 && report.totals.evictions == 2 && report.refusals == 2)
    }

    @Test func `a clock that is before the run's start gives no negative duration`() {
        #expect(TestJournal().report(now: -50).totals.duration == 0)
    }

    @Test func `a run is not blamed for what was down before its first cordon`() {
        var journal = TestJournal([2: .cordon, 100: .finished])
        journal.workload(.database, of: 1, [0: 0])
        journal.workload(.web, of: 3, [0: 3, 10: 0, 14: 3])
        let report = journal.report(now: 200)
        #expect(report.before.workloads == ["shop/db"])
        #expect(report.before.secondsDown == 100 && report.totals.secondsDown == 104)
        let lines = journal.text(now: 200, width: 120).split(separator: "\n")
        #expect(lines[0].hasSuffix("; workload downtime was 4 s"), "\(lines)")
        #expect(lines.contains { $0.contains("1 workload was down before the work began") })
    }

    // MARK: Unfinished work is not reported as done

    /// A run with two nodes, of which the second is skipped.
    private func skipping(because reason: NodeSkipReason = .cordoned(by: nil)) -> TestJournal {
        var journal = TestJournal(waves: [["w-1"], ["w-2"]], [0.2: .admission])
        journal.addMaintenance(from: 1)
        journal.add([44: .waveEnd, 45: .skipped(node: "w-2", because: reason), 46: .finished])
        return journal
    }

    @Test func `a report names the nodes that the plan left out, and those that the run skipped`() {
        var journal = skipping()
        journal.plan.findings = [
            Finding(rule: .barePod, severity: .obstacle, node: "w-3", message: "x is bare", fix: "")
        ]
        #expect(journal.report(now: 100).leftOut.map(\.node) == ["w-3", "w-2"])
        let text = journal.text(now: 100, width: 200)
        let line =
            "skipped: w-3 (x is bare); w-2 (was cordoned by someone else after the plan was created, so Evenkeel left it unchanged)"
        #expect(text.hasPrefix("Maintenance finished: 1 of 3 nodes done") && text.contains(line), "\(text)")
    }

    @Test func `a skipped node that a resumed run has maintained is no longer listed as skipped`() {
        var journal = skipping()
        #expect(journal.entry.timeline.skippedNodes.map(\.node) == ["w-2"])
        journal.events[journal.events.count - 1].event = .halt
        journal.add([60: .resumed])
        journal.addMaintenance("w-2", from: 61)
        #expect(journal.entry.timeline.skippedNodes.isEmpty)
    }

    @Test(arguments: [NodeSkipReason.gone, NodeSkipReason.alreadyAt(version: Version(major: 1, minor: 36, patch: 2))])
    func `a node that is gone, or already at the target version, is not listed as skipped`(reason: NodeSkipReason) {
        let journal = skipping(because: reason)
        #expect(journal.entry.timeline.skippedNodes.isEmpty)
    }

    @Test func `a node whose cordon a webhook refused is listed as skipped, whatever the message`() {
        let journal = skipping(because: .cordonDenied("a drain is running already"))
        #expect(journal.entry.timeline.skippedNodes.map(\.node) == ["w-2"])
    }

    @Test(arguments: [
        (EmulatedVersionUpgradePhase.UpgradeAction.trial, "Trial of v1.34.3 on the control plane finished"),
        (.back, "Rollback to v1.34.3 finished"),
    ])
    func `a trial and a rollback are named so, and keep their purpose for scripts`(
        kind: EmulatedVersionUpgradePhase.UpgradeAction,
        title: String
    ) {
        var journal = TestJournal([1: .finished])
        let version = Version(major: 1, minor: 34, patch: 3)
        journal.plan.request.trialPhase = EmulatedVersionUpgradePhase(kind, from: version, to: version)
        #expect(journal.text().hasPrefix(title))
        #expect(AvailabilityReport([journal]).runs.map(\.purpose) == ["service"])
    }

    // MARK: A run whose process is gone

    private func crashed(_ script: TestJournal.TimedEvents) -> TestJournal {
        var journal = TestJournal(script)
        journal.isRunning = false
        return journal
    }

    @Test(arguments: [(true, 5000.0), (false, 10)])
    func `the observation of a killed process ends at its last journal entry`(isAtWork: Bool, seen: Double) {
        var journal = TestJournal([10: .admission])
        journal.workload(.web, of: 2, [0: 1])
        journal.isRunning = isAtWork
        #expect(AvailabilityReport([journal], on: .seconds(0, 5000), now: 5000).observation.secondsObserved == seen)
    }

    @Test(arguments: [(5.0, 10.0), (14, 14)])
    func `a crashed run ends with its last entry, be it an event or a sample`(lastSample: Double, end: Double) {
        var journal = crashed([1: .cordon, 10: .drain])
        journal.workload(.web, of: 2, [lastSample: 2])
        let report = journal.report(now: 90_000)
        #expect(report.run.state == .crashed && report.run.endedAt == TestJournal.at(end).description)
        #expect(report.totals.duration == end)
        #expect(report.node()?.outOfService == 89_999, "nobody has uncordoned it")
        #expect(journal.text(now: 90_000).hasPrefix("Maintenance crashed: 0 of 1 nodes done in \(Int(end)) s"))
    }

    /// A day on which a run crashed after it drained its node in second 10. A watcher observed the rest of the day.
    private func day(
        _ workloads: [WorkloadID: HealthTimeline],
        then later: TestJournal.TimedEvents = [:]
    ) -> AvailabilityReport {
        var journal = crashed([1: .cordon, 2: .eviction(of: "db-0"), 10: .drain])
        journal.add(later)
        let node = HealthTimeline.steps((-50_000, 1, 1), (9000, 0, 1), (9060, 1, 1))
        return AvailabilityReport([journal], watch: RecordedClusterHealth(workloads, nodes: ["w-1": node]))
    }

    @Test func `after a crash, outages are unplanned again`() {
        let report = day([
            .agent: .steps((-50_000, 2, 2), (5, 0, 2), (8, 2, 2), (9000, 0, 2), (9060, 2, 2)),
            // The replacement pod is unschedulable for hours, so the workload has not recovered when it fails again.
            .database: .steps((-50_000, 2, 2), (2, 0, 2), (6, 1, 2), (9000, 0, 2), (9060, 2, 2)),
        ])
        #expect(report.workload(.agent)?.figures.plannedAndUnplannedSeconds == [3, 60])
        #expect(report.workload(.database)?.figures.plannedAndUnplannedSeconds == [4, 60])
        #expect(report.node()?.secondsOutOfService == 43_199 && report.node()?.figures.secondsDownUnplanned == 60)
        #expect(report.runs.map(\.state) == [.crashed] && report.runs.map(\.seconds) == [10])
    }

    @Test func `a run that was resumed after its crash had the node in maintenance all the while`() {
        let agent = HealthTimeline.steps((-50_000, 2, 2), (9000, 0, 2), (9060, 2, 2))
        let report = day([.agent: agent], then: [9500: .resumed, 9600: .uncordon, 9600: .finished])
        #expect(report.workload(.agent)?.figures.secondsDownPlanned == 60)
        #expect(report.node()?.secondsOutOfService == 9599 && report.runs.map(\.state) == [.finished])
    }

    @Test func `a run that crashed before its first entry is listed`() {
        #expect(AvailabilityReport([crashed([:])]).runs.map(\.seconds) == [0])
    }
}
