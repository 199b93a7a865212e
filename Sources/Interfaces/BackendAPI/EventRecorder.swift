package import ClusterModel

/// Shows the maintenance of nodes in the orchestrator's own tools, as events and node conditions.
package protocol EventRecorder: Sendable {
    /// Records an event about the maintenance of a node, for users to see.
    ///
    /// - Throws: if the event cannot be recorded, for example for lack of permissions. A run ignores this error.
    func recordEvent(_ notice: NodeMaintenanceEvent) async throws

    /// True if the nodes of this cluster can have maintenance conditions.
    func supportsConditions() async throws -> Bool

    /// Sets exactly these maintenance conditions on the node; an empty list removes them. Conditions from other tools
    /// stay.
    ///
    /// A missing node is not an error.
    func setConditions(_ conditions: [MaintenanceNodeCondition], on node: String) async throws
}

/// An event for users about a node, or about a workload with a pod on that node.
package struct NodeMaintenanceEvent: Hashable, Sendable {
    package var node: String
    /// The workload that the event is attached to. Nil if the event is attached to the node.
    package var workload: WorkloadID?
    /// A machine-readable reason, for example `MaintenanceStarted`.
    package var reason: String
    package var text: String
    package var isWarning: Bool
    package var at: Instant

    package init(
        node: String,
        workload: WorkloadID? = nil,
        reason: String,
        text: String,
        isWarning: Bool = false,
        at: Instant
    ) {
        (self.node, self.workload, self.reason) = (node, workload, reason)
        (self.text, self.isWarning, self.at) = (text, isWarning, at)
    }
}

/// A node condition that shows the state of the node's maintenance.
package struct MaintenanceNodeCondition: Hashable, Sendable {
    package enum Kind: Hashable, Sendable, CaseIterable {
        /// The maintenance of the node has not started yet.
        case planned
        case inMaintenance
        /// The pods of the node are about to be evicted.
        case draining
        /// All evictable pods have left the node.
        case drained
    }

    package var kind: Kind
    /// Tells users when the maintenance happens, or what the run is waiting for.
    package var message: String

    package init(_ kind: Kind, _ message: String) { (self.kind, self.message) = (kind, message) }
}
