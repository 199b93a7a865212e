// A configuration's answer for one server.

/// How the configuration reaches a server.
package struct ResolvedSSHHost: Sendable {
    /// By what the connection comes to the server.
    package enum Proxy: Sendable, Hashable {
        case direct
        /// `[USER@]HOST[:PORT],…`, first to last, with its tokens.
        case jumps(String)
        /// With its tokens.
        case command(String)
    }

    package enum Agent: Sendable, Hashable {
        /// The one that `SSH_AUTH_SOCK` names.
        case environment
        case socket(String)
        case none
    }

    /// As the user named it.
    package var name: String
    /// Where to connect to.
    package var host: String
    package var port: Int
    package var user: String
    package var proxy = Proxy.direct
    /// Key files in the order to try.
    package var identityFiles: [String] = []
    /// Nobody named those files: they are the usual ones.
    package var usesDefaultIdentities = false
    package var certificateFiles: [String] = []
    package var agent = Agent.environment
    /// The agent may offer only the keys of `identityFiles`.
    package var identitiesOnly = false
    /// New servers are written to the first one.
    package var knownHostsFiles: [String] = []
    package var acceptsNewHostKeys = false
    /// The name under which the server's key is listed, where it is not `host`.
    package var hostKeyAlias: String?
    package var connectTimeout: Duration?
    /// This machine's address to connect from.
    package var bindAddress: String?
    /// Options that would change the way and have no effect here, each with its place.
    package var unsupportedOptions: [String] = []
    var tokens: SSHConfigTokens
}

extension SSHConfig {
    /// What holds for a server.
    ///
    /// - Parameters:
    ///   - name: the server as the user names it.
    ///   - settings: what comes before all files, as the options of `ssh` do.
    ///   - host: where it is, whatever the files say.
    ///   - address: where it is if no `HostName` says so.
    /// - Throws: ``SSHConfigError`` for what cannot be followed for this server.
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
            // The files may speak of the address, too.
            (lookup.name, lookup.fixedHost) = (known, known)
            try lookup.read(sources)
        }
        let found = try lookup.canonicalHost(lookup.host())
        if lookup.wantsFinalPass || lookup.canonicalizes {
            (lookup.name, lookup.fixedHost, lookup.isFinalPass) = (found, found, true)
            try lookup.read(sources)
        }
        return try lookup.resolvedHost(host: found)
    }
}

extension ResolvedSSHHost.Proxy {
    /// The name of the server before the one asked for; empty for none.
    var lastJump: String {
        guard case .jumps(let list) = self else { return "" }
        return SSHJumpHost.parseList(list)?.last?.host ?? ""
    }
}

extension SSHConfigEnvironment {
    /// `ssh` has the jump host in `%C` since 9.6.
    var hashesJump: Bool {
        guard let version = version(), let start = version.firstRange(of: "OpenSSH_") else { return true }
        let numbers = version[start.upperBound...].split { !$0.isNumber }.prefix(2).compactMap { Int($0) }
        return !numbers.lexicographicallyPrecedes([9, 6])
    }
}

extension SSHConfigResolver {
    /// In the order of OpenSSH.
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
        // A server whose key has changed stays refused, whatever the files say.
        let trusting = ["accept-new", "no", "off", "false"]
        resolved.acceptsNewHostKeys = trusting.contains(first(.strictHostKeyChecking)?.lowercased() ?? "ask")
        resolved.hostKeyAlias = alias
        resolved.connectTimeout = first(.connectTimeout).flatMap(SSHConfigValueType.seconds).map { .seconds($0) }
        resolved.bindAddress = first(.bindAddress)
        resolved.unsupportedOptions = unsupported.filter {
            !SSHConfigValueType.neutralValues.contains($0.values.first?.lowercased() ?? "none")
        }.map { setting in
            (setting.location.map { "\($0): " } ?? "") + "\(setting.keyword) is not supported and has no effect here"
        }
        return resolved
    }

    private func knownHostsFiles(_ tokens: SSHConfigTokens) throws(SSHConfigError) -> [String] {
        let userFiles = values[.userKnownHostsFile] ?? ["~/.ssh/known_hosts", "~/.ssh/known_hosts2"]
        let systemFiles = values[.globalKnownHostsFile] ?? ["/etc/ssh/ssh_known_hosts", "/etc/ssh/ssh_known_hosts2"]
        return try paths(userFiles, tokens) + systemFiles.filter { $0.lowercased() != "none" }
    }

    private func agent(_ tokens: SSHConfigTokens) throws(SSHConfigError) -> ResolvedSSHHost.Agent {
        guard let text = first(.identityAgent), text != "SSH_AUTH_SOCK" else { return .environment }
        if text.lowercased() == "none" { return .none }
        if text.hasPrefix("$"), !text.hasPrefix("${") {
            return environment.variable(String(text.dropFirst())).map { .socket($0) } ?? .none
        }
        return .socket(try path(text, tokens))
    }

    private func paths(_ texts: [String], _ tokens: SSHConfigTokens) throws(SSHConfigError) -> [String] {
        var paths: [String] = []
        for text in texts where text.lowercased() != "none" { paths.append(try path(text, tokens)) }
        return paths
    }

    private func path(_ text: String, _ tokens: SSHConfigTokens) throws(SSHConfigError) -> String {
        try tokens.expand(in: environment.expandingTilde(text), variable: environment.variable)
    }
}
