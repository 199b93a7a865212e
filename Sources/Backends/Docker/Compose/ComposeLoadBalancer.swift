/// The load balancer in front of the Compose hosts.
package protocol ComposeLoadBalancer: Sendable {
    /// Stops sending new clients to the host. Idempotent.
    func startDraining(_ host: String) async throws
    /// Disables the host in the load balancer once it has no open connection. After that, not even clients with a
    /// sticky session reach the host. Idempotent.
    ///
    /// - Returns: false while the host has open connections.
    func finishDraining(_ host: String) async throws -> Bool
    /// Sends traffic to the host again. Idempotent.
    func enable(_ host: String) async throws
    /// True if the load balancer's configuration has at least one of the hosts. Also true if the configuration cannot
    /// be checked. If false, draining a host in the load balancer would have no effect.
    func knowsAny(of hosts: [String]) async throws -> Bool
}
