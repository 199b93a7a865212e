/// Controls when `evenkeel maintain` releases the pods of a powered-off node, so that they can start on other nodes.
package struct DeadMachineSettings: Hashable, Sendable {
    /// A command that exits with 0 only if the machine of `$NODE` is powered off.
    package var offCheck: String
    /// How long a kubelet must be silent before `offCheck` runs.
    package var after: Duration = .seconds(600)
    /// The maximum number of nodes whose pods are released within 24 hours.
    package var perDay = 1

    package init(offCheck: String) { self.offCheck = offCheck }
}
