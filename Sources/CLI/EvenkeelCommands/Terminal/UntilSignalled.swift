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
    try await untilFirstEnds(work + [{ for await _ in signals { return } }])
}

/// Runs all `work` at once, and cancels the rest when one part returns or throws.
func untilFirstEnds(_ work: [@Sendable () async throws -> Void]) async throws {
    try await withThrowingTaskGroup(of: Void.self) { group in
        for work in work { group.addTask { try await work() } }
        defer { group.cancelAll() }
        try await group.next()
    }
}
