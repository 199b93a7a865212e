import ClusterModel
import Rollout
import Support

/// What the run and its nodes wait for, so that people see it while it lasts.
extension RunExecutor {
    /// Shorter waits are ordinary, and worth no line.
    private static let patience: Duration = .seconds(5)

    /// Says why nothing new starts, unless it was said just before.
    func tellWaiting(_ wait: RunWaitReason) {
        let now = time.now
        guard notice.isDue(wait, at: now) else { return }
        report(.waiting(wait, at: now))
        if case .node = wait { return }
        if case .run = wait { return }
        if rollout.holding != wait.words { tell(.outcome([.held(reason: wait.words)], of: nil)) }
    }

    /// Repeats what is waited for while nothing else would, and looks every few seconds what nodes wait for.
    func watchWaits() async throws {
        while true {
            try await time.sleep(until: time.now + (setup.isWatched ? Self.patience : WaitReportThrottle.interval))
            for wait in notice.current.values.sorted(by: { $0.object < $1.object }) { tellWaiting(wait) }
            if setup.isWatched { lookAtWaits() }
        }
    }

    private func lookAtWaits() {
        let now = time.now
        let before = waits
        waits = CurrentWaits()
        waits.run = rollout.wait().map { wait in
            // The state does not know since when the run waits where it is the cluster that changed.
            WaitDescription(wait.reason, since: min(before.run?.since ?? now, wait.since), until: wait.until)
        }
        for node in rollout.count().unrecovered { waits.nodes[node] = stepWaits[node] ?? rollout.wait(of: node) }
        for (node, wait) in waits.nodes.sorted(by: { $0.key < $1.key }) where now.since(wait.since) >= Self.patience {
            var reason = wait.reason
            if let work = steps.atWork(on: node), work.isSlow(at: now) || work.isBlocked {
                reason = "\(work.text(at: now)); end it, and continue without the node, with `evenkeel skip \(node)`"
            }
            tellWaiting(.node(node, reason: reason, until: wait.until))
        }
        if let wait = waits.run, now.since(wait.since) >= Self.patience, notice.current.isEmpty {
            tellWaiting(.run(reason: wait.reason, until: wait.until))
        }
        report(.standing(standing()))
    }

    /// Forgets what is over.
    func endWait(after event: RunEvent) {
        if case .gateOpened(let gate, _) = event { notice.opened(gate) }
        guard let node = event.node, setup.isWatched, !event.isReadinessChange else { return }
        waits.nodes[node] = event.isAboutPod ? rollout.wait(of: node) : nil
        if event.isAboutPod { return }
        stepWaits[node] = nil
        notice.advanced(node)
    }
}

/// What was waited for at the last look.
struct CurrentWaits {
    var run: WaitDescription?
    var nodes: [String: WaitDescription] = [:]
}
