import BackendAPI
import Config
import Execution
import Foundation
import Operations
import PlanModel
import Rollout
import Storage
import Support

extension CordonCommandResult {
    /// Records that a user has cordoned these nodes by hand, so that `evenkeel status` and reports show them.
    ///
    /// - Parameter state: the folder from `--state-dir`.
    func recordCordons(on backend: any ClusterBackend, _ settings: Settings, state: String?) async {
        do {
            let name = await ClusterIdentity(of: backend, settings)
            let journal = try SQLiteJournal.open(drains: state, of: name)
            let now = MonotonicWallClock().now
            for node in nodes where node.changed {
                let plan = Plan(
                    request: PlanRequest(purpose: .replace(node: node.node, with: nil), awaitsUncordon: true),
                    policy: MaintenancePolicy(),
                    createdAt: now,
                    waves: [],
                    findings: [],
                    bounds: WaveAndEvictionLowerBounds(waves: 0, rounds: 0, evictions: 0)
                )
                let record = try RunMetadata(
                    drainOf: node.node,
                    plan,
                    cluster: name.name,
                    by: CurrentUser.name,
                    process: CurrentUser.processID,
                    at: now
                )
                try await journal.begin(record)
                for event in [RunEvent.cordoned(node: node.node), .finished] {
                    try await journal.record(event, run: record.id, at: now)
                }
            }
        } catch { Console.printNote("evenkeel: could not record that the nodes are cordoned: \(error)") }
    }

    /// Returns the nodes that `run` or a manual drain has left cordoned, as the state folder knows it.
    static func recordedCordons(
        of run: String?,
        on backend: any ClusterBackend,
        _ settings: Settings,
        state: String?
    ) async -> Set<String> {
        let cluster = await ClusterIdentity(of: backend, settings)
        guard let file = tryOrLog({ try StateFolder.journalPath(state: state, cluster: cluster) }) else { return [] }
        let ofRun = await tryOrLog { () async throws -> [String] in
            let journal = try SQLiteJournal.openForReading(path: file)
            guard let record = try await journal.runs().first(where: { $0.id == run }) else { return [] }
            return try await RunHistory.read(record, from: journal, isLast: false).recorded.cordonedNodes
        }
        return Set(await ManualDrainHistory.cordonedNodes(beside: file).map(\.node) + (ofRun ?? []))
    }

    /// Records a manual uncordon. The journal of `run` is updated only if that run is finished or aborted. Any other
    /// run checks its nodes itself when it resumes.
    ///
    /// - Parameters:
    ///   - run: the run or user that had cordoned the nodes.
    ///   - state: the folder from `--state-dir`.
    func recordUncordons(in run: String, on backend: any ClusterBackend, _ settings: Settings, state: String?) async {
        do {
            let file = try StateFolder.journalPath(state: state, cluster: await ClusterIdentity(of: backend, settings))
            let back = nodes.filter { $0.isStillCordoned != true && $0.isBusy != true && $0.isNotReady != true }.map(
                \.node
            )
            try await ManualDrainHistory.recordUncordon(of: back, at: MonotonicWallClock().now, beside: file)
            guard FileManager.default.fileExists(atPath: file) else { return }
            let journal = try SQLiteJournal.open(path: file)
            guard let record = try await journal.runs().first(where: { $0.id == run }) else { return }
            let history = try await RunHistory.read(record, from: journal, isLast: false)
            guard [.aborted, .finished].contains(history.state) else { return }
            for node in back where history.recorded.nodes[node]?.isCordoned == true {
                try await journal.record(.uncordoned(node: node), run: run, at: MonotonicWallClock().now)
            }
        } catch {
            Console.printNote(
                "evenkeel: could not record that the nodes cordoned by \(run) are back in service: \(error)"
            )
        }
    }
}
