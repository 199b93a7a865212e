package import ClusterModel

extension PlanVerifier {
    /// Those of `candidates` that may leave now by every rule but that of room, each beside those before it.
    ///
    /// A budget that pods on other nodes still need is to be enough for all of them at once: who only waits for it would
    /// take somebody else's place among those that are out.
    ///
    /// - Parameters:
    ///   - out: all that are out already.
    ///   - draining: those of them that pods have still to leave.
    ///   - version: what an upgrade brings the nodes to; nil means the wanted version.
    ///   - moment: when waivers must hold.
    package func admissible(
        among candidates: [String],
        beside out: [String],
        draining: [String],
        version: Version? = nil,
        at moment: Instant
    ) -> [String] {
        let replay = WaveReplay(of: self, at: moment)
        let version = version ?? request.targetVersion
        func wave(_ nodes: [String]) -> Wave { Wave(number: 1, rounds: 1, nodes: nodes, moves: [], version: version) }
        var spent = replay.evictionsByLimit(of: wave(draining))
        var chosen: [String] = []
        let freeSlots = policy.nodesOut(of: cluster.nodes.count) - out.count
        for node in candidates where chosen.count < freeSlots {
            let together = wave(out + chosen + [node])
            guard replay.limitViolations(together).isEmpty, replay.controlPlaneViolations(together).isEmpty,
                replay.ownViolations(wave([node])).isEmpty
            else { continue }
            let cost = replay.evictionsByLimit(of: wave([node]))
            guard cost.allSatisfy({ replay.allows($0.value, of: $0.key, beside: spent[$0.key]) }) else { continue }
            chosen.append(node)
            spent.merge(cost, uniquingKeysWith: +)
        }
        return chosen
    }
}

extension PlanVerifier.WaveReplay {
    /// What keeps nodes from leaving, whoever else is out.
    fileprivate func ownViolations(_ wave: Wave) -> [PlanViolation] {
        let evicted = evictions(of: wave)
        return nodeViolations(wave) + skewViolations(wave) + evictionViolations(evicted, wave: wave.number)
            + jobViolations(evicted, wave: wave.number)
    }

    /// - Parameter spent: what others still need of the limit; nil where nobody does.
    fileprivate func allows(_ evictions: Int, of limit: Int, beside spent: Int?) -> Bool {
        guard allowed[limit] > 0 else { return false }
        guard let spent else { return true }
        return !verifier.disruptionsAllowed.limits[limit].isPerNode && spent + evictions <= allowed[limit]
    }
}
