/// The proxy command and the jump hosts through which a server is reached.
package struct SSHProxyChain: Sendable {
    /// The local `ProxyCommand` that reaches the first server. Nil if that server is reached directly.
    package var proxyCommand: String?
    /// The jump hosts, first to last, without the target server.
    package var jumpHosts: [ResolvedSSHHost] = []
}

extension SSHConfig {
    /// Resolves `ProxyJump` and `ProxyCommand` for the server and for each of its jump hosts.
    ///
    /// - Throws: ``SSHConfigError`` if the jump hosts form a cycle, or one of them cannot be resolved.
    package func route(to host: ResolvedSSHHost) throws(SSHConfigError) -> SSHProxyChain {
        try route(to: host, passed: [])
    }

    private struct ProxyJumpLoopDetectionKey: Hashable {
        let name: String
        let port: Int
        let user: String
        let proxy: ResolvedSSHHost.Proxy
    }

    private func route(
        to host: ResolvedSSHHost,
        passed: [ProxyJumpLoopDetectionKey]
    ) throws(SSHConfigError) -> SSHProxyChain {
        let visited = ProxyJumpLoopDetectionKey(name: host.name, port: host.port, user: host.user, proxy: host.proxy)
        if passed.contains(visited) {
            let names = (passed.drop { $0 != visited } + [visited]).map(\.name).joined(separator: " through ")
            let fix = "add a `Host \(host.name)` block with `ProxyJump none` above the other Host blocks"
            throw SSHConfigError(location: nil, text: "the ssh config has a ProxyJump loop (\(names)): \(fix)")
        }
        let jump: ResolvedSSHHost
        switch host.proxy {
        case .direct: return SSHProxyChain()
        case .jumps(let list): jump = try lastJumpHost(of: host.tokens.expand(in: list, .proxy))
        case .command(let command):
            guard let forwarding = JumpHostProxyCommand(command, host.tokens), forwarding.file == file else {
                return SSHProxyChain(proxyCommand: try host.tokens.expand(in: command, .proxy))
            }
            jump = try self.host(forwarding.server, forwarding.settings)
        }
        var result = try route(to: jump, passed: passed + [visited])
        result.jumpHosts.append(jump)
        return result
    }

    /// Resolves the last host of a `ProxyJump` list, which is reached through the earlier hosts. A single host uses its
    /// own proxy settings.
    private func lastJumpHost(of list: String) throws(SSHConfigError) -> ResolvedSSHHost {
        guard let server = SSHJumpHost.parseList(list)?.last else {
            throw SSHConfigError(location: nil, text: "invalid ProxyJump value `\(list)`: use [USER@]HOST[:PORT]")
        }
        let others = list.split(separator: ",").dropLast().map(String.init)
        var settings: [SSHConfigSetting] = others.isEmpty ? [] : [.jumps(others)]
        if let user = server.user { settings.append(.user(user)) }
        if let port = server.port { settings.append(.port(port)) }
        return try host(server.host, settings)
    }
}
