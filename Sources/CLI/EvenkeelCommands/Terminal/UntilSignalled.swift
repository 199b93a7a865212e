import UnixSignals

/// Does work that goes on until a person or the system ends it; the first signal ends it without an error.
///
/// - Parameter begun: called when a signal is heard, so that it can tell people how to end the command.
func untilSignalled(
    _ work: [@Sendable () async throws -> Void],
    onListening: () -> Void = {}
) async throws {
    let signals = await UnixSignalsSequence(trapping: terminationSignals)
    onListening()
    try await withThrowingTaskGroup(of: Void.self) { group in
        for work in work { group.addTask { try await work() } }
        group.addTask { for await _ in signals { return } }
        defer { group.cancelAll() }
        try await group.next()
    }
}
