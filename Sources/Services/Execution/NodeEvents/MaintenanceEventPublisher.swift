package import BackendAPI
import ClusterModel
import Rollout
package import Support
import Synchronization

/// Publishes the maintenance of nodes and workloads to the cluster, as events and node conditions.
package struct MaintenanceEventPublisher: Sendable {
    private let run: String
    private let outbox: BackgroundNotificationSender<NodeMaintenanceEvent>
    private let conditions: (keeper: NodeConditionWriter, bell: BackgroundNotificationSender<Void>)?
    private let workloads = WorkloadEventDeduplicator()

    /// Creates the publisher for one run.
    ///
    /// - Parameter setsConditions: whether nodes get maintenance conditions. If nil, the cluster's version decides.
    package init(of run: String, by announcer: (any EventRecorder)?, setsConditions: Bool? = nil, time: any WallClock) {
        self.run = run
        outbox = BackgroundNotificationSender(time: time) { notice in
            await tryOrLog { try await announcer?.recordEvent(notice) }
        }
        guard let announcer else {
            conditions = nil
            return
        }
        let writer = NodeConditionWriter(on: announcer, isWanted: setsConditions)
        conditions = (writer, BackgroundNotificationSender(time: time) { await writer.writeAll() })
    }

    package func handle(_ update: RunProgressUpdate) {
        switch update {
        case .event(let event, let instant):
            if let notice = event.nodeEvent(of: run, at: instant) { outbox.put(notice) }
        case .evicting(let pod, let workload, let node, let instant):
            guard workloads.isFirst(workload, on: node) else { return }
            outbox.put(
                NodeMaintenanceEvent(
                    node: node,
                    workload: workload,
                    reason: "MovedForMaintenance",
                    text: "Pod \(pod.name) leaves node \(node), which is drained for maintenance (\(run))",
                    at: instant
                )
            )
        case .conditions(let changes): if let conditions, conditions.keeper.enqueue(changes) { conditions.bell.put(()) }
        case .waiting, .notice, .status: break
        }
    }

    /// Publishes events and conditions while `body` runs.
    package func during<Value: Sendable>(_ body: () async throws -> Value) async throws -> Value {
        try await outbox.during {
            guard let conditions else { return try await body() }
            return try await conditions.bell.during(body)
        }
    }
}

/// Ensures that a workload gets only one Kubernetes Event for each drained node. Remembers which workloads already have
/// their Event.
private final class WorkloadEventDeduplicator: Sendable {
    private struct WorkloadOnNode: Hashable {
        var workload: WorkloadID
        var node: String
    }

    private let notified = Mutex<Set<WorkloadOnNode>>([])

    func isFirst(_ workload: WorkloadID, on node: String) -> Bool {
        notified.withLock { $0.insert(WorkloadOnNode(workload: workload, node: node)).inserted }
    }
}

extension RunEvent {
    /// Converts this run event to a Kubernetes Event for the node. Nil if there is nothing to publish.
    fileprivate func nodeEvent(of run: String, at instant: Instant) -> NodeMaintenanceEvent? {
        func notice(_ node: String, _ reason: String, _ text: String, isWarning: Bool = false) -> NodeMaintenanceEvent {
            NodeMaintenanceEvent(
                node: node,
                reason: reason,
                text: "\(text) (\(run))",
                isWarning: isWarning,
                at: instant
            )
        }
        return switch self {
        case .cordoned(let node): notice(node, "MaintenanceStarted", "Evenkeel has cordoned the node and drains it")
        case .drained(let node): notice(node, "MaintenanceDrained", "All pods that can move have left the node")
        case .uncordoned(let node): notice(node, "MaintenanceFinished", "Evenkeel has uncordoned the node")
        case .retired(let node): notice(node, "MaintenanceFinished", "The node has left service for good")
        case .nodeFailed(let node, _, let reason):
            notice(node, "MaintenanceFailed", "The maintenance has failed: \(reason)", isWarning: true)
        case .leftCordoned(let node, let reason):
            notice(node, "MaintenanceFailed", "The node stays cordoned: \(reason)", isWarning: true)
        default: nil
        }
    }
}
