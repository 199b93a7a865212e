import ClusterModel
import Planning

/// Whether a plan holds on a cluster, and each claim that does not.
struct VerifyCommandResult: Encodable {
    struct ViolationEntry: Encodable {
        var wave: Int
        var message: String
    }

    private enum CodingKeys: String, CodingKey {
        case apiVersion, kind, holds, brokenClaims
    }

    let apiVersion = "evenkeel/v1"
    let kind = "Verdict"
    let holds: Bool
    let brokenClaims: [ViolationEntry]
    private let violations: [PlanViolation]
    private let totals: PlanTotals
    private let name: String

    /// - Parameter name: of the plan's file.
    init(_ violations: [PlanViolation], of plan: Plan, named name: String) {
        (self.violations, self.name, totals, holds) = (violations, name, plan.totals, violations.isEmpty)
        brokenClaims = violations.map { ViolationEntry(wave: $0.waveNumber, message: $0.text) }
    }

    /// For people: one line, or one for each claim that does not hold.
    func text(isVerbose: Bool) -> String {
        guard let first = violations.first else {
            let (waves, nodes) = (totals.waves.counted("wave"), totals.nodes.counted("node"))
            return "\(name) holds: \(waves), \(nodes), \(totals.evictions.counted("eviction"))"
        }
        let headline = "\(name) does not hold: \(first)"
        if isVerbose { return ([headline] + violations.dropFirst().map { "  \($0)" }).joined(separator: "\n") }
        return violations.count == 1 ? headline : "\(headline) (and \(violations.count - 1) more: --verbose lists them)"
    }
}
