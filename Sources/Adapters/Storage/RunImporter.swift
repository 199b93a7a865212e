import GRDB

/// Imports the runs of an exported history into a journal.
///
/// Several computers might have executed one run in turn. Each computer's entries are imported completely or not at
/// all, and are never mixed with another computer's entries.
struct RunImporter {
    private let history: HistoryImportExport.ExportedJournal
    private let entries: [String?: [HistoryImportExport.ExportedHistoryLine]]
    private let samples: [String?: [HistoryImportExport.ExportedHistoryLine]]

    init(_ history: HistoryImportExport.ExportedJournal) {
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
        var ownership = RunPeriodOnOneComputer(id: run.term ?? "\(Self.legacyPrefix) \(id)", run: id, entriesKey: id)
        (ownership.lastCopiedSequence, ownership.copiedUntil, ownership.previousID) = (
            run.sequence ?? 0, run.ended, run.from
        )
        let known = try RunPeriodOnOneComputer.all(of: id, db)
        if run.term == nil, let present = known.first(where: { $0.entriesKey == id }) {
            // An older export does not name the computer that wrote it. Accept the export only if this journal has the
            // same entries.
            guard try isSame(lines, as: present.entriesKey, db) else {
                throw HistoryImportExport.ImportError.cannotMerge(run: id)
            }
            ownership.id = present.id
        }
        if let present = known.first(where: { $0.id == ownership.id }) {
            guard try hasMoreEntries(lines, than: present, adopted: ownership.lastCopiedSequence, db) else { return }
            ownership.entriesKey = present.entriesKey
            for table in ["intents", "events", "samples"] {
                try db.execute(sql: "DELETE FROM \(table) WHERE run = ?", arguments: [present.entriesKey])
            }
            try db.execute(sql: "DELETE FROM terms WHERE id = ?", arguments: [present.id])
        } else if !known.isEmpty {
            ownership.entriesKey = RunPeriodOnOneComputer.entriesKey(for: ownership)
        }
        try db.execute(
            sql: "INSERT OR IGNORE INTO runs (id, started_at, started_by, cluster, plan) VALUES (?, ?, ?, ?, ?)",
            arguments: [ownership.entriesKey, run.at, run.by, run.cluster, run.plan]
        )
        try ownership.insert(db)
        try insert(lines, under: ownership.entriesKey, db)
        for sample in samples[run.term ?? id, default: []] {
            try db.execute(
                sql: HealthSampleRowCodec.insertion,
                arguments: [
                    ownership.entriesKey, sample.at, sample.kind, sample.name, sample.healthy, sample.wanted,
                    sample.workloads,
                    sample.observed,
                ]
            )
        }
    }

    /// The prefix of generated `RunPeriodOnOneComputer` IDs. Exports from older Evenkeel releases have no IDs, so the import
    /// generates them.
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

    /// True if the exported events equal those stored under `key`. Only sequence numbers that both sides have are
    /// compared.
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

    /// True if the export has more entries than the local journal, for one computer's part of a run. The journal might
    /// hold only a summary of another computer's part.
    private func hasMoreEntries(
        _ lines: [HistoryImportExport.ExportedHistoryLine],
        than ownership: RunPeriodOnOneComputer,
        adopted: Int64,
        _ db: Database
    ) throws -> Bool {
        let sql = "SELECT coalesce(max(sequence), 0) FROM events WHERE run = ?"
        let known = try Int64.fetchOne(db, sql: sql, arguments: [ownership.entriesKey]) ?? 0
        let last = lines.last?.sequence ?? 0
        return (last > adopted, last) > (known > ownership.lastCopiedSequence, known)
    }
}

/// Compares the booleans first (`true` is greater), and then the numbers.
private func > (left: (Bool, Int64), right: (Bool, Int64)) -> Bool {
    left.0 == right.0 ? left.1 > right.1 : left.0
}
