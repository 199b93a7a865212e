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

    func cover(_ rules: Set<Finding.Rule>, _ subjects: [String]) -> Bool {
        waivers.contains { rules.contains($0.rule) && subjects.contains($0.subject) }
    }

    /// A waived limit lets one go at a time where it would let none.
    func allowed(by limit: PlanVerifier.DisruptionsAllowed.BudgetAllowance) -> Int {
        waivers.isEmpty || !cover(Self.limits, [limit.subject]) ? limit.allowed : max(limit.allowed, 1)
    }

    private static let limits: Set<Finding.Rule> = [.impossibleBudget, .spentBudget, .unhealthyPods, .uncountedBudget]
    /// Obstacles in the way of a place for a pod.
    fileprivate static let places: Set<Finding.Rule> = [
        .pinnedPod, .noRoom, .podAffinity, .podAntiAffinity, .topologySpread, .volume, .hostPort,
    ]
}

extension PlanVerifier.WaveReplay {
    /// The pod may end without being made again.
    func waivesBare(_ pod: Int) -> Bool {
        let place = home[pod].map { [node($0).name] } ?? []
        return waivers.cover([.barePod], ["\(self.pod(pod).id)"] + place)
    }

    /// The pod may be evicted though somebody has forbidden it. Who has waived that for a node meant the pods that stood there.
    func waivesVeto(_ pod: Int) -> Bool {
        let home = verifier.standing[pod].node.map { [$0] } ?? []
        return waivers.cover([.evictionForbidden], self.pod(pod).waiverSubjects + home)
    }

    /// The pod may wait for its own node, if that comes back: without some pods nobody could uncordon it.
    func waivesPlace(_ pod: Int) -> Bool {
        verifier.campaign.letsPodsWait && waivers.cover(VerifierWaivers.places, self.pod(pod).waiverSubjects)
            && !verifier.soleNodeWebhookPods.contains(self.pod(pod).id)
    }

    /// The pod may be evicted though several budgets select it.
    func waivesTwoBudgets(_ pod: Int, _ budgets: [BudgetID]) -> Bool {
        waivers.cover([.twoBudgets], self.pod(pod).waiverSubjects + budgets.map { "\($0)" })
    }

    func waives(_ rule: Finding.Rule, node: String) -> Bool { waivers.cover([rule], [node]) }
}
