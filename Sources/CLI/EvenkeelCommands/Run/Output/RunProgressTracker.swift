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
        var told: Instant
    }

    private var held: Wait?
    /// What the whole run waits for, whatever the reason by now.
    private var object = ""
    /// The most pods that each node was seen to have left.
    private(set) var pods: [String: Int] = [:]
    /// When each node left service.
    private var cordoned: [String: Instant] = [:]

    /// A run repeats every minute what it waits for.
    private static let lapse: Duration = .seconds(90)

    /// Why the whole run waits.
    func wait(at now: Instant) -> Wait? { held.flatMap { now.since($0.told) < Self.lapse ? $0 : nil } }

    /// How long the node was out of service, once it is back.
    func absence(of node: String, until now: Instant) -> Duration? { cordoned[node].map { now.since($0) } }

    mutating func take(_ standing: RunStatus) {
        for node in standing.nodes { if let left = node.podsLeft { pods[node.node] = max(pods[node.node] ?? 0, left) } }
    }

    mutating func take(_ wait: RunWaitReason, _ words: String, at instant: Instant) {
        // The table has a row for the node.
        if wait.isOfOneNode { return }
        let present = wait.object == object ? self.wait(at: instant) : nil
        object = wait.object
        held = Wait(reason: words, since: present?.since ?? instant, told: instant)
    }

    mutating func take(_ event: RunEvent, at instant: Instant) {
        switch event {
        case .cordoned(let node): cordoned[node] = instant
        case .waveAdmitted, .joined, .gateOpened: held = nil
        default: break
        }
    }
}
