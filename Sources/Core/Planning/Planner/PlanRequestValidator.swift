import ClusterModel
import PlanModel
import Verifier

/// Finds mistakes in a plan request and its policy, such as unknown node names or empty node pools.
struct PlanRequestValidator {
    private let cluster: Cluster
    private let request: PlanRequest
    private let policy: MaintenancePolicy
    private let now: Instant

    init(cluster: Cluster, request: PlanRequest, policy: MaintenancePolicy, at now: Instant) {
        self.cluster = cluster
        self.request = request
        self.policy = policy
        self.now = now
    }

    /// Reports missing nodes, expired waivers (the user's exceptions) and empty node pools. Missing nodes and expired
    /// waivers are not repeated if `existingFindings` has them.
    func findings(excluding existingFindings: [Finding]) -> [Finding] {
        var found: [Finding] = []
        if !existingFindings.contains(where: { $0.rule == .missingNode }) { found += missingNodes() }
        if !existingFindings.contains(where: { $0.rule == .expiredWaiver }) { found += expiredWaivers() }
        return found + emptyPools()
    }

    private func emptyPools() -> [Finding] {
        if cluster.nodes.isEmpty { return [] }
        return policy.pools.map(\.selector).filter { selector in
            !cluster.nodes.contains { selector.matches($0.labels) }
        }.map { selector in
            Finding(
                rule: .missingPool,
                severity: .warning,
                message: "no node matches the pool selector `\(selector.text)`, so that pool's limit has no effect",
                fix: "correct the labels, or remove the pool"
            )
        }
    }

    private func missingNodes() -> [Finding] {
        var names = (request.nodeNames ?? []) + request.skippedNodes
        if case .replace(let node, let with) = request.purpose { names += [node] + (with.map { [$0] } ?? []) }
        return Set(names).sorted().filter { cluster.node($0) == nil && !request.hasMachine(named: $0) }.map { name in
            Finding(
                rule: .missingNode,
                severity: .obstacle,
                node: name,
                message: "\(name) is not in the cluster",
                fix: "correct the name, or take a new snapshot"
            )
        }
    }

    private func expiredWaivers() -> [Finding] {
        policy.waivers.filter { $0.expires <= now }.map { waiver in
            Finding(
                rule: .expiredWaiver,
                severity: .warning,
                subject: waiver.text,
                message:
                    "the \(waiver.rule.rawValue) waiver for \(waiver.subject) (reason: \(waiver.reason)) expired at "
                    + "\(waiver.expires) and is ignored",
                fix: "resolve the obstacle, or renew the waiver"
            )
        }
    }
}
