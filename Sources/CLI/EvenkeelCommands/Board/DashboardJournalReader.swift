import Availability
import ClusterModel
import Execution
import Foundation
import Operations
import PlanModel
import Reporting
import Rollout
import Storage
import Support

/// Reads a run's journal for the dashboard. Later reads fetch only the new entries.
actor DashboardJournalReader {
    private let journal: SQLiteJournal
    /// The ID of the requested run. Nil for the latest run.
    private let runID: String?
    private let location: JournalLocation
    private let time: any WallClock
    private var followedRun: DisplayedRun?
    private var isLast = true

    private static let maxLogLines = 300

    private struct DisplayedRun {
        var history: RunHistory
        var journalPosition = JournalReaderPosition()
        var recoveries = WorkloadRecoveryTimes()
        var health: [RunHealthSample.SampledObjectID: RunHealthSample] = [:]
        var log: [DashboardState.LogLine] = []
        var lines = 0
        var formatter = RunLogFormatter(scope: .nodes)
        var refusals = EvictionErrorDeduplicator()
        var samples = 0
    }

    /// The inputs from which the dashboard's state is computed. If the inputs are unchanged, the cached state is still
    /// valid.
    private struct StateCacheKey: Hashable {
        var run: String
        var events: Int
        var samples: Int
        var status: RunStatus?
        var process: Int?
        var moment: Int64
    }

    private var latest: (source: StateCacheKey, state: DashboardState)?

    /// Opens a journal for the dashboard.
    ///
    /// - Parameters:
    ///   - run: nil for the latest run.
    ///   - location: the journal's command-line options, for the commands that the dashboard suggests.
    init(_ file: String, run: String?, location: JournalLocation, time: some WallClock) throws {
        journal = try SQLiteJournal.openForReading(path: file)
        (runID, self.location, self.time) = (run, location, time)
    }

    /// Selects the run to show: the named one, or else the latest. So the dashboard switches when a new run starts.
    func open() async throws {
        let runs = try await journal.runs()
        let record = try JournalLocation.pick(runID, of: runs, in: journal.file)
        isLast = record.id == runs.first?.id
        if followedRun?.history.record.id != record.id { followedRun = try Self.begin(record) }
    }

    private static func begin(_ record: RunMetadata) throws -> DisplayedRun {
        let plan = try ParsedPlanWithRawJSON(of: record).plan
        return DisplayedRun(history: RunHistory(record, plan))
    }

    // MARK: The dashboard's state

    func state() async throws -> DashboardState {
        let following = try await current()
        let (history, now) = (following.history, time.now)
        let source = StateCacheKey(
            run: history.record.id,
            events: history.events.count,
            samples: following.samples,
            status: history.status,
            process: history.processID,
            moment: now.milliseconds / 10_000
        )
        if let latest, latest.source == source { return latest.state }
        let report = status(following)
        let state = DashboardState(
            head: head(report, following.history),
            nodes: nodes(
                report,
                following.history.timeline.nodes(now: now).map(following.recoveries.shortening),
                now: now
            ) + (report.tasks ?? []).map { row(of: $0) },
            workloads: Self.workloads(following.health),
            log: following.log
        )
        latest = (source, state)
        return state
    }

    /// Returns the JSON that `evenkeel status --output json` prints.
    func status() async throws -> String { try PrintableJSON.text(of: status(try await current())) + "\n" }

    func hasRunEnded() async throws -> Bool { try await current().history.state.isOver }

    /// Returns the run's HTML report. Nil until the run has finished or was aborted.
    func report() async throws -> String? {
        let history = try await current().history
        guard history.state.isOver else { return nil }
        let location = JournalLocation(stateFolder: StateFolder.folder(of: journal.file))
        let objectives = try await location.objectives(of: try await location.settings())
        let (availability, period) = try await AvailabilityHistoryLoader(location, now: time.now).loadHistory(
            run: .some(history.record.id),
            in: nil,
            zone: .current,
            lookingBack: objectives.map(\.objective.window).max()
        )
        return Document(availability.report(on: period, about: .everything, objectives: objectives), language: .en).html
    }

    // MARK: Reading new events

    private func current() async throws -> DisplayedRun {
        if followedRun == nil { try await open() }
        guard var next = followedRun else { throw UserError("\(journal.file): no run is recorded") }
        let tail = try await journal.follow(next.history.record.id, from: &next.journalPosition)
        if tail.isFromStart {
            let location = next.journalPosition
            next = try Self.begin(next.history.record)
            next.journalPosition = location
        }
        next.history.add(tail.events)
        next.history.loadStatus(
            for: isLast ? RunLock.holderProcessID(journal: journal.file) : nil,
            beside: journal.file
        )
        next.recoveries.add(tail.samples)
        for sample in tail.samples { next.health[sample.subject] = sample }
        next.samples += tail.samples.count
        Self.appendLog(tail.events, in: &next)
        followedRun = next
        return next
    }

    private static func appendLog(_ events: [TimestampedRunEvent], in following: inout DisplayedRun) {
        if following.history.events.count == events.count { following.formatter.follow(following.history.plan) }
        for entry in events.withoutStartsOfAbortsAndUndos where !following.refusals.repeats(entry.event) {
            following.formatter.record(entry)
            for text in following.formatter.shortTexts(for: entry.event) {
                following.lines += 1
                following.log.append(
                    DashboardState.LogLine(
                        number: following.lines,
                        at: entry.at.milliseconds,
                        text: BilingualText(text)
                    )
                )
            }
        }
        following.log = following.log.suffix(maxLogLines)
    }

    private func status(_ following: DisplayedRun) -> RunStatusReport {
        RunStatusReport(following.history, SuggestedCommands(location: location, journal: journal.file))
    }

    // MARK: Parts of the state

    private func head(_ report: RunStatusReport, _ history: RunHistory) -> DashboardState.RunHeader {
        let estimator = RemainingTimeEstimator(
            estimate: history.plan.estimate,
            expected: history.plan.expectedProgress,
            start: history.status?.start,
            versionStep: report.versionStep
        )
        let left = report.isDelayed ? nil : estimator.text(at: time.now, done: report.nodesDone, of: report.nodesTotal)
        return DashboardState.RunHeader(
            run: report.run,
            cluster: report.cluster,
            title: BilingualText(history.plan.request.title),
            state: report.state.rawValue,
            stateLabel: BilingualText(stringLiteral: report.state.label.word),
            stateStyle: [.good: "good", .bad: "bad"][report.state.label.style] ?? "warn",
            reason: report.reason.map { BilingualText($0.shortened(failures: report.failures)) },
            startedAt: history.record.startedAt.milliseconds,
            nodesDone: report.nodesDone,
            nodesTotal: report.nodesTotal,
            timeLeft: left.map { BilingualText($0) },
            next: report.next
        )
    }

    private func nodes(
        _ report: RunStatusReport,
        _ timelines: [NodeTimeline],
        now: Instant
    ) -> [DashboardState.Node] {
        let bars = Dictionary(uniqueKeysWithValues: timelines.map { ($0.name, $0.spans) })
        return report.nodes.map { node -> DashboardState.Node in
            let since = node.since.flatMap { Instant(text: $0)?.milliseconds }
            var shown = bars[node.node, default: []].map { bar in
                let end = bar.interval.end
                return DashboardState.PhaseBar(
                    part: bar.part.rawValue,
                    from: bar.interval.start.milliseconds,
                    to: end >= now ? nil : end.milliseconds
                )
            }
            // No work is done on such a node, so its last phase ends, and a bar of its own shows the time since then.
            if [.failed, .skipped].contains(node.phase), node.cordoned, let since {
                for index in shown.indices where shown[index].to == nil {
                    shown[index].to = max(since, shown[index].from)
                }
                shown.append(DashboardState.PhaseBar(part: node.phase.rawValue, from: since, to: nil))
            }
            return DashboardState.Node(
                node: node.node,
                wave: node.wave,
                phase: node.phase.rawValue,
                state: BilingualText(stringLiteral: node.phase.label),
                since: since,
                text: BilingualText(node.explanation),
                bars: shown,
                next: node.next
            )
        }
    }

    /// Builds the dashboard row for a task (work between waves). The page shows the row while the task runs or needs
    /// the user.
    private func row(of task: RunStatusReport.TaskEntry) -> DashboardState.Node {
        let summary = task.summary
        let start = summary.startedAt.flatMap { Instant(text: $0)?.milliseconds }
        let end = summary.endedAt.flatMap { Instant(text: $0)?.milliseconds }
        let phase: NodePhase =
            switch summary.state {
            case .running, .unfinished: .inMaintenance
            case .failed: .failed
            case .done: .recovered
            case .skipped, .notNeeded: .skipped
            case .waiting: .pending
            }
        return DashboardState.Node(
            node: summary.label,
            wave: 0,
            phase: phase.rawValue,
            state: BilingualText(stringLiteral: summary.state.label),
            since: end ?? start,
            text: BilingualText(task.explanation),
            bars: start.map { [DashboardState.PhaseBar(part: "service", from: $0, to: end)] } ?? []
        )
    }

    private static func workloads(
        _ health: [RunHealthSample.SampledObjectID: RunHealthSample]
    ) -> [DashboardState.Workload] {
        var keep: [WorkloadID: Int] = [:]
        for case (.budget, let sample) in health {
            for workload in sample.workloads { keep[workload] = max(keep[workload] ?? 0, sample.wanted) }
        }
        return health.compactMap { subject, sample -> DashboardState.Workload? in
            guard case .workload(let id) = subject else { return nil }
            return DashboardState.Workload(
                name: "\(id.namespace)/\(id.name)",
                ready: sample.healthy,
                wanted: sample.wanted,
                minReady: keep[id],
                isObserved: sample.observed
            )
        }.sorted { $0.name < $1.name }
    }
}
