import ClusterModel

/// Rules of the plan as a whole.
extension PlanVerifier {
    /// What is wrong with the order of the waves, by wave.
    func orderViolations(_ waves: [Wave]) -> [[PlanViolation]] {
        let canary = canaryIndex(waves)
        var workers = 0
        let last = Dictionary(
            waves.indices.flatMap { index in waves[index].nodes.map { ($0, index) } },
            uniquingKeysWith: max
        )
        return waves.indices.map { index in
            let wave = waves[index]
            let ending = wave.nodes.filter { last[$0] == index }
            let violations = canaryViolations(wave, isFirst: index == canary, after: workers)
            if wave.nodes.contains(where: { !controlPlane.contains($0) }) { workers += wave.nodes.count }
            return leaderViolations(waves, at: index) + violations.map { .wave($0, wave: wave.number) }
                + leftBehind(ending, in: wave)
        }
    }

    /// The first wave with a worker is the canary, if the policy wants one.
    private func canaryIndex(_ waves: [Wave]) -> Int? {
        policy.canary == nil ? nil : waves.firstIndex { !$0.nodes.allSatisfy(controlPlane.contains) }
    }

    /// Later waves may be canaries too, until the policy's number of workers has left. They need not be: plans of earlier
    /// releases have one canary wave, however small.
    ///
    /// - Parameter workers: how many have left in the waves before.
    private func canaryViolations(_ wave: Wave, isFirst: Bool, after workers: Int) -> [PlanViolation.WaveViolation] {
        guard wave.isCanary else { return isFirst ? [.noCanary] : [] }
        guard let canary = policy.canary, workers < canary.nodes, !wave.nodes.allSatisfy(controlPlane.contains) else {
            return [.needlessCanary]
        }
        let count = workers + wave.nodes.count
        return count > canary.nodes ? [.canaryTooBig(count, limit: canary.nodes)] : []
    }

    /// A leader leaves after the other control-plane nodes that the plan brings to the same version.
    private func leaderViolations(_ waves: [Wave], at index: Int) -> [PlanViolation] {
        guard let leader = leader(of: waves[index]) else { return [] }
        let later = waves[(index + 1)...].lazy.filter { $0.version == waves[index].version }
        let follower = later.compactMap { $0.nodes.first(where: isFollower) }.first
        return follower.map { [.controlPlane(.leaderFirst(leader, before: $0), wave: waves[index].number)] } ?? []
    }

    /// The last wave of a node in an upgrade brings it to the wanted version.
    private func leftBehind(_ nodes: [String], in wave: Wave) -> [PlanViolation] {
        guard let wanted = request.targetVersion, let version = wave.version, version != wanted else { return [] }
        return nodes.map { .node($0, .leftBehind(at: version, wanted: wanted), wave: wave.number) }
    }
}
