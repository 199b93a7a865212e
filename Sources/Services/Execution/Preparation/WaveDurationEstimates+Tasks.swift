import ClusterModel
package import Config
package import PlanModel
package import Planning

extension WaveDurationEstimates {
    /// Estimates the duration of work between waves. A machine outside the cluster takes as long as a node's
    /// maintenance. A `once` step takes at most that long, and at most its own timeout.
    package func duration(of task: BetweenWavesTask, in playbook: Playbook) -> EstimatedDurationRange {
        if task.machine != nil { return maintenanceByNode[task.name] ?? maintenance }
        let timeout = playbook.onceSteps.first { $0.step.name == task.name }?.step.timeout
        return EstimatedDurationRange(low: 0, high: min(maintenance.high, timeout.map { $0 / .seconds(1) } ?? 0))
    }
}
