package import BackendAPI
import ClusterModel
import PlanModel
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
            guard workloads.isDue(workload, on: node, at: instant) else { return }
            outbox.put(
                NodeMaintenanceEvent(
                    node: node,
                    workload: workload,
                    reason: "MovedForMaintenance",
                    text: "Pod \(pod.name) is moving off node \(node), which is being drained for maintenance (\(run))",
                    at: instant
                )
            )
        case .conditions(let changes): if let conditions, conditions.keeper.enqueue(changes) { conditions.bell.put(()) }
        case .status(let status): workloads.setNodeCount(status.total)
        case .waiting, .notice: break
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

/// Gives a workload one Kubernetes Event for each drained node. In a large run, it gets at most one in ten minutes.
private final class WorkloadEventDeduplicator: Sendable {
    private static let intervalInLargeRun = Duration.seconds(600)

    private let isLargeRun = Mutex(false)
    private let notified = Mutex<[WorkloadID: (nodes: Set<String>, at: Instant)]>([:])

    func setNodeCount(_ count: Int) { isLargeRun.withLock { $0 = count >= RunView.nodesOfLargeRun } }

    func isDue(_ workload: WorkloadID, on node: String, at now: Instant) -> Bool {
        let isLarge = isLargeRun.withLock { $0 }
        return notified.withLock { all in
            if let last = all[workload],
                last.nodes.contains(node) || isLarge && now.since(last.at) < Self.intervalInLargeRun
            {
                return false
            }
            all[workload] = ((all[workload]?.nodes ?? []).union([node]), now)
            return true
        }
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
        case .cordoned(let node): notice(node, "MaintenanceStarted", "Evenkeel cordoned the node")
        case .methodChosen(let node, .inPlace, _):
            notice(node, "MaintenanceInPlace", "The node is being updated in place, without a drain")
        case .drained(let node): notice(node, "MaintenanceDrained", "All evictable pods have left the node")
        case .uncordoned(let node): notice(node, "MaintenanceFinished", "Evenkeel uncordoned the node")
        case .retired(let node): notice(node, "MaintenanceFinished", "The node is permanently out of service")
        case .nodeFailed(let node, _, let reason):
            notice(node, "MaintenanceFailed", "Maintenance failed: \(reason)", isWarning: true)
        case .leftCordoned(let node, let reason):
            notice(node, "MaintenanceFailed", "The node stays cordoned: \(reason)", isWarning: true)
        default: nil
        }
    }
}
