import ClusterModel

extension PlanVerifier {
    /// How many nodes stand in each zone and pool.
    struct NodeGroupSizes: Sendable {
        private(set) var zones: [String: Int] = [:]
        /// By pool of the policy.
        private(set) var pools: [Int]

        init(_ nodes: [Node], pools limits: [NodePoolMaxUnavailable]) {
            for node in nodes { if let zone = node.zone { zones[zone, default: 0] += 1 } }
            pools = limits.map { limit in nodes.count { limit.selector.matches($0.labels) } }
        }
    }
}

extension PlanVerifier.WaveReplay {
    /// Not too many nodes in all, of a zone or of a pool, and one zone where the policy says so.
    func limitViolations(_ wave: Wave) -> [PlanViolation] {
        var violations: [PlanViolation.WaveViolation] = []
        if wave.nodes.isEmpty { violations.append(.empty) }
        if wave.number <= previousWave { violations.append(.number(after: previousWave)) }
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
            // A node without a zone is in none.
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

    /// Of a service that goes down with its nodes, some must stay.
    private func nodeBoundServiceViolations(_ wave: Wave) -> [PlanViolation.WaveViolation] {
        if verifier.nodeBoundServices.isEmpty { return [] }
        let names = Set(members(of: wave).map { node($0).name })
        return verifier.nodeBoundServices.compactMap { service in
            let count = service.nodes.intersection(names).count
            return count > service.maxUnavailable
                ? .tooManyOfService(service.name, count, limit: service.maxUnavailable) : nil
        }
    }

    /// The waves of an upgrade name a minor on the way (`1.35`, or the patch of it that the campaign names) or the wanted
    /// version; other waves name none.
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
