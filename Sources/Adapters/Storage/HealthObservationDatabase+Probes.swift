package import Availability
package import ClusterModel
import GRDB

extension HealthObservationDatabase: ProbeLog {
    package func beginProbe(_ id: ProbeID, at instant: Instant) async throws -> Int64 {
        try await write { db in
            try db.execute(
                sql: "INSERT INTO probes (workload, name, source, interval, started) VALUES (?, ?, ?, ?, ?)",
                arguments: [id.workload, id.name, id.source, id.interval.milliseconds, instant.milliseconds]
            )
            return db.lastInsertedRowID
        }
    }

    package func extendProbe(
        _ session: Int64,
        with spans: [ProbeStatusPeriod],
        resultCounts counts: ProbeResultCounts,
        until instant: Instant
    ) async throws {
        try await write { db in
            for span in spans { try Self.insert(span, of: session, db) }
            try db.execute(
                sql: "INSERT OR REPLACE INTO probe_looks VALUES (?, ?, ?, ?, ?, ?, ?)",
                arguments: [
                    session, counts.start.milliseconds, instant.milliseconds, counts.good, counts.failed, counts.missed,
                    counts.latency.text,
                ]
            )
        }
    }

    /// Returns the measurements of all availability probes in the time range `window`, sorted by workload and name.
    ///
    /// - Parameter withCounts: false leaves out the counts of the results, which are most of the rows.
    package func probes(in window: TimeRange, withCounts: Bool = true) async throws -> [ProbeMeasurements] {
        try await read { db in
            guard try db.tableExists("probes") else { return [] }
            let sql = """
                SELECT id, workload, name, source, interval FROM probes WHERE started < ?2 AND (
                    (SELECT ended FROM probe_spans WHERE session = probes.id ORDER BY started DESC LIMIT 1) >= ?1
                    OR (SELECT max(started) FROM probe_looks WHERE session = probes.id) >= ?1
                ) ORDER BY id
                """
            let reach = window.surroundings
            let rows = try Row.fetchAll(db, sql: sql, arguments: [reach.start.milliseconds, reach.end.milliseconds])
            let sessions = Dictionary(grouping: rows) { row in
                ProbeID(workload: row[1], name: row[2], source: row[3], interval: .milliseconds(row[4] as Int64))
            }
            return try sessions.sorted { $0.key < $1.key }.compactMap { id, rows -> ProbeMeasurements? in
                var spans = try rows.map { try Self.statusPeriods(of: $0[0], in: window, db) }.filter { !$0.isEmpty }
                let counts = try (withCounts ? rows : []).flatMap { try Self.resultCounts(of: $0[0], in: window, db) }
                if spans.isEmpty, counts.isEmpty { return nil }
                // Also load the probe's last period before `window`. That period proves that the probe already existed.
                // Missing data at the start of `window` then counts as unobserved time.
                let before = try rows.compactMap { try Self.lastSpan(of: $0[0], before: window.start, db) }
                if !spans.isEmpty, let last = before.max(by: { $0.end < $1.end }) { spans.append([last]) }
                let sum = counts.dropFirst().reduce(counts.first) { sum, next in sum.map { $0 + next } }
                return ProbeMeasurements(id, sources: spans, counts: sum)
            }
        }
    }

    private static func insert(_ span: ProbeStatusPeriod, of session: Int64, _ db: Database) throws {
        try db.execute(
            sql: "INSERT OR REPLACE INTO probe_spans VALUES (?, ?, ?, ?, ?)",
            arguments: [
                session, span.start.milliseconds, span.end.milliseconds, span.isUp, span.sinceLastSuccess.milliseconds,
            ]
        )
    }

    /// Returns the up and down periods of one probe session in `window`. An outage might continue past `window`. Then
    /// the next period is included too.
    private static func statusPeriods(
        of session: Int64,
        in window: TimeRange,
        _ db: Database
    ) throws -> [ProbeStatusPeriod] {
        let sql = """
            SELECT started, ended, up, lead FROM probe_spans WHERE session = ?1 AND ended >= ?2 AND started < coalesce(
                (SELECT ended + 1 FROM probe_spans WHERE session = ?1 AND up = 0 AND started < ?3 AND ended >= ?3), ?3
            ) ORDER BY started
            """
        let limits: StatementArguments = [session, window.start.milliseconds, window.end.milliseconds]
        return try Row.fetchAll(db, sql: sql, arguments: limits).map(ProbeStatusPeriod.init)
    }

