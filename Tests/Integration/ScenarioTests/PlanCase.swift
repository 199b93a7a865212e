import ClusterModel
import PlanModel
import Testing

/// A planner test case: one sentence of behavior, and the scenarios that show it.
///
/// `given` starts a scenario. Then come the request options and the expectations. The default request is the
/// maintenance of all nodes with the default policy. Every plan must also pass the verifier.
struct PlanCase: Sendable, CustomTestStringConvertible {
    struct PlanInput {
        var campaign = PlanRequest(purpose: .maintenance)
        var policy = MaintenancePolicy()
        let now: Instant
    }

    /// A plan and the state of its checks.
    struct PlanCheckState {
        let situation: TestCluster
        let plan: Plan
        /// The selected findings. The following expectations apply to each of them.
        var findings: [Finding] = []
        /// The plan as the test has modified it, and the cluster against which it is verified.
        var modified: (plan: Plan, situation: TestCluster)
        var failures: [String] = []
    }

    private struct CaseScenario: Sendable {
        let situations: [TestCluster]
        let sourceLocation: SourceLocation
        var requestChanges: [@Sendable (inout PlanInput) throws -> Void] = []
        var steps: [@Sendable (inout PlanCheckState) throws -> Void] = []
    }

    let testDescription: String
    private var scenes: [CaseScenario] = []

    init(_ sentence: String) { testDescription = sentence }

    /// Starts a scenario.
    ///
    /// - Parameter situations: the clusters, which must all meet the same expectations.
    func given(_ situations: TestCluster..., sourceLocation: SourceLocation = #_sourceLocation) -> PlanCase {
        var example = self
        example.scenes.append(CaseScenario(situations: situations, sourceLocation: sourceLocation))
        return example
    }

    func requesting(_ change: @escaping @Sendable (inout PlanInput) throws -> Void) -> PlanCase {
        var example = self
        example.scenes[scenes.count - 1].requestChanges.append(change)
        return example
    }

    func then(_ step: @escaping @Sendable (inout PlanCheckState) throws -> Void) -> PlanCase {
        var example = self
        example.scenes[scenes.count - 1].steps.append(step)
        return example
    }

    func check() throws {
        for scene in scenes {
            for (number, situation) in zip(1..., scene.situations) {
                var request = PlanInput(now: situation.now)
                for change in scene.requestChanges { try change(&request) }
                let plan = try situation.plan(request.campaign, request.policy)
                var outcome = PlanCheckState(situation: situation, plan: plan, modified: (plan, situation))
                outcome.expect("claims", try situation.violations(against: plan), [])
                for step in scene.steps { try step(&outcome) }
                if outcome.failures.isEmpty { continue }
                let waves = plan.waves.map { "wave of \($0.nodes): \($0.moves.map { "\($0.pod) to \($0.to)" })" }
                let findings = plan.findings.map { "\($0.severity) \($0.rule.rawValue): \($0.message) [\($0.fix)]" }
                let lines = ["situation \(number): \(outcome.failures.joined(separator: "; "))"] + waves + findings
                Issue.record("\(lines.joined(separator: "\n"))", sourceLocation: scene.sourceLocation)
            }
        }
    }
}

/// A result builder for lists of cases. It allows loops and local constants between them.
@resultBuilder enum PlanCases {
    static func buildExpression(_ example: PlanCase) -> [PlanCase] { [example] }
    static func buildBlock(_ parts: [PlanCase]...) -> [PlanCase] { buildArray(parts) }
    static func buildArray(_ parts: [[PlanCase]]) -> [PlanCase] { Array(parts.joined()) }
    static func of(_ parts: [PlanCase]...) -> [PlanCase] { buildArray(parts) }
}

extension PlanCase.PlanCheckState {
    mutating func expect<Value: Equatable>(_ what: String, _ found: Value, _ wanted: Value) {
        if found != wanted { failures.append("\(what): \(found), and not \(wanted)") }
    }
}

extension String {
    /// - Parameter pattern: a pattern for the whole text, in which `…` matches anything.
    func isLike(_ pattern: String) -> Bool {
        let parts = pattern.split(separator: "…", omittingEmptySubsequences: false)
        guard parts.count > 1, hasPrefix(parts[0]) else { return self == pattern }
        var rest = dropFirst(parts[0].count)
        for part in parts.dropFirst().dropLast() {
            guard let range = rest.firstRange(of: part) else { return false }
            rest = rest[range.upperBound...]
        }
        return rest.hasSuffix(parts[parts.count - 1])
    }
}
