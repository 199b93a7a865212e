import ClusterModel
import Execution
import Rollout

/// Remembers what the live table needs from earlier updates: what the run is waiting for, pod counts and cordon times.
struct RunProgressTracker: Hashable, Sendable {
    /// A reason for which the whole run waits.
    struct ActiveWait: Hashable, Sendable {
        var reason: String
        var since: Instant
        /// When the run last reported that it is waiting for this reason.
        var lastReportedAt: Instant
    }

    private var currentWait: ActiveWait?
    /// A key that identifies what the whole run waits for. While the key stays the same, the waiting time keeps
    /// counting, even if the reason text changes.
    private var awaitedObject = ""
    /// The highest number of remaining pods that was seen on each node.
    private(set) var maxPodsByNode: [String: Int] = [:]
    /// When each node was cordoned.
    private var cordoned: [String: Instant] = [:]

    /// A waiting run reports its reason every minute. If no report comes for this long, the run is no longer shown as
    /// waiting.
    private static let waitExpiry: Duration = .seconds(90)

    /// Returns what the whole run is waiting for. Nil if the run has not reported waiting within `waitExpiry`.
    func wait(at now: Instant) -> ActiveWait? {
        currentWait.flatMap { now.since($0.lastReportedAt) < Self.waitExpiry ? $0 : nil }
    }

    /// Returns the time since the node's cordon. Nil if no cordon was seen.
    func outOfServiceTime(of node: String, until now: Instant) -> Duration? { cordoned[node].map { now.since($0) } }

    mutating func record(_ status: RunStatus) {
        for node in status.nodes {
            if let left = node.podsLeft { maxPodsByNode[node.node] = max(maxPodsByNode[node.node] ?? 0, left) }
        }
    }

    mutating func record(_ wait: RunWaitReason, _ text: String, at instant: Instant) {
        // If only one node is waiting, and not the whole run, the reason is shown in that node's row instead.
        if wait.isOfOneNode { return }
        let present = wait.key == awaitedObject ? self.wait(at: instant) : nil
        awaitedObject = wait.key
        currentWait = ActiveWait(reason: text, since: present?.since ?? instant, lastReportedAt: instant)
    }

    mutating func record(_ event: RunEvent, at instant: Instant) {
        switch event {
        case .cordoned(let node): cordoned[node] = instant
        case .waveAdmitted, .startedEarly, .gatePassed: currentWait = nil
        default: break
        }
    }
}
