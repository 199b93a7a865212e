import ClusterModel
import Testing

struct WellKnownKeysTests {
    @Test(arguments: [
        ("topology.kubernetes.io/zone", true), ("node-role.kubernetes.io/control-plane", true),
        ("shop.example/tier", false), ("node-restriction.kubernetes.io/shop", false),
        ("shop.example.node-restriction.kubernetes.io/fips", false), ("node.cluster.x-k8s.io/shop", false),
        ("shop.tree.hnc.x-k8s.io/depth", false), ("cluster.x-k8s.io/paused", true),
        ("topology.gke.io/zone", true), ("karpenter.sh/nodepool", true), ("gke.io.example/zone", false),
    ])
    func `a user-defined key is not well known, whatever its domain`(key: String, isKnown: Bool) {
        #expect(WellKnownMetadataKeys.contains(key) == isKnown)
    }
}
