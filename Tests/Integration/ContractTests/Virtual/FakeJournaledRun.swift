import ClusterModel
import Execution
import Planning
import Rollout

/// The cluster's last run: its plan and its journal.
struct FakeJournaledRun {
    let id: String
    let entry: String
    /// See ``SiteEntry/playbook``.
    let playbook: Int
    let outline: RunSpec
    /// What its last process was started with.
    var terms = RunStartConditions()
    var window: SimulatedMaintenanceWindow?
    private(set) var events: [RecordedEvent] = []
    /// The state after `events`, as a reader of the journal has it.
    private(set) var rollout: RunStateMachine
    /// The state folder has its journal. Otherwise `events` are those of the cluster's copy.
    var isLocal = true
    private var lastSummary: (isAtWork: Bool, summary: RunSummary)?

    /// The first node is the canary, and the others go in pairs.
    init(id: String, of entry: SimulatedMaintenanceEntry, nodes: [String], _ traits: MaintenanceSimulationOptions) {
        let pairs = stride(from: 1, to: nodes.count, by: 2).map { Array(nodes[$0...].prefix(2)) }
        var outline = RunSpec(
            waves: zip(1..., [[nodes[0]]] + pairs).map {
                Wave(number: $0, rounds: 1, nodes: $1, moves: [], version: nil, isCanary: $0 == 1)
            },
            steps: Dictionary(uniqueKeysWithValues: nodes.map { ($0, ["patch", "reboot"]) }),
            nodesToPrepare: Set(nodes),
            soak: traits.soak,
            pace: traits.pace,
            maxOut: .count(3),
            gates: GateNames(waves: ["alarms"]),
            onWindowClose: traits.onWindowClose,
            expected: ExpectedDurations(maintenance: traits.expectedTime)
        )
        outline.run = id
        (self.id, self.entry, playbook, self.outline, rollout) = (
            id, entry.name, entry.playbook, outline, RunStateMachine(outline)
        )
    }

    var isOver: Bool { rollout.conclusion == .finished || rollout.conclusion == .aborted }

    mutating func append(_ entry: RecordedEvent) {
        events.append(entry)
        rollout.apply(entry.event, at: entry.at)
        lastSummary = nil
    }

    mutating func summary(isAtWork: Bool) -> RunSummary {
        if let lastSummary, lastSummary.isAtWork == isAtWork { return lastSummary.summary }
        var summary = RunSummary(id: id, events, rollout, isRunning: isAtWork)
        summary.isOnlyInCluster = !isLocal
        lastSummary = (isAtWork, summary)
        return summary
    }

    /// Only what the real digest keeps in the cluster is left. A halt for a lost API has never arrived there.
    mutating func loseJournal() {
        guard isLocal else { return }
        var (digest, state) = (RunCheckpoint(), RunStateMachine(outline))
        for entry in events {
            if case .halted(_, .clusterUnreachable) = entry.event { continue }
            digest.add(entry, in: state.wave)
            state.apply(entry.event, at: entry.at)
        }
        let start = events[0].at
        let record = RunRecord(id: id, startedAt: start, startedBy: "", cluster: "", plan: "")
        let copy = SharedRunState(run: record, holder: "", user: "", savedAt: start)
        (events, rollout, isLocal) = ([], RunStateMachine(outline), false)
        for entry in copy.withWaves(of: state, planned: outline.waves).withCheckpoint(digest).replayEvents {
            append(entry)
        }
    }
}

/// A process at work on the run. The real ``Rollout`` makes its decisions.
struct FakeRunProcess {
    var rollout: RunStateMachine
    var worker: MaintenanceRuleChecker.RunProcessInfo
    /// How far its own time is ahead of the site's. It reads the clock only at its start.
    let clockOffset: Duration
    /// What it has asked for, and when that ends.
    var pending: [(end: Instant, effect: RunEffect)] = []
    var wake: Instant?

    var nextTimer: Instant? { pending.reduce(wake) { min($0 ?? $1.end, $1.end) } }
}
