import ClusterModel
import PlanModel

/// Checks the inter-pod rules, such as affinity, with all pods of the wave on their planned target nodes.
///
/// Only moved pods are checked. If pods that do not move already break a rule, that is not the plan's fault.
extension PlanVerifier.WaveReplay {
    mutating func placementViolations(_ wave: Wave, _ moves: WaveEvictions) -> [PlanViolation] {
        func claim(
            _ arrival: (pod: Int, node: Int),
            _ violation: PlanViolation.DestinationNodeViolation
        ) -> PlanViolation {
            .target(pod(arrival.pod).id, to: node(arrival.node).name, violation, wave: wave.number)
        }
        var violations: [PlanViolation] = []
        for arrival in moves.arrivals {
            let problems =
                antiAffinityViolations(of: arrival.pod, on: arrival.node)
                + portViolations(of: arrival.pod, on: arrival.node)
                + volumeViolations(of: arrival.pod, on: arrival.node)
            violations += problems.map { claim(arrival, $0) }
        }
        violations += affinityViolations(moves, mayBeFirst: wave.rounds == 1 || arePodsDownTogether).map {
            claim($0.arrival, $0.fault)
        }
        violations += spreadViolations(moves).map { claim($0.arrival, $0.fault) }
        // Last, check the pods that stay Pending until their own node is uncordoned. For this check, assume that all
        // nodes of the wave are back in service.
        let returns = WaveEvictions(
            arrivals: moves.waiting.sorted().compactMap { pod in nodeOfPod[pod].map { (pod, $0) } },
            waveNodes: [],
            podOfMove: []
        )
        if returns.arrivals.isEmpty { return violations }
        return violations + affinityViolations(returns, mayBeFirst: true).map { claim($0.arrival, $0.fault) }
            + spreadViolations(returns).map { claim($0.arrival, $0.fault) }
    }

    /// Checks the rule of the scheduler plugin NodePorts: no two pods on a node may bind the same host port on the same
    /// address.
    private func portViolations(of pod: Int, on node: Int) -> [PlanViolation.DestinationNodeViolation] {
        let wanted = verifier.cluster.pods[pod].hostPorts
        if wanted.isEmpty { return [] }
        for other in podsOnNode[node] where other != pod {
            let taken = verifier.cluster.pods[other].hostPorts
            if let port = wanted.first(where: { port in taken.contains { port.conflicts(with: $0) } }) {
                return [.hostPort(port, with: self.pod(other).id)]
            }
        }
        return []
    }
}
