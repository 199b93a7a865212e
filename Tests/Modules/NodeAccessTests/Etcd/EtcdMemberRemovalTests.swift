import ClusterModel
import Testing

@testable import NodeAccess

/// Tests which etcd member is removed with a dead node, and when the removal is allowed.
struct EtcdMemberRemovalTests {
    private static func node(_ number: Int) -> Node {
        let labels: Labels = ["node-role.kubernetes.io/control-plane": ""]
        return Node(name: "cp-\(number)", labels: labels, allocatable: ResourceAmounts(), address: "10.0.0.\(number)")
    }

    private static func member(_ id: String, _ name: String, at address: String) -> EtcdStatusReport.Member {
        EtcdStatusReport.Member(id: id, name: name, isLearner: false, addresses: [address])
    }

    private static let kubeadm = (1...3).map { member("\($0)", "cp-\($0)", at: "10.0.0.\($0)") }

    /// - Parameters:
    ///   - answering: the IDs of the members that respond.
    ///   - leader: the ID of the leader that they report.
    private static func removal(
        _ members: [EtcdStatusReport.Member],
        answering: [String] = ["1", "2"],
        leader: String = "1"
    ) throws -> EtcdMemberRemoval? {
        let reports = answering.map { id in
            EtcdStatusReport(
                id: id,
                version: "3.6.1",
                leader: leader,
                databaseBytes: 0,
                usedBytes: 0,
                members: members,
                alarms: []
            )
        }
        return try EtcdMemberRemoval(
            of: node(3),
            in: Cluster(nodes: (1...3).map(node)),
            Dictionary(uniqueKeysWithValues: reports.map { ("cp-\($0.id)", $0) })
        )
    }

    @Test(arguments: [
        ("kubeadm's", member("3", "cp-3", at: "10.0.0.3")), ("k3s's", member("3", "cp-3-1f2e3d4c", at: "10.0.0.3")),
        ("one on a network of its own", member("3", "cp-3", at: "192.168.7.3")),
        ("one that never started", member("3", "<not started>", at: "10.0.0.3")),
    ])
    func `the dead node's member is found`(kind: String, member: EtcdStatusReport.Member) throws {
        let removal = try #require(try Self.removal(Self.kubeadm.dropLast() + [member]))
        #expect(removal.member == member)
        #expect(removal.viaNode == "cp-1")
        #expect(removal.remainingVoters == 2)
    }

    @Test func `a node that is not an etcd member needs no removal`() throws {
        #expect(try Self.removal(Self.kubeadm.dropLast()) == nil)
        #expect(try Self.removal(Self.kubeadm.dropLast() + [Self.member("4", "cp-30", at: "10.0.0.30")]) == nil)
    }

    @Test(arguments: [
        ("is still active", kubeadm, ["1", "2", "3"], "1"), ("is still active", kubeadm, ["1", "2"], "3"),
        ("no leader", kubeadm, ["1", "2"], ""),
        ("needs 2 healthy for quorum but has only 1 confirmed healthy", kubeadm, ["1"], "1"),
        ("cannot tell which", kubeadm.dropLast() + [member("3", "cp-2", at: "10.0.0.3")], ["1", "2"], "1"),
        ("cannot tell which", kubeadm.dropLast() + [member("3", "cp-3", at: "10.0.0.1")], ["1", "2"], "1"),
        ("cannot tell which", kubeadm + [member("4", "cp-3-1f2e3d4c", at: "10.0.0.3")], ["1", "2"], "1"),
    ])
    func `removal is refused if the member is alive or ambiguous, or etcd lacks a leader or quorum`(
        clue: String,
        members: [EtcdStatusReport.Member],
        answering: [String],
        leader: String
    ) throws {
        let refusal = #expect(throws: EtcdMemberRemoval.UnsafeRemovalError.self) {
            try Self.removal(members, answering: answering, leader: leader)
        }
        #expect(refusal?.description.contains(clue) == true, "\(String(describing: refusal))")
    }
}
