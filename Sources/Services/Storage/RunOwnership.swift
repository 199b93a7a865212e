import GRDB

/// The period in which one computer executed a run, and recorded the run in its own journal. The period begins when
/// that computer starts the run or takes it over. It ends when another computer takes over.
///
/// Other computers never change the journal entries of this period. The whole history of a run is the sequence of these
/// periods.
struct RunOwnership: Hashable {
    /// Identifies this period, in which one computer executed a run. Consists of the ID of that computer's journal and
    /// a counter, for example `9f3a…/7`.
    var id: String
    var run: String
    /// The key of the journal entries that one computer wrote for the run. It is stored in the `run` column. For the
    /// last computer that executed the run, the key is the run's ID.
    var key: String
    /// When a computer takes a run over from another computer, it copies the run's earlier events from the cluster.
    /// This is the sequence number of the last copied event. 0 for the computer that started the run.
    var adopted: Int64 = 0
    /// When a computer takes a run over, it copies the run's earlier events from the cluster. The copy is complete up
    /// to this time, in milliseconds.
    var adoptedAt: Int64?
    /// The ID of the previous `RunOwnership`, if this computer took the run over from another computer.
    var adoptedFrom: String?

    /// The two parts of `id`: the ID of a journal, and the serial number that the journal gave to this `RunOwnership`.
    var idParts: (record: String, number: Int)? {
        let parts = id.split(separator: "/")
        return parts.count == 2 ? Int(parts[1]).map { (String(parts[0]), $0) } : nil
    }
}

extension RunOwnership {
    static func all(of run: String, _ db: Database) throws -> [RunOwnership] {
        try Row.fetchAll(db, sql: "SELECT * FROM terms WHERE run = ? ORDER BY id", arguments: [run]).map(
            RunOwnership.init
        )
    }

    init(_ row: Row) {
        self.init(
            id: row["id"],
            run: row["run"],
            key: row["key"],
            adopted: row["adopted"],
            adoptedAt: row["adopted_at"],
            adoptedFrom: row["adopted_from"]
        )
    }

    func insert(_ db: Database) throws {
        try db.execute(
            sql: "INSERT INTO terms (id, run, key, adopted, adopted_at, adopted_from) VALUES (?, ?, ?, ?, ?, ?)",
            arguments: [id, run, key, adopted, adoptedAt, adoptedFrom]
        )
    }

    /// Creates a new `RunOwnership`, which records that this computer now executes the run. The new ID contains the
    /// journal's next serial number.
    static func next(of run: String, key: String, _ db: Database) throws -> RunOwnership {
        try db.execute(sql: "UPDATE records SET terms = terms + 1 WHERE is_own")
        let sql = "SELECT id || '/' || terms FROM records WHERE is_own"
        return RunOwnership(id: try String.fetchOne(db, sql: sql) ?? "", run: run, key: key)
    }

    /// Moves the journal entries that are stored under the run's ID to a separate key. The next computer that executes
    /// the run can then store its own entries under the run's ID.
    static func archiveCurrent(_ run: String, _ db: Database) throws {
        let sql = "SELECT * FROM terms WHERE key = ?"
        guard var term = try Row.fetchOne(db, sql: sql, arguments: [run]).map(RunOwnership.init) else { return }
        term.key = key(for: term)
        try copyRun(run, to: term.key, db)
        for table in ["intents", "events", "samples"] {
            try db.execute(sql: "UPDATE \(table) SET run = ? WHERE run = ?", arguments: [term.key, run])
        }
        try db.execute(sql: "UPDATE terms SET key = ? WHERE id = ?", arguments: [term.key, term.id])
    }

    static func key(for term: RunOwnership) -> String { "\(term.run) \(term.id)" }

