import ClusterModel
import Testing

@testable import PlanModel
@testable import Planning
@testable import Verifier

/// Plans one hop, with defaults for the options that most tests do not need.
func plan(
    _ cluster: Cluster,
    maxOut: Int = 1,
    oneZoneAtATime: Bool = false,
    defaultBudget: CountOrPercent? = .count(1),
    to target: Version? = nil,
    nodes: [String]? = nil,
    replacing replaced: String? = nil,
    effort: Int = 800
) -> Plan {
    let purpose: PlanRequest.PlanKind =
        replaced.map { .replace(node: $0, with: nil) } ?? target.map { .upgrade(to: $0) } ?? .maintenance
    let policy = MaintenancePolicy(maxOut: .count(maxOut), oneZoneAtATime: oneZoneAtATime, defaultBudget: defaultBudget)
    return hop(cluster, policy, PlanRequest(purpose: purpose, nodeNames: nodes), effort: effort)
}

/// Plans with `SinglePassWavePlanner` alone, without the steps that `Planner` adds.
func hop(
    _ cluster: Cluster,
    _ policy: MaintenancePolicy,
    _ campaign: PlanRequest,
    at now: Int64 = 0,
    effort: Int = SinglePassWavePlanner.defaultEffort
) -> Plan {
    var planner = SinglePassWavePlanner(
        cluster: cluster,
        policy: policy,
        request: campaign,
        createdAt: Instant(milliseconds: now)
    )
    planner.effort = effort
    return planner.plan()
}

extension Plan {
    /// Builds a plan by hand.
    init(
        _ waves: [Wave],
        _ request: PlanRequest = PlanRequest(purpose: .maintenance),
        _ policy: MaintenancePolicy = MaintenancePolicy(),
        at now: Instant = Instant(milliseconds: 0)
    ) {
        let bounds = WaveAndEvictionLowerBounds(waves: 0, rounds: 0, evictions: 0)
        self.init(request: request, policy: policy, createdAt: now, waves: waves, findings: [], bounds: bounds)
    }

    /// Checks the plan's nodes and findings.
    ///
    /// - Parameters:
    ///   - leaving: The planned nodes, sorted by name.
    ///   - wanted: All findings of the rules named here, as `RULE NODE` or `RULE NODE: PART … ANOTHER PART`. Each part
    ///     must occur in the severity, message or fix.
    ///   - absent: Rules that must have no finding.
    func check(_ leaving: [String], _ wanted: [String] = [], without absent: [Finding.Rule] = []) {
        #expect(nodes.sorted() == leaving)
        #expect(absent.allSatisfy { finding($0) == nil }, "\(findings)")
        let wanted = wanted.map { $0.split(separator: ": ", maxSplits: 1).map(String.init) }
        let rules = Set(wanted.map { $0[0].prefix { $0 != " " } })
        let reported = findings.filter { rules.contains($0.rule.rawValue[...]) }.map { finding in
            (
                head: "\(finding.rule.rawValue) \(finding.node ?? "-")",
                text: "\(finding.severity): \(finding.message); \(finding.fix)"
            )
        }
        #expect(reported.map(\.head).sorted() == wanted.map { $0[0] }.sorted(), "\(findings)")
        for wanted in wanted where wanted.count > 1 {
            let parts = wanted[1].split(separator: " … ")
            let isReported = reported.contains { reported in
                reported.head == wanted[0] && parts.allSatisfy { reported.text.contains($0) }
            }
            #expect(isReported, "\(wanted[1]) in \(reported)")
        }
    }

    /// The violations that the verifier finds in the plan.
    func violations(on cluster: Cluster) -> [PlanViolation] {
        PlanVerifier(cluster: cluster, policy: policy, request: request).violations(of: self)
    }

    func finding(_ rule: Finding.Rule) -> Finding? { findings.first { $0.rule == rule } }

    func nodes(_ rule: Finding.Rule) -> [String] { findings.filter { $0.rule == rule }.compactMap(\.node) }
}

/// Plans for the workers `w-1` to `w-COUNT` and the objects that `build` adds. Expects that the verifier accepts the
/// plan.
func plan(
    of count: Int,
    maxOut: Int = 1,
    defaultBudget: CountOrPercent? = .count(1),
    nodes: [String]? = nil,
    replacing replaced: String? = nil,
    _ build: (inout ClusterBuilder) -> Void
) -> Plan {
    let cluster = Cluster.with(nodes: count, build)
    let plan = plan(cluster, maxOut: maxOut, defaultBudget: defaultBudget, nodes: nodes, replacing: replaced)
    #expect(plan.violations(on: cluster).isEmpty)
    return plan
}

