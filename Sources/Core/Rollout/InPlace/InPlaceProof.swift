package import ClusterModel
import PlanModel

/// Tells how far the in-place method is proven for a node.
///
/// The first node of each kind is drained, and a probe pod lives through its steps as a witness. The second is the
/// trial: it keeps its pods, goes alone, and is watched. One failure puts the whole kind on the drain method.
package enum InPlaceProof {
    /// What one node has shown. The journal stores it.
    package enum Step: Hashable, Sendable, Codable {
        case witnessSurvived
        case trialBegan
        case failed(reason: LocalizableMessage)
    }

    enum Stage: Equatable {
        case needsWitness, needsTrial, trusted
        case refused(LocalizableMessage)
    }

    package static let witnessReason: LocalizableMessage =
        """
        this is the first node of its node type, so it is used to test whether the others can be updated without a \
        drain
        """
    package static let trialReason: LocalizableMessage =
        "this is only the second node of its node type, so it is updated alone, as a trial without a drain"
    package static let trustedReason: LocalizableMessage =
        "no drain is needed, because no pod uses a file that the playbook changes"

    static func stage(of node: String, in run: RunView) -> Stage {
        let groups = run.spec.testGroups
        let ofKind = run.recorded.inPlaceProofs.filter {
            groups.areOfOneKind(groups.group(of: $0.key), groups.group(of: node))
        }
        for case (let other, .failed(let reason)) in ofKind.sorted(by: { $0.key < $1.key }) {
            return .refused("on \(other), \(reason)")
        }
        func isTested(by step: Step, where isComplete: (String) -> Bool = { _ in true }) -> Bool {
            let passed = ofKind.filter { $0.value == step }.keys.filter {
                hasSameRole($0, node, in: run) && PlaybookTest.hasPassed($0, in: run) && isComplete($0)
            }
            return groups.isTested(groups.group(of: node), by: passed.map(groups.group))
        }
        guard isTested(by: .witnessSurvived) else { return .needsWitness }
        let isTried = isTested(by: .trialBegan) { run.nodes[$0]?.isInPlace == true && !awaitsWatch($0, in: run) }
        return isTried ? .trusted : .needsTrial
    }

    /// The nodes that have kept their pods as the first of their kinds.
    static func trials(in run: RunView) -> [String] {
        run.recorded.inPlaceProofs.filter { $0.value == .trialBegan && run.nodes[$0.key]?.isInPlace == true }.keys
            .sorted()
    }

    /// The trial node in service, until its watch has ended.
    static func trialUnderTest(in run: RunView) -> String? {
        trials(in: run).first { run.isBackInService($0) && awaitsWatch($0, in: run) && hasFollower($0, in: run) }
    }

    /// True if the node may keep its pods, and the run has not chosen its method yet.
    static func isUndecided(_ node: String, in run: RunView) -> Bool {
        guard run.spec.inPlaceCandidates.contains(node), let progress = run.nodes[node] else { return false }
        return progress.method == nil && progress.isUntouched
            && [.pending, .admitted, .draining].contains(progress.phase)
    }

    /// True if no pod should leave this node, as far as the run knows now.
    static func isExpectedInPlace(_ node: String, in run: RunView) -> Bool {
        guard isUndecided(node, in: run) else { return false }
        if case .refused = stage(of: node, in: run) { return false }
        return true
    }

    /// True if a later node of the same kind and role could skip its drain, once this node has passed.
    static func hasFollower(_ node: String, in run: RunView) -> Bool {
        let groups = run.spec.testGroups
        return run.spec.inPlaceCandidates.contains {
            $0 != node && isUndecided($0, in: run) && hasSameRole($0, node, in: run)
                && groups.areOfOneKind(groups.group(of: $0), groups.group(of: node))
        }
    }

    static func hasSameRole(_ one: String, _ other: String, in run: RunView) -> Bool {
        run.session.liveControlPlaneNodes.contains(one) == run.session.liveControlPlaneNodes.contains(other)
    }

    /// A trial needs pods to show anything, and must risk no outage. Those of a control-plane node are its static pods.
    package static func suitsTrial(_ node: String, _ cluster: WatchedClusterCache) -> Bool {
        let hasPods = cluster.pods(on: node).contains { $0.isHealthy && $0.isEvictable }
        return (hasPods || cluster.snapshot.controlPlane.contains(node)) && workloadsOnly(on: [node], cluster).isEmpty
    }

    /// The workloads that have no healthy pod on any other node.
    static func workloadsOnly(on nodes: [String], _ cluster: WatchedClusterCache) -> Set<WorkloadID> {
        let pods = nodes.flatMap(cluster.pods).filter { $0.isHealthy && $0.isEvictable && !$0.isBatch }
        let counts = Dictionary(grouping: pods.compactMap(\.workload), by: \.self)
        return Set(counts.filter { $0.value.count >= cluster.healthyPods[$0.key, default: 0] }.keys)
    }

    /// False for a node that would take the place of the trial, without being fit for it.
    static func mayStartEarly(_ node: String, _ cluster: WatchedClusterCache, in run: RunView) -> Bool {
        guard isUndecided(node, in: run), [.needsWitness, .needsTrial].contains(stage(of: node, in: run)) else {
            return true
        }
        // A pod that is still starting can become a last healthy pod.
        return suitsTrial(node, cluster) && cluster.pods(on: node).allSatisfy { $0.isHealthy || $0.isFinished }
    }

    private static func awaitsWatch(_ node: String, in run: RunView) -> Bool {
        run.recorded.baseline != nil && run.nodes[node]?.isTested == false
    }
}
