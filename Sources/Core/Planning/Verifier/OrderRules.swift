import ClusterModel

/// Rules that apply to the plan as a whole.
extension PlanVerifier {
    /// For each wave: the violations of the rules about the order of the waves.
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

    /// The index of the first wave that has a worker node. That wave must be a canary wave: a small wave that tests the
    /// playbook first. Nil if the policy asks for no canary wave.
    private func canaryIndex(_ waves: [Wave]) -> Int? {
        policy.canary == nil ? nil : waves.firstIndex { !$0.nodes.allSatisfy(controlPlane.contains) }
    }

    /// Checks a wave's size and its `isCanary` flag. A canary wave is a small wave that tests the playbook first. The
    /// first wave with worker nodes must be a canary wave.
    ///
    /// The policy sets the number of canary nodes. Later waves may also be canary waves, until that number is reached.
    /// They do not have to be, because plans from older Evenkeel releases have only one canary wave.
    ///
    /// - Parameter workers: The number of worker nodes in earlier waves.
    private func canaryViolations(_ wave: Wave, isFirst: Bool, after workers: Int) -> [PlanViolation.WaveViolation] {
        guard wave.isCanary else { return isFirst ? [.noCanary] : [] }
        guard let canary = policy.canary, workers < canary.nodes, !wave.nodes.allSatisfy(controlPlane.contains) else {
            return [.needlessCanary]
        }
        let count = workers + wave.nodes.count
        return count > canary.nodes ? [.canaryTooBig(count, limit: canary.nodes)] : []
    }

    /// Checks the drain order of the control-plane nodes. One node runs the leader of the controller manager or
    /// scheduler. Among the control-plane nodes with the same target version, that node must be drained last.
    private func leaderViolations(_ waves: [Wave], at index: Int) -> [PlanViolation] {
        guard let leader = leader(of: waves[index]) else { return [] }
        let later = waves[(index + 1)...].lazy.filter { $0.version == waves[index].version }
        let follower = later.compactMap { $0.nodes.first(where: isFollower) }.first
        return follower.map { [.controlPlane(.leaderFirst(leader, before: $0), wave: waves[index].number)] } ?? []
    }

    /// Checks that a node's last wave upgrades it to the target version.
    private func leftBehind(_ nodes: [String], in wave: Wave) -> [PlanViolation] {
        guard let wanted = request.targetVersion, let version = wave.version, version != wanted else { return [] }
        return nodes.map { .node($0, .leftBehind(at: version, wanted: wanted), wave: wave.number) }
    }
}
