import ClusterModel
import Rollout
import Support

/// Reports the progress of the run to its observers.
extension RunExecutor {
    /// Reports an eviction to the run's observers. This must happen before the pod disappears, because the pod is
    /// needed to find its workload.
    func reportEviction(_ event: RunEvent, at instant: Instant) {
        switch event {
        case .evictionAdmitted(let node, let pod, _), .deletionAdmitted(let node, let pod, _, _):
            guard let workload = stateMachine.cluster?.pod(pod)?.workload else { return }
            report(.leaving(pod, of: workload, from: node, at: instant))
        default: break
        }
    }

    /// Returns the current status of the run.
    package func status() -> RunStatus {
        let numbers = stateMachine.waveNumbers
        let counts = stateMachine.nodeCounts()
        return RunStatus(
            at: time.now,
            startedAt: setup.run.startedAt,
            wave: numbers.present,
            waves: numbers.last,
            done: counts.done,
            total: stateMachine.nodes.count,
            nodes: counts.unrecovered.compactMap(status),
            wait: waits.run,
            start: start
        )
    }

    private func status(of node: String) -> NodeRunStatus? {
        guard let progress = stateMachine.nodes[node] else { return nil }
        let isLeaving = progress.phase == .admitted || progress.phase == .draining
        let steps = stateMachine.spec.steps[node, default: []]
        let isInStep = progress.phase == .inMaintenance && progress.stepsDone < steps.count
        return NodeRunStatus(
            node: node,
            phase: progress.phase,
            step: isInStep ? steps[progress.stepsDone] : nil,
            isCordoned: progress.isCordoned,
            podsLeft: isLeaving ? stateMachine.podsToLeave(node) : nil,
            since: progress.phase == .pending ? nil : progress.since,
            wait: waits.nodes[node],
            runningStep: stepWaits[node] == nil ? self.steps.runningStep(on: node) : nil
        )
    }
}
