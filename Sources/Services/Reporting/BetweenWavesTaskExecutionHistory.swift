import Availability
import ClusterModel
package import Planning
package import Rollout

/// The history of one task, built from the events of its run.
package struct BetweenWavesTaskExecutionHistory: Sendable {
    package let task: BetweenWavesTask
    package private(set) var summary: BetweenWavesTaskSummary
    /// The output of the task's last step, if that step has failed.
    package private(set) var failedOutput = ""
    /// The intervals in which the run worked on the task.
    private(set) var workPeriods: [TimeRange] = []
    /// The start of the work period that has not ended yet.
    private var workingSince: Instant?
    private var stepStart: Instant?

    private init(_ task: BetweenWavesTask) {
        self.task = task
        summary = BetweenWavesTaskSummary(
            name: task.name,
            role: task.machine?.role,
            when: task.point,
            version: task.version?.description
        )
    }

    /// Returns the state of each task (work between waves) after the last event, in plan order.
    ///
    /// - Parameter isRunning: true if a process is executing the run.
    package static func all(
        of plan: Plan,
        _ events: [TimestampedRunEvent],
        isRunning: Bool
    ) -> [BetweenWavesTaskExecutionHistory] {
        all(of: plan, events, pauseStarts: [], end: events.last?.at ?? plan.createdAt, isRunning: isRunning)
    }

    static func all(
        of plan: Plan,
        _ events: [TimestampedRunEvent],
        in span: RunTimeSpan
    ) -> [BetweenWavesTaskExecutionHistory] {
        all(of: plan, events, pauseStarts: span.pauseStarts, end: span.interval.end, isRunning: span.state == .running)
    }

    private static func all(
        of plan: Plan,
        _ events: [TimestampedRunEvent],
        pauseStarts: [Instant],
        end: Instant,
        isRunning: Bool
    ) -> [BetweenWavesTaskExecutionHistory] {
        let planned = plan.tasks.map { task in
            var timeline = BetweenWavesTaskExecutionHistory(task)
            for (index, entry) in events.enumerated() {
                if case .sessionStarted = entry.event, index > 0 {
                    // A killed process cannot record that it stopped. So end its work at the time of its last recorded
                    // activity.
                    timeline.interrupt(at: pauseStarts.last { $0 <= entry.at } ?? events[index - 1].at)
                }
                timeline.apply(entry.event, at: entry.at)
            }
            if isRunning { timeline.endWork(at: end) } else { timeline.interrupt(at: end) }
            if timeline.summary.state == .running { timeline.summary.endedAt = nil }
            return timeline
        }
        return blockedMachines(of: plan) + planned
    }

    /// The machines that the planner has left out because of an obstacle.
    private static func blockedMachines(of plan: Plan) -> [BetweenWavesTaskExecutionHistory] {
        plan.request.otherMachines.compactMap { machine in
            guard let obstacle = plan.obstacles.first(where: { $0.node == machine.name }) else { return nil }
            var timeline = BetweenWavesTaskExecutionHistory(
                BetweenWavesTask(name: machine.name, point: .beforeFirstNode, machine: machine)
            )
            (timeline.summary.state, timeline.summary.reason) = (.skipped, obstacle.problem)
            return timeline
        }
    }

    private mutating func apply(_ event: RunEvent, at instant: Instant) {
        switch event {
        case .halted, .aborted: interrupt(at: instant)
        case .resumed where summary.needsAttention:
            (summary.state, summary.reason, failedOutput) = (.waiting, nil, "")
            // A task that has started continues at once, without another `taskStarted`.
            if summary.startedAt != nil { beginWork(at: instant) }
        case _ where event.task != task: break
        case .taskStarted: beginWork(at: instant)
        case .taskStepFinished(_, _, let report): add(report, at: instant)
        case .taskFinished: end(as: .done, reason: nil, at: instant)
        case .taskFailed(_, let reason): end(as: .failed, reason: reason, at: instant)
        case .taskSkipped(_, let reason) where reason == NodeSkipReason.notNeeded.text:
            end(as: .notNeeded, reason: nil, at: instant)
        case .taskSkipped(_, let reason): end(as: .skipped, reason: reason, at: instant)
        default: break
        }
    }

    private mutating func beginWork(at instant: Instant) {
        summary.state = .running
        summary.startedAt = summary.startedAt ?? instant.description
        (workingSince, stepStart) = (instant, instant)
    }

    private mutating func endWork(at instant: Instant) {
        guard let start = workingSince else { return }
        let end = max(start, instant)
        workPeriods.append(TimeRange(from: start, to: end))
        (summary.endedAt, summary.seconds) = (end.description, workPeriods.duration.seconds)
        workingSince = nil
    }

    private mutating func interrupt(at instant: Instant) {
        if summary.state == .running { end(as: .unfinished, reason: nil, at: instant) }
    }

    private mutating func end(as state: BetweenWavesTaskSummary.State, reason: LocalizableMessage?, at instant: Instant)
    {
        endWork(at: instant)
        (summary.state, summary.reason) = (state, reason)
    }

    /// Adds a step's result. A step that a resumed run repeats stays one entry.
    private mutating func add(_ report: PlaybookStepResult, at instant: Instant) {
        var step = SingleRunReport.PlaybookStepSummary(
            name: report.name,
            outcome: report.outcome,
            attempts: report.attempts,
            seconds: instant.since(stepStart ?? instant).seconds
        )
        if let earlier = summary.steps.last, earlier.name == step.name, earlier.outcome == .failed {
            step.attempts += earlier.attempts
            step.seconds += earlier.seconds
            summary.steps.removeLast()
        }
        summary.steps.append(step)
        stepStart = instant
        failedOutput = report.outcome == .failed ? report.output : ""
    }
}