    /// Copies the run's row in the table `runs` to a new key. Journal entries can be stored under that key only if
    /// `runs` has a row for it.
    static func copyRun(_ run: String, to key: String, _ db: Database) throws {
        let columns = "started_at, started_by, cluster, plan"
        let sql = "INSERT OR IGNORE INTO runs (id, \(columns)) SELECT ?, \(columns) FROM runs WHERE id = ?"
        try db.execute(sql: sql, arguments: [key, run])
    }
}

/// The history of a run that several computers executed in turn. For each computer, lists the range of journal entries
/// that belongs to this history.
struct RunOwnershipHistory {
    struct JournalEntryRange: Hashable {
        var key: String
        /// Entries up to this sequence number are skipped when the run's history is read. They are only copies of
        /// entries from the computers that executed the run earlier.
        var after: Int64
        /// The time when the next computer took the run over. Nil for the last computer that executed the run.
        var until: Int64?
    }

    private(set) var parts: [JournalEntryRange] = []
    /// Ranges of journal entries that provide only health samples, not events. They are needed if another computer
    /// ended the run, and this journal has only a copy of its events. That copy has no health samples. So the samples
    /// are read from the entries that were written before the copy.
    private(set) var sampleOnlyParts: [JournalEntryRange] = []
    /// The ID of the run's last `RunOwnership`. A `RunOwnership` is the period in which one computer executed the run.
    private(set) var lastOwnershipID: String?

    /// Summarizes the journal entries that one computer stored while it executed the run. The property `last` is the
    /// time of the last entry. The property `hasOwn` is true if the computer wrote new entries. It is false if the
    /// computer only copied the entries of earlier computers.
    private struct LastJournalEntry {
        var last: Int64
        var hasOwn: Bool
    }

    init(of run: String, _ db: Database) throws {
        let terms = try RunOwnership.all(of: run, db)
        var extents: [String: LastJournalEntry] = [:]
        for term in terms {
            let sql = "SELECT max(at), max(sequence) FROM events WHERE run = ?"
            let row = try Row.fetchOne(db, sql: sql, arguments: [term.key])
            let sequence: Int64 = row?[1] ?? 0
            extents[term.id] = LastJournalEntry(last: row?[0] ?? 0, hasOwn: sequence > term.adopted)
        }
        let last = Self.last(of: terms, extents)
        lastOwnershipID = last?.id
        parts = last.map { Self.parts(to: $0, among: terms) } ?? []
        if let last, last.adoptedFrom == nil, last.adopted > 0, extents[last.id]?.hasOwn == false {
            sampleOnlyParts = terms.filter { $0.id != last.id }.map {
                JournalEntryRange(key: $0.key, after: 0, until: nil)
            }
        }
    }

    private static func last(of terms: [RunOwnership], _ extents: [String: LastJournalEntry]) -> RunOwnership? {
        // Find the `RunOwnership` IDs of the computers that lost the run to another computer. Ignore a takeover if the
        // new computer wrote no journal entries of its own.
        let passed = Set(terms.filter { extents[$0.id]?.hasOwn == true }.compactMap(\.adoptedFrom))
        let candidates = terms.filter { !passed.contains($0.id) }
        return candidates.max { left, right in
            let (one, other) = (extents[left.id], extents[right.id])
            return (one?.last ?? 0, one?.hasOwn == true ? 1 : 0, left.id)
                < (other?.last ?? 0, other?.hasOwn == true ? 1 : 0, right.id)
        }
    }

    /// Returns the entry ranges of all computers that executed the run. Follows the takeovers backwards, from the last
    /// computer to the first known one.
    private static func parts(to last: RunOwnership, among terms: [RunOwnership]) -> [JournalEntryRange] {
        var term = last
        var parts = [JournalEntryRange(key: term.key, after: 0, until: nil)]
        var seen: Set<String> = [term.id]
        while let from = term.adoptedFrom, let earlier = terms.first(where: { $0.id == from }),
            seen.insert(from).inserted
        {
            parts[0].after = term.adopted
            parts.insert(JournalEntryRange(key: earlier.key, after: 0, until: term.adoptedAt), at: 0)
            term = earlier
        }
        return parts
    }
}
