import ClusterModel
import PlanModel

/// Verifies that a wave loses no data, no quorum and no last healthy replica, unless a waiver gives it up.
extension PlanVerifier.WaveReplay {
    func lossViolations(of index: Int) -> [PlanViolation.PodMoveViolation] {
        let pod = verifier.currentPods[index]
        var found: [PlanViolation.PodMoveViolation] = verifier.cluster.dataLosses(onEvicting: pod)
            .filter { !waivers.covers([$0.rule], $0.waiverSubjects(of: pod)) }.map { .losesData($0) }
        // A disruption limit that allows no eviction is a violation of its own.
        guard !verifier.degradedReplicas.isEmpty, pod.isHealthy,
            let replicas = pod.workload.flatMap({ verifier.degradedReplicas[$0] }),
            limitIndices(index).allSatisfy({ allowedEvictions[$0] > 0 })
        else { return found }
        if replicas.hasQuorum {
            if !waivers.covers([.lostMajority], replicaSubjects(of: pod)) { found.append(.losesQuorum) }
        } else if !waivers.covers(UnexpiredPolicyWaivers.budgetRules.union([.brokenPod]), replicaSubjects(of: pod)) {
            found.append(.lastHealthyReplica)
        }
        return found
    }

    /// Finds the workloads that have no majority while several of their pods wait for one node.
    func quorumViolations(amongWaiting waiting: Set<Int>, wave: Int) -> [PlanViolation] {
        let cluster = verifier.cluster
        let groups = Dictionary(grouping: waiting.sorted().map(pod).filter(\.isHealthy)) { $0.workload }
        return groups.values.sorted { $0[0].id < $1[0].id }.compactMap { down in
            guard down.count > 1, let workload = down[0].workload,
                let members = cluster.quorumMemberCount(of: workload),
                down.allSatisfy({ $0.node == down[0].node })
            else { return nil }
            let staying = cluster.runningPods(of: [workload]).count(where: \.isHealthy) - down.count
            guard staying > 0, 2 * staying <= members, !waivers.covers([.lostMajority], replicaSubjects(of: down[0]))
            else { return nil }
            return .move(down[0].id, .losesQuorum, wave: wave)
        }
    }

    func localDataViolations(of node: Node) -> [PlanViolation.NodeViolation] {
        if verifier.request.letsPodsWait { return [] }
        return verifier.cluster.localData(on: node).filter { !waivers.covers([.localData], [$0.waiverSubject]) }
            .map { .takesData($0) }
    }

    private func replicaSubjects(of pod: Pod) -> [String] {
        pod.waiverSubjects + verifier.cluster.budgets(of: pod).map { "\($0.id)" }
    }
}
