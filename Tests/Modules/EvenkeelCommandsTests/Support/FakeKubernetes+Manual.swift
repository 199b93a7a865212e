import ClusterModel

@testable import Simulation

extension FakeKubernetes {
    /// Returns the cluster with the version from which the guides upgrade.
    func withVersionOfGuides() -> FakeKubernetes {
        var cluster = self
        for node in objects(.node) { cluster.setKubeletVersion(node: node.key.name, version: "v1.33.4") }
        // An older etcd would be an obstacle on the way to Kubernetes 1.34.
        for (key, _) in objects(.pod) where key.name.hasPrefix("etcd-") {
            cluster.update(.pod, key) { pod in
                var container = pod["spec", "containers"]?.array?.first ?? [:]
                container["image"] = "registry.k8s.io/etcd:3.5.26-0"
                pod["spec", "containers"] = .array([container])
            }
        }
        // The fake API server does not follow an upgrade, so it has the target version from the start.
        cluster.options.serverVersion = Version(major: 1, minor: 34, patch: 3)
        return cluster
    }
}
