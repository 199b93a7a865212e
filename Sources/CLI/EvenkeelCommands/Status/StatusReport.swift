import ClusterModel
import Execution
import Planning
import Reporting
import Rollout

/// How a run stands, for programs; the text is made of the same values.
struct StatusReport: Encodable {
    struct Entry: Encodable {
        var node: String
        var wave: Int
        var phase: NodePhase
        var stepsDone: Int
        var steps: Int
        var cordoned: Bool
        var since: String?
        var explanation: String
        /// Why it is cordoned although the run is done with it; nil where it is not.
        var leftCordoned: String?
        /// What its next phase waits for; nil where it waits for nothing, and where no process is at work.
        var wait: Waiting?
        /// The step that is at work on its machine.
        var work: Work?
        /// Why it has failed.
        var failure: String?
        /// The last lines that its failed step has written.
        var output: [String]?
    }

    struct Waiting: Encodable {
        var reason: String
        var since: String
        /// When the run gives up on it.
        var until: String?

        init(_ wait: Wait) {
            (reason, since, until) = (wait.reason, "\(wait.since)", wait.until.map { "\($0)" })
        }
    }

    struct Work: Encodable {
        var step: String
        var since: String
        /// When its present script or reboot has failed.
        var until: String?
        /// How long the step took on the other nodes, as a median.
        var usualSeconds: Double?
        /// It takes far longer than there.
        var isSlow: Bool
        /// The last lines that it has written.
        var output: [String]

        init(_ work: StepAtWork, at now: Instant) {
            (step, since, until) = (work.name, "\(work.since)", work.until.map { "\($0)" })
            (usualSeconds, isSlow, output) = (work.usual?.seconds, work.isSlow(at: now), work.output)
        }
    }

    /// A node that a person has drained without a plan, and that Evenkeel has not uncordoned since.
    struct Drained: Encodable {
        var node: String
        var who: String
        var at: String
        /// False where the node was only cordoned.
        var wasDrained: Bool
    }

    struct Hand: Encodable {
        var who: String
        var process: Int
        var release: String
        var plan: String
        var at: String
    }

    var run: String
    var cluster: String
    var state: RunStory.State
    var reason: String?
    /// What the run as a whole waits for; nil where its nodes are at work, and where no process is.
    var wait: Waiting?
    /// The process on this machine that is at work.
    var process: Int?
    var startedAt: String
    var startedBy: String
    /// SHA-256 of the plan file.
    var plan: String
    var wave: Int
    var waves: Int
    var nodesDone: Int
    var nodesTotal: Int
    var nodes: [Entry]
    /// Nodes that the campaign was about and that it does not serve.
    var leftOut: [LeftOut]
    var hands: [Hand]
    var waivers: [String]
    /// Nodes that people may have forgotten.
    var drainedByHand: [Drained]
    /// What to type next.
    var next: String?
    /// Why a run that is not over has no process.
    var stoppedBy: RunSummary.Stop?
    /// Its windows, and the entry and order that started it.
    var terms: RunTerms?
    /// Nil where no unattended maintenance has ever run here.
    var maintenance: MaintenanceStatus?

    init(_ story: RunStory, _ commands: RunCommands = RunCommands(), _ drained: [HandDrains.Entry] = []) {
        drainedByHand = drained.map { Drained(node: $0.node, who: $0.who, at: "\($0.at)", wasDrained: $0.wasDrained) }
        let rollout = story.rollout
        run = story.record.id
        cluster = story.record.cluster
        state = story.state
        reason = story.reason
        wait = story.standing?.wait.map(Waiting.init)
        process = story.process
        startedAt = "\(story.record.startedAt)"
        startedBy = story.record.startedBy
        plan = story.hash
        (wave, waves) = rollout.waveNumbers
        nodes = Self.entries(story)
        leftOut = LeftOut.all(of: story.plan, story.events)
        let missing = Set(leftOut.map(\.node))
        nodesDone = nodes.count {
            [.returned, .recovered, .skipped].contains($0.phase) && !missing.contains($0.node)
        }
        nodesTotal = missing.union(nodes.map(\.node)).count
        hands = story.hands.map { hand, at in
            Hand(who: hand.who, process: hand.process, release: hand.release, plan: hand.plan, at: "\(at)")
        }
        waivers = story.waivers
        next = story.next(commands)
        let summary = story.summary
        if case .stopped(let stop) = summary.state { stoppedBy = stop }
        terms = summary.terms.flatMap { $0.windows.isEmpty && $0.maintenance == nil ? nil : $0 }
    }

    /// In the order of the waves.
    private static func entries(_ story: RunStory) -> [Entry] {
        let explanation = story.words
        let left = leftCordoned(story.events)
        let output = lastWords(story.events)
        let live = Dictionary(
            (story.standing?.nodes ?? []).map { ($0.node, $0) },
            uniquingKeysWith: { _, last in last }
        )
        let now = story.standing?.at ?? Instant(milliseconds: 0)
        var seen: Set<String> = []
        return story.rollout.outline.waves.flatMap { wave in
            wave.nodes.filter { seen.insert($0).inserted }.compactMap { node in
                guard let progress = story.rollout.nodes[node] else { return nil }
                // The journal may be further by now.
                let present = live[node].flatMap { $0.phase == progress.phase ? $0 : nil }
                return Entry(
                    node: node,
                    wave: wave.number,
                    phase: progress.phase,
                    stepsDone: progress.stepsDone,
                    steps: story.rollout.outline.steps[node, default: []].count,
                    cordoned: progress.isCordoned,
                    since: progress.since.milliseconds == 0 ? nil : "\(progress.since)",
                    explanation: present?.work?.text(at: now) ?? present?.wait?.reason ?? explanation.text(of: node),
                    leftCordoned: [.returned, .recovered].contains(progress.phase) ? left[node] : nil,
                    wait: present?.wait.map(Waiting.init),
                    work: present?.work.map { Work($0, at: now) },
                    failure: progress.phase == .failed ? progress.failure?.reason : nil,
                    output: progress.phase == .failed ? output[node] : nil
                )
            }
        }
    }

    /// By node, the last three lines of the step that failed last: the very last one often says the least.
    private static func lastWords(_ events: [RecordedEvent]) -> [String: [String]] {
        events.reduce(into: [:]) { words, entry in
            guard case .stepFinished(let node, _, let report) = entry.event else { return }
            let lines = report.output.split(whereSeparator: \.isNewline).filter { !$0.allSatisfy(\.isWhitespace) }
            words[node] = report.outcome == .failed && !lines.isEmpty ? lines.suffix(3).map(String.init) : nil
        }
    }

    /// Nodes that a run served by a waiver keep the cordon that somebody else had given them.
    private static func leftCordoned(_ events: [RecordedEvent]) -> [String: String] {
        events.reduce(into: [:]) { left, entry in
            switch entry.event {
            case .left(let node, let reason): left[node] = reason
            case .cordoned(let node), .uncordoned(let node): left[node] = nil
            default: break
            }
        }
    }
}
