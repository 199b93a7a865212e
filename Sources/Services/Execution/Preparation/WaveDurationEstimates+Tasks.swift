import ClusterModel
package import Config
package import Planning

extension WaveDurationEstimates {
    /// A machine takes as long as the maintenance of a node. A step that runs once takes at most as long, and no longer
    /// than its timeout.
    package func duration(of task: RunTask, in playbook: Playbook) -> EstimatedDurationRange {
        if task.machine != nil { return maintenanceByNode[task.name] ?? maintenance }
        let timeout = playbook.onceSteps.first { $0.step.name == task.name }?.step.timeout
        return EstimatedDurationRange(low: 0, high: min(maintenance.high, timeout.map { $0 / .seconds(1) } ?? 0))
    }
}
