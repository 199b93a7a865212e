import Availability
import ClusterModel
import Foundation
import PlanModel
import Rollout
import Storage

extension BenchmarkSection {
    /// Measures the real program. The report on a month must cost at most 1.5 times as much after ten years as after one.
    static let history = BenchmarkSection(
        name: "history",
        about: "the report on one month, with one year and with ten years of weekly runs and observations"
    ) {
        let root = URL(fileURLWithPath: NSTemporaryDirectory() + "evenkeel-bench-\(UUID().uuidString)")
        defer { try? FileManager.default.removeItem(at: root) }
        var results: [BenchmarkMeasurement] = []
        for weeks in [52, 520] {
            let folder = root.appending(path: "\(weeks)")
            try await WeeklyHistory(weeks: weeks).write(to: folder.path)
            let program = ProgramUnderTest(folder: folder, options: ["--state-dir", folder.path])
            let arguments = ["report", "--month", "2025-12", "--time-zone", "UTC", "--output", "json"]
            var attempts: [BenchmarkMeasurement] = []
            for _ in 0..<5 { attempts.append(try await program.measure("\(weeks) weeks", count: 1, arguments)) }
            let median = attempts.sorted { $0.cpuSeconds < $1.cpuSeconds }[2]
            results.append(results.first.map(median.withBaseline) ?? median)
        }
        return results
    }
}

/// The weeks before 2026 in a cluster of 20 nodes and 100 workloads. Each week has one run on all nodes, one restart of
/// `evenkeel watch`, 20 short outages, and one workload that is replaced by a new one.
private struct WeeklyHistory {
    /// A line of `evenkeel history export`. An import writes all runs in one transaction, which is much faster.
    private struct Line: Encodable {
        var type: String
        var version: Int?
        var id, run, by, cluster, plan, kind, name, node, workloads, body: String?
        var at: Instant?
        var sequence, healthy, wanted, observed: Int?
    }

    let weeks: Int
    private static let end = Instant(milliseconds: 1_767_225_600_000)
    private static let week = Duration.seconds(7 * 86_400)
    private static let nodes = (0..<20).map { "node-\($0)" }

    func write(to folder: String) async throws {
        let path = folder + "/journal.sqlite"
        let file = try HealthObservationDatabase.open(path: HealthObservationDatabase.path(beside: path))
        var lines = [Line(type: "evenkeel-history", version: 1)]
        // Weeks are numbered back from the end, so that the last ones are the same in every history.
        for number in (1...weeks).reversed() {
            let start = Self.end + (.zero - Self.week * number)
            try await watch(number, from: start, file)
            lines += try run(number, at: start + .seconds(3 * 86_400))
        }
        let journal = try SQLiteJournal.open(path: path)
        _ = try await HistoryImportExport.import(
            try lines.map { try Self.text($0) },
            journal: journal,
            drains: journal,
            observations: file
        )
        try journal.close()
        try file.close()
    }

    private func watch(_ number: Int, from start: Instant, _ file: HealthObservationDatabase) async throws {
        var present = Self.workloads(in: number).map { Self.observation(of: $0, at: start, healthy: 2) }
        present.append(HealthObservation(at: start, subject: .workload(Self.app(number + 100)), healthy: 0, wanted: 0))
        for node in Self.nodes {
            present.append(HealthObservation(at: start, subject: .node(node), healthy: 1, wanted: 1))
        }
        var changes: [HealthObservation] = []
        for (index, id) in Self.workloads(in: number).prefix(20).enumerated() {
            let at = start + .seconds(1000 + index * 30_000)
            changes.append(Self.observation(of: id, at: at, healthy: 0))
            changes.append(Self.observation(of: id, at: at + .seconds(40), healthy: 2))
        }
        let span = try await file.beginSpan(present, at: start)
        try await file.extendSpan(span, with: changes, until: start + (Self.week - .seconds(10)))
    }

    private func run(_ number: Int, at start: Instant) throws -> [Line] {
        let (id, workloads) = ("run-\(number)", Self.workloads(in: number))
        var waves: [Wave] = []
        var events: [RunEvent] = []
        for (index, node) in Self.nodes.enumerated() {
            waves.append(Wave(number: index + 1, rounds: 1, nodes: [node], moves: []))
            events += [.waveAdmitted(wave: index + 1, healthy: []), .cordoned(node: node)]
            for workload in workloads[(index * 5)..<(index * 5 + 5)] {
                let pod = PodID(namespace: workload.namespace, name: "\(workload.name)-5d8f7c9b4-x2vkq")
                events.append(.evictionAdmitted(node: node, pod: pod, uid: pod.name))
            }
            events += [.drained(node: node), .verified(node: node), .uncordoned(node: node)]
            events.append(.waveFinished(wave: index + 1))
        }
        let plan = Plan(
            request: PlanRequest(purpose: .maintenance),
            policy: MaintenancePolicy(),
            createdAt: start,
            waves: waves,
            findings: [],
            bounds: WaveAndEvictionLowerBounds(waves: 1, rounds: 1, evictions: 0)
        )
        var lines = [
            Line(type: "run", id: id, by: "bench", cluster: "bench", plan: try Self.text(PlanFile(plan)), at: start)
        ]
        for (index, event) in (events + [.finished]).enumerated() {
            var line = Line(type: "event", run: id, node: event.node, at: start + .seconds(index * 20))
            let body = try Self.text(event)
            (line.body, line.kind, line.sequence) = (body, String(body.dropFirst(2).prefix { $0 != "\"" }), index + 1)
            lines.append(line)
        }
        for workload in workloads {
            var line = Line(type: "sample", run: id, kind: "workload", name: "\(workload)", workloads: "", at: start)
            (line.healthy, line.wanted, line.observed) = (2, 2, 1)
            lines.append(line)
        }
        return lines
    }

    private static func workloads(in number: Int) -> [WorkloadID] { (number..<(number + 100)).map(app) }

    private static func app(_ number: Int) -> WorkloadID {
        WorkloadID(kind: "Deployment", namespace: "shop", name: "app\(number)")
    }

    private static func observation(of id: WorkloadID, at instant: Instant, healthy: Int) -> HealthObservation {
        HealthObservation(at: instant, subject: .workload(id), healthy: healthy, wanted: 2)
    }

    private static func text(_ value: some Encodable) throws -> String {
        String(decoding: try JSONEncoder().encode(value), as: UTF8.self)
    }
}
