import BackendAPI
import ClusterModel
import Rollout
import Support

/// Reads the health of the custom resources that own pods and volumes.
actor DataOwnerCheck: RunPart {
    unowned let executor: RunExecutor
    /// The owners whose health could not be read before the run.
    private var ownersWithoutHealth: Set<DataOwner> = []

    init(_ executor: RunExecutor) { self.executor = executor }

    /// Returns why nodes must not start yet, by node. It first records the health of owners that the run has not seen.
    func problems(on nodes: [String], in cluster: Cluster) async throws -> [String: LocalizableMessage] {
        guard let api = control.ownerHealth else { return [:] }
        var reader = OwnerHealthReader(api)
        let nodesByOwner = cluster.nodesByDataOwner
        try await recordHealth(ofNewOwners: nodesByOwner.keys.sorted(), in: cluster, &reader)
        var problems: [String: LocalizableMessage] = [:]
        for (owner, ownerNodes) in nodesByOwner.sorted(by: { $0.key < $1.key }) {
            let leaving = ownerNodes.intersection(nodes)
            guard !leaving.isEmpty, let problem = try await problem(of: owner, leaving: leaving, &reader) else {
                continue
            }
            for node in leaving where problems[node] == nil { problems[node] = problem }
        }
        return problems
    }

    /// Returns why the pod must not be evicted yet, although all pods of its owner are Ready again.
    func problem(beforeEvicting pod: PodID) async throws -> LocalizableMessage? {
        guard let api = control.ownerHealth, let owner = DataOwnerVerdict.owner(guarding: pod, in: run) else {
            return nil
        }
        var reader = OwnerHealthReader(api)
        return try await problem(of: owner, &reader)
    }

    /// Returns which owner is not as healthy as before the run. An owner whose pods are all gone does not count.
    func problemAtEnd() async throws -> LocalizableMessage? {
        guard let api = control.ownerHealth else { return nil }
        guard let cluster = run.cluster else { return "the cluster state cannot be read right now" }
        var reader = OwnerHealthReader(api)
        var bad: [String] = []
        for owner in cluster.snapshot.nodesByDataOwner.keys.sorted() where run.recorded.ownerHealthBefore.has(owner) {
            if let problem = try await problem(of: owner, &reader) { return problem }
            bad += try await reader.cells(of: owner).filter(\.isBad).map(\.text)
        }
        if !bad.isEmpty {
            report(
                .notice("still unhealthy, as before the run: \(LocalizableMessage.list(bad, limit: 3))")
            )
        }
        return nil
    }

    private func problem(
        of owner: DataOwner,
        leaving nodes: Set<String> = [],
        _ reader: inout OwnerHealthReader
    ) async throws -> LocalizableMessage? {
        guard run.recorded.ownerHealthBefore.has(owner) else { return nil }
        let health = try await health(of: owner, &reader)
        if let recovered = run.recorded.ownerHealthBefore.recoveries(in: health.cells) {
            try await record(.ownerHealthRecorded(health: recovered))
        }
        return DataOwnerVerdict.problem(of: owner, health, leaving: nodes, in: run)
    }

    private func health(of owner: DataOwner, _ reader: inout OwnerHealthReader) async throws -> DataOwnerVerdict.Health
    {
        do { return .cells(try await reader.cells(of: owner)) } catch let error as ClusterAPIError {
            DebugLog.dropped(error)
            return .unreadable(error: error.description)
        }
    }

    private func recordHealth(
        ofNewOwners owners: [DataOwner],
        in cluster: Cluster,
        _ reader: inout OwnerHealthReader
    ) async throws {
        var found = RecordedOwnerHealth()
        var unreadable: [DataOwner] = []
        for owner in owners where !run.recorded.ownerHealthBefore.has(owner) && !ownersWithoutHealth.contains(owner) {
            let cells = try await health(of: owner, &reader).cells
            if cells.isEmpty { unreadable.append(owner) } else { found.add(cells, of: owner) }
            let bad = cells.filter(\.isBad).map(\.text)
            if !bad.isEmpty { report(.notice("unhealthy before the run: \(LocalizableMessage.list(bad, limit: 3))")) }
        }
        ownersWithoutHealth.formUnion(unreadable)
        reportUnreadableHealth(of: unreadable, in: cluster)
        if !found.owners.isEmpty { try await record(.ownerHealthRecorded(health: found)) }
    }

    private func reportUnreadableHealth(of owners: [DataOwner], in cluster: Cluster) {
        if owners.isEmpty || !run.spec.gates.waves.isEmpty { return }
        let unguarded = cluster.unguardedDataOwners
        let named = owners.filter { unguarded[$0] != nil }
        guard let first = named.first else { return }
        report(
            .notice(
                "cannot read the health status of \(LocalizableMessage.list(named.map(\.description))), so only pod "
                    + "readiness is checked. To grant read access, apply docs/rbac-owner-health.yaml. Alternatively, "
                    + "check the status with kubectl by adding this gate to the config: \(first.suggestedGate)"
            )
        )
    }
}
