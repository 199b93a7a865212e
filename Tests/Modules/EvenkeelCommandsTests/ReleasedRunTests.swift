import Simulation
import Testing

extension UnattendedTests {
    /// Resumes the runs that the releases have left unfinished.
    struct ReleasedRunTests {
        @Test(arguments: ["56e6140", "aedf5816", "1260579e", "2516fdf3", "82bf5c7f"], ["paused", "killed-once-more"])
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
    }
}
