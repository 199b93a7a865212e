import GRDB

/// Imports the runs of an exported history into a journal.
///
/// Several computers may have executed one run in turn. Each computer's entries are imported completely or not at all,
/// and are never mixed with another computer's entries.
struct RunImporter {
    private let history: HistoryImportExport.ExportedHistoryParser
    private let entries: [String?: [HistoryImportExport.ExportedHistoryLine]]
    private let samples: [String?: [HistoryImportExport.ExportedHistoryLine]]

    init(_ history: HistoryImportExport.ExportedHistoryParser) {
        self.history = history
        entries = Dictionary(grouping: history.entries, by: \.run)
        samples = Dictionary(grouping: history.samples, by: \.run)
    }

    func store(_ db: Database) throws {
        for record in history.records {
            try db.execute(
                sql: """
                    INSERT INTO records (id, terms, is_own) VALUES (?, ?, 0)
                    ON CONFLICT DO UPDATE SET terms = max(terms, excluded.terms)
                    """,
                arguments: [record.id, record.sequence]
            )
        }
        for run in history.runs { try store(run, db) }
    }

    private func store(_ run: HistoryImportExport.ExportedHistoryLine, _ db: Database) throws {
        let id = run.id ?? ""
        let lines = entries[run.term ?? id, default: []].sorted { ($0.sequence ?? 0) < ($1.sequence ?? 0) }
        var ownership = RunOwnership(id: run.term ?? "\(Self.legacyPrefix) \(id)", run: id, key: id)
        (ownership.adopted, ownership.adoptedAt, ownership.adoptedFrom) = (run.sequence ?? 0, run.ended, run.from)
        let known = try RunOwnership.all(of: id, db)
        if run.term == nil, let present = known.first(where: { $0.key == id }) {
            // An export from an older Evenkeel release does not say which computer wrote the run's entries. The journal
            // already has entries for this run, so accept the export only if its entries are the same.
            guard try isSame(lines, as: present.key, db) else { throw HistoryImportExport.ImportError.mixed(run: id) }
            ownership.id = present.id
        }
        if let present = known.first(where: { $0.id == ownership.id }) {
            guard try hasMoreEntries(lines, than: present, adopted: ownership.adopted, db) else { return }
            ownership.key = present.key
            for table in ["intents", "events", "samples"] {
                try db.execute(sql: "DELETE FROM \(table) WHERE run = ?", arguments: [present.key])
            }
            try db.execute(sql: "DELETE FROM terms WHERE id = ?", arguments: [present.id])
        } else if !known.isEmpty {
            ownership.key = RunOwnership.key(for: ownership)
        }
        try db.execute(
            sql: "INSERT OR IGNORE INTO runs (id, started_at, started_by, cluster, plan) VALUES (?, ?, ?, ?, ?)",
            arguments: [ownership.key, run.at, run.by, run.cluster, run.plan]
        )
        try ownership.insert(db)
        try insert(lines, under: ownership.key, db)
        for sample in samples[run.term ?? id, default: []] {
            try db.execute(
                sql: HealthSampleRow.insertion,
                arguments: [
                    ownership.key, sample.at, sample.kind, sample.name, sample.healthy, sample.wanted, sample.workloads,
                    sample.observed,
                ]
            )
        }
    }

    /// The prefix of the `RunOwnership` IDs that the import generates. A `RunOwnership` is the period in which one
    /// computer executed a run. Exports from older Evenkeel releases have no such IDs, so the import must generate
    /// them.
    private static let legacyPrefix = "earlier"

    private func insert(_ lines: [HistoryImportExport.ExportedHistoryLine], under key: String, _ db: Database) throws {
        var writer = RunEventRowWriter()
        for line in lines {
            let (sequence, at, body) = (line.sequence ?? 0, line.at ?? 0, line.body ?? "")
            if line.type == "intent" {
                try db.execute(
                    sql: "INSERT INTO intents (run, sequence, at, effect) VALUES (?, ?, ?, ?)",
                    arguments: [key, sequence, at, body]
                )
            } else {
                try writer.insert(body, kind: line.kind, node: line.node, at: at, sequence: sequence, of: key, db)
            }
        }
    }

    /// True if the exported events equal the events that the journal stores under `key`. An event is compared only if
    /// its sequence number exists both in the export and in the journal.
    private func isSame(
        _ lines: [HistoryImportExport.ExportedHistoryLine],
        as key: String,
        _ db: Database
    ) throws -> Bool {
        let rows = try Row.fetchAll(db, sql: "SELECT sequence, event FROM events WHERE run = ?", arguments: [key])
        let known = Dictionary(uniqueKeysWithValues: rows.map { ($0[0] as Int64, $0[1] as String) })
        return lines.filter { $0.type == "event" }.allSatisfy { line in
            known[line.sequence ?? 0].map { $0 == line.body } ?? true
        }
    }

    /// True if the export has more entries for `ownership` than the local journal. An ownership is the period in which
    /// one computer executed the run. If that was another computer, the local journal may be incomplete. It may have
    /// only a short summary of the events, copied from the cluster.
    private func hasMoreEntries(
        _ lines: [HistoryImportExport.ExportedHistoryLine],
        than ownership: RunOwnership,
        adopted: Int64,
        _ db: Database
    ) throws -> Bool {
        let sql = "SELECT coalesce(max(sequence), 0) FROM events WHERE run = ?"
        let known = try Int64.fetchOne(db, sql: sql, arguments: [ownership.key]) ?? 0
        let last = lines.last?.sequence ?? 0
        return (last > adopted, last) > (known > ownership.adopted, known)
    }
}

/// Compares two pairs by their first element, where `true` is greater than `false`. If the first elements are equal,
/// compares the numbers.
private func > (left: (Bool, Int64), right: (Bool, Int64)) -> Bool {
    left.0 == right.0 ? left.1 > right.1 : left.0
}
