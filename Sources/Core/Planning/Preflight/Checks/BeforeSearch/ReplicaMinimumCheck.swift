import ClusterModel
import PlanModel

/// Blocks a node whose drain would take a quorum, or the last healthy one of several replicas, although no PDB forbids it.
struct ReplicaMinimumCheck: PreflightCheck {
    let context: PreflightContext
    let earlier: PreflightReport

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        let degraded = cluster.degradedReplicas
        let mayWait = earlier.podsWaitingForNode.union(earlier.unschedulablePods)
        if degraded.isEmpty, mayWait.count < 2 { return result }
        lazy var healthy = context.countHealthyPods()
        for node in earlier.nodes {
            var waitingMembers: [QuorumMembers: [Int]] = [:]
            // On a blocked node, a pod without a place has an obstacle of its own, and does not wait.
            let waiting = earlier.blockedNodes.contains(node) ? earlier.podsWaitingForNode : mayWait
            for index in context.indexed.evictablePods[node] where cluster.pods[index].isHealthy {
                guard let workload = cluster.pods[index].workload, !isBlockedByBudget(index) else { continue }
                if let replicas = degraded[workload] {
                    result.add(obstacle(evicting: index, from: node, replicas))
                } else if waiting.contains(index), let quorum = quorum(of: index, workload, healthy[workload] ?? 0) {
                    waitingMembers[quorum, default: []].append(index)
                }
            }
            for (quorum, pods) in waitingMembers.sorted(by: { $0.key.name < $1.key.name })
            where quorum.isLost(without: pods.count) {
                result.add(quorumObstacle(evicting: pods[0], from: node, quorum, leaving: pods.count))
            }
        }
        return result
    }

    private func limits(of pod: Int) -> [PDBOrDefaultBudget] {
        var limits: [PDBOrDefaultBudget] = []
        context.ledger.forEachLimit(of: pod) { limits.append(context.ledger.limits[$0]) }
        return limits
    }

    private func isBlockedByBudget(_ pod: Int) -> Bool { limits(of: pod).contains { $0.allowed == 0 } }

    private func quorum(of pod: Int, _ workload: WorkloadID, _ healthy: Int) -> QuorumMembers? {
        cluster.quorumMemberCount(of: workload).map {
            QuorumMembers(name: "\(workload)", healthy: healthy, members: $0)
        }
            ?? limits(of: pod).first?.quorum
    }

    private func subjects(of pod: Int) -> [String] {
        cluster.pods[pod].waiverSubjects + cluster.budgets(of: cluster.pods[pod]).map { "\($0.id)" }
    }

    private func obstacle(evicting pod: Int, from node: Int, _ replicas: DegradedReplicas) -> DrainObstacle {
        if replicas.hasQuorum {
            let quorum = QuorumMembers(name: replicas.name, healthy: replicas.healthy, members: replicas.members)
            return quorumObstacle(evicting: pod, from: node, quorum, leaving: 1)
        }
        let id = cluster.pods[pod].id
        return DrainObstacle(
            node: node,
            rule: .brokenPod,
            pod: id,
            subjects: subjects(of: pod),
            message: "\(id) is the only healthy replica among the \(replicas.members, wording.pod) of \(replicas.name)",
            fix: "repair another replica first, or accept the outage with a waiver"
        )
    }

    private func quorumObstacle(
        evicting pod: Int,
        from node: Int,
        _ quorum: QuorumMembers,
        leaving: Int
    ) -> DrainObstacle {
        DrainObstacle(
            node: node,
            rule: .lostMajority,
            pod: cluster.pods[pod].id,
            // The plan names the first subject, and the PDB stands for members that are each a workload.
            subjects: subjects(of: pod).filter { $0 == quorum.name } + subjects(of: pod),
            message:
                "only \(quorum.healthy - leaving) of \(quorum.members) members of \(quorum.name) would stay healthy, "
                + "which is too few if the workload needs a quorum",
            fix:
                "restore all members first, and keep them on separate nodes; waive lost-majority if the workload does not use a quorum",
            waiverLosesMajority: true
        )
    }
}
