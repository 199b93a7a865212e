import BackendAPI
import ClusterModel
import Config
import NodeAPI
import NodeAccess
import Operations
import SSH
import Support

extension ClusterOptions {
    /// Returns the client for the `balancer` of the settings. Nil if they have none.
    ///
    /// - Parameter access: the SSH access to the load balancers. Nil uses the command-line options and the settings.
    func loadBalancer(_ settings: Settings, access: SSHAccessResolver?) async throws -> (any NodeLoadBalancer)? {
        guard let balancer = settings.loadBalancer else { return nil }
        if balancer.via.isEmpty { return ScriptBasedLoadBalancerClient(balancer, machines: [], shell: .local()) }
        var access = try access ?? SSHAccessResolver(settings, self)
        let machines = try balancer.via.map { try access.gateway($0, of: "balancer.via") }
        return ScriptBasedLoadBalancerClient(balancer, machines: machines, shell: try await access.makeShell())
    }
}

/// Controls a load balancer through the shell commands in the settings.
struct ScriptBasedLoadBalancerClient: NodeLoadBalancer {
    private let settings: LoadBalancerSettings
    private let machines: [NodeSSHTarget]
    private let shell: SSHNodeShell

    private static let timeout: Duration = .seconds(60)

    init(_ settings: LoadBalancerSettings, machines: [NodeSSHTarget], shell: SSHNodeShell) {
        (self.settings, self.machines, self.shell) = (settings, machines, shell)
    }

    func startDraining(_ host: String) async throws { try await require(settings.drainScript, "out", host) }

    func finishDraining(_ host: String) async throws -> Bool {
        guard try await isIdle(host) else { return false }
        guard let shut = settings.disableScript else { return true }
        try await require(shut, "out", host)
        // Check again that the host has no open connection. A client with a sticky session might have connected just
        // before the host was disabled.
        return try await isIdle(host)
    }

    private func isIdle(_ host: String) async throws -> Bool {
        guard let idle = settings.idleCheckScript else { return true }
        return try await failure(of: idle, host) == nil
    }

    func enable(_ host: String) async throws { try await require(settings.enableScript, "in", host) }

    private func require(_ script: String, _ key: String, _ host: String) async throws {
        guard let failure = try await failure(of: script, host) else { return }
        throw ClusterAPIError.unexpected("the balancer.\(key) command failed for \(host): \(failure)")
    }

    /// True if every load balancer in the settings knows at least one of these hosts.
    func knowsAny(of hosts: [String]) async throws -> Bool {
        guard let known = settings.hasHostScript else { return true }
        for target in commandTargets {
            var isKnown = false
            for host in hosts where !isKnown { isKnown = try await failure(of: known, host, on: target) == nil }
            if !isKnown { return false }
        }
        return true
    }

    /// The machines on which the load balancer commands run. Nil stands for the computer on which Evenkeel runs.
    private var commandTargets: [NodeSSHTarget?] {
        if machines.isEmpty { return [nil] }
        return machines
    }

    /// Runs the script on every load balancer machine. Returns the first failure, or nil if all succeeded.
    private func failure(of script: String, _ host: String) async throws -> String? {
        for target in commandTargets {
            if let failure = try await failure(of: script, host, on: target) { return failure }
        }
        return nil
    }

    private func failure(of script: String, _ host: String, on machine: NodeSSHTarget?) async throws -> String? {
        // Unlike a step, a command of the balancer continues after an error in one of its lines.
        let command = SiteCommand(name: "balancer", script: "set +e; \(script)", timeout: Self.timeout)
        let failure = try await shell.run(command, variables: ["HOST": host], on: machine)
        return failure.map { "\(machine.map { "\($0.node): " } ?? "")\($0)" }
    }
}
