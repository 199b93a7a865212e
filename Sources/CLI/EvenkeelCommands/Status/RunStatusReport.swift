import ClusterModel
import Execution
import Planning
import Reporting
import Rollout

/// How a run stands, for programs; the text is made of the same values.
struct RunStatusReport: Encodable {
    struct NodeEntry: Encodable {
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
        var wait: WaitEntry?
        /// The step that is at work on its machine.
        var runningStep: RunningStepEntry?
        /// Why it has failed.
        var failure: String?
        /// The last lines that its failed step has written.
        var output: [String]?

        private enum CodingKeys: String, CodingKey {
            case node, wave, phase, stepsDone, steps, cordoned, since, explanation, leftCordoned, wait
            case runningStep = "work"
            case failure, output
        }
    }

    struct WaitEntry: Encodable {
        var reason: String
        var since: String
        /// When the run gives up on it.
        var until: String?

        init(_ wait: WaitDescription) {
            (reason, since, until) = (wait.reason, "\(wait.since)", wait.until.map { "\($0)" })
        }
    }

    struct RunningStepEntry: Encodable {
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

        init(_ work: RunningStepStatus, at now: Instant) {
            (step, since, until) = (work.name, "\(work.since)", work.until.map { "\($0)" })
            (usualSeconds, isSlow, output) = (work.medianDuration?.seconds, work.isSlow(at: now), work.output)
        }
    }

    /// A node that a person has drained without a plan, and that Evenkeel has not uncordoned since.
    struct ManuallyDrainedNode: Encodable {
        var node: String
        var who: String
        var at: String
        /// False where the node was only cordoned.
        var wasDrained: Bool
    }

    struct SessionEntry: Encodable {
        var who: String
        var process: Int
        var release: String
        var plan: String
        var at: String
    }

    var run: String
    var cluster: String
    var state: RunHistory.State
    var reason: String?
    /// What the run as a whole waits for; nil where its nodes are at work, and where no process is.
    var wait: WaitEntry?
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
    var nodes: [NodeEntry]
    /// Nodes that the campaign was about and that it does not serve.
    var skippedNodes: [SkippedNodeEntry]
    var sessions: [SessionEntry]
    var waivers: [String]
    /// Nodes that people may have forgotten.
    var manuallyDrained: [ManuallyDrainedNode]
    /// What to type next.
    var next: String?
    /// Why a run that is not over has no process.
    var stoppedBy: RunSummary.StopCause?
    /// Its windows, and the entry and order that started it.
    var terms: RunStartConditions?
    /// Nil where no unattended maintenance has ever run here.
    var maintenance: UnattendedMaintenanceStatus?

    init(
        _ history: RunHistory,
        _ commands: SuggestedCommands = SuggestedCommands(),
        _ drained: [ManualDrainRecords.CordonedNode] = []
    ) {
        manuallyDrained = drained.map {
            ManuallyDrainedNode(node: $0.node, who: $0.who, at: "\($0.at)", wasDrained: $0.wasDrained)
        }
        let stateMachine = history.stateMachine
        run = history.record.id
        cluster = history.record.cluster
        state = history.state
        reason = history.reason
        wait = history.status?.wait.map(WaitEntry.init)
        process = history.process
        startedAt = "\(history.record.startedAt)"
        startedBy = history.record.startedBy
        plan = history.planDigest
        (wave, waves) = stateMachine.waveNumbers
        nodes = Self.entries(history)
        skippedNodes = SkippedNodeEntry.all(of: history.plan, history.events)
        let missing = Set(skippedNodes.map(\.node))
        nodesDone = nodes.count {
            [.returned, .recovered, .skipped].contains($0.phase) && !missing.contains($0.node)
        }
        nodesTotal = missing.union(nodes.map(\.node)).count
        sessions = history.sessions.map { session, at in
            SessionEntry(
                who: session.user,
                process: session.process,
                release: session.release,
                plan: session.plan,
                at: "\(at)"
            )
        }
        waivers = history.waivers
        next = history.next(commands)
        let summary = history.summary
        if case .stopped(let stop) = summary.state { stoppedBy = stop }
        terms = summary.conditions.flatMap { $0.windows.isEmpty && $0.maintenance == nil ? nil : $0 }
    }

    /// In the order of the waves.
    private static func entries(_ history: RunHistory) -> [NodeEntry] {
        let explanation = history.nodeStatusText
        let left = leftCordoned(history.events)
        let output = failedStepOutput(history.events)
        let live = Dictionary(
            (history.status?.nodes ?? []).map { ($0.node, $0) },
            uniquingKeysWith: { _, last in last }
        )
        let now = history.status?.at ?? Instant(milliseconds: 0)
        var seen: Set<String> = []
        return history.stateMachine.spec.waves.flatMap { wave in
            wave.nodes.filter { seen.insert($0).inserted }.compactMap { node in
                guard let progress = history.stateMachine.nodes[node] else { return nil }
                // The journal may be further by now.
                let present = live[node].flatMap { $0.phase == progress.phase ? $0 : nil }
                return NodeEntry(
                    node: node,
                    wave: wave.number,
                    phase: progress.phase,
                    stepsDone: progress.stepsDone,
                    steps: history.stateMachine.spec.steps[node, default: []].count,
                    cordoned: progress.isCordoned,
                    since: progress.since.milliseconds == 0 ? nil : "\(progress.since)",
                    explanation: present?.runningStep?.text(at: now) ?? present?.wait?.reason
                        ?? explanation.text(of: node),
                    leftCordoned: [.returned, .recovered].contains(progress.phase) ? left[node] : nil,
                    wait: present?.wait.map(WaitEntry.init),
                    runningStep: present?.runningStep.map { RunningStepEntry($0, at: now) },
                    failure: progress.phase == .failed ? progress.failure?.reason : nil,
                    output: progress.phase == .failed ? output[node] : nil
                )
            }
        }
    }

    /// By node, the last three lines of the step that failed last: the very last one often says the least.
    private static func failedStepOutput(_ events: [RecordedEvent]) -> [String: [String]] {
        events.reduce(into: [:]) { outputByNode, entry in
            guard case .stepFinished(let node, _, let report) = entry.event else { return }
            let lines = report.output.split(whereSeparator: \.isNewline).filter { !$0.allSatisfy(\.isWhitespace) }
            outputByNode[node] = report.outcome == .failed && !lines.isEmpty ? lines.suffix(3).map(String.init) : nil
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

    private enum CodingKeys: String, CodingKey {
        case run, cluster, state, reason, wait, process, startedAt, startedBy, plan, wave, waves, nodesDone, nodesTotal,
            nodes
        case skippedNodes = "leftOut"
        case sessions = "hands"
        case waivers
        case manuallyDrained = "drainedByHand"
        case next, stoppedBy, terms, maintenance
    }
}
