package import ClusterModel
import PlanModel

extension PlanVerifier {
    /// Returns the `candidates` that may be drained now, while `unavailableNodes` are down. Checks all rules except
    /// capacity.
    ///
    /// A candidate can share a PDB with a draining node. The PDB must then allow both drains at once. Otherwise the
    /// candidate would be cordoned and could only wait.
    ///
    /// - Parameter version: Nil means the plan's target version.
    package func nodesSafeToDrain(
        among candidates: [String],
        whileUnavailable unavailableNodes: [String],
        draining: [String],
        version: Version? = nil,
        at moment: Instant
    ) -> [String] {
        let replay = WaveReplay(of: self, at: moment)
        let version = version ?? request.targetVersion
        func wave(_ nodes: [String]) -> Wave { Wave(number: 1, rounds: 1, nodes: nodes, moves: [], version: version) }
        var pendingEvictions = replay.evictionsByLimit(of: wave(draining))
        var chosen: [String] = []
        let freeSlots = policy.nodesOut(of: cluster.nodes.count) - unavailableNodes.count
        for node in candidates where chosen.count < freeSlots {
            let together = wave(unavailableNodes + chosen + [node])
            guard replay.limitViolations(together).isEmpty, replay.controlPlaneViolations(together).isEmpty,
                replay.perNodeViolations(wave([node])).isEmpty
            else { continue }
            let cost = replay.evictionsByLimit(of: wave([node]))
            guard cost.allSatisfy({ replay.allows($0.value, of: $0.key, beside: pendingEvictions[$0.key]) }) else {
                continue
            }
            chosen.append(node)
            pendingEvictions.merge(cost, uniquingKeysWith: +)
        }
        return chosen
    }
}

extension PlanVerifier.WaveReplay {
    /// Checks the rules that do not depend on the other drained nodes, such as version skew.
    fileprivate func perNodeViolations(_ wave: Wave) -> [PlanViolation] {
        let evicted = evictions(of: wave)
        return nodeViolations(wave) + skewViolations(wave) + evictionViolations(evicted, wave: wave.number)
            + jobViolations(evicted, wave: wave.number)
    }

    /// Whether a disruption limit, such as a PDB, allows these evictions in addition to those of other drains.
    fileprivate func allows(_ evictions: Int, of limit: Int, beside pendingEvictions: Int?) -> Bool {
        guard allowedEvictions[limit] > 0 else { return false }
        guard let pendingEvictions else { return true }
        return !verifier.disruptionsAllowed.limits[limit].isPerNode
            && pendingEvictions + evictions <= allowedEvictions[limit]
    }
}
