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
                try await site.run("resume --state-dir state")
                let status = try await site.status()
                #expect(status.at("run") == run && status.at("state") == "finished")
                #expect(await site.cordoned() == [])
            }
        }
    }
}
