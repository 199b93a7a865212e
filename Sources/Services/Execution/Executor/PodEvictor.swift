import BackendAPI
import ClusterModel
import Rollout
import Support

/// Evicts and deletes pods. It first moves a primary role away, or starts the replacement, where that is possible.
actor PodEvictor: RunPart {
    unowned let executor: RunExecutor
    private let dataOwners: DataOwnerCheck
    /// The UIDs of database pods that have handed their primary role over. Their labels might still mark them as primary.
    private var formerPrimaries: Set<String> = []
    /// By UID: the evicted pods for which this process has not yet tried to complete a start-first move.
    private var admittedEvictions: [String: PodID] = [:]

    init(_ executor: RunExecutor, dataOwners: DataOwnerCheck) {
        self.executor = executor
        self.dataOwners = dataOwners
    }

    func evict(_ pod: PodID, _ uid: String, from node: String) async throws -> [RunEvent] {
        let verdict = EvictionVerdict(of: pod, uid: uid, on: node, waiver: nil)
        var objection = try await dataOwners.problem(beforeEvicting: pod)
        if objection == nil { objection = try await switchPrimary(pod, uid) }
        if let objection { return logged(verdict.event(afterObjection: objection, in: run, at: time.now)) }
        let move = try await beginStartFirstMove(of: pod, uid)
        let answer = if let move { move } else { try await control.evict(pod: pod, uid: uid) }
        return logged(verdict.event(after: answer, in: run, at: time.now))
    }

    func delete(
        _ pod: PodID,
        _ uid: String,
        from node: String,
        by waiver: LocalizableMessage
    ) async throws -> [RunEvent] {
        let answer = try await control.delete(pod: pod, uid: uid)
        return logged(
            EvictionVerdict(of: pod, uid: uid, on: node, waiver: waiver).event(after: answer, in: run, at: time.now)
        )
    }

    private func logged(_ event: RunEvent) -> [RunEvent] {
        if case .evictionRefused(let node, let pod, _, _, let retryAt) = event {
            let fields = ["node": node, "pod": "\(pod)"]
            DebugLog.retry("eviction", delay: retryAt.since(time.now), reason: "the eviction was refused", fields)
        }
        return [event]
    }

    // MARK: Switchover

    /// If the pod is a database primary, moves that role to another pod before the eviction. A planned switchover is
    /// faster than a failover.
    ///
    /// - Returns: the reason for a failure, or nil.
    private func switchPrimary(_ pod: PodID, _ uid: String) async throws -> LocalizableMessage? {
        guard let switchOver = checks.switchOver, !formerPrimaries.contains(uid) else { return nil }
        guard let primary = run.cluster?.snapshot.pod(pod), primary.uid == uid, primary.isPrimary else {
            return nil
        }
        if let reason = try await switchOver(primary, newPrimary(replacing: primary)) {
            return "switchover failed: \(reason)"
        }
        formerPrimaries.insert(uid)
        return nil
    }

    /// Chooses the new primary. Prefers a pod whose node needs no more maintenance.
    private func newPrimary(replacing primary: Pod) -> Pod? {
        let run = run
        let others = (run.cluster?.snapshot.pods ?? []).filter { pod in
            pod.workload == primary.workload && pod.id != primary.id && pod.isHealthy
                && run.nodes[pod.node ?? ""]?.isCordoned != true
        }
        let settled = others.first { pod in
            run.nodes[pod.node ?? ""].map { [.returned, .recovered, .skipped].contains($0.phase) } ?? true
        }
        return settled ?? others.first
    }

    // MARK: Start-first moves

    /// Nil if the pod must be evicted as usual.
    private func beginStartFirstMove(of pod: PodID, _ uid: String) async throws -> EvictionOutcome? {
        guard let moves = control.startFirstMoves,
            EvictionLimits.startsReplacementFirst(of: pod, uid: uid, in: run)
        else {
            return nil
        }
        let isByDefault = run.cluster?.pod(pod)?.startsFirstByDefault == true
        do {
            return try await moves.beginMove(of: pod, uid: uid, askingWebhooks: isByDefault)
        } catch ClusterAPIError.refused(let reason) where isByDefault, ClusterAPIError.denied(let reason)
            where isByDefault
        {
            report(StartFirstShortcoming.evicted(reason: reason).notice(about: pod))
            return nil
        }
    }

    func apply(_ event: RunEvent) {
        if case .evictionAdmitted(_, let pod, let uid) = event { admittedEvictions[uid] = pod }
        if case .podGone(_, _, let uid) = event { admittedEvictions[uid] = nil }
    }

    /// Returns the work that completes each newly admitted move. After a resume, that is all pods that are still leaving.
    func takeMovesToComplete() -> [@Sendable () async -> Void] {
        guard !admittedEvictions.isEmpty, let cluster = run.cluster else { return [] }
        defer { admittedEvictions = [:] }
        guard let moves = control.startFirstMoves else { return [] }
        return admittedEvictions.compactMap { uid, id in
            guard let pod = cluster.pod(id), pod.uid == uid, pod.startsFirst, !pod.terminating else { return nil }
            // A halt has rolled the move back, and the drain still waits for the pod.
            let beginsAgain = !run.isAborting && pod.node.flatMap { run.nodes[$0]?.leaving[uid] } != nil
            return { [report = executor.ports.report] in
                do {
                    if beginsAgain { _ = try await moves.beginMove(of: id, uid: uid, askingWebhooks: false) }
                    guard let shortcoming = try await moves.completeMove(of: id, uid: uid) else { return }
                    report(shortcoming.notice(about: id))
                } catch {
                    DebugLog.dropped(error)
                    if !(error is CancellationError) { report(.notice("could not move \(id): \(error)")) }
                }
            }
        }
    }
}

extension StartFirstShortcoming {
    fileprivate func notice(about pod: PodID) -> RunProgressUpdate {
        switch self {
        case .stoppedInService(let reason):
            .notice(
                "requests to \(pod) may fail while it shuts down. Evenkeel did not remove the pod from its Service "
                    + "first, because \(reason). Add a 5-second preStop sleep to avoid failed requests"
            )
        case .evicted(let reason):
            .notice(
                "falling back to evicting \(pod), because a replacement pod could not be started beforehand: \(reason)"
            )
        }
    }
}
