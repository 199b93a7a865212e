import ClusterModel
import Testing

struct ServerVersionTests {
    @Test func `the server version changes once the last API server is upgraded`() {
        let (old, new) = (Version(major: 1, minor: 33, patch: 4), Version(major: 1, minor: 34, patch: 3))
        let nodes = ["cp-1", "cp-2"].map {
            Node(
                name: $0,
                labels: ["node-role.kubernetes.io/control-plane": ""],
                allocatable: .zero,
                kubeletVersion: old
            )
        }
        var cluster = Cluster(nodes: nodes, serverVersion: old)
        cluster.apply(.effectiveServerVersion(node: "cp-1", new))
        #expect(cluster.serverVersion == old)
        cluster.apply(.effectiveServerVersion(node: "cp-2", old))
        #expect(cluster.serverVersion == old)
        cluster.apply(.effectiveServerVersion(node: "cp-2", new))
        #expect(cluster.serverVersion == new)
    }
}
