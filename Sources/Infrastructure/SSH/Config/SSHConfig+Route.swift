// The servers before a server.

/// How a connection comes to a server.
package struct SSHProxyRoute: Sendable {
    /// Run here to reach the first server of the way; nil where the network leads there.
    package var command: String?
    /// The servers on the way, first to last, without the one at its end.
    package var jumps: [ResolvedSSHHost] = []
}

extension SSHConfig {
    /// Follows `ProxyJump` and `ProxyCommand`, those of the servers on the way included.
    ///
    /// - Throws: ``SSHConfigError`` where the way has no end, or a server on it cannot be followed.
    package func way(to host: ResolvedSSHHost) throws(SSHConfigError) -> SSHProxyRoute {
        try way(to: host, passed: [])
    }

    private struct VisitedHost: Hashable {
        let name: String
        let port: Int
        let user: String
        let proxy: ResolvedSSHHost.Proxy
    }

    private func way(to host: ResolvedSSHHost, passed: [VisitedHost]) throws(SSHConfigError) -> SSHProxyRoute {
        let stop = VisitedHost(name: host.name, port: host.port, user: host.user, proxy: host.proxy)
        if passed.contains(stop) {
            let names = (passed.drop { $0 != stop } + [stop]).map(\.name).joined(separator: " through ")
            let fix = "write `ProxyJump none` in a `Host \(host.name)` block above the others"
            throw SSHConfigError(place: nil, text: "the ssh configuration reaches \(names): \(fix)")
        }
        let jump: ResolvedSSHHost
        switch host.proxy {
        case .straight: return SSHProxyRoute()
        case .jumps(let list): jump = try last(of: host.tokens.replace(in: list, .proxy))
        case .command(let command):
            guard let forwarding = SSHForwardingCommand(command, host.tokens), forwarding.file == file else {
                return SSHProxyRoute(command: try host.tokens.replace(in: command, .proxy))
            }
            jump = try self.host(forwarding.server, forwarding.settings)
        }
        var way = try way(to: jump, passed: passed + [stop])
        way.jumps.append(jump)
        return way
    }

    /// The last server of a list is reached through the others, and by its own way where there are none.
    private func last(of list: String) throws(SSHConfigError) -> ResolvedSSHHost {
        guard let server = SSHJumpHost.list(list)?.last else {
            throw SSHConfigError(place: nil, text: "ProxyJump \(list): is no server: write it as [USER@]HOST[:PORT]")
        }
        let others = list.split(separator: ",").dropLast().map(String.init)
        var settings: [SSHConfigSetting] = others.isEmpty ? [] : [.jumps(others)]
        if let user = server.user { settings.append(.user(user)) }
        if let port = server.port { settings.append(.port(port)) }
        return try host(server.host, settings)
    }
}
