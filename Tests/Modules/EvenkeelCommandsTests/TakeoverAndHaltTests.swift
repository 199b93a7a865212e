import Foundation
import Simulation
import TestSupport
import Testing

extension EndToEndTests {
    /// Tests takeovers, full disks, gates and hooks with the built program.
    struct TakeoverAndHaltTests {
        @Test(.thorough) func `another machine takes over from the cluster, and the first one yields`() async throws {
            try await SSHClusterFixture.planned(isBystanderCordoned: true) { site in
                try await site.kill("run plan.json --verbose --state-dir a", at: "drained")
                await site.releaseLease()
                try await site.run("run plan.json --state-dir c", exits: 1).says("is unfinished and is keeping")
                try await site.kill("resume \(site.fromCluster()) --state-dir b", at: "uncordoned").says(
                    "taking over run-"
                )
                try await site.run("resume --state-dir a", exits: 1).says("was taken over by ops@")
                try await site.finish("resume --state-dir b")
                try await site.finish("run plan.json --state-dir a")
                    .says("was taken over by another host and ended there")
                // The first machine now has the complete history, and can start new runs.
                #expect(try await site.status("--state-dir a").at("state") == "finished")
                try await site.plan()
                try await site.run("run plan.json --state-dir a")
            }
        }

        @Test func `a full disk halts the run with a one-line error, and resume continues once space is free`()
            async throws
        {
            try await SSHClusterFixture.planned(isBystanderCordoned: true) { site in
                // Limit files to 300 blocks of 512 bytes, so that the journal fills up during the run.
                try await site.tool.shell(#"ulimit -f 300; exec "$0" run plan.json --quiet"#).ends(.exited(4))
                    .complains("halted safely: the disk that holds the state directory is full")
                try await site.finish()
            }
        }

        @Test func `an approval gate halts the run with its own exit code, and hooks are notified`() async throws {
            let settings = """
                gates: [{name: approved, at: [campaign], approval: yes-please, timeout: 1s}]
                hooks:
                  - {on: [started, waveStarted, halted, finished, nodeFinished], command: "cat >> told; echo >> told"}
                  - {on: [finished], command: "exit 7", retries: 1}
                """
            try await SSHClusterFixture.planned { site in
                try site.configure(settings)
                try await site.run("run plan.json", exits: 5)
                    .says("approved", "touch \(site.scratch.path("yes-please"))")
                #expect(await site.cordoned().isEmpty)
                try site.scratch.write("", to: "yes-please")
                try await site.finish().says("could not send the `finished` event to a hook")
                let hookOutput = try site.scratch.text("told")
                for event in ["started", "halted", "waveStarted", "nodeFinished", "finished"] {
                    #expect(hookOutput.contains("\"event\" : \"\(event)\""), "\(event): \(hookOutput)")
                }
            }
        }
    }
}
