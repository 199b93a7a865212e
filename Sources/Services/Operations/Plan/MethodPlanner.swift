import ClusterModel
import NodeAPI
import PlanModel
import Rollout

/// Chooses the lightest method for each node from what its machine has told, as a run would on the same cluster.
struct MethodPlanner {
    private let plan: Plan
    private let cluster: WatchedClusterCache
    private let observations: [String: MachineObservation]
    private let groups: TestGroups

    init(_ plan: Plan, in cluster: Cluster, _ observations: [String: MachineObservation]) {
        (self.plan, self.cluster, self.observations) = (plan, WatchedClusterCache(cluster), observations)
        groups = TestGroups(PlannedChanges(of: plan, in: cluster), nodes: plan.nodes)
    }

    var methods: PlannedMethods? {
        var choices: [String: PlannedMethods.Choice] = [:]
        for node in plan.nodes { choices[node] = choiceWithoutProof(for: node) }
        let candidates = plan.waves.flatMap { $0.nodes.sorted { cost(of: $0) < cost(of: $1) } }
            .filter { choices[$0]?.method == .inPlace }
        for nodes in Dictionary(grouping: candidates, by: cluster.snapshot.controlPlane.contains).values {
            let witnesses = firstOfEachKind(among: nodes)
            let others = nodes.filter { !witnesses.contains($0) }
            let trials = firstOfEachKind(among: others.filter { InPlaceProof.suitsTrial($0, cluster) })
            for node in others where !groups.isTested(groups.group(of: node), by: trials.map(groups.group)) {
                let reason: LocalizableMessage =
                    """
                    an in-place update must first be tested on a node of the same type that runs only replicated pods, \
                    and there is none
                    """
                choices[node] = .init(.drain, because: reason, isProof: true)
            }
            for node in witnesses { choices[node] = .init(.drain, because: InPlaceProof.witnessReason, isProof: true) }
            for node in trials { choices[node] = .init(.inPlace, because: InPlaceProof.trialReason, isProof: true) }
        }
        return PlannedMethods(byNode: choices)
    }

    /// Nil if the machine has told nothing, so that the run has to ask.
    private func choiceWithoutProof(for node: String) -> PlannedMethods.Choice? {
        guard let observed = observations[node] else { return nil }
        if !observed.needsMaintenance { return .init(.nothing, because: "the node is up to date") }
        if observed.willReboot == true {
            let update = observed.packages?.first { $0.needsReboot == true }
            return .init(
                .drainAndReboot,
                because: update.map { "updating \($0.name) requires a reboot" } ?? "a reboot is pending"
            )
        }
        if plan.policy.alwaysDrain { return .init(.drain, because: "policy.alwaysDrain is set") }
        return observed.inPlaceObstacle.map { $0.choice(for: node, in: cluster) }
            ?? .init(.inPlace, because: InPlaceProof.trustedReason)
    }

    /// The first node of a wave has the most updates, and then the fewest pods.
    private func cost(of node: String) -> (Int, Int) {
        (-groups.updateCount(of: node), cluster.pods(on: node).count(where: \.isEvictable))
    }

    private func firstOfEachKind(among nodes: [String]) -> [String] {
        nodes.reduce(into: []) { first, node in
            if !groups.isTested(groups.group(of: node), by: first.map(groups.group)) { first.append(node) }
        }
    }
}
