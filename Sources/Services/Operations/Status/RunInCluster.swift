import Availability
package import BackendAPI
import ClusterModel
import Execution
import Foundation
package import Reporting
import Rollout
import Storage
package import Support

/// The last run as the cluster has it, for a computer that lacks its journal. It has neither the output of steps nor
/// health samples.
package struct RunInCluster: Sendable {
    /// A file that `evenkeel watch` keeps, so that reports know the run after the cluster has the next one.
    private struct Saved: Codable {
        var copy: String
        var isActive: Bool
        var seenAt: Instant
    }

    private let text: String
    private let copy: RunStateStoredInCluster
    /// True if the run holds the cluster's Lease.
    package let isActive: Bool

    private static let filePrefix = "cluster-run-"
    private static let leaseInterval: Duration = .seconds(5)
    /// A copy can have a megabyte, so it is read less often than the Lease.
    private static let copyIntervals: (active: Duration, idle: Duration) = (.seconds(30), .seconds(300))

    private init(text: String, lock: (String) -> Bool) throws {
        do { copy = try RunStateStoredInCluster(text: text) } catch {
            DebugLog.dropped(error)
            throw FatalRunError.unreadableCopy
        }
        (self.text, isActive) = (text, lock(copy.run.id))
    }

    /// Nil if the cluster has no run.
    package static func read(from backend: any ClusterBackend) async throws -> RunInCluster? {
        guard let store = backend.runStateStore else { return nil }
        // The Lease is read first, so that a run which ends in between does not look crashed.
        let lock = try await backend.lock()
        return try await store.loadRunState().map { stored in
            try RunInCluster(text: stored.text) { lock?.isExpired == false && lock?.holder.hasPrefix("\($0) ") == true }
        }
    }

    package var id: String { copy.run.id }
    package var cluster: String { copy.run.cluster }
    /// Who has executed the run last, as `USER@HOST`.
    package var user: String { copy.user }

    package func history() throws -> RunHistory {
        var history = RunHistory(copy.run, try ParsedPlanWithRawJSON(of: copy.run).plan, hasProcess: isActive)
        history.add(copy.replayEvents)
        return history
    }

    package func entry() throws -> AvailabilityHistory.RunLoadedFromJournal {
        let plan = try ParsedPlanWithRawJSON(of: copy.run).plan
        var entry = AvailabilityHistory.RunLoadedFromJournal(
            run: copy.run,
            plan: plan,
            events: copy.replayEvents,
            samples: []
        )
        entry.isActive = isActive
        return entry
    }

    /// Saves the runs of other computers beside the journal, until the task is cancelled.
    package static func follow(
        _ backend: any ClusterBackend,
        beside journal: String,
        time: any WallClock,
        note: @Sendable (String) -> Void
    ) async throws {
        var last: (holder: String?, at: Instant)?
        var hasReportedRefusal = false
        while true {
            do {
                let holder = try await backend.lock().flatMap { $0.isExpired ? nil : $0.holder }
                let interval = holder == nil ? copyIntervals.idle : copyIntervals.active
                if last.map({ $0.holder != holder || time.now.since($0.at) >= interval }) ?? true {
                    last = (holder, time.now)
                    try await read(from: backend)?.save(beside: journal, at: time.now)
                }
            } catch ClusterAPIError.denied(let reason) where !hasReportedRefusal {
                hasReportedRefusal = true
                note(
                    """
                    evenkeel: cannot read the run state in the cluster, so reports will not list runs from other \
                    hosts. Apply docs/rbac.yaml to grant access. API error: \(reason)
                    """
                )
            } catch  where !Task.isCancelled {
                DebugLog.dropped(error)
            }
            try await time.sleep(until: time.now + leaseInterval)
        }
    }

    private func save(beside journal: String, at now: Instant) async throws {
        if await JournalLocation(stateFolder: StateFolder.folder(of: journal)).hasRun(id) { return }
        let name = Self.filePrefix + id.filter { $0.isLetter || $0.isNumber || $0 == "-" } + ".json"
        try StateFolder.write(
            JSONEncoder().encode(Saved(copy: text, isActive: isActive, seenAt: now)),
            as: name,
            beside: journal
        )
    }

    /// The saved runs that may have lasted until `start`.
    static func saved(beside journal: String, since start: Instant, now: Instant) throws -> [RunInCluster] {
        let folder = StateFolder.folder(of: journal)
        let names = try FileManager.default.contentsOfDirectory(atPath: folder)
        return try names.filter { $0.hasPrefix(filePrefix) && $0.hasSuffix(".json") }.sorted().compactMap { name in
            let file = URL(filePath: "\(folder)/\(name)")
            guard let saved = tryOrLog({ try JSONDecoder().decode(Saved.self, from: Data(contentsOf: file)) }) else {
                throw UserError(
                    "\(file.path) is corrupt: restore the file, or delete it to leave that run out of reports"
                )
            }
            let impact = VoluntaryDisruptions.impactInterval(of: TimeRange(from: saved.seenAt, to: saved.seenAt))
            if impact.end < start { return nil }
            return try RunInCluster(text: saved.copy) { _ in
                saved.isActive && now.since(saved.seenAt) < copyIntervals.active * 3
            }
        }
    }
}
