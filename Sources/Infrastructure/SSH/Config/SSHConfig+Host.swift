/// The settings that the SSH configuration gives for one server.
package struct ResolvedSSHHost: Sendable {
    /// How the connection reaches the server.
    package enum Proxy: Sendable, Hashable {
        case direct
        /// The value of `ProxyJump`: `[USER@]HOST[:PORT],…`. Tokens such as `%h` are not yet expanded.
        case jumps(String)
        /// The value of `ProxyCommand`. Tokens such as `%h` are not yet expanded.
        case command(String)
    }

    package enum IdentityAgent: Sendable, Hashable {
        /// Use the SSH agent whose socket is in the environment variable `SSH_AUTH_SOCK`.
        case environment
        case socket(String)
        case none
    }

    /// The server's name as the user wrote it.
    package var name: String
    /// The host name or address to connect to.
    package var host: String
    package var port: Int
    package var user: String
    package var proxy = Proxy.direct
    /// Key files in the order to try.
    package var identityFiles: [String] = []
    /// True if no `IdentityFile` is set, so `identityFiles` holds the defaults of OpenSSH.
    package var usesDefaultIdentities = false
    package var certificateFiles: [String] = []
    package var agent = IdentityAgent.environment
    /// True if only the keys of `identityFiles` may be used from the SSH agent (`IdentitiesOnly`).
    package var identitiesOnly = false
    /// The `known_hosts` files. Keys of new servers are written to the first file.
    package var knownHostsFiles: [String] = []
    package var acceptsNewHostKeys = false
    /// The name of the server in `known_hosts`. Nil if that name is `host`.
    package var hostKeyAlias: String?
    package var connectTimeout: Duration?
    /// The local address to connect from.
    package var bindAddress: String?
    package var controlPath: String?
    package var configuration = SSHEndpoint.Configuration()
    /// True if the user wants no question for a password (`BatchMode`).
    package var isBatchMode = false
    /// Warnings, with file and line, about options that affect how `ssh` connects but that Evenkeel ignores.
    package var unsupportedOptionWarnings: [String] = []
    var tokens: SSHConfigPercentTokens
}

extension SSHConfig {
    /// Resolves the settings for a server.
    ///
    /// - Parameters:
    ///   - name: the server's name as the user wrote it.
    ///   - settings: options that override all files, like the command line of `ssh`.
    ///   - host: an address that overrides `HostName`.
    ///   - address: the address to use if no `HostName` is set.
    /// - Throws: ``SSHConfigError`` if the configuration cannot be applied to this server.
    package func host(
        _ name: String,
        _ settings: [SSHConfigSetting] = [],
        at host: String? = nil,
        address: String? = nil
    ) throws(SSHConfigError) -> ResolvedSSHHost {
        var lookup = SSHConfigResolver(name, settings, environment)
        lookup.fixedHost = host
        try lookup.read(sources)
        let known = host ?? (lookup.first(.hostName) == nil ? address : nil)
        if let known, known != name {
            // Read the configuration files again, now with the address as the host name. Other `Host` blocks might
            // match the address.
            (lookup.name, lookup.fixedHost) = (known, known)
            try lookup.read(sources)
        }
        let found = try lookup.canonicalHost(lookup.host())
        if lookup.wantsFinalPass || lookup.canonicalizes {
            (lookup.name, lookup.fixedHost, lookup.isFinalPass) = (found, found, true)
            try lookup.read(sources)
        }
        var resolved = try lookup.resolvedHost(host: found)
        (resolved.configuration.file, resolved.configuration.name) = (file, name)
        return resolved
    }
}

extension ResolvedSSHHost.Proxy {
    /// Empty if there is no jump host.
    var lastJumpHost: String {
        guard case .jumps(let list) = self else { return "" }
        return SSHJumpHost.parseList(list)?.last?.host ?? ""
    }
}

extension SSHConfigLocalEnvironment {
    /// True if the installed `ssh` includes the jump host in its connection hash (`%C`), as OpenSSH does since 9.6.
    var includesJumpHostInHash: Bool {
        guard let version = sshVersion(), let start = version.firstRange(of: "OpenSSH_") else { return true }
        let numbers = version[start.upperBound...].split { !$0.isNumber }.prefix(2).compactMap { Int($0) }
        return !numbers.lexicographicallyPrecedes([9, 6])
    }
}

