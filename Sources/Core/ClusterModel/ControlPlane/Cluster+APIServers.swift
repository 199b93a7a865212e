/// API servers and the kubelets beside them. Packages may have raised only the kubelet, or an upgrade only the API server.
extension Cluster {
    /// What the API says of itself, or else the oldest version on a node that serves it; nil for a managed control plane that
    /// says nothing.
    package var knownServerVersion: Version? {
        if let serverVersion { return serverVersion }
        let servers = controlPlane.servers
        return nodes.filter { servers[$0.name] != nil }.compactMap(apiVersion).min()
    }

    /// What the API says of itself, or else the newest version of any kubelet, which is never newer than the API.
    package var currentVersion: Version? { serverVersion ?? nodes.compactMap(\.kubeletVersion).max() }

    /// The version of the API server on a control-plane node: as its own pod tells, or else that of the kubelet beside it.
    package func apiVersion(on node: Node) -> Version? { apiVersionFromPod(on: node) ?? node.kubeletVersion }

    /// Whether nothing is left to do to bring the node to `target`; a later patch will do.
    package func reaches(_ target: Version, on node: Node) -> Bool {
        node.kubeletVersion?.reaches(target) == true && !hasOlderServer(on: node, than: target)
    }

    /// Whether the node has what `target` asks for: its kubelet, and the API server beside it where one tells its version.
    package func satisfies(_ target: Version, on node: Node) -> Bool {
        node.kubeletVersion?.satisfies(target) == true && !hasOlderServer(on: node, than: target)
    }

    /// Whether the node's API server, as its own pod tells, is still to be raised to `version`.
    package func hasOlderServer(on node: Node, than version: Version) -> Bool {
        apiVersionFromPod(on: node)?.isBehind(version) ?? false
    }

    /// `/version` is read only with a full list, and a watch can outlive the restart of every API server. So the stated
    /// version is replaced once the pods of all API servers show a newer one.
    mutating func setEffectiveServerVersion(_ version: Version, on name: String) {
        effectiveServerVersions[name] = version
        let servers = controlPlane.servers.keys
        let versions = servers.compactMap { node($0).flatMap(apiVersionFromPod) }
        guard versions.count == servers.count, let oldest = versions.min(), let stated = serverVersion, stated < oldest
        else { return }
        serverVersion = oldest
    }

    /// One without a patch is what a newer server behaves as (`--emulated-version`). And no kubelet works with a much older API
    /// server: such a tag is a number that people gave the image themselves.
    private func apiVersionFromPod(on node: Node) -> Version? {
        guard let server = effectiveServerVersions[node.name], server.patch != nil, let kubelet = node.kubeletVersion,
            let ahead = kubelet.minorsAhead(of: server), ahead <= 3
        else { return nil }
        return server
    }
}
