import ClusterModel
import Foundation
package import PlanModel
package import Reporting
import Rollout
package import Storage
import Support

/// Loads what a plan learns from the earlier runs in the local journal: their durations, and the updates that failed.
package struct DurationHistoryLoader: Sendable {
    private let state: String?
    private let cluster: ClusterIdentity?
    private let playbook: PlaybookStoredInPlan?

    /// The maximum number of earlier runs whose durations are read, starting with the newest run.
    private static let maxRuns = 10

    /// - Parameters:
    ///   - state: the folder from `--state-dir`.
    ///   - cluster: the cluster's name; nil if unknown.
    package init(
        state: String? = nil,
        cluster: ClusterIdentity? = nil,
        playbook: PlaybookStoredInPlan?
    ) {
        (self.state, self.cluster, self.playbook) = (state, cluster, playbook)
    }

    /// Loads the durations of earlier runs. An unreadable journal is only reported, because a plan is valid without
    /// them.
    package func load(in context: OperationContext) async -> PastRunDurations {
        await load(in: context, from: openJournal)
    }

    /// An unreadable journal is ignored, because ``load(in:)`` reports it.
    func failedUpdates() async -> FailedUpdates {
        let runs: [RunHistory]? = await tryOrLog {
            guard let journal = try openJournal() else { return [] }
            var runs: [RunHistory] = []
            for record in try await journal.runs().prefix(Self.maxRuns) {
                runs.append(try await RunHistory.read(record, from: journal, isLast: false))
            }
            return runs
        }
        return FailedUpdates(runs ?? [])
    }

    private func openJournal() throws -> SQLiteJournal? {
        guard state != nil || cluster != nil else { return nil }
        let file = try StateFolder.journalPath(state: state, cluster: cluster ?? ClusterIdentity(""))
        // Without `--state-dir`, a missing journal is normal: there might have been no run yet.
        guard state != nil || FileManager.default.fileExists(atPath: file) else { return nil }
        return try SQLiteJournal.openForReading(path: file)
    }

    /// Loads the durations of earlier runs from an open journal.
    package func load(in context: OperationContext, from journal: () throws -> SQLiteJournal?) async -> PastRunDurations
    {
        do {
            guard let journal = try journal() else { return PastRunDurations([]) }
            return try await durations(in: journal, at: context.time.now)
        } catch {
            context.note("the time estimate ignores earlier runs, because they cannot be read: \(error)")
            return PastRunDurations([])
        }
    }

    /// Measures the recent runs that used a playbook of the same name.
    private func durations(in journal: SQLiteJournal, at now: Instant) async throws -> PastRunDurations {
        var nodes: [SingleRunReport.Node] = []
        var preparations: [Double] = []
        for record in try await journal.runs().prefix(Self.maxRuns) {
            let plan = try RunReportLoader.plan(of: record)
            guard name(of: plan.playbook) == name(of: playbook) else { continue }
            let report = try await RunReportLoader.report(on: record, plan, from: journal, at: now)
            nodes += report.nodesWithOwnDrainTimes
            if let seconds = report.preparationSeconds { preparations.append(seconds) }
        }
        return PastRunDurations(nodes, preparationSeconds: preparations)
    }

    private func name(of playbook: PlaybookStoredInPlan?) -> String? {
        playbook.map { URL(fileURLWithPath: $0.file).deletingPathExtension().lastPathComponent }
    }
}
