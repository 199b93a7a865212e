package import ClusterModel
import FoundationEssentials
import GRDB
package import Rollout

extension SQLiteJournal: RunJournal {
    /// Records the start of a run. Does nothing if the same run is already recorded.
    package func begin(_ run: RunMetadata) async throws {
        try await write { [file] db in
            if let known = try Self.run(run.id, db) {
                guard known == run else { throw HistoryDatabaseError.runExists(file: file, run: run.id) }
                return
            }
            try Self.insert(run, db)
            try RunPeriodOnOneComputer.next(of: run.id, key: run.id, db).insert(db)
        }
    }

    static func insert(_ run: RunMetadata, _ db: Database) throws {
        try db.execute(
            sql: "INSERT OR IGNORE INTO runs (id, started_at, started_by, cluster, plan) VALUES (?, ?, ?, ?, ?)",
            arguments: [run.id, run.startedAt.milliseconds, run.startedBy, run.cluster, run.plan]
        )
    }

    package func recordIntent(_ effect: RunEffect, run: String, at instant: Instant) async throws {
        let text = try Self.text(effect)
        try await write { [file] db in
            try Self.require(run, db, file)
            try db.execute(
                sql: "INSERT INTO intents (run, sequence, at, effect) VALUES (?, ?, ?, ?)",
                arguments: [run, try Self.lastSequence(of: run, db) + 1, instant.milliseconds, text]
            )
        }
    }

    package func record(_ event: RunEvent, run: String, at instant: Instant) async throws {
        let text = try Self.text(event)
        try await write { [file] db in
            try Self.require(run, db, file)
            var writer = try RunEventRowWriter(after: run, db)
            try writer.insert(
                text,
                kind: Self.kind(in: text),
                node: event.node,
                at: instant.milliseconds,
                sequence: try Self.lastSequence(of: run, db) + 1,
                of: run,
                db
            )
        }
    }

    package func recordSamples(_ samples: [RunHealthSample], run: String) async throws {
        if samples.isEmpty { return }
        try await writeUnsynced { [file] db in
            try Self.require(run, db, file)
            let statement = try db.makeStatement(sql: HealthSampleRowCodec.insertion)
            for sample in samples { try statement.execute(arguments: HealthSampleRowCodec.arguments(sample, run: run)) }
        }
    }

    package func lastRun() async throws -> RunMetadata? {
        try await read { db in
            let sql = """
                SELECT runs.* FROM runs JOIN (\(Self.ownRunsSQL)) AS own ON own.key = runs.id
                ORDER BY own.number DESC LIMIT 1
                """
            return try Row.fetchOne(db, sql: sql).map(Self.run)
        }
    }

    /// Selects the runs that this journal has started or taken over. Their serial numbers give the true order, even if
    /// the clock was wrong.
    static let ownRunsSQL = """
        SELECT terms.key, CAST(substr(terms.id, length(records.id) + 2) AS INTEGER) AS number
        FROM terms JOIN records ON terms.id LIKE records.id || '/%' WHERE is_own AND terms.key = terms.run
        """

    /// Returns the events needed to resume the run. A read-only journal returns the full history from all computers
    /// instead.
    package func events(of run: String) async throws -> [TimestampedRunEvent] {
        if isReadOnly { return try await fullHistory(of: run) }
        return try await read { [file] db in
            try Self.isOwn(run, db)
                ? Self.events(under: run, after: 0, db, file) : Self.eventsOfAllOwnerships(of: run, db, file)
        }
    }

    package func fullHistory(of run: String) async throws -> [TimestampedRunEvent] {
        try await read { [file] db in try Self.eventsOfAllOwnerships(of: run, db, file) }
    }

    package func samples(of run: String) async throws -> [RunHealthSample] { try await samples(of: run, named: nil) }

    /// Returns the run's health samples for these workloads only.
    package func samples(of run: String, about workloads: Set<WorkloadID>) async throws -> [RunHealthSample] {
        try await samples(of: run, named: workloads.map(\.description).sorted())
    }