extension SSHConfigResolver {
    /// The default key types, in the order in which OpenSSH tries them.
    private static let defaultIdentities = ["rsa", "ecdsa", "ecdsa_sk", "ed25519", "ed25519_sk", "xmss", "dsa"]

    fileprivate func resolvedHost(host: String) throws(SSHConfigError) -> ResolvedSSHHost {
        let alias = first(.hostKeyAlias)?.lowercased()
        let user = try finalUser(host: host, keyAlias: alias ?? originalName)
        let tokens = tokens(host: host, keyAlias: alias ?? originalName, user: user)
        var resolved = ResolvedSSHHost(name: originalName, host: host, port: port, user: user, tokens: tokens)
        resolved.proxy = proxy
        resolved.usesDefaultIdentities = identityFiles.isEmpty
        let defaults = Self.defaultIdentities.map { "\(environment.home)/.ssh/id_\($0)" }
        resolved.identityFiles = identityFiles.isEmpty ? defaults : try paths(identityFiles.map(\.path), tokens)
        resolved.certificateFiles = try paths(certificateFiles.map(\.path), tokens)
        resolved.agent = try agent(tokens)
        resolved.identitiesOnly = isOn(.identitiesOnly) ?? false
        resolved.knownHostsFiles = try knownHostsFiles(tokens)
        // The values of `StrictHostKeyChecking` that accept a new server's key. A changed key is always refused.
        let acceptNewValues = ["accept-new", "no", "off", "false"]
        resolved.acceptsNewHostKeys = acceptNewValues.contains(first(.strictHostKeyChecking)?.lowercased() ?? "ask")
        resolved.hostKeyAlias = alias
        resolved.connectTimeout = first(.connectTimeout).flatMap(SSHConfigValueType.seconds).map { .seconds($0) }
        resolved.controlPath = first(.controlPath).flatMap { text in tryOrLog { try paths([text], tokens) }?.first }
        resolved.isBatchMode = isOn(.batchMode) ?? false
        resolved.bindAddress = first(.bindAddress)
        resolved.unsupportedOptionWarnings = unsupported.filter {
            !SSHConfigValueType.neutralValues.contains($0.values.first?.lowercased() ?? "none")
        }.map { setting in
            (setting.location.map { "\($0): " } ?? "") + "Evenkeel ignores the unsupported option \(setting.keyword)"
        }
        return resolved
    }

    private func knownHostsFiles(_ tokens: SSHConfigPercentTokens) throws(SSHConfigError) -> [String] {
        let userFiles = values[.userKnownHostsFile] ?? ["~/.ssh/known_hosts", "~/.ssh/known_hosts2"]
        let systemFiles = values[.globalKnownHostsFile] ?? ["/etc/ssh/ssh_known_hosts", "/etc/ssh/ssh_known_hosts2"]
        return try paths(userFiles, tokens) + systemFiles.filter { $0.lowercased() != "none" }
    }

    private func agent(_ tokens: SSHConfigPercentTokens) throws(SSHConfigError) -> ResolvedSSHHost.IdentityAgent {
        guard let text = first(.identityAgent), text != "SSH_AUTH_SOCK" else { return .environment }
        if text.lowercased() == "none" { return .none }
        if text.hasPrefix("$"), !text.hasPrefix("${") {
            return environment.variable(String(text.dropFirst())).map { .socket($0) } ?? .none
        }
        return .socket(try path(text, tokens))
    }

    private func paths(_ texts: [String], _ tokens: SSHConfigPercentTokens) throws(SSHConfigError) -> [String] {
        var paths: [String] = []
        for text in texts where text.lowercased() != "none" { paths.append(try path(text, tokens)) }
        return paths
    }

    private func path(_ text: String, _ tokens: SSHConfigPercentTokens) throws(SSHConfigError) -> String {
        try tokens.expand(in: environment.expandingTilde(text), variable: environment.variable)
    }
}
