package import ClusterModel

/// A scheduled maintenance that `evenkeel maintain` starts automatically in each maintenance window.
package struct ScheduledMaintenanceSettings: Hashable, Sendable {
    package enum BlockedNodeAction: String, CaseIterable, Hashable, Sendable {
        /// Nodes that cannot be drained are skipped, and the other nodes are maintained.
        case skip
        /// If any node cannot be drained, no node is maintained.
        case halt
    }

    package var name: String
    /// The playbook's file.
    package var playbook: String
    /// The values of the playbook's inputs, by name.
    package var inputs: [String: String] = [:]
    /// A label selector for the nodes, as for kubectl. Nil for all nodes.
    package var selector: String?
    /// The maintenance windows in which this maintenance may start. If empty, the top-level `windows` setting applies.
    package var windows: [MaintenanceWindowSettings] = []
    /// The freezes of the site. An entry has none of its own.
    package var freezes: [FreezeSettings] = []
    /// How many nodes may be out of service at once. If nil, the limit from the `policy` section of the settings
    /// applies.
    package var maxOut: CountOrPercent?
    package var onObstacle = BlockedNodeAction.skip
    package var isPaused = false
    /// Dates, such as `2027-01-02`, on which the maintenance does not start. The dates are in the time zone of the
    /// maintenance window.
    package var skippedDays: Set<String> = []

    package init(name: String, playbook: String) { (self.name, self.playbook) = (name, playbook) }
}
