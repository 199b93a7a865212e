package import ClusterModel

/// A record of runs that other machines may have had before, or after.
package protocol TransferableRunJournal: RunJournal {
    /// Takes a run over: its story so far, as the cluster has kept it, and from here on a part of this record's own.
    ///
    /// - Parameters:
    ///   - term: the part of another record that the story tells of; nil where the machine before did not say.
    ///   - instant: up to when it tells.
    func takeOver(_ run: RunRecord, events: [RecordedEvent], from term: String?, until instant: Instant) async throws

    /// Writes down how another machine has ended a run that this record had.
    func recordRemoteEnd(
        _ run: RunRecord,
        events: [RecordedEvent],
        of term: String,
        until instant: Instant
    ) async throws

    /// The run that was begun or taken over here last, whatever the clock said then; nil where there is none.
    ///
    /// One that was imported is another machine's, however new it is.
    func lastRun() async throws -> RunRecord?
}
