package import ClusterModel

/// A journal that lets Evenkeel on one computer take over a run that another computer has started.
package protocol TransferableRunJournal: RunJournal {
    /// Takes a run over from another computer. Saves the run's events that were stored in the cluster. Then begins a
    /// new period in which this computer executes the run.
    ///
    /// - Parameters:
    ///   - term: the ID of the period in which the previous computer executed the run; nil if that computer stored no
    ///     ID.
    ///   - instant: the time up to which `events` is complete.
    func takeOver(_ run: RunRecord, events: [RecordedEvent], from term: String?, until instant: Instant) async throws

    /// Records the end of a run that this computer executed first, and that another computer then took over and ended.
    func recordRemoteEnd(
        _ run: RunRecord,
        events: [RecordedEvent],
        of term: String,
        until instant: Instant
    ) async throws

    /// Returns the run that was last started or taken over on this computer, regardless of timestamps. Nil if there is
    /// none.
    ///
    /// A run that was only imported into the journal is never returned, even if it is newer.
    func lastRun() async throws -> RunRecord?
}
