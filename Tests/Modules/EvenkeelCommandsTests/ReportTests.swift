import ClusterModel
import Rollout
import Simulation
import Storage
import Testing

extension EndToEndTests {
    /// Runs `evenkeel report`, `watch`, `history export` and `history import` as processes.
    struct ReportTests {
        @Test func `only the time that a killed watcher has saved counts as observed`() async throws {
            try await SSHClusterFixture.with { site in
                let watch = "watch --config evenkeel.yaml --state-dir state"
                for _ in 0..<2 { try await site.kill(watch, at: "watching 3 workloads and 5 nodes") }
                let period = try await site.run("report --state-dir state --last 1h --output json").json
                // Each watcher saved only its initial state before it was killed.
                #expect(period.at("observation.secondsUnobserved") == 3600)
                #expect(
                    period.at("nodes").array?.isEmpty == true && period.at("totals.secondsObserved").doubleOrNaN == 0
                )
                try await site.run("report --state-dir state", exits: 1).says("--last 30d")
            }
        }

        @Test(arguments: [("--node", "nosuch", "worker-1"), ("--workload", "shop/wbe", "shop/web")])
        func `a name that is not recorded is refused, and the recorded ones are named`(
            option: String,
            name: String,
            known: String
        ) async throws {
            try await ScratchFolder.with { scratch in
                let begun = SSHClusterFixture.now + .seconds(-60)
                let journal = try await SmallShopSnapshot.record(
                    "r-1",
                    at: begun,
                    healthy: [(0, 3), (30, 3)],
                    in: scratch
                )
                try await journal.record(.resumed, run: "r-1", at: begun)
                try await scratch.run("report --state-dir . \(option) \(name)", exits: 64)
                    .complains("\(option) \(name) matches no recorded ", known)
                try await scratch.run("report --state-dir . \(option) \(known)")
            }
        }

        private static let header = #"{"type":"evenkeel-history","version":3}"# + "\n"

        @Test(arguments: [
            ("", "not a history export header"), ("hello\n", "not a history export header"),
            (header + "{\n", "cannot read line 2"),
            (header, "is truncated after line 1"),
        ])
        func `a history that is refused leaves no folder behind`(text: String, clue: String) async throws {
            try await ScratchFolder.with { scratch in
                try await scratch.run("history import - --state-dir new", exits: 1, input: text).complains(clue)
                #expect(!scratch.has("new"))
            }
        }

        @Test func `an empty journal does not count as a second cluster`() async throws {
            try await ScratchFolder.with { scratch in
                for name in ["customer-a", "customer-b"] {
                    let journal = try SQLiteJournal.open(path: scratch.path("state/evenkeel/\(name)/journal.sqlite"))
                    let run = RunMetadata(
                        id: "run-1",
                        startedAt: SSHClusterFixture.now,
                        startedBy: "ops@a",
                        cluster: name,
                        plan: ""
                    )
                    if name == "customer-b" { try await journal.begin(run) }
                    try journal.close()
                }
                try await scratch.run("history export").prints("customer-b")
            }
        }
    }
}
