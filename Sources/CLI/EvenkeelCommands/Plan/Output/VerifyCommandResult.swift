import ClusterModel
import Operations
import PlanModel
import Verifier

/// The result of `evenkeel verify`: whether a plan is valid on a cluster, and its violations.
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
    private let machineCount: Int

    /// Creates the result from the violations that were found in the plan.
    ///
    /// - Parameter name: the name of the plan file.
    init(_ violations: [PlanViolation], of plan: Plan, named name: String) {
        (self.violations, self.name, totals, holds) = (violations, name, plan.totals, violations.isEmpty)
        machineCount = plan.request.machines.count
        brokenClaims = violations.map { ViolationEntry(wave: $0.waveNumber, message: $0.text) }
    }

    /// Renders the result in one line. With `isVerbose`, renders one line for each violation.
    func text(isVerbose: Bool) -> String {
        guard let first = violations.first else {
            let waves = totals.waves.counted("wave")
            let nodes = LocalizableMessage.count(nodes: totals.nodes, machines: machineCount)
            return "\(name) is valid: \(waves), \(nodes), \(totals.evictions.counted("eviction"))"
        }
        let headline = "\(name) is not valid: \(first)"
        if isVerbose { return ([headline] + violations.dropFirst().map { "  \($0)" }).joined(separator: "\n") }
        return violations.count == 1
            ? headline : "\(headline) (and \(violations.count - 1) more; use --verbose to list all)"
    }
}
