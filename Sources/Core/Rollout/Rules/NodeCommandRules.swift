import ClusterModel

// The site's commands enclose the work on a node. No cordon, step or undo begins unless `beforeDrain` has succeeded.
// `afterReturn` runs when the run has finished with the node, and at the latest before the run halts.

/// If `beforeDrain` fails, the node stays in service. If the node might be cordoned already, the run stops.
struct RunBeforeDrain: NodeRule {
    func decide(for node: NodeInWave, in run: RunStateMachine) -> Decision? {
        guard !node.progress.isPoweredOff else { return nil }
        guard let reason = run.session.failedBeforeDrain[node.name] else { return run.awaitBeforeDrain(of: node.name) }
        if run.stopReason != nil { return .idle }
        if node.progress.needsUncordon { return .record(.drifted(reason: "\(node.name): \(reason)")) }
        return .record(.nodeFailed(node: node.name, phase: .admitted, reason: reason))
    }
}

struct RunAfterReturn: BackgroundRule {
    func decide(in run: inout RunStateMachine) -> Decision {
        // The command is told whether the node is in service. After a resume, only the watch can tell that.
        guard run.cluster != nil else { return .idle }
        return Decision(effects: run.afterReturnEffects(for: run.nodesDueForAfterReturn))
    }
}

extension RunStateMachine {
    /// Returns nil if `beforeDrain` has succeeded for the node, or the site has no commands.
    func awaitBeforeDrain(of node: String) -> Decision? {
        guard spec.hasBeforeDrain || spec.hasAfterReturn else { return nil }
        let since = nodes[node]?.phaseStartedAt ?? now
        if session.inFlight.contains(.runAfterReturn(node: node)) {
            return .wait(Wait("the command afterReturn has to end", since: since, deadline: nil))
        }
        guard let commands = recorded.nodeCommands[node], !commands.hasEndedCordoned else {
            return .record(.nodeCommandsBegan(node: node, hasAfterReturn: spec.hasAfterReturn))
        }
        guard spec.hasBeforeDrain, !commands.hasRunBeforeDrain else { return nil }
        let wait = Wait("the command beforeDrain has to end", since: commands.beganAt, deadline: nil)
        return .wait(wait, doing: hasEffectInFlight(node) ? [] : [.runBeforeDrain(node: node)])
    }

    /// The wait that keeps further nodes from starting. Nil if no `afterReturn` is due.
    var waitForAfterReturn: Wait? { waitForAfterReturn(of: nodesDueForAfterReturn) }

    /// Returns what comes in place of these effects, if they end the run while a node still needs its `afterReturn`.
    func awaitAfterReturn(before effects: [RunEffect]) -> Decision? {
        guard effects.contains(where: \.endsProcess) else { return nil }
        let nodes = nodesAwaitingAfterReturn
        return waitForAfterReturn(of: nodes).map { .wait($0, doing: afterReturnEffects(for: nodes)) }
    }

    private func waitForAfterReturn(of nodes: [String]) -> Wait? {
        guard let node = nodes.first else { return nil }
        let reason: LocalizableMessage = "\(node): \("the command afterReturn has to end" as LocalizableMessage)"
        return Wait(reason, since: startOfWait(for: reason), deadline: nil)
    }

    fileprivate func afterReturnEffects(for nodes: [String]) -> [RunEffect] {
        nodes.filter { !session.inFlight.contains(.runBeforeDrain(node: $0)) }.map { .runAfterReturn(node: $0) }
    }

    fileprivate var nodesDueForAfterReturn: [String] { nodesAwaitingAfterReturn.filter(hasNoWorkLeft) }

    private var nodesAwaitingAfterReturn: [String] {
        recorded.nodeCommands.keys.filter { node in
            let isLeftToUser = spec.awaitsManualUncordon && nodes[node]?.hasReturned == true
            return recorded.owesAfterReturn(node) && !session.failedAfterReturn.contains(node) && !isLeftToUser
        }.sorted()
    }

    private func hasNoWorkLeft(on node: String) -> Bool {
        guard let progress = nodes[node] else { return true }
        switch progress.phase {
        case .returned, .recovered, .skipped: return true
        case .pending: return !progress.needsUncordon
        case .failed where !progress.needsUncordon: return true
        case .failed: return !isAborting && cluster.map { cleanUpFailedNode(node, progress, $0) == nil } == true
        case .admitted, .draining, .inMaintenance, .verifying, .returning: return false
        }
    }
}

extension RunEffect {
    fileprivate var endsProcess: Bool {
        switch self {
        case .record(.halted), .record(.aborted), .record(.finished): true
        default: false
        }
    }
}
