import ClusterModel
import PlanModel

/// Verifies the version skew policy: <https://kubernetes.io/releases/version-skew-policy/>.
///
/// If an API server's pod shows no version, the version of the node's kubelet is used.
extension PlanVerifier.WaveReplay {
    func skewViolations(_ wave: Wave) -> [PlanViolation] {
        guard let target = version(of: wave) else { return [] }
        let members = members(of: wave)
        var violations = members.compactMap { downgrade(of: $0, to: target, wave: wave.number) }
        violations += members.compactMap { distributionViolation(of: $0, target: target, wave: wave.number) }
        violations += emulationViolations(members, target, wave: wave.number)
        violations += members.compactMap { serverDowngrade(of: $0, wave: wave.number) }
        if members.contains(where: servesAPI) {
            violations += controlPlaneSkew(to: target, wave: wave.number)
            // Only a minor upgrade of an API server can make kubelets too old. A patch upgrade cannot.
            let raisesMinor = members.contains { index in
                servesAPI(index) && serverVersionOfNode[index].map(target.hasLaterMinor) ?? true
            }
            if raisesMinor { violations += laggingKubelets(behind: target, wave: wave.number) }
        }
        let workers = members.filter { !servesAPI($0) }
        violations += workers.compactMap { workerSkew(of: $0, to: target, wave: wave.number) }
        return violations
    }

    private func downgrade(of index: Int, to target: Version, wave: Int) -> PlanViolation? {
        guard let version = kubeletVersions[index] else { return .skew(node(index).name, .unknownVersion, wave: wave) }
        guard target < version, !version.satisfies(target) else { return nil }
        return .skew(node(index).name, .downgrade(from: version, to: target), wave: wave)
    }

    /// Checks that the node and the target version have the same distribution suffix, such as `+k3s1`. Uses the node's
    /// version from before the run, because intermediate versions might have no suffix.
    private func distributionViolation(of index: Int, target: Version, wave: Int) -> PlanViolation? {
        guard let version = node(index).kubeletVersion, version.conflictsWithDistribution(of: target) else {
            return nil
        }
        return .skew(node(index).name, .otherDistribution(from: version, to: target), wave: wave)
    }

    /// Checks that the wave does not downgrade the node's API server. Checking the kubelet is not enough, because the
    /// API server might be newer than the kubelet.
    private func serverDowngrade(of index: Int, wave: Int) -> PlanViolation? {
        let stated = verifier.cluster.effectiveServerVersions[node(index).name] ?? verifier.cluster.serverVersion
        guard let wanted = verifier.request.targetVersion, let stated, servesAPI(index),
            stated.hasLaterMinor(than: wanted)
        else { return nil }
        return .skew(node(index).name, .downgrade(from: stated, to: wanted), wave: wave)
    }

    /// Checks that all API servers stay within one minor of the wave's version, including those that the plan does not
    /// touch.
    private func controlPlaneSkew(to target: Version, wave: Int) -> [PlanViolation] {
        controlPlane.compactMap { index in
            guard let server = serverVersionOfNode[index] else {
                return .skew(node(index).name, .unknownVersion, wave: wave)
            }
            if let ahead = target.minorsAhead(of: server), ahead <= 1 { return nil }
            return .skew(node(index).name, .tooFar(from: server, to: target), wave: wave)
        }
    }

    /// Finds kubelets that would be too far behind an API server at `target`.
    ///
    /// NotReady and virtual nodes are ignored.
    private func laggingKubelets(behind target: Version, wave: Int) -> [PlanViolation] {
        let newest = (apiServers + [target]).max() ?? target
        let kubelets = kubeletVersions.indices.filter { !servesAPI($0) && node($0).ready && !node($0).isVirtual }
        return kubelets.compactMap { index in
            guard let version = kubeletVersions[index] else {
                return .skew(node(index).name, .unknownVersion, wave: wave)
            }
            let limit = PlanVerifier.allowedLag(of: node(index), behind: newest)
            if let behind = newest.minorsAhead(of: version), behind <= limit { return nil }
            return .skew(node(index).name, .tooOld(kubelet: version, server: newest, limit: limit), wave: wave)
        }
    }

    /// Checks that no kubelet becomes newer than the API server's `--emulated-version`.
    private func emulationViolations(_ members: [Int], _ target: Version, wave: Int) -> [PlanViolation] {
        // Confirming a `--trial` upgrade needs no check. It removes `--emulated-version` before it upgrades any worker.
        if verifier.request.trialPhase?.kind == .confirm { return [] }
        guard let emulated = verifier.cluster.emulatedVersion, target.hasLaterMinor(than: emulated) else { return [] }
        return members.map {
            .skew(node($0).name, .newerThanEmulated(target: target, emulated: emulated), wave: wave)
        }
    }

    private func workerSkew(of index: Int, to target: Version, wave: Int) -> PlanViolation? {
        guard let oldest = (apiServers + (verifier.request.upgradesControllers ? [target] : [])).min() else {
            // The API server's version is unknown. Assume that no kubelet was newer than the API server before the
            // first wave.
            let newest = verifier.cluster.nodes.compactMap(\.kubeletVersion).max()
            if let newest, !target.hasLaterMinor(than: newest) { return nil }
            return .skew(node(index).name, .unknownServerVersion, wave: wave)
        }
        guard target.hasLaterMinor(than: oldest) else { return nil }
        return .skew(node(index).name, .newerThanServer(target: target, server: oldest), wave: wave)
    }

    private var controlPlane: [Int] { verifier.cluster.nodes.indices.filter(servesAPI) }

    /// The versions of all API servers at this point of the plan. `cluster.serverVersion` is left out once a control
    /// plane upgrade has made it outdated. External API servers are upgraded even before the first wave.
    private var apiServers: [Version] {
        let stated =
            hasUpgradedControlPlane || verifier.request.upgradesControllers ? nil : verifier.cluster.serverVersion
        return controlPlane.compactMap { serverVersionOfNode[$0] } + (stated.map { [$0] } ?? [])
    }
}

extension PlanVerifier {
    /// How many minor versions the kubelet may be behind the API server. Kubernetes 1.28 and later allow three. k0s
    /// allows only one.
    static func allowedLag(of node: Node, behind server: Version) -> Int {
        // Recognize k0s by the suffix of the node's original version, because the versions in a plan might lack the
        // suffix.
        if node.kubeletVersion?.isK0s == true { return 1 }
        return (server.major, server.minor) >= (1, 28) ? 3 : 2
    }
}
