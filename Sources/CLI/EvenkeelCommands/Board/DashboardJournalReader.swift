import Availability
import ClusterModel
import Execution
import Foundation
import Planning
import Reporting
import Rollout
import Storage
import Support

/// Reads a run's record for a board, and later only what is new in it.
actor DashboardJournalReader {
    private let journal: SQLiteJournal
    /// The run that was asked for; nil for the last one.
    private let runID: String?
    private let place: JournalLocation
    private let time: any WallClock
    private var following: FollowedRun?
    private var isLast = true
    /// What was put into the languages of the page: a thousand nodes say the same again and again.
    private var texts: [String: BilingualText] = [:]

    private static let mostLines = 300

    private struct FollowedRun {
        var story: RunHistory
        var place = JournalPosition()
        var bars: NodeGanttBars
        var health: [RunHealthSample.Subject: RunHealthSample] = [:]
        var log: [DashboardState.LogLine] = []
        var lines = 0
        var refusals = RepeatedEvictionDenialFilter()
        var samples = 0
    }

    /// What a state was made of. Where none of it has changed, the state has not either, but for the time that is left.
    private struct StateCacheKey: Hashable {
        var run: String
        var events: Int
        var samples: Int
        var standing: RunStatus?
        var process: Int?
        var moment: Int64
    }

    private var latest: (source: StateCacheKey, state: DashboardState)?

    /// - Parameters:
    ///   - file: the journal's.
    ///   - run: nil for the last one.
    ///   - place: how the journal was found, for the commands that are shown.
    init(_ file: String, run: String?, place: JournalLocation, time: some WallClock) throws {
        journal = try SQLiteJournal.openForReading(path: file)
        (runID, self.place, self.time) = (run, place, time)
    }

    /// Finds the run again: there may be a later one.
    func open() async throws {
        let runs = try await journal.runs()
        let record = try JournalLocation.pick(runID, of: runs, in: journal.file)
        isLast = record.id == runs.first?.id
        if following?.story.record.id != record.id { following = try Self.begin(record) }
    }

    private static func begin(_ record: RunRecord) throws -> FollowedRun {
        let plan = try LoadedPlan(of: record).plan
        return FollowedRun(story: RunHistory(record, plan), bars: NodeGanttBars(of: plan))
    }

    // MARK: What is shown

    func state() async throws -> DashboardState {
        let following = try await current()
        let (story, now) = (following.story, time.now)
        let source = StateCacheKey(
            run: story.record.id,
            events: story.events.count,
            samples: following.samples,
            standing: story.standing,
            process: story.process,
            moment: now.milliseconds / 10_000
        )
        if let latest, latest.source == source { return latest.state }
        let report = status(following)
        let state = DashboardState(
            head: head(report, following.story),
            nodes: nodes(report, following.bars.bars(at: now), now: now),
            workloads: Self.workloads(following.health),
            log: following.log
        )
        latest = (source, state)
        return state
    }

    /// As `evenkeel status --output json` prints it.
    func status() async throws -> String { try Console.json(status(try await current())) + "\n" }

    /// The run's report as a page, once the run has come to its end.
    func report() async throws -> String? {
        let story = try await current().story
        guard [.finished, .aborted].contains(story.state) else { return nil }
        let place = JournalLocation(state: StateFolder.folder(of: journal.file))
        let objectives = try await place.objectives(of: try await place.settings())
        let (ledger, period) = try await AvailabilityHistoryLoader(place, now: time.now).ledger(
            run: .some(story.record.id),
            in: nil,
            zone: .current,
            lookingBack: objectives.map(\.objective.window).max()
        )
        return HTMLReportPage.render(
            ledger.report(on: period, about: .everything, objectives: objectives),
            language: .en
        )
    }

    // MARK: Reading on

    private func current() async throws -> FollowedRun {
        if following == nil { try await open() }
        guard var next = following else { throw UserError("\(journal.file): no run is recorded") }
        let tail = try await journal.follow(next.story.record.id, from: &next.place)
        if tail.isWhole {
            let place = next.place
            next = try Self.begin(next.story.record)
            next.place = place
        }
        next.story.add(tail.events)
        next.story.look(for: isLast ? RunLock.process(journal: journal.file) : nil, beside: journal.file)
        next.bars.add(tail.events)
        for sample in tail.samples { next.health[sample.subject] = sample }
        next.samples += tail.samples.count
        Self.note(tail.events, in: &next)
        following = next
        return next
    }

    private static func note(_ events: [RecordedEvent], in following: inout FollowedRun) {
        let lines = RunLogFormatter(scope: .nodes)
        for entry in events where !following.refusals.repeats(entry.event) {
            for text in lines.shortTexts(for: entry.event) {
                following.lines += 1
                following.log.append(
                    DashboardState.LogLine(
                        number: following.lines,
                        at: entry.at.milliseconds,
                        text: BilingualText(TerminalText.plain(text))
                    )
                )
            }
        }
        following.log = following.log.suffix(mostLines)
    }

    private func status(_ following: FollowedRun) -> RunStatusReport {
        RunStatusReport(following.story, SuggestedCommands(place: place, journal: journal.file))
    }

    // MARK: Parts of the state

    private func head(_ report: RunStatusReport, _ story: RunHistory) -> DashboardState.RunHeader {
        let left = RemainingTimeEstimator(estimate: story.plan.estimate, start: story.standing?.start)
        return DashboardState.RunHeader(
            run: report.run,
            cluster: report.cluster,
            title: BilingualText(story.plan.campaign.title),
            state: report.state.rawValue,
            word: BilingualText(report.state.shown.word),
            look: [.good: "good", .bad: "bad"][report.state.shown.style] ?? "warn",
            reason: report.reason.map { BilingualText($0) },
            startedAt: story.record.startedAt.milliseconds,
            nodesDone: report.nodesDone,
            nodesTotal: report.nodesTotal,
            left: left.text(at: time.now, done: report.nodesDone, of: report.nodesTotal).map { BilingualText($0) },
            next: report.next
        )
    }

    private func text(_ english: String) -> BilingualText {
        if let known = texts[english] { return known }
        // Names and times make ever new texts.
        if texts.count > 10_000 { texts = [:] }
        let text = BilingualText(english)
        texts[english] = text
        return text
    }

    private func nodes(
        _ report: RunStatusReport,
        _ bars: [String: [NodeGanttBars.Bar]],
        now: Instant
    ) -> [DashboardState.Node] {
        report.nodes.map { node in
            DashboardState.Node(
                node: node.node,
                wave: node.wave,
                phase: node.phase.rawValue,
                state: text(node.phase.shown),
                since: node.since.flatMap { Instant(text: $0)?.milliseconds },
                text: text(node.explanation),
                bars: bars[node.node, default: []].map { bar in
                    let end = bar.interval.end
                    return DashboardState.PhaseBar(
                        part: bar.part.rawValue,
                        from: bar.interval.start.milliseconds,
                        to: end >= now ? nil : end.milliseconds
                    )
                }
            )
        }
    }

    private static func workloads(_ health: [RunHealthSample.Subject: RunHealthSample]) -> [DashboardState.Workload] {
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
                keep: keep[id],
                isObserved: sample.observed
            )
        }.sorted { $0.name < $1.name }
    }
}
