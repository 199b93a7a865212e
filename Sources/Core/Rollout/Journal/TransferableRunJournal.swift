package import ClusterModel

/// A journal that lets Evenkeel on one computer take over a run that another computer has started.
package protocol TransferableRunJournal: RunJournal {
    /// Lets this computer continue a run that Evenkeel on another computer has executed so far. The other computer has
    /// stored the run's `events` in the cluster. This method saves them to this journal. Then it records that this
    /// computer executes the run from now on.
    ///
    /// - Parameters:
    ///   - term: the ID of the other computer's turn at executing the run. Nil if that computer stored no ID.
    ///   - instant: `events` contains everything that happened until this time.
    func takeOver(_ run: RunMetadata, events: [RecordedEvent], from term: String?, until instant: Instant) async throws

    /// Records that a run has ended on another computer. This computer executed the run earlier, and then Evenkeel on
    /// the other computer took it over.
    func recordRemoteEnd(
        _ run: RunMetadata,
        events: [RecordedEvent],
        of term: String,
        until instant: Instant
    ) async throws

    /// Returns the run that was most recently started on this computer, or taken over from another computer. The runs'
    /// timestamps do not decide the order. Nil if there is no such run.
    ///
    /// Runs that were only imported into the journal are ignored, even if they are newer.
    func lastRun() async throws -> RunMetadata?
}
