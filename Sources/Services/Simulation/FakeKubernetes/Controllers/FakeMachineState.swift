/// A machine behind a node: what its kubelet can do, whatever the API believes.
struct FakeMachineState: Sendable {
    /// Down, or cut off: its kubelet does and says nothing.
    var isDown = false
    /// What it is to say after its return; nil for a drawn one.
    var nextBootID: String?
    /// Counts the departures: an event of an earlier one no longer holds.
    var outageCount = 0
    /// The network plugin is broken: the node stays Ready, but its new pods stay Pending.
    var hasBrokenNetwork = false
    /// Pod starts that wait for the network plugin.
    var blockedStarts: [FakeClusterEvent] = []
    /// Kubelet events that wait for the machine.
    var deferredEvents: [FakeClusterEvent] = []
}
