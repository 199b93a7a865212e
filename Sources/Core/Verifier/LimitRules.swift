import ClusterModel
import PlanModel

extension PlanVerifier {
    /// The number of nodes in each zone and pool.
    struct NodeGroupSizes: Sendable {
        private(set) var zones: [String: Int] = [:]
        /// The number of nodes in each pool, in the order of the policy's pools.
        private(set) var pools: [Int]

        init(_ nodes: [Node], pools limits: [NodePoolMaxUnavailable]) {
            for node in nodes { if let zone = node.zone { zones[zone, default: 0] += 1 } }
            pools = limits.map { limit in nodes.count { limit.selector.matches($0.labels) } }
        }
    }
}

extension PlanVerifier.WaveReplay {
    /// Checks that the wave does not take too many nodes out of service. There are limits for the cluster, each zone,
    /// each pool, and each service such as a DaemonSet.
    func limitViolations(_ wave: Wave) -> [PlanViolation] {
        var violations: [PlanViolation.WaveViolation] = []
        if wave.nodes.isEmpty { violations.append(.empty) }
        if wave.number <= previousWave { violations.append(.numberOutOfOrder(after: previousWave)) }
        let limit = verifier.policy.nodesOut(of: verifier.cluster.nodes.count)
        if wave.nodes.count > limit { violations.append(.tooManyNodes(wave.nodes.count, limit: limit)) }
        violations +=
            zoneViolations(wave) + poolViolations(wave) + nodeBoundServiceViolations(wave) + versionViolations(wave)
        return violations.map { .wave($0, wave: wave.number) }
    }

    private func zoneViolations(_ wave: Wave) -> [PlanViolation.WaveViolation] {
        let out = members(of: wave).reduce(into: [:]) { $0[node($1).zone ?? "", default: 0] += 1 }
        var violations: [PlanViolation.WaveViolation] = []
        if verifier.policy.oneZoneAtATime, out.count > 1 { violations.append(.severalZones(out.keys.sorted())) }
        guard let perZone = verifier.policy.perZone else { return violations }
        for (zone, count) in out.sorted(by: { $0.key < $1.key }) {
            // Skip nodes without a zone label. No zone limit applies to them.
            guard let size = verifier.groups.zones[zone] else { continue }
            let limit = MaintenancePolicy.limit(perZone, of: size)
            if count > limit { violations.append(.tooManyInZone(zone, count, limit: limit)) }
        }
        return violations
    }

    private func poolViolations(_ wave: Wave) -> [PlanViolation.WaveViolation] {
        let members = members(of: wave)
        return zip(verifier.policy.pools, verifier.groups.pools).compactMap { pool, size in
            let count = members.count { pool.selector.matches(node($0).labels) }
            let limit = MaintenancePolicy.limit(pool.maxOut, of: size)
            return count > limit ? .tooManyInPool(pool.selector, count, limit: limit) : nil
        }
    }

    /// Checks the services that a drain does not evict, such as a DaemonSet. Enough nodes of each such service must
    /// stay up.
    private func nodeBoundServiceViolations(_ wave: Wave) -> [PlanViolation.WaveViolation] {
        if verifier.nodeBoundServices.isEmpty { return [] }
        let names = Set(members(of: wave).map { node($0).name })
        return verifier.nodeBoundServices.compactMap { service in
            let count = service.nodes.intersection(names).count
            return count > service.maxUnavailable
                ? .tooManyOfService(service.name, count, limit: service.maxUnavailable) : nil
        }
    }

    /// Checks the wave's version. In an upgrade, it must be the target version or an intermediate version. In other
    /// plans, a wave must have no version.
    private func versionViolations(_ wave: Wave) -> [PlanViolation.WaveViolation] {
        guard let wanted = verifier.request.targetVersion else {
            return wave.version.map { [.needlessVersion($0)] } ?? []
        }
        guard let version = wave.version else { return [.noVersion(wanted: wanted)] }
        let named = verifier.request.intermediateVersions.filter {
            ($0.major, $0.minor) == (version.major, version.minor)
        }
        let isAsNamed = named.isEmpty ? version.patch == nil : named == [version]
        let isOnPath = isAsNamed && (version.major, version.minor) < (wanted.major, wanted.minor)
        return version == wanted || isOnPath ? [] : [.notOnUpgradePath(version, wanted: wanted)]
    }
}
