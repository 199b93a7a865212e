package import Availability
package import ClusterModel
import GRDB

extension HealthObservationDatabase {
    /// Returns the health data for `window`. An outage that crosses its start or end is included completely.
    package func record(in window: TimeRange) async throws -> RecordedClusterHealth {
        try await read { [file] db in
            var record = RecordedClusterHealth()
            record.causes = try Self.causes(in: window, db)
            record.notes = try Self.notes(in: window.surroundings, db, file)
            record.orchestrator = try Self.orchestrator(db)
            let all = try Self.observedPeriods(around: window, db)
            record.observedPeriods = all.filter { $0.end > window.start && $0.start < window.end }
            // If nothing was observed in `window`, also ignore the observations outside it.
            let around = record.observedPeriods.isEmpty ? [] : all
            // Observations might begin later than `window` does. To fill that gap, use the last observed period before
            // `window`. Assume that its workloads and nodes still exist.
            let before = all.filter { !$0.isEmpty && $0.end <= window.start }.max { $0.end < $1.end }
            let near = record.observedPeriods.isEmpty ? [] : [before].compactMap(\.self) + record.observedPeriods
            let shared = all.overlaps
            let selections = try Self.selections(db)
            for row in try Self.subjects(around: window, db) {
                guard let subject = HealthObservation.ObservedObject(kind: row[1], name: row[2]) else { continue }
                let id: Int64 = row[0]
                var timeline = HealthTimeline(try Self.healthChanges(of: id, in: window, db)).withoutFalseRecoveries(
                    in: shared
                )
                if timeline.dataPoints.isEmpty { continue }
                if case .node = subject { timeline = timeline.withAbsenceAsDowntime }
                timeline = timeline.restricted(to: timeline.isDown(atBorderOf: window) ? around : near)
                switch subject {
                case .workload(let workload): record.workloads[workload] = timeline
                case .budget(let budget):
                    record.budgets[budget] = timeline
                    record.workloadsByPDB[budget] = selections[id, default: []]
                case .node(let name):
                    record.nodes[name] = timeline
                    record.zones[name] = row[3]
                case .schedulable(let node): record.schedulable[node] = timeline
                }
            }
            return record
        }
    }

    /// Returns the timelines of these workloads, from their last healthy time before `window` to their first one after
    /// it.
    package func history(
        of workloads: Set<WorkloadID>,
        around window: TimeRange
    ) async throws -> [WorkloadID: HealthTimeline] {
        try await read { db in
            let spans = try Self.observedPeriods(around: window, db)
            var seen: [WorkloadID: HealthTimeline] = [:]
            for workload in workloads {
                let sql = "SELECT id FROM subjects WHERE kind = 'workload' AND name = ?"
                guard let id = try Int64.fetchOne(db, sql: sql, arguments: [workload.description]) else { continue }
                let changes = try Self.healthChanges(of: id, in: window, untilUpAfterIt: true, db)
                let timeline = HealthTimeline(changes).withoutFalseRecoveries(in: spans.overlaps)
                seen[workload] = timeline.restricted(to: spans)
            }
            return seen
        }
    }

    /// Returns the objects, except those deleted long before `window` or created after it. A workload stays while a PDB
    /// that once selected it does, or else the PDB would make it look present.
    private static func subjects(around window: TimeRange, _ db: Database) throws -> [Row] {
        let sql = """
            WITH present AS MATERIALIZED (
                SELECT id FROM subjects WHERE (
                    SELECT at >= ?1 OR wanted > 0 OR healthy > 0 FROM observations WHERE subject = subjects.id
                    ORDER BY at DESC LIMIT 1
                ) AND (SELECT min(at) FROM observations WHERE subject = subjects.id) < ?2
            )
            SELECT id, kind, name, zone FROM subjects WHERE id IN present
            OR (kind = 'workload' AND name IN (SELECT workload FROM selections WHERE budget IN present))
            """
        let limits: StatementArguments = [window.surroundings.start.milliseconds, window.end.milliseconds]
        return try Row.fetchAll(db, sql: sql, arguments: limits)
    }

    /// Returns the observed periods in the surroundings of `window`, and the last one before them, the earliest first.
    private static func observedPeriods(around window: TimeRange, _ db: Database) throws -> [TimeRange] {
        let sql = """
            SELECT started, ended FROM spans
            WHERE ended >= coalesce((SELECT max(ended) FROM spans WHERE ended <= ?1 AND ended > started), ?1)
            AND started < ?2 ORDER BY started
            """
        let limits: StatementArguments = [window.surroundings.start.milliseconds, window.surroundings.end.milliseconds]
        return try Row.fetchAll(db, sql: sql, arguments: limits).map { row in
            TimeRange(from: Instant(milliseconds: row[0]), to: Instant(milliseconds: row[1]))
        }
    }

    /// Returns all observed periods, the earliest first.
    static func observedPeriods(_ db: Database) throws -> [TimeRange] {
        try Row.fetchAll(db, sql: "SELECT started, ended FROM spans ORDER BY started").map { row in
            TimeRange(from: Instant(milliseconds: row[0]), to: Instant(milliseconds: row[1]))
        }
    }

    /// Returns all recorded health changes of one observed object, such as a workload or a node.
    static func healthChanges(of subject: Int64, _ db: Database) throws -> [HealthTimeline.DataPoint] {
        let sql = "SELECT at, healthy, wanted FROM observations WHERE subject = ? ORDER BY at"
        return try Row.fetchAll(db, sql: sql, arguments: [subject]).map(HealthTimeline.DataPoint.init)
    }

    /// Returns the health changes of a workload or other object in `window`. An outage that crosses the start or end is
    /// included completely.
    ///
    /// - Parameter untilUpAfterIt: also reads on if the object is up at the end of `window`, because a run can have
    ///   seen it down then.
    private static func healthChanges(
        of subject: Int64,
        in window: TimeRange,
        untilUpAfterIt: Bool = false,
        _ db: Database
    ) throws -> [HealthTimeline.DataPoint] {
        let statement = try db.cachedStatement(
            sql: """
                SELECT at, healthy, wanted FROM observations WHERE subject = ?1 AND at >= coalesce(
                    (SELECT max(at) FROM observations WHERE subject = ?1 AND at <= ?2 AND wanted > 0 AND healthy > 0), 0
                ) ORDER BY at
                """
        )
        let rows = try Row.fetchCursor(statement, arguments: [subject, window.start.milliseconds])
        var steps: [HealthTimeline.DataPoint] = []
        while let row = try rows.next() {
            let step = HealthTimeline.DataPoint(row)
            let needsMore = untilUpAfterIt && steps.last.map { $0.at < window.end } ?? true
            if step.at >= window.end, steps.last?.isDown != true, !needsMore { break }
            steps.append(step)
        }
        return steps
    }
}

extension HealthTimeline.DataPoint {
    fileprivate init(_ row: Row) {
        self.init(at: Instant(milliseconds: row[0]), healthy: row[1], wanted: row[2])
    }
}

extension HealthTimeline {
    /// True if the observed object is down at the start or the end of the time range `window`.
    fileprivate func isDown(atBorderOf window: TimeRange) -> Bool {
        [window.start, window.end + .milliseconds(-1)].contains { dataPoint(at: $0)?.isDown ?? false }
    }
}
