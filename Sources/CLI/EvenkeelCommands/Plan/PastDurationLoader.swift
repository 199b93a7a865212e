import Foundation
import Planning
import Reporting
import Storage
import Support

/// What earlier runs on this cluster, from this machine, tell of how long a plan takes.
struct PastDurationLoader: Sendable {
    private let state: String?
    private let cluster: ClusterName?
    private let playbook: AttachedPlaybook?

    /// As many runs are looked at.
    private static let maxRuns = 10

    /// - Parameters:
    ///   - state: the folder that was named for them.
    ///   - cluster: its name in the state folder; nil where nobody says it.
    init(
        state: String? = nil,
        cluster: ClusterName? = nil,
        playbook: AttachedPlaybook?
    ) {
        (self.state, self.cluster, self.playbook) = (state, cluster, playbook)
    }

    /// A history that cannot be read is said, and not used: a plan is right without it.
    func measured() async -> MeasuredDurations {
        guard state != nil || cluster != nil else { return MeasuredDurations([]) }
        return await measured {
            let file = try StateFolder.file(state: state, cluster: cluster ?? ClusterName(""))
            // Without a name there may well have been none yet.
            guard state != nil || FileManager.default.fileExists(atPath: file) else { return nil }
            return try SQLiteJournal.openForReading(path: file)
        }
    }

    /// The same from a record that is open.
    func measured(in journal: () throws -> SQLiteJournal?) async -> MeasuredDurations {
        do {
            guard let journal = try journal() else { return MeasuredDurations([]) }
            return MeasuredDurations(try await nodes(from: journal))
        } catch {
            Console.printNote("evenkeel: the time estimate ignores earlier runs: \(error)")
            return MeasuredDurations([])
        }
    }

    /// Those of runs with the same playbook.
    private func nodes(from journal: SQLiteJournal) async throws -> [SingleRunReport.Node] {
        var nodes: [SingleRunReport.Node] = []
        for record in try await journal.runs().prefix(Self.maxRuns) {
            let plan = try RunReportLoader.plan(of: record)
            guard name(of: plan.playbook) == name(of: playbook) else { continue }
            let report = try await RunReportLoader.report(on: record, plan, from: journal, at: MonotonicWallClock().now)
            nodes += report.jsonReport.nodes
        }
        return nodes
    }

    private func name(of playbook: AttachedPlaybook?) -> String? {
        playbook.map { URL(fileURLWithPath: $0.file).deletingPathExtension().lastPathComponent }
    }
}
