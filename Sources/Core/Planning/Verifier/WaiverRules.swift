import ClusterModel

/// The waivers of a policy that hold at one moment.
struct VerifierWaivers: Sendable {
    private let waivers: [Waiver]
    /// Nodes whose present cordon is the one that the plan's author has accepted.
    let ownCordons: Set<String>

    init(_ policy: MaintenancePolicy, ownCordons: [Waiver], at moment: Instant?) {
        func holds(_ waiver: Waiver) -> Bool { moment.map { $0 < waiver.expires } ?? false }
        waivers = policy.waivers.filter { holds($0) && $0.cordonOwner == nil }
        self.ownCordons = Set(ownCordons.filter(holds).map(\.subject))
    }

    func covers(_ rules: Set<Finding.Rule>, _ subjects: [String]) -> Bool {
        waivers.contains { rules.contains($0.rule) && subjects.contains($0.subject) }
    }

    /// A waived limit lets one go at a time where it would let none.
    func allowed(by limit: PlanVerifier.DisruptionsAllowed.BudgetAllowance) -> Int {
        waivers.isEmpty || !covers(Self.budgetRules, [limit.subject]) ? limit.allowed : max(limit.allowed, 1)
    }

    private static let budgetRules: Set<Finding.Rule> = [
        .impossibleBudget, .exhaustedBudget, .unhealthyPods, .uncountedBudget,
    ]
    /// Obstacles in the way of a place for a pod.
    fileprivate static let placementRules: Set<Finding.Rule> = [
        .pinnedPod, .noCapacity, .podAffinity, .podAntiAffinity, .topologySpread, .volume, .hostPort,
    ]
}

extension PlanVerifier.WaveReplay {
    /// The pod may end without being made again.
    func waivesBare(_ pod: Int) -> Bool {
        let nodeNames = nodeOfPod[pod].map { [node($0).name] } ?? []
        return waivers.covers([.barePod], ["\(self.pod(pod).id)"] + nodeNames)
    }

    /// The pod may be evicted though somebody has forbidden it. Who has waived that for a node meant the pods that stood there.
    func waivesForbiddenEviction(_ pod: Int) -> Bool {
        let home = verifier.currentPods[pod].node.map { [$0] } ?? []
        return waivers.covers([.evictionForbidden], self.pod(pod).waiverSubjects + home)
    }

    /// The pod may wait for its own node, if that comes back: without some pods nobody could uncordon it.
    func waivesPlacement(_ pod: Int) -> Bool {
        verifier.request.letsPodsWait && waivers.covers(VerifierWaivers.placementRules, self.pod(pod).waiverSubjects)
            && !verifier.soleNodeWebhookPods.contains(self.pod(pod).id)
    }

    /// The pod may be evicted though several budgets select it.
    func waivesTwoBudgets(_ pod: Int, _ budgets: [BudgetID]) -> Bool {
        waivers.covers([.twoBudgets], self.pod(pod).waiverSubjects + budgets.map { "\($0)" })
    }

    func waives(_ rule: Finding.Rule, node: String) -> Bool { waivers.covers([rule], [node]) }
}
