import GRDB

/// The time in which one record of runs, on one machine, had a run: from its beginning, or from the take-over, until
/// another machine took it over.
///
/// What was written in it is never changed by another record. A run that several machines had is told by their terms, one
/// after another.
struct RunOwnership: Hashable {
    /// The record's identity and the number of its term: `9f3a…/7`.
    var id: String
    var run: String
    /// The run's id under which the term's entries stand; that of the present one is the run's own.
    var key: String
    /// The last entry that was taken over with the run; 0 for the machine that began it.
    var adopted: Int64 = 0
    /// Up to when those entries tell.
    var adoptedAt: Int64?
    /// The term that they tell of.
    var adoptedFrom: String?

    /// The record that it belongs to, and which of that one's terms it is.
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

    /// A new term of this record.
    static func next(of run: String, key: String, _ db: Database) throws -> RunOwnership {
        try db.execute(sql: "UPDATE records SET terms = terms + 1 WHERE is_own")
        let sql = "SELECT id || '/' || terms FROM records WHERE is_own"
        return RunOwnership(id: try String.fetchOne(db, sql: sql) ?? "", run: run, key: key)
    }

    /// Lets the present term of the run go to a key of its own, so that another one can take its place.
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

    /// Entries belong to a run, so each key has one.
    static func copyRun(_ run: String, to key: String, _ db: Database) throws {
        let columns = "started_at, started_by, cluster, plan"
        let sql = "INSERT OR IGNORE INTO runs (id, \(columns)) SELECT ?, \(columns) FROM runs WHERE id = ?"
        try db.execute(sql: sql, arguments: [key, run])
    }
}

/// The terms that tell a run's story, each with the part of it that belongs there.
struct RunOwnershipChain {
    struct JournalEntryRange: Hashable {
        var key: String
        /// Entries up to this one tell of earlier terms.
        var after: Int64
        /// When the next machine took over; nil for the last term.
        var until: Int64?
    }

    private(set) var parts: [JournalEntryRange] = []
    /// Where the last term only tells how another machine has ended the run: the terms before, which hold what was measured.
    private(set) var sampleOnlyParts: [JournalEntryRange] = []
    /// The last of the terms.
    private(set) var lastOwnershipID: String?

    /// How far a term has come: its last entry's time, and whether it has any of its own.
    private struct OwnershipLastEntryInfo {
        var last: Int64
        var hasOwn: Bool
    }

    init(of run: String, _ db: Database) throws {
        let terms = try RunOwnership.all(of: run, db)
        var extents: [String: OwnershipLastEntryInfo] = [:]
        for term in terms {
            let sql = "SELECT max(at), max(sequence) FROM events WHERE run = ?"
            let row = try Row.fetchOne(db, sql: sql, arguments: [term.key])
            let sequence: Int64 = row?[1] ?? 0
            extents[term.id] = OwnershipLastEntryInfo(last: row?[0] ?? 0, hasOwn: sequence > term.adopted)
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

    private static func last(of terms: [RunOwnership], _ extents: [String: OwnershipLastEntryInfo]) -> RunOwnership? {
        // A machine that took over and did nothing has succeeded nobody.
        let passed = Set(terms.filter { extents[$0.id]?.hasOwn == true }.compactMap(\.adoptedFrom))
        let candidates = terms.filter { !passed.contains($0.id) }
        return candidates.max { left, right in
            let (one, other) = (extents[left.id], extents[right.id])
            return (one?.last ?? 0, one?.hasOwn == true ? 1 : 0, left.id)
                < (other?.last ?? 0, other?.hasOwn == true ? 1 : 0, right.id)
        }
    }

    /// From the term back to the one that began, as far as they are known.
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
