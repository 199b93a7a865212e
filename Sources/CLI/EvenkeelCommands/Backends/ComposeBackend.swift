import BackendAPI
import Config
import Docker
import NodeAPI
import NodeAccess
import SSH
import Support

extension ClusterOptions {
    /// Returns the Compose settings, if they name hosts and the command line selects no other cluster.
    func compose(_ settings: Settings) -> ComposeSettings? {
        kubeconfig == nil && swarmVia == nil && settings.compose.isConfigured ? settings.compose : nil
    }

    /// Connects to the Docker engines of the Compose hosts, and returns the backend.
    ///
    /// - Parameter access: the SSH access to the hosts. Nil uses the command-line options and the settings.
    func connect(
        _ compose: ComposeSettings,
        _ settings: Settings,
        access: SSHAccessResolver?
    ) async throws -> ComposeCluster {
        var access = try access ?? SSHAccessResolver(settings, self)
        let hosts = try compose.hosts.map { try access.gateway($0, of: "compose.hosts") }
        var options = try await access.options()
        options.usesSudo = settings.ssh.become == .sudo
        return try await ComposeCluster.connect(
            by: hosts.map { DockerOverSSHRoute($0, options) },
            addresses: Dictionary(hosts.map { ($0.node, $0.ssh.host) }, uniquingKeysWith: { first, _ in first }),
            balancer: try await loadBalancer(settings, access: access),
            time: MonotonicWallClock()
        )
    }
}
