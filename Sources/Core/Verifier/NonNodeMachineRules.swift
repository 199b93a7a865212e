import ClusterModel
import PlanModel

/// Verifies the maintenance of control-plane machines without a Node object. These machines get each version before any
/// node does.
extension PlanVerifier {
    func machineViolations(of plan: Plan, at moment: Instant) -> [PlanViolation] {
        if plan.request.machines.isEmpty { return [] }
        let replay = WaveReplay(of: self, at: moment)
        let quorum = plan.request.machines.lazy.compactMap(replay.majorityViolation(without:)).first
        return (quorum.map { [.controlPlane($0, wave: plan.waves.first?.number ?? 1)] } ?? []) + controllerSkew(plan)
    }

    private func controllerSkew(_ plan: Plan) -> [PlanViolation] {
        guard let controller = plan.request.machines.first(where: { $0.role == .controller })?.name,
            var server = cluster.currentVersion
        else { return [] }
        let running = cluster.nodes.filter { $0.ready && !$0.isVirtual }
        var reached: [String: Version] = [:]
        var violations: [PlanViolation] = []
        for version in plan.versions {
            let waves = plan.waves.filter { $0.version == version }
            let number = waves.first?.number ?? 1
            let ahead = version.minorsAhead(of: server) ?? .max
            if ahead > 1 { violations.append(.skew(controller, .tooFar(from: server, to: version), wave: number)) }
            if version < server, !server.satisfies(version) {
                violations.append(.skew(controller, .downgrade(from: server, to: version), wave: number))
            }
            if ahead > 0 {
                server = version
                for node in running {
                    let limit = Self.allowedLag(of: node, behind: version)
                    guard let kubelet = reached[node.name] ?? node.kubeletVersion, version.minor - kubelet.minor > limit
                    else { continue }
                    violations.append(
                        .skew(node.name, .tooOld(kubelet: kubelet, server: version, limit: limit), wave: number)
                    )
                }
            }
            for name in waves.flatMap(\.nodes) { reached[name] = version }
        }
        return violations
    }
}
