import ClusterModel
import Testing

@testable import PlanModel
@testable import Verifier

/// Mutation tests: each takes a valid plan and breaks one thing, at every possible position. The verifier must report
/// the matching violation.
struct VerifierMutationTests {
    typealias ViolationMatcher = (PlanViolation) -> Bool

    /// A way to make a plan invalid.
    struct Mutation: Sendable, CustomTestStringConvertible {
        let testDescription: String
        /// Makes all mutated plans, each with a predicate for the expected violation.
        let make: @Sendable () -> [(plan: PlacementScenario, reason: ViolationMatcher)]
    }

    static let plan = AllRulesPlan().base

    @Test func `the unchanged plan is valid`() {
        #expect(Self.plan.violations == [])
    }

    @Test(arguments: kinds) func `a plan with one mutation is rejected with the matching violation`(kind: Mutation) {
        let mutants = kind.make()
        #expect(!mutants.isEmpty)
        for (number, mutant) in mutants.enumerated() {
            let violations = mutant.plan.violations
            #expect(violations.contains(where: mutant.reason), "mutant \(number): \(violations)")
            #expect(violations.allSatisfy { $0.isOneLine }, "mutant \(number): \(violations)")
        }
    }

    @Test func `a kubelet may be three minors behind from 1.28 on, and newer by a patch than what is wanted`() {
        var plan = Self.plan
        plan.setUpgrade(to: v(28), from: v(27))
        plan[node: "w-5"].kubeletVersion = v(25)
        #expect(plan.violations == [])
        plan.setUpgrade(to: v(36), from: v(35))
        plan[node: "w-3"].kubeletVersion = v(36, 7)
        #expect(plan.violations == [])
    }

    static let kinds = [
        lists, targetNodes, replacementPods, matchingPods, nodes, controlPlane, versions, budgets, waits, waivers,
    ].flatMap(\.self)

    /// Makes one mutant for each element for which `change` returns an expected violation.
    static func every<Place: Sendable>(
        _ name: String,
        _ positions: [Place],
        _ change: @escaping @Sendable (inout PlacementScenario, Place) -> ViolationMatcher?
    ) -> Mutation {
        Mutation(testDescription: name) {
            positions.compactMap { position in
                var mutant = plan
                guard let reason = change(&mutant, position) else { return nil }
                return (mutant, reason)
            }
        }
    }

    /// Makes a single mutant with one expected violation.
    static func one(_ name: String, _ violation: PlanViolation, _ change: @escaping PlacementCase.Change) -> Mutation {
        every(name, [violation]) { plan, violation in
            change(&plan)
            return exactly(violation)
        }
    }

    static func exactly(_ violation: PlanViolation) -> ViolationMatcher { { $0 == violation } }

    /// A move of the plan, with the index of its wave and its index in that wave.
    struct IndexedMove {
        let wave: Int
        let index: Int
        let move: PlannedPodMove

        var name: String { move.pod.name }

        func breaks(_ fault: PlanViolation.PodMoveViolation, of pod: PodID? = nil) -> ViolationMatcher {
            exactly(.move(pod ?? move.pod, fault, wave: wave + 1))
        }

        /// - Parameter node: The target node, if it differs from the one in the plan.
        func refused(at node: String? = nil, _ fault: PlanViolation.DestinationNodeViolation) -> ViolationMatcher {
            exactly(.target(move.pod, to: node ?? move.to, fault, wave: wave + 1))
        }

        /// - Parameter rule: The name of the violation's enum case.
        func refused(at node: String? = nil, by rule: String) -> ViolationMatcher {
            {
                if case .target(move.pod, node ?? move.to, let fault, wave + 1) = $0 {
                    fault.rule == rule
                } else {
                    false
                }
            }
        }

        func lacks(_ resource: String) -> ViolationMatcher {
            { violation in
                guard case .capacity(move.to, let shortage, wave + 1) = violation else { return false }
                return shortage.resource == resource && shortage.free < shortage.requested
            }
        }
    }

    static let steps = plan.waves.indices.flatMap { wave in
        plan.waves[wave].moves.enumerated().map { IndexedMove(wave: wave, index: $0.offset, move: $0.element) }
    }

    /// The moves to other nodes.
    static let departures = steps.filter { $0.move.to != $0.move.from }

    static func moves(of prefix: String) -> [IndexedMove] { steps.filter { $0.name.hasPrefix(prefix) } }

    /// Makes a mutant for every move of `app` and every available worker that violates `rule` as its target.
    static func redirected(
        _ name: String,
        app: String,
        by rule: String,
        where isWrong: (IndexedMove, String) -> Bool
    ) -> Mutation {
        let redirects = moves(of: app).flatMap { step in
            open(in: step.wave).filter { isWrong(step, $0) }.map { (step, $0) }
        }
        return every(name, redirects) { plan, redirect in
            plan[redirect.0].to = redirect.1
            return redirect.0.refused(at: redirect.1, by: rule)
        }
    }

