import Foundation
import Testing

@testable import Monitoring

struct LocalCommandTests {
    /// The reader of a pipe sees a hangup only after all processes that can write to it have ended.
    @Test func `a cancelled command ends together with all its child processes`() async throws {
        let pipe = NSTemporaryDirectory() + "evenkeel-pipe-\(UUID().uuidString)"
        try #require(mkfifo(pipe, 0o600) == 0)
        defer { unlink(pipe) }
        let reader = open(pipe, O_RDONLY | O_NONBLOCK)
        try #require(reader >= 0)
        defer { close(reader) }
        let running = Task {
            try await ShellCommandRunner.failure(of: "exec 9>'\(pipe)'; echo up >&9; sleep 600 & wait", variables: [:])
        }
        var state = pollfd(fd: reader, events: Int16(POLLIN), revents: 0)
        while poll(&state, 1, 0) == 0 { await Task.yield() }
        running.cancel()
        _ = await running.result
        // The written data stays readable, so wait only for the hangup.
        state.events = 0
        #expect(poll(&state, 1, 10_000) == 1, "a child still runs")
    }
}
