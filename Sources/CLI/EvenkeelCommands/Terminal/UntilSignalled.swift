import UnixSignals

/// Runs the tasks until one ends or a termination signal arrives. A signal is not an error.
///
/// - Parameter onListening: called once the signal handlers are installed.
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
