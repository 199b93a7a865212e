package import ClusterModel

/// A journal that lets Evenkeel on one computer take over a run that another computer has started.
package protocol JournalResumableOnAnotherComputer: RunJournal {
    /// Records that this computer takes over a run from another computer, and saves the run's `events`.
    ///
    /// - Parameters:
    ///   - term: the other computer's ownership ID for this run, if known.
    ///   - instant: `events` is complete up to this time.
    func takeOver(
        _ run: RunMetadata,
        events: [TimestampedRunEvent],
        from term: String?,
        until instant: Instant
    ) async throws

    /// Records that a run has ended on another computer, after a takeover.
    func recordRemoteEnd(
        _ run: RunMetadata,
        events: [TimestampedRunEvent],
        of term: String,
        until instant: Instant
    ) async throws

    /// The run that this computer started or took over last, regardless of the runs' timestamps. Ignores runs that were
    /// only imported.
    func lastRun() async throws -> RunMetadata?
}