    private static func lastSpan(
        of session: Int64,
        before instant: Instant,
        _ db: Database
    ) throws -> ProbeStatusPeriod? {
        let sql = """
            SELECT started, ended, up, lead FROM probe_spans WHERE session = ? AND ended < ? ORDER BY started DESC LIMIT 1
            """
        return try Row.fetchOne(db, sql: sql, arguments: [session, instant.milliseconds]).map(ProbeStatusPeriod.init)
    }

    /// Returns a probe's counts of successful, failed and missed attempts, for each stored interval that begins in
    /// `window`.
    private static func resultCounts(
        of session: Int64,
        in window: TimeRange,
        _ db: Database
    ) throws -> [ProbeResultCounts] {
        let sql = """
            SELECT started, good, failed, missed, latency FROM probe_looks
            WHERE session = ? AND started >= ? AND started < ? ORDER BY started
            """
        let limits: StatementArguments = [session, window.start.milliseconds, window.end.milliseconds]
        return try Row.fetchAll(db, sql: sql, arguments: limits).map { row in
            var counts = ProbeResultCounts(start: Instant(milliseconds: row[0]))
            counts.good = row[1]
            counts.failed = row[2]
            counts.missed = row[3]
            counts.latency = LatencyHistogram(text: row[4] as String) ?? LatencyHistogram()
            return counts
        }
    }

    // MARK: Objectives

    /// Stores the service level objectives from the settings, unless newer ones are already stored.
    package func save(objectives text: String, at instant: Instant) async throws {
        try await write { db in try Self.insert(objectives: text, at: instant.milliseconds, db) }
    }

    /// Returns the service level objectives that were stored last. Nil if there are none.
    package func objectives() async throws -> String? {
        try await read { db in
            try db.tableExists("promises") ? try String.fetchOne(db, sql: "SELECT text FROM promises") : nil
        }
    }

    static func insert(objectives text: String, at milliseconds: Int64, _ db: Database) throws {
        try db.execute(
            sql: """
                INSERT INTO promises (id, at, text) VALUES (1, ?, ?)
                ON CONFLICT DO UPDATE SET at = excluded.at, text = excluded.text WHERE excluded.at >= at
                """,
            arguments: [milliseconds, text]
        )
    }

    // MARK: Labels

    /// Stores the labels that the pods of each workload have in common. Service level objectives can select workloads
    /// by these labels.
    package func record(labels: [WorkloadID: Labels]) async throws {
        try await write { db in
            for (workload, labels) in labels {
                let text = labels.sorted { $0.key < $1.key }.map { "\($0.key)=\($0.value)" }.joined(separator: ",")
                try db.execute(
                    sql: "INSERT OR REPLACE INTO labels VALUES (?, ?)",
                    arguments: [workload.description, text]
                )
            }
        }
    }

    package func labels() async throws -> [WorkloadID: Labels] {
        try await read { db in
            var labels: [WorkloadID: Labels] = [:]
            guard try db.tableExists("labels") else { return labels }
            for row in try Row.fetchAll(db, sql: "SELECT workload, labels FROM labels") {
                guard let workload = WorkloadID(row[0] as String) else { continue }
                let pairs = (row[1] as String).split(separator: ",").map { $0.split(separator: "=", maxSplits: 1) }
                labels[workload] = Dictionary(
                    pairs.filter { !$0.isEmpty }.map { (String($0[0]), $0.count == 2 ? String($0[1]) : "") },
                    uniquingKeysWith: { _, last in last }
                )
            }
            return labels
        }
    }
}

extension ProbeStatusPeriod {
    fileprivate init(_ row: Row) {
        self.init(
            start: Instant(milliseconds: row[0]),
            end: Instant(milliseconds: row[1]),
            isUp: row[2],
            sinceLastSuccess: .milliseconds(row[3] as Int64)
        )
    }
}
