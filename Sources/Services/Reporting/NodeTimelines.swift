import ClusterModel
import Planning
import Rollout

/// The stories of all nodes of a plan, folded over the run's events in one pass.
struct NodeTimelines {
    /// In the plan's order.
    private(set) var all: [NodeTimeline] = []
    private var wavesDone = 0
    private var isOver = false
    /// A drain by hand ends with the node out of service, and waits for somebody to uncordon it.
    private let awaitsUncordon: Bool
    /// The number of the wave that was admitted last.
    private var currentWave = 1
    private var indexByNode: [String: Int] = [:]
    /// The nodes of each wave by its number.
    private var waves: [Int: [String]]

    /// What has not ended at `end` counts up to it; a node that is still cordoned is out of service up to `now`.
    init(of plan: Plan, events: [RecordedEvent], until end: Instant, now: Instant) {
        self.init(of: plan)
        for entry in events { apply(entry.event, at: entry.at) }
        updateAll { $0.endWork(at: end) }
        close(at: max(end, now))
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

    /// Counts what has not ended up to `end`.
    mutating func close(at end: Instant) {
        updateAll {
            $0.close(at: end, isOver: false)
            $0.closeRecovery(at: end)
        }
    }

    mutating func apply(_ event: RunEvent, at instant: Instant) {
        if event.isReadinessChange { return }
        if isOver {
            // A node that was left cordoned is out of service until somebody uncordons it.
            if case .uncordoned(let node) = event { updateNode(node) { $0.close(at: instant) } }
            return
        }
        defer { if let node = event.node { updateNode(node) { $0.touch(at: instant) } } }
        switch event {
        case .finished, .aborted:
            isOver = true
            updateAll { $0.endWork(at: instant) }
        case .waveAdmitted(let wave, _):
            currentWave = wave
            updateNodes(of: wave) { $0.admit(to: wave) }
        case .joined(let node, _): startEarly(node)
        case .replanned(_, let waves): renumber(waves)
        case .waveFinished(let wave):
            wavesDone = wave
            // Whoever is back by then belongs to it, be it from a plan before this one.
            updateAll { $0.recover(at: instant) }
        case .cordoned(let node): updateNode(node) { $0.cordon(at: instant) }
        case .drained(let node), .evacuated(let node): updateNode(node) { $0.drained(at: instant) }
        case .stepFinished(let node, let step, let report): updateNode(node) { $0.add(report, as: step, at: instant) }
        case .probeUnavailable(let node, _): updateNode(node) { $0.awaitsFirstPod = true }
        case .podStarted(let node, _): updateNode(node) { $0.awaitsFirstPod = false }
        case .verified(let node): updateNode(node) { $0.verified(at: instant) }
        case .uncordoned(let node): updateNode(node) { $0.uncordon(at: instant) }
        case .foundOpen(let node): updateNode(node) { $0.markFoundUncordoned() }
        case .recovered(let node): updateNode(node) { $0.recover(at: instant) }
        case .left(let node, _): updateNode(node) { if $0.state == .returning { $0.uncordon(at: instant) } }
        case .retired(let node) where awaitsUncordon: updateNode(node) { $0.endWork(at: instant, as: .returned) }
        case .retired(let node), .deleted(let node): updateNode(node) { $0.retire(at: instant) }
        case .nodeFailed(let node, let phase, _): updateNode(node) { $0.fail(in: phase) }
        case .resumed: updateAll { $0.resume() }
        case .skipped(let node, _, _): updateNode(node) { $0.skip(at: instant) }
        case .evictionAdmitted(let node, _, let uid), .deletionAdmitted(let node, _, let uid, _):
            updateNode(node) { $0.recordEviction(uid) }
        case .rebooting(let node, _, _): updateNode(node) { $0.reboot(at: instant) }
        default: break
        }
    }

    private mutating func startEarly(_ node: String) {
        let present = currentWave
        // For a further version it comes once more, in a wave after that.
        let plannedWave = waves.filter { $0.key > present && $0.value.contains(node) }.keys.min()
        if let plannedWave { waves[plannedWave]?.removeAll { $0 == node } }
        waves[present, default: []].append(node)
        updateNode(node) { $0.admit(to: present) }
    }

    /// The first wave that is not done keeps its number: all nodes of one before it may have joined others.
    private mutating func renumber(_ waves: [PlannedWave]) {
        let open = self.waves.filter { $0.key > wavesDone && !$0.value.isEmpty }.keys
        let first = open.min() ?? wavesDone + 1
        for number in open { self.waves[number] = nil }
        for (offset, wave) in waves.enumerated() {
            let number = first + offset
            self.waves[number] = wave.nodes
            updateNodes(of: number) { if $0.state == .pending { $0.wave = number } }
        }
    }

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
