import ClusterModel
import Testing

@testable import PlanModel

/// A plan recognizes its cluster by node UIDs, because many clusters have the same node names.
@Suite struct PlanNodeUIDTests {
    private static func cluster(_ uids: [String]) -> Cluster {
        var builder = ClusterBuilder()
        for (number, uid) in zip(1..., uids) {
            builder.addNode("w-\(number)")
            builder.nodes[number - 1].uid = uid
        }
        return builder.cluster
    }

    private static func plan(on cluster: Cluster) -> Plan {
        let waves = zip(1..., cluster.nodes).map { Wave(number: $0, rounds: 1, nodes: [$1.name], moves: []) }
        return Plan(waves).recordingNodeUIDs(of: cluster)
    }

    @Test(
        arguments: [
            (["a", "b"], false), (["a", "other"], false), (["other", "b"], false), (["other", "another"], true),
            (["other"], true), (["other", ""], true), (["", ""], false), ([], false),
        ] as [([String], Bool)]
    )
    func `a plan is for another cluster if no node has the UID that it had`(uids: [String], isForOthers: Bool) {
        let plan = Self.plan(on: Self.cluster(["a", "b"]))
        #expect(plan.isForOtherNodes(than: Self.cluster(uids)) == isForOthers)
    }

    @Test func `a plan without UIDs is for any cluster`() {
        #expect(!Self.plan(on: Self.cluster(["", ""])).isForOtherNodes(than: Self.cluster(["a", "b"])))
    }

    @Test func `a large plan stores the UIDs of 20 evenly spaced nodes`() {
        let plan = Self.plan(on: Self.cluster((1...100).map { "uid-\($0)" }))
        let indices = plan.nodes.indices.filter { plan.nodeUIDs[plan.nodes[$0]] != nil }
        #expect(indices == Array(stride(from: 0, to: 100, by: 5)))
    }

    @Test func `a plan from an anonymized snapshot stores no UIDs`() {
        var cluster = Self.cluster(["a", "b"])
        cluster.anonymizedAt = Instant(milliseconds: 1)
        #expect(Self.plan(on: cluster).nodeUIDs.isEmpty)
    }
}
