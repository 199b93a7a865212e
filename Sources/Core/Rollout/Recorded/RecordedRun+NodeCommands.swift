package import ClusterModel

/// How far the site's commands have come for one node. It is removed when `afterReturn` has run for an uncordoned node.
package struct NodeCommandProgress: Hashable, Sendable {
    package let beganAt: Instant
    /// True if the process that has begun had the command `afterReturn` in its settings.
    package let needsAfterReturn: Bool
    var hasRunBeforeDrain = false
    /// True if `afterReturn` has run while the node stayed cordoned. It runs again after the uncordon.
    var hasEndedCordoned = false
}

extension RecordedRun {
    /// The nodes for which `afterReturn` has not succeeded since their commands began.
    package var nodesOwedAfterReturn: [String] {
        nodeCommands.filter { $0.value.needsAfterReturn && owesAfterReturn($0.key) }.keys.sorted()
    }

    func owesAfterReturn(_ node: String) -> Bool {
        nodeCommands[node].map { !$0.hasEndedCordoned || nodes[node]?.needsUncordon != true } ?? false
    }

    mutating func applyNodeCommand(_ event: RunEvent, at instant: Instant) {
        switch event {
        case .nodeCommandsBegan(let node, let hasAfterReturn):
            nodeCommands[node] = NodeCommandProgress(beganAt: instant, needsAfterReturn: hasAfterReturn)
        case .beforeDrainFinished(let node, let report):
            nodeCommands[node]?.hasRunBeforeDrain = report.outcome != .failed
        case .afterReturnFinished(let node, let report, _) where report.outcome == .failed:
            let reason: LocalizableMessage = "\(node): \(report.commandFailureMessage)"
            stopReason = stopsOnRequest ? reason : stopReason.map { "\($0); \(reason)" } ?? reason
            stopsOnRequest = false
        case .afterReturnFinished(let node, _, isCordoned: true): nodeCommands[node]?.hasEndedCordoned = true
        case .afterReturnFinished(let node, _, isCordoned: false): nodeCommands[node] = nil
        default: break
        }
    }
}
