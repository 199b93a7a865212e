package import ClusterModel
import Planning
import Rollout
import Support

/// Reports the progress of the run to its observers, such as the progress display.
extension RunExecutor {
    /// Reports an eviction, with the pod's workload, to the observers of the run's progress. Call this before the pod
    /// disappears, because the workload is read from the Pod object.
    func reportEviction(_ event: RunEvent, at instant: Instant) {
        guard let pod = event.removedPod, let node = event.node,
            let workload = stateMachine.run.cluster?.pod(pod)?.workload
        else { return }
        report(.evicting(pod, of: workload, from: node, at: instant))
    }

    /// Returns the current status of the run.
    package func status() -> RunStatus {
        let numbers = stateMachine.run.recorded.waveNumbers
        let counts = stateMachine.run.nodeCounts
        let others = Set(counts.leftForUser + steps.nodes).subtracting(counts.unrecovered).sorted()
        let versionStep = stateMachine.run.recorded.versionStep
        noteProgress(maintained: versionStep?.maintenancesDone ?? counts.done - counts.skipped)
        var status = RunStatus(
            at: time.now,
            startedAt: setup.run.startedAt,
            wave: numbers.present,
            waves: numbers.last,
            done: counts.done,
            total: stateMachine.run.nodes.count,
            nodes: (counts.unrecovered + others).compactMap { self.status(of: $0) },
            wait: slowServerWait ?? stateMachine.run.waveWaitDescription(),
            start: start,
            task: runningTaskStatus
        )
        status.isStopping = stateMachine.run.stopReason == nil ? nil : true
        status.versionStep = versionStep
        return status
    }

    private func noteProgress(maintained: Int) {
        guard start?.latest?.maintained != maintained else { return }
        // Nodes that were drained before a resume finish unusually fast, so the time estimate leaves them out.
        let atStart =
            start?.latest?.maintainedAtStart
            ?? maintained
            + stateMachine.run.nodes.values.count { [.inMaintenance, .verifying, .returning].contains($0.phase) }
        let latest = RunStatus.LatestProgress(at: time.now, maintained: maintained, maintainedAtStart: atStart)
        start?.latest = latest
    }

    /// The failure message of each failed node.
    package var failures: [String: LocalizableMessage] {
        stateMachine.run.nodes.compactMapValues { $0.failure?.reason }
    }

    /// The output so far of each playbook step that is running, by the name of its node or task.
    package nonisolated var runningStepOutputs: [String: RunningStepOutput] { steps.outputs }

    var runningTaskStatus: RunningBetweenWavesTaskStatus? {
        guard let task = stateMachine.run.runningTask else { return nil }
        let check = [RunEffect.runTask(task: task), .awaitScript(task: task)].compactMap {
            RetryPolicies.waitDescription(ofCheck: $0, in: stateMachine.run)
        }
        if let wait = stepWaits[task.name] ?? check.first {
            return RunningBetweenWavesTaskStatus(task: task, wait: wait)
        }
        var step = steps.runningStep(on: task.name)
        // A step that runs once has no other nodes to compare with.
        if task.machine == nil { step?.medianDuration = nil }
        return RunningBetweenWavesTaskStatus(task: task, runningStep: step)
    }

    private func status(of node: String) -> NodeRunStatus? {
        guard let progress = stateMachine.run.nodes[node] else { return nil }
        let isLeaving = progress.phase == .admitted || progress.phase == .draining
        let steps = stateMachine.run.spec.steps[node, default: []]
        let isInStep = progress.phase == .inMaintenance && progress.stepsDone < steps.count
        var status = NodeRunStatus(
            node: node,
            phase: progress.phase,
            step: isInStep ? steps[progress.stepsDone] : nil,
            isCordoned: progress.isCordoned,
            podsLeft: isLeaving ? stateMachine.run.podsToLeave(node) : nil,
            since: progress.phase == .pending ? nil : progress.phaseStartedAt,
            wait: stepWaits[node] ?? stateMachine.run.waitDescription(of: node),
            runningStep: stepWaits[node] == nil ? self.steps.runningStep(on: node) : nil
        )
        if stateMachine.run.recorded.isRequired(node) { status.isRequired = true }
        return status
    }
}
