import FoundationEssentials
package import Reporting
package import Rollout

/// What hooks are told about a run that has ended or halted.
package struct RunResult: Sendable {
    package let state: RunState
    package let nodesDone: Int
    package let nodesTotal: Int
    package let secondsDown: Double
    /// The command that the user should run next, if any.
    package let nextCommand: String?
    package let tasks: [BetweenWavesTaskSummary]

    package init(_ report: RunReportBuilder, nextCommand: String?) {
        (state, tasks) = (report.timeline.state, report.timeline.tasks.map(\.summary))
        (nodesDone, nodesTotal) = report.timeline.progress
        secondsDown = report.availabilityReport(in: .gmt).secondsDownDuringRun
        self.nextCommand = nextCommand
    }
}
