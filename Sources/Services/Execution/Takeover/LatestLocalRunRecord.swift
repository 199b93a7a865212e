package import Rollout

/// The last run that this computer has started or taken over, with the run's events.
package struct LatestLocalRunRecord: Sendable {
    package var record: RunMetadata
    package var events: [RunEvent]
    /// True if another computer took the run over and has ended it.
    package var hasEndedElsewhere = false

    package init(record: RunMetadata, events: [RunEvent]) {
        self.record = record
        self.events = events
    }

    /// Reads the last run from the journal. Nil if the journal has none.
    package static func read(from journal: some JournalResumableOnAnotherComputer) async throws -> LatestLocalRunRecord?
    {
        guard let record = try await journal.lastRun() else { return nil }
        return LatestLocalRunRecord(record: record, events: try await journal.fullHistory(of: record.id).map(\.event))
    }

    package var isAborted: Bool { events.contains(.aborted) }
    package var isOver: Bool { isAborted || events.contains(.finished) || hasEndedElsewhere }

    /// The values of the playbook's inputs from the latest start or resume of the run.
    package var inputs: [String: String] {
        events.reversed().lazy.compactMap { if case .sessionStarted(let session) = $0 { session.inputs } else { nil } }
            .first
            ?? [:]
    }
}
