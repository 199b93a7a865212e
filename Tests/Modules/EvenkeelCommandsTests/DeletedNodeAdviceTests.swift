import Simulation
import Testing

extension EndToEndTests {
    /// Tests that no screen keeps asking to uncordon a node that is gone.
    struct DeletedNodeAdviceTests {
        /// Runs `body` after worker-4 has failed, and a user has skipped it.
        private func withSkippedNode(_ body: (SSHClusterFixture) async throws -> Void) async throws {
            try await SSHClusterFixture.with(script: "exit 1") { site in
                try await site.savePlan("maintenance --playbook count.yaml --node worker-4")
                try await site.run("run plan.json", exits: 4)
                try await site.run("skip worker-4")
                try await body(site)
            }
        }

        @Test(arguments: [("resume", 6), ("abort", 0)])
        func `a run gives no command for a skipped node that was deleted`(command: String, code: Int32) async throws {
            try await withSkippedNode { site in
                await site.delete("worker-4")
                try await site.run(command, exits: code).omits("uncordon worker-4")
                try await site.run("status", exits: nil).omits("uncordon worker-4", "stays cordoned")
            }
        }

        @Test func `after the run, the advised command ends the advice for a deleted node`() async throws {
            try await withSkippedNode { site in
                try await site.run("resume", exits: 6).says("uncordon worker-4")
                await site.delete("worker-4")
                let run = try #require(try await site.status().at("run").string)
                try await site.run("uncordon worker-4 --owner \(run)").prints("worker-4 is no longer in the cluster")
                try await site.run("status", exits: nil).omits("uncordon worker-4")
                try await site.run("uncordon worker-44 --owner \(run)", exits: 64).says(
                    "node worker-44 not found in the cluster"
                )
            }
        }
    }
}
