/// Controls when `evenkeel maintain` removes the pods from a powered-off node, so that they can start on other nodes.
package struct DeadMachineSettings: Hashable, Sendable {
    /// A command that exits with 0 only if the machine of `$NODE` is powered off.
    package var powerOffCheck: String
    /// How long a node's kubelet must be silent before Evenkeel runs `powerOffCheck`.
    package var silenceBeforeCheck: Duration = .seconds(600)
    /// Evenkeel removes the pods from at most this many powered-off nodes in 24 hours.
    package var maxNodesPerDay = 1

    package init(powerOffCheck: String) { self.powerOffCheck = powerOffCheck }
}
