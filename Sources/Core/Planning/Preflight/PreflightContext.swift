import ClusterModel
import PlanModel

/// The inputs that all preflight checks share. This is a class only so that checks do not copy its large values.
final class PreflightContext {
    let indexed: IndexedCluster
    let ledger: PDBOrDefaultBudgetTable
    let request: PlanRequest
    let waivers: ActiveWaivers
    let estimates: WaveDurationEstimates
    let playbook: PlaybookStoredInPlan?
    /// Unfinished maintenance by other controllers or users, by node name.
    let externalMaintenance: [String: NodeMaintenanceByOthers]
    /// The upgrade rules of the cluster's Kubernetes distribution.
    let upgradeRules: VersionSkewPolicy

    init(
        indexed: IndexedCluster,
        ledger: PDBOrDefaultBudgetTable,
        request: PlanRequest,
        waivers: ActiveWaivers,
        estimates: WaveDurationEstimates,
        playbook: PlaybookStoredInPlan?
    ) {
        self.indexed = indexed
        self.ledger = ledger
        self.request = request
        self.waivers = waivers
        self.estimates = estimates
        self.playbook = playbook
        externalMaintenance = indexed.cluster.externalMaintenance.filter { !$0.value.isOver(at: waivers.moment) }
        upgradeRules = indexed.cluster.skewPolicy
    }

    var cluster: Cluster { indexed.cluster }
    var wording: PlatformSpecificTerminology { indexed.cluster.wording }

    func nodeName(_ node: Int) -> String { indexed.node(node).name }

    /// Finds the user's acceptance (`Waiver`) of this rule for one of the object names in `subjects`.
    func waiver(for rule: Finding.Rule, subjects: [String]) -> Waiver? {
        acceptsWaivers(for: rule) ? waivers.matchingWaiver(for: rule, subjects) : nil
    }

    /// True if the user can override this rule. A pod that fits on no other node must wait for its own node. So
    /// overriding a placement rule requires that the node comes back.
    func acceptsWaivers(for rule: Finding.Rule) -> Bool {
        request.letsPodsWait || !ActiveWaivers.placementRules.contains(rule)
    }

    /// Describes how long an evicted pod is down if it stays Pending until this node is back.
    func waitDuration(for node: Int) -> LocalizableMessage {
        if !request.returnsNodes { return "until someone uncordons the node" }
        return "for \(ResourceQuantityFormatter.text(estimates.round + maintenanceTime(of: node)))"
    }

    /// Describes how long a workload is down if it runs only on this node.
    ///
    /// - Parameter isEvicted: True if the drain evicts the workload's pods. Otherwise the pods stop only when the node
    ///   itself goes down.
    func outageDuration(on node: Int, isEvicted: Bool = true) -> LocalizableMessage {
        if !request.returnsNodes { return "until \(nodeName(node)) is back" }
        return isEvicted ? waitDuration(for: node) : "for \(ResourceQuantityFormatter.text(maintenanceTime(of: node)))"
    }

    private func maintenanceTime(of node: Int) -> EstimatedDurationRange {
        estimates.maintenanceByNode[nodeName(node)] ?? estimates.maintenance
    }
}
