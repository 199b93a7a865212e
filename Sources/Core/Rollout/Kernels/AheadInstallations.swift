import ClusterModel
import PlanModel

/// Installs the new kernel on the nodes whose turn comes next, while they still serve.
struct AheadInstallations: Sendable {
    /// For each trial node: the restart counts of the pods that were healthy before, by UID.
    private var trials: [String: [String: Int]] = [:]

    mutating func advance(in run: RunView) -> Decision {
        guard !run.spec.aheadCandidates.isEmpty, let cluster = run.cluster else { return .idle }
        trials = trials.filter { node, _ in
            Self.isInstalling(on: node, in: run)
                || run.nodes[node]?.phase == .pending && run.recorded.ahead.installedAt[node] != nil
                    && run.recorded.ahead.stage(of: node, in: run) == .needsTrial
        }
        var decision = trials.keys.sorted().reduce(Decision.idle) { $0.beside(watch($1, cluster, in: run)) }
        let groups = run.spec.testGroups
        var stages: [Int: AheadProof.Stage] = [:]
        // The last of these nodes has the most time for its watch.
        for node in Self.nextNodes(cluster, in: run).reversed() {
            let group = groups.group(of: node)
            let stage = stages[group] ?? run.recorded.ahead.stage(of: node, in: run)
            stages[group] = stage
            if stage == .needsTrial, InPlaceProof.suitsTrial(node, cluster),
                !trials.keys.contains(where: { groups.areOfOneKind(groups.group(of: $0), group) })
            {
                trials[node] = Dictionary(
                    cluster.pods(on: node).filter { $0.isHealthy && !$0.isBatch }.map { ($0.uid, $0.restarts) }
                ) { $1 }
            } else if stage != .trusted {
                continue
            }
            decision.effects.append(.installAhead(node: node))
        }
        return decision
    }

    static func isInstalling(on node: String, in run: RunView) -> Bool {
        run.session.inFlight.contains(.installAhead(node: node))
    }

    /// The nodes of the next turn that lack the kernel. Empty while anything might keep that turn from coming.
    private static func nextNodes(_ cluster: WatchedClusterCache, in run: RunView) -> [String] {
        guard run.stopReason == nil, run.recorded.isAdmitted, run.currentWave?.isCanary == false,
            run.spec.gates.waves.isEmpty, !run.spec.onlyFinishesStartedNodes
        else { return [] }
        let waves = run.spec.waves.dropFirst(run.waveIndex).lazy.filter { $0.number <= run.spec.lastWave ?? .max }
        let limit = MaintenancePolicy.limit(run.spec.maxOut ?? .count(1), of: cluster.nodes.count)
        let nodes = Array(waves.flatMap(\.nodes).filter { run.nodes[$0]?.phase == .pending }.prefix(limit)).filter {
            run.spec.aheadCandidates.contains($0) && !run.recorded.ahead.triedNodes.contains($0)
                && run.recorded.preparedNodes.contains($0) && run.session.inFlight.effects(on: $0).isEmpty
                && run.pendingSkips[$0] == nil && cluster.node($0)?.ready == true
                && !ExternalChanges.isBlockedExternally($0, cluster, in: run)
        }
        let twoTurns = (run.spec.expected.maintenance + run.spec.expected.round) * 2
        guard !nodes.isEmpty, PlaybookTest.nodeUnderTest(in: run) == nil,
            run.comparison.returnedNodes.waitForSuspectNode(in: run) == nil,
            WindowWaits.nextWindowStart(for: twoTurns, in: run) == run.now
        else { return [] }
        return nodes
    }

    private func watch(_ node: String, _ cluster: WatchedClusterCache, in run: RunView) -> Decision {
        guard let start = run.recorded.ahead.installedAt[node] else { return .idle }
        let harmed = cluster.pods(on: node).first { pod in
            trials[node]?[pod.uid].map { !pod.terminating && (!pod.isHealthy || pod.restarts > $0) } ?? false
        }
        if let harmed { return .record(.aheadAdvanced(node: node, step: .failed(reason: "\(harmed.id) failed"))) }
        let end = start + (run.spec.podCheck?.firstNodeWatch ?? run.spec.podCheck?.defaultFirstNodeWatch ?? .zero)
        guard run.now < end else { return .record(.aheadAdvanced(node: node, step: .watched)) }
        return .wait(Wait("monitoring the pods on \(node)", since: start, deadline: nil, recheckAt: [end]))
    }
}

struct InstallKernelsAhead: BackgroundRule {
    func decide(in run: inout RunView) -> Decision { run.session.ahead.advance(in: run) }
}

struct WaitForKernelAhead: NodeRule {
    func decide(for node: NodeInWave, in run: RunView) -> Decision? {
        AheadInstallations.isInstalling(on: node.name, in: run)
            ? .wait(node.wait(for: "installing the new kernel")) : nil
    }
}
