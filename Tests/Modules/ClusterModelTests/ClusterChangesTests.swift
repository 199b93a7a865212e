import ClusterModel
import Testing

struct ClusterChangesTests {
    private let node = Node(name: "a", allocatable: ResourceAmounts(cpu: 1000))
    private let pod = Pod(id: PodID(namespace: "shop", name: "web-1"), uid: "1", node: "a")

    @Test func `applying the computed changes turns one snapshot into the other`() throws {
        let earlier = Cluster(nodes: [node, Node(name: "b", allocatable: .zero)], pods: [pod])
        var moved = pod
        moved.node = "c"
        let later = Cluster(
            nodes: [node, Node(name: "c", allocatable: .zero)],
            pods: [moved, Pod(id: PodID(namespace: "shop", name: "web-2"), uid: "2")],
            workloads: [Workload(id: WorkloadID(kind: "Deployment", namespace: "shop", name: "web"), replicas: 2)],
            leaders: ["a"]
        )
        for (before, after) in [(earlier, later), (later, earlier)] {
            var cluster = before
            for change in try #require(after.changes(since: before)) { cluster.apply(change) }
            #expect(cluster == after)
        }
        #expect(later.changes(since: later) == [])
    }

    @Test func `a quota that was raised is a change`() throws {
        var (earlier, later) = (Cluster(nodes: [node]), Cluster(nodes: [node]))
        earlier.quotas = [PodResourceQuota(namespace: "shop", name: "team", limits: ["pods": 4])]
        later.quotas = [PodResourceQuota(namespace: "shop", name: "team", limits: ["pods": 9])]
        #expect(later.changes(since: earlier) == [.quotas(later.quotas)])
    }

    @Test func `a difference that no change can express requires a new snapshot`() {
        var other = Cluster(nodes: [node])
        other.apiHosts = ["a"]
        #expect(other.changes(since: Cluster(nodes: [node])) == nil)
    }
}
