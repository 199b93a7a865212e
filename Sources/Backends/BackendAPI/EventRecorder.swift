package import ClusterModel

/// Shows in the orchestrator's own tools what is done to the cluster's nodes.
package protocol EventRecorder: Sendable {
    /// - Throws: if it cannot be told, for example for lack of rights. A run ignores that.
    func recordEvent(_ notice: NodeMaintenanceEvent) async throws

    /// Whether the cluster's nodes have a place for signs of their maintenance.
    func supportsConditions() async throws -> Bool

    /// Makes the node show exactly these signs of ours; none once its maintenance is over. What others have written stays.
    ///
    /// A node that is gone is no failure.
    func setConditions(_ conditions: [MaintenanceCondition], on node: String) async throws
}

/// What people are told of a node, or of a workload with a pod on it.
package struct NodeMaintenanceEvent: Hashable, Sendable {
    package var node: String
    /// Where it is told; nil for the node itself.
    package var workload: WorkloadID?
    /// One word, for machines: `MaintenanceStarted`.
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

/// Something that holds for a node as long as it shows it.
package struct MaintenanceCondition: Hashable, Sendable {
    package enum Kind: Hashable, Sendable, CaseIterable {
        /// Its maintenance is still to come.
        case planned
        case inMaintenance
        /// Pods are about to leave it.
        case draining
        /// All pods that can move have left.
        case drained
    }

    package var kind: Kind
    /// For people: when, or what is waited for.
    package var text: String

    package init(_ kind: Kind, _ text: String) { (self.kind, self.text) = (kind, text) }
}
