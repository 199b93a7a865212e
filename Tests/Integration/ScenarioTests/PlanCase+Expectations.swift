import ClusterModel
import PlanModel
import Testing
import Verifier

// MARK: - The plan request

extension PlanCase {
    func only(_ nodes: String...) -> PlanCase { requesting { $0.campaign.nodeNames = nodes } }

    /// Removes the node permanently, so no pod may wait for it.
    func removing(_ node: String, for replacementNode: String? = nil) -> PlanCase {
        requesting { $0.campaign.purpose = .replace(node: node, with: replacementNode) }
    }

    func upgrade(to version: String) -> PlanCase {
        requesting { $0.campaign.purpose = .upgrade(to: try #require(Version(version))) }
    }

    func maxOut(_ count: Int) -> PlanCase { requesting { $0.policy.maxOut = .count(count) } }
    func defaultBudget(_ budget: CountOrPercent?) -> PlanCase { requesting { $0.policy.defaultBudget = budget } }
    func jobs(_ jobs: JobDrainPolicy) -> PlanCase { requesting { $0.policy.jobs = jobs } }
    func waitingForJobs() -> PlanCase { jobs(.wait(upTo: .seconds(1800))) }

    /// - Parameter day: the last day of the waiver. If nil, the waiver lasts one second.
    func waiving(_ rule: Finding.Rule, _ subjects: [String], until day: String? = nil) -> PlanCase {
        requesting { request in
            let end = day ?? "\(request.now + .seconds(1))"
            request.policy.waivers += try subjects.map {
                try Waiver(text: "\(rule.rawValue) \($0) until \(end): agreed")
            }
        }
    }
}

// MARK: - Waves

extension PlanCase {
    private func has<Value: Equatable & Sendable>(
        _ what: String,
        _ wanted: Value,
        _ value: @escaping @Sendable (Plan) -> Value
    ) -> PlanCase {
        then { $0.expect(what, value($0.plan), wanted) }
    }

    func takes(_ nodes: [String]) -> PlanCase { has("nodes", nodes) { $0.nodes } }
    func takes(inAnyOrder nodes: [String]) -> PlanCase { has("nodes", nodes.sorted()) { $0.nodes.sorted() } }
    func takes(count: Int) -> PlanCase { has("nodes", count) { $0.nodes.count } }
    func waves(_ nodes: [[String]]) -> PlanCase { has("waves", nodes) { $0.waves.map(\.nodes) } }
    func waves(count: Int) -> PlanCase { has("waves", count) { $0.waves.count } }
    func waves(ofSizes sizes: [Int]) -> PlanCase { has("sizes", sizes) { $0.waves.map(\.nodes.count) } }
    func rounds(_ rounds: [Int]) -> PlanCase { has("rounds", rounds) { $0.waves.map(\.rounds) } }

    /// Expects these sorted target nodes of all evicted pods. A pod that waits for its node has that node as its
    /// target.
    func moves(to nodes: [String]) -> PlanCase { has("places", nodes) { $0.moves.map(\.to).sorted() } }
    func moves(pods: [String]) -> PlanCase { has("pods", pods) { $0.moves.map(\.pod.name) } }

    /// Expects whether the pods of `w-1` fit on other nodes.
    func canLeave(_ isSo: Bool = true) -> PlanCase { removing("w-1").waves(count: isSo ? 1 : 0) }

    /// Expects a custom condition, for checks that have no method of their own.
    func holds(_ condition: @escaping @Sendable (Plan) -> Bool) -> PlanCase { has("condition", true, condition) }

    func inEachWave(_ condition: @escaping @Sendable (Wave) -> Bool) -> PlanCase {
        holds { $0.waves.allSatisfy(condition) }
    }

    func inCluster(_ condition: @escaping @Sendable (Cluster) -> Bool) -> PlanCase {
        then { $0.expect("condition of the cluster", condition(try $0.situation.cluster()), true) }
    }
}

extension Plan {
    var moves: [PlannedPodMove] { waves.flatMap(\.moves) }
}

// MARK: - Findings

extension PlanCase {
    /// Expects matching findings, and selects them for the following checks.
    ///
    /// - Parameter times: the expected count. Nil expects at least one finding, and selects the first.
    func finds(times: Int? = nil, where isMeant: @escaping @Sendable (Finding) -> Bool) -> PlanCase {
        then { outcome in
            outcome.findings = Array(outcome.plan.findings.filter(isMeant).prefix(times == nil ? 1 : .max))
            outcome.expect("findings", outcome.findings.count, times ?? 1)
        }
    }

    func reports(_ rule: Finding.Rule, times: Int? = nil) -> PlanCase { finds(times: times) { $0.rule == rule } }
    func never(_ rules: Finding.Rule...) -> PlanCase { finds(times: 0) { rules.contains($0.rule) } }

    func warns(_ rule: Finding.Rule, times: Int? = nil) -> PlanCase {
        finds(times: times) { $0.rule == rule && $0.severity == .warning }
    }

    /// Expects a matching obstacle, and selects the first one.
    func obstacle(on node: String? = nil, saying message: String = "…", advising fix: String = "…") -> PlanCase {
        finds { $0.severity == .obstacle && (node == nil || $0.node == node) && $0.says(message, fix) }
    }

    private func allObstacles() -> PlanCase { then { $0.findings = $0.plan.obstacles } }

    func obstacles(_ rules: [Finding.Rule]) -> PlanCase {
        has("obstacles", rules) { $0.obstacles.map(\.rule) }.allObstacles()
    }

    /// Expects at least one obstacle for each of these rules, and none for other rules.
    func obstacles(only rules: Set<Finding.Rule>) -> PlanCase {
        has("obstacles", rules) { Set($0.obstacles.map(\.rule)) }.allObstacles()
    }

    /// Expects these nodes of the obstacles, one entry per obstacle.
    func blocks(_ nodes: [String]) -> PlanCase {
        has("blocked", nodes) { $0.obstacles.compactMap(\.node) }.allObstacles()
    }

    /// Expects that the condition is true for each selected finding.
    func each(_ what: String = "condition", _ condition: @escaping @Sendable (Finding) -> Bool) -> PlanCase {
        then { $0.expect("each finding: \(what)", $0.findings.allSatisfy(condition), true) }
    }

    func of(_ rule: Finding.Rule) -> PlanCase { each(rule.rawValue) { $0.rule == rule } }
    func on(_ node: String) -> PlanCase { each(node) { $0.node == node } }
    func withSeverity(_ severity: Finding.Severity) -> PlanCase { each("\(severity)") { $0.severity == severity } }
    func waivable(as subject: String?) -> PlanCase { each("subject") { $0.subject == subject } }

    /// - Parameter isSo: false if the message must not match the pattern.
    func saying(_ pattern: String, _ isSo: Bool = true) -> PlanCase {
        each(pattern) { $0.message.isLike(pattern) == isSo }
    }
    func advising(_ pattern: String, _ isSo: Bool = true) -> PlanCase {
        each(pattern) { $0.fix.isLike(pattern) == isSo }
    }
}

extension Finding {
    fileprivate func says(_ words: String, _ advice: String) -> Bool { message.isLike(words) && fix.isLike(advice) }
}

// MARK: - Violations

extension PlanCase {
    func modifyingPlan(_ change: @escaping @Sendable (inout Plan) -> Void) -> PlanCase {
        then { change(&$0.modified.plan) }
    }

    /// Replaces the planned waves with one wave.
    ///
    /// - Parameter places: the target node of each pod, indexed by `NAMESPACE/NAME`.
    func forced(_ nodes: [String], _ places: [String: String] = [:], rounds: Int = 1) -> PlanCase {
        then { outcome in
            let cluster = try outcome.situation.cluster()
            let moves = try places.sorted { $0.key < $1.key }.map { id, place in
                let pod = try #require(cluster.pod(PodID(namespace: id.qualifier, name: id.name)))
                return PlannedPodMove(pod: pod.id, from: pod.node ?? "", to: place)
            }
            outcome.modified.plan.waves = [Wave(number: 1, rounds: rounds, nodes: nodes, moves: moves)]
        }
    }

    /// Replaces the planned waves with one wave of these nodes, and keeps their planned moves.
    func joined(_ nodes: [String]) -> PlanCase {
        modifyingPlan { plan in
            plan.waves = [
                Wave(number: 1, rounds: 1, nodes: nodes, moves: plan.moves.filter { nodes.contains($0.from) })
            ]
        }
    }

    /// Changes the target of all moves in the first wave to this node.
    func redirected(to node: String) -> PlanCase {
        modifyingPlan { plan in
            for place in plan.waves.first?.moves.indices ?? 0..<0 { plan.waves[0].moves[place].to = node }
        }
    }

    func unwaived() -> PlanCase { modifyingPlan { $0.policy.waivers = [] } }
    func verified(on situation: TestCluster) -> PlanCase { then { $0.modified.situation = situation } }

    /// Expects a condition on the violations that the verifier finds in the modified plan.
    func violations(_ condition: @escaping @Sendable ([PlanViolation]) -> Bool) -> PlanCase {
        then { outcome in
            let claims = try outcome.modified.situation.violations(against: outcome.modified.plan)
            outcome.expect("condition of the claims \(claims)", condition(claims), true)
        }
    }

    func isRefused(_ isSo: Bool = true) -> PlanCase { violations { $0.isEmpty != isSo } }
    func isRefused(_ isSo: Bool = true, for claim: PlanViolation) -> PlanCase {
        violations { $0.contains(claim) == isSo }
    }

    func isRefused(_ isSo: Bool = true, where isReason: @escaping @Sendable (PlanViolation) -> Bool) -> PlanCase {
        violations { $0.contains(where: isReason) == isSo }
    }

    func isRefused(at node: String, _ fault: PlanViolation.DestinationNodeViolation) -> PlanCase {
        isRefused(where: { if case .target(_, node, fault, _) = $0 { true } else { false } })
    }

    func isRefused(onlySaying pattern: String) -> PlanCase {
        violations { $0.map { "\($0)".isLike(pattern) } == [true] }
    }
}

extension PlanViolation {
    var isBudgetViolation: Bool { if case .budget = self { true } else { false } }
    var isCapacityViolation: Bool { if case .capacity = self { true } else { false } }
    var isUnproven: Bool { if case .move(_, .mayNotRestart, _) = self { true } else { false } }
    var moveFault: PodMoveViolation? { if case .move(_, let fault, _) = self { fault } else { nil } }
}
