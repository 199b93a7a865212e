import Foundation
import Simulation
import Testing

extension EndToEndTests {
    /// Tests watching, pausing, aborting and resuming a run from a second terminal.
    struct RunControlTests {
        @Test func `a node that has failed is skipped in the halted run, which then finishes`() async throws {
            let script =
                #"if [ "$NODE" = worker-2 ]; then echo no mirror; exit 1; fi; "# + SSHClusterFixture.countingScript
            try await SSHClusterFixture.planned(script: script) { site in
                try await site.run("run plan.json", exits: 4)
                try await site.run("logs worker-2 -f").prints("| no mirror", "FAILED")
                try await site.run("skip worker-2").prints("without worker-2, which stays cordoned")
                try await site.run("status", exits: 4).prints("worker-2 was skipped").omits("FAILED")
                try await site.run("resume", exits: 6).says("worker-2 was skipped and stays cordoned")
                    .prints("finished: 3 of 4 nodes done")
                #expect(await site.cordoned() == ["worker-2"])
            }
        }

        @Test func `a second terminal sees an active run, cannot start it again, and can pause it`() async throws {
            try await SSHClusterFixture.planned(script: SSHClusterFixture.waiting) { site in
                let first = try await site.whileStepWaits(exits: 130) { _ in
                    try await site.run("run plan.json --quiet", exits: 1).says("already in progress")
                    let seen = try await site.status()
                    #expect(seen.at("state") == "running" && seen.at("plan").string?.count == 64)
                    #expect(seen.at("startedBy").string?.hasPrefix("ops@") == true)
                    let busy = seen.at("nodes").items.filter { $0.at("phase") == "servicing" }
                    #expect(busy.contains { $0.at("cordoned") == true })
                    #expect(seen.at("nodes.explanation").strings.map(\.isEmpty) == [false, false, false, false])
                    try await site.run("pause")
                }
                first.says("evenkeel resume")
                let after = try await site.run("status --output json", exits: 4).json
                #expect(after.at("state") == "paused" && after.at("process").isNull)
                #expect(after.at("next") == "evenkeel resume")
                try await site.finish()
                #expect(try await site.status().at("state") == "finished")
            }
        }

        @Test func `a second Ctrl-C stops after the current step, and resume continues from there`() async throws {
            try await SSHClusterFixture.planned(script: SSHClusterFixture.waiting) { site in
                let gate = try StepGate(site.scratch)
                var cues = ["drained", "Ctrl-C again", "current step"]
                let first = try await site.follow("run plan.json", exits: 130) { line in
                    guard let cue = cues.first, line.contains(cue) else { return }
                    cues.removeFirst()
                    guard !cues.isEmpty else { return try gate.open() }
                    kill(pid_t(try #require(try await site.status().at("process").integer)), SIGINT)
                }
                first.says("pausing after the current step on each node")
                #expect(cues.isEmpty && site.maintainedNodes.count == 1)
                try await site.finish()
            }
        }

        // MARK: Abort

        @Test func `a halted run blocks other plans, and aborting it leaves the failed node cordoned`() async throws {
            try await SSHClusterFixture.planned(script: "exit 3") { site in
                try site.scratch.copy("evenkeel.yaml", to: "prod.yaml")
                try await site.run("run plan.json --quiet --config prod.yaml", exits: 4)
                try await site.plan("--max-out 2")
                // The rejected run does not change the command that resumes the previous run.
                let resumeCommand = "evenkeel resume --config prod.yaml"
                try await site.run("run plan.json --pace wave", exits: 1).says("`\(resumeCommand)`")
                #expect(try await site.status().at("next").string == "evenkeel abort --config prod.yaml")

                let aborted = try await site.run("abort", exits: 4)
                let node = try #require(await site.cordoned().first)
                #expect(await site.cordoned() == [node])
                aborted.prints("\(node) stays cordoned", "has no undo")
                try await site.run("abort", exits: 1).says("was aborted")

                let before = try await site.status()
                #expect(before.at("nodes").items.first { $0.at("cordoned") == true }?.at("node").string == node)
                try await site.run("uncordon \(node) --owner \(before.at("run").string ?? "")")
                let after = try await site.status()
                #expect(after.at("state") == "aborted" && after.at("nodes.cordoned").items.allSatisfy { $0 == false })
                try await site.run("history show \(node)").prints("\(node): uncordoned")
            }
        }

        @Test func `abort does not report a node as cordoned after the user uncordoned it manually`() async throws {
            try await SSHClusterFixture.planned(script: "exit 3") { site in
                try await site.run("run plan.json --quiet", exits: 4)
                let node = try #require(await site.cordoned().first)
                await site.cordon(node, false)
                let aborted = try await site.run("abort").says("\(node) is no longer cordoned")
                #expect(!aborted.output.contains("stays cordoned"), aborted.transcript)
            }
        }

        @Test func `abort uncordons nodes whose maintenance has not started`() async throws {
            try await SSHClusterFixture.planned(isBystanderCordoned: true) { site in
                try await site.kill("run plan.json --verbose", at: ": evicting ")
                #expect(try await site.status().at("state") == "crashed")
                try await site.run("abort --output json")
                #expect(await site.cordoned() == [SSHClusterFixture.bystander])
                #expect(site.maintainedNodes.isEmpty)
                #expect(try await site.status().at("state") == "aborted")
            }
        }

        // MARK: The user ends a hanging step with the commands that the screen shows

        /// Runs `body` with twelve nodes. On one node, the step hangs.
        private func withHangingNode(_ body: (SSHClusterFixture) async throws -> Void) async throws {
            let script = #"""
                echo still waiting
                while [ "$NODE" = worker-3 ]; do sleep 1; done
                echo "$NODE" >> "$SERVICED"
                """#
            let more = (5...12).map { FakeAPIObject.node(name: "extra-\($0)", zone: "b", address: "127.0.78.\($0)") }
            try await SSHClusterFixture.with(
                script: script,
                timeout: "10m",
                cluster: SSHClusterFixture.cluster().adding(more),
                machines: 12
            ) {
                site in
                try await site.plan("--max-out 3")
                try await body(site)
            }
        }

        /// Starts the run, and calls `act` once `status` shows the output of the hanging step.
        private func run(on site: SSHClusterFixture, exits code: Int32, act: () async throws -> Void) async throws {
            try await site.intervene(with: "run plan.json", at: "worker-3: drained", exits: code) { _ in
                func output() async throws -> [String] {
                    try await site.status().at("nodes").items.first { $0.at("node") == "worker-3" }?.at("work.output")
                        .strings ?? []
                }
                while try await output() != ["still waiting"] {}
                try await act()
            }
        }

        @Test func `skip ends the hanging step of one node, and the other eleven nodes finish`() async throws {
            try await withHangingNode { site in
                try await run(on: site, exits: 6) { try await site.run("skip worker-3") }
                #expect(site.maintainedNodes.count == 11)
                #expect(await site.cordoned() == ["worker-3"])
                try await site.run("status").prints("DONE", "worker-3 was skipped", "evenkeel uncordon worker-3")
            }
        }

        @Test func `pausing a hanging run prints which step it waits for, and a skip ends that step`() async throws {
            try await withHangingNode { site in
                try await run(on: site, exits: 130) {
                    try await site.run("pause").prints("waiting for worker-3: \u{201C}count\u{201D} running for")
                    try await site.run("skip worker-3")
                }
                #expect(await site.cordoned() == ["worker-3"])
            }
        }
    }
}
