import ClusterModel
import Planning
import Rollout
import Support

/// Tells the user what the run and its nodes are waiting for, and repeats these messages until the waiting ends.
extension RunExecutor {
    /// The run tells the user what it is waiting for only after it has waited this long. Shorter delays are normal.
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

    /// A background loop that repeats the messages about what the run is still waiting for. Every few seconds, the loop
    /// also checks what each node is waiting for.
    func watchWaits() async throws {
        while true {
            try await time.sleep(
                until: time.now + (setup.showsWaitReasons ? Self.minReportedWait : WaitMessageThrottle.interval)
            )
            for wait in waitThrottle.current.values.sorted(by: { $0.key < $1.key }) { reportWait(wait) }
            if setup.showsWaitReasons { refreshWaits() }
        }
    }

    private func refreshWaits() {
        let now = time.now
        let before = waits
        waits = CurrentWaitReasons()
        waits.run = stateMachine.waveWaitDescription().map { wait in
            // Keep the earliest known start of the wait. `wait.since` can be too late if a cluster change caused the
            // wait.
            WaitDescription(wait.reason, since: min(before.run?.since ?? now, wait.since), until: wait.until)
        }
        for node in stateMachine.nodeCounts().unrecovered {
            waits.nodes[node] = stepWaits[node] ?? stateMachine.waitDescription(of: node)
        }
        for (node, wait) in waits.nodes.sorted(by: { $0.key < $1.key })
        where now.since(wait.since) >= Self.minReportedWait {
            var reason = wait.reason
            if let work = steps.runningStep(on: node), work.isSlow(at: now) || work.isBlocked {
                reason = "\(work.text(at: now)); end it, and continue without the node, with `evenkeel skip \(node)`"
            }
            reportWait(.node(node, reason: reason, until: wait.until))
        }
        if let status = runningTaskStatus, let work = status.runningStep, work.isSlow(at: now) || work.isBlocked {
            let quotedName = ShellQuoting.quoted(status.task.name)
            let reason = "\(work.text(at: now)); end it, and continue without it, with `evenkeel skip \(quotedName)`"
            reportWait(.node(status.task.name, reason: reason, until: nil))
        }
        if let wait = waits.run, now.since(wait.since) >= Self.minReportedWait, waitThrottle.current.isEmpty {
            reportWait(.run(reason: wait.reason, until: wait.until))
        }
        report(.status(status()))
    }

    /// Stops repeating a "waiting for …" message once an event shows that the wait is over.
    func endWait(after event: RunEvent) {
        if case .gatePassed(let gate, _) = event { waitThrottle.gatePassed(gate) }
        // Work between waves has made progress. So the run is no longer waiting, not even for a maintenance window.
        // Reset all "waiting for …" messages.
        if event.task != nil { waitThrottle.waveBegan() }
        guard let node = event.node, setup.showsWaitReasons, !event.isReadinessChange else { return }
        waits.nodes[node] = event.isEvictionEvent ? stateMachine.waitDescription(of: node) : nil
        if event.isEvictionEvent { return }
        stepWaits[node] = nil
        waitThrottle.nodeAdvanced(node)
    }
}

/// What the run and each of its nodes are waiting for. Updated every few seconds.
struct CurrentWaitReasons {
    var run: WaitDescription?
    var nodes: [String: WaitDescription] = [:]
}
