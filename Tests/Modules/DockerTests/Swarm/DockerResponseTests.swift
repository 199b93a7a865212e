import Foundation
import Testing

@testable import Docker

struct DockerResponseTests {
    private func answer(_ name: String) throws -> DockerResponse {
        let cases = try RecordedSwarm.json("errors-services").elements
        let found = try #require(cases.first { $0["case"].text.hasPrefix(name) })
        let body = found["body"].text.isEmpty ? try found["body"].data : Data(found["body"].text.utf8)
        return DockerResponse(status: Int(found["http_status"].intValue), body: body)
    }

    @Test func `a version conflict is distinguished from a server error by its message`() throws {
        let stale = try answer("service: stale version")
        #expect(stale.status == 500)
        #expect(stale.isConflict && stale.managerProblem == nil)
    }

    @Test func `a response from a worker means that the next manager is tried`() throws {
        #expect(try answer("asked a worker").managerProblem == .notManager)
    }

    @Test(arguments: ["service: constraint that cannot be parsed", "service: other mode", "service: unknown id"])
    func `an invalid request is neither a manager problem nor a conflict`(_ name: String) throws {
        let answer = try answer(name)
        #expect(answer.managerProblem == nil && !answer.isConflict && !answer.isSuccess)
        #expect(!answer.message.contains("rpc error"))
    }

    @Test(arguments: [
        "rpc error: code = Unknown desc = The swarm does not have a leader. It's possible that too few managers are online.",
        "rpc error: code = Unknown desc = context canceled",
        "rpc error: code = DeadlineExceeded desc = context deadline exceeded",
    ])
    func `errors during an election mean that there is no leader`(_ message: String) throws {
        let body = try JSONValue.object(["message": .string(message)]).data
        #expect(DockerResponse(status: 500, body: body).managerProblem == .noLeader)
    }
}
