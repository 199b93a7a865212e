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

    /// The maximum number of earlier runs whose durations are read, starting with the newest run.
    private static let maxRuns = 10

    /// Creates the loader for one cluster.
    ///
    /// - Parameters:
    ///   - state: the folder in which runs are recorded, if the user has named one.
    ///   - cluster: the cluster's name in the records of its runs; nil if unknown.
    init(
        state: String? = nil,
        cluster: ClusterIdentity? = nil,
        playbook: EmbeddedPlaybook?
    ) {
        (self.state, self.cluster, self.playbook) = (state, cluster, playbook)
    }

    /// Returns the durations that earlier runs have measured. If the journal cannot be read, the problem is reported
    /// and ignored, because a plan is valid without these durations.
    func measured() async -> PastRunDurations {
        guard state != nil || cluster != nil else { return PastRunDurations([]) }
        return await measured {
            let file = try StateFolder.file(state: state, cluster: cluster ?? ClusterIdentity(""))
            // If the user has named no state folder, a missing journal is not an error: there may have been no run yet.
            guard state != nil || FileManager.default.fileExists(atPath: file) else { return nil }
            return try SQLiteJournal.openForReading(path: file)
        }
    }

    /// Returns the measured durations from an open journal.
    func measured(in journal: () throws -> SQLiteJournal?) async -> PastRunDurations {
        do {
            guard let journal = try journal() else { return PastRunDurations([]) }
            return PastRunDurations(try await nodes(from: journal))
        } catch {
            Console.printNote("evenkeel: the time estimate ignores earlier runs: \(error)")
            return PastRunDurations([])
        }
    }

    /// Returns the report of each node that recent runs have maintained. Uses only runs whose playbook has the same
    /// name as the playbook of the new plan.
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
