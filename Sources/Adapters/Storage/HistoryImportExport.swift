import FoundationEssentials
import GRDB

/// Exports and imports the recorded history as JSON Lines, for example to take the history out of an air-gapped site.
///
/// Each line is an object with a `type`. The first line is the header, and the last one marks the end. Importing the
/// same lines twice changes nothing.
package enum HistoryImportExport {
    static let version = 5

    /// The number of items that were exported or imported.
    package struct Counts: Hashable, Sendable, Codable {
        package var runs = 0
        package var drains = 0
        package var entries = 0
        package var samples = 0
        package var observations = 0
        package var notes = 0

        package init() {}
    }

    /// Writes the whole history, line by line.
    ///
    /// - Parameters:
    ///   - drains: the journal of manual drains. Its lines follow a line of the type `drains`.
    ///   - cluster: the cluster's identity, if known.
    ///   - release: the version of Evenkeel that exports.
    package static func export(
        journal: SQLiteJournal?,
        drains: SQLiteJournal? = nil,
        observations: HealthObservationDatabase?,
        cluster: String? = nil,
        release: String? = nil,
        to write: @escaping @Sendable (String) throws -> Void
    ) async throws -> Counts {
        try write(line("evenkeel-history", ["version": version, "cluster": cluster, "release": release]))
        var recorded = try await journal?.read { db in try runs(db, write) } ?? Counts()
        if let drains {
            try write(#"{"type":"drains"}"#)
            let drained = try await drains.read { db in try runs(db, write) }
            recorded.drains = drained.runs
            recorded.entries += drained.entries
            recorded.samples += drained.samples
        }
        let counts =
            try await observations?.read { [recorded] db in try Self.observations(db, recorded, write) } ?? recorded
        try write(#"{"type":"end"}"#)
        return counts
    }

    private static func runs(_ db: Database, _ write: (String) throws -> Void) throws -> Counts {
        for row in try Row.fetchAll(db, sql: "SELECT id, terms FROM records ORDER BY id") {
            try write(line("record", ["id": row[0], "sequence": row[1]]))
        }
        var counts = Counts()
        let terms =
            "SELECT terms.*, \(runColumns) FROM terms JOIN runs ON runs.id = terms.key ORDER BY terms.run, terms.id"
        for row in try Row.fetchAll(db, sql: terms) {
            let ownership = RunPeriodOnOneComputer(row)
            let sql = "SELECT count(*) FROM samples WHERE run = ?"
            let samples = try Int.fetchOne(db, sql: sql, arguments: [ownership.entriesKey]) ?? 0
            try write(
                line(
                    "run",
                    [
                        "id": ownership.run, "at": row["started_at"], "by": row["started_by"],
                        "cluster": row["cluster"],
                        "plan": row["plan"], "samples": samples, "term": ownership.id,
                        "sequence": ownership.lastCopiedSequence,
                        "ended": ownership.copiedUntil, "from": ownership.previousID,
                    ]
                )
            )
            counts.runs += ownership.entriesKey == ownership.run ? 1 : 0
            counts.samples += samples
            counts.entries += try entries(of: ownership, db, write)
        }
        return counts
    }

    private static let runColumns = "started_at, started_by, cluster, plan"

    private static func entries(
        of ownership: RunPeriodOnOneComputer,
        _ db: Database,
        _ write: (String) throws -> Void
    ) throws -> Int {
        var count = try dump(db, "SELECT sequence, at, effect FROM intents WHERE run = ?", ownership.entriesKey) {
            try write(line("intent", ["run": ownership.id, "sequence": $0[0], "at": $0[1], "body": $0[2]]))
        }
        count += try dump(db, "SELECT sequence, at, kind, node, event FROM events WHERE run = ?", ownership.entriesKey)
        {
            try write(
                line(
                    "event",
                    ["run": ownership.id, "sequence": $0[0], "at": $0[1], "kind": $0[2], "node": $0[3], "body": $0[4]]
                )
            )
        }
        let samples = """
            SELECT at, kind, subject, healthy, wanted, workloads, observed FROM samples WHERE run = ? ORDER BY sequence
            """
        _ = try dump(db, samples, ownership.entriesKey) {
            try write(
                line(
                    "sample",
                    [
                        "run": ownership.id, "at": $0[0], "kind": $0[1], "name": $0[2], "healthy": $0[3],
                        "wanted": $0[4],
                        "workloads": $0[5], "observed": $0[6],
                    ]
                )
            )
        }
        return count
    }

    private static func observations(
        _ db: Database,
        _ before: Counts,
        _ write: (String) throws -> Void
    ) throws -> Counts {
        var counts = before
        let spans = try Row.fetchCursor(db, sql: "SELECT started, ended FROM spans ORDER BY started")
        while let row = try spans.next() { try write(line("span", ["at": row[0], "ended": row[1]])) }
        for row in try Row.fetchAll(db, sql: "SELECT id, kind, name, zone FROM subjects ORDER BY kind, name") {
            let id: Int64 = row[0]
            let workloads = try String.fetchAll(
                db,
                sql: "SELECT workload FROM selections WHERE budget = ? ORDER BY workload",
                arguments: [id]
            )
            try write(
                line(
                    "subject",
                    ["kind": row[1], "name": row[2], "node": row[3], "workloads": workloads.joined(separator: ",")]
                )
            )
            let sql = "SELECT at, healthy, wanted FROM observations WHERE subject = ? ORDER BY at"
            let rows = try Row.fetchCursor(db, sql: sql, arguments: [id])
            while let seen = try rows.next() {
                try write(line("observation", ["at": seen[0], "healthy": seen[1], "wanted": seen[2]]))
                counts.observations += 1
            }
        }
        if try db.tableExists("probes") { try probes(db, write) }
        try causes(db, write)
        counts.notes = try notes(db, write)
        return counts
    }

    private static func dump(_ db: Database, _ sql: String, _ run: String, _ body: (Row) throws -> Void) throws -> Int {
        let rows = try Row.fetchCursor(db, sql: sql, arguments: [run])
        var count = 0
        while let row = try rows.next() {
            try body(row)
            count += 1
        }
        return count
    }

    /// Encodes one line with sorted keys. Nil values are omitted.
    static func line(_ type: String, _ values: [String: (any DatabaseValueConvertible)?]) throws -> String {
        var text = #"{"type":"\#(type)""#
        for (key, value) in values.sorted(by: { $0.key < $1.key }) {
            switch value?.databaseValue.storage {
            case .int64(let number): text += #","\#(key)":\#(number)"#
            case .string(let string):
                let encoder = JSONEncoder()
                encoder.outputFormatting = .withoutEscapingSlashes
                text += #","\#(key)":"# + String(decoding: try encoder.encode(string), as: UTF8.self)
            default: break
            }
        }
        return text + "}"
    }
}
