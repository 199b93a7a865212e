import ClusterModel

/// If `beforeDrain` fails, the node stays in service. If the node might be cordoned already, the run stops.
struct RunBeforeDrain: NodeRule {
    func decide(for node: NodeInWave, in run: RunView) -> Decision? {
        guard !node.progress.isPoweredOff else { return nil }
        guard let reason = run.session.commands.failedBeforeDrain[node.name] else {
            return run.session.commands.awaitBeforeDrain(of: node.name, in: run)
        }
        if run.stopReason != nil { return .idle }
        if node.progress.needsUncordon { return .record(.drifted(reason: "\(node.name): \(reason)")) }
        return .record(.nodeFailed(node: node.name, phase: .admitted, reason: reason))
    }
}

struct RunAfterReturn: BackgroundRule {
    func decide(in run: inout RunView) -> Decision {
        // The command is told whether the node is in service. After a resume, only the watch can tell that.
        guard run.cluster != nil else { return .idle }
        return Decision(
            effects: run.session.commands.afterReturnEffects(
                for: run.session.commands.nodesDueForAfterReturn(in: run),
                in: run
            )
        )
    }
}
