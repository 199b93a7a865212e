import BackendAPI
import ClusterModel
import Rollout
import Support

/// Performs the moves in which the replacement pod starts before the old pod stops.
extension RunExecutor {
    /// False if the pod must be evicted as usual.
    func beginStartFirstMove(of pod: PodID, _ uid: String) async throws -> Bool {
        guard let moves = control.startFirstMoves,
            EvictionLimits.startsReplacementFirst(of: pod, uid: uid, in: stateMachine.run)
        else {
            return false
        }
        let isByDefault = stateMachine.run.cluster?.pod(pod)?.startsFirstByDefault == true
        do {
            return try await moves.beginMove(of: pod, uid: uid)
        } catch ClusterAPIError.refused(let reason) where isByDefault, ClusterAPIError.denied(let reason)
            where isByDefault
        {
            report(StartFirstShortcoming.evicted(reason: reason).notice(about: pod))
            return false
        }
    }

    /// Starts a task for each newly admitted move. After a resume, it does so for all pods that are still leaving.
    func completeStartFirstMoves(in group: inout DiscardingTaskGroup) {
        guard !admittedEvictions.isEmpty, let cluster = stateMachine.run.cluster else { return }
        defer { admittedEvictions = [:] }
        guard let moves = control.startFirstMoves else { return }
        for (uid, id) in admittedEvictions {
            guard let pod = cluster.pod(id), pod.uid == uid, pod.startsFirst, !pod.terminating else { continue }
            // A halt has rolled the move back, and the drain still waits for the pod.
            let beginsAgain =
                !stateMachine.run.isAborting && pod.node.flatMap { stateMachine.run.nodes[$0]?.leaving[uid] } != nil
            group.addTask { [report] in
                do {
                    if beginsAgain { _ = try await moves.beginMove(of: id, uid: uid) }
                    guard let shortcoming = try await moves.completeMove(of: id, uid: uid) else { return }
                    report(shortcoming.notice(about: id))
                } catch {
                    DebugLog.dropped(error)
                    if !(error is CancellationError) { report(.notice("\(id) has not moved: \(error)")) }
                }
            }
        }
    }

    /// Keeps `admittedEvictions` up to date.
    func trackAdmittedEviction(_ event: RunEvent) {
        if case .evictionAdmitted(_, let pod, let uid) = event { admittedEvictions[uid] = pod }
        if case .podGone(_, _, let uid) = event { admittedEvictions[uid] = nil }
    }
}

extension StartFirstShortcoming {
    fileprivate func notice(about pod: PodID) -> RunProgressUpdate {
        switch self {
        case .stoppedInService(let reason):
            .notice(
                "\(pod) stops while it is still in its Service, so a request might fail: \(reason); "
                    + "a preStop hook that sleeps for 5 seconds prevents that"
            )
        case .evicted(let reason): .notice("\(pod) is evicted, because its replacement cannot start first: \(reason)")
        }
    }
}
