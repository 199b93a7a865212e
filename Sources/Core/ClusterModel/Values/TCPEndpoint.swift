/// An IP address with a TCP port.
package struct TCPEndpoint: Hashable, Sendable {
    package var host: String
    package var port: Int

    package init(_ host: String, port: Int) { (self.host, self.port) = (host, port) }
}
