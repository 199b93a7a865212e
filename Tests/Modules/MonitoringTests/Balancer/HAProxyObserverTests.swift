import ClusterModel
import Rollout
import TestSupport
import Testing

@testable import Monitoring

/// The recordings are from HAProxy 2.6. Its backend `web` has these servers: `w1` and `w2` with checks, `w3` without
/// checks, the backup server `w4`, `w5` with the weight 0, and `w6`, which follows the checks of `w1`.
struct HAProxyObserverTests {
    private func table(_ recording: String) throws -> String {
        try Project.text(of: "Tests/Modules/MonitoringTests/Balancer/Recordings/\(recording).csv")
    }

    private func answer(_ node: String, in table: String) throws -> ServiceObservation.Answer? {
        try HAProxyObserver.answers(in: "host \(node) web/\(node)\n\(table)", from: "lb-1").values.first
    }

    @Test(arguments: ["w1", "w3", "w4", "w6"])
    func `a server works if it is UP or has no checks, also as a backup`(node: String) throws {
        #expect(try answer(node, in: table("steady")) == .works)
    }

    @Test(arguments: [
        ("steady", "w2", "HAProxy reports DOWN (L4CON)"), ("falling", "w2", "HAProxy reports UP 2/3 (L4CON)"),
        ("drain", "w1", "HAProxy reports DRAIN (L7OK)"), ("drain", "w3", "HAProxy reports DRAIN"),
        ("maint", "w1", "HAProxy reports MAINT"), ("maint", "w6", "HAProxy reports MAINT (via web/w1)"),
        ("steady", "w5", "the server's weight in HAProxy is 0"),
    ])
    func `a server fails if it gets no users or its last check has failed`(
        recording: String,
        node: String,
        reason: String
    ) throws {
        #expect(try answer(node, in: table(recording)) == .fails(LocalizableMessage(reason)))
    }

    @Test(arguments: [
        ("started", "w2", "UP 1/3 (INI)"), ("just-ready", "w1", "UP 1/3 (L7OK)"), ("just-ready", "w6", "UP 1/3"),
        ("rising", "w2", "DOWN 1/2 (L7OK)"), ("just-ready-with-fall-1", "w1", "UP (L7OK)"),
    ])
    func `a server has no data until it is checked and has risen`(
        recording: String,
        node: String,
        shown: String
    ) throws {
        let reason: LocalizableMessage = "HAProxy is still running its health checks and currently reports \(shown)"
        #expect(try answer(node, in: table(recording)) == .noData(reason))
    }

    @Test func `a check in progress counts with the result of the check before`() throws {
        #expect(try answer("w1", in: table("steady").replacing(",L7OK,", with: ",* L7OK,")) == .works)
    }

    @Test func `a node without a server has no observation`() throws {
        #expect(try answer("db-1", in: table("steady")) == nil)
    }

    @Test func `an answer without a table is an error, and does not remove the servers`() {
        #expect(throws: (any Error).self) { try answer("w1", in: "Permission denied\n") }
    }

    @Test(arguments: [(false, ""), (true, "lb-1:")])
    func `the names have the load balancer only if there are several`(isOneOfSeveral: Bool, prefix: String) throws {
        let output = "host node-1 web/w1\n" + (try table("steady"))
        let server = ServiceObservation(
            .balancerServer,
            name: "\(prefix)web/w1",
            source: "lb-1",
            service: "\(prefix)web",
            node: "node-1"
        )
        let answers = try HAProxyObserver.answers(in: output, from: "lb-1", isOneOfSeveral: isOneOfSeveral)
        #expect(answers == [server: .works])
    }
}
