package import Rollout

/// The last run that was begun or taken over here, and whether it is over.
package struct LastRun: Sendable {
    package var record: RunRecord
    package var events: [RunEvent]
    /// Another machine had it last, and has come to its end.
    package var hasEndedElsewhere = false

    package init(record: RunRecord, events: [RunEvent]) {
        self.record = record
        self.events = events
    }

    /// Nil where the journal has none.
    package static func read(from journal: some TransferableRunJournal) async throws -> LastRun? {
        guard let record = try await journal.lastRun() else { return nil }
        return LastRun(record: record, events: try await journal.fullHistory(of: record.id).map(\.event))
    }

    package var isAborted: Bool { events.contains(.aborted) }
    package var isOver: Bool { isAborted || events.contains(.finished) || hasEndedElsewhere }

    /// The inputs that were used last.
    package var inputs: [String: String] {
        events.reversed().lazy.compactMap { if case .takenUp(let session) = $0 { session.inputs } else { nil } }.first
            ?? [:]
    }
}
