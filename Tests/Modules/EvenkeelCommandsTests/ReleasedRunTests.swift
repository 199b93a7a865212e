import Foundation
import Simulation
import TestSupport
import Testing

extension EndToEndTests {
    /// Resumes the runs that the releases have left unfinished.
    struct ReleasedRunTests {
        @Test(arguments: OldReleaseFixture.releases, ["paused", "killed-once-more"])
        func `an unfinished run of a release is resumed to its end`(release: String, state: String) async throws {
            try await OldReleaseFixture.with(state: state, of: release) { site in
                try site.writeSettings("policy: {checkConnections: false}")
                let run = try await site.status().at("run")
                // These runs were killed on a node that is not cordoned in the test's cluster, so that node is skipped.
                let skipsNode = state == "killed-once-more" && release != "56e6140"
                try await site.run("resume --state-dir state", exits: skipsNode ? 6 : 0)
                let status = try await site.status()
                #expect(status.at("run") == run && status.at("state") == "finished")
                #expect(await site.cordoned() == [])
            }
        }

        @Test(arguments: OldReleaseFixture.releases)
        func `a killed run of a release is taken over from the cluster's copy`(release: String) async throws {
            try await OldReleaseFixture.with(state: "killed-once-more", of: release) { site in
                try site.writeSettings("policy: {checkConnections: false}")
                let killed = try await site.status()
                try FileManager.default.removeItem(atPath: site.scratch.path("state"))
                let stored = try FakeAPIJSONValue(parsing: site.scratch.text("campaign-configmap.json"))
                await site.send(
                    "POST",
                    "/api/v1/namespaces/kube-system/configmaps",
                    ["metadata": ["name": "evenkeel-campaign"], "binaryData": stored.at("binaryData")]
                )
                let seen = try await site.status()
                for key in ["run", "state", "nodesDone", "nodesTotal"] { #expect(seen.at(key) == killed.at(key)) }

                let takeover = try await site.fromCluster("plan-killed.json")
                try await site.run("resume \(takeover) --state-dir state", exits: release == "56e6140" ? 0 : 6)
                let status = try await site.status()
                #expect(status.at("run") == killed.at("run") && status.at("state") == "finished")
                #expect(await site.cordoned() == [])
            }
        }
    }
}
