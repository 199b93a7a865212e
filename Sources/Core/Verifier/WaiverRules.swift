import ClusterModel
import PlanModel

/// The policy's waivers that have not expired at a given time. With a waiver, the user accepts a finding that would
/// block a drain.
struct UnexpiredPolicyWaivers: Sendable {
    private let waivers: [Waiver]
    /// The nodes that the plan's author had cordoned before planning, and that are still cordoned. These cordons do not
    /// block the plan.
    let ownCordons: Set<String>

    init(_ policy: MaintenancePolicy, ownCordons: [Waiver], at moment: Instant?) {
        func holds(_ waiver: Waiver) -> Bool { moment.map { $0 < waiver.expires } ?? false }
        waivers = policy.waivers.filter { holds($0) && $0.cordonOwner == nil }
        self.ownCordons = Set(ownCordons.filter(holds).map(\.subject))
    }

    func covers(_ rules: Set<Finding.Rule>, _ subjects: [String]) -> Bool {
        waivers.contains { rules.contains($0.rule) && subjects.contains($0.subject) }
    }

    /// Returns how many evictions `limit` allows at once.
    ///
    /// If the user has overridden the limit, the result is at least one. In a single-node cluster, an overridden PDB
    /// allows all evictions.
    func allowed(by limit: PlanVerifier.DisruptionBudgetCalculator.BudgetStatus, in cluster: Cluster) -> Int {
        if !limit.isDefault, let node = cluster.onlyNode,
            covers(Self.budgetRules.union([.oneNodeBudget]), [limit.waiverSubject, node])
        {
            return max(1, cluster.pods.count)
        }
        return waivers.isEmpty || !covers(Self.budgetRules, [limit.waiverSubject])
            ? limit.allowed : max(limit.allowed, 1)
    }

    static let budgetRules: Set<Finding.Rule> = [
        .impossibleBudget, .exhaustedBudget, .unhealthyPods, .uncountedBudget,
    ]
    /// The kinds of findings that say that a pod fits on no other node.
    fileprivate static let placementRules: Set<Finding.Rule> = [
        .pinnedPod, .noCapacity, .podAffinity, .podAntiAffinity, .topologySpread, .volume, .hostPort,
    ]
}

extension PlanVerifier.WaveReplay {
    /// Whether the user has accepted the eviction of this pod, which has no controller and so is not recreated. A pod
    /// whose end the drain waits for needs no such acceptance.
    func acceptsLossOfBarePod(_ pod: Int) -> Bool {
        if case .wait = verifier.policy.jobs, self.pod(pod).isBatch { return true }
        let nodeNames = nodeOfPod[pod].map { [node($0).name] } ?? []
        return waivers.covers([.barePod], ["\(self.pod(pod).id)"] + nodeNames)
    }

    /// True if the user allows evicting this pod, although a rule such as an annotation forbids it. The permission can
    /// also name the pod's original node.
    func acceptsForbiddenEviction(_ pod: Int) -> Bool {
        let home = verifier.currentPods[pod].node.map { [$0] } ?? []
        return waivers.covers([.evictionForbidden], self.pod(pod).waiverSubjects + home)
    }

    /// True if the user allows the pod to stay Pending until its node is back.
    ///
    /// Some pods may never wait, such as the only pod of a webhook that the uncordon needs.
    func acceptsPending(_ pod: Int) -> Bool {
        verifier.request.letsPodsWait
            && waivers.covers(UnexpiredPolicyWaivers.placementRules, self.pod(pod).waiverSubjects)
            && verifier.podsThatCannotWait[self.pod(pod).id]?.isWaivable != false
    }

    /// Whether the user has accepted the eviction of this pod, although several PDBs select it.
    func acceptsOverlappingBudgets(_ pod: Int, _ budgets: [BudgetID]) -> Bool {
        waivers.covers([.twoBudgets], self.pod(pod).waiverSubjects + budgets.map { "\($0)" })
    }

    func waives(_ rule: Finding.Rule, node: String) -> Bool { waivers.covers([rule], [node]) }
}
