import ClusterModel
import Foundation
import PlanModel
import Rollout
import Storage

extension BenchmarkSection {
    /// Measures the journal. Every step of a run waits for a write, and resuming a run reads all events.
    static let journal = BenchmarkSection(
        name: "journal",
        about: "events synced to the disk one by one, and a run rebuilt from them"
    ) {
        let folder = NSTemporaryDirectory() + "evenkeel-bench-\(UUID().uuidString)"
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: folder) }
        let events = JournalBenchmarkData.events
        let bare = try await BenchmarkMeasurement.measuring("bare append + fdatasync", count: events.count) {
            try JournalBenchmarkData.appendBare(events.count, to: folder + "/bare")
        }
        let journal = try SQLiteJournal.open(path: folder + "/journal.sqlite")
        try await journal.begin(JournalBenchmarkData.run)
        let append = try await BenchmarkMeasurement.measuring("journal append + fsync", count: events.count) {
            for event in events {
                try await journal.record(event, run: JournalBenchmarkData.run.id, at: Instant(milliseconds: 0))
            }
        }
        let times = 20
        var rollout = JournalBenchmarkData.rollout
        let replay = try await BenchmarkMeasurement.measuring("replay", count: events.count * times) {
            for _ in 0..<times {
                rollout = JournalBenchmarkData.rollout
                for entry in try await journal.events(of: JournalBenchmarkData.run.id) {
                    rollout.apply(entry.event, at: entry.at)
                }
            }
        }
        guard rollout.conclusion == .finished else { throw CocoaError(.fileReadCorruptFile) }
        return [bare, append.withBaseline(bare), replay]
    }
}

/// Sample journal data: a run of 40 nodes with 9 pods each, in waves of 20.
private enum JournalBenchmarkData {
    private static let waves = (0..<2).map { wave in (0..<20).map { "node-\(wave * 20 + $0)" } }

    static let run = RunMetadata(
        id: "run-1",
        startedAt: Instant(milliseconds: 0),
        startedBy: "bench@host",
        cluster: "bench",
        plan: ""
    )

    static var rollout: RunView {
        let nodes = waves.flatMap { $0 }
        return RunView(
            RunStateMachineConfiguration(
                waves: waves.enumerated().map { Wave(number: $0.offset + 1, rounds: 1, nodes: $0.element, moves: []) },
                steps: Dictionary(uniqueKeysWithValues: nodes.map { ($0, ["patch"]) })
            )
        )
    }

    static let events: [RunEvent] =
        waves.enumerated().flatMap { index, nodes in
            [.waveAdmitted(wave: index + 1, healthy: [])] + nodes.flatMap(events(of:)) + [
                .waveFinished(wave: index + 1)
            ]
        } + [.finished]

    private static func events(of node: String) -> [RunEvent] {
        let pods = (0..<9).flatMap { number -> [RunEvent] in
            let (pod, uid) = (PodID(namespace: "shop", name: "web-\(node)-\(number)"), "\(node)-\(number)")
            return [
                .evictionAdmitted(node: node, pod: pod, uid: uid), .podGone(node: node, pod: pod, uid: uid),
            ]
        }
        let done = PlaybookStepResult(name: "patch", outcome: .done, output: "installed\n")
        return [.cordoned(node: node)] + pods + [
            .drained(node: node), .stepFinished(node: node, step: 0, report: done), .verified(node: node),
            .uncordoned(node: node),
        ]
    }

    /// The baseline: appends `count` lines to a plain file and syncs each to the disk.
    static func appendBare(_ count: Int, to path: String) throws {
        let file = open(path, O_WRONLY | O_CREAT | O_APPEND, 0o600)
        guard file >= 0 else { throw CocoaError(.fileWriteUnknown) }
        defer { close(file) }
        let line = [UInt8](repeating: 0x61, count: 150)
        for _ in 0..<count {
            guard write(file, line, line.count) == line.count, fdatasync(file) == 0 else {
                throw CocoaError(.fileWriteUnknown)
            }
        }
    }
}
