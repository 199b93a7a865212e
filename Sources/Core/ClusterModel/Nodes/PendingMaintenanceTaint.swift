/// The `PreferNoSchedule` taint that a run puts on nodes that still await maintenance. It makes the scheduler prefer
/// other nodes, so that evicted pods need not move twice.
package enum PendingMaintenanceTaint {
    package static let taint = Taint(key: "evenkeel.io/to-be-serviced", effect: .preferNoSchedule)

    /// The annotation that says which run has put the `PreferNoSchedule` taint on the node. If the annotation is
    /// missing, the taint was not set by a run.
    package static let ownerAnnotation = "evenkeel.io/steered-by"
}
