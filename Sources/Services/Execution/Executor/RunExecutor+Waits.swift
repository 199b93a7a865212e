import ClusterModel
import Rollout
import Support

/// Reports what the run and its nodes are waiting for, as long as they wait.
extension RunExecutor {
    /// The run reports what it is waiting for only after this time. Shorter delays are normal.
    private static let minReportedWait: Duration = .seconds(5)

    /// Reports what the run is waiting for, unless the same reason was reported recently.
    func reportWait(_ wait: RunWaitReason) {
        let now = time.now
        guard waitThrottle.isDue(wait, at: now) else { return }
        report(.waiting(wait, at: now))
        if case .node = wait { return }
        if case .run = wait { return }
        if stateMachine.pauseReason != wait.text { enqueue(.outcome([.nodeStartsPaused(reason: wait.text)], of: nil)) }
    }

    /// Periodically reports again what the run is still waiting for, and checks every few seconds what each node is
    /// waiting for.
    func watchWaits() async throws {
        while true {
            try await time.sleep(
                until: time.now + (setup.isWatched ? Self.minReportedWait : WaitMessageThrottle.interval)
            )
            for wait in waitThrottle.current.values.sorted(by: { $0.key < $1.key }) { reportWait(wait) }
            if setup.isWatched { refreshWaits() }
        }
    }

    private func refreshWaits() {
        let now = time.now
        let before = waits
        waits = CurrentWaitReasons()
        waits.run = stateMachine.wait().map { wait in
            // Keep the earlier of the two times at which the waiting began. If a change in the cluster made the run
            // wait, the state machine does not know the true start time.
            WaitDescription(wait.reason, since: min(before.run?.since ?? now, wait.since), until: wait.until)
        }
        for node in stateMachine.nodeCounts().unrecovered {
            waits.nodes[node] = stepWaits[node] ?? stateMachine.wait(of: node)
        }
        for (node, wait) in waits.nodes.sorted(by: { $0.key < $1.key })
        where now.since(wait.since) >= Self.minReportedWait {
            var reason = wait.reason
            if let work = steps.runningStep(on: node), work.isSlow(at: now) || work.isBlocked {
                reason = "\(work.text(at: now)); end it, and continue without the node, with `evenkeel skip \(node)`"
            }
            reportWait(.node(node, reason: reason, until: wait.until))
        }
        if let wait = waits.run, now.since(wait.since) >= Self.minReportedWait, waitThrottle.current.isEmpty {
            reportWait(.run(reason: wait.reason, until: wait.until))
        }
        report(.status(status()))
    }

    /// Stops reporting the reasons for waiting that this event has resolved.
    func endWait(after event: RunEvent) {
        if case .gatePassed(let gate, _) = event { waitThrottle.gateOpened(gate) }
        guard let node = event.node, setup.isWatched, !event.isReadinessChange else { return }
        waits.nodes[node] = event.isEvictionEvent ? stateMachine.wait(of: node) : nil
        if event.isEvictionEvent { return }
        stepWaits[node] = nil
        waitThrottle.nodeAdvanced(node)
    }
}

/// What the run and each of its nodes were waiting for at the last check.
struct CurrentWaitReasons {
    var run: WaitDescription?
    var nodes: [String: WaitDescription] = [:]
}
