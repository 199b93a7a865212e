package import ClusterModel

/// A maintenance that `evenkeel maintain` starts by itself in each window.
package struct ScheduledMaintenanceSettings: Hashable, Sendable {
    package enum OnBlockedNode: String, CaseIterable, Hashable, Sendable {
        /// The other nodes are done all the same.
        case skip
        /// No node is done.
        case halt
    }

    package var name: String
    /// The playbook's file.
    package var playbook: String
    /// By name: values for the playbook's inputs.
    package var inputs: [String: String] = [:]
    /// Which nodes take part, as for kubectl; nil for all.
    package var selector: String?
    /// When it may begin; empty for the site's windows.
    package var windows: [MaintenanceWindowSettings] = []
    /// How many nodes may be out at once; nil for what the policy says.
    package var maxOut: CountOrPercent?
    package var onObstacle = OnBlockedNode.skip
    package var isPaused = false
    /// Days on which it does not begin, as `2027-01-02`, by the clocks of the window's zone.
    package var skippedDays: Set<String> = []

    package init(name: String, playbook: String) { (self.name, self.playbook) = (name, playbook) }
}
