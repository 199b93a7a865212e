package import ClusterModel

/// A journal that lets Evenkeel on one computer take over a run that another computer has started.
package protocol TransferableRunJournal: RunJournal {
    /// Saves the `events` of another computer's run, and records that this computer continues the run.
    ///
    /// - Parameters:
    ///   - term: the ID of the other computer's turn at executing the run, if known.
    ///   - instant: the time until which `events` is complete.
    func takeOver(_ run: RunMetadata, events: [RecordedEvent], from term: String?, until instant: Instant) async throws

    /// Records that another computer has taken over a run from this one, and has ended it.
    func recordRemoteEnd(
        _ run: RunMetadata,
        events: [RecordedEvent],
        of term: String,
        until instant: Instant
    ) async throws

    /// The run that this computer started or took over last, regardless of the runs' timestamps. Ignores runs that were
    /// only imported.
    func lastRun() async throws -> RunMetadata?
}
