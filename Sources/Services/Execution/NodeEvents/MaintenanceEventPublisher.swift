package import BackendAPI
import ClusterModel
import Rollout
package import Support
import Synchronization

/// Tells the cluster what a run does to its nodes and workloads.
package struct MaintenanceEventPublisher: Sendable {
    private let run: String
    private let outbox: MessageOutbox<NodeMaintenanceEvent>
    private let conditions: (keeper: NodeConditionWriter, bell: MessageOutbox<Void>)?
    private let workloads = NotifiedWorkloads()

    /// - Parameters:
    ///   - announcer: nil where the orchestrator has no place for it.
    ///   - showsSigns: whether nodes show what is done to them; nil for what the cluster's release is made for.
    package init(of run: String, by announcer: (any EventRecorder)?, setsConditions: Bool? = nil, time: any WallClock) {
        self.run = run
        outbox = MessageOutbox(time: time) { notice in await tryOrLog { try await announcer?.recordEvent(notice) } }
        guard let announcer else {
            conditions = nil
            return
        }
        let writer = NodeConditionWriter(on: announcer, isWanted: setsConditions)
        conditions = (writer, MessageOutbox(time: time) { await writer.writeAll() })
    }

    package func handle(_ update: RunUpdate) {
        switch update {
        case .event(let event, let instant):
            if let notice = event.notice(of: run, at: instant) { outbox.put(notice) }
        case .leaving(let pod, let workload, let node, let instant):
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

    /// Announces while `body` runs.
    package func during<Value: Sendable>(_ body: () async throws -> Value) async throws -> Value {
        try await outbox.during {
            guard let conditions else { return try await body() }
            return try await conditions.bell.during(body)
        }
    }
}

/// One word for each node is enough for a workload, however many of its pods leave it.
private final class NotifiedWorkloads: Sendable {
    private struct Entry: Hashable {
        var workload: WorkloadID
        var node: String
    }

    private let notified = Mutex<Set<Entry>>([])

    func isFirst(_ workload: WorkloadID, on node: String) -> Bool {
        notified.withLock { $0.insert(Entry(workload: workload, node: node)).inserted }
    }
}

extension RunEvent {
    /// What somebody who looks at the node wants to know: why it is cordoned, and whether that is over.
    fileprivate func notice(of run: String, at instant: Instant) -> NodeMaintenanceEvent? {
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
        case .uncordoned(let node): notice(node, "MaintenanceFinished", "The node is back in service")
        case .retired(let node): notice(node, "MaintenanceFinished", "The node has left service for good")
        case .nodeFailed(let node, _, let reason):
            notice(node, "MaintenanceFailed", "The maintenance has failed: \(reason)", isWarning: true)
        case .left(let node, let reason):
            notice(node, "MaintenanceFailed", "The node stays cordoned: \(reason)", isWarning: true)
        default: nil
        }
    }
}
