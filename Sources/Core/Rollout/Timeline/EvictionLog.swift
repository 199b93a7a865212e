package import ClusterModel
import PlanModel

/// The pods that a run has evicted or deleted.
package struct EvictionLog: Sendable {
    package struct Eviction: Sendable {
        package var node: String
        package var pod: PodID
        package var uid: String
        package var at: Instant
        /// When the run's work on the node ended or was interrupted. Nil while it lasts.
        package var workedUntil: Instant?
        /// True if the pod had to leave again, because its node failed after the uncordon.
        package var leavesFailedNode: Bool
    }

    package enum Answer: Sendable { case admitted, refused, gone }

    /// A resumed run might evict a Terminating pod a second time.
    package private(set) var admitted: [Eviction] = []
    package private(set) var refused: [(node: String, pod: PodID)] = []
    /// What the run has learnt about each pod, by its UID.
    package private(set) var answers: [String: [(answer: Answer, at: Instant)]] = [:]
    /// For each node, how long it has kept its pods until another node was back. That is no time of its drain.
    package private(set) var waits: [String: Duration] = [:]
    private let isManualDrain: Bool
    /// The indices in `admitted` whose node is still being worked on.
    private var open: [String: [Int]] = [:]
    private var failedNodes: Set<String> = []
    private var cordonsBeforeDrain: [String: Instant] = [:]
    private var lastUncordon: Instant?

    init(isManualDrain: Bool) { self.isManualDrain = isManualDrain }

    mutating func apply(_ event: RunEvent, at instant: Instant) {
        switch event {
        case .cordoned(let node): cordonsBeforeDrain[node] = instant
        case .evictionAdmitted(let node, let pod, let uid), .deletionAdmitted(let node, let pod, let uid, _):
            open[node, default: []].append(admitted.count)
            admitted.append(
                Eviction(node: node, pod: pod, uid: uid, at: instant, leavesFailedNode: failedNodes.contains(node))
            )
            answers[uid, default: []].append((.admitted, instant))
            beginDrain(of: node)
        case .evictionRefused(let node, let pod, let uid, _, _):
            refused.append((node, pod))
            answers[uid, default: []].append((.refused, instant))
            beginDrain(of: node)
        case .podGone(_, _, let uid): answers[uid, default: []].append((.gone, instant))
        case .drained(let node), .methodChosen(let node, .inPlace, _): beginDrain(of: node)
        case .nodeFailed(let node, .verifying, _), .nodeSuspected(let node, _): failedNodes.insert(node)
        case .nodeCleared(let node, _): failedNodes.remove(node)
        case .uncordoned: lastUncordon = instant
        // After a manual drain, a person works on the node until its uncordon.
        case .retired where isManualDrain: return
        default: break
        }
        if event.endsWorkOnNode, let node = event.node { endWork(on: node, at: instant) }
    }

    mutating func endWork(at instant: Instant) {
        for node in open.keys { endWork(on: node, at: instant) }
        failedNodes = []
    }

    private mutating func endWork(on node: String, at instant: Instant) {
        for index in open.removeValue(forKey: node) ?? [] { admitted[index].workedUntil = instant }
    }

    private mutating func beginDrain(of node: String) {
        guard let start = cordonsBeforeDrain.removeValue(forKey: node), let lastUncordon, lastUncordon > start else {
            return
        }
        waits[node, default: .zero] += lastUncordon.since(start)
    }
}
