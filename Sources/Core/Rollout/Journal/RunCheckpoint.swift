import ClusterModel
import PlanModel

/// A short form of a run's events, enough for another computer to continue the run. Each finished node has only one
/// entry.
package struct RunCheckpoint: Sendable {
    /// The finished waves. Each wave is its end time, followed by one entry for each node. Times are milliseconds since
    /// 1970.
    ///
    /// A maintained node is `NAME,OUT,+BACK,STEPS,FACTS,CHECKS,DRAIN,EVICTIONS`: when it left service, how much later it returned,
    /// how many steps it completed, its index in `facts`, the seconds from its last step to its return, the milliseconds
    /// of its drain, and how many pods it lost.
    ///
    /// A skipped node is `NAME,-,CODE,REASON`.
    package private(set) var finishedWaves: [[String]] = []
    /// The different facts of finished nodes, without their times. Most nodes have the same.
    package private(set) var facts: [FinishedNodeFacts] = []
    /// All events since the last finished wave. Older events are kept only for nodes that are neither finished nor
    /// skipped.
    package private(set) var recentEvents: [TimestampedRunEvent] = []

    /// The UIDs of the pods that have left each unfinished node.
    private var evictions: [String: Set<String>] = [:]

    /// A node's baseline has several kilobytes, so the copy keeps only the latest ones.
    private static let maxNodeBaselines = 16

    package init() {}

    /// Adds an event of the run to the checkpoint.
    ///
    /// - Parameter run: the state of the run before this event.
    package mutating func add(_ entry: TimestampedRunEvent, to run: RecordedRun) {
        switch entry.event {
        case .evictionAdmitted(let node, _, let uid), .deletionAdmitted(let node, _, let uid, _):
            evictions[node, default: []].insert(uid)
        default: break
        }
        if entry.event.endsWaitForFirstPod {
            recentEvents.removeAll { $0.event.isProbeUnavailable && $0.event.node == entry.event.node }
        }
        if case .waveFinished = entry.event, let wave = run.currentWave {
            close(wave, nodes: run.nodes, at: entry.at)
        } else if case .baselineExtended(let later) = entry.event {
            guard let index = recentEvents.firstIndex(where: \.event.isBaseline),
                case .baselineRecorded(var baseline) = recentEvents[index].event
            else { return }
            baseline.pods?.extend(by: later)
            recentEvents[index].event = .baselineRecorded(baseline: baseline)
        } else if entry.event.isNeededForTakeover {
            if case .steered = entry.event { recentEvents.removeAll { $0.event.isSteering } }
            if entry.event.isReplan { keepAdmittedWaves(of: run) }
            if entry.event.isBaseline { recentEvents.removeAll(where: \.event.isBaseline) }
            if entry.event.isNodeBaseline { makeRoom(forBaselineOf: entry.event.node) }
            if entry.event.supersedesEarlier {
                for index in recentEvents.indices { recentEvents[index].event.dropDetails(supersededBy: entry.event) }
            }
            recentEvents.append(entry.compacted)
        }
    }

    private mutating func makeRoom(forBaselineOf node: String?) {
        recentEvents.removeAll { $0.event.isNodeBaseline && $0.event.node == node }
        let stored = recentEvents.indices.filter { recentEvents[$0].event.isNodeBaseline }
        if stored.count >= Self.maxNodeBaselines { recentEvents.remove(at: stored[0]) }
    }

    /// Inserts the old waves before the stored `waveAdmitted` event, when a replan changes them. A takeover replays the
    /// events with the new waves. Without the old ones, that event would admit the wrong nodes.
    private mutating func keepAdmittedWaves(of run: RecordedRun) {
        guard !recentEvents.contains(where: \.event.isReplan),
            let index = recentEvents.firstIndex(where: \.event.isAdmission)
        else { return }
        let waves = run.spec.waves.dropFirst(run.waveIndex).map(PlannedWave.init)
        recentEvents.insert(TimestampedRunEvent(at: recentEvents[index].at, event: .restoring(waves)), at: index)
    }

    private mutating func close(_ wave: Wave, nodes: [String: NodeProgress], at end: Instant) {
        var eventsByNode: [String: [TimestampedRunEvent]] = [:]
        for entry in recentEvents { if let node = entry.event.node { eventsByNode[node, default: []].append(entry) } }
        let ends = wave.nodes.compactMap { node in
            nodes[node].flatMap { summary(of: eventsByNode[node, default: []], $0, evictions[node]?.count ?? 0) }.map {
                (node, $0)
            }
        }
        finishedWaves.append(["\(end.milliseconds)"] + ends.map { "\($0.0),\($0.1)" })
        let settled = Set(ends.map(\.0))
        for node in settled { evictions[node] = nil }
        // Drop the events of finished nodes. Keep `probeUnavailable`: it says that no test pod has checked the node, so
        // the run must still watch it. Keep its baseline for a later test.
        recentEvents.removeAll { entry in
            if case .podRestarted = entry.event { return end.since(entry.at) >= RecordedRun.restartMemory }
            if entry.event.isNodeBaseline { return false }
            if entry.event.isProofForOthers { return false }
            return !entry.event.isProbeUnavailable && entry.event.node.map(settled.contains) == true
        }
        // Keep `resumed` events only if nodes have failed, because a resume retries those nodes.
        let hasFailures = recentEvents.contains(where: \.event.takesNodeOut)
        recentEvents = recentEvents.filter { entry in
            if case .resumed = entry.event { return hasFailures }
            // A takeover would replay this event after its wave has ended, and so move the node into the next wave.
            if case .startedEarly = entry.event { return false }
            return entry.event.node != nil || entry.event.outlivesWave
        }
    }

    /// Returns the compact entry for a finished or skipped node. Nil for any other node.
    private mutating func summary(
        of history: [TimestampedRunEvent],
        _ progress: NodeProgress,
        _ evicted: Int
    ) -> String? {
        var (drain, evicted) = (Int64(0), evicted)
        var (out, steps, isVerified): (Instant?, Int, Bool) = (nil, 0, false)
        var (lastEventAt, openSince, end): (Instant?, Instant?, String?) = (nil, nil, nil)
        var (facts, back) = (FinishedNodeFacts(of: progress), Instant?.none)
        for entry in history {
            defer { lastEventAt = entry.at }
            switch entry.event {
            case .cordoned: (out, isVerified, openSince, end) = (out ?? entry.at, false, nil, nil)
            case .drained where drain == 0: drain = entry.at.milliseconds - (out ?? entry.at).milliseconds
            case .nodeRestored(_, let restored): evicted += restored.evictions ?? 0
            case .foundUncordoned: openSince = lastEventAt
            case .stepFinished(_, let step, let report) where report.outcome != .failed: steps = step + 1
            case .verified: isVerified = true
            case .uncordoned where isVerified, .leftCordoned where isVerified, .retired, .deleted:
                back = openSince ?? entry.at
                let start = (out ?? entry.at).milliseconds
                end = "\(start),+\(max(0, (openSince ?? entry.at).milliseconds - start)),\(steps)"
            // The short entry cannot say that the node stays cordoned, so its events are kept.
            case .skipped(_, _, .byUser): return nil
            case .skipped(_, let reason, let code): (back, end) = (nil, "-,\(code.rawValue),\(reason)")
            case .nodeFailed, .nodeSuspected: end = nil
            default: break
            }
        }
        guard let end, let back else { return end }
        let checks = facts.lastStepEnd.take().map { "\(back.since($0).components.seconds)" } ?? ""
        // The name of a static pod has the name of its node, so no two nodes would share their facts.
        facts.readiness?.staticPods = []
        let index = self.facts.firstIndex(of: facts) ?? self.facts.count
        if index == self.facts.count { self.facts.append(facts) }
        return "\(end),\(index),\(checks),\(drain),\(evicted)"
    }
}

