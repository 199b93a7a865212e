import ClusterModel

/// The version skew policy of Kubernetes: <https://kubernetes.io/releases/version-skew-policy/>.
///
/// An API server is taken to be at the version of the kubelet beside it where its own pod tells of no other.
extension PlanVerifier.WaveReplay {
    func skewViolations(_ wave: Wave) -> [PlanViolation] {
        guard let target = version(of: wave) else { return [] }
        let members = members(of: wave)
        var violations = members.compactMap { downgrade(of: $0, to: target, wave: wave.number) }
        violations += members.compactMap { otherDistribution(of: $0, than: target, wave: wave.number) }
        violations += emulationViolations(members, target, wave: wave.number)
        violations += members.compactMap { serverDowngrade(of: $0, wave: wave.number) }
        if members.contains(where: servesAPI) {
            violations += controlPlaneSkew(to: target, wave: wave.number)
            // Who is too old for the present minor already may stay so: a patch changes nothing.
            let raisesMinor = members.contains { index in
                servesAPI(index) && servers[index].map(target.hasLaterMinor) ?? true
            }
            if raisesMinor { violations += laggingKubelets(behind: target, wave: wave.number) }
        }
        let workers = members.filter { !servesAPI($0) }
        violations += workers.compactMap { workerSkew(of: $0, to: target, wave: wave.number) }
        return violations
    }

    private func downgrade(of index: Int, to target: Version, wave: Int) -> PlanViolation? {
        guard let version = versions[index] else { return .skew(node(index).name, .unknownVersion, wave: wave) }
        guard target < version, !version.satisfies(target) else { return nil }
        return .skew(node(index).name, .downgrade(from: version, to: target), wave: wave)
    }

    /// By what the node says itself: the versions on the way need not name the distribution.
    private func otherDistribution(of index: Int, than target: Version, wave: Int) -> PlanViolation? {
        guard let version = node(index).kubeletVersion, version.cannotBecome(target) else { return nil }
        return .skew(node(index).name, .otherDistribution(from: version, to: target), wave: wave)
    }

    /// An API server may be newer than the kubelet beside it, and the campaign's own version older.
    private func serverDowngrade(of index: Int, wave: Int) -> PlanViolation? {
        let stated = verifier.cluster.effectiveServerVersions[node(index).name] ?? verifier.cluster.serverVersion
        guard let wanted = verifier.request.targetVersion, let stated, servesAPI(index),
            stated.hasLaterMinor(than: wanted)
        else { return nil }
        return .skew(node(index).name, .downgrade(from: stated, to: wanted), wave: wave)
    }

    /// API servers stay within one minor of each other, those too that the plan leaves alone: every one of them goes
    /// through each minor before any goes on.
    private func controlPlaneSkew(to target: Version, wave: Int) -> [PlanViolation] {
        controlPlane.compactMap { index in
            guard let server = servers[index] else { return .skew(node(index).name, .unknownVersion, wave: wave) }
            if let ahead = target.minorsAhead(of: server), ahead <= 1 { return nil }
            return .skew(node(index).name, .tooFar(from: server, to: target), wave: wave)
        }
    }

    /// Kubelets that an API server at `target` leaves too far behind; servers from 1.28 on allow three minors, and k0s one.
    ///
    /// Machines that are down run none, and virtual nodes have none.
    private func laggingKubelets(behind target: Version, wave: Int) -> [PlanViolation] {
        let newest = (apiServers + [target]).max() ?? target
        let usual = (newest.major, newest.minor) >= (1, 28) ? 3 : 2
        let kubelets = versions.indices.filter { !servesAPI($0) && node($0).ready && !node($0).isVirtual }
        return kubelets.compactMap { index in
            guard let version = versions[index] else { return .skew(node(index).name, .unknownVersion, wave: wave) }
            // The versions that a plan names need not have the vendor's part.
            let limit = node(index).kubeletVersion?.isK0s == true ? 1 : usual
            if let behind = newest.minorsAhead(of: version), behind <= limit { return nil }
            return .skew(node(index).name, .tooOld(kubelet: version, server: newest, limit: limit), wave: wave)
        }
    }

    /// An API server that behaves as an older version (`--emulated-version`) is of that version to its kubelets.
    private func emulationViolations(_ members: [Int], _ target: Version, wave: Int) -> [PlanViolation] {
        // To end that is what such a campaign is for; the workers come once every server is raised, as in any upgrade.
        if verifier.request.trialPhase?.kind == .confirm { return [] }
        guard let emulated = verifier.cluster.emulatedVersion, target.hasLaterMinor(than: emulated) else { return [] }
        return members.map {
            .skew(node($0).name, .newerThanEmulated(target: target, emulated: emulated), wave: wave)
        }
    }

    private func workerSkew(of index: Int, to target: Version, wave: Int) -> PlanViolation? {
        guard let oldest = apiServers.min() else {
            // It is at least as new as every kubelet that it had before the campaign.
            let newest = verifier.cluster.nodes.compactMap(\.kubeletVersion).max()
            if let newest, !target.hasLaterMinor(than: newest) { return nil }
            return .skew(node(index).name, .unknownServerVersion, wave: wave)
        }
        guard target.hasLaterMinor(than: oldest) else { return nil }
        return .skew(node(index).name, .newerThanServer(target: target, server: oldest), wave: wave)
    }

    private var controlPlane: [Int] { verifier.cluster.nodes.indices.filter(servesAPI) }

    /// The versions of the API servers; what the snapshot's own one stated holds until a wave has raised one.
    private var apiServers: [Version] {
        let stated = hasUpgradedControlPlane ? nil : verifier.cluster.serverVersion
        return controlPlane.compactMap { servers[$0] } + (stated.map { [$0] } ?? [])
    }
}
