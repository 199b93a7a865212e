/// The real state of the machine behind a node, which can differ from its Node object.
struct FakeMachineState: Sendable {
    /// True if the machine is down or disconnected, so that its kubelet does nothing.
    var isDown = false
    /// The boot ID that the kubelet reports after the machine is up again. Nil for a random one.
    var nextBootID: String?
    /// Counts how often the machine went down. Scheduled events carry this number, so that events from an earlier
    /// outage can be ignored.
    var outageCount = 0
    /// True if the network plugin is broken: the node stays Ready, but its new pods stay Pending.
    var hasBrokenNetwork = false
    /// The pod starts that are delayed until the node's network plugin works again.
    var blockedStarts: [FakeClusterTimedAction] = []
    /// Kubelet events that are deferred until the node's machine is up again.
    var deferredEvents: [FakeClusterTimedAction] = []
}
