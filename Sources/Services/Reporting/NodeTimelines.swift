import ClusterModel
import Planning
import Rollout

/// The timelines of all nodes of a plan, built from the run's events in one pass.
struct NodeTimelines {
    /// The timelines of all nodes, in the order of the nodes in the plan.
    private(set) var all: [NodeTimeline] = []
    private var wavesDone = 0
    private var isOver = false
    /// True for a manual drain, which ends with the node cordoned until the user uncordons it.
    private let awaitsUncordon: Bool
    /// The number of the wave that the run has started most recently.
    private var currentWave = 1
    private var indexByNode: [String: Int] = [:]
    /// The nodes of each wave by its number.
    private var waves: [Int: [String]]

    /// Builds the timelines from a run's events. Unfinished work ends at `end`. A node that is still cordoned counts as
    /// out of service until `now`.
    init(of plan: Plan, events: [TimestampedRunEvent], samples: [RunHealthSample], until end: Instant, now: Instant) {
        self.init(of: plan)
        for entry in events { apply(entry.event, at: entry.at) }
        updateAll { $0.endWork(at: end) }
        close(at: max(end, now), WorkloadRecoveryTimes(samples))
    }

    init(of plan: Plan) {
        awaitsUncordon = plan.request.awaitsUncordon
        waves = Dictionary(plan.waves.map { ($0.number, $0.nodes) }, uniquingKeysWith: { first, _ in first })
        for wave in plan.waves {
            for node in wave.nodes where indexByNode[node] == nil {
                indexByNode[node] = all.count
                all.append(NodeTimeline(name: node, wave: wave.number))
            }
        }
    }

    /// Ends all unfinished phases at `end`.
    mutating func close(at end: Instant, _ recoveries: WorkloadRecoveryTimes) {
        updateAll {
            $0.close(at: end, isOver: false)
            $0.endRecoveryTime(at: end)
            $0.shortenRecoveries(by: recoveries)
        }
    }

    mutating func apply(_ event: RunEvent, at instant: Instant) {
        if event.isReadinessChange { return }
        if isOver {
            // After the run, a cordoned node stays out of service until it is uncordoned.
            if case .uncordoned(let node) = event { updateNode(node) { $0.close(at: instant) } }
            return
        }
        defer { if let node = event.node { updateNode(node) { $0.touch(at: instant) } } }
        switch event {
        case .finished, .aborted:
            isOver = true
            updateAll { $0.endWork(at: instant) }
        case .waveAdmitted(let wave, _):
            // A takeover from an older release numbers the waves from 1 without gaps. An event from before that
            // takeover can still have the old, higher number.
            let number = min(wave, openWaves.min() ?? wave)
            currentWave = number
            updateNodes(of: number) { $0.admit(to: number) }
        case .startedEarly(let node, _): startEarly(node)
        case .replanned(_, let waves): numberReplannedWaves(waves)
        case .waveFinished(let wave):
            wavesDone = wave
            // Update all nodes, not only those of the finished wave. After replanning, a finished node might no longer
            // be listed in its wave.
            updateAll { $0.recordRecovery(at: instant) }
        case .cordoned(let node): updateNode(node) { $0.cordon(at: instant) }
        case .drained(let node), .evacuated(let node): updateNode(node) { $0.drained(at: instant) }
        case .stepFinished(let node, let step, let report): updateNode(node) { $0.add(report, as: step, at: instant) }
        case .undoing(let node, _): updateNode(node) { $0.hasUndoneLastStep = false }
        case .undone(let node, _, let report): updateNode(node) { $0.hasUndoneLastStep = report.outcome != .failed }
        case .probeUnavailable(let node, _): updateNode(node) { $0.awaitsFirstPod = true }
        case .podStarted(let node, _): updateNode(node) { $0.awaitsFirstPod = false }
        case .verified(let node): updateNode(node) { $0.recordVerified(at: instant) }
        case .uncordoned(let node): updateNode(node) { $0.uncordon(at: instant) }
        case .foundUncordoned(let node): updateNode(node) { $0.markFoundUncordoned() }
        case .recovered(let node): updateNode(node) { $0.recordRecovery(at: instant) }
        case .leftCordoned(let node, _): updateNode(node) { if $0.state == .returning { $0.uncordon(at: instant) } }
        case .retired(let node) where awaitsUncordon: updateNode(node) { $0.endWork(at: instant, as: .returned) }
        case .retired(let node), .deleted(let node): updateNode(node) { $0.retire(at: instant) }
        case .nodeFailed(let node, let phase, _): updateNode(node) { $0.fail(in: phase) }
        case .nodeCleared(let node, _): updateNode(node) { $0.resetFailure() }
        case .resumed: updateAll { $0.resetFailure() }
        // A node that a user has skipped might stay cordoned, and so out of service.
        case .skipped(let node, _, .some(.byUser)): updateNode(node) { $0.endWork(at: instant, as: .skipped) }
        case .skipped(let node, _, _): updateNode(node) { $0.skip(at: instant) }
        case .evictionAdmitted(let node, let pod, let uid), .deletionAdmitted(let node, let pod, let uid, _):
            updateNode(node) { $0.recordEviction(of: pod, uid: uid) }
        case .rebooting(let node, _, _): updateNode(node) { $0.reboot(at: instant) }
        default: break
        }
    }

    private mutating func startEarly(_ node: String) {
        let present = currentWave
        // Move the node from its next planned wave to the current wave. An upgrade over several versions lists the node
        // in further waves. Keep those entries.
        let plannedWave = waves.filter { $0.key > present && $0.value.contains(node) }.keys.min()
        if let plannedWave { waves[plannedWave]?.removeAll { $0 == node } }
        waves[present, default: []].append(node)
        updateNode(node) { $0.admit(to: present) }
    }

    /// Replaces the unfinished waves with the replanned waves. Numbering continues from the first non-empty unfinished
    /// wave.
    private mutating func numberReplannedWaves(_ waves: [PlannedWave]) {
        let open = openWaves
        let first = open.min() ?? wavesDone + 1
        for number in open { self.waves[number] = nil }
        for (offset, wave) in waves.enumerated() {
            let number = wave.number ?? first + offset
            self.waves[number] = wave.nodes
            updateNodes(of: number) { if $0.state == .pending { $0.wave = number } }
        }
    }

    /// The numbers of the unfinished waves that still have nodes.
    private var openWaves: [Int] { Array(waves.filter { $0.key > wavesDone && !$0.value.isEmpty }.keys) }

    private mutating func updateNodes(of wave: Int, _ change: (inout NodeTimeline) -> Void) {
        for node in waves[wave, default: []] { updateNode(node, change) }
    }

    private mutating func updateNode(_ name: String, _ change: (inout NodeTimeline) -> Void) {
        if let index = indexByNode[name] { change(&all[index]) }
    }

    private mutating func updateAll(_ change: (inout NodeTimeline) -> Void) {
        for index in all.indices { change(&all[index]) }
    }
}
