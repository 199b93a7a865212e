import BackendAPI
import ClusterModel
import Rollout
import Support

/// Waits until the owners of pods and volumes show the health that they showed before the run.
///
/// A database pod is often Ready long before its data is in sync. Its PDB then allows the next eviction too early.
extension RunExecutor {
    static let ownerHealthFix: LocalizableMessage =
        "wait, with a longer timeouts.recover if it needs more time; if this state is normal now, abort and plan again"

    /// Returns why nodes must not start yet, by node. It first records the health of owners that the run has not seen.
    func ownerHealthProblems(on nodes: [String], in cluster: Cluster) async throws -> [String: LocalizableMessage] {
        guard let api = control.ownerHealth else { return [:] }
        var reader = OwnerHealthReader(api)
        let nodesByOwner = cluster.nodesByDataOwner
        try await recordHealth(ofNewOwners: nodesByOwner.keys.sorted(), in: cluster, &reader)
        var problems: [String: LocalizableMessage] = [:]
        for (owner, ownerNodes) in nodesByOwner.sorted(by: { $0.key < $1.key }) {
            let waiting = ownerNodes.intersection(nodes)
            // The copies on a dead node are lost already, and its removal is the repair.
            let losesCopies =
                !stateMachine.run.spec.returnsNodes && waiting.contains { cluster.node($0)?.ready == true }
            guard !waiting.isEmpty, let problem = try await healthProblem(of: owner, &reader, losesCopies: losesCopies)
            else { continue }
            for node in waiting where problems[node] == nil { problems[node] = problem }
        }
        return problems
    }

    /// Returns why the pod must not be evicted yet, although all pods of its owner are Ready again.
    ///
    /// While some of these pods are missing, their PDB decides. Waiting for the owner could then block the drain that
    /// the missing pods wait for.
    func ownerHealthProblem(beforeEvicting id: PodID) async throws -> LocalizableMessage? {
        guard let api = control.ownerHealth, let cluster = stateMachine.run.cluster, let pod = cluster.pod(id),
            pod.isHealthy, let owner = cluster.snapshot.dataOwner(of: pod),
            stateMachine.run.recorded.ownerHealthBefore.has(owner)
        else { return nil }
        let isComplete = stateMachine.run.recorded.healthyPodsAtWaveStart.allSatisfy { workload, before in
            cluster.healthyPods[workload, default: 0] >= before || !owns(owner, workload, in: cluster.snapshot)
        }
        var reader = OwnerHealthReader(api)
        return isComplete ? try await healthProblem(of: owner, &reader) : nil
    }

    /// Returns which owner is not as healthy as before the run. An owner whose pods are all gone does not count.
    func ownerHealthProblemAtEnd() async throws -> LocalizableMessage? {
        guard let api = control.ownerHealth else { return nil }
        guard let cluster = stateMachine.run.cluster else { return "the cluster cannot be read now" }
        var reader = OwnerHealthReader(api)
        var bad: [String] = []
        for owner in cluster.snapshot.nodesByDataOwner.keys.sorted()
        where stateMachine.run.recorded.ownerHealthBefore.has(owner) {
            if let problem = try await healthProblem(of: owner, &reader) { return problem }
            bad += try await reader.cells(of: owner).filter(\.isBad).map(\.text)
        }
        if !bad.isEmpty {
            report(.notice("still not healthy, as before the run: \(LocalizableMessage.list(bad, limit: 3))"))
        }
        return nil
    }

    private func owns(_ owner: DataOwner, _ workload: WorkloadID, in cluster: Cluster) -> Bool {
        let above = cluster.workloads[workload]?.owner
        return workload.namespace == owner.namespace
            && (above?.kind ?? workload.kind, above?.name ?? workload.name) == (owner.kind, owner.name)
    }

    private func healthProblem(
        of owner: DataOwner,
        _ reader: inout OwnerHealthReader,
        losesCopies: Bool = false
    ) async throws -> LocalizableMessage? {
        guard stateMachine.run.recorded.ownerHealthBefore.has(owner) else { return nil }
        let cells: [HealthCell]
        do { cells = try await reader.cells(of: owner) } catch let error as ClusterAPIError {
            return "the health of \(owner) cannot be read now: \(error)"
        }
        if cells.isEmpty, !owner.name.isEmpty { return "the health of \(owner) cannot be read any more" }
        if let recovered = stateMachine.run.recorded.ownerHealthBefore.recoveries(in: cells) {
            try await recordEvent(.ownerHealthRecorded(health: recovered))
        }
        if losesCopies, let bad = cells.first(where: \.isBad) {
            return
                "\(bad.text), and a node that goes for good takes its copies with it (`evenkeel drain` does not wait for this)"
        }
        return stateMachine.run.recorded.ownerHealthBefore.problem(in: cells)
    }

    private func recordHealth(
        ofNewOwners owners: [DataOwner],
        in cluster: Cluster,
        _ reader: inout OwnerHealthReader
    ) async throws {
        var found = RecordedOwnerHealth()
        var unreadable: [DataOwner] = []
        for owner in owners
        where !stateMachine.run.recorded.ownerHealthBefore.has(owner) && !ownersWithoutHealth.contains(owner) {
            do {
                let cells = try await reader.cells(of: owner)
                if cells.isEmpty { unreadable.append(owner) } else { found.add(cells, of: owner) }
                let bad = cells.filter(\.isBad).map(\.text)
                if !bad.isEmpty {
                    report(.notice("not healthy before the run: \(LocalizableMessage.list(bad, limit: 3))"))
                }
            } catch let error as ClusterAPIError {
                DebugLog.dropped(error)
                unreadable.append(owner)
            }
        }
        ownersWithoutHealth.formUnion(unreadable)
        reportUnreadableHealth(of: unreadable, in: cluster)
        if !found.owners.isEmpty { try await recordEvent(.ownerHealthRecorded(health: found)) }
    }

    private func reportUnreadableHealth(of owners: [DataOwner], in cluster: Cluster) {
        if owners.isEmpty || !stateMachine.run.spec.gates.waves.isEmpty { return }
        let unguarded = cluster.unguardedDataOwners
        let named = owners.filter { unguarded[$0] != nil }
        guard let first = named.first else { return }
        report(
            .notice(
                "the health of \(LocalizableMessage.list(named.map(\.description))) cannot be read, so a Ready pod counts as "
                    + "recovered: apply docs/rbac-owner-health.yaml, or add to the settings: \(first.suggestedGate)"
            )
        )
    }
}