    private static func open(in wave: Int) -> [String] {
        (1...6).map { "w-\($0)" }.filter { !plan.waves[wave].nodes.contains($0) }
    }

    /// The nodes of the other pods of `app` after the wave of this move.
    private static func homes(of app: String, after step: IndexedMove) -> [String] {
        var homes: [String: String] = [:]
        for pod in plan.builder.pods { homes[pod.id.name] = pod.node }
        for move in plan.waves[...step.wave].flatMap(\.moves) { homes[move.pod.name] = move.to }
        return homes.filter { $0.key.hasPrefix(app) && $0.key != step.name }.map(\.value)
    }

    private static func zone(_ node: String) -> String { plan[node: node].zone ?? "" }
}

extension PlacementScenario {
    subscript(step: VerifierMutationTests.IndexedMove) -> PlannedPodMove {
        get { waves[step.wave].moves[step.index] }
        set { waves[step.wave].moves[step.index] = newValue }
    }
}

extension VerifierMutationTests {
    static let lists: [Mutation] = [
        every("a move left out", steps) { plan, step in
            plan.waves[step.wave].moves.remove(at: step.index)
            return step.breaks(.missing(node: step.move.from))
        },
        every("a move twice", steps) { plan, step in
            plan.waves[step.wave].moves.append(step.move)
            return step.breaks(.repeated)
        },
        every("a wrong origin", steps) { plan, step in
            plan[step].from = "cp-1"
            return step.breaks(.wrongOrigin(claimed: "cp-1", actual: step.move.from))
        },
        every("an unknown pod", steps) { plan, step in
            plan[step].pod.name += "-x"
            return step.breaks(.unknownPod, of: plan[step].pod)
        },
        every("a pod too many", steps) { plan, step in
            let later = steps.first { $0.wave > step.wave && $0.move.from != step.move.from }
            guard let other = later?.move, !plan.waves[step.wave].moves.map(\.pod).contains(other.pod) else {
                return nil
            }
            plan.waves[step.wave].moves.append(other)
            return step.breaks(.notEvicted, of: other.pod)
        },
        every("a DaemonSet's pod", steps) { plan, step in
            guard let agent = plan.builder.pods.first(where: { $0.isDaemon && $0.node == step.move.from }) else {
                return nil
            }
            plan[step].pod = agent.id
            return step.breaks(.notEvicted, of: agent.id)
        },
    ]

    static let targetNodes: [Mutation] = [
        every("to its own node without a waiver", departures) { plan, step in
            plan[step].to = step.move.from
            return { $0.waveNumber == step.wave + 1 }
        },
        every("to another node of the wave", steps) { plan, step in
            guard let other = plan.waves[step.wave].nodes.first(where: { $0 != step.move.from }) else { return nil }
            plan[step].to = other
            return step.refused(at: other, .inWave)
        },
        every("to a node that is not there", steps) { plan, step in
            plan[step].to = "w-9"
            return step.refused(at: "w-9", .unknown)
        },
        every("to a cordoned node", departures) { plan, step in
            plan[node: step.move.to].unschedulable = true
            return step.refused(.unschedulable)
        },
        every("to a node that is not Ready", departures) { plan, step in
            plan[node: step.move.to].ready = false
            return step.refused(.notReady)
        },
        every("to a tainted node", departures) { plan, step in
            plan[node: step.move.to].taints = [Taint(key: "x", effect: .noSchedule)]
            return step.refused(.taint(Taint(key: "x", effect: .noSchedule)))
        },
        every("to a node whose taint has too high a number", departures) { plan, step in
            plan[node: step.move.to].taints = [Taint(key: "load", value: "7", effect: .noSchedule)]
            plan[step.name].tolerations = [Toleration(key: "load", exists: false, value: "7", comparison: .less)]
            return step.refused(by: "taint")
        },
        every("to a node that its affinity excludes", departures) { plan, step in
            plan[step.name].nodeAffinity = [inZones("z")]
            return step.refused(.nodeAffinity)
        },
        every("to a node with another operating system", departures) { plan, step in
            if step.move.to == plan[step.name].node { return nil }
            for name in plan.builder.nodes.map(\.name) {
                plan[node: name].labels["kubernetes.io/os"] = name == step.move.to ? "windows" : "linux"
            }
            return step.refused(.unmetImageRequirements(ContainerImageRequirements(system: "linux")))
        },
        every("to a full node", departures) { plan, step in
            plan[node: step.move.to].allocatable.pods = 1
            return step.lacks("pods")
        },
        every("to a node short of an extended resource", moves(of: "gpu")) { plan, step in
            plan[node: step.move.to].allocatable.extended = [:]
            return step.lacks("gpu")
        },
        every("a volume more than the driver attaches", departures) { plan, step in
            plan.volumes.append(Volume(claim: shop("own"), binding: .bound(volume: "own"), driver: "disk"))
            plan.volumeLimits = [step.move.to: ["disk": 0]]
            plan[step.name].claims.append("own")
            return step.refused(.volumeLimit(driver: "disk", volumes: 1, limit: 0))
        },
        every("a device that the node does not have", departures) { plan, step in
            plan.devices.claims = [step.move.pod: ["card": 1]]
            for node in plan.builder.nodes where node.name != step.move.to {
                plan.devices.capacity[node.name] = ["card": 1]
            }
            return step.lacks("card")
        },
        every("devices that cannot be counted", departures) { plan, step in
            plan.devices.uncounted = [step.move.pod: "why"]
            return step.breaks(.mayNotRestart(.devices("why")))
        },
        every("a field that nobody knows", departures) { plan, step in
            plan[step.name].evictionRisks = [.unknownField("novel")]
            return step.breaks(.mayNotRestart(.unknownField("novel")))
        },
    ]

