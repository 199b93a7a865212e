import ClusterModel
package import PlanModel

/// A task is work between waves: a run-once playbook step, or maintenance of a machine without a Node object. Tasks run
/// one at a time, while no node is in maintenance.
extension RecordedRun {
    /// The tasks that are neither finished nor skipped, in their order.
    package var remainingTasks: [BetweenWavesTask] { spec.tasks.filter { !progress(of: $0).hasEnded } }

    package func progress(of task: BetweenWavesTask) -> BetweenWavesTaskProgress {
        taskProgress[task] ?? BetweenWavesTaskProgress()
    }

    /// The first remaining task, if it has to run before the given waves.
    func dueTask(before waves: ArraySlice<Wave>) -> BetweenWavesTask? {
        remainingTasks.first.flatMap { $0.isDue(before: waves, controlPlane: spec.controlPlaneNodes) ? $0 : nil }
    }

    /// The task that is due before the current wave. Nil once that wave has begun.
    var nextTask: BetweenWavesTask? {
        if spec.tasks.isEmpty { return nil }
        // A node that failed in an earlier version might still be cordoned. That does not begin its next wave.
        if var wave = currentWave {
            wave.nodes.removeAll { nodes[$0]?.phase == .failed }
            if hasBegun(wave) { return nil }
        }
        return dueTask(before: spec.waves.dropFirst(waveIndex))
    }

    /// Returns the failed or skipped nodes that keep the task from starting. A cordoned node always does.
    func unfinishedNodes(before task: BetweenWavesTask) -> [String] {
        var required = task.point == .afterControlPlane ? spec.controlPlaneNodes : []
        // A kubelet that has missed a version could be too old for the new API server.
        if task.upgradesAPIServer { required.formUnion(spec.waves.prefix(waveIndex).flatMap(\.nodes)) }
        return required.union(cordonedNodes).filter(needsRetry).sorted()
    }

    /// Unfinished nodes can block the next task (work between waves). A resumed run retries these nodes first, each in
    /// its own wave.
    mutating func insertRetryWavesBeforeTask() {
        guard currentWave != nil, let task = nextTask, progress(of: task).skippedBy == nil else { return }
        let retries = unfinishedNodes(before: task).compactMap { node in
            spec.waves.prefix(waveIndex).last { $0.nodes.contains(node) }.map { missed in
                PlannedWave(rounds: missed.rounds, nodes: [node], version: missed.version?.description)
            }
        }
        if !retries.isEmpty { replan(retries + spec.waves.dropFirst(waveIndex).map(PlannedWave.init)) }
    }

    mutating func applyToTask(_ event: RunEvent, at instant: Instant) {
        guard let task = event.task else { return }
        taskProgress[task, default: BetweenWavesTaskProgress()].apply(event, at: instant)
        pauseReason = nil
        if case .taskFailed(_, let reason) = event { stopReason = stopReason ?? "\(task.title): \(reason)" }
    }

    /// Skips the work between waves that is called `name`. A `once` step is skipped one time only. A machine misses all
    /// its remaining upgrades, because it must not jump over a version.
    mutating func requestSkip(ofTask name: String, by user: String) {
        let tasks = remainingTasks.filter { $0.name == name && !$0.upgradesAPIServer }
        for task in tasks where task.machine != nil || task == tasks.first {
            taskProgress[task, default: BetweenWavesTaskProgress()].skippedBy = user
        }
    }
}

extension BetweenWavesTask {
    /// A user cannot skip such a task, because no kubelet may be newer than an API server.
    package var upgradesAPIServer: Bool { machine?.role == .controller && version != nil }

    /// The task's name for messages: the name of the machine, or the name of the step in quotes.
    package var title: String { machine == nil ? "\u{201C}\(name)\u{201D}" : name }
}
