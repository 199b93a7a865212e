/// What stands before the hosts and sends them their users.
package protocol LoadBalancer: Sendable {
    /// Sends the host nobody new. Can be repeated without harm.
    func startDraining(_ host: String) async throws
    /// Takes the host out for good once it has no open connection: from then on, not even users with a session reach it.
    /// Can be repeated without harm.
    ///
    /// - Returns: false while the host has open connections.
    func finishDraining(_ host: String) async throws -> Bool
    /// Sends the host users again. Can be repeated without harm.
    func enable(_ host: String) async throws
    /// False if it has none of the hosts, so that to take one out would change nothing; true where that cannot be told.
    func knowsAny(of hosts: [String]) async throws -> Bool
}
