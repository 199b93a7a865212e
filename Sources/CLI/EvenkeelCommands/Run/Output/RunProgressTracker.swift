import ClusterModel
import Execution
import Rollout

/// Remembers what the live table needs from earlier updates: what the run is waiting for, pod counts and cordon times.
struct RunProgressTracker: Hashable, Sendable {
    /// Describes what the whole run is currently waiting for.
    struct ActiveWait: Hashable, Sendable {
        var reason: String
        var since: Instant
        /// When the run last reported that it is waiting for this reason.
        var lastReportedAt: Instant
    }

    private var currentWait: ActiveWait?
    /// Identifies what the run is waiting for. The displayed waiting time restarts only when this value changes.
    private var awaitedObject = ""
    /// For each node: the highest number of pods that were waiting for eviction at the same time.
    private(set) var maxPodsByNode: [String: Int] = [:]
    /// The last failure message of each node.
    private(set) var failures: [String: LocalizableMessage] = [:]
    /// The number of the last wave that has started.
    private var lastWave: Int?
    /// When each node was cordoned, by node name.
    private var cordonTimes: [String: Instant] = [:]

    /// The run no longer counts as waiting after this long without a report. A waiting run reports every minute.
    private static let waitExpiry: Duration = .seconds(90)

    /// Returns what the whole run is waiting for. Nil if the run has not reported waiting within `waitExpiry`.
    func wait(at now: Instant) -> ActiveWait? {
        currentWait.flatMap { now.since($0.lastReportedAt) < Self.waitExpiry ? $0 : nil }
    }

    /// Returns the time since the node's cordon. Nil if no cordon was seen.
    func outOfServiceTime(of node: String, until now: Instant) -> Duration? { cordonTimes[node].map { now.since($0) } }

    /// Explains a gap in the wave numbers before `wave`. A wave is dropped when all its nodes have started early.
    func noteOnGap(before wave: Int) -> String? {
        guard let lastWave, wave > lastWave + 1 else { return nil }
        let waves = wave == lastWave + 2 ? "wave \(wave - 1)" : "waves \(lastWave + 1) to \(wave - 1)"
        return "\(waves): done early, together with wave \(lastWave)"
    }

    mutating func record(_ status: RunStatus) {
        for node in status.nodes {
            if let left = node.podsLeft { maxPodsByNode[node.node] = max(maxPodsByNode[node.node] ?? 0, left) }
        }
    }

    mutating func record(_ wait: RunWaitReason, _ text: String, at instant: Instant) {
        // Ignore a wait that delays only one node, because the table shows it in that node's row.
        if wait.isOfOneNode { return }
        let present = wait.key == awaitedObject ? self.wait(at: instant) : nil
        awaitedObject = wait.key
        currentWait = ActiveWait(reason: text, since: present?.since ?? instant, lastReportedAt: instant)
    }

    mutating func record(_ event: RunEvent, at instant: Instant) {
        if case .waveAdmitted(let wave, _) = event { lastWave = wave }
        if case .nodeFailed(let node, _, let reason) = event { failures[node] = reason }
        if case .cordoned(let node) = event { cordonTimes[node] = instant }
        if event.endsWaitOfRun { currentWait = nil }
    }
}
