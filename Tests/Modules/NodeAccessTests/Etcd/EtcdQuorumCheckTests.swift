import ClusterModel
import Testing

@testable import NodeAccess

/// Tests whether a control plane node may be drained, based on the etcd status of the other nodes.
struct EtcdQuorumCheckTests {
    private func answer(
        _ id: String,
        leader: String = "b",
        learner: Bool = false,
        alarms: [EtcdStatusReport.Alarm] = []
    ) -> EtcdQueryResult {
        let members = ["a", "b", "c"].map {
            EtcdStatusReport.Member(id: $0, name: "cp-\($0)", isLearner: learner && $0 == "c")
        }
        return .report(
            EtcdStatusReport(
                id: id,
                version: "3.6.1",
                leader: leader,
                databaseBytes: 1,
                usedBytes: 1,
                members: members,
                alarms: alarms
            )
        )
    }

    @Test func `a node may be drained if the other members follow one leader, or there are no others`() {
        #expect(
            EtcdQuorumCheck.reasonToStayUp(leaving: [:], staying: ["cp-b": answer("b"), "cp-c": answer("c")]) == nil
        )
        #expect(
            EtcdQuorumCheck.reasonToStayUp(leaving: [:], staying: ["cp-b": answer("b"), "cp-c": .failed("x")]) == nil
        )
        #expect(EtcdQuorumCheck.reasonToStayUp(leaving: [:], staying: [:]) == nil)
    }

    @Test
    func
        `if no other member can be queried, the obstacle gives the reasons and the waiver`()
    {
        let silent: [String: EtcdQueryResult] = ["cp-b": .failed("curl is not installed"), "cp-c": .none]
        for own in [answer("a"), .failed("no route")] {
            let obstacle = EtcdQuorumCheck.reasonToStayUp(leaving: ["cp-a": own], staying: silent)
            #expect(obstacle?.description.contains("(cp-b: curl is not installed)") == true)
            #expect(obstacle?.description.contains(#"--waive "control-plane-quorum cp-a until DATE: REASON""#) == true)
        }
    }

    @Test func `only answers of different members make a majority`() {
        #expect(EtcdQuorumCheck.isMajority(["cp-b": answer("b"), "cp-c": answer("c")]))
        #expect(!EtcdQuorumCheck.isMajority(["cp-b": answer("b"), "cp-c": .failed("no route")]))
        #expect(!EtcdQuorumCheck.isMajority(["cp-b": answer("b"), "second-address": answer("b")]))
        #expect(!EtcdQuorumCheck.isMajority([:]))
    }

    @Test func `an external etcd is no obstacle`() {
        #expect(EtcdQuorumCheck.reasonToStayUp(leaving: [:], staying: ["cp-b": .none, "cp-c": .none]) == nil)
        #expect(
            EtcdQuorumCheck.reasonToStayUp(
                leaving: ["cp-a": .none],
                staying: ["cp-b": .none, "cp-c": .failed("no route")]
            ) == nil
        )
    }

    @Test func `a member that is down, has a wrong leader, is a learner or has an alarm blocks a drain`() {
        let healthy = answer("b")
        func obstacle(_ other: EtcdQueryResult) -> String? {
            EtcdQuorumCheck.reasonToStayUp(leaving: [:], staying: ["cp-b": healthy, "cp-c": other])?.description
        }
        #expect(obstacle(.none) == "etcd is not responding on cp-c")
        #expect(obstacle(.down("nothing answers")) == "etcd is not responding on cp-c: nothing answers")
        #expect(obstacle(answer("c", leader: "")) == "etcd on cp-c has no leader")
        #expect(obstacle(answer("c", leader: "c")) == "the etcd members on cp-c and cp-b report different leaders")
        #expect(obstacle(answer("c", learner: true)) == "etcd member cp-c is still a learner")
        let alarm = EtcdStatusReport.Alarm(member: "c", name: "NOSPACE")
        #expect(obstacle(answer("c", alarms: [alarm])) == "etcd on cp-c has raised the NOSPACE alarm")
    }
}