    /// Mutations in which the scheduler would reject the replacement pod, although the running pod would fit.
    static let replacementPods: [Mutation] = [
        every("a template that asks for more than the pod", departures) { plan, step in
            plan[step.name].changeReplacement { $0.requests.cpu = 99_000 }
            return step.lacks("cpu")
        },
        every("a template that selects other nodes", departures) { plan, step in
            plan[step.name].changeReplacement { $0.nodeSelector = ["x": "y"] }
            return step.refused(.nodeSelector)
        },
        every("a template with a scheduling gate", departures) { plan, step in
            plan[step.name].changeReplacement { $0.evictionRisks = [.gate("quota")] }
            return step.breaks(.mayNotRestart(.gate("quota")))
        },
        every("a feature that the node does not declare", departures) { plan, step in
            plan[step.name].changeReplacement { $0.features = ["F"] }
            return step.refused(.missingFeature("F"))
        },
    ]

    static let matchingPods: [Mutation] = [
        redirected("anti-affinity violated", app: "web", by: "antiAffinity") {
            homes(of: "web", after: $0).contains($1)
        },
        every("anti-affinity of a pod at rest violated", departures) { plan, step in
            plan.add("guard-1", on: step.move.to) { $0.owner?.kind = "DaemonSet" }
            plan["guard-1"].podAntiAffinity = [term(String(step.name.prefix { $0 != "-" }), hostKey)]
            return step.refused(by: "existingAntiAffinity")
        },
        redirected("skew broken", app: "web", by: "spread") { step, to in
            // Tainted, cordoned and drained nodes do not count as eligible domains.
            var counts = Dictionary(open(in: step.wave).map { (zone($0), 0) }, uniquingKeysWith: { first, _ in first })
            for node in homes(of: "web", after: step) + [to] { counts[zone(node), default: 0] += 1 }
            return counts[zone(to), default: 0] - (counts.values.min() ?? 0) > 1
        },
        redirected("affinity without a fellow", app: "side", by: "affinity") {
            !homes(of: "web", after: $0).contains($1)
        },
        every("a cycle of affinity", moves(of: "side")) { plan, step in
            for pod in ["web-1", "web-2", "web-3"] { plan[pod].podAffinity = [term("side")] }
            return step.refused(by: "affinity")
        },
        every("a volume of another zone", moves(of: "db").flatMap { step in [1, 2, 5, 6].map { (step, "w-\($0)") } }) {
            plan,
            redirect in
            plan[redirect.0].to = redirect.1
            return redirect.0.refused(at: redirect.1, .unreachableVolume(shop("data")))
        },
        every("a volume torn apart", moves(of: "db-2")) { plan, step in
            plan.builder.addNode("w-7", zone: "b", version: AllRulesPlan.wanted)
            plan[step].to = "w-7"
            return step.refused(at: "w-7", .attachedVolume(shop("data"), by: shop("db-1"), node: step.move.to))
        },
        every("a volume for one pod", moves(of: "db")) { plan, step in
            plan.volumes[0].isForOnePod = true
            return step.refused(by: "takenVolume")
        },
        every("a volume that is not bound", moves(of: "db")) { plan, step in
            plan.volumes[0].binding = .unbound
            return step.refused(.unboundVolume(shop("data")))
        },
        redirected("a host port taken", app: "port", by: "hostPort") { homes(of: "port", after: $0).contains($1) },
    ]
}
