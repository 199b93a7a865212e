import ClusterModel
import PlanModel

/// Rules that apply to the plan as a whole.
extension PlanVerifier {
    /// For each wave: the violations of the rules about the order of the waves.
    func orderViolations(_ waves: [Wave]) -> [[PlanViolation]] {
        let canary = canaryIndex(waves)
        var earlierWorkers = 0
        let last = Dictionary(
            waves.indices.flatMap { index in waves[index].nodes.map { ($0, index) } },
            uniquingKeysWith: max
        )
        return waves.indices.map { index in
            let wave = waves[index]
            let ending = wave.nodes.filter { last[$0] == index }
            let violations = canaryViolations(wave, isFirst: index == canary, after: earlierWorkers)
            let untested = earlierWorkers == 0 || wave.isCanary ? untestedControlPlaneViolations(wave) : []
            if wave.nodes.contains(where: { !controlPlane.contains($0) }) { earlierWorkers += wave.nodes.count }
            return untested + leaderViolations(waves, at: index) + violations.map { .wave($0, wave: wave.number) }
                + finalVersionViolations(ending, in: wave)
        }
    }

    /// A control-plane node goes beside workers only after workers have tested the playbook.
    private func untestedControlPlaneViolations(_ wave: Wave) -> [PlanViolation] {
        guard !wave.nodes.allSatisfy(controlPlane.contains) else { return [] }
        return wave.nodes.filter(mayGoBesideWorkers).map { .controlPlane(.withWorkers($0), wave: wave.number) }
    }

    /// The index of the wave that must be the canary (a small test wave): the first wave with a worker. Nil if the
    /// policy asks for no canary.
    private func canaryIndex(_ waves: [Wave]) -> Int? {
        policy.canary == nil ? nil : waves.firstIndex { !$0.nodes.allSatisfy(controlPlane.contains) }
    }

    /// Checks the rules for canary waves (small test waves). The first wave with a worker must be one, and must not be
    /// too big.
    ///
    /// Further canary waves are optional.
    private func canaryViolations(
        _ wave: Wave,
        isFirst: Bool,
        after earlierWorkers: Int
    ) -> [PlanViolation.WaveViolation] {
        guard wave.isCanary else { return isFirst ? [.noCanary] : [] }
        guard let canary = policy.canary, earlierWorkers < canary.nodes, !wave.nodes.allSatisfy(controlPlane.contains)
        else {
            return [.needlessCanary]
        }
        let count = earlierWorkers + wave.nodes.count
        return count > canary.nodes ? [.canaryTooBig(count, limit: canary.nodes)] : []
    }

    /// Checks that the leader is upgraded after all other control-plane nodes, for each version. The leader runs the
    /// active controller manager or scheduler.
    private func leaderViolations(_ waves: [Wave], at index: Int) -> [PlanViolation] {
        guard let leader = leader(of: waves[index]) else { return [] }
        let later = waves[(index + 1)...].lazy.filter { $0.version == waves[index].version }
        let follower = later.compactMap { $0.nodes.first(where: isFollower) }.first
        return follower.map { [.controlPlane(.leaderFirst(leader, before: $0), wave: waves[index].number)] } ?? []
    }

    /// Checks that a node's last wave upgrades it to the target version.
    private func finalVersionViolations(_ nodes: [String], in wave: Wave) -> [PlanViolation] {
        guard let wanted = request.targetVersion, let version = wave.version, version != wanted else { return [] }
        return nodes.map { .node($0, .belowTargetVersion(at: version, wanted: wanted), wave: wave.number) }
    }
}
