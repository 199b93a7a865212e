import ClusterModel
import PlanModel

/// Tells what follows from the troubles of the process that executes the run: its API, its disk and its logins.
package enum ProcessVerdict {
    package static let afterFullDisk = RunEvent.drifted(
        reason: "the disk that holds the state directory is full; free up space, then resume the run"
    )

    /// Skips the nodes and machines that this process cannot use. An upgrade skips no machine without a Node object.
    ///
    /// - Parameter unreachable: the reason for each of them, by name.
    package static func skips(of unreachable: [String: String], in run: RunView) -> [RunEvent] {
        let nodes = unreachable.sorted { $0.key < $1.key }.filter { run.nodes[$0.key]?.phase == .pending }
        let tasks = run.recorded.remainingTasks.filter {
            run.recorded.progress(of: $0).startedAt == nil && $0.machine != nil && $0.version == nil
        }
        return nodes.map { .skipped(node: $0.key, because: .unreachable($0.value)) }
            + tasks.compactMap { task in
                unreachable[task.name].map { .taskSkipped(task: task, reason: NodeSkipReason.unreachable($0).text) }
            }
    }

    /// A user who rolls a node back while the API is down has decided that it has failed.
    package static func failure(beforeUndoOf node: String, in run: RunView) -> RunEvent? {
        guard run.spec.isWithoutAPI, let progress = run.nodes[node], progress.phase != .failed else { return nil }
        return .nodeFailed(
            node: node,
            phase: progress.phase,
            reason: "the API server has been unreachable since a playbook step ran on \(node)"
        )
    }

    /// The run cannot go on without its API. A later process can resume it.
    package static func halt(afterAPIError error: String, isUnreachable: Bool) -> RunEvent {
        .halted(reason: "\(error)", code: isUnreachable ? .clusterUnreachable : .other)
    }

    /// Stops the run in an orderly way, because the API might refuse further requests too.
    ///
    /// - Parameter effect: the action whose request has failed. Nil for the renewal of the Lease.
    package static func events(afterAPIError error: String, of effect: RunEffect?, in run: RunView) -> [RunEvent] {
        if run.stopReason == nil { return [.drifted(reason: "\(error)")] }
        // The run is already stopping, so it does not retry an update of its taints.
        if case .steer(let nodes, _, _) = effect { return [.steered(nodes: nodes, failure: "\(error)")] }
        guard let node = effect?.node, let progress = run.nodes[node] else { return [] }
        if run.isAborting { return [.leftCordoned(node: node, reason: "\(error)")] }
        // An eviction for rebalancing is no part of the node's maintenance.
        if progress.phase == .recovered { return [] }
        // After a failure in the phase `returning`, the run makes no further attempt to give the node back.
        let isReturning = effect == .uncordon(node: node) || progress.phase == .failed
        let failure = RunEvent.nodeFailed(
            node: node,
            phase: isReturning ? .returning : progress.phase,
            reason: "\(error)"
        )
        if isReturning || progress.isUntouched { return [failure] }
        // The steps have not caused this failure, so they are not undone.
        return [failure, .leftCordoned(node: node, reason: "its maintenance did not finish")]
    }
}
