package import BackendAPI
package import ClusterModel
package import Config
package import PlanModel
package import Storage
import Support

/// Where the state of a cluster is read from.
package enum ClusterSource: Hashable, Sendable {
    case live
    /// `serverVersion` replaces the version in the files.
    case snapshots([String], serverVersion: Version?)

    /// Returns the cluster, its name if known, and what a run of the request could not compare on the live cluster.
    ///
    /// - Parameter request: what is planned. It decides what else the live cluster is asked.
    package func read(
        _ settings: Settings,
        through access: any ClusterAccess,
        for request: PlanRequest? = nil
    ) async throws -> (cluster: Cluster, name: ClusterIdentity?, gap: ComparisonGap?) {
        if case .snapshots(let paths, let serverVersion) = self {
            var loaded = try access.readSnapshots(paths, settings)
            loaded.serverVersion = serverVersion ?? loaded.serverVersion
            await loaded.findOwnersWithHealthCheck(settings, through: nil)
            return (loaded, settings.cluster.map { ClusterIdentity($0) }, nil)
        }
        return try await access.withBackend(settings) { backend in
            var cluster = try await backend.snapshot()
            cluster.connectedHost = backend.onlyAPIHost
            if let request { try await cluster.addFacts(for: request, from: backend) }
            await cluster.findOwnersWithHealthCheck(settings, through: backend.ownerHealth)
            let gap = await cluster.comparisonGap(for: request, on: backend)
            return (cluster, await ClusterIdentity(of: backend, settings), gap)
        }
    }
}

extension Cluster {
    fileprivate mutating func addFacts(for request: PlanRequest, from backend: any ClusterBackend) async throws {
        let selected = Set(nodes.filter(request.includes).map(\.name))
        if let health = backend.health {
            if request.targetVersion != nil {
                upgradeCheckData.merge(try await health.preUpgradeFacts())
            } else if !request.returnsNodes || !selected.isDisjoint(with: controlPlane.servers.keys) {
                upgradeCheckData.merge(try await health.configuration())
            }
        }
        guard let api = backend.podAdmission else { return }
        let moving = mostAtRisk(of: movingWorkloads(on: selected))
        podAdmission = await tryOrLog { try await api.dryRunNextPods(of: moving) } ?? PodAdmission()
    }

    /// One node is enough, because admission rules seldom depend on the node.
    fileprivate func comparisonGap(for request: PlanRequest?, on backend: any ClusterBackend) async -> ComparisonGap? {
        guard let request, request.returnsNodes, let node = nodes.first(where: request.includes) else { return nil }
        return await tryOrLog { try await backend.comparisonGap(on: node.name, in: self) }
    }

    /// At the usual rate limit, this many take six seconds. A run asks about each workload before its node starts.
    private static let maxDryRuns = 200

    /// Rules often hold for a whole namespace, so each namespace gets its turn, with its smallest workload first.
    private func mostAtRisk(of moving: [WorkloadID: PodID]) -> [WorkloadID: PodID] {
        if moving.count <= Self.maxDryRuns { return moving }
        let ranked = Dictionary(grouping: moving.keys, by: \.namespace).values.flatMap { members in
            members.map { (workloads[$0]?.replicas ?? 1, $0) }.sorted(by: <).enumerated().map {
                ($0.offset, $0.element.1)
            }
        }
        let chosen = Set(ranked.sorted(by: <).prefix(Self.maxDryRuns).map(\.1))
        return moving.filter { chosen.contains($0.key) }
    }
}