func fullPlan(
    _ cluster: Cluster,
    _ policy: MaintenancePolicy = MaintenancePolicy(),
    _ campaign: PlanRequest = PlanRequest(purpose: .maintenance),
    playbook: PlaybookStoredInPlan? = nil,
    at now: Int64 = 0,
    run: String? = nil
) -> Plan {
    let now = Instant(milliseconds: now)
    return Planner(
        cluster: cluster,
        policy: policy,
        request: campaign,
        playbook: playbook,
        createdAt: now,
        run: run
    ).plan()
}

extension Waiver {
    init(_ rule: Finding.Rule, _ subject: String, until expires: Int64 = 2000) {
        self.init(rule: rule, subject: subject, reason: "agreed", expires: Instant(milliseconds: expires))
    }
}

extension Cluster {
    /// A copy in which all single-pod workloads without a PDB form one service group.
    var withServiceGroup: Cluster {
        let singles = workloads.values.filter { workload in
            workload.id.keepsReplicas && workload.replicas == 1
                && pods.allSatisfy { $0.workload != workload.id || budgets(of: $0).isEmpty }
        }
        let partners = singles.map(\.id).sorted()
        if partners.count < 2 { return self }
        var other = self
        for id in partners { other.serviceGroups[id] = partners }
        return other
    }
}

/// Generates small random clusters. The same seed gives the same cluster.
struct RandomClusterGenerator {
    private var generator: SeededRandomGenerator
    private var builder = ClusterBuilder()

    init(seed: UInt64) { generator = SeededRandomGenerator(seed: seed) }

    private mutating func below(_ bound: Int) -> Int { Int(generator.next() % UInt64(bound)) }

    /// Makes 4 to 10 nodes in three zones, some of them control-plane nodes, and workloads with all kinds of PDBs.
    ///
    /// - Parameter controlPlaneRunsPods: True if the control plane also runs ordinary pods, as in small k3s clusters.
    mutating func make(controlPlaneRunsPods: Bool = false) -> Cluster {
        let members = controlPlaneRunsPods ? 3 : [0, 0, 1, 3][below(4)]
        let name = controlPlaneRunsPods ? "x" : "cp"
        for number in 0..<members { builder.addNode("\(name)-\(number)", zone: "z-\(number)", isControlPlane: true) }
        if controlPlaneRunsPods {
            for number in 0..<members { builder[node: "x-\(number)"].taints = [] }
            for number in 0..<(1 + below(4)) { builder.addWorkload("early-\(number)", on: ["x-\(below(3))"]) }
        }
        let workers = 4 + below(7 - members)
        for number in 0..<workers { builder.addNode("w-\(number)", zone: "z-\(below(3))") }
        for number in 0..<(2 + below(5)) { addWorkload("app-\(number)", workers: workers) }
        if below(4) == 0 { builder.addPod("bare", on: "w-\(below(workers))") }
        if below(4) == 0 { builder[node: "w-0"].unschedulable = true }
        if below(6) == 0 { builder[node: "w-1"].ready = false }
        if below(4) == 0, let pod = builder.pods.first?.id.name { builder[pod].ready = false }
        if below(5) == 0, let pod = builder.pods.last?.id.name { builder[pod].terminating = true }
        return builder.cluster
    }

    private mutating func addWorkload(_ name: String, workers: Int) {
        let nodeNames = (0...below(4)).map { _ in "w-\(below(workers))" }
        let kind = ["Deployment", "StatefulSet", "DaemonSet", "Deployment"][below(4)]
        let cpu = Int64(200 + 200 * below(5))
        builder.addWorkload(name, kind: kind, on: nodeNames, cpu: cpu)
        switch below(6) {
        case 0: builder.addBudget(name, app: name, .minAvailable(.count(below(nodeNames.count + 1))))
        case 1: builder.addBudget(name, app: name, .maxUnavailable(.percent(50)))
        case 2: builder.addBudget(name, app: name, .maxUnavailable(.count(1 + below(2))), unhealthy: .alwaysAllow)
        case 3 where below(4) == 0:
            builder.addBudget("\(name)-a", app: name, .maxUnavailable(.count(1)))
            builder.addBudget("\(name)-b", app: name, .maxUnavailable(.count(1)))
        default: break
        }
    }
}