extension TimestampedRunEvent {
    /// A copy of the event without its long texts. These texts are only for display, and are not needed to continue the
    /// run.
    fileprivate var compacted: TimestampedRunEvent {
        if case .probeUnavailable(let node, _) = event {
            return TimestampedRunEvent(at: at, event: .probeUnavailable(node: node, reason: nil))
        }
        if case .machineCompared(let node, _, let hasPassed) = event {
            return TimestampedRunEvent(at: at, event: .machineCompared(node: node, changes: [], hasPassed: hasPassed))
        }
        if case .taskStepFinished(let task, let step, var report) = event {
            report.output = ""
            return TimestampedRunEvent(at: at, event: .taskStepFinished(task: task, step: step, report: report))
        }
        if case .beforeDrainFinished(let node, var report) = event {
            report.output = ""
            return TimestampedRunEvent(at: at, event: .beforeDrainFinished(node: node, report: report))
        }
        if case .afterReturnFinished(let node, var report, let isCordoned) = event {
            report.output = ""
            let short = RunEvent.afterReturnFinished(node: node, report: report, isCordoned: isCordoned)
            return TimestampedRunEvent(at: at, event: short)
        }
        guard case .stepFinished(let node, let step, var report) = event else { return self }
        report.output = ""
        return TimestampedRunEvent(at: at, event: .stepFinished(node: node, step: step, report: report))
    }
}

