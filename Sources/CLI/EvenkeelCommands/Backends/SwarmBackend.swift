import Config
import Docker
import NodeAccess
import Operations
import Support

extension ClusterOptions {
    /// Returns the Swarm connection settings from the command line, or else from the settings. Nil if the cluster is
    /// not a Swarm.
    func swarm(_ settings: Settings) -> SwarmSettings? {
        if let swarmVia { return SwarmSettings(via: swarmVia.split(separator: ",").map(String.init)) }
        return kubeconfig == nil && settings.swarm.isConfigured ? settings.swarm : nil
    }

    /// Connects to a manager of the Docker Swarm, and returns the backend.
    ///
    /// - Parameter access: the SSH access to the managers. Nil uses the command-line options and the settings.
    func connect(
        _ swarm: SwarmSettings,
        _ settings: Settings,
        access: SSHAccessResolver?,
        passedOver: @escaping @Sendable (String) -> Void
    ) async throws -> SwarmCluster {
        try await SwarmCluster.connect(
            by: try await managerRoutes(to: swarm, settings, access),
            hosts: { host, address in
                var access = try access ?? SSHAccessResolver(settings, self)
                let target = access.target(host, address: address)
                return DockerOverSSHRoute(target, try await engineOptions(access, settings))
            },
            time: MonotonicWallClock(),
            onFailover: passedOver
        )
    }

    private func managerRoutes(
        to swarm: SwarmSettings,
        _ settings: Settings,
        _ access: SSHAccessResolver?
    ) async throws -> [any DockerEngineConnector] {
        if !swarm.isConfigured {
            throw CommandError("--swarm-via requires at least one manager, for example m1,m2,m3", code: .usage)
        }
        if let socket = swarm.socket { return [LocalDockerEngine(socket: socket)] }
        var access = try access ?? SSHAccessResolver(settings, self)
        let targets = try swarm.via.map { try access.gateway($0, of: swarmVia == nil ? "swarm.via" : "--swarm-via") }
        let options = try await engineOptions(access, settings)
        return targets.map { DockerOverSSHRoute($0, options) }
    }

    private func engineOptions(_ access: SSHAccessResolver, _ settings: Settings) async throws -> SSHNodeShell.Options {
        var options = try await access.options()
        options.usesSudo = settings.ssh.become == .sudo
        return options
    }
}
