import ArgumentParser
import Testing

@testable import EvenkeelCommands
@testable import Operations

/// Tests the follow-up commands that are suggested to the user.
struct SuggestedCommandsTests {
    @Test func `suggested commands repeat the options that the run was started with`() throws {
        var origin = SavedRunOptions(
            try AbortCommand.parse(["--config", "site.yaml", "--state-dir", "runs"]),
            try RunExecutionOptions.parse(["--window", "daily 01:00-05:00 UTC"])
        )
        origin.folder = "/srv/upgrade of may"
        let here = SuggestedCommands(origin: origin, folder: origin.folder)
        #expect(here.resume == "evenkeel resume --config site.yaml --state-dir runs --window 'daily 01:00-05:00 UTC'")
        let elsewhere = SuggestedCommands(origin: origin, folder: "/root")
        #expect(elsewhere.abort == "cd '/srv/upgrade of may' && evenkeel abort --config site.yaml --state-dir runs")
    }

    @Test func `suggested commands for a Swarm run repeat its managers`() throws {
        let origin = SavedRunOptions(
            try AbortCommand.parse(["--swarm-via", "m1,m2"]),
            try RunExecutionOptions.parse([])
        )
        let commands = SuggestedCommands(origin: origin, folder: origin.folder)
        #expect(commands.resume == "evenkeel resume --swarm-via m1,m2")
        #expect(commands.abort == "evenkeel abort --swarm-via m1,m2")
    }
}
