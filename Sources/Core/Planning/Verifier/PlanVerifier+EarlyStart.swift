package import ClusterModel

extension PlanVerifier {
    /// Returns the nodes in `candidates` that may start their drain now, while other nodes are still out of service.
    /// Checks all rules except capacity. The candidates are checked in order. An accepted candidate counts as out of
    /// service in the next checks.
    ///
    /// A candidate may share a PDB with a draining node. The PDB must then allow the evictions of both nodes at once.
    /// Otherwise the candidate would be cordoned, but its evictions would have to wait.
    ///
    /// - Parameters:
    ///   - out: The nodes that are already out of service.
    ///   - draining: The nodes of `out` that still have pods to evict.
    ///   - version: The new version for the candidates. Nil means the plan's target version.
    ///   - moment: The current time, used to ignore expired waivers. A waiver is a finding that the user has accepted.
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
    /// Checks the rules that concern each node of the wave alone, such as version skew and forbidden evictions. For
    /// these rules, it does not matter which other nodes are drained.
    fileprivate func ownViolations(_ wave: Wave) -> [PlanViolation] {
        let evicted = evictions(of: wave)
        return nodeViolations(wave) + skewViolations(wave) + evictionViolations(evicted, wave: wave.number)
            + jobViolations(evicted, wave: wave.number)
    }

    /// Whether a disruption limit, such as a PDB, lets one more node start a drain that needs this many evictions.
    ///
    /// - Parameter spent: The evictions that other draining nodes still need under the same limit. Nil if they need
    ///   none.
    fileprivate func allows(_ evictions: Int, of limit: Int, beside spent: Int?) -> Bool {
        guard allowed[limit] > 0 else { return false }
        guard let spent else { return true }
        return !verifier.disruptionsAllowed.limits[limit].isPerNode && spent + evictions <= allowed[limit]
    }
}
