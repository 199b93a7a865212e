import ClusterModel
import Foundation
import PlanModel
import Planning
import Testing

/// Applies the fix or waiver that a finding suggests to a sample cluster, and plans again.
struct SuggestedFixTests {
    private static let now = Instant(milliseconds: 1_798_000_000_000)

    @Test(arguments: SampleClusters.names)
    func `each suggested waiver and fix removes its obstacle, and blocks no other node`(name: String) throws {
        let cluster = try SampleClusters.cluster(name)
        let before = plan(cluster, [])
        var tried: Set<String> = []
        for obstacle in before.obstacles
        where tried.insert("\(obstacle.rule) \(obstacle.subject ?? "") \(obstacle.fix)").inserted {
            if let subject = obstacle.subject {
                let expires = Self.now + .seconds(86_400)
                let waiver = Waiver(rule: obstacle.rule, subject: subject, reason: "accepted", expires: expires)
                expectBetter(plan(cluster, [waiver]), than: before, without: obstacle, "\(name): \(waiver.text)")
            }
            guard let mended = cluster.applying(fix: obstacle.fix) else { continue }
            expectBetter(plan(mended, []), than: before, without: obstacle, "\(name): \(obstacle.fix)")
        }
    }

    private func plan(_ cluster: Cluster, _ waivers: [Waiver]) -> Plan {
        let campaign = PlanRequest(purpose: .maintenance)
        let policy = MaintenancePolicy(waivers: waivers)
        return Planner(cluster: cluster, policy: policy, request: campaign, createdAt: Self.now).plan()
    }

    private func expectBetter(_ after: Plan, than before: Plan, without obstacle: Finding, _ advice: String) {
        let isLeft = after.obstacles.contains { other in
            (other.rule, other.node, other.pod, other.budget)
                == (obstacle.rule, obstacle.node, obstacle.pod, obstacle.budget)
        }
        #expect(!isLeft, "has no effect: \(advice)")
        #expect(Set(after.nodes).isSuperset(of: before.nodes), "blocks others: \(advice)")
    }
}

extension Cluster {
    /// Returns the cluster after the first part of this fix was applied. Nil if the fix needs more than a changed
    /// object.
    fileprivate func applying(fix: String) -> Cluster? {
        var cluster = self
        let words = fix.split(separator: " ").map { $0.trimmingCharacters(in: [",", ":", ";"]) }
        func pod(at index: Int) -> Pod? { words.count > index ? PodID(words[index]).flatMap(cluster.pod) : nil }
        let isRepair = fix.hasPrefix("fix ") || fix.hasPrefix("repair ")
        if fix.hasPrefix("wait ") || isRepair, let named = pod(at: fix.hasPrefix("wait") ? 2 : 1) {
            for var pod in cluster.pods where pod.id == named.id || pod.workload == named.workload && !pod.isFinished {
                (pod.ready, pod.phase) = (true, .running)
                cluster.apply(.pod(pod))
            }
            for var budget in cluster.budgets where budget.status != nil {
                budget.status = nil
                cluster.apply(.budget(budget))
            }
            return cluster
        }
        if isRepair || fix.hasPrefix("return "), words.count > 1, var node = cluster.node(words[1]) {
            (node.ready, node.unschedulable) = (true, false)
            node.taints.removeAll { $0.key.hasPrefix("node.kubernetes.io/") }
            cluster.apply(.node(node))
            return cluster
        }
        return nil
    }
}
