import Config
import Docker
import NodeAccess
import Support

extension SiteOptions {
    /// How the command line, or else the settings, reach a Docker Swarm; nil where the cluster is none.
    func swarm(_ settings: SiteSettings) -> SwarmSettings? {
        if let swarmVia { return SwarmSettings(via: swarmVia.split(separator: ",").map(String.init)) }
        return kubeconfig == nil && settings.swarm.isGiven ? settings.swarm : nil
    }

    /// - Parameter access: how the managers are reached; nil for what the options and the settings say.
    func connect(
        _ swarm: SwarmSettings,
        _ settings: SiteSettings,
        access: SSHAccess?,
        passedOver: @escaping @Sendable (String) -> Void
    ) async throws -> SwarmCluster {
        try await SwarmCluster.connect(
            by: try await managerRoutes(to: swarm, settings, access),
            hosts: { host, address in
                var access = try access ?? SSHAccess(settings, self)
                let target = access.target(host, address: address)
                return ManagerRoute(target, try await engineOptions(access, settings))
            },
            time: SystemTime(),
            passedOver: passedOver
        )
    }

    private func managerRoutes(
        to swarm: SwarmSettings,
        _ settings: SiteSettings,
        _ access: SSHAccess?
    ) async throws -> [any EngineRoute] {
        if !swarm.isGiven { throw CommandFailure("--swarm-via: names no manager: write it as m1,m2,m3", code: .usage) }
        if let socket = swarm.socket { return [LocalEngine(socket: socket)] }
        var access = try access ?? SSHAccess(settings, self)
        let targets = try swarm.via.map { try access.gateway($0, of: swarmVia == nil ? "swarm.via" : "--swarm-via") }
        let options = try await engineOptions(access, settings)
        return targets.map { ManagerRoute($0, options) }
    }

    private func engineOptions(_ access: SSHAccess, _ settings: SiteSettings) async throws -> SSHNodeShell.Options {
        var options = try await access.options()
        options.usesSudo = settings.ssh.become == .sudo
        return options
    }
}
