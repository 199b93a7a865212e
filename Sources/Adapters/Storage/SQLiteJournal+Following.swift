import ClusterModel
import GRDB
package import Rollout

/// How far a reader has read the journal of a run. The run might still be adding entries.
package struct JournalReaderPosition: Hashable, Sendable {
    /// The value of the `run` column in the run's new entries. It can change when another computer takes the run over.
    /// Nil before the first read.
    fileprivate var key: String?
    fileprivate var event: Int64 = 0
    fileprivate var sample: Int64 = 0

    package init() {}
}

/// The entries that a run has recorded since the last read.
package struct JournalTail: Sendable {
    /// True if the entries are the whole run from its beginning. The reader must then discard everything that it has
    /// read before.
    package var isFromStart: Bool
    package var events: [TimestampedRunEvent]
    /// The new health samples. If `isFromStart` is true, this has only the latest sample of each workload and PDB.
    package var samples: [RunHealthSample]
}

extension SQLiteJournal {
    /// Reads the entries after `position`, and moves `position` to the end.
    ///
    /// If another computer has taken the run over in the meantime, reads the run from its beginning.
    package func follow(_ run: String, from position: inout JournalReaderPosition) async throws -> JournalTail {
        let old = position
        let (tail, new) = try await read { [file] db in
            let key = try RunHistoryAcrossComputers(of: run, db).parts.last?.key ?? run
            var new = JournalReaderPosition()
            new.key = key
            new.event =
                try Int64.fetchOne(db, sql: "SELECT max(sequence) FROM events WHERE run = ?", arguments: [key]) ?? 0
            new.sample = try Int64.fetchOne(db, sql: "SELECT max(sequence) FROM samples") ?? 0
            if old.key != key {
                let events = try Self.eventsOfAllOwnerships(of: run, db, file)
                return (JournalTail(isFromStart: true, events: events, samples: try Self.lastSamples(of: run, db)), new)
            }
            let events = new.event > old.event ? try Self.events(under: key, behind: old.event, db, file) : []
            let samples = new.sample > old.sample ? try Self.samples(under: key, after: old.sample, db) : []
            return (JournalTail(isFromStart: false, events: events, samples: samples), new)
        }
        position = new
        return tail
    }

    /// Reads the events after `position`. Verification starts from the checksum at `position`, because each checksum
    /// depends on the previous one.
    private static func events(
        under key: String,
        behind position: Int64,
        _ db: Database,
        _ file: String
    ) throws -> [TimestampedRunEvent] {
        let last = "SELECT seal FROM events WHERE run = ? AND sequence = ?"
        var previous = try Int64.fetchOne(db, sql: last, arguments: [key, position]) ?? 0
        let sql =
            "SELECT sequence, at, event AS body, seal FROM events WHERE run = ? AND sequence > ? ORDER BY sequence"
        return try Row.fetchAll(db, sql: sql, arguments: [key, position]).map { row in
            previous = try verifiedChecksum(of: row, after: previous, key, file)
            return try event(in: row, of: key, file)
        }
    }

    private static func samples(under key: String, after sequence: Int64, _ db: Database) throws -> [RunHealthSample] {
        let sql = "SELECT * FROM samples WHERE run = ? AND sequence > ? ORDER BY sequence"
        return try Row.fetchAll(db, sql: sql, arguments: [key, sequence]).compactMap(HealthSampleRowCodec.sample)
    }

    private static func lastSamples(of run: String, _ db: Database) throws -> [RunHealthSample] {
        let sql = """
            SELECT * FROM samples WHERE sequence IN
              (SELECT max(sequence) FROM samples WHERE run = ? GROUP BY kind, subject) ORDER BY sequence
            """
        return try RunHistoryAcrossComputers(of: run, db).parts.flatMap { part in
            try Row.fetchAll(db, sql: sql, arguments: [part.key]).compactMap(HealthSampleRowCodec.sample)
        }
    }
}
