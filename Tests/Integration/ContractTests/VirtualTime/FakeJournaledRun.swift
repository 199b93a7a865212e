import ClusterModel
import Execution
import PlanModel
import Rollout

/// The last run in the simulation, with its plan and journal.
struct FakeJournaledRun {
    let id: String
    let entry: String
    /// The playbook revision that the run was planned with.
    let playbook: Int
    var updates: PlannedUpdates?
    let outline: RunStateMachineConfiguration
    /// The start conditions of the run's last process.
    var terms = RunStartSettings()
    var window: SimulatedMaintenanceWindow?
    private(set) var timeline: RunTimeline
    /// The state that results from replaying `events`.
    private(set) var rollout: RunView
    /// True if the state folder has the journal. Otherwise `events` come from the copy in the cluster.
    var isLocal = true
    private var lastSummary: (isAtWork: Bool, summary: UnattendedRunSummary)?

    /// Plans the first node as the canary wave, and the others in waves of two.
    init(id: String, of entry: SimulatedMaintenanceEntry, nodes: [String], _ traits: MaintenanceSimulationOptions) {
        let pairs = stride(from: 1, to: nodes.count, by: 2).map { Array(nodes[$0...].prefix(2)) }
        var outline = RunStateMachineConfiguration(
            waves: zip(1..., [[nodes[0]]] + pairs).map {
                Wave(number: $0, rounds: 1, nodes: $1, moves: [], version: nil, isCanary: $0 == 1)
            },
            steps: Dictionary(uniqueKeysWithValues: nodes.map { ($0, ["patch", "reboot"]) }),
            nodesToPrepare: Set(nodes),
            soak: traits.soak,
            pace: traits.pace,
            maxOut: .count(3),
            gates: HealthGatesByTrigger(waves: ["alarms"]),
            onWindowClose: traits.onWindowClose,
            expected: ExpectedDurations(maintenance: traits.expectedTime)
        )
        outline.run = id
        let start = SimulatedMaintenanceWindow.start
        let plan = Plan(
            request: PlanRequest(purpose: .maintenance),
            policy: MaintenancePolicy(),
            createdAt: start,
            waves: outline.waves,
            findings: [],
            bounds: WaveAndEvictionLowerBounds(waves: 1, rounds: 1, evictions: 0)
        )
        timeline = RunTimeline(RunMetadata(id: id, startedAt: start, startedBy: "", cluster: "", plan: ""), plan)
        (self.id, self.entry, playbook, self.outline, rollout) = (
            id, entry.name, entry.playbook, outline, RunView(outline)
        )
    }

    var events: [TimestampedRunEvent] { timeline.events }
    var isOver: Bool { rollout.conclusion == .finished || rollout.conclusion == .aborted }

    mutating func append(_ entry: TimestampedRunEvent) {
        timeline.add(entry)
        rollout.apply(entry.event, at: entry.at)
        lastSummary = nil
    }

    mutating func summary(isAtWork: Bool) -> UnattendedRunSummary {
        if let lastSummary, lastSummary.isAtWork == isAtWork { return lastSummary.summary }
        timeline.hasProcess = isAtWork
        var summary = UnattendedRunSummary(timeline)
        (summary.isOnlyInCluster, summary.playbookDigest) = (!isLocal, "\(entry) \(playbook)")
        lastSummary = (isAtWork, summary)
        return summary
    }

    /// Simulates the loss of the state folder: only the checkpoint in the cluster remains. A halt for an unreachable
    /// API was never saved there.
    mutating func loseJournal() {
        guard isLocal else { return }
        var (digest, state) = (RunCheckpoint(), RunView(outline))
        for entry in events {
            if case .halted(_, .clusterUnreachable) = entry.event { continue }
            digest.add(entry, to: state.recorded)
            state.apply(entry.event, at: entry.at)
        }
        let start = events[0].at
        let record = RunMetadata(id: id, startedAt: start, startedBy: "", cluster: "", plan: "")
        let copy = RunStateStoredInCluster(run: record, holder: "", user: "", savedAt: start)
        (timeline, rollout, isLocal) = (RunTimeline(timeline.record, timeline.plan), RunView(outline), false)
        for entry in copy.withWaves(of: state.recorded, planned: outline.waves).withCheckpoint(digest).replayEvents {
            append(entry)
        }
    }
}

/// A simulated process that executes the run. The real `RunStateMachine` makes its decisions.
struct FakeRunProcess {
    var rollout: RunStateMachine
    var worker: MaintenanceRuleChecker.RunProcessInfo
    /// How far the process's time is ahead of the simulation's monotonic time. The process reads the clock only at its
    /// start.
    let clockOffset: Duration
    /// The effects in progress, each with its end time.
    var pending: [(end: Instant, effect: RunEffect)] = []
    var wake: Instant?

    var nextTimer: Instant? { pending.reduce(wake) { min($0 ?? $1.end, $1.end) } }
}
