import ClusterModel

/// What the policy's waivers answer for at the moment of planning.
struct ActiveWaivers: Sendable {
    let policy: MaintenancePolicy
    let moment: Instant
    /// Those that hold, the first of each rule and subject.
    private let bySubject: [Finding.Rule: [String: Waiver]]
    private let waivesPlacement: Bool
    private let ownCordons: [Waiver]

    /// - Parameter ownCordons: see ``Policy/ownCordons(in:)``. Other waivers with a `cordonOwner` do not count.
    init(policy: MaintenancePolicy, moment: Instant, ownCordons: [Waiver] = []) {
        self.ownCordons = ownCordons.filter { moment < $0.expires }
        self.policy = policy
        self.moment = moment
        var bySubject: [Finding.Rule: [String: Waiver]] = [:]
        for waiver in policy.waivers where moment < waiver.expires && waiver.cordonOwner == nil {
            if bySubject[waiver.rule]?[waiver.subject] == nil {
                bySubject[waiver.rule, default: [:]][waiver.subject] = waiver
            }
        }
        self.bySubject = bySubject
        waivesPlacement = Self.placementRules.contains { bySubject[$0] != nil }
    }

    /// The waiver that answers for an obstacle, if any.
    func waiver(_ rule: Finding.Rule, _ subjects: [String]) -> Waiver? {
        guard let held = bySubject[rule] else { return nil }
        return subjects.lazy.compactMap { held[$0] }.first
    }

    func waives(_ rule: Finding.Rule, _ subjects: [String]) -> Bool { waiver(rule, subjects) != nil }

    /// Rules that say why a budget lets nothing go.
    static let budgetRules: [Finding.Rule] = [.impossibleBudget, .exhaustedBudget, .unhealthyPods, .uncountedBudget]

    /// Rules that say why a pod fits nowhere else.
    static let placementRules: [Finding.Rule] = [
        .pinnedPod, .noCapacity, .podAffinity, .podAntiAffinity, .topologySpread, .volume, .hostPort, .budgetDeadlock,
    ]

    /// Rules that say that somebody else has the node.
    static let externalRules: [Finding.Rule] = [.externalCordon, .externalMaintenance]

    /// Whether a limit that allows nothing may let one pod go all the same.
    func waivesLimit(of subject: String) -> Bool { Self.budgetRules.contains { waives($0, [subject]) } }

    /// What becomes of a pod that is evicted.
    func evictionResult(of pod: Pod, onNode node: String, returns: Bool) -> EvictionResult {
        if bySubject.isEmpty { return .moves }
        if pod.owner == nil { return waives(.barePod, ["\(pod.id)", node]) ? .notRecreated : .moves }
        guard returns, waivesPlacement else { return .moves }
        let subjects = pod.waiverSubjects
        return Self.placementRules.contains { waives($0, subjects) } ? .mayWaitForNode : .moves
    }
}

/// What becomes of a pod that is evicted.
enum EvictionResult: UInt8, Sendable {
    /// It needs another node.
    case moves
    /// It may wait for its own node where it finds no other.
    case mayWaitForNode
    /// Nobody makes it again.
    case notRecreated
}

extension ActiveWaivers {
    /// Rules of which a waiver for one answers for the others too.
    private static func relatedRules(of rule: Finding.Rule) -> [Finding.Rule] {
        if budgetRules.contains(rule) { return budgetRules }
        if placementRules.contains(rule) { return placementRules }
        if externalRules.contains(rule) { return externalRules }
        if rule == .machineUnknown { return [.machineUnknown, .machineCheck] }
        return rule.isWaivable ? [rule] : []
    }

    /// The waiver for the cordon that the plan's author has on the node, if any.
    func ownCordon(of node: String) -> Waiver? { ownCordons.first { $0.subject == node } }

    /// The waiver by which a campaign goes on in spite of an obstacle, if any.
    func matchingWaiver(for rule: Finding.Rule, _ subjects: [String]) -> Waiver? {
        if rule == .externalCordon, let own = subjects.lazy.compactMap(ownCordon).first { return own }
        return Self.relatedRules(of: rule).lazy.compactMap { waiver($0, subjects) }.first
    }
}
