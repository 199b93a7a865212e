package import ClusterModel

/// Tells what follows from the attempt to take a node out of service, or to return it.
package enum CordonVerdict {
    package enum Cordon: Sendable {
        case answered(CordonOutcome)
        case denied(String)
        /// The login has failed, or has reached another machine. No cordon was requested.
        case machineUnusable(any Error)
    }

    package enum Uncordon: Sendable {
        case answered(UncordonOutcome)
        case denied(String)
    }

    /// - Parameter wasCordoned: true if the run had cordoned the node before this attempt.
    package static func events(after cordon: Cordon, of node: String, wasCordoned: Bool, in run: RunView) -> [RunEvent]
    {
        switch cordon {
        case .answered(.cordoned) where wasCordoned: [.foundUncordoned(node: node), .cordoned(node: node)]
        case .answered(.cordoned), .answered(.alreadyOurs): [.cordoned(node: node)]
        case .answered(.gone): [.skipped(node: node, because: .gone)]
        case .answered(.cordonedByOther(let owner)):
            run.acceptsCordon(of: node, by: owner)
                ? [.cordoned(node: node)] : [.skipped(node: node, because: .cordoned(by: owner))]
        case .denied(let reason): [.skipped(node: node, because: .cordonDenied(reason))]
        case .machineUnusable(let error): [.skipped(node: node, because: .unreachable("\(error)"))]
        }
    }

    package static func events(after uncordon: Uncordon, of node: String, in run: RunView) -> [RunEvent] {
        let reason: LocalizableMessage
        switch uncordon {
        case .answered(.uncordoned): return [.uncordoned(node: node)]
        case .answered(.nothingToDo): return [.foundUncordoned(node: node), .uncordoned(node: node)]
        case .answered(.cordonedByOther(let owner)) where run.acceptsCordon(of: node, by: owner):
            return [
                .leftCordoned(
                    node: node,
                    reason: "\(NodeSkipReason.name(ofOwner: owner)) had cordoned the node before this run"
                )
            ]
        case .answered(.cordonedByOther(let owner)) where !run.isAborting && run.nodes[node]?.isSafeToUncordon == true:
            return [.skipped(node: node, because: .cordoned(by: owner))]
        case .answered(.cordonedByOther(let owner)):
            reason =
                "\(NodeSkipReason.name(ofOwner: owner)) took over the cordon during the run"
        case .denied(let message): reason = "uncordon was denied: \(message)"
        }
        if run.isAborting { return [.leftCordoned(node: node, reason: reason)] }
        return [.nodeFailed(node: node, phase: .returning, reason: reason)]
    }
}
