import GRDB

/// The period in which one computer executed a run, until another computer took it over.
///
/// A run's history is the sequence of these periods. Other computers never change a period's journal entries.
struct RunPeriodOnOneComputer: Hashable {
    /// The ID of the computer's journal and a counter, such as `9f3a…/7`.
    var id: String
    var run: String
    /// The key of this computer's journal entries, in the `run` column. It equals the run's ID until another computer
    /// takes over.
    var entriesKey: String
    /// The sequence number of the last event that was copied from the cluster at the takeover. 0 for the computer that
    /// started the run.
    var lastCopiedSequence: Int64 = 0
    /// A takeover copies the run's events from another computer. The copy is complete up to this time, in milliseconds.
    var copiedUntil: Int64?
    /// The ID of the previous `RunPeriodOnOneComputer`, if this computer took the run over from another computer.
    var previousID: String?
}

extension RunPeriodOnOneComputer {
    static func all(of run: String, _ db: Database) throws -> [RunPeriodOnOneComputer] {
        try Row.fetchAll(db, sql: "SELECT * FROM terms WHERE run = ? ORDER BY id", arguments: [run]).map(
            RunPeriodOnOneComputer.init
        )
    }

    init(_ row: Row) {
        self.init(
            id: row["id"],
            run: row["run"],
            entriesKey: row["key"],
            lastCopiedSequence: row["adopted"],
            copiedUntil: row["adopted_at"],
            previousID: row["adopted_from"]
        )
    }

    func insert(_ db: Database) throws {
        try db.execute(
            sql: "INSERT INTO terms (id, run, key, adopted, adopted_at, adopted_from) VALUES (?, ?, ?, ?, ?, ?)",
            arguments: [id, run, entriesKey, lastCopiedSequence, copiedUntil, previousID]
        )
    }

    /// Creates the record that this computer now executes the run. Its ID has the journal's next serial number.
    static func next(of run: String, key: String, _ db: Database) throws -> RunPeriodOnOneComputer {
        try db.execute(sql: "UPDATE records SET terms = terms + 1 WHERE is_own")
        let sql = "SELECT id || '/' || terms FROM records WHERE is_own"
        return RunPeriodOnOneComputer(id: try String.fetchOne(db, sql: sql) ?? "", run: run, entriesKey: key)
    }

    /// Moves the run's current entries to a separate key, so that the next computer can write under the run's ID.
    static func archiveCurrent(_ run: String, _ db: Database) throws {
        let sql = "SELECT * FROM terms WHERE key = ?"
        guard var ownership = try Row.fetchOne(db, sql: sql, arguments: [run]).map(RunPeriodOnOneComputer.init) else {
            return
        }
        ownership.entriesKey = entriesKey(for: ownership)
        try copyRun(run, to: ownership.entriesKey, db)
        for table in ["intents", "events", "samples"] {
            try db.execute(sql: "UPDATE \(table) SET run = ? WHERE run = ?", arguments: [ownership.entriesKey, run])
        }
        try db.execute(sql: "UPDATE terms SET key = ? WHERE id = ?", arguments: [ownership.entriesKey, ownership.id])
    }

    static func entriesKey(for ownership: RunPeriodOnOneComputer) -> String { "\(ownership.run) \(ownership.id)" }

    /// Copies the run's row in the table `runs` to a new key. Entries can only be stored under a key that has such a
    /// row.
    static func copyRun(_ run: String, to key: String, _ db: Database) throws {
        let columns = "started_at, started_by, cluster, plan"
        let sql = "INSERT OR IGNORE INTO runs (id, \(columns)) SELECT ?, \(columns) FROM runs WHERE id = ?"
        try db.execute(sql: sql, arguments: [key, run])
    }
}

/// The history of a run that several computers executed in turn: one range of journal entries for each computer.
struct RunHistoryAcrossComputers {
    struct JournalEntryRange: Hashable {
        var key: String
        /// The last entry that was copied from an earlier computer. The range starts after this sequence number.
        var lastSkippedSequence: Int64
        /// The time when the next computer took the run over. Nil for the last computer that executed the run.
        var takenOverAt: Int64?
    }

    private(set) var parts: [JournalEntryRange] = []
    /// Only the health samples are read from these journal ranges. They are needed when another computer ended the run,
    /// because its copied events have no samples.
    private(set) var sampleOnlyParts: [JournalEntryRange] = []

    /// The time of the last entry in one computer's journal. `wroteNewEntries` is false if the computer has only copied
    /// entries during a takeover.
    private struct LastJournalEntry {
        var time: Int64
        var wroteNewEntries: Bool
    }

    init(of run: String, _ db: Database) throws {
        let ownerships = try RunPeriodOnOneComputer.all(of: run, db)
        var extents: [String: LastJournalEntry] = [:]
        for ownership in ownerships {
            let sql = "SELECT max(at), max(sequence) FROM events WHERE run = ?"
            let row = try Row.fetchOne(db, sql: sql, arguments: [ownership.entriesKey])
            let sequence: Int64 = row?[1] ?? 0
            extents[ownership.id] = LastJournalEntry(
                time: row?[0] ?? 0,
                wroteNewEntries: sequence > ownership.lastCopiedSequence
            )
        }
        let last = Self.last(of: ownerships, extents)
        parts = last.map { Self.parts(to: $0, among: ownerships) } ?? []
        if let last, last.previousID == nil, last.lastCopiedSequence > 0, extents[last.id]?.wroteNewEntries == false {
            sampleOnlyParts = ownerships.filter { $0.id != last.id }.map {
                JournalEntryRange(key: $0.entriesKey, lastSkippedSequence: 0, takenOverAt: nil)
            }
        }
    }

    private static func last(
        of ownerships: [RunPeriodOnOneComputer],
        _ extents: [String: LastJournalEntry]
    ) -> RunPeriodOnOneComputer? {
        // Find the computers from which the run was taken over. Ignore a takeover if the new computer wrote nothing
        // itself.
        let takenOverIDs = Set(ownerships.filter { extents[$0.id]?.wroteNewEntries == true }.compactMap(\.previousID))
        let candidates = ownerships.filter { !takenOverIDs.contains($0.id) }
        return candidates.max { left, right in
            let (one, other) = (extents[left.id], extents[right.id])
            return (one?.time ?? 0, one?.wroteNewEntries == true ? 1 : 0, left.id)
                < (other?.time ?? 0, other?.wroteNewEntries == true ? 1 : 0, right.id)
        }
    }

    /// Several computers might have executed the run. Returns the range of journal entries from each, by following the
    /// takeovers back from `last`.
    private static func parts(
        to last: RunPeriodOnOneComputer,
        among ownerships: [RunPeriodOnOneComputer]
    ) -> [JournalEntryRange] {
        var ownership = last
        var parts = [JournalEntryRange(key: ownership.entriesKey, lastSkippedSequence: 0, takenOverAt: nil)]
        var seen: Set<String> = [ownership.id]
        while let from = ownership.previousID, let earlier = ownerships.first(where: { $0.id == from }),
            seen.insert(from).inserted
        {
            parts[0].lastSkippedSequence = ownership.lastCopiedSequence
            parts.insert(
                JournalEntryRange(key: earlier.entriesKey, lastSkippedSequence: 0, takenOverAt: ownership.copiedUntil),
                at: 0
            )
            ownership = earlier
        }
        return parts
    }
}
