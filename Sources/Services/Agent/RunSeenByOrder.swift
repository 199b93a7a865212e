import Operations
import Orders
import Rollout

/// The facts about a site's last run that decide whether an order may stop, resume or change it.
struct RunSeenByOrder {
    /// The agent pauses a run under this name, followed by the order's serial number.
    static let requesterPrefix = "order "

    var id: String
    var planDigest: String
    var isOfOrder: Bool
    /// Who has paused the run. Empty if it is not paused.
    var pausedBy: [String] = []

    var isPausedByPeople: Bool { pausedBy.contains { !$0.hasPrefix(Self.requesterPrefix) } }
}

extension RunSeenByOrder {
    init(_ status: RunStatusReport) {
        self.init(
            id: status.run,
            planDigest: status.plan,
            isOfOrder: status.isOfOrder,
            pausedBy: status.stoppedBy == .person ? status.stopRequesters : []
        )
    }
}

extension PersistedAgentState {
    /// True if `order` is meant for this run. An order for a group of sites never touches the own runs of a site's people.
    ///
    /// - Parameter order: the part that this site sees of an order that has a target.
    func isTarget(_ run: RunSeenByOrder, of order: WorkOrder) -> Bool {
        if let target = order.recipient?.targetOrder {
            return stagedOrders.contains { $0.progress.order == target && $0.planDigest == run.planDigest }
        }
        // A pause is always safe, so it also stops a run that the desk did not know of.
        if let target = order.recipient?.targetRun, order.action != .pause { return target == run.id }
        if run.isOfOrder || order.sites == nil { return true }
        if order.isForGroup == nil { return order.action == .pause || order.action == .resume }
        return order.action == .resume && !run.pausedBy.isEmpty && !run.isPausedByPeople
    }
}

extension RunStatusReport {
    var marker: RunIDAndStartCount { RunIDAndStartCount(run: run, sessionCount: sessions.count) }
}
