package import ClusterModel

/// Something that the run wants done. Each can be repeated without harm.
package enum RunEffect: Hashable, Sendable, Codable {
    /// Check the wave's proof on the live cluster.
    case prove(wave: Int)
    /// See whether one of these nodes, of a wave to come, may start beside those that are out.
    case proveEarlyStart(nodes: [String], wave: Int)
    /// Look whether the gate is open.
    case checkGate(gate: String, place: GatePointInRun)
    /// Do on the node, while it is in service, what the playbook has for it then.
    case prepare(node: String)
    case cordon(node: String)
    case evict(node: String, pod: PodID, uid: String)
    /// Delete the pod past its budgets; the waiver is what lets the run do so.
    case delete(node: String, pod: PodID, uid: String, waiver: String)
    /// Run the step; `rebootedFrom` is the boot id from before a reboot that this step had begun.
    case perform(node: String, step: Int, rebootedFrom: String?)
    /// Take back what the step did on the node.
    case undo(node: String, step: Int)
    /// Start a probe pod on the cordoned node, wait for it, and delete it.
    case probe(node: String)
    case uncordon(node: String)
    /// Give `heir` the labels, taints and annotations that people had given the node.
    case inherit(node: String, heir: String)
    /// Empty a node whose machine is off, without that machine.
    case evacuate(node: String)
    /// Delete the Node object of a node that has left for good.
    case deleteNode(node: String)
    /// Bring it about that exactly `nodes` carry the steering mark: set it on `mark`, take it from `unmark`.
    case steer(nodes: [String], mark: [String], unmark: [String])
    /// Look which pod is to move to an emptier node next, and how full the nodes are.
    case rebalance(mayMove: Bool)
    /// Write the event down and hand it back.
    case record(RunEvent)
    /// Come back at this moment, if nothing else happened before.
    case wake(at: Instant)
    /// The run is over.
    case conclude(RunConclusion)
}

extension RunEffect {
    /// The node that it is done to; nil where it does something else.
    package var node: String? {
        switch self {
        case .prepare(let node), .cordon(let node), .evict(let node, _, _), .delete(let node, _, _, _),
            .perform(let node, _, _),
            .undo(let node, _), .uncordon(let node), .inherit(let node, _), .evacuate(let node),
            .deleteNode(let node), .probe(let node):
            node
        case .prove, .proveEarlyStart, .checkGate, .steer, .rebalance, .record, .wake, .conclude: nil
        }
    }

    /// Needs its intent written down first.
    package var isMutating: Bool { if case .steer = self { true } else { node != nil } }

    /// Whether the event is this effect's outcome.
    func isCompleted(by event: RunEvent) -> Bool {
        switch (self, event) {
        case (.prove(let wave), .waveAdmitted(let admitted, _)): wave == admitted
        case (.prove, .replanned), (.prove, .drifted): true
        case (.proveEarlyStart, .joined), (.rebalance, .relocating), (.rebalance, .rebalanced): true
        case (.checkGate(let gate, let place), .gateOpened(let other, let there)): gate == other && place == there
        case (.checkGate(let gate, let place), .gateClosed(let other, let there, _)): gate == other && place == there
        case (.cordon(let node), .cordoned(let other)), (.prepare(let node), .prepared(let other, _)): node == other
        case (.evict(_, _, let uid), .evictionAdmitted(_, _, let other)): uid == other
        case (.evict(_, _, let uid), .evictionRefused(_, _, let other, _, _)): uid == other
        case (.evict(_, _, let uid), .podGone(_, _, let other)): uid == other
        case (.delete(_, _, let uid, _), .deletionAdmitted(_, _, let other, _)): uid == other
        case (.delete(_, _, let uid, _), .evictionRefused(_, _, let other, _, _)): uid == other
        case (.delete(_, _, let uid, _), .podGone(_, _, let other)): uid == other
        // Its node had been given back, and is emptied again first.
        case (.perform(let node, _, _), .cordoned(let other)): node == other
        case (.perform(let node, let step, _), .stepFinished(let other, let number, _)): node == other && step == number
        case (.uncordon(let node), .uncordoned(let other)), (.inherit(let node, _), .inherited(let other, _, _)),
            (.evacuate(let node), .evacuated(let other)), (.deleteNode(let node), .deleted(let other)):
            node == other
        case (.undo(let node, let step), .undone(let other, let number, _)): node == other && step == number
        case (.probe(let node), .podStarted(let other, _)), (.probe(let node), .probeUnavailable(let other, _)),
            (.probe(let node), .left(let other, _)):
            node == other
        case (.steer(let nodes, _, _), .steered(let others, _)): nodes == others
        case (.perform(let node, _, _), .nodeFailed(let other, _, _)), (.undo(let node, _), .left(let other, _)),
            (.uncordon(let node), .left(let other, _)), (.perform(let node, _, _), .skipped(let other, _, _)),
            (.cordon(let node), .skipped(let other, _, _)), (.prepare(let node), .skipped(let other, _, _)),
            (.prepare(let node), .nodeFailed(let other, _, _)),
            (.cordon(let node), .nodeFailed(let other, _, _)), (.inherit(let node, _), .nodeFailed(let other, _, _)),
            (.deleteNode(let node), .nodeFailed(let other, _, _)),
            (.evacuate(let node), .nodeFailed(let other, _, _)),
            (.uncordon(let node), .nodeFailed(let other, _, _)), (.evict(let node, _, _), .nodeFailed(let other, _, _)),
            (.delete(let node, _, _, _), .nodeFailed(let other, _, _)):
            node == other
        default: false
        }
    }
}

package enum RunConclusion: Hashable, Sendable, Codable {
    case finished
    case halted(reason: String)
    /// Given up for good.
    case aborted
}
