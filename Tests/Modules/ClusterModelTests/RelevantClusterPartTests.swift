import ClusterModel
import Testing

struct RelevantClusterPartTests {
    private static func pod(_ name: String, of app: String, on node: String, cpu: Int64 = 100) -> Pod {
        Pod(
            id: PodID(namespace: "shop", name: name),
            node: node,
            requests: ResourceAmounts(cpu: cpu, pods: 1),
            owner: OwnerReference(kind: "ReplicaSet", name: app),
            workload: WorkloadID(kind: "Deployment", namespace: "shop", name: app)
        )
    }

    private static let nodes = ["a", "b", "c"].map { Node(name: $0, allocatable: ResourceAmounts(cpu: 1000, pods: 10)) }

    @Test func `unrelated pods on other nodes are dropped and only reduce the capacity`() {
        let pods = [
            Self.pod("web-1", of: "web", on: "a"), Self.pod("web-2", of: "web", on: "b"),
            Self.pod("cart-1", of: "cart", on: "b", cpu: 300), Self.pod("cart-2", of: "cart", on: "c", cpu: 300),
        ]
        let near = Cluster(nodes: Self.nodes, pods: pods).relevantPart(forDraining: ["a"])
        #expect(near.pods.map(\.id.name) == ["web-1", "web-2"])
        #expect(near.nodes.map(\.allocatable.cpu) == [1000, 700, 700])
        #expect(near.nodes.map(\.allocatable.pods) == [10, 9, 9])
    }

    @Test func `pods that restrict the placement of evicted pods are kept`() {
        var (here, rival, unrelated) = (
            Self.pod("web-1", of: "web", on: "a"), Self.pod("cart-1", of: "cart", on: "b"),
            Self.pod("mail-1", of: "mail", on: "c")
        )
        here.hostPorts = [HostPort(port: 80)]
        rival.hostPorts = [HostPort(port: 80)]
        unrelated.claims = ["mail"]
        let near = Cluster(nodes: Self.nodes, pods: [here, rival, unrelated]).relevantPart(forDraining: ["a"])
        #expect(near.pods.map(\.id.name) == ["cart-1", "web-1"])
    }

    @Test func `pods of the same service group are kept together`() {
        let pods = ["x", "y", "z"].map { Self.pod("\($0)-1", of: $0, on: $0 == "x" ? "a" : "b") }
        var cluster = Cluster(nodes: Self.nodes, pods: pods)
        let partners = pods.prefix(2).compactMap(\.workload)
        for workload in partners { cluster.serviceGroups[workload] = partners }
        #expect(cluster.relevantPart(forDraining: ["a"]).pods.map(\.id.name) == ["x-1", "y-1"])
    }

    @Test func `a finished pod uses no capacity`() {
        var finished = Self.pod("job-1", of: "job", on: "c")
        finished.phase = .succeeded
        let near = Cluster(nodes: Self.nodes, pods: [finished]).relevantPart(forDraining: ["a"])
        #expect(near.pods.isEmpty)
        #expect(near.nodes.map(\.allocatable.cpu) == [1000, 1000, 1000])
    }
}
