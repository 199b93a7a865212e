import ClusterModel

/// The inputs that all preflight checks share. This is a class only so that checks do not copy its large values.
final class PreflightContext {
    let indexed: IndexedCluster
    let ledger: DisruptionLimitTable
    let request: PlanRequest
    let waivers: ActiveWaivers
    let estimates: DurationEstimates
    let playbook: EmbeddedPlaybook?
    /// Unfinished maintenance by other controllers or users, by node name.
    let externalMaintenance: [String: ExternalMaintenance]
    /// The upgrade rules of the cluster's Kubernetes distribution.
    let upgradeRules: VersionSkewPolicy

    init(
        indexed: IndexedCluster,
        ledger: DisruptionLimitTable,
        request: PlanRequest,
        waivers: ActiveWaivers,
        estimates: DurationEstimates,
        playbook: EmbeddedPlaybook?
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
    var wording: OrchestratorWording { indexed.cluster.wording }

    func nodeName(_ node: Int) -> String { indexed.node(node).name }

    /// Returns the waiver that turns such an obstacle into a warning, or nil if there is none.
    func waiver(for rule: Finding.Rule, subjects: [String]) -> Waiver? {
        acceptsWaivers(for: rule) ? waivers.matchingWaiver(for: rule, subjects) : nil
    }

    /// False for rules about unschedulable pods if the nodes do not come back, because no pod can then wait for
    /// its node.
    func acceptsWaivers(for rule: Finding.Rule) -> Bool {
        request.letsPodsWait || !ActiveWaivers.placementRules.contains(rule)
    }

    /// Describes how long a pod is Pending if it waits for this node.
    func waitDuration(for node: Int) -> LocalizableMessage {
        if !request.returnsNodes { return "until somebody uncordons it" }
        return "for \(ResourceQuantityFormatter.text(estimates.round + maintenanceTime(of: node)))"
    }

    /// Describes how long a workload is down if it runs only on this node.
    ///
    /// - Parameter isEvicted: True if the drain evicts its pods. Otherwise they stop only when the machine goes down.
    func outageDuration(on node: Int, isEvicted: Bool = true) -> LocalizableMessage {
        if !request.returnsNodes { return "until \(nodeName(node)) is back" }
        return isEvicted ? waitDuration(for: node) : "for \(ResourceQuantityFormatter.text(maintenanceTime(of: node)))"
    }

    private func maintenanceTime(of node: Int) -> TimeEstimate {
        estimates.maintenanceByNode[nodeName(node)] ?? estimates.maintenance
    }
}
