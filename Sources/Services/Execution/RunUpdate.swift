package import BackendAPI
package import ClusterModel
package import Rollout

/// A progress update that a run sends to its observers.
package enum RunUpdate: Sendable {
    /// An event that has happened and is in the journal.
    case event(RunEvent, at: Instant)
    /// The run is waiting, for this reason. Sent when the wait begins, and then every minute.
    case waiting(RunWaitReason, at: Instant)
    /// A pod of the workload is being evicted from the node.
    case leaving(PodID, of: WorkloadID, from: String, at: Instant)
    /// An informational message that does not change the state of the run.
    case notice(String)
    /// The new maintenance conditions to set in the status of nodes, by node name.
    case conditions([String: [MaintenanceCondition]])
    /// The status of the run, sent after each event and each change of the cluster.
    case status(RunStatus)
}

/// An outside condition that a run is waiting for.
package enum RunWaitReason: Hashable, Sendable {
    /// The next wave cannot be validated as safe against the live cluster. The run stops waiting at `until`. `fix` is
    /// the plan's advice on how to remove the cause.
    case unproven(wave: Int, reason: String, until: Instant?, fix: String? = nil)
    /// A gate (a configured health check) is failing. If the check still fails at `until`, the run halts.
    case gate(name: String, reason: String, until: Instant)
    /// The run has lost its watch on the cluster's API, so it cannot see the cluster's state.
    case unreadable(reason: String)
    /// The next wave waits for a maintenance window, or for the end of the observation period after the first (canary)
    /// nodes.
    case window(reason: String)
    /// Another run holds the Lease when this run's maintenance window opens.
    case leaseHeld(by: String)
    /// The next step on a cordoned node is not safe to run now.
    case step(node: String, reason: String)
    /// The node cannot begin its next phase yet. If the node is still waiting at `until`, its maintenance fails.
    case node(String, reason: String, until: Instant?)
    /// The whole run waits, either after a wave or until nodes are prepared for their maintenance. If the run is still
    /// waiting at `until`, it halts.
    case run(reason: String, until: Instant?)

    /// The reason for the wait, in one line.
    package var text: String {
        switch self {
        case .unproven(let wave, let reason, _, _): "wave \(wave) cannot start yet: \(reason)"
        case .gate(let name, let reason, _): "gate \u{201C}\(name)\u{201D} is closed: \(reason)"
        case .unreadable(let reason): "the cluster cannot be seen: \(reason)"
        case .window(let reason), .run(let reason, _): reason
        case .leaseHeld(let holder): "the cluster is taken by \(holder)"
        case .step(let node, let reason): "the next step on \(node) waits: \(reason)"
        case .node(let node, let reason, _): "\(node) waits: \(reason)"
        }
    }

    /// Identifies what is waiting. The key stays the same when the reason changes.
    package var key: String {
        switch self {
        case .unproven(let wave, _, _, _): "wave \(wave)"
        case .gate(let name, _, _): "gate \(name)"
        case .unreadable: Self.cluster
        case .window, .run: "run"
        case .leaseHeld: "lease"
        case .step(let node, _): "step on \(node)"
        case .node(let node, _, _): "node \(node)"
        }
    }

    fileprivate static let cluster = "API"

    /// True if only one node waits, while other nodes may make progress.
    package var isOfOneNode: Bool {
        switch self {
        case .step, .node: true
        default: false
        }
    }

    /// True if this reason for waiting stays in effect until the run explicitly clears it. The run checks the other
    /// reasons again and again.
    fileprivate var isPersistent: Bool {
        switch self {
        case .step, .node, .run: false
        default: true
        }
    }
}

/// Limits how often the message that a run or a node is waiting is repeated.
struct WaitMessageThrottle {
    static let interval: Duration = .seconds(60)
    /// The minimum time between two messages about waiting, even if the reason has changed. Reasons contain numbers
    /// that may change all the time.
    static let changeInterval: Duration = .seconds(10)
    /// The time between two messages that a single node is still waiting. Longer than the time for the whole run,
    /// because many nodes wait at once.
    static let nodeInterval: Duration = .seconds(300)

    /// The reasons why the whole run is waiting now, indexed by `RunWaitReason.key`.
    private(set) var current: [String: RunWaitReason] = [:]
    private var lastReports: [String: (wait: RunWaitReason, at: Instant)] = [:]

    /// True if a message about this reason for waiting is due. A message is due when the waiting begins, soon after the
    /// reason changes, and otherwise at a regular interval.
    mutating func isDue(_ wait: RunWaitReason, at instant: Instant) -> Bool {
        let key = wait.key
        if wait.isPersistent { current[key] = wait }
        if let lastReport = lastReports[key] {
            let usual = wait.isOfOneNode ? Self.nodeInterval : Self.interval
            let pause = wait == lastReport.wait ? usual : wait.isOfOneNode ? Self.interval : Self.changeInterval
            if instant.since(lastReport.at) < pause { return false }
        }
        lastReports[key] = (wait, instant)
        return true
    }

    /// Records that the run no longer waits for its watch on the cluster to be restored.
    mutating func watchRestored() { end(RunWaitReason.cluster) }

    /// Forgets all reasons for waiting, because the wave has started.
    mutating func waveBegan() { self = WaitMessageThrottle() }

    /// Records that the run no longer waits for this gate (a configured health check), because the check has passed.
    mutating func gateOpened(_ gate: String) {
        end(RunWaitReason.gate(name: gate, reason: "", until: Instant(milliseconds: 0)).key)
    }

    /// Records that this node is no longer waiting, because it has made progress.
    mutating func nodeAdvanced(_ node: String) {
        end(RunWaitReason.node(node, reason: "", until: nil).key)
        end(RunWaitReason.step(node: node, reason: "").key)
    }

    private mutating func end(_ key: String) { (current[key], lastReports[key]) = (nil, nil) }
}
