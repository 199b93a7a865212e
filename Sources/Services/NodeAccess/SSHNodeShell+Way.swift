package import SSH

extension SSHNodeShell.Options {
    /// What it takes to log in at a server.
    package struct Pass: Sendable {
        package var credentials: [SSHCredential]
        package var hostKeys: HostKeyPolicy

        package init(credentials: [SSHCredential], hostKeys: HostKeyPolicy) {
            self.credentials = credentials
            self.hostKeys = hostKeys
        }
    }

    /// A server on the way to a node.
    package struct Stop: Sendable {
        package var endpoint: SSHEndpoint
        package var pass: Pass

        package init(endpoint: SSHEndpoint, pass: Pass) {
            self.endpoint = endpoint
            self.pass = pass
        }
    }

    /// How one node is reached where that differs.
    package struct Way: Sendable {
        package var pass: Pass
        /// First to last.
        package var jumps: [Stop]
        package var hostKeyAlias: String?
        /// Only where there are no jumps; otherwise it is the first one's.
        package var proxyCommand: String?
        package var bindAddress: String?

        package init(
            pass: Pass,
            jumps: [Stop] = [],
            hostKeyAlias: String? = nil,
            proxyCommand: String? = nil,
            bindAddress: String? = nil
        ) {
            self.pass = pass
            self.jumps = jumps
            self.hostKeyAlias = hostKeyAlias
            self.proxyCommand = proxyCommand
            self.bindAddress = bindAddress
        }
    }
}
