import ClusterModel
import Rollout
import Support

/// What the run tells whoever watches it.
extension RunExecutor {
    /// As long as the cluster still shows whose pod it is.
    func tellDeparture(_ event: RunEvent, at instant: Instant) {
        switch event {
        case .evictionAdmitted(let node, let pod, _), .deletionAdmitted(let node, let pod, _, _):
            guard let workload = rollout.view?.pod(pod)?.workload else { return }
            report(.leaving(pod, of: workload, from: node, at: instant))
        default: break
        }
    }

    /// How the run stands at this moment.
    package func standing() -> RunStatus {
        let numbers = rollout.waveNumbers
        let census = rollout.count()
        return RunStatus(
            at: time.now,
            startedAt: setup.run.startedAt,
            wave: numbers.present,
            waves: numbers.last,
            done: census.done,
            total: rollout.nodes.count,
            nodes: census.unrecovered.compactMap(standing),
            wait: waits.run,
            start: start
        )
    }

    private func standing(of node: String) -> NodeRunStatus? {
        guard let progress = rollout.nodes[node] else { return nil }
        let isLeaving = progress.phase == .admitted || progress.phase == .draining
        let steps = rollout.outline.steps[node, default: []]
        let isServed = progress.phase == .servicing && progress.stepsDone < steps.count
        return NodeRunStatus(
            node: node,
            phase: progress.phase,
            step: isServed ? steps[progress.stepsDone] : nil,
            isCordoned: progress.isCordoned,
            podsLeft: isLeaving ? rollout.podsToLeave(node) : nil,
            since: progress.phase == .waiting ? nil : progress.since,
            wait: waits.nodes[node],
            work: stepWaits[node] == nil ? self.steps.atWork(on: node) : nil
        )
    }
}
