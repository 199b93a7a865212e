import ClusterModel
import PlanModel

/// Follows the nodes that turn NotReady while another node gets its steps. No plan predicts that.
///
/// A resume forgets them, because a person has looked by then.
struct OutsideOutages: Sendable {
    private struct Outage {
        var node: String
        var since: Instant
        /// The nodes whose steps had begun at that time.
        var nodesOut: [String]
        var waveIndex: Int
        /// True if a node in maintenance was NotReady at the same time as `node`.
        var isShared = false

        var text: LocalizableMessage {
            "\(node) became NotReady during maintenance of \(LocalizableMessage.list(nodesOut))"
        }
    }

    private var readyNodes: Set<String> = []
    private var outages: [String: Outage] = [:]
    /// The last outage that the only node in maintenance might have caused: both nodes were NotReady together, or the
    /// outage lasted until that node had rebooted or finished its steps.
    private var lastFollower: Outage?
    /// Set when two consecutive waves have had such an outage. Once can be chance.
    private var pattern: LocalizableMessage?

    mutating func trackAllNodes(in run: RunView) {
        track(Set(outages.keys).union(run.cluster?.nodes.map(\.name) ?? []).sorted(), in: run)
    }

    mutating func track(_ names: some Sequence<String>, in run: RunView) {
        for name in names {
            guard let node = run.cluster?.node(name), !node.unschedulable else {
                // A cordon or a deletion explains an outage: a person works on that node.
                readyNodes.remove(name)
                outages[name] = nil
                continue
            }
            if node.ready {
                readyNodes.insert(name)
                if let outage = outages.removeValue(forKey: name) { end(outage, in: run) }
            } else if readyNodes.remove(name) != nil {
                begin(on: name, in: run)
            }
        }
        for (name, outage) in outages where outage.nodesOut.contains(where: { run.cluster?.node($0)?.ready == false }) {
            outages[name]?.isShared = true
        }
    }

    /// The wait that holds the remaining nodes. Nil if no node is down, or if no node is left to start.
    func wait(in run: RunView) -> Wait? {
        guard pattern != nil || !outages.isEmpty, run.hasNodesBeforeSteps else { return nil }
        if let pattern {
            let reason: LocalizableMessage =
                "nodes that were not in maintenance became NotReady in two consecutive waves: \(pattern)"
            return Wait(
                reason,
                since: run.now,
                deadline: Wait.Deadline(before: run.now, then: .drifted(reason: reason))
            )
        }
        return outages.values.min { ($0.since, $0.node) < ($1.since, $1.node) }.map { outage in
            let stop = RunEvent.drifted(reason: "\(outage.text); fix or cordon the NotReady node")
            let end = run.deadline(for: run.spec.timeouts.nodeReady, since: outage.since)
            return Wait(outage.text, since: outage.since, deadline: Wait.Deadline(end, then: stop))
        }
    }

    private mutating func begin(on name: String, in run: RunView) {
        // Other rules judge a node that the run works on, or has maintained.
        guard !run.hasHadSteps(name), run.nodes[name]?.needsUncordon != true else { return }
        let nodesOut = (run.currentWave?.nodes ?? []).filter {
            [.inMaintenance, .verifying].contains(run.nodes[$0]?.phase) && run.hasHadSteps($0)
        }
        if nodesOut.isEmpty { return }
        outages[name] = Outage(node: name, since: run.now, nodesOut: nodesOut, waveIndex: run.waveIndex)
    }

    private mutating func end(_ outage: Outage, in run: RunView) {
        guard outage.nodesOut.count == 1, let node = outage.nodesOut.first else { return }
        let hasRebooted =
            run.nodes[node]?.rebootedFrom != nil && run.cluster?.node(node)?.bootID != run.nodes[node]?.rebootedFrom
        guard outage.isShared || hasRebooted || run.nodes[node]?.phase != .inMaintenance else { return }
        if let earlier = lastFollower, earlier.waveIndex == outage.waveIndex - 1 {
            pattern = "\(earlier.text); \(outage.text)"
        }
        lastFollower = outage
    }
}
