import Availability
import ClusterModel

/// All executions of one playbook step on one node or machine.
package struct PlaybookStepSummary: Hashable, Sendable, Codable {
    package var name: String
    /// The outcome of the step's last execution.
    package var outcome: PlaybookStepResult.Outcome
    /// The total number of attempts over all executions of the step.
    package var attempts: Int
    /// The total duration of all executions of the step.
    package var seconds: Double
}

extension NodeTimeline {
    package var steps: [PlaybookStepSummary] {
        Dictionary(grouping: stepTimes, by: \.step).sorted { $0.key < $1.key }.compactMap { _, times in
            times.last.map { last in
                PlaybookStepSummary(
                    name: last.report.name,
                    outcome: last.report.outcome,
                    attempts: times.reduce(0) { $0 + $1.report.attempts },
                    seconds: times.map(\.interval).duration.seconds
                )
            }
        }
    }
}
