import Availability
import ClusterModel
import Planning
import Rollout

/// A node or a task that has failed in a run.
struct MaintenanceFailure {
    var run: String
    /// The name of the node or of the task.
    var subject: String
    var isTask: Bool
    var at: Instant
    /// When the node was uncordoned again. Nil if it was not.
    var returnedAt: Instant?
    /// The workloads whose pods did not serve on the node after its maintenance.
    var failedWorkloads: [WorkloadID] = []

    /// A workload that is healthy this soon, and without the node, was only moving when the node failed.
    private static let timeToMove: Duration = .seconds(60)

    /// Returns the whole outage that was open at the failure, up to the first sight of a healthy pod. Nil if there was
    /// none, or if the failure did not delay its end.
    func prolongedOutage(of workload: WorkloadID, in timeline: HealthTimeline) -> TimeRange? {
        guard timeline.dataPoint(at: at)?.isDown == true else { return nil }
        let next = timeline.indexOfDataPoint(after: at)
        let end = timeline.dataPoints[next...].first { $0.observed && !$0.isDown }?.at ?? Instant(milliseconds: .max)
        if end <= min(at + Self.timeToMove, returnedAt ?? end), !failedWorkloads.contains(workload) { return nil }
        let before = timeline.dataPoints[..<next].reversed().prefix { !$0.observed || $0.isDown }
        return before.last(where: \.isDown).map { TimeRange(from: $0.at, to: end) }
    }
}

extension RunAvailabilityData {
    var maintenanceFailures: [MaintenanceFailure] {
        var failures: [MaintenanceFailure] = []
        var failedWorkloads: [WorkloadID] = []
        for entry in events {
            switch entry.event {
            case .podFailed(_, _, let workloads): failedWorkloads = workloads
            case .nodeFailed(let node, _, _):
                failures.append(
                    MaintenanceFailure(
                        run: run.id,
                        subject: node,
                        isTask: false,
                        at: entry.at,
                        failedWorkloads: failedWorkloads
                    )
                )
                failedWorkloads = []
            case .taskFailed(let task, _):
                failures.append(MaintenanceFailure(run: run.id, subject: task.name, isTask: true, at: entry.at))
            case .uncordoned(let node):
                for index in failures.indices where failures[index].subject == node {
                    failures[index].returnedAt = failures[index].returnedAt ?? entry.at
                }
            default: break
            }
        }
        return failures
    }
}
