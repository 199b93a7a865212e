/// A control-plane machine without a Node object, such as an external etcd host.
package struct NonNodeControlPlaneMachine: Hashable, Sendable, Codable {
    package enum Role: String, Hashable, Sendable, Codable, CaseIterable {
        /// The machine runs an etcd member.
        case etcd
        /// The machine runs an API server, and might also run an etcd member. A controller of k0s is an example.
        case controller
    }

    package var name: String
    /// The host name or IP address for SSH.
    package var address: String
    package var role: Role

    package init(name: String, address: String, role: Role) {
        (self.name, self.address, self.role) = (name, address, role)
    }

    /// The labels that a selector sees, as if the machine were a Node.
    package var labels: Labels { ["kubernetes.io/hostname": name, "evenkeel.io/machine": role.rawValue] }
}
