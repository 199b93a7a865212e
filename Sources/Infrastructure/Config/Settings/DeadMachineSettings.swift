/// When `evenkeel maintain` frees the pods of a node whose machine is dead.
package struct DeadMachineSettings: Hashable, Sendable {
    /// A command that ends with 0 only if the machine of `$NODE` is off.
    package var offCheck: String
    /// How long a kubelet says nothing before its machine is asked.
    package var after: Duration = .seconds(600)
    /// How many nodes may be freed within 24 hours.
    package var perDay = 1

    package init(offCheck: String) { self.offCheck = offCheck }
}
