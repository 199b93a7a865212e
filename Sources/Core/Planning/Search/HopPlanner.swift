package import ClusterModel

/// Plans a campaign: the nodes that can leave service, in as few waves as it finds, a place for every pod they evict,
/// and a finding for every node that cannot leave.
///
/// The same arguments give the same plan.
package struct HopPlanner: Sendable {
    private let cluster: Cluster
    private let policy: MaintenancePolicy
    private let request: PlanRequest
    private let playbook: AttachedPlaybook?
    private let createdAt: Instant
    private let estimates: DurationEstimates
    /// How many ways to search are tried at most.
    package var effort = HopPlanner.defaultEffort
    /// What the plan tells beside its waves.
    package var detail = PlanDetail.everything
    /// See ``CampaignPlanner/machineFindings``.
    var machineFindings: [Finding] = []
    /// See ``Policy/ownCordons(in:)``.
    var ownCordons: [Waiver] = []
    /// If set, the search keeps only drafts that pass it. That costs a proof for each better draft.
    var draftProof: PlanVerification?

    package static let defaultEffort = 800

    /// - Parameters:
    ///   - playbook: what a run does on each node; the plan carries it along.
    ///   - createdAt: when the cluster was read; what waivers are held against.
    ///   - estimates: how long pods are away that wait for their node.
    package init(
        cluster: Cluster,
        policy: MaintenancePolicy,
        request: PlanRequest,
        playbook: AttachedPlaybook? = nil,
        createdAt: Instant,
        estimates: DurationEstimates = DurationEstimates()
    ) {
        self.cluster = cluster
        self.policy = policy
        self.request = request
        self.playbook = playbook
        self.createdAt = createdAt
        self.estimates = estimates
    }

    /// Never fails: what cannot be planned is an obstacle among the plan's findings, and the rest is planned.
    package func plan() -> Plan {
        let waivers = ActiveWaivers(policy: policy, moment: createdAt, ownCordons: ownCordons)
        let indexed = IndexedCluster(cluster, waivers: waivers, letsPodsWait: request.letsPodsWait)
        let ledger = DisruptionBudgetLedger(cluster: cluster, defaultBudget: policy.defaultBudget, waivers: waivers)
        let context = PreflightContext(
            indexed: indexed,
            ledger: ledger,
            request: request,
            waivers: waivers,
            estimates: estimates,
            playbook: playbook
        )
        var preflight = PreflightRunner(context: context, detail: detail)
        preflight.runBeforeSearch(machineFindings: machineFindings)
        let task = drainTask(for: preflight.report.drainableNodes, indexed)
        var start = SearchState(indexed: indexed, ledger: ledger, task: task)
        start.podsWaitingForNode = preflight.report.podsWaitingForNode
        let writer = DraftWaveConverter(
            indexed: indexed,
            ledger: ledger,
            task: task,
            currentPods: cluster.pods,
            version: request.targetVersion
        )
        let search = MultiStrategyWaveSearch(
            indexed: indexed,
            ledger: ledger,
            effort: effort,
            maxRounds: estimates.maxRounds,
            isValid: draftCheck(writer)
        )
        let (draft, end) = search.best(from: start)
        let planned = draft.waves.flatMap(\.nodes)
        let settled = Set(planned + draft.unplanned)
        let untriedNodes = task.nodes.filter { !settled.contains($0) }
        preflight.runAfterSearch(WaveSearchOutcome(draft: draft, start: start, end: end, untriedNodes: untriedNodes))
        let bounds = PlanCostLowerBoundCalculator(
            indexed: indexed,
            ledger: ledger,
            task: drainTask(for: planned, indexed),
            podsWaitingForNode: end.podsWaitingForNode
        )
        return Plan(
            request: request,
            policy: policy,
            playbook: playbook,
            createdAt: createdAt,
            anonymizedAt: cluster.anonymizedAt,
            waves: writer.waves(draft.waves),
            findings: preflight.report.findings.inReadingOrder,
            bounds: bounds.bounds
        )
    }

    private func draftCheck(_ writer: DraftWaveConverter) -> (PlanDraft) -> Bool {
        guard let draftProof else { return { _ in true } }
        var verifier = PlanVerifier(cluster: cluster, policy: policy, request: request)
        verifier.ownCordons = ownCordons
        return { [verifier] draft in
            let plan = Plan(
                request: request,
                policy: policy,
                createdAt: createdAt,
                waves: writer.waves(draft.waves),
                findings: [],
                bounds: PlanCostLowerBounds(waves: 0, rounds: 0, evictions: 0)
            )
            return draftProof(verifier, plan).isEmpty
        }
    }

    private func drainTask(for nodes: [Int], _ indexed: IndexedCluster) -> DrainTask {
        let nodes = nodes.sorted()
        let members = nodes.filter(indexed.isControlPlane)
        // A database's primary then hands over to a pod that has moved already.
        let controlPlane =
            members.filter { !indexed.primaryNodes.contains($0) } + members.filter { indexed.primaryNodes.contains($0) }
        return DrainTask(
            servers: controlPlane.filter(indexed.servesAPI),
            etcdNodes: controlPlane.filter { !indexed.servesAPI($0) },
            workers: nodes.filter { !indexed.isControlPlane($0) },
            limits: WaveMaxUnavailableNodes(policy, cluster),
            controlPlaneFirst: request.targetVersion != nil,
            leaders: Set(nodes.filter { cluster.leaders.contains(cluster.nodes[$0].name) }),
            primaryNodes: indexed.primaryNodes.intersection(nodes.filter { !indexed.isControlPlane($0) }),
            canary: policy.canary?.nodes,
            returnsNodes: request.returnsNodes
        )
    }
}
