package import ClusterModel
package import PlanModel
import Verifier

/// Plans the waves for one pass over the nodes, such as the upgrade from 1.34 to 1.35.
///
/// Uses as few waves as possible. Nodes that cannot be drained get findings. The result is deterministic.
package struct SinglePassWavePlanner: Sendable {
    private let cluster: Cluster
    private let policy: MaintenancePolicy
    private let request: PlanRequest
    private let playbook: PlaybookStoredInPlan?
    private let createdAt: Instant
    private let estimates: WaveDurationEstimates
    /// The maximum number of strategies to try in the search for waves.
    package var effort = SinglePassWavePlanner.defaultEffort
    /// How much information the plan contains besides its waves.
    package var detail = PlanExplanationDepth.everything
    /// The findings of the playbook's checks on the nodes. See `Planner.machineFindings`.
    var machineFindings: [Finding] = []
    /// The cordons that the plan's author has set. Unlike other cordons, they do not keep a node out of the plan. See
    /// `MaintenancePolicy.ownCordons(in:)`.
    var ownCordons: [Waiver] = []
    /// See `Planner.startsWithWorker`.
    var startsWithWorker = false
    /// If set, the search keeps only the candidate plans that pass this check.
    var draftVerification: PlanVerification?

    package static let defaultEffort = 800

    /// Creates a planner for the requested nodes.
    ///
    /// - Parameter createdAt: The time when the cluster was read. It decides whether the user's acceptance of a finding
    ///   has expired.
    package init(
        cluster: Cluster,
        policy: MaintenancePolicy,
        request: PlanRequest,
        playbook: PlaybookStoredInPlan? = nil,
        createdAt: Instant,
        estimates: WaveDurationEstimates = WaveDurationEstimates()
    ) {
        self.cluster = cluster
        self.policy = policy
        self.request = request
        self.playbook = playbook
        self.createdAt = createdAt
        self.estimates = estimates
    }

    /// Creates the plan. Never fails: a node that cannot be planned gets a blocking finding, and the other nodes are
    /// planned.
    package func plan() -> Plan {
        let waivers = ActiveWaivers(policy: policy, moment: createdAt, ownCordons: ownCordons)
        let indexed = IndexedCluster(cluster, waivers: waivers, letsPodsWait: request.letsPodsWait)
        let ledger = PDBOrDefaultBudgetTable(cluster: cluster, defaultBudget: policy.defaultBudget, waivers: waivers)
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
        var start = WaveSearchState(indexed: indexed, ledger: ledger, task: task)
        start.podsWaitingForNode = preflight.report.podsWaitingForNode
        let writer = DraftToPlanWaveConverter(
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
        let (draft, end) =
            task.startsWithWorker
            ? FirstWorkerSearch(search: search).best(from: start) ?? search.best(from: start)
            : MixedWaveSearch(search: search).best(from: start)
        let planned = draft.waves.flatMap(\.nodes)
        let settled = Set(planned + draft.unplanned)
        let untriedNodes = task.nodes.filter { !settled.contains($0) }
        preflight.runAfterSearch(WaveSearchOutcome(draft: draft, start: start, end: end, untriedNodes: untriedNodes))
        let bounds = PlanLowerBoundsCalculator(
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

    private func draftCheck(_ writer: DraftToPlanWaveConverter) -> (PlanDraft) -> Bool {
        guard let draftVerification else { return { _ in true } }
        var verifier = PlanVerifier(cluster: cluster, policy: policy, request: request)
        verifier.ownCordons = ownCordons
        // Leave out machines outside Kubernetes, such as external etcd members. They are verified later, with the
        // complete plan.
        var forNodes = request
        forNodes.machines = []
        return { [verifier, forNodes] draft in
            let plan = Plan(
                request: forNodes,
                policy: policy,
                createdAt: createdAt,
                waves: writer.waves(draft.waves),
                findings: [],
                bounds: WaveAndEvictionLowerBounds(waves: 0, rounds: 0, evictions: 0)
            )
            return draftVerification(verifier, plan).isEmpty
        }
    }

    private func drainTask(for nodes: [Int], _ indexed: IndexedCluster) -> WaveSearchInput {
        let nodes = nodes.sorted()
        let members = nodes.filter(indexed.isControlPlane)
        // A control-plane node might also run the primary pod of a database, such as PostgreSQL. Such a node goes last,
        // so that the primary fails over only once.
        let controlPlane =
            members.filter { !indexed.primaryNodes.contains($0) } + members.filter { indexed.primaryNodes.contains($0) }
        return WaveSearchInput(
            apiServerNodes: controlPlane.filter(indexed.servesAPI),
            etcdNodes: controlPlane.filter { !indexed.servesAPI($0) },
            workers: nodes.filter { !indexed.isControlPlane($0) },
            limits: UnavailableNodeLimits(policy, cluster),
            controlPlaneFirst: request.targetVersion != nil,
            leaders: Set(nodes.filter { cluster.leaders.contains(cluster.nodes[$0].name) }),
            primaryNodes: indexed.primaryNodes.intersection(nodes.filter { !indexed.isControlPlane($0) }),
            canary: policy.canary?.nodes,
            returnsNodes: request.returnsNodes,
            startsWithWorker: startsWithWorker && !members.isEmpty && members.count < nodes.count,
            besideWorkers: Set(members.filter { policy.controlPlaneBesideWorkers.contains(cluster.nodes[$0].name) })
        )
    }
}
