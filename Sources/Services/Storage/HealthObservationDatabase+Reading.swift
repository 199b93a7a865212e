package import Availability
package import ClusterModel
import GRDB

extension HealthObservationDatabase {
    /// Returns the health data for `window`. An outage that crosses its start or end is included completely.
    package func record(in window: TimeRange) async throws -> RecordedClusterHealth {
        try await read { db in
            var record = RecordedClusterHealth()
            let all = try Self.observedPeriods(db)
            record.observedPeriods = all.filter { $0.end > window.start && $0.start < window.end }
            // If nothing was observed in `window`, also ignore the observations outside it.
            let around = record.observedPeriods.isEmpty ? [] : all
            // Observations might begin later than `window` does. To fill that gap, use the last observed period before
            // `window`. Assume that its workloads and nodes still exist.
            let before = all.filter { !$0.isEmpty && $0.end <= window.start }.max { $0.end < $1.end }
            let near = record.observedPeriods.isEmpty ? [] : [before].compactMap(\.self) + record.observedPeriods
            let shared = all.overlaps
            let selections = try Self.selections(db)
            for row in try Row.fetchAll(db, sql: "SELECT id, kind, name, zone FROM subjects") {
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

    /// Returns the complete recorded timelines of these workloads.
    package func history(of workloads: Set<WorkloadID>) async throws -> [WorkloadID: HealthTimeline] {
        try await read { db in
            let spans = try Self.observedPeriods(db)
            var seen: [WorkloadID: HealthTimeline] = [:]
            for workload in workloads {
                let sql = "SELECT id FROM subjects WHERE kind = 'workload' AND name = ?"
                guard let id = try Int64.fetchOne(db, sql: sql, arguments: [workload.description]) else { continue }
                let timeline = HealthTimeline(try Self.healthChanges(of: id, db)).withoutFalseRecoveries(
                    in: spans.overlaps
                )
                seen[workload] = timeline.restricted(to: spans)
            }
            return seen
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
    private static func healthChanges(
        of subject: Int64,
        in window: TimeRange,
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
            if step.at >= window.end, steps.last?.isDown != true { break }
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
