import ClusterModel
import Support

/// Parses the entries of `nodes`.
enum NodeSettingsReader {
    static func entry(_ node: YAMLValueWithLocation) -> NodeSettings? {
        guard let keys = node.fields() else { return nil }
        let match = keys.required("match").flatMap(match)
        guard let ssh = keys.required("ssh")?.fields() else { return nil }
        let host = ssh["host"].flatMap(host)
        let port = ssh["port"]?.integer(in: 1...65535)
        let user = ssh["user"]?.userName()
        let identity = ssh["identity"]?.filePath()
        let jump = ssh["jump"]?.jumpHosts()
        guard let match else { return nil }
        if case .name(let pattern) = match, pattern.hasWildcard {
            ssh["host"]?.reportProblem(
                "every node matching `\(pattern)` would be reached at the same SSH host",
                fix: "use an exact node name in `match`"
            )
        }
        let sshSettings = NodeSSHSettings(host: host, port: port, user: user, identity: identity, jump: jump)
        return NodeSettings(match: match, ssh: sshSettings)
    }

    private static func match(_ node: YAMLValueWithLocation) -> NodeSettings.NodeMatcher? {
        guard let keys = node.fields() else { return nil }
        switch (keys["name"], keys["label"]) {
        case (let name?, nil): return name.singleLine("the name").map { .name(GlobPattern($0)) }
        case (nil, let label?):
            return label.selector().map { .label($0) }
        case (nil, nil): return node.reportProblem("no match criteria are set", fix: "set `name` or `label`")
        case (_?, _?):
            return node.reportProblem(
                "`name` and `label` cannot both be set",
                fix: "keep one, or use a separate entry for each"
            )
        }
    }

    private static func host(_ node: YAMLValueWithLocation) -> String? {
        guard let host = node.singleLine("the host") else { return nil }
        guard !host.contains(where: { $0.isWhitespace || $0 == "@" || $0 == "/" }) else {
            return node.reportProblem(
                "`\(host)` is not a host name or address",
                fix: "set the user and port in separate keys"
            )
        }
        return host
    }
}

extension YAMLValueWithLocation {
    func selector() -> LabelSelector? {
        guard let text = singleLine("the selector") else { return nil }
        guard let selector = LabelSelector(text: text) else {
            return reportProblem(
                "`\(text)` is not a label selector",
                fix: "use the form `pool=gpu` or `zone in (a, b)`"
            )
        }
        return selector
    }
}
