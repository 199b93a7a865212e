import ClusterModel
package import Planning

/// Runs the tasks between the waves: one at a time, and only while no node is in maintenance.
extension RunStateMachine {
    /// The task that is running now.
    package var runningTask: RunTask? {
        for case .runTask(let task) in inFlight.globalEffects { return task }
        return nil
    }

    package func runningTask(named name: String) -> RunTask? { runningTask.flatMap { $0.name == name ? $0 : nil } }

    /// The tasks that are neither finished nor skipped, in their order.
    package var remainingTasks: [RunTask] { spec.tasks.filter { !progress(of: $0).hasEnded } }

    package func progress(of task: RunTask) -> RunTaskProgress { taskProgress[task] ?? RunTaskProgress() }

    /// The first remaining task, if it has to run before the given waves.
    func dueTask(before waves: ArraySlice<Wave>) -> RunTask? {
        remainingTasks.first.flatMap { $0.isDue(before: waves, controlPlane: spec.controlPlaneNodes) ? $0 : nil }
    }

    /// Returns the effects that run the task which is due. Nil if the next wave may start, or the run may end.
    mutating func taskEffects() -> [RunEffect]? {
        if spec.tasks.isEmpty { return nil }
        if runningTask != nil { return [] }
        if let currentWave, hasBegun(currentWave) { return nil }
        guard let task = dueTask(before: spec.waves.dropFirst(waveIndex)) else { return nil }
        let progress = progress(of: task)
        if let user = progress.skippedBy {
            return [.record(.taskSkipped(task: task, reason: NodeSkipReason.requested(by: user).text))]
        }
        // A task that has started continues at once, because its machine may be out of service.
        if progress.startedAt != nil { return [.runTask(task: task)] }
        if task.point == .afterControlPlane, let node = unmaintainedControlPlaneNode {
            return [.record(.halted(reason: "\(task.title) needs the whole control plane, and \(node) is not done"))]
        }
        let duration = task.machine == nil ? Self.expectedOnceStepDuration : spec.expected.maintenance
        return awaitWindow(for: task.title, nodes: [], duration: duration) ?? awaitGatesAtStart()
            ?? [.runTask(task: task)]
    }

    /// A step that runs once starts only if its maintenance window stays open for this time.
    private static let expectedOnceStepDuration: Duration = .seconds(60)

    private var unmaintainedControlPlaneNode: String? { spec.controlPlaneNodes.filter(needsRetry).min() }

    mutating func applyToTask(_ event: RunEvent, at instant: Instant) {
        guard let task = event.task else { return }
        taskProgress[task, default: RunTaskProgress()].apply(event, at: instant)
        (pauseReason, waitingSince) = (nil, nil)
        if case .taskFailed(_, let reason) = event { stopReason = stopReason ?? "\(task.title): \(reason)" }
    }

    /// Skips the next step of this name that runs once. A machine is skipped for all remaining versions, because it
    /// must not leave out only one of them.
    mutating func requestSkip(ofTask name: String, by user: String) {
        let tasks = remainingTasks.filter { $0.name == name }
        for task in tasks where task.machine != nil || task == tasks.first {
            taskProgress[task, default: RunTaskProgress()].skippedBy = user
        }
    }
}

extension RunTask {
    /// The task's name for messages: the name of the machine, or the name of the step in quotes.
    package var title: String { machine == nil ? "\u{201C}\(name)\u{201D}" : name }
}
