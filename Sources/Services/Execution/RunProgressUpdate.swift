package import BackendAPI
package import ClusterModel
package import Rollout

/// A progress update that a run sends to its observers, such as the progress display.
package enum RunProgressUpdate: Sendable {
    /// An event that has happened and is in the journal.
    case event(RunEvent, at: Instant)
    /// The run is waiting, and the associated value says why. Sent when the waiting begins, and then every minute.
    case waiting(RunWaitReason, at: Instant)
    /// A pod of the workload is being evicted from the node.
    case evicting(PodID, of: WorkloadID, from: String, at: Instant)
    /// An informational message that does not change the state of the run.
    case notice(String)
    /// The new maintenance conditions to set in the status of nodes, by node name.
    case conditions([String: [MaintenanceNodeCondition]])
    /// The status of the run, sent after each event and each change of the cluster.
    case status(RunStatus)
}

/// The reason why a run or one of its nodes is waiting.
package enum RunWaitReason: Hashable, Sendable {
    /// The next wave has failed its safety check on the live cluster. `until` is the deadline, and `fix` is advice for
    /// the user.
    case unsafeWave(wave: Int, reason: LocalizableMessage, until: Instant?, fix: LocalizableMessage? = nil)
    /// A gate (a configured health check) is failing. `until` is the deadline: if the check has not passed by then, the
    /// run halts.
    case gate(name: String, reason: LocalizableMessage, until: Instant)
    /// The run cannot see the cluster's state.
    case watchLost(reason: LocalizableMessage, since: Instant? = nil)
    /// The next wave waits for a maintenance window, or for the observation period after the canary nodes to end.
    case window(reason: LocalizableMessage)
    /// This run's maintenance window has opened, but another run holds the Lease. This run waits until the Lease is
    /// free.
    case leaseHeld(by: String)
    /// The next playbook step on a cordoned node is not safe to run now.
    case step(node: String, reason: LocalizableMessage)
    /// The node cannot begin its next phase yet. `until` is the deadline: if the node is still waiting then, its
    /// maintenance fails.
    case node(String, reason: LocalizableMessage, until: Instant?)
    /// The whole run is waiting: either between two waves, or for the playbook's preparation steps on the nodes.
    /// `until` is the deadline: if the run is still waiting then, the run halts.
    case run(reason: LocalizableMessage, until: Instant?)

    /// The reason for the wait, in one line.
    package var text: LocalizableMessage {
        switch self {
        case .unsafeWave(let wave, let reason, _, _): "wave \(wave) cannot start yet: \(reason)"
        case .gate(let name, let reason, _): "gate \u{201C}\(name)\u{201D} is blocking the run: \(reason)"
        case .watchLost(let reason, _): "the cluster is unreachable: \(reason)"
        case .window(let reason), .run(let reason, _): reason
        case .leaseHeld(let holder): "the cluster is locked by \(holder)"
        case .step(let node, let reason): "the next step on \(node) is on hold: \(reason)"
        case .node(let node, let reason, _): "\(node): \(reason)"
        }
    }

    /// Identifies what is waiting, for example `wave 3` or `node worker-1`. The key stays the same when the text of the
    /// reason changes.
    package var key: String {
        switch self {
        case .unsafeWave(let wave, _, _, _): "wave \(wave)"
        case .gate(let name, _, _): "gate \(name)"
        case .watchLost: Self.cluster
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

    /// True if the message repeats until it is explicitly cleared. The other reasons are recomputed at each check.
    fileprivate var isPersistent: Bool {
        switch self {
        case .step, .node, .run: false
        default: true
        }
    }
}

/// Limits how often Evenkeel repeats a "waiting for …" message about a run or a node.
struct WaitMessageThrottle {
    static let interval: Duration = .seconds(60)
    /// The minimum time between two "waiting for …" messages with different reasons. A reason can contain numbers that
    /// change all the time.
    static let changeInterval: Duration = .seconds(10)
    /// The interval for repeating a "waiting for …" message about a single node. Many nodes can wait at once, so this
    /// interval is longer than the one for the whole run.
    static let nodeInterval: Duration = .seconds(300)

    /// The reasons why the whole run is waiting now, indexed by `RunWaitReason.key`.
    private(set) var current: [String: RunWaitReason] = [:]
    private var lastReports: [String: (wait: RunWaitReason, at: Instant)] = [:]

    /// True if this "waiting for …" message should be shown now: it is new, has changed, or is due to be repeated.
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

    /// Records that the watch on the cluster works again, so that the run is no longer reported as waiting for the
    /// watch.
    mutating func watchRestored() { end(RunWaitReason.cluster) }

    /// Forgets all reasons for waiting, because the wave has started.
    mutating func waveBegan() { self = WaitMessageThrottle() }

    /// Stops the "waiting for …" message about a health check that has passed.
    mutating func gatePassed(_ gate: String) {
        end(RunWaitReason.gate(name: gate, reason: "", until: Instant(milliseconds: 0)).key)
    }

    /// Records that this node is no longer waiting, because it has made progress.
    mutating func nodeAdvanced(_ node: String) {
        end(RunWaitReason.node(node, reason: "", until: nil).key)
        end(RunWaitReason.step(node: node, reason: "").key)
    }

    private mutating func end(_ key: String) { (current[key], lastReports[key]) = (nil, nil) }
}
