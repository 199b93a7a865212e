package import ClusterModel
package import PlanModel
package import Rollout

/// The status of the current work between two waves. The work is a run-once playbook step, or the maintenance of a
/// machine without a Node object.
package struct RunningBetweenWavesTaskStatus: Hashable, Sendable, Codable {
    package var task: BetweenWavesTask
    /// The reason why the task cannot continue yet, such as an unhealthy etcd member.
    package var wait: WaitDescription?
    package var runningStep: RunningStepStatus?

    package init(task: BetweenWavesTask, wait: WaitDescription? = nil, runningStep: RunningStepStatus? = nil) {
        (self.task, self.wait, self.runningStep) = (task, wait, runningStep)
    }

    /// Describes the running step, or the reason for waiting. Nil between two steps.
    package func activity(at now: Instant) -> LocalizableMessage? {
        runningStep?.text(at: now) ?? wait?.reason
    }
}
