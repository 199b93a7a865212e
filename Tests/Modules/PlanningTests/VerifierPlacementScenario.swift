import ClusterModel
import Testing

@testable import PlanModel
@testable import Verifier

/// A test cluster and the waves of a plan for it. `w-1` and `w-2` are in zone a, `w-3` and `w-4` in zone b, and `w-5`
/// in zone c.
@dynamicMemberLookup struct PlacementScenario {
    var builder = ClusterBuilder()

    var policy = MaintenancePolicy(maxOut: .count(2), defaultBudget: nil)
    var campaign = PlanRequest(purpose: .maintenance)
    var waves: [Wave] = []
    var moment = Instant(milliseconds: 1000)

    init() {
        for (number, zone) in zip(1..., ["a", "a", "b", "b", "c"]) { builder.addNode("w-\(number)", zone: zone) }
    }

    /// Adds a pod that a ReplicaSet owns. `name` has the form `APP-NUMBER`.
    mutating func add(_ name: String, on node: String, _ change: (inout Pod) -> Void = { _ in }) {
        var pod = Pod(id: shop(name), labels: ["app": String(name.prefix { $0 != "-" })], node: node)
        pod.owner = OwnerReference(kind: "ReplicaSet", name: "owner")
        change(&pod)
        builder.pods.append(pod)
    }

    /// Appends a wave. Each move starts from the node where the earlier waves have put the pod.
    mutating func drain(
        _ nodes: [String],
        _ moves: KeyValuePairs<String, String>,
        rounds: Int = 1,
        to version: Version? = nil
    ) {
        let moves = moves.map { move($0.key, currentNode(of: $0.key) ?? "", $0.value) }
        waves.append(Wave(number: waves.count + 1, rounds: rounds, nodes: nodes, moves: moves, version: version))
    }

    subscript<Value>(dynamicMember path: WritableKeyPath<ClusterBuilder, Value>) -> Value {
        get { builder[keyPath: path] }
        set { builder[keyPath: path] = newValue }
    }

    subscript(pod: String) -> Pod {
        get { builder[pod] }
        set { builder[pod] = newValue }
    }

    subscript(node name: String) -> Node {
        get { builder[node: name] }
        set { builder[node: name] = newValue }
    }

    mutating func renumber() { for index in waves.indices { waves[index].number = index + 1 } }

    private func currentNode(of pod: String) -> String? {
        let last = waves.flatMap(\.moves).last { $0.pod.name == pod }
        return last?.to ?? builder.pods.first { $0.id.name == pod }?.node
    }

    var cluster: Cluster { builder.cluster }

    var verifier: PlanVerifier { PlanVerifier(cluster: cluster, policy: policy, request: campaign) }

    var plan: Plan { Plan(waves, campaign, policy, at: moment) }

    var violations: [PlanViolation] { verifier.violations(of: plan) }

    /// The violations of the first wave when it is checked on the live cluster.
    var liveViolations: [PlanViolation] {
        verifier.liveViolations(of: waves[0].nodes, rounds: waves[0].rounds, placements: waves[0].moves, at: moment)
    }
}

/// A test case: a scenario and all violations that the verifier must report for it.
struct PlacementCase: Sendable, CustomTestStringConvertible {
    typealias Change = @Sendable (inout PlacementScenario) -> Void

    var testDescription: String
    var expected: [PlanViolation]
    var build: Change

    init(_ name: String, _ expected: PlanViolation..., build: @escaping Change) {
        self.init(name, expected, build: build)
    }

    init(_ name: String, _ expected: [PlanViolation], build: @escaping Change) {
        (testDescription, self.expected, self.build) = (name, expected, build)
    }

    /// Appends these violations to the expected ones.
    func expecting(_ violations: PlanViolation...) -> PlacementCase {
        PlacementCase(testDescription, expected + violations, build: build)
    }

    /// - Parameter isLive: True if the live check of the first wave must find the same violations.
    func check(isLive: Bool = true) {
        var scenario = PlacementScenario()
        build(&scenario)
        #expect(scenario.violations == expected)
        #expect(expected.allSatisfy { $0.isOneLine })
        if isLive { #expect(scenario.liveViolations == expected.filter { $0.waveNumber == 1 }) }
    }
}

extension PlanViolation {
    var isOneLine: Bool { "\(self)".hasPrefix("wave \(waveNumber): ") && !"\(self)".contains("\n") }
}

extension PlanViolation.DestinationNodeViolation {
    /// The name of the enum case. Nil if the case has no associated values.
    var rule: String? { Mirror(reflecting: self).children.first?.label }
}

/// Builds a test case with one wave.
///
/// - Parameter pods: The node of each pod, as `FROM`, or as `FROM>TO` if the wave moves the pod.
func moving(
    _ name: String,
    _ pods: KeyValuePairs<String, String>,
    change: @escaping PlacementCase.Change = { _ in }
) -> PlacementCase {
    PlacementCase(name) { scenario in
        var wave = Wave(number: 1, rounds: 1, nodes: [], moves: [])
        for (pod, route) in pods {
            let stops = route.split(separator: ">").map(String.init)
            scenario.add(pod, on: stops[0])
            guard stops.count > 1 else { continue }
            wave.moves.append(move(pod, stops[0], stops[1]))
            if !wave.nodes.contains(stops[0]) { wave.nodes.append(stops[0]) }
        }
        scenario.waves = [wave]
        change(&scenario)
    }
}

func move(_ pod: String, _ from: String, _ to: String) -> PlannedPodMove {
    PlannedPodMove(pod: shop(pod), from: from, to: to)
}

/// The violation for a pod of `shop` that cannot run on its target node.
func refused(
    _ pod: String,
    _ node: String,
    _ fault: PlanViolation.DestinationNodeViolation,
    wave: Int = 1
) -> PlanViolation {
    .target(shop(pod), to: node, fault, wave: wave)
}

/// The violation for more evictions than a PDB allows.
func overspent(_ name: String, _ evictions: Int, of allowed: Int, rounds: Int = 1, wave: Int = 1) -> PlanViolation {
    // A default budget is named `KIND NAME`, so its name contains a space.
    .budget(name, evictions: evictions, allowed: allowed, rounds: rounds, isDefault: name.contains(" "), wave: wave)
}

func domain(_ key: String, _ value: String) -> PlanViolation.TopologyDomain {
    PlanViolation.TopologyDomain(key: key, value: value)
}

let zoneKey = "topology.kubernetes.io/zone"
let hostKey = "kubernetes.io/hostname"

func selector(app: String) -> LabelSelector { LabelSelector(matchLabels: ["app": app]) }

/// A pod affinity or anti-affinity term that selects the pods of `app` in `shop`.
func term(_ app: String, _ key: String = zoneKey) -> PodAffinityTerm {
    PodAffinityTerm(selector: selector(app: app), namespaces: ["shop"], topologyKey: key)
}

func inZones(_ zones: String...) -> NodeSelectorTerm {
    NodeSelectorTerm(matchExpressions: [.init(key: zoneKey, operator: .in, values: zones)])
}

func onHosts(_ hosts: String...) -> NodeSelectorTerm {
    NodeSelectorTerm(matchExpressions: [.init(key: hostKey, operator: .in, values: hosts)])
}

/// A topology spread constraint for the pods of `app`, with a maximum skew of 1.
func evenly(_ app: String, over key: String) -> TopologySpread {
    TopologySpread(maxSkew: 1, topologyKey: key, selector: selector(app: app))
}
