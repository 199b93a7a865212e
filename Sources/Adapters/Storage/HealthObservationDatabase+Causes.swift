package import Availability
import ClusterModel
import GRDB

extension HealthObservationDatabase {
    /// Part of a released migration, so it must never change. `subject` is empty if the cause has none.
    static let causesTable = """
        CREATE TABLE causes (
            at INTEGER NOT NULL, workload TEXT NOT NULL, code TEXT NOT NULL, subject TEXT NOT NULL, heartbeat INTEGER,
            PRIMARY KEY (at, workload, code, subject)
        ) WITHOUT ROWID;
        """

    fileprivate static let causeInsertion = "INSERT OR IGNORE INTO causes VALUES (?, ?, ?, ?, ?)"

    package func record(causes: [RecordedOutageCause]) async throws {
        try await write { db in
            for cause in causes {
                try db.execute(
                    sql: Self.causeInsertion,
                    arguments: [
                        cause.at.milliseconds, cause.workload.description, cause.reason.code.rawValue,
                        cause.reason.subject ?? "", cause.lastHeartbeat?.milliseconds,
                    ]
                )
            }
        }
    }

    /// Returns the causes from 35 days before `window` to an hour after it, because an outage can cross its borders.
    static func causes(in window: TimeRange, _ db: Database) throws -> [RecordedOutageCause] {
        guard try db.tableExists("causes") else { return [] }
        let sql = "SELECT at, workload, code, subject, heartbeat FROM causes WHERE at BETWEEN ? AND ? ORDER BY at"
        let (start, end) = (window.start + .seconds(-35 * 86_400), window.end + .seconds(3600))
        return try Row.fetchAll(db, sql: sql, arguments: [start.milliseconds, end.milliseconds]).compactMap { row in
            // A newer release can write codes that this one does not know.
            guard let workload = WorkloadID(row[1] as String), let code = OutageReason.Code(rawValue: row[2]) else {
                return nil
            }
            let (subject, heartbeat): (String, Int64?) = (row[3], row[4])
            return RecordedOutageCause(
                at: Instant(milliseconds: row[0]),
                workload: workload,
                reason: OutageReason(code, subject: subject.isEmpty ? nil : subject),
                lastHeartbeat: heartbeat.map { Instant(milliseconds: $0) }
            )
        }
    }
}

extension HistoryImportExport {
    static func causes(_ db: Database, _ write: (String) throws -> Void) throws {
        guard try db.tableExists("causes") else { return }
        let rows = try Row.fetchCursor(db, sql: "SELECT at, workload, code, subject, heartbeat FROM causes ORDER BY at")
        while let row = try rows.next() {
            try write(
                line(
                    "cause",
                    ["at": row[0], "name": row[1], "kind": row[2], "body": row[3], "ended": row[4]]
                )
            )
        }
    }

    static func store(_ history: ExportedHistoryParser, causesIn db: Database) throws {
        for line in history.causes {
            try db.execute(
                sql: HealthObservationDatabase.causeInsertion,
                arguments: [line.at, line.name, line.kind, line.body ?? "", line.ended]
            )
        }
    }
}
