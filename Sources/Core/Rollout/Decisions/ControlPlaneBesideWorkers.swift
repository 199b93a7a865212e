import ClusterModel

/// Pauses evictions while a control-plane node in the same wave can cause a leader election.
///
/// While no kube-controller-manager leads, an evicted pod stays in its EndpointSlices, and gets no replacement.
enum ControlPlaneBesideWorkers {
    /// The Lease of the old leader lasts 15 s by default, and the new one has to sync its informers.
    private static let electionTime: Duration = .seconds(30)
    /// After this time, the node waits only for pods that are Terminating. A drain might need the node back.
    private static let maxWaitForDrains: Duration = .seconds(180)

    /// True if a control-plane node is cordoned, and has yet to begin its steps.
    static func isWaiting(in run: RunView) -> Bool {
        run.spec.controlPlaneBesideWorkers.contains {
            [.admitted, .draining].contains(run.nodes[$0]?.phase) || run.isWaitingForFirstStep($0)
        }
    }

    static func waitForDrains(besides node: NodeInWave, in run: RunView) -> Wait? {
        guard run.spec.controlPlaneBesideWorkers.contains(node.name), run.isWaitingForFirstStep(node.name) else {
            return nil
        }
        let end = node.progress.phaseStartedAt + maxWaitForDrains
        let other = run.nodeCounts.unrecovered.first { name in
            guard run.nodes[name]?.phase == .draining else { return false }
            return run.nodes[name]?.leaving.isEmpty == false || run.isEvicting
                || run.now < end && !run.session.firstNode.nodesKeepingPods.contains(name)
        }
        return other.map {
            Wait(
                "waiting for \($0) to be drained",
                since: node.progress.phaseStartedAt,
                deadline: nil,
                recheckAt: [end]
            )
        }
    }

    static func evictionPause(in run: RunView) -> Wait? {
        for name in run.spec.controlPlaneBesideWorkers.sorted() {
            guard let progress = run.nodes[name], [.inMaintenance, .verifying].contains(progress.phase),
                !run.isWaitingForFirstStep(name)
            else { continue }
            let end = endOfElection(after: progress, run.cluster?.node(name)?.ready == false)
            if let end, run.now >= end { continue }
            return Wait(
                "waiting to evict more pods until any leader election caused by the maintenance of \(name) is over",
                since: progress.phaseStartedAt,
                deadline: nil,
                recheckAt: [end].compactMap(\.self)
            )
        }
        return nil
    }

    /// Nil while the steps can still stop the leader.
    private static func endOfElection(after progress: NodeProgress, _ isDown: Bool) -> Instant? {
        if isDown, let reboot = progress.rebootRequestedAt { return reboot + electionTime * 2 }
        guard progress.phase == .verifying, let stepEnd = progress.lastStepEnd else { return nil }
        return min(stepEnd, progress.lastReboot?.requestedAt.map { $0 + electionTime } ?? stepEnd) + electionTime
    }
}

struct PauseEvictionsForControlPlane: NodeRule {
    func decide(for node: NodeInWave, in run: RunView) -> Decision? {
        node.isEmpty ? nil : ControlPlaneBesideWorkers.evictionPause(in: run).map { .wait($0) }
    }
}

struct WaitForDrainsBesideControlPlane: NodeRule {
    func decide(for node: NodeInWave, in run: RunView) -> Decision? {
        node.wave.mode == .normal
            ? ControlPlaneBesideWorkers.waitForDrains(besides: node, in: run).map { .wait($0) } : nil
    }
}
