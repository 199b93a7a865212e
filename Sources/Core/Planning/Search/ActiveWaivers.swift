import ClusterModel
import PlanModel

/// The policy's waivers that have not expired at planning time. With a waiver, the user accepts a finding that would
/// block a drain.
struct ActiveWaivers: Sendable {
    let policy: MaintenancePolicy
    let moment: Instant
    /// The first valid waiver (accepted finding) for each finding rule and object name.
    private let waiversByRuleAndSubject: [Finding.Rule: [String: Waiver]]
    private let waivesPlacement: Bool
    private let ownCordons: [Waiver]

    /// Collects the waivers (accepted findings) that have not expired. A waiver for the user's own cordon counts only
    /// if it is in `ownCordons`.
    init(policy: MaintenancePolicy, moment: Instant, ownCordons: [Waiver] = []) {
        self.ownCordons = ownCordons.filter { moment < $0.expires }
        self.policy = policy
        self.moment = moment
        var waiversByRuleAndSubject: [Finding.Rule: [String: Waiver]] = [:]
        for waiver in policy.waivers where moment < waiver.expires && waiver.cordonOwner == nil {
            if waiversByRuleAndSubject[waiver.rule]?[waiver.subject] == nil {
                waiversByRuleAndSubject[waiver.rule, default: [:]][waiver.subject] = waiver
            }
        }
        self.waiversByRuleAndSubject = waiversByRuleAndSubject
        waivesPlacement = Self.placementRules.contains { waiversByRuleAndSubject[$0] != nil }
    }

    /// The waiver (the user's acceptance of a finding) for exactly this rule and one of the object names in `subjects`.
    /// Nil if there is none.
    func waiver(_ rule: Finding.Rule, _ subjects: [String]) -> Waiver? {
        guard let held = waiversByRuleAndSubject[rule] else { return nil }
        return subjects.lazy.compactMap { held[$0] }.first
    }

    func waives(_ rule: Finding.Rule, _ subjects: [String]) -> Bool { waiver(rule, subjects) != nil }

    /// The finding rules which report that a pod fits on no other node.
    static let placementRules: [Finding.Rule] = [
        .pinnedPod, .noCapacity, .podAffinity, .podAntiAffinity, .topologySpread, .volume, .hostPort, .budgetDeadlock,
    ]

    /// The finding rules which report that another tool or user has cordoned a node, or is maintaining it.
    static let externalRules: [Finding.Rule] = [.externalCordon, .externalMaintenance]

    /// Whether the user has overridden the disruption limit of this PDB or workload. One pod at a time may then be
    /// evicted.
    func waivesLimit(of subject: String) -> Bool { Waiver.budgetRules.contains { waives($0, [subject]) } }

    /// What happens to the pod after its eviction, given the findings that the user has accepted.
    func evictionResult(of pod: Pod, onNode node: String, returns: Bool) -> PodEvictionOutcome {
        if policy.jobs.awaitsEnd(ofBarePod: pod) { return .notRecreated }
        if waiversByRuleAndSubject.isEmpty { return .moves }
        if pod.owner == nil { return waives(.barePod, ["\(pod.id)", node]) ? .notRecreated : .moves }
        guard returns, waivesPlacement else { return .moves }
        let subjects = pod.waiverSubjects
        return Self.placementRules.contains { waives($0, subjects) } ? .mayWaitForNode : .moves
    }
}

/// The result of evicting a pod.
enum PodEvictionOutcome: UInt8, Sendable {
    /// The replacement pod needs another node.
    case moves
    /// If the replacement pod fits nowhere else, it may stay Pending until its own node is back.
    case mayWaitForNode
    /// The pod is not recreated.
    case notRecreated
}

extension ActiveWaivers {
    /// The user can accept a finding of `rule` by naming any of these rules.
    private static func relatedRules(of rule: Finding.Rule) -> [Finding.Rule] {
        if rule == .oneNodeBudget { return Waiver.oneNodeRules }
        if Waiver.budgetRules.contains(rule) { return Waiver.budgetRules }
        // A user who overrides the PDB of a workload with one healthy pod has accepted its outage.
        if rule == .brokenPod { return [.brokenPod] + Waiver.budgetRules }
        if placementRules.contains(rule) { return placementRules }
        if externalRules.contains(rule) { return externalRules }
        if rule == .machineUnknown { return [.machineUnknown, .machineCheck] }
        return rule.isWaivable ? [rule] : []
    }

    /// The user might have cordoned this node before making the plan. Returns the waiver that lets the plan include it
    /// anyway.
    func ownCordon(of node: String) -> Waiver? { ownCordons.first { $0.subject == node } }

    /// Finds the user's acceptance (`Waiver`) of a blocking finding of this rule, or nil. Accepting a related rule also
    /// counts; see `relatedRules(of:)`.
    func matchingWaiver(for rule: Finding.Rule, _ subjects: [String]) -> Waiver? {
        if rule == .externalCordon, let own = subjects.lazy.compactMap(ownCordon).first { return own }
        return Self.relatedRules(of: rule).lazy.compactMap { waiver($0, subjects) }.first
    }
}
