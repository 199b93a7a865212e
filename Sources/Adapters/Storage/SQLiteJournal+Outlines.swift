package import Availability
package import ClusterModel
import FoundationEssentials
import GRDB

/// When a run was active. It is read without the plan and the events, so a report can choose among years of runs.
package struct RunOutline: Hashable, Sendable {
    package var id: String
    package var cluster: String
    /// From the start of the run to its last event or health sample, on any computer.
    package var time: TimeRange
}

extension SQLiteJournal {
    /// Opens the file read-only. Nil if there is none.
    package static func openIfPresent(path: String) throws -> SQLiteJournal? {
        FileManager.default.fileExists(atPath: path) ? try openForReading(path: path) : nil
    }

    /// Returns an outline of each run, in the order of ``runs()``.
    package func runOutlines() async throws -> [RunOutline] {
        try await read { db in
            // A search in `runs` reads the plan of each row that it passes. So that table is only scanned, once.
            let sql = """
                WITH heads AS MATERIALIZED (SELECT id, started_at, cluster FROM runs),
                parts AS (
                    SELECT run, min(earliest) AS earliest, max(max(latest, sampled)) AS latest FROM (
                        SELECT run,
                            (SELECT at FROM events WHERE events.run = terms.key ORDER BY sequence LIMIT 1) AS earliest,
                            coalesce(
                                (SELECT at FROM events WHERE events.run = terms.key ORDER BY sequence DESC LIMIT 1), 0
                            ) AS latest,
                            coalesce(
                                (SELECT at FROM samples WHERE samples.run = terms.key ORDER BY sequence DESC LIMIT 1), 0
                            ) AS sampled
                        FROM terms
                    ) GROUP BY run
                )
                SELECT heads.id, cluster, min(started_at, coalesce(earliest, started_at)),
                    max(started_at, coalesce(latest, 0))
                FROM heads LEFT JOIN parts ON parts.run = heads.id
                LEFT JOIN (\(Self.ownRunsSQL)) AS own ON own.key = heads.id
                WHERE heads.id NOT IN (SELECT key FROM terms WHERE key <> run)
                ORDER BY own.number IS NULL, own.number DESC, started_at DESC, heads.id DESC
                """
            return try Row.fetchAll(db, sql: sql).map { row in
                let time = TimeRange(from: Instant(milliseconds: row[2]), to: Instant(milliseconds: row[3]))
                return RunOutline(id: row[0], cluster: row[1], time: time)
            }
        }
    }

    /// Returns the nodes that the run cordoned and did not uncordon, each with the time of its last change.
    ///
    /// - Parameter isManualDrain: if true, a node that the drain has emptied still waits for its uncordon.
    package func openCordons(of run: String, isManualDrain: Bool) async throws -> [String: Instant] {
        // With a single `max`, SQLite takes `kind` from the row that has the maximum.
        let sql = """
            SELECT node, latest FROM (
                SELECT node, max(at) AS latest, kind FROM events WHERE \(Self.ofRunSQL)
                AND kind IN ('cordoned', 'uncordoned', 'deleted'\(isManualDrain ? "" : ", 'retired'")) GROUP BY node
            ) WHERE kind = 'cordoned'
            """
        return try await timesByNode(sql, run)
    }

    /// Returns when the run first cordoned each node.
    package func firstCordons(of run: String) async throws -> [String: Instant] {
        let sql = "SELECT node, min(at) FROM events WHERE \(Self.ofRunSQL) AND kind = 'cordoned' GROUP BY node"
        return try await timesByNode(sql, run)
    }

    private static let ofRunSQL = "run IN (SELECT key FROM terms WHERE terms.run = ?) AND node IS NOT NULL"

    private func timesByNode(_ sql: String, _ run: String) async throws -> [String: Instant] {
        try await read { db in
            var times: [String: Instant] = [:]
            for row in try Row.fetchAll(try db.cachedStatement(sql: sql), arguments: [run]) {
                times[row[0] as String] = Instant(milliseconds: row[1])
            }
            return times
        }
    }
}
