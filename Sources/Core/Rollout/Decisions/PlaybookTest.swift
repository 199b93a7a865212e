import ClusterModel
import PlanModel

/// Tells which nodes have tested the playbook. Only a node that has passed without a failure has done so, and only for its
/// own kind and its own updates. After a repair, the earlier tests do not count any more.
package enum PlaybookTest {
    /// The maintained nodes of the canary, while it is watched.
    static func canaryNodes(in run: RunView) -> [String] {
        run.spec.waves[..<run.waveIndex].last.map(run.recorded.maintainedNodes) ?? []
    }

    /// Nodes with the same key are of one kind and get the same updates, so one can be the test for the others.
    private struct TestKey: Hashable {
        var group: Int
        var isControlPlane: Bool
    }

    private static func testKey(of node: String, in run: RunView) -> TestKey {
        TestKey(
            group: run.spec.testGroups.group(of: node),
            isControlPlane: run.session.liveControlPlaneNodes.contains(node)
        )
    }

    private static func isTested(_ key: TestKey, by others: some Sequence<TestKey>, in run: RunView) -> Bool {
        run.spec.testGroups.isTested(
            key.group,
            by: others.filter { $0.isControlPlane == key.isControlPlane }.map(\.group)
        )
    }

    /// The nodes of the wave that may get the playbook only one at a time.
    static func untestedNodes(in wave: Wave, _ run: RunView) -> [String] {
        guard run.spec.startsWithOneNode, run.spec.returnsNodes else { return [] }
        if isPlaybookUntested(for: wave, in: run) { return wave.nodes }
        let unfinished = wave.nodes.filter(run.recorded.isUnfinished)
        var (missing, passed) = (Set(unfinished.map { testKey(of: $0, in: run) }), Set<TestKey>())
        for begun in run.spec.waves.prefix(run.waveIndex + 1) where begun.version == wave.version {
            for node in begun.nodes {
                if missing.isEmpty { return [] }
                let key = testKey(of: node, in: run)
                guard !passed.contains(key), hasPassed(node, in: run) else { continue }
                passed.insert(key)
                missing = missing.filter { !isTested($0, by: passed, in: run) }
            }
        }
        return unfinished.filter { missing.contains(testKey(of: $0, in: run)) }
    }

    static func hasPassed(_ node: String, in run: RunView) -> Bool {
        [.returned, .recovered].contains(run.nodes[node]?.phase) && run.nodes[node]?.changedSteps.isEmpty == false
            && mayTest(node, in: run)
    }

    /// True until any worker has passed with the wave's version, and while a node is repaired.
    static func isPlaybookUntested(for wave: Wave, in run: RunView) -> Bool {
        guard run.spec.startsWithOneNode, run.spec.returnsNodes else { return false }
        let isRepairing = wave.nodes.contains { run.nodes[$0]?.hasFailed == true && run.recorded.isUnfinished($0) }
        return isRepairing
            || !run.spec.waves.prefix(run.waveIndex + 1).reversed().contains { begun in
                begun.version == wave.version
                    && begun.nodes.contains { run.isReturnedWorker($0) && hasPassed($0, in: run) }
            }
    }

    private static func mayTest(_ node: String, in run: RunView) -> Bool {
        guard let progress = run.nodes[node], !progress.hasFailed else { return false }
        guard let repair = run.recorded.lastRepairAt, [.returned, .recovered].contains(progress.phase) else {
            return true
        }
        return progress.lastStepEnd.map { $0 >= repair } ?? false
    }

    /// The nodes in service that are the only test of their changes, as long as another node depends on that test.
    static func onlyChangedNodes(in run: RunView) -> [String] {
        guard run.spec.startsWithOneNode, run.recorded.baseline != nil, let version = run.currentWave.map(\.version)
        else {
            return []
        }
        // Two changed nodes for each key are enough: the search only asks whether a key has one such node, or more.
        var changed: [TestKey: [String]] = [:]
        var groupsLeft = run.spec.testGroups.count(besides: run.session.liveControlPlaneNodes)
        for wave in run.spec.waves.prefix(run.waveIndex + 1) where wave.version == version {
            for node in wave.nodes {
                let key = testKey(of: node, in: run)
                guard changed[key, default: []].count < 2, hasBegunToTest(node, in: run) else { continue }
                changed[key, default: []].append(node)
                if changed[key]?.count == 2, !key.isControlPlane { groupsLeft -= 1 }
                if groupsLeft == 0 { return [] }
            }
        }
        let workers = changed.filter { !$0.key.isControlPlane }
        let counted = workers.isEmpty || run.startsWithWorker ? changed : workers
        return counted.compactMap { key, names in
            guard names.count == 1, run.isBackInService(names[0]),
                !isTested(key, by: counted.keys.filter { $0 != key }, in: run)
            else { return nil }
            return counted.count == 1 || isKindLeft(key, version, in: run) ? names[0] : nil
        }.sorted()
    }

    private static func hasBegunToTest(_ node: String, in run: RunView) -> Bool {
        guard let progress = run.nodes[node], !progress.isUntouched else { return false }
        return ![.failed, .skipped].contains(progress.phase) && mayTest(node, in: run)
            && !run.isWaitingForFirstStep(node)
    }

    /// True if a node of this kind has yet to get its first step.
    private static func isKindLeft(_ key: TestKey, _ version: Version?, in run: RunView) -> Bool {
        run.spec.waves.dropFirst(run.waveIndex).lazy.filter { $0.version == version }.flatMap(\.nodes).contains {
            node in
            run.spec.testGroups.areOfOneKind(run.spec.testGroups.group(of: node), key.group)
                && (run.nodes[node]?.phase == .recovered
                    ? run.currentWave?.nodes.contains(node) == false : isBeforeSteps(node, in: run))
        }
    }

    private static func isBeforeSteps(_ node: String, in run: RunView) -> Bool {
        [.pending, .admitted, .draining].contains(run.nodes[node]?.phase) || run.isWaitingForFirstStep(node)
    }

    /// The first maintained node of a kind, until its test has ended. A repaired node gets the same test, because the repair might
    /// not have worked.
    package static func nodeUnderTest(in run: RunView) -> String? {
        if run.spec.startsWithOneNode, run.recorded.baseline != nil, run.recorded.lastRepairAt != nil,
            let repaired = run.nodes.filter({ $0.value.hasFailed && !$0.value.isTested && run.isBackInService($0.key) })
                .keys
                .min()
        {
            return repaired
        }
        return onlyChangedNodes(in: run).first { run.nodes[$0]?.isTested == false }
            ?? InPlaceProof.trialUnderTest(in: run)
    }

    /// The nodes in service that the run watches now, to learn whether the playbook is safe.
    static func nodesBeingTested(in run: RunView) -> [String] {
        [nodeUnderTest(in: run)].compactMap(\.self)
            + (run.recorded.soakEnd == nil ? [] : canaryNodes(in: run).filter(run.isBackInService))
    }
}