extension RunEvent {
    /// True if another computer needs this event to take over the run, so that it can undo the work or avoid repeating
    /// it.
    package var isNeededForTakeover: Bool {
        switch self {
        // Not stored, because a computer that takes over can safely repeat these actions.
        case .evictionAdmitted, .evictionRefused, .deletionAdmitted, .podGone, .nodeStartsPaused, .prepared: false
        // Not needed: after a takeover, the new computer checks the node itself.
        case .nodeNotReady, .nodeReadyAgain, .podStarted: false
        case .stepNotice, .stepRetried, .failureExcused, .findingWaived, .apiLost: false
        default: true
        }
    }

    package var isAdmission: Bool { if case .waveAdmitted = self { true } else { false } }

    package static func restoring(_ waves: [PlannedWave]) -> RunEvent {
        .replanned(reason: "restored the wave order saved by the machine that previously ran Evenkeel", waves: waves)
    }

    fileprivate var isReplan: Bool { if case .replanned = self { true } else { false } }

    package var isSteering: Bool {
        switch self {
        case .steering, .steered: true
        default: false
        }
    }

    fileprivate var takesNodeOut: Bool {
        switch self {
        case .nodeFailed, .nodeSuspected: true
        default: false
        }
    }

    fileprivate var isProofForOthers: Bool {
        switch self {
        case .aheadAdvanced(_, let step): step != .installed && step != .notPossible
        case .inPlaceProofAdvanced, .kexecAdvanced: true
        default: false
        }
    }

    fileprivate var isBaseline: Bool { if case .baselineRecorded = self { true } else { false } }

    fileprivate var isNodeBaseline: Bool { if case .nodeBaselineRecorded = self { true } else { false } }

    fileprivate var isProbeUnavailable: Bool { if case .probeUnavailable = self { true } else { false } }

    fileprivate var endsWaitForFirstPod: Bool {
        switch self {
        case .podStarted, .probeUnavailable, .drained, .skipped: true
        default: false
        }
    }

    /// True if this event makes details of earlier events obsolete. For example, each `waveAdmitted` replaces the
    /// previous counts of healthy pods.
    fileprivate var supersedesEarlier: Bool {
        switch self {
        case .sessionStarted, .waveAdmitted: true
        default: false
        }
    }

    /// Drops the details that the newer event `later` makes obsolete, such as old counts of healthy pods.
    fileprivate mutating func dropDetails(supersededBy later: RunEvent) {
        switch (self, later) {
        case (.sessionStarted(var session), .sessionStarted):
            session.steps = []
            (session.files, session.changes) = (nil, nil)
            self = .sessionStarted(by: session)
        case (.waveAdmitted(let wave, _), .waveAdmitted): self = .waveAdmitted(wave: wave, healthy: [])
        default: break
        }
    }

    fileprivate var outlivesWave: Bool {
        switch self {
        case .sessionStarted, .stopRequested, .ownerHealthRecorded, .taskStarted, .taskFinished, .taskSkipped: true
        case .baselineRecorded, .checkSkipped: true
        default: isSteering
        }
    }
}
