import ClusterModel

/// The site's commands enclose the work on a node. No cordon, step or undo begins unless `beforeDrain` has succeeded.
/// `afterReturn` runs when the run has finished with the node, and at the latest before the run halts.
struct NodeCommands: Sendable {
    /// The nodes whose `beforeDrain` has failed, each with the reason. Only a resume tries a command again.
    private(set) var failedBeforeDrain: [String: LocalizableMessage] = [:]
    private var failedAfterReturn: Set<String> = []

    mutating func apply(_ event: RunEvent) {
        switch event {
        case .beforeDrainFinished(let node, let report) where report.outcome == .failed:
            failedBeforeDrain[node] = report.commandFailureMessage
        case .afterReturnFinished(let node, let report, _) where report.outcome == .failed:
            failedAfterReturn.insert(node)
        default: break
        }
    }

    /// Returns nil if `beforeDrain` has succeeded for the node, or the site has no commands.
    func awaitBeforeDrain(of node: String, in run: RunView) -> Decision? {
        guard run.spec.hasBeforeDrain || run.spec.hasAfterReturn else { return nil }
        let since = run.nodes[node]?.phaseStartedAt ?? run.now
        if run.session.inFlight.contains(.runAfterReturn(node: node)) {
            return .wait(Wait("waiting for the afterReturn command", since: since, deadline: nil))
        }
        guard let commands = run.recorded.nodeCommands[node], !commands.hasEndedCordoned else {
            return .record(.nodeCommandsBegan(node: node, hasAfterReturn: run.spec.hasAfterReturn))
        }
        guard run.spec.hasBeforeDrain, !commands.hasRunBeforeDrain else { return nil }
        let wait = Wait("waiting for the beforeDrain command", since: commands.beganAt, deadline: nil)
        return .wait(wait, doing: run.hasEffectInFlight(node) ? [] : [.runBeforeDrain(node: node)])
    }

    /// The wait that keeps further nodes from starting. Nil if no `afterReturn` is due.
    func waitForAfterReturn(in run: RunView) -> Wait? {
        waitForAfterReturn(of: nodesDueForAfterReturn(in: run), in: run)
    }

    /// Returns what comes in place of these effects, if they end the run while a node still needs its `afterReturn`.
    func awaitAfterReturn(before effects: [RunEffect], in run: RunView) -> Decision? {
        guard effects.contains(where: \.endsProcess) else { return nil }
        let nodes = nodesAwaitingAfterReturn(in: run)
        return waitForAfterReturn(of: nodes, in: run).map { .wait($0, doing: afterReturnEffects(for: nodes, in: run)) }
    }

    private func waitForAfterReturn(of nodes: [String], in run: RunView) -> Wait? {
        guard let node = nodes.first else { return nil }
        let reason: LocalizableMessage = "\(node): \("waiting for the afterReturn command" as LocalizableMessage)"
        return Wait(reason, since: run.startOfWait(for: reason), deadline: nil)
    }

    func afterReturnEffects(for nodes: [String], in run: RunView) -> [RunEffect] {
        nodes.filter { !run.session.inFlight.contains(.runBeforeDrain(node: $0)) }.map { .runAfterReturn(node: $0) }
    }

    func nodesDueForAfterReturn(in run: RunView) -> [String] {
        nodesAwaitingAfterReturn(in: run).filter { hasNoWorkLeft(on: $0, in: run) }
    }

    private func nodesAwaitingAfterReturn(in run: RunView) -> [String] {
        run.recorded.nodeCommands.keys.filter { node in
            let isLeftToUser = run.spec.awaitsManualUncordon && run.nodes[node]?.hasReturned == true
            return run.recorded.owesAfterReturn(node) && !failedAfterReturn.contains(node) && !isLeftToUser
        }.sorted()
    }

    private func hasNoWorkLeft(on node: String, in run: RunView) -> Bool {
        guard let progress = run.nodes[node] else { return true }
        switch progress.phase {
        case .returned, .recovered, .skipped: return true
        case .pending: return !progress.needsUncordon
        case .failed where !progress.needsUncordon: return true
        case .failed:
            return !run.isAborting
                && run.cluster.map { NodeCleanUp.cleanUpFailedNode(node, progress, $0, in: run) == nil } == true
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
