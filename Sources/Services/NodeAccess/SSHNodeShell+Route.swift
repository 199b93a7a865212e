package import SSH

extension SSHNodeShell.Options {
    /// What it takes to log in at a server.
    package struct AuthOptions: Sendable {
        package var credentials: [SSHCredential]
        package var hostKeys: HostKeyPolicy

        package init(credentials: [SSHCredential], hostKeys: HostKeyPolicy) {
            self.credentials = credentials
            self.hostKeys = hostKeys
        }
    }

    /// A server on the way to a node.
    package struct JumpHostOptions: Sendable {
        package var endpoint: SSHEndpoint
        package var auth: AuthOptions

        package init(endpoint: SSHEndpoint, auth: AuthOptions) {
            self.endpoint = endpoint
            self.auth = auth
        }
    }

    /// How one node is reached where that differs.
    package struct NodeSSHRoute: Sendable {
        package var auth: AuthOptions
        /// First to last.
        package var jumps: [JumpHostOptions]
        package var hostKeyAlias: String?
        /// Only where there are no jumps; otherwise it is the first one's.
        package var proxyCommand: String?
        package var bindAddress: String?

        package init(
            auth: AuthOptions,
            jumps: [JumpHostOptions] = [],
            hostKeyAlias: String? = nil,
            proxyCommand: String? = nil,
            bindAddress: String? = nil
        ) {
            self.auth = auth
            self.jumps = jumps
            self.hostKeyAlias = hostKeyAlias
            self.proxyCommand = proxyCommand
            self.bindAddress = bindAddress
        }
    }
}
