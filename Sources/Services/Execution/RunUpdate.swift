package import BackendAPI
package import ClusterModel
package import Rollout

/// What whoever watches a run is told.
package enum RunUpdate: Sendable {
    /// It happened, and is written down.
    case event(RunEvent, at: Instant)
    /// Nothing new starts for now, and why; told at once and then every minute.
    case waiting(RunWaitReason, at: Instant)
    /// A pod of the workload is told to leave the node.
    case leaving(PodID, of: WorkloadID, from: String, at: Instant)
    /// Something that is worth a line, and changes nothing.
    case notice(String)
    /// What these nodes are to show of their maintenance from now on.
    case conditions([String: [MaintenanceCondition]])
    /// How the run stands, after each event and each look at the cluster.
    case status(RunStatus)
}

/// What a run waits for that it cannot bring about.
package enum RunWaitReason: Hashable, Sendable {
    /// The wave's proof does not hold on the cluster as it is; the run halts at `until`.
    /// `fix` is what the plan says about the obstacle.
    case unproven(wave: Int, reason: String, until: Instant?, fix: String? = nil)
    /// A gate is closed; the run halts at `until`.
    case gate(name: String, reason: String, until: Instant)
    /// Changes of the cluster cannot be seen.
    case unreadable(reason: String)
    /// The next wave waits for its maintenance window, for the window to open again, or until the canary has been watched.
    case window(reason: String)
    /// Somebody else works on the cluster when this run's maintenance window opens.
    case leaseHeld(by: String)
    /// The next step on a node that is out would do harm now.
    case step(node: String, reason: String)
    /// The node's next phase waits; the node has failed at `until`.
    case node(String, reason: String, until: Instant?)
    /// The run waits after a wave, or for a preparation; it halts at `until`.
    case run(reason: String, until: Instant?)

    /// Why, in one line.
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

    /// What waits, the same for whatever reason by now.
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

    /// It concerns one node; the others may be at work.
    package var isOfOneNode: Bool {
        switch self {
        case .step, .node: true
        default: false
        }
    }

    /// It lasts until something says that it is over; the others are looked at again and again.
    fileprivate var isPersistent: Bool {
        switch self {
        case .step, .node, .run: false
        default: true
        }
    }
}

/// Decides when to say again what a run and its nodes wait for.
struct WaitReportThrottle {
    static let interval: Duration = .seconds(60)
    /// Reasons have numbers that may change with every look.
    static let changeInterval: Duration = .seconds(10)
    /// Many nodes wait at once, each for a short time.
    static let nodeInterval: Duration = .seconds(300)

    /// What the run as a whole waits for, by its object.
    private(set) var current: [String: RunWaitReason] = [:]
    private var lastReports: [String: (wait: RunWaitReason, at: Instant)] = [:]

    /// Whether to say so now: at once where a wait begins, soon where its reason is another, else every minute.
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

    /// The cluster can be seen again.
    mutating func watchRestored() { end(RunWaitReason.cluster) }

    /// The wave that waited has begun.
    mutating func waveBegan() { self = WaitReportThrottle() }

    /// The gate is open.
    mutating func gateOpened(_ gate: String) {
        end(RunWaitReason.gate(name: gate, reason: "", until: Instant(milliseconds: 0)).key)
    }

    /// The node has got further.
    mutating func nodeAdvanced(_ node: String) {
        end(RunWaitReason.node(node, reason: "", until: nil).key)
        end(RunWaitReason.step(node: node, reason: "").key)
    }

    private mutating func end(_ key: String) { (current[key], lastReports[key]) = (nil, nil) }
}
