package import ClusterModel

/// What holds for the nodes that match.
package struct NodeSettings: Hashable, Sendable {
    package enum Match: Hashable, Sendable {
        case name(GlobPattern)
        case label(LabelSelector)

        package func matches(name: String, labels: Labels) -> Bool {
            switch self {
            case .name(let pattern): pattern.matches(name)
            case .label(let selector): selector.matches(labels)
            }
        }
    }

    package var match: Match
    package var ssh: NodeSSHSettings

    package init(match: Match, ssh: NodeSSHSettings) {
        self.match = match
        self.ssh = ssh
    }
}

/// Where a node answers, and who asks.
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

/// What a site's settings say of the way to a node.
package struct NodeSSHSettings: Hashable, Sendable {
    package var host: String?
    package var port: Int?
    package var user: String?
    /// The private key's file.
    package var identity: String?
    /// Through which servers, first to last; empty for none.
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
    /// What this file says of the way to a node: each value from the first matching entry of `nodes` that has it, else
    /// from `ssh`; nil where neither gives it, whatever the default is.
    package func sshSettings(to nodeName: String, labels: Labels) -> NodeSSHSettings {
        let matching = nodes.filter { $0.match.matches(name: nodeName, labels: labels) }.map(\.ssh)
        func given<Value>(_ key: String, _ value: Value) -> Value? { ssh.explicitKeys.contains(key) ? value : nil }
        return NodeSSHSettings(
            host: matching.lazy.compactMap(\.host).first,
            port: matching.lazy.compactMap(\.port).first ?? given("port", ssh.port),
            user: matching.lazy.compactMap(\.user).first ?? ssh.user,
            identity: matching.lazy.compactMap(\.identity).first ?? ssh.identity,
            jump: matching.lazy.compactMap(\.jump).first ?? given("jump", ssh.jump)
        )
    }

    /// Whether a script that asks for root goes through sudo at a node.
    package func usesSudo(step: PlaybookStep, user: String) -> Bool {
        step.become && ssh.become == .sudo && user != "root"
    }
}
