package import ClusterModel
import GRDB
package import Rollout

/// Handles runs that one computer has started and another computer has continued.
extension SQLiteJournal: TransferableRunJournal {
    package func ownershipID(of run: String) async throws -> String? {
        try await read { db in
            guard try Self.isOwn(run, db) else { return nil }
            return try String.fetchOne(db, sql: "SELECT id FROM terms WHERE key = ?", arguments: [run])
        }
    }

    /// Takes a run over from another computer. First copies the run's events from the cluster into this journal. Then
    /// begins a new `RunOwnership`, which records that this computer now executes the run.
    ///
    /// If this journal already has entries for the run, they are kept under their earlier `RunOwnership`.
    /// - Parameters:
    ///   - term: the ID of the previous computer's `RunOwnership`. Nil if that computer did not store one.
    ///   - instant: the copied events are complete until this time.
    package func takeOver(
        _ run: RunMetadata,
        events: [RecordedEvent],
        from term: String?,
        until instant: Instant
    ) async throws {
        let texts = try events.map { (entry: $0, text: try Self.text($0.event)) }
        try await write { db in
            try RunOwnership.archiveCurrent(run.id, db)
            try Self.insert(run, db)
            var own = try RunOwnership.next(of: run.id, key: run.id, db)
            own.adopted = try Self.insert(texts, key: run.id, db)
            (own.adoptedAt, own.adoptedFrom) = (instant.milliseconds, term)
            try own.insert(db)
        }
    }

    /// Records in this journal that another computer has taken a run over and has ended it. The events come from the
    /// copy of the run's state in the cluster.
    package func recordRemoteEnd(
        _ run: RunMetadata,
        events: [RecordedEvent],
        of term: String,
        until instant: Instant
    ) async throws {
        let texts = try events.map { (entry: $0, text: try Self.text($0.event)) }
        try await write { db in
            let known = try RunOwnership.all(of: run.id, db)
            if known.contains(where: { $0.id == term }) { return }
            var other = RunOwnership(id: term, run: run.id, key: "")
            other.key = RunOwnership.key(for: other)
            try RunOwnership.copyRun(run.id, to: other.key, db)
            other.adopted = try Self.insert(texts, key: other.key, db)
            other.adoptedAt = instant.milliseconds
            try other.insert(db)
        }
    }

    /// True if this journal wrote the run's current entries itself. False if the entries were imported from another
    /// computer's journal.
    static func isOwn(_ run: String, _ db: Database) throws -> Bool {
        let sql = """
            SELECT EXISTS (SELECT 1 FROM terms JOIN records ON terms.id LIKE records.id || '/%' WHERE key = ? AND is_own)
            """
        return try Bool.fetchOne(db, sql: sql, arguments: [run]) ?? false
    }

    /// Inserts the events into the journal under `key`.
    ///
    /// - Returns: the sequence number of the last inserted event.
    private static func insert(
        _ entries: [(entry: RecordedEvent, text: String)],
        key: String,
        _ db: Database
    ) throws -> Int64 {
        var last = RunEventRowWriter()
        for (entry, text) in entries {
            try last.insert(
                text,
                kind: kind(in: text),
                node: entry.event.node,
                at: entry.at.milliseconds,
                sequence: last.sequence + 1,
                of: key,
                db
            )
        }
        return last.sequence
    }

    /// Returns how many runs were deleted from this journal, or from an imported one.
    package func missingRuns() async throws -> Int {
        try await read { db in
            let begun = try Int.fetchOne(db, sql: "SELECT sum(terms) FROM records") ?? 0
            let sql = """
                SELECT count(*) FROM terms JOIN runs ON runs.id = terms.key
                WHERE substr(terms.id, 1, instr(terms.id, '/') - 1) IN (SELECT id FROM records)
                """
            return max(0, begun - (try Int.fetchOne(db, sql: sql) ?? 0))
        }
    }
}
