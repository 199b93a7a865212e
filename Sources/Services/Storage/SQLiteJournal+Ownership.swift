package import ClusterModel
import GRDB
package import Rollout

/// Runs that several machines had.
extension SQLiteJournal: TransferableRunJournal {
    package func ownershipID(of run: String) async throws -> String? {
        try await read { db in
            guard try Self.isOwn(run, db) else { return nil }
            return try String.fetchOne(db, sql: "SELECT id FROM terms WHERE key = ?", arguments: [run])
        }
    }

    /// Takes a run over: its story so far, as the cluster has kept it, and from here on a term of this record.
    ///
    /// What this record may hold of the run already stays as it is, as an earlier term.
    /// - Parameters:
    ///   - term: that the story tells of; nil where the machine before did not say.
    ///   - instant: up to when it tells.
    package func takeOver(
        _ run: RunRecord,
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

    /// Writes down how another machine has ended a run that this record had: its story, as the cluster has kept it.
    package func recordRemoteEnd(
        _ run: RunRecord,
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

    /// Whether the run's present term is this record's.
    static func isOwn(_ run: String, _ db: Database) throws -> Bool {
        let sql = """
            SELECT EXISTS (SELECT 1 FROM terms JOIN records ON terms.id LIKE records.id || '/%' WHERE key = ? AND is_own)
            """
        return try Bool.fetchOne(db, sql: sql, arguments: [run]) ?? false
    }

    /// - Returns: the last one's sequence.
    private static func insert(
        _ entries: [(entry: RecordedEvent, text: String)],
        key: String,
        _ db: Database
    ) throws -> Int64 {
        var last = EventRowWriter()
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

    /// How many runs of this record, or of one that was imported, are missing: somebody has removed them.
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