    private func samples(of run: String, named names: [String]?) async throws -> [RunHealthSample] {
        try await read { [file] db in
            let marks = names.map { $0.map { _ in "?" }.joined(separator: ", ") }
            let choice = marks.map { "AND kind = 'workload' AND subject IN (\($0))" } ?? ""
            let sql = "SELECT * FROM samples WHERE run = ? AND at <= ? \(choice) ORDER BY sequence"
            let chain = try RunHistoryAcrossComputers(of: run, db)
            return try (chain.sampleOnlyParts + chain.parts).flatMap { part in
                let bounds: StatementArguments = [part.key, part.takenOverAt ?? .max]
                return try Row.fetchAll(db, sql: sql, arguments: bounds + StatementArguments(names ?? [])).map { row in
                    guard let sample = HealthSampleRowCodec.sample(row) else {
                        throw HistoryDatabaseError.unreadable(file: file, run: run, sequence: row["sequence"])
                    }
                    return sample
                }
            }
        }
    }

    static func eventsOfAllOwnerships(of run: String, _ db: Database, _ file: String) throws -> [TimestampedRunEvent] {
        try RunHistoryAcrossComputers(of: run, db).parts.flatMap { part in
            let events = try events(under: part.key, after: part.lastSkippedSequence, db, file)
            return part.takenOverAt.map { end in events.filter { $0.at.milliseconds <= end } } ?? events
        }
    }

    /// Reads the events that are stored under `key`, and verifies their checksums.
    ///
    /// - Parameter first: events up to this sequence number are verified, but not returned.
    static func events(
        under key: String,
        after first: Int64,
        _ db: Database,
        _ file: String
    ) throws -> [TimestampedRunEvent] {
        let sql = "SELECT sequence, at, event AS body, seal FROM events WHERE run = ? ORDER BY sequence"
        var previous: Int64 = 0
        return try Row.fetchAll(db, sql: sql, arguments: [key]).compactMap { row in
            previous = try verifiedChecksum(of: row, after: previous, key, file)
            guard row["sequence"] > first else { return nil }
            return try event(in: row, of: key, file)
        }
    }
}

/// An action that a run was about to perform.
package struct IntendedActionJournalEntry: Hashable, Sendable {
    /// The entry's position in the run's journal. Upcoming actions and events share one numbering.
    package var sequence: Int64
    package var at: Instant
    package var effect: RunEffect
}

// MARK: - Queries that `RunJournal` does not have

extension SQLiteJournal {
    /// Returns all runs, the newest first. Runs that were started on this computer come before runs from other
    /// computers.
    package func runs() async throws -> [RunMetadata] {
        try await read { db in
            // Exclude the extra rows that `runs` gets when a run moves to another computer, so that each run is listed
            // once.
            let sql = """
                SELECT runs.* FROM runs LEFT JOIN (\(Self.ownRunsSQL)) AS own ON own.key = runs.id
                WHERE runs.id NOT IN (SELECT key FROM terms WHERE key <> run)
                ORDER BY own.number IS NULL, own.number DESC, started_at DESC, id DESC
                """
            return try Row.fetchAll(db, sql: sql).map(Self.run)
        }
    }

    /// Returns the entries that the run wrote just before each action, the earliest first. Used for audits.
    package func intents(of run: String) async throws -> [IntendedActionJournalEntry] {
        try await read { [file] db in
            let sql = "SELECT sequence, at, effect AS body FROM intents WHERE run = ? ORDER BY sequence"
            return try Row.fetchAll(db, sql: sql, arguments: [run]).map { row in
                IntendedActionJournalEntry(
                    sequence: row["sequence"],
                    at: Instant(milliseconds: row["at"]),
                    effect: try Self.value(in: row, of: run, file)
                )
            }
        }
    }

