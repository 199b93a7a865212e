package import ClusterModel
package import Config
import Foundation
package import NodeAPI
package import SSH
import Support
import Synchronization

/// Resolves how to reach nodes, in the same way as `ssh HOST`. The command line overrides `evenkeel.yaml`, which
/// overrides the SSH configuration.
package struct SSHAccessResolver: Sendable {
    /// Environment variables such as `KUBECONFIG`. They make local playbook scripts use the same cluster as Evenkeel.
    package var clusterVariables: [String: String] = [:]
    package var uploadRules: OrderUploadRules?
    /// Nil if sudo must work without a password.
    package var sudoPassword: String?
    /// Nil for logins that share nothing, not even a ControlMaster of the user.
    package var logins: SSHSharedLogins?
    private let settings: Settings
    private let flags: SSHCommandLineOverrides
    private let config: SSHConfig
    private let agentSocket: String?
    private var hosts: [String: ResolvedNodeSettings] = [:]
    /// The first error that occurred while the SSH options of a node were resolved. `options()` throws this error
    /// later.
    private var failure: SSHConfigError?
    /// The cache of passphrases. All copies of this resolver share the cache, so that the user enters each passphrase
    /// only once.
    private let passphrases = PassphraseCache()
    private let ask: (@Sendable (_ question: String) throws -> String)?
    private let note: @Sendable (String) -> Void

    private struct ResolvedNodeSettings: Sendable {
        let resolved: ResolvedSSHHost
        let nodeSettings: NodeSSHSettings
        let address: String?
    }

    /// Loads the SSH configuration, and combines it with the settings and the command-line flags.
    ///
    /// - Parameters:
    ///   - ask: prompts the user for a passphrase. Nil if no prompt is possible.
    ///   - note: prints a note about ignored options of the SSH configuration.
    /// - Throws: `UserError` for invalid flags or settings.
    package init(
        _ settings: Settings,
        _ flags: SSHCommandLineOverrides,
        ask: (@Sendable (_ question: String) throws -> String)?,
        note: @escaping @Sendable (String) -> Void
    ) throws {
        (self.settings, self.flags, self.ask, self.note) = (settings, flags, ask, note)
        agentSocket = ProcessInfo.processInfo.environment["SSH_AUTH_SOCK"].flatMap { $0.isEmpty ? nil : $0 }
        let environment = SSHConfigLocalEnvironment.current(
            home: NSHomeDirectory(),
            isInNetwork: LocalSubnetMatcher.contain
        )
        var file = settings.ssh.explicitKeys.contains("config") ? settings.ssh.config : nil
        if let named = file, named != "none", !FileManager.default.fileExists(atPath: named) {
            // A missing SSH configuration file is an error, except for `~/.ssh/config`, which many users do not have.
            guard named == "\(HomeFolder.path)/.ssh/config" else {
                throw UserError("SSH config file \(named) not found; check ssh.config in Evenkeel's config file")
            }
            file = "none"
        }
        do { config = try SSHConfig(file: file, environment) } catch { throw UserError("\(error)") }
        try HostKeyPolicies(settings.ssh, flags).checkExplicitFileExists()
        if let key = flags.identity, !FileManager.default.fileExists(atPath: key) {
            throw UserError("private key \(key) not found; check the path passed to --identity")
        }
        if let invalid = flags.jumps.first(where: { SSHJumpHost($0) == nil }) {
            throw UserError(
                "invalid --jump host \u{201C}\(invalid)\u{201D}: use the form [USER@]HOST[:PORT]",
                isUsageError: true
            )
        }
    }

    /// Resolves a node's SSH host, port and user.
    ///
    /// - Parameter address: the node's address in the cluster, used if the SSH configuration has no `HostName`.
    package mutating func target(_ node: String, labels: Labels = [:], address: String? = nil) -> NodeSSHTarget {
        let sshOptions = settings.sshSettings(to: node, labels: labels)
        if let known = hosts[node], known.nodeSettings == sshOptions, known.address == address {
            return Self.target(known.resolved)
        }
        do {
            let resolved = try config.host(node, options(of: sshOptions), at: sshOptions.host, address: address)
            hosts[node] = ResolvedNodeSettings(resolved: resolved, nodeSettings: sshOptions, address: address)
            return Self.target(resolved)
        } catch {
            failure = failure ?? error
            return NodeSSHTarget(node: node, ssh: NodeSSHAddress(host: address ?? node, port: 22, user: NSUserName()))
        }
    }

    /// Resolves the SSH host, port and user of a machine without a Node object. The plan might come from another
    /// computer, so the local settings override its address.
    package mutating func target(of machine: NonNodeControlPlaneMachine) -> NodeSSHTarget {
        let local = settings.machines.first { $0.name == machine.name } ?? machine
        return target(local.name, labels: local.labels, address: local.address)
    }

    private static func target(_ resolved: ResolvedSSHHost) -> NodeSSHTarget {
        NodeSSHTarget(
            node: resolved.name,
            ssh: NodeSSHAddress(host: resolved.host, port: resolved.port, user: resolved.user)
        )
    }

    /// Returns the user, port and jump hosts from the command line or from the node's settings. These values override
    /// the SSH configuration file.
    private func options(of sshOptions: NodeSSHSettings) -> [SSHConfigSetting] {
        var options: [SSHConfigSetting] = []
        if let user = flags.user ?? sshOptions.user { options.append(.user(user)) }
        if let port = flags.port ?? sshOptions.port { options.append(.port(port)) }
        if let jumps = flags.jumps.isEmpty ? sshOptions.jump : flags.jumps { options.append(.jumps(jumps)) }
        return options
    }

    /// Resolves a node through which Evenkeel connects to other servers.
    ///
    /// - Parameters:
    ///   - text: `[USER@]NODE[:PORT]`.
    ///   - key: the name of the setting, for error messages.
    package mutating func gateway(_ text: String, of key: String = "kubernetes.via") throws -> NodeSSHTarget {
        guard let named = SSHJumpHost(text) else {
            throw UserError(
                "invalid \(key) value \u{201C}\(text)\u{201D}: use the form [USER@]NODE[:PORT]",
                isUsageError: true
            )
        }
        var target = target(named.host)
        if let port = named.port { target.ssh.port = port }
        if let user = named.user { target.ssh.user = user }
        return target
    }

    /// Returns the SSH connection options for every node that this resolver has resolved so far.
    package func options() async throws -> SSHNodeShell.Options {
        if let failure { throw UserError("\(failure)") }
        let ask = ask.map { ask -> SSHCredentialLoader.PassphrasePrompt in
            { what in try passphrases.answer(to: what) { try ask(what) } }
        }
        var keys = SSHCredentialLoader(settings.ssh, agentSocket: agentSocket, ask: ask)
        var policies = HostKeyPolicies(settings.ssh, flags)
        var options = SSHNodeShell.Options(
            credentials: [],
            hostKeys: .strict(KnownHosts(text: "")),
            timeouts: SSHTimeouts(connect: connectTimeout)
        )
        (options.uploadRules, options.resetCommand) = (uploadRules, settings.nodeCommands.reset)
        if settings.ssh.become == .sudo { options.sudoPassword = sudoPassword }
        options.warn = { [note] in if WarningDeduplicator.isNew($0) { note("warning: \($0)") } }
        if let folder = settings.ssh.stagingFolder { options.stagingFolder = "\(folder)/.evenkeel" }
        for (node, entry) in hosts.sorted(by: { $0.key < $1.key }) {
            options.nodeRoutes[node] = try await nodeRoute(entry, &keys, &policies)
        }
        return options
    }

    /// The routes to nodes that a command can do without. This asks for no passphrase, and leaves out a node whose
    /// settings have an error.
    package func optionalRoutes(to nodes: [Node]) async -> [String: SSHNodeShell.Options.NodeSSHRoute] {
        let ask = ask.map { _ -> SSHCredentialLoader.PassphrasePrompt in
            { what in try passphrases.answer(to: what) { throw UserError("no \(what) was entered") } }
        }
        var keys = SSHCredentialLoader(settings.ssh, agentSocket: agentSocket, ask: ask)
        var (resolver, policies) = (self, HostKeyPolicies(settings.ssh, flags))
        var routes: [String: SSHNodeShell.Options.NodeSSHRoute] = [:]
        for node in nodes {
            _ = resolver.target(of: node)
            guard let entry = resolver.hosts[node.name] else { continue }
            do { routes[node.name] = try await nodeRoute(entry, &keys, &policies, isOptional: true) } catch {
                DebugLog.dropped(error)
            }
        }
        if let failure = resolver.failure { DebugLog.dropped(failure) }
        return routes
    }

    private var connectTimeout: Duration {
        if settings.ssh.explicitKeys.contains("connectTimeout") { return settings.ssh.connectTimeout }
        return hosts.values.compactMap(\.resolved.connectTimeout).max() ?? settings.ssh.connectTimeout
    }

    // MARK: Jump hosts

    private func nodeRoute(
        _ entry: ResolvedNodeSettings,
        _ keys: inout SSHCredentialLoader,
        _ policies: inout HostKeyPolicies,
        isOptional: Bool = false
    ) async throws -> SSHNodeShell.Options.NodeSSHRoute {
        let resolved = entry.resolved
        let identity = flags.identity ?? entry.nodeSettings.identity
        let route: SSHProxyChain
        do { route = try config.route(to: resolved) } catch { throw UserError("\(error)") }
        keys.hasOtherWay = logins?.questioner != nil || resolved.controlPath.map(FileManager.default.fileExists) == true
        func sharing(_ host: ResolvedSSHHost, isJumpHost: Bool) -> SSHSharedLogins.Use? {
            logins.map { .init($0, isJumpHost: isJumpHost, mayAsk: !isOptional && !host.isBatchMode) }
        }
        var sshOptions = SSHNodeShell.Options.NodeSSHRoute(
            auth: .init(
                credentials: try await keys.credentials(resolved, identity: identity),
                hostKeys: try policies.policy(for: resolved)
            )
        )
        sshOptions.auth.sharing = sharing(resolved, isJumpHost: false)
        if logins != nil { sshOptions.controlPaths[Self.target(resolved).endpoint] = resolved.controlPath }
        sshOptions.hostKeyAlias = resolved.hostKeyAlias
        sshOptions.bindAddress = resolved.bindAddress
        sshOptions.configuration = resolved.configuration
        if route.jumpHosts.isEmpty { sshOptions.proxyCommand = route.proxyCommand }
        for notice in resolved.unsupportedOptionWarnings + route.jumpHosts.flatMap(\.unsupportedOptionWarnings)
        where WarningDeduplicator.isNew(notice) {
            note("note: \(notice)")
        }
        for (index, jump) in route.jumpHosts.enumerated() {
            var endpoint = SSHEndpoint(host: jump.host, port: jump.port, user: jump.user)
            (endpoint.hostKeyAlias, endpoint.configuration) = (jump.hostKeyAlias, jump.configuration)
            if index == 0 { (endpoint.proxyCommand, endpoint.bindAddress) = (route.proxyCommand, jump.bindAddress) }
            if logins != nil { endpoint.controlPath = jump.controlPath }
            if jump.controlPath.map(FileManager.default.fileExists) == true { keys.hasOtherWay = true }
            var jumpAuth = SSHNodeShell.Options.AuthOptions(
                credentials: try await credentials(jump, identity, &keys),
                hostKeys: try policies.policy(for: jump)
            )
            jumpAuth.sharing = sharing(jump, isJumpHost: true)
            sshOptions.jumps.append(SSHNodeShell.Options.JumpHostOptions(endpoint: endpoint, auth: jumpAuth))
        }
        return sshOptions
    }

    /// The credentials for a jump host: the key from the command line or the settings, then the keys that the SSH
    /// configuration names.
    private func credentials(
        _ jump: ResolvedSSHHost,
        _ identity: String?,
        _ keys: inout SSHCredentialLoader
    ) async throws -> [SSHCredential] {
        guard let identity else { return try await keys.credentials(jump, identity: nil) }
        let named = try await keys.credentials(jump, identity: identity)
        if jump.usesDefaultIdentities { return named }
        return named + (try await keys.credentials(jump, identity: nil).filter { !named.contains($0) })
    }
}

/// Keeps the entered passphrases in memory while the command runs.
private final class PassphraseCache: Sendable {
    private let known = Mutex<[String: String]>([:])

    func answer(to question: String, _ ask: () throws -> String) throws -> String {
        if let known = known.withLock({ $0[question] }) { return known }
        let answer = try ask()
        known.withLock { $0[question] = answer }
        return answer
    }
}

/// Remembers which warnings were printed. So each warning is printed only once, not once
/// for each node.
private enum WarningDeduplicator {
    private static let printed = Mutex<Set<String>>([])

    static func isNew(_ line: String) -> Bool { printed.withLock { $0.insert(line).inserted } }
}
