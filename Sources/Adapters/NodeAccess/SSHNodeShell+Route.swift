package import SSH

extension SSHNodeShell.Options {
    /// The credentials and the host key policy for one server.
    package struct AuthOptions: Sendable {
        package var credentials: [SSHCredential]
        package var hostKeys: HostKeyPolicy
        var sharing: SSHSharedLogins.Use?

        package init(credentials: [SSHCredential], hostKeys: HostKeyPolicy) {
            self.credentials = credentials
            self.hostKeys = hostKeys
        }
    }

    /// A jump host and how to log in to it.
    package struct JumpHostOptions: Sendable {
        package var endpoint: SSHEndpoint
        package var auth: AuthOptions

        package init(endpoint: SSHEndpoint, auth: AuthOptions) {
            self.endpoint = endpoint
            self.auth = auth
        }
    }

    /// The SSH options of one node, including its jump hosts.
    package struct NodeSSHRoute: Sendable {
        package var auth: AuthOptions
        /// The jump hosts, first to last.
        package var jumps: [JumpHostOptions]
        package var hostKeyAlias: String?
        /// The node's SSH `ProxyCommand`. Nil if jump hosts are used: the command then belongs to the first jump host.
        package var proxyCommand: String?
        package var bindAddress: String?
        /// The `ControlPath`, by the user, host and port for which it was resolved.
        var controlPaths: [SSHEndpoint: String] = [:]
        var configuration = SSHEndpoint.Configuration()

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