    /// The run's eviction and deletion requests, oldest first. Each is recorded before it is sent.
    package func evictionRequests(of run: String) async throws -> [EvictionRequest] {
        try await intents(of: run).compactMap { intent in
            switch intent.effect {
            case .evict(let node, let pod, let uid), .delete(let node, let pod, let uid, _):
                EvictionRequest(node: node, pod: pod, uid: uid, at: intent.at)
            default: nil
            }
        }
    }

    /// Returns the run with this ID.
    ///
    /// - Throws: `HistoryDatabaseError.noSuchRun`.
    package func run(_ id: String) async throws -> RunMetadata {
        try await read { [file] db in
            guard let run = try Self.run(id, db) else { throw HistoryDatabaseError.noSuchRun(file: file, run: id) }
            return run
        }
    }

    /// Returns the sequence number of the run's last journal entry, or 0 if there is none.
    package func lastSequence(of run: String) async throws -> Int64 {
        try await read { db in try Self.lastSequence(of: run, db) }
    }
}

// MARK: - Rows

extension SQLiteJournal {
    private static func run(_ id: String, _ db: Database) throws -> RunMetadata? {
        try Row.fetchOne(db, sql: "SELECT * FROM runs WHERE id = ?", arguments: [id]).map(run)
    }

    private static func run(_ row: Row) -> RunMetadata {
        RunMetadata(
            id: row["id"],
            startedAt: Instant(milliseconds: row["started_at"]),
            startedBy: row["started_by"],
            cluster: row["cluster"],
            plan: row["plan"]
        )
    }

    private static func require(_ run: String, _ db: Database, _ file: String) throws {
        let sql = "SELECT EXISTS (SELECT 1 FROM runs WHERE id = ?)"
        guard try Bool.fetchOne(db, sql: sql, arguments: [run]) == true else {
            throw HistoryDatabaseError.noSuchRun(file: file, run: run)
        }
    }

    private static func lastSequence(of run: String, _ db: Database) throws -> Int64 {
        let sql = """
            SELECT max(coalesce((SELECT max(sequence) FROM intents WHERE run = :run), 0),
                       coalesce((SELECT max(sequence) FROM events WHERE run = :run), 0))
            """
        return try Int64.fetchOne(db, sql: sql, arguments: ["run": run]) ?? 0
    }

    /// Verifies and returns the row's checksum. Returns 0 for a row from an older release, which has none.
    static func verifiedChecksum(of row: Row, after previous: Int64, _ run: String, _ file: String) throws -> Int64 {
        guard let seal = row["seal"] as Int64? else { return 0 }
        let sequence: Int64 = row["sequence"]
        guard seal == RowChecksum.of(sequence: sequence, at: row["at"], text: row["body"], after: previous) else {
            throw HistoryDatabaseError.checksumMismatch(file: file, run: run, sequence: sequence)
        }
        return seal
    }

    static func text(_ value: some Encodable) throws -> String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        return String(decoding: try encoder.encode(WithStoredMessages(value)), as: UTF8.self)
    }

    /// Returns the event's case name, which is the first key of its JSON. It gets its own column, for manual SQL
    /// queries.
    static func kind(in text: String) -> String { String(text.dropFirst(2).prefix { $0 != "\"" }) }

    static func event(in row: Row, of run: String, _ file: String) throws -> TimestampedRunEvent {
        let stored: StoredRunEvent = try value(in: row, of: run, file)
        return TimestampedRunEvent(at: Instant(milliseconds: row["at"]), event: stored.event)
    }

    static func value<Value: Decodable>(in row: Row, of run: String, _ file: String) throws -> Value {
        do {
            return try JSONDecoder().decode(WithStoredMessages<Value>.self, from: Data((row["body"] as String).utf8))
                .value
        } catch is DecodingError {
            throw HistoryDatabaseError.unreadable(file: file, run: run, sequence: row["sequence"])
        }
    }
}
