import BackendAPI
import ClusterModel
import Planning
package import Rollout
import Support

/// Tells the user what the run and its nodes are waiting for, and repeats these messages until the waiting ends.
extension RunExecutor {
    /// Lets the run obey freezes that were written into the settings after its start.
    package func add(_ freezes: [MaintenanceFreeze]) {
        if stateMachine.add(freezes) { enqueue(.outcome([], of: nil)) }
    }

    /// The run tells the user what it is waiting for only after it has waited this long. Shorter delays are normal.
    private static let minReportedWait: Duration = .seconds(5)

    /// Reports what the run is waiting for, unless the same reason was reported recently.
    func reportWait(_ wait: RunWaitReason) {
        let now = time.now
        guard waitThrottle.isDue(wait, at: now) else { return }
        report(.waiting(wait, at: now))
        if case .node = wait { return }
        if case .run = wait { return }
        if stateMachine.run.recorded.pauseReason != wait.text {
            enqueue(.outcome([.nodeStartsPaused(reason: wait.text)], of: nil))
        }
    }

    /// A closed gate and a task have no node whose wait the log would show.
    func reportWait(after attempt: FailedAttempt, of effect: RunEffect) {
        guard attempt.kind == .pending, let wait = RetryPolicies.waitDescription(ofCheck: effect, in: stateMachine.run)
        else { return }
        switch effect {
        case .checkGate(let gate, _): reportWait(.gate(name: gate, reason: wait.reason, until: wait.until ?? time.now))
        case .runTask(let task): reportWait(.step(node: task.name, reason: wait.reason))
        default: break
        }
    }

    /// A background loop that repeats the messages about what the run is still waiting for. Every few seconds, the loop
    /// also checks what each node is waiting for.
    func watchWaits() async throws {
        while true {
            try await time.sleep(
                until: time.now + (setup.showsWaitReasons ? Self.minReportedWait : WaitMessageThrottle.interval)
            )
            for wait in waitThrottle.current.values.sorted(by: { $0.key < $1.key }) { reportWait(wait) }
            if control.isSlow || stateMachine.run.isServerSlow { enqueue(.outcome([], of: nil)) }
            if setup.showsWaitReasons { reportLongWaits() }
        }
    }

    private func reportLongWaits() {
        let (now, status) = (time.now, status())
        for node in status.nodes.sorted(by: { $0.node < $1.node }) {
            guard let wait = node.wait, now.since(wait.since) >= Self.minReportedWait else { continue }
            let step = text(ofDelayed: node.runningStep, on: node.node, isRequired: node.isRequired == true)
            reportWait(.node(node.node, reason: step ?? wait.reason, until: wait.until))
        }
        if let task = status.task?.task,
            let reason = text(ofDelayed: status.task?.runningStep, on: task.name, isRequired: task.upgradesAPIServer)
        {
            reportWait(.node(task.name, reason: reason, until: nil))
        }
        if let wait = status.wait, now.since(wait.since) >= Self.minReportedWait, waitThrottle.current.isEmpty {
            reportWait(.run(reason: wait.reason, until: wait.until))
        }
        report(.status(status))
    }

    private func text(ofDelayed step: RunningStepStatus?, on name: String, isRequired: Bool) -> LocalizableMessage? {
        guard let step, step.isDelayed(at: time.now) else { return nil }
        guard step.mayHang(at: time.now), !isRequired else { return step.text(at: time.now) }
        return
            "\(step.text(at: time.now)); end it, and continue without it, with `evenkeel skip \(ShellQuoting.quoted(name))`"
    }

    /// Stops repeating a "waiting for …" message once an event shows that the wait is over.
    func endWait(after event: RunEvent) {
        if case .gatePassed(let gate, _) = event { waitThrottle.gatePassed(gate) }
        // Work between waves has made progress. So the run is no longer waiting, not even for a maintenance window.
        // Reset all "waiting for …" messages.
        if event.task != nil { waitThrottle.waveBegan() }
        guard let node = event.node, setup.showsWaitReasons, !event.isReadinessChange, !event.isEvictionEvent else {
            return
        }
        stepWaits[node] = nil
        waitThrottle.nodeAdvanced(node)
    }
}
