package import ClusterModel

/// The progress of one task between the waves of a run.
package struct BetweenWavesTaskProgress: Hashable, Sendable {
    /// The time when the first step started. Nil if no step has started.
    package internal(set) var startedAt: Instant?
    package internal(set) var stepsDone = 0
    /// The machine's boot ID before the reboot. Set when the current playbook step starts a reboot.
    package internal(set) var rebootedFrom: String?
    /// The user who asked to skip the task.
    package internal(set) var skippedBy: String?
    /// True if an attempt at the task has failed.
    package internal(set) var hasFailed = false
    /// True if the task is finished or skipped.
    package internal(set) var hasEnded = false

    mutating func apply(_ event: RunEvent, at instant: Instant) {
        switch event {
        case .taskStarted: startedAt = startedAt ?? instant
        case .taskRebooting(_, let bootID): rebootedFrom = bootID
        case .taskStepFinished(_, let step, let report):
            if report.outcome != .failed { stepsDone = step + 1 }
            if report.outcome != .failed || report.isUndone == true { rebootedFrom = nil }
        case .taskFailed: hasFailed = true
        case .taskFinished, .taskSkipped: hasEnded = true
        default: break
        }
    }
}
