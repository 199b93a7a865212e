package import ClusterModel

/// The small checker that everything trusts: it takes no advice from the search, and believes nothing that it has not
/// recounted from the cluster.
///
/// An empty answer means that the claims hold for the cluster as given. Not looked at are pods that wait for a node.
package struct PlanVerifier: Sendable {
    /// Its pods are what the controllers make in place of those that are evicted.
    private(set) var cluster: Cluster
    /// The pods as they stand.
    let currentPods: [Pod]
    private(set) var policy: MaintenancePolicy
    let request: PlanRequest
    /// The run whose own cordons are no obstacle; nil lets every run of ours pass, and no other.
    let run: String?
    /// See ``Policy/ownCordons(in:)``.
    var ownCordons: [Waiver]
    let nodeIndices: [String: Int]
    /// By the label of the host: its nodes, ascending.
    let hosts: [String: [Int]]
    /// By pod: a drain leaves it alone, it ends anyway, or it comes back to this node only.
    let needsNoTarget: [Bool]
    private(set) var disruptionsAllowed: DisruptionsAllowed
    let controlPlane: ControlPlane
    /// By node: who else is at work there.
    let externalMaintenance: [String: ExternalMaintenance]
    let groups: NodeGroupSizes
    let nodeBoundServices: [NodeBoundService]
    let interPodAffinity: InterPodAffinity
    let topologySpreads: PodTopologySpread
    let claimUsers: [ClaimID: [Int]]
    /// Drivers of volumes that have registered on some node.
    let volumeDrivers: Set<String>
    /// By node: pods to which the scheduler has promised a place there, and that do not run yet.
    let nominatedPods: [Int: [Int]]
    let soleNodeWebhookPods: Set<PodID>
    let riskFinder: EvictionRiskFinder
    let images: ImageRequirementsFinder
    /// Of Jobs that count evictions as failures, and would end by another one.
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
        hosts = Self.hosts(among: cluster.nodes)
        let staysWithNode = cluster.mapByTemplate { !$0.drainBehavior.needsAnotherNode }
        needsNoTarget = cluster.pods.indices.map { staysWithNode[$0] || cluster.pods[$0].terminating }
        disruptionsAllowed = DisruptionsAllowed(
            cluster: cluster,
            defaultBudget: policy.defaultBudget,
            letsJobsEnd: policy.jobs.waitsForJobs
        )
        controlPlane = cluster.controlPlane
        externalMaintenance = cluster.externalMaintenance
        groups = NodeGroupSizes(cluster.nodes, pools: policy.pools)
        nodeBoundServices = cluster.nodeBoundServices
        var selections = PodSelectorQueries()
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
        soleNodeWebhookPods = cluster.soleNodeWebhookPods
        riskFinder = EvictionRiskFinder(cluster)
        images = ImageRequirementsFinder(cluster)
        let failures = policy.jobs.waitsForJobs ? [:] : cluster.workloads.compactMapValues(\.jobFailures)
        jobFailures = failures.filter { $0.value.count >= $0.value.limit }
    }

    /// For a plan that no run has begun: every cordon is foreign, except those that the policy accepts.
    package init(beforeRunOn cluster: Cluster, policy: MaintenancePolicy, request: PlanRequest) {
        let accepted = policy.ownCordons(in: cluster)
        self.init(
            cluster: cluster.markingCordonsAsExternal(except: nil, accepting: accepted),
            policy: policy,
            request: request
        )
        ownCordons = accepted
    }

    /// The same for whoever only asks for room: no budget holds anybody.
    package var withoutBudgets: PlanVerifier {
        var other = self
        other.cluster = cluster.withoutBudgets
        other.policy.defaultBudget = nil
        other.disruptionsAllowed = DisruptionsAllowed(unlimited: cluster.pods.count)
        return other
    }

    /// Replays all waves in order, each from where the one before left the pods and the versions.
    ///
    /// The policy and the campaign are the verifier's, whatever the plan says of its own.
    ///
    /// - Parameter moment: when waivers must hold; nil means when the plan was made.
    package func violations(of plan: Plan, at moment: Instant? = nil) -> [PlanViolation] {
        var replay = WaveReplay(of: self, at: moment ?? plan.createdAt)
        let order = orderViolations(plan.waves)
        return zip(plan.waves, order).flatMap { wave, orderProblems in
            // A copy costs something, and most waves let nobody wait.
            let before = wave.moves.contains { $0.to == $0.from } ? replay : nil
            let found = replay.perform(wave) + orderProblems
            return found.isEmpty ? before?.needlessWaits(in: wave) ?? [] : found
        }
    }

    /// Checks one wave on the cluster as it is, after `settled` nodes have been serviced.
    ///
    /// - Parameter moment: when waivers must hold; nil lets none count.
    package func violations(of wave: Wave, settled: Set<String>, at moment: Instant? = nil) -> [PlanViolation] {
        var replay = WaveReplay(of: self, at: moment, settled: settled)
        return replay.perform(wave)
    }

    /// Checks on the live cluster that `nodes` may leave together now, in at most `rounds` rounds.
    ///
    /// The names of pods have changed since the plan was made, so the caller brings a new witness for what stands on the
    /// nodes now; nil checks only the rules that need none. Needing fewer rounds than planned refutes nothing.
    ///
    /// - Parameters:
    ///   - version: what an upgrade brings the nodes to in this wave; nil means the wanted version.
    ///   - remaining: nodes whose waves are still to come, among which a leader of the control plane is to be the last.
    ///   - moment: when waivers must hold; nil lets none count.
    package func liveViolations(
        of nodes: [String],
        rounds: Int,
        placements: [PlannedMove]?,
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
