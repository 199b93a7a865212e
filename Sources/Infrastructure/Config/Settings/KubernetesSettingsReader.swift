import FoundationEssentials

/// Parses the `kubernetes` section of the settings.
enum KubernetesSettingsReader {
    static func kubernetes(_ keys: YAMLMapping) -> KubernetesSettings {
        let via = keys["via"]?.oneOrMore(of: "nodes") { $0.server() } ?? []
        let endpoints = keys["endpoints"]?.oneOrMore(of: "URLs", endpoint) ?? []
        if !via.isEmpty, !endpoints.isEmpty {
            keys["endpoints"]?.reportProblem(
                "cannot be combined with `via`",
                fix: "remove one of the two keys; with `via`, the API server address comes from the node's kubeconfig"
            )
        }
        var settings = KubernetesSettings(
            kubeconfig: keys["kubeconfig"].flatMap { via.isEmpty ? $0.filePath() : pathOnNode($0) },
            context: keys["context"]?.singleLine("the context"),
            endpoints: endpoints,
            via: via
        )
        if let rate = keys["requestsPerSecond"]?.integer(in: 1...10_000) { settings.requestsPerSecond = rate }
        if let burst = keys["burst"]?.integer(in: 1...10_000) { settings.burst = burst }
        settings.nodeConditions = keys["nodeConditions"]?.boolean()
        return settings
    }

    private static func pathOnNode(_ node: YAMLValueWithLocation) -> String? {
        guard let path = node.singleLine("the path") else { return nil }
        guard path.hasPrefix("/") else {
            return node.reportProblem(
                "when `via` is set, `kubeconfig` must be an absolute path on the node, not `\(path)`",
                fix: "start the path with `/`, or remove `kubeconfig` to use the default paths"
            )
        }
        return path
    }

    private static func endpoint(_ node: YAMLValueWithLocation) -> String? {
        guard let text = node.singleLine("the URL") else { return nil }
        guard let url = URL(string: text), ["http", "https"].contains(url.scheme), url.host()?.isEmpty == false else {
            return node.reportProblem(
                "`\(text)` is not an API server URL",
                fix: "use the form `https://10.0.0.1:6443`"
            )
        }
        return text
    }
}

extension YAMLValueWithLocation {
    /// Parses the items of a list. A single value counts as a list with one item.
    func oneOrMore<Item>(of what: String, _ item: (YAMLValueWithLocation) -> Item?) -> [Item]? {
        if scalarText != nil { return item(self).map { [$0] } }
        return items(of: what)?.compactMap(item)
    }
}
