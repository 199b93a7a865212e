import ClusterModel
import PlanModel

/// Converts the waves that the search has found into the waves of a plan. Replaces node and pod indices with names, and
/// adds the reason for each wave.
struct DraftToPlanWaveConverter {
    let indexed: IndexedCluster
    let ledger: PDBOrDefaultBudgetTable
    let task: WaveSearchInput
    /// The pods as they exist now. In contrast, `indexed` has the pods as their controllers would recreate them.
    let currentPods: [Pod]
    /// The version to which these waves upgrade their nodes. Nil if the plan is not an upgrade.
    var version: Version?

    func waves(_ drafts: [DraftWave]) -> [Wave] {
        let services = indexed.cluster.sharedServices
        let ranks =
            services.ordersEvictions ? indexed.cluster.mapByTemplate { services.evictionRank(of: $0.workload) } : []
        return zip(1..., drafts).map { number, draft in
            Wave(
                number: number,
                rounds: draft.rounds,
                nodes: draft.nodes.map(name),
                moves: EvictionPrioritySorter.ordered(draft.moves, of: currentPods, serverRanks: ranks).map {
                    PlannedPodMove(pod: indexed.pod($0.pod).id, from: name($0.from), to: name($0.to))
                },
                budgets: draft.evictionsByLimit.map { usage(limit: $0.limit, evictions: $0.evictions) },
                version: version,
                isCanary: draft.isCanary,
                reason: reason(draft)
            )
        }
    }

    private func name(_ node: Int) -> String { indexed.node(node).name }

    private func usage(limit: Int, evictions: Int) -> DisruptionBudgetUsage {
        let limit = ledger.limits[limit]
        return DisruptionBudgetUsage(
            budget: limit.name,
            evictions: evictions,
            allowed: limit.allowed,
            isDefault: limit.isDefault
        )
    }

    private func reason(_ draft: DraftWave) -> String {
        if draft.isControlPlane {
            return task.startsWithWorker ? Wave.laterControlPlaneReason : Wave.controlPlaneReason
        }
        var parts = ["\(draft.nodes.count) out of service (node limit \(task.limits.maxOut))"]
        if task.limits.oneZoneAtATime, let first = draft.nodes.first {
            parts.insert("zone \(indexed.node(first).zone ?? "none")", at: 0)
        }
        if draft.isCanary { parts.insert("canary", at: 0) }
        if draft.rounds > 1 { parts.append("\(draft.rounds) rounds") }
        if let leader = primaryPod(draft) {
            parts.append("scheduled late, because the leader pod \(leader) moves in this wave")
        }
        if let tightest = tightestLimitText(draft) { parts.append(tightest) }
        return parts.joined(separator: "; ")
    }

    /// The name of a database primary on the wave's nodes, if any. The plan gives it as the reason why the wave comes
    /// late.
    private func primaryPod(_ draft: DraftWave) -> String? {
        if draft.primaryNodeCount == 0 { return nil }
        return draft.moves.lazy.map { indexed.pod($0.pod) }.first(where: \.isPrimary).map { "\($0.id)" }
    }

    /// Describes the disruption limit, such as a PDB, that the wave comes closest to exhausting.
    private func tightestLimitText(_ draft: DraftWave) -> String? {
        func share(_ use: (limit: Int, evictions: Int)) -> Double {
            Double(use.evictions) / Double(max(1, ledger.limits[use.limit].allowed))
        }
        let best = draft.evictionsByLimit.max { (share($0), $1.limit) < (share($1), $0.limit) }
        guard let best else { return nil }
        let limit = ledger.limits[best.limit]
        return "\(limit.name): \(best.evictions) of \(limit.allowed * draft.rounds) allowed evictions used"
    }
}
