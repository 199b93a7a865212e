/// The versions of API servers and kubelets. They can differ on one node, because each can be upgraded alone.
extension Cluster {
    /// The version that the API server reports, or else the oldest version on a control-plane node. Nil if both are
    /// unknown.
    package var knownServerVersion: Version? {
        if let serverVersion { return serverVersion }
        let servers = controlPlane.servers
        return nodes.filter { servers[$0.name] != nil }.compactMap(apiVersion).min()
    }

    /// The version that the API server reports, or else the newest kubelet version. A kubelet is never newer than the
    /// API server.
    package var currentVersion: Version? { serverVersion ?? nodes.compactMap(\.kubeletVersion).max() }

    /// The API server version on a control-plane node, read from its pod. Falls back to the kubelet version.
    package func apiVersion(on node: Node) -> Version? { apiVersionFromPod(on: node) ?? node.kubeletVersion }

    /// Whether the node already runs `target` or a later patch release of it, and so needs no upgrade.
    package func reaches(_ target: Version, on node: Node) -> Bool {
        node.kubeletVersion?.reaches(target) == true && !hasOlderServer(on: node, than: target)
    }

    /// True if the node's kubelet matches `target`, and its API server (if any) is not known to be older.
    package func satisfies(_ target: Version, on node: Node) -> Bool {
        node.kubeletVersion?.satisfies(target) == true && !hasOlderServer(on: node, than: target)
    }

    /// Whether the node's API server pod shows a version older than `version`.
    package func hasOlderServer(on node: Node, than version: Version) -> Bool {
        apiVersionFromPod(on: node)?.isBehind(version) ?? false
    }

    /// Records the API server version of one node. Raises `serverVersion` once all API servers are newer.
    ///
    /// Otherwise `serverVersion` would be outdated during an upgrade. Evenkeel rereads `/version` only after it loses a
    /// watch.
    mutating func setEffectiveServerVersion(_ version: Version, on name: String) {
        effectiveServerVersions[name] = version
        let servers = controlPlane.servers.keys
        let versions = servers.compactMap { node($0).flatMap(apiVersionFromPod) }
        guard versions.count == servers.count, let oldest = versions.min(), let stated = serverVersion, stated < oldest
        else { return }
        serverVersion = oldest
    }

    /// The API server's version, read from its pod. Nil for a doubtful version:
    /// - A version without a patch number comes from `--emulated-version`.
    /// - A version more than three minor versions behind the kubelet is probably a custom image tag.
    private func apiVersionFromPod(on node: Node) -> Version? {
        guard let server = effectiveServerVersions[node.name], server.patch != nil, let kubelet = node.kubeletVersion,
            let ahead = kubelet.minorsAhead(of: server), ahead <= 3
        else { return nil }
        return server
    }
}
