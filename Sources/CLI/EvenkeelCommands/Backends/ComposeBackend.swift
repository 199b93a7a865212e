import BackendAPI
import Config
import Docker
import Execution
import Monitoring
import NodeAccess
import SSH
import Support

extension ClusterOptions {
    /// The hosts of the settings, where they name any and the command line no other cluster.
    func compose(_ settings: Settings) -> ComposeSettings? {
        kubeconfig == nil && swarmVia == nil && settings.compose.isGiven ? settings.compose : nil
    }

    /// - Parameter access: how the hosts are reached; nil for what the options and the settings say.
    func connect(
        _ compose: ComposeSettings,
        _ settings: Settings,
        access: SSHAccessResolver?
    ) async throws -> ComposeCluster {
        var access = try access ?? SSHAccessResolver(settings, self)
        let hosts = try compose.hosts.map { try access.gateway($0, of: "compose.hosts") }
        let balancers = try (settings.balancer?.via ?? []).map { try access.gateway($0, of: "balancer.via") }
        var options = try await access.options()
        options.usesSudo = settings.ssh.become == .sudo
        let shell = balancers.isEmpty ? nil : try await access.shell()
        return try await ComposeCluster.connect(
            by: hosts.map { DockerOverSSHRoute($0, options) },
            addresses: Dictionary(hosts.map { ($0.node, $0.ssh.host) }, uniquingKeysWith: { first, _ in first }),
            balancer: settings.balancer.map { ShellCommandLoadBalancer($0, machines: balancers, shell: shell) },
            time: MonotonicWallClock()
        )
    }
}

/// Tells a load balancer by the site's own commands.
struct ShellCommandLoadBalancer: LoadBalancer {
    private let settings: LoadBalancerSettings
    private let machines: [NodeSSHTarget]
    private let shell: SSHNodeShell?

    private static let limit: Duration = .seconds(60)

    init(_ settings: LoadBalancerSettings, machines: [NodeSSHTarget], shell: SSHNodeShell?) {
        (self.settings, self.machines, self.shell) = (settings, machines, shell)
    }

    func takeOut(_ host: String) async throws { try await require(settings.out, "out", host) }

    func letGo(of host: String) async throws -> Bool {
        guard try await isIdle(host) else { return false }
        guard let shut = settings.shut else { return true }
        try await require(shut, "out", host)
        // Somebody with a session there may have come in between.
        return try await isIdle(host)
    }

    private func isIdle(_ host: String) async throws -> Bool {
        guard let idle = settings.idle else { return true }
        return try await failure(of: idle, host) == nil
    }

    func takeBack(_ host: String) async throws { try await require(settings.back, "in", host) }

    private func require(_ script: String, _ key: String, _ host: String) async throws {
        guard let failure = try await failure(of: script, host) else { return }
        throw ClusterAPIError.unexpected("balancer.\(key) for \(host): \(failure)")
    }

    /// Each machine may have a balancer of its own, which has to know a host.
    func knowsAny(of hosts: [String]) async throws -> Bool {
        guard let known = settings.known else { return true }
        for place in places {
            var isKnown = false
            for host in hosts where !isKnown { isKnown = try await failure(of: known, host, on: place) == nil }
            if !isKnown { return false }
        }
        return true
    }

    /// Where the commands run; nil stands for this machine.
    private var places: [NodeSSHTarget?] {
        if machines.isEmpty { return [nil] }
        return machines
    }

    /// Nil where it went well, on all machines.
    private func failure(of script: String, _ host: String) async throws -> String? {
        for place in places {
            if let failure = try await failure(of: script, host, on: place) { return failure }
        }
        return nil
    }

    private func failure(of script: String, _ host: String, on machine: NodeSSHTarget?) async throws -> String? {
        guard let machine, let shell else {
            return try await LocalCommand.failure(of: script, variables: ["HOST": host], timeout: Self.limit)
        }
        let command = "HOST=\(ShellCommandText.quoted(host)) sh -c \(ShellCommandText.quoted(script))"
        let result = try await shell.run(command, purpose: "load balancer command", on: machine, timeout: Self.limit)
        if result.succeeded { return nil }
        let words = result.standardOutput.text + result.standardError.text
        return "\(machine.node): \(words.split(whereSeparator: \.isNewline).last.map(String.init) ?? "it failed")"
    }
}
