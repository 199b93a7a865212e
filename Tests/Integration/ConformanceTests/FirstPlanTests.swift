import Foundation
import Testing

extension Conformance {
    /// Runs the first commands of a new user who has a kubeconfig and an SSH key.
    @Suite(.resetsLab) struct FirstPlanTests {
        @Test func `init, doctor and plan lead from a kubeconfig to a first plan`() async throws {
            let lab = try LabCluster.required()
            try await TestTempFolder.with { scratch in
                let evenkeel = try EvenkeelExecutable()
                func type(_ words: String...) async throws -> String {
                    let result = try await evenkeel.run(words)
                    return result.output + result.errors
                }
                let settings = scratch.path("evenkeel.yaml")
                let found = try await type(
                    "init",
                    "--file",
                    settings,
                    "--kubeconfig",
                    lab.kubeconfig("admin"),
                    "--user",
                    lab.sshUser,
                    "--port",
                    "\(lab.sshPort)",
                    "--identity",
                    lab.path("id_ed25519"),
                    "--known-hosts",
                    lab.path("known_hosts")
                )
                #expect(
                    found.contains("SSH login succeeded on all nodes.") && found.contains("evenkeel doctor --ssh"),
                    "\(found)"
                )
                let health = try await type("doctor", "--ssh", "--config", settings)
                #expect(health.contains("\(lab.nodes.count) machines checked over SSH"), "\(health)")
                #expect(try await type("plan", "maintenance", "--config", settings).contains("WAVE"))
            }
        }
    }
}
