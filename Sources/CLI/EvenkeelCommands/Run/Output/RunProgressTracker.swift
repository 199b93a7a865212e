import ClusterModel
import Execution
import Rollout

/// What somebody who watches a run remembers of its news, beyond how it stands: what waits for what, and since when.
struct RunProgressTracker: Hashable, Sendable {
    /// Something that cannot go on for now.
    struct Wait: Hashable, Sendable {
        var reason: String
        var since: Instant
        /// When it was told last.
        var lastReportedAt: Instant
    }

    private var currentWait: Wait?
    /// What the whole run waits for, whatever the reason by now.
    private var awaitedObject = ""
    /// The most pods that each node was seen to have left.
    private(set) var maxPodsByNode: [String: Int] = [:]
    /// When each node left service.
    private var cordoned: [String: Instant] = [:]

    /// A run repeats every minute what it waits for.
    private static let waitExpiry: Duration = .seconds(90)

    /// Why the whole run waits.
    func wait(at now: Instant) -> Wait? {
        currentWait.flatMap { now.since($0.lastReportedAt) < Self.waitExpiry ? $0 : nil }
    }

    /// How long the node was out of service, once it is back.
    func outOfServiceTime(of node: String, until now: Instant) -> Duration? { cordoned[node].map { now.since($0) } }

    mutating func record(_ status: RunStatus) {
        for node in status.nodes {
            if let left = node.podsLeft { maxPodsByNode[node.node] = max(maxPodsByNode[node.node] ?? 0, left) }
        }
    }

    mutating func record(_ wait: RunWaitReason, _ text: String, at instant: Instant) {
        // The table has a row for the node.
        if wait.isOfOneNode { return }
        let present = wait.key == awaitedObject ? self.wait(at: instant) : nil
        awaitedObject = wait.key
        currentWait = Wait(reason: text, since: present?.since ?? instant, lastReportedAt: instant)
    }

    mutating func record(_ event: RunEvent, at instant: Instant) {
        switch event {
        case .cordoned(let node): cordoned[node] = instant
        case .waveAdmitted, .joined, .gateOpened: currentWait = nil
        default: break
        }
    }
}
