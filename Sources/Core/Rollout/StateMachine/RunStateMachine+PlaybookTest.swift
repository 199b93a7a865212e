import ClusterModel
import Planning

/// Tells which nodes have tested the playbook. Only a node that has passed without a failure has done so. After a repair,
/// the earlier tests do not count any more.
extension RunStateMachine {
    /// True until such a worker is back in service with the wave's version.
    func isPlaybookUntested(for wave: Wave) -> Bool {
        guard spec.startsWithOneNode, spec.returnsNodes else { return false }
        let isRepairing = wave.nodes.contains { nodes[$0]?.hasFailed == true && recorded.isUnfinished($0) }
        return isRepairing
            || !spec.waves.prefix(waveIndex + 1).reversed().contains { begun in
                begun.version == wave.version
                    && begun.nodes.contains {
                        nodes[$0]?.changedSteps.isEmpty == false && isReturnedWorker($0) && mayTest($0)
                    }
            }
    }

    private func mayTest(_ node: String) -> Bool {
        guard let progress = nodes[node], !progress.hasFailed else { return false }
        guard let repair = recorded.lastRepairAt, [.returned, .recovered].contains(progress.phase) else { return true }
        return progress.lastStepEnd.map { $0 >= repair } ?? false
    }

    /// After a crash, the first step of each drained node counts as begun. This is still true for such a node, so that it
    /// does not get an untested playbook.
    func isWaitingForFirstStep(_ node: String) -> Bool {
        nodes[node]?.awaitsFirstStep == true && !isPerforming(on: node)
    }

    /// The only node, or the only worker, that can test the playbook for this version. Nil until it is back.
    var onlyChangedNode: String? {
        guard spec.startsWithOneNode, recorded.baseline != nil, let version = currentWave.map(\.version) else {
            return nil
        }
        var (workers, servers): (Set<String>, Set<String>) = ([], [])
        for wave in spec.waves.prefix(waveIndex + 1) where wave.version == version {
            for node in wave.nodes {
                guard let progress = nodes[node], !progress.isUntouched, ![.failed, .skipped].contains(progress.phase),
                    mayTest(node), !isWaitingForFirstStep(node)
                else { continue }
                if session.liveControlPlaneNodes.contains(node) { servers.insert(node) } else { workers.insert(node) }
                if workers.count > 1 { return nil }
            }
        }
        let changed = workers.isEmpty ? servers : workers
        return changed.count == 1 ? changed.first(where: isBackInService) : nil
    }

    /// The first maintained node, until its test has ended. A repaired node gets the same test, because the repair might
    /// not have worked.
    package var nodeUnderTest: String? {
        if spec.startsWithOneNode, recorded.baseline != nil, recorded.lastRepairAt != nil,
            let repaired = nodes.filter({ $0.value.hasFailed && !$0.value.isTested && isBackInService($0.key) }).keys
                .min()
        {
            return repaired
        }
        return onlyChangedNode.flatMap { nodes[$0]?.isTested == true ? nil : $0 }
    }

    /// The nodes in service that the run watches now, to learn whether the playbook is safe.
    var nodesBeingTested: [String] {
        [nodeUnderTest].compactMap(\.self) + (recorded.soakEnd == nil ? [] : canaryNodes.filter(isBackInService))
    }
}
