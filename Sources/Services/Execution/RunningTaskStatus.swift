package import ClusterModel
package import Planning
package import Rollout

/// The status of the task that a run is working on between two waves.
package struct RunningTaskStatus: Hashable, Sendable, Codable {
    package var task: RunTask
    /// The reason why the task cannot continue yet, such as an unhealthy etcd member.
    package var wait: WaitDescription?
    package var runningStep: RunningStepStatus?

    package init(task: RunTask, wait: WaitDescription? = nil, runningStep: RunningStepStatus? = nil) {
        (self.task, self.wait, self.runningStep) = (task, wait, runningStep)
    }

    /// Describes what the task does or waits for. Nil between two of its steps.
    package func activity(at now: Instant) -> String? {
        runningStep?.text(at: now) ?? wait.map { "waits: \($0.reason)" }
    }
}
