/// The load balancer in front of the Kubernetes nodes or the Compose hosts.
package protocol NodeLoadBalancer: Sendable {
    /// Stops sending new clients to the host. Idempotent.
    func startDraining(_ host: String) async throws
    /// Disables the host in the load balancer once it has no open connection. After that, not even clients with a
    /// sticky session reach the host. Idempotent.
    ///
    /// - Returns: false while the host has open connections.
    func finishDraining(_ host: String) async throws -> Bool
    /// Sends traffic to the host again. Idempotent.
    func enable(_ host: String) async throws
    /// False if the load balancer's configuration has none of the hosts, so draining would have no effect. True if it
    /// cannot be checked.
    func knowsAny(of hosts: [String]) async throws -> Bool
}

/// The load balancer still has open connections to a drained node. This fails only that node, and not the run.
package struct NodeStillServingError: Error, CustomStringConvertible {
    package let description: String

    package init(_ description: String) { self.description = description }
}
