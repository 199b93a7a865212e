import Foundation
import Subprocess
import TestSupport
import Testing

extension EndToEndTests {
    /// Tests the ECS requests against a moto server, which uses the API models of the real AWS service.
    @Suite(.enabled(if: ProcessInfo.processInfo.environment["EVENKEEL_PROGRAMS"] != nil, "in the slow test programs"))
    struct ECSMotoServerTests {
        @Test func `instances are listed, drained and uncordoned`() async throws {
            let parts = Project.file("Tests/Lab/parts")
            _ = try await Subprocess.run(
                .name("python3"),
                arguments: [parts.appending(path: "ecs-server.py").path],
                input: .none,
                output: .string(limit: 1 << 16),
                error: .sequence
            ) { server in
                for try await address in server.standardError.strings() {
                    try await serve(at: address.trimmingCharacters(in: .newlines))
                    break
                }
                try server.send(signal: .kill)
            }
        }

        private func serve(at address: String) async throws {
            try await ScratchFolder.with { scratch in
                try scratch.configure("ecs: {cluster: shop, region: eu-west-1, endpoint: \"\(address)\"}")
                func call(_ words: String) async throws -> String {
                    let result = try await scratch.shell(
                        "AWS_ACCESS_KEY_ID=key AWS_SECRET_ACCESS_KEY=secret \"$0\" \(words)"
                    )
                    return result.output + result.errors
                }
                let plan = try await call("plan maintenance")
                #expect(plan.contains("All 3 nodes can be maintained"), "\(plan)")
                let node = try #require(
                    plan.split { $0 == " " || $0 == "," || $0 == "\n" }.first { $0.hasPrefix("i-") }
                )
                #expect(try await call("drain \(node)").contains("\(node) is drained"))
                #expect(try await call("uncordon \(node)").contains("\(node) uncordoned"))
                #expect(try await call("lock show").contains("no run is active"))
            }
        }
    }
}
