import Foundation
import Subprocess
import TestSupport
import Testing

enum SoakTestSettings {
    static let runs = Int(ProcessInfo.processInfo.environment["EVENKEEL_SOAK"] ?? "") ?? 0
}

extension EndToEndTests {
    /// Kills the real process with SIGKILL at many points, and then runs the same plan again.
    struct KillTests {
        /// Each case kills the process right after the `count`-th progress line that contains `text`.
        static let moments: [(text: String, count: Int)] = [
            (": evicting ", 3), ("count: done", 1), (": uncordoned", 1), ("checked against the live cluster", 1),
            (": cordoned", 1), (" is gone", 2), ("drained", 1), (": verified", 1), ("all workloads are healthy", 1),
            ("drained", 4),
            (": uncordoned", 4),
        ]

        @Test(arguments: moments.prefix(TestThoroughness.cases(2, of: moments.count)))
        func `a killed run resumes and does nothing twice`(text: String, count: Int) async throws {
            try await SSHClusterFixture.planned(isBystanderCordoned: true) { site in
                try await site.kill("run plan.json --verbose", at: text, count: count)
                try await site.finish("run plan.json")
            }
        }

        @Test(.thorough) func `a run that is killed repeatedly still finishes`() async throws {
            let texts = [
                ": cordoned", ": evicting ", "drained", ": done", ": uncordoned", "the live cluster",
                ": evicting ",
            ]
            try await SSHClusterFixture.planned(isBystanderCordoned: true) { site in
                for text in texts { try await site.kill("run plan.json --verbose", at: text) }
                try await site.finish("run plan.json")
            }
        }

        @Test func `commands that continue a run wait for the API, and others fail at once`() async throws {
            try await SSHClusterFixture.planned(script: SSHClusterFixture.waiting) { site in
                let gate = try StepGate(site.scratch)
                try await site.kill("run plan.json", at: "drained")
                try site.scratch.copy("kubeconfig", to: "working")
                try site.scratch.replace(/127\.0\.0\.1:\d+/, with: "127.0.0.1:1", in: "kubeconfig")
                for line in ["resume", "abort", "run plan.json"] {
                    let waiting = try await site.tool.run(line.unwrapped, with: .terminate) {
                        $0.contains("waiting for the API")
                    }
                    waiting.ends(.signaled(15)).says("step \u{201C}count\u{201D} on worker-").says("connection refused")
                }
                let fresh = try await site.tool.run(["run", "plan.json", "--state-dir", "empty"])
                fresh.ends(.exited(1)).says("connection refused")
                #expect(!fresh.errors.contains("waiting for the API"))
                try site.scratch.remove("kubeconfig")
                try site.scratch.move("working", to: "kubeconfig")
                try gate.open()
                try await site.finish("resume")
            }
        }

        @Test func `a step that outlives its killed run is not started a second time`() async throws {
            try await SSHClusterFixture.planned(script: SSHClusterFixture.waiting) { site in
                let gate = try StepGate(site.scratch)
                let killed = try await site.tool.run(["run", "plan.json"]) { line in
                    guard line.contains("drained") else { return false }
                    while site.scratch.lines("begun").isEmpty { try await Task.sleep(for: .milliseconds(10)) }
                    return true
                }
                killed.ends(.signaled(9))
                try await site.intervene(with: "run plan.json", at: "resuming run-") { _ in
                    #expect(site.scratch.lines("begun").count == 1)
                    try gate.open()
                }
                #expect(site.scratch.lines("begun").sorted() == SSHClusterFixture.workers)
                await site.expectDoneOnce()
            }
        }
    }

    /// Long tests that are run manually. `EVENKEEL_SOAK=N` does N runs, each killed after random lines until it
    /// finishes.
    @Suite(.enabled(if: SoakTestSettings.runs > 0, "in the slow test soak/killed-runs")) struct SoakTests {
        @Test(arguments: 0..<max(1, SoakTestSettings.runs))
        func `a run that is killed at random moments does everything once`(seed: Int) async throws {
            var random = SplitMix(seed: UInt64(seed))
            try await SSHClusterFixture.planned(
                cluster: SSHClusterFixture.cluster(seed: UInt64(seed)),
                isBystanderCordoned: true
            ) { site in
                for kills in 1... {
                    // The process is not killed if it finishes before this line. Each restart has fewer lines left.
                    var left = Int(random.next() % 50) + 1
                    let result = try await site.tool.run(["run", "plan.json", "--verbose"]) { _ in
                        left -= 1
                        return left == 0
                    }
                    if result.status == .exited(0) { break }
                    try #require(result.status == .signaled(9), "seed \(seed), kill \(kills): \(result.errors)")
                    try #require(kills < 200, "seed \(seed) comes to no end")
                }
                await site.expectDoneOnce()
            }
        }
    }
}
