package import ClusterModel
import GRDB
package import Rollout

/// Handles runs that one computer has started and another computer has continued.
extension SQLiteJournal: JournalResumableOnAnotherComputer {
    package func ownershipID(of run: String) async throws -> String? {
        try await read { db in
            guard try Self.isOwn(run, db) else { return nil }
            return try String.fetchOne(db, sql: "SELECT id FROM terms WHERE key = ?", arguments: [run])
        }
    }

    /// Takes a run over from another computer: copies its events, and records that this computer now executes it.
    /// Existing entries are kept.
    ///
    /// - Parameters:
    ///   - remoteOwnershipID: the ID of the previous computer's `RunPeriodOnOneComputer`, if it stored one.
    ///   - instant: the copied events are complete until this time.
    package func takeOver(
        _ run: RunMetadata,
        events: [TimestampedRunEvent],
        from remoteOwnershipID: String?,
        until instant: Instant
    ) async throws {
        let texts = try events.map { (entry: $0, text: try Self.text($0.event)) }
        try await write { db in
            try RunPeriodOnOneComputer.archiveCurrent(run.id, db)
            try Self.insert(run, db)
            var own = try RunPeriodOnOneComputer.next(of: run.id, key: run.id, db)
            own.lastCopiedSequence = try Self.insert(texts, key: run.id, db)
            (own.copiedUntil, own.previousID) = (instant.milliseconds, remoteOwnershipID)
            try own.insert(db)
        }
    }

    /// Records that another computer has taken a run over and ended it. The events come from the run's state in the
    /// cluster.
    package func recordRemoteEnd(
        _ run: RunMetadata,
        events: [TimestampedRunEvent],
        of remoteOwnershipID: String,
        until instant: Instant
    ) async throws {
        let texts = try events.map { (entry: $0, text: try Self.text($0.event)) }
        try await write { db in
            let known = try RunPeriodOnOneComputer.all(of: run.id, db)
            if known.contains(where: { $0.id == remoteOwnershipID }) { return }
            var other = RunPeriodOnOneComputer(id: remoteOwnershipID, run: run.id, entriesKey: "")
            other.entriesKey = RunPeriodOnOneComputer.entriesKey(for: other)
            try RunPeriodOnOneComputer.copyRun(run.id, to: other.entriesKey, db)
            other.lastCopiedSequence = try Self.insert(texts, key: other.entriesKey, db)
            other.copiedUntil = instant.milliseconds
            try other.insert(db)
        }
    }

    /// True if the run was started with this journal, and its plan was not taken from the cluster or imported.
    package func wasStartedHere(_ run: String) async throws -> Bool {
        try await read { db in
            try Self.isOwn(run, db) && RunPeriodOnOneComputer.all(of: run, db).allSatisfy { $0.copiedUntil == nil }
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
        _ entries: [(entry: TimestampedRunEvent, text: String)],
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
    package func deletedRunCount() async throws -> Int {
        try await read { db in
            let begun = try Int.fetchOne(db, sql: "SELECT sum(terms) FROM records") ?? 0
            // The `+` prevents a search in `runs` for each term, which would read the plans.
            let sql = """
                SELECT count(*) FROM terms WHERE key IN (SELECT +id FROM runs)
                AND substr(terms.id, 1, instr(terms.id, '/') - 1) IN (SELECT id FROM records)
                """
            return max(0, begun - (try Int.fetchOne(db, sql: sql) ?? 0))
        }
    }
}
