package import ClusterModel
package import Support

/// The settings for the nodes that match a name pattern or a label selector.
package struct NodeSettings: Hashable, Sendable {
    package enum NodeMatcher: Hashable, Sendable {
        case name(GlobPattern)
        case label(LabelSelector)

        package func matches(name: String, labels: Labels) -> Bool {
            switch self {
            case .name(let pattern): pattern.matches(name)
            case .label(let selector): selector.matches(labels)
            }
        }
    }

    package var match: NodeMatcher
    package var ssh: NodeSSHSettings

    package init(match: NodeMatcher, ssh: NodeSSHSettings) {
        self.match = match
        self.ssh = ssh
    }
}

/// The SSH host, port and user of a node.
package struct NodeSSHAddress: Hashable, Sendable {
    package var host: String
    package var port: Int
    package var user: String

    package init(host: String, port: Int, user: String) {
        self.host = host
        self.port = port
        self.user = user
    }
}

/// The SSH options that the settings file gives for a node. Nil means that the file does not set the option.
package struct NodeSSHSettings: Hashable, Sendable {
    package var host: String?
    package var port: Int?
    package var user: String?
    /// The path of the private key.
    package var identity: String?
    /// The jump hosts, first to last. Empty means a direct connection.
    package var jump: [String]?

    package init(
        host: String? = nil,
        port: Int? = nil,
        user: String? = nil,
        identity: String? = nil,
        jump: [String]? = nil
    ) {
        self.host = host
        self.port = port
        self.user = user
        self.identity = identity
        self.jump = jump
    }
}

extension Settings {
    /// Returns the SSH options for a node. For each option, the first matching entry under `nodes` that sets it wins.
    /// The general `ssh` section is the fallback.
    package func sshSettings(to nodeName: String, labels: Labels) -> NodeSSHSettings {
        let matching = nodes.filter { $0.match.matches(name: nodeName, labels: labels) }.map(\.ssh)
        func ifExplicit<Value>(_ key: String, _ value: Value) -> Value? { ssh.explicitKeys.contains(key) ? value : nil }
        return NodeSSHSettings(
            host: matching.lazy.compactMap(\.host).first,
            port: matching.lazy.compactMap(\.port).first ?? ifExplicit("port", ssh.port),
            user: matching.lazy.compactMap(\.user).first ?? ssh.user,
            identity: matching.lazy.compactMap(\.identity).first ?? ssh.identity,
            jump: matching.lazy.compactMap(\.jump).first ?? ifExplicit("jump", ssh.jumpHosts)
        )
    }
}
