import Foundation
import TestSupport
import Testing

extension RunFeatureTests {
    /// Tests `evenkeel skip` for a step that runs once, with the real program.
    struct SkipTaskTests {
        private func plan(_ site: SSHClusterFixture, runningFirst script: String) async throws {
            let once = "once:\n  - {name: network, when: beforeFirstNode, on: operator, run: '\(script)'}"
            try site.scratch.replace("steps:\n", with: "\(once)\nsteps:\n", in: "count.yaml")
            try await site.plan()
        }

        @Test func `a halted run resumes without a step that always fails`() async throws {
            try await SSHClusterFixture.with { site in
                try await plan(site, runningFirst: "echo tried >> tries; echo no chart; false")
                try await site.run("run plan.json", exits: nil).says(
                    "To continue without the failed step, run `evenkeel skip network"
                )
                try await site.run("status", exits: nil).prints("network needs attention").prints("| no chart")
                try await site.run("skip network").prints("to continue without \u{201C}network\u{201D}")
                try await site.run("resume", exits: 6).prints("skipped: network")
                #expect(site.scratch.lines("tries") == ["tried"])
                await site.expectDoneOnce()
                try await site.run("history show network").prints("FAILED").prints("now: network: skipped")
                try await site.run("skip network", exits: nil).says("is already done or skipped")
            }
        }

        @Test func `a skip ends a step that hangs`() async throws {
            try await SSHClusterFixture.with { site in
                try await plan(site, runningFirst: "mkfifo never; echo started; cat never")
                try await site.intervene(with: "run plan.json", at: "network | started", exits: 6) { _ in
                    try await site.run("skip network").prints("the run continues without \u{201C}network\u{201D}")
                }
                await site.expectDoneOnce()
            }
        }
    }
}
