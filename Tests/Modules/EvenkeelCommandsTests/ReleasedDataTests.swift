import Foundation
import Simulation
import TestSupport
import Testing

extension EndToEndTests {
    /// Opens what the releases have stored, without a cluster.
    struct ReleasedDataTests {
        private static let folder = "Tests/Fixtures/Released"

        private func with(_ release: String, _ body: (ScratchFolder) async throws -> Void) async throws {
            try await ScratchFolder.with { scratch in
                try Project.copy("\(Self.folder)/\(release)", to: scratch.path("old"))
                try await body(scratch)
            }
        }

        @Test(arguments: OldReleaseFixture.releases)
        func `status and report agree on every stored run`(release: String) async throws {
            try await with(release) { scratch in
                let services: [(String, FakeAPIJSONValue)] = [("agent", "finished"), ("maintain", "finished")]
                let runs: [(String, FakeAPIJSONValue)] = [
                    ("finished", "finished"), ("paused", "paused"), ("killed-once-more", "crashed"),
                ]
                for (name, state) in runs + (release == "56e6140" ? [] : services) {
                    let status = try await scratch.run("status --output json --state-dir old/\(name)", exits: nil).json
                    let report = try await scratch.run("report --output json --state-dir old/\(name)").json
                    #expect(status.at("state") == state && report.at("run.state") == state, "\(name)")
                    #expect(status.at("run") == report.at("run.id"))
                }
            }
        }

        @Test(arguments: OldReleaseFixture.releases)
        func `an imported export gives the report of its state directory`(release: String) async throws {
            try await with(release) { scratch in
                try await scratch.run("history import old/history.jsonl --state-dir new")
                let stored = try await scratch.run("report --output json --state-dir old/finished").json
                let imported = try await scratch.run("report --output json --state-dir new").json
                for key in ["run", "nodes", "workloads"] { #expect(imported.at(key) == stored.at(key), "\(key)") }
                #expect(stored.at("nodes") != [])
            }
        }

        @Test(arguments: OldReleaseFixture.releases)
        func `every stored plan is shown`(release: String) async throws {
            try await with(release) { scratch in
                for name in ["plan", "plan-paused", "plan-killed"] {
                    try await scratch.run("plan show old/\(name).json").prints("worker-")
                }
            }
        }

        @Test(arguments: ["82bf5c7f", "c9510a55"])
        func `the desk reads the reports and the month that sites have sent`(release: String) async throws {
            try await with(release) { scratch in
                let desk = "--state-dir old"
                let sites = try await scratch.run("sites old/many/reports --output json \(desk)", exits: nil).json
                #expect(sites.at("site") == ["first", "second", "third"])
                try await scratch.run("sites old/many/reports --month 2027-01 --save pages \(desk)", exits: nil)
                #expect(try scratch.text("pages/first/2027-01.html").contains("2027"))
            }
        }

        @Test func `an option that a run has stored under its old name is printed under the new one`() async throws {
            try await with("1260579e") { scratch in
                try FileManager.default.removeItem(atPath: scratch.path("old/paused/origin.json"))
                try Project.copy("\(Self.folder)/aedf5816/origin.json", to: scratch.path("old/paused/origin.json"))
                try await scratch.run("status --state-dir old/paused", exits: nil).prints("resume --state-dir ")
            }
        }
    }
}
