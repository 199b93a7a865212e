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
    private let claims: [PlanViolation]
    private let totals: PlanTotals
    private let name: String

    /// - Parameter name: of the plan's file.
    init(_ claims: [PlanViolation], of plan: Plan, named name: String) {
        (self.claims, self.name, totals, holds) = (claims, name, plan.totals, claims.isEmpty)
        brokenClaims = claims.map { ViolationEntry(wave: $0.waveNumber, message: $0.fault) }
    }

    /// For people: one line, or one for each claim that does not hold.
    func text(isVerbose: Bool) -> String {
        guard let first = claims.first else {
            let (waves, nodes) = (totals.waves.counted("wave"), totals.nodes.counted("node"))
            return "\(name) holds: \(waves), \(nodes), \(totals.evictions.counted("eviction"))"
        }
        let headline = "\(name) does not hold: \(first)"
        if isVerbose { return ([headline] + claims.dropFirst().map { "  \($0)" }).joined(separator: "\n") }
        return claims.count == 1 ? headline : "\(headline) (and \(claims.count - 1) more: --verbose lists them)"
    }
}
