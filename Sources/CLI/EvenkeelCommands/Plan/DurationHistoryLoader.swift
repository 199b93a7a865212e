import Foundation
import Planning
import Reporting
import Storage
import Support

/// Loads the durations of earlier runs on this cluster from the local journal, to estimate how long a plan takes.
struct DurationHistoryLoader: Sendable {
    private let state: String?
    private let cluster: ClusterIdentity?
    private let playbook: EmbeddedPlaybook?

    /// The number of most recent runs that are read.
    private static let maxRuns = 10

    /// - Parameters:
    ///   - state: the state folder that the user has named, if any.
    ///   - cluster: the cluster's name in the state folder; nil if unknown.
    init(
        state: String? = nil,
        cluster: ClusterIdentity? = nil,
        playbook: EmbeddedPlaybook?
    ) {
        (self.state, self.cluster, self.playbook) = (state, cluster, playbook)
    }

    /// Returns the durations that earlier runs have measured. If the journal cannot be read, the problem is reported
    /// and ignored, because a plan is valid without these durations.
    func measured() async -> MeasuredDurations {
        guard state != nil || cluster != nil else { return MeasuredDurations([]) }
        return await measured {
            let file = try StateFolder.file(state: state, cluster: cluster ?? ClusterIdentity(""))
            // In the default folder, a missing journal is normal: there may have been no run yet.
            guard state != nil || FileManager.default.fileExists(atPath: file) else { return nil }
            return try SQLiteJournal.openForReading(path: file)
        }
    }

    /// Returns the measured durations from an open journal.
    func measured(in journal: () throws -> SQLiteJournal?) async -> MeasuredDurations {
        do {
            guard let journal = try journal() else { return MeasuredDurations([]) }
            return MeasuredDurations(try await nodes(from: journal))
        } catch {
            Console.printNote("evenkeel: the time estimate ignores earlier runs: \(error)")
            return MeasuredDurations([])
        }
    }

    /// Returns the node reports of recent runs with the same playbook.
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

    private func name(of playbook: EmbeddedPlaybook?) -> String? {
        playbook.map { URL(fileURLWithPath: $0.file).deletingPathExtension().lastPathComponent }
    }
}
