/// A `hostPort`: a port on the node that a pod binds.
package struct HostPort: Hashable, Sendable {
    package var port: Int
    /// `TCP`, `UDP` or `SCTP`.
    package var `protocol`: String
    /// The `hostIP` to which the port is bound. `0.0.0.0` means every address of the node.
    package var address: String

    package init(port: Int, protocol: String = "TCP", address: String = "0.0.0.0") {
        self.port = port
        self.protocol = `protocol`
        self.address = address.isEmpty ? Self.everyAddress : address
    }

    /// Whether two pods with these ports cannot share a node.
    package func conflicts(with other: HostPort) -> Bool {
        guard port == other.port, `protocol` == other.protocol else { return false }
        return address == other.address || address == Self.everyAddress || other.address == Self.everyAddress
    }

    private static let everyAddress = "0.0.0.0"
}
