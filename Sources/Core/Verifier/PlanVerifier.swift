package import ClusterModel
package import PlanModel

/// Verifies a plan. To be independent of the planner's search, it computes everything again from the cluster.
///
/// A plan without violations is valid for the given cluster. Unscheduled pods are not checked.
package struct PlanVerifier: Sendable {
    /// A copy of the cluster in which each pod has the spec that its replacement would get.
    private(set) var cluster: Cluster
    /// The pods as they exist now. In contrast, `cluster` has the pods as their controllers would recreate them.
    let currentPods: [Pod]
    private(set) var policy: MaintenancePolicy
    let request: PlanRequest
    /// The ID of the run that executes the plan. Cordons that this run has set are not violations. If nil, the verifier
    /// accepts the cordons of all Evenkeel runs.
    let run: String?
    /// Lets the plan include nodes that its author has cordoned. See `MaintenancePolicy.ownCordons(in:)`.
    package var ownCordons: [Waiver]
    let nodeIndices: [String: Int]
    /// The node indices for each value of the hostname label, in ascending order.
    let nodesByHostname: [String: [Int]]
    /// For each pod: true if it needs no other node. Examples are DaemonSet pods, terminating pods, and pods that are
    /// recreated only on their own node.
    let needsNoTarget: [Bool]
    private(set) var disruptionsAllowed: DisruptionBudgetCalculator
    let controlPlane: ControlPlane
    let externalControlPlane: ExternalControlPlane
    /// The work that other users or tools are doing on each node, by node name.
    let externalMaintenance: [String: NodeMaintenanceByOthers]
    let groups: NodeGroupSizes
    let nodeBoundServices: [DaemonSetLikeWorkload]
    let interPodAffinity: InterPodAffinity
    let topologySpreads: PodTopologySpread
    let claimUsers: [ClaimID: [Int]]
    /// The CSI drivers that have registered on some node.
    let volumeDrivers: Set<String>
    /// By node: the Pending pods that have it as their `nominatedNodeName`.
    let nominatedPods: [Int: [Int]]
    let podsThatCannotWait: [PodID: ReasonPodCannotWait]
    let degradedReplicas: [WorkloadID: DegradedReplicas]
    let riskFinder: EvictionRiskFinder
    let images: ImagePlatformDetector
    let imageRisks: ImagePullRiskFinder
    /// The Jobs that would fail if one more of their pods were evicted, each with its count of failed pods.
    let jobFailures: [WorkloadID: JobFailureCount]

    package init(cluster present: Cluster, policy: MaintenancePolicy, request: PlanRequest, run: String? = nil) {
        let expected = request.expectedCluster(from: present)
        let cluster = expected.withReplacementPods
        self.cluster = cluster
        currentPods = expected.pods
        self.policy = policy
        self.request = request
        self.run = run
        ownCordons = policy.ownCordons(in: present)
        nodeIndices = Dictionary(zip(cluster.nodes.map(\.name), 0...), uniquingKeysWith: { first, _ in first })
        nodesByHostname = Self.hosts(among: cluster.nodes)
        let staysWithNode = cluster.mapByTemplate { !$0.drainBehavior.needsAnotherNode }
        needsNoTarget = cluster.pods.indices.map { staysWithNode[$0] || cluster.pods[$0].terminating }
        disruptionsAllowed = DisruptionBudgetCalculator(
            cluster: cluster,
            defaultBudget: policy.defaultBudget,
            letsJobsEnd: policy.jobs.waitsForJobs
        )
        controlPlane = cluster.controlPlane
        externalControlPlane = ExternalControlPlane(of: cluster, controlPlane, machines: request.allMachines)
        externalMaintenance = cluster.externalMaintenance
        groups = NodeGroupSizes(cluster.nodes, pools: policy.pools)
        nodeBoundServices = cluster.nodeBoundServices
        var selections = PodSelectorEvaluator()
        var interPodAffinity = InterPodAffinity(cluster, &selections)
        var topologySpreads = PodTopologySpread(cluster, &selections)
        selections.fill(from: cluster)
        interPodAffinity.fill(from: selections, cluster: cluster)
        topologySpreads.fill(from: selections, cluster: cluster)
        self.interPodAffinity = interPodAffinity
        self.topologySpreads = topologySpreads
        claimUsers = Self.claimUsers(in: cluster)
        volumeDrivers = Set(cluster.volumeLimits.values.flatMap(\.keys))
        nominatedPods = Self.findNominatedPods(in: cluster, nodeIndices)
        podsThatCannotWait = cluster.podsThatCannotWait
        degradedReplicas = cluster.degradedReplicas
        riskFinder = EvictionRiskFinder(cluster)
        images = ImagePlatformDetector(cluster)
        imageRisks = ImagePullRiskFinder(cluster)
        let failures = policy.jobs.waitsForJobs ? [:] : cluster.workloads.compactMapValues(\.jobFailures)
        jobFailures = failures.filter { $0.value.count >= $0.value.limit }
    }

    /// Creates a verifier for a run that has not started. Every existing cordon is then a violation, unless the policy
    /// accepts it.
    package init(beforeRunOn cluster: Cluster, policy: MaintenancePolicy, request: PlanRequest) {
        let accepted = policy.ownCordons(in: cluster)
        self.init(
            cluster: cluster.markingCordonsAsExternal(except: nil, accepting: accepted),
            policy: policy,
            request: request
        )
        ownCordons = accepted
    }

    /// A copy of the verifier that ignores PDBs and all other disruption limits. Used to check only capacity.
    package var withoutBudgets: PlanVerifier {
        var other = self
        other.cluster = cluster.withoutBudgets
        other.policy.defaultBudget = nil
        other.disruptionsAllowed = DisruptionBudgetCalculator(unlimited: cluster.pods.count)
        return other
    }

    /// Simulates all waves, and returns their violations. The policy and the request come from the verifier, not from
    /// the plan.
    ///
    /// - Parameter moment: The time for checking whether the user's overrides have expired. Defaults to the plan's
    ///   creation time.
    package func violations(of plan: Plan, at moment: Instant? = nil) -> [PlanViolation] {
        var replay = WaveReplay(of: self, at: moment ?? plan.createdAt)
        let order = zip(orderViolations(plan.waves), serverOrderViolations(plan.waves)).map { $0 + $1 }
        let ofWaves: [PlanViolation] = zip(plan.waves, order).flatMap { wave, orderProblems in
            // `needlessWaits` needs the simulated cluster from before the wave. The copy is expensive, so make it only
            // if the wave leaves pods Pending.
            let before = wave.moves.contains { $0.to == $0.from } ? replay : nil
            let found = replay.perform(wave) + orderProblems
            return found.isEmpty ? before?.needlessWaits(in: wave) ?? [] : found
        }
        return machineViolations(of: plan, at: moment ?? plan.createdAt) + ofWaves + methodViolations(of: plan)
    }

    /// Checks one wave on the current cluster.
    ///
    /// - Parameters:
    ///   - settled: The nodes that are already maintained.
    ///   - moment: The time for checking whether accepted findings have expired. With nil, no finding counts as
    ///     accepted.
    package func violations(of wave: Wave, settled: Set<String>, at moment: Instant? = nil) -> [PlanViolation] {
        var replay = WaveReplay(of: self, at: moment, settled: settled)
        return replay.perform(wave)
    }

    /// Checks on the live cluster that `nodes` may be drained together now.
    ///
    /// - Parameters:
    ///   - rounds: The maximum number of eviction batches.
    ///   - placements: The target nodes of the live pods. The plan's pod names are outdated. With nil, the rules about
    ///     target nodes are skipped.
    ///   - version: Nil means the plan's target version.
    ///   - remaining: The nodes of later waves.
    ///   - moment: The time for checking whether accepted findings have expired. With nil, no finding counts as
    ///     accepted.
    package func liveViolations(
        of nodes: [String],
        rounds: Int,
        placements: [PlannedPodMove]?,
        settled: Set<String> = [],
        wave number: Int = 1,
        version: Version? = nil,
        remaining: Set<String> = [],
        at moment: Instant? = nil
    ) -> [PlanViolation] {
        var replay = WaveReplay(of: self, at: moment, settled: settled)
        let version = version ?? request.targetVersion
        let wave = Wave(number: number, rounds: rounds, nodes: nodes, moves: placements ?? [], version: version)
        let order = replay.leaderViolations(wave, remaining: remaining)
        return replay.perform(wave, hasPlacements: placements != nil) + order
    }
}
