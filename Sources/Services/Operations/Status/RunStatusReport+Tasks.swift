package import ClusterModel
import Execution
import PlanModel
import Reporting
package import Rollout

extension RunStatusReport {
    /// The status of a run-once playbook step, or of the maintenance of an external host.
    package struct TaskEntry: Encodable {
        package var summary: BetweenWavesTaskSummary
        package var explanation: LocalizableMessage
        /// What the task is waiting for. Set only while a process is executing the run.
        package var wait: WaitEntry?
        package var runningStep: RunningStepEntry?
        /// The last output lines of the task's failed step.
        package var output: [String]?
        /// True if the run cannot finish without this task.
        package var isRequired = false

        /// Encodes one flat object: the keys of `summary` are not nested.
        package func encode(to encoder: any Encoder) throws {
            try summary.encode(to: encoder)
            var container = encoder.container(keyedBy: CodingKeys.self)
            try container.encode(explanation, forKey: .explanation)
            try container.encodeIfPresent(wait, forKey: .wait)
            try container.encodeIfPresent(runningStep, forKey: .runningStep)
            try container.encodeIfPresent(output, forKey: .output)
        }

        private enum CodingKeys: String, CodingKey {
            case explanation, wait, output
            case runningStep = "work"
        }
    }

    /// Returns an entry for each task, in the order of the plan.
    package static func taskEntries(_ history: RunHistory) -> [TaskEntry] {
        history.timeline.tasks.map { timeline in
            var entry = TaskEntry(summary: timeline.summary, explanation: explanation(of: timeline, in: history))
            entry.isRequired = timeline.task.upgradesAPIServer
            if entry.summary.state == .failed { entry.output = lastLines(of: timeline.failedOutput) }
            // The live status can be a second older than the journal.
            guard let status = history.status, let live = status.task, live.task == timeline.task,
                [.waiting, .running].contains(entry.summary.state)
            else { return entry }
            entry.summary.state = .running
            if let end = history.events.last?.at, entry.summary.startedAt != nil, end < status.at {
                entry.summary.seconds += status.at.since(end).seconds
            }
            entry.explanation = live.activity(at: status.at) ?? ""
            entry.wait = live.wait.map(WaitEntry.init)
            entry.runningStep = live.runningStep.map { RunningStepEntry($0, at: status.at) }
            return entry
        }
    }

    private static func explanation(
        of timeline: TaskTimeline,
        in history: RunHistory
    ) -> LocalizableMessage {
        let summary = timeline.summary
        let progress = history.recorded.progress(of: timeline.task)
        if let user = progress.skippedBy, !progress.hasEnded { return "skip requested by \(user)" }
        switch summary.state {
        case .failed, .skipped: return summary.reason ?? ""
        case .unfinished: return "started but not finished"
        case .notNeeded: return NodeSkipReason.notNeeded.text
        case .running, .done: return ""
        case .waiting:
            return switch summary.when {
            case .beforeFirstNode: "runs before the first node"
            case .afterControlPlane: "runs after the control-plane nodes are done"
            case .afterLastNode: "runs after the last node"
            }
        }
    }
}
