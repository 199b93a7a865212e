/// The address of an SSH server, and the user name to log in with.
package struct SSHEndpoint: Sendable, Hashable, CustomStringConvertible {
    /// The host name or IP address, as the user wrote it. `known_hosts` is searched for this name.
    package let host: String
    /// The TCP port. The default is 22.
    package let port: Int
    /// Login name on the server.
    package let user: String
    /// The name to search for in `known_hosts` instead of the host and port.
    package var hostKeyAlias: String?
    /// A local command whose standard input and output are connected to the server. Nil for a TCP connection.
    package var proxyCommand: String?
    /// The local address to connect from. Nil for any.
    package var bindAddress: String?
    /// The socket on which a ControlMaster of the user may have a connection to this server open.
    package var controlPath: String?
    /// What the program `ssh` needs to find the user's options for this server.
    package var configuration = Configuration()

    package struct Configuration: Sendable, Hashable {
        /// The value for `ssh -F`. Nil for the default files.
        package var file: String? = "none"
        /// The host name that the user gives to `ssh`, which selects the `Host` blocks. Nil means the address.
        package var name: String?

        package init() {}
    }

    package init(host: String, port: Int = 22, user: String) {
        self.host = host
        self.port = port
        self.user = user
    }

    /// `user@host`, with the port when it is not 22.
    package var description: String { port == 22 ? "\(user)@\(host)" : "\(user)@\(host):\(port)" }

    /// The name of this server in `known_hosts`: `host` for port 22, otherwise `[host]:port`.
    package var knownHostsName: String { KnownHosts.name(host: listedHost, port: listedPort) }

    package var hasControlMaster: Bool { controlPath.map(POSIXCalls.exists) ?? false }

    var listedHost: String { hostKeyAlias ?? host }
    var listedPort: Int { hostKeyAlias == nil ? port : 22 }
}
