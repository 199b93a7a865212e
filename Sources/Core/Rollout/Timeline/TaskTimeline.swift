package import Availability
import ClusterModel
package import PlanModel

/// The history of one task, built from the events of its run.
package struct TaskTimeline: Sendable {
    package let task: BetweenWavesTask
    package private(set) var summary: BetweenWavesTaskSummary
    /// The output of the task's last step, if that step has failed.
    package private(set) var failedOutput = ""
    /// The intervals in which the run worked on the task.
    package private(set) var workPeriods: [TimeRange] = []
    /// The start of the work period that has not ended yet.
    private var workingSince: Instant?
    private var stepStart: Instant?

    init(_ task: BetweenWavesTask) {
        self.task = task
        summary = BetweenWavesTaskSummary(
            name: task.name,
            role: task.machine?.role,
            when: task.point,
            version: task.version?.description
        )
    }

    init(blocking machine: NonNodeControlPlaneMachine, by obstacle: LocalizableMessage) {
        self.init(BetweenWavesTask(name: machine.name, point: .beforeFirstNode, machine: machine))
        (summary.state, summary.reason) = (.skipped, obstacle)
    }

    /// Returns the task as of `end`. Its work goes on only if the run is active.
    func ended(at end: Instant, isActive: Bool) -> TaskTimeline {
        var timeline = self
        if isActive { timeline.endWork(at: end) } else { timeline.interrupt(at: end) }
        if timeline.summary.state == .running { timeline.summary.endedAt = nil }
        return timeline
    }

    mutating func apply(_ event: RunEvent, at instant: Instant) {
        switch event {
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

    mutating func interrupt(at instant: Instant) {
        if summary.state == .running { end(as: .unfinished, reason: nil, at: instant) }
    }

    private mutating func end(as state: BetweenWavesTaskSummary.State, reason: LocalizableMessage?, at instant: Instant)
    {
        endWork(at: instant)
        (summary.state, summary.reason) = (state, reason)
    }

    /// Adds a step's result. A step that a resumed run repeats stays one entry.
    private mutating func add(_ report: PlaybookStepResult, at instant: Instant) {
        var step = PlaybookStepSummary(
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
