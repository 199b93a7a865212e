/// What one node has in use and offers before its maintenance. It must have the same afterwards.
///
/// The connections are listed before the drain, while the pods still use them. They are tried after the drain, so that the
/// node is as empty as in the comparison.
package struct NodeBaseline: Hashable, Sendable, Codable {
    /// Nil once the connections have been tried, or if none can be tried.
    package var untried: ConnectionsInUse?
    /// The paths that have worked.
    package var paths: [NetworkPath] = []
    /// What the Node object offers, by keys such as `allocatable/cpu`.
    package var offer: [String: String] = [:]

    package init() {}
}

/// A sample of what the sockets and conntrack of a machine show, with the most used of each kind first.
package struct ConnectionsInUse: Hashable, Sendable, Codable {
    /// A port of the machine that has clients on other machines, or that the orchestrator declares.
    package struct Port: Hashable, Sendable, Codable {
        package var test: ConnectionTest
        /// The addresses of some clients. Empty for a port that is only declared.
        package var clients: [String] = []
        /// True if a socket of the machine takes the connections, and no NAT rule sends them on to a pod.
        package var isDirect = false
        /// True if a client has also logged in over SSH, so it might be the computer that executes the run.
        package var hasSSHClient = false
        /// True for a tunnel of the pod network, such as VXLAN. The other nodes have the same port.
        package var isTunnel = false

        package init(_ test: ConnectionTest) { self.test = test }
    }

    /// The machine's address in each IP family.
    package var addresses: [String] = []
    package var ports: [Port] = []
    package var ofPods: [ConnectionTest] = []
    package var ofMachine: [ConnectionTest] = []

    package init() {}
}
