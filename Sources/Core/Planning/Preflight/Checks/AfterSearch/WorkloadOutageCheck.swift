import ClusterModel

/// Warns if a loose or missing PDB lets one wave take down a whole workload, or break its quorum.
struct WorkloadOutageCheck: PreflightCheck {
    let context: PreflightContext
    let draft: PlanDraft

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        var reported: Set<WorkloadID> = []
        // Count the healthy pods only on demand. Few plans need the counts, and counting reads every pod of the
        // cluster.
        lazy var healthy = context.countHealthyPods()
        for wave in draft.waves {
            let limits = Set(wave.evictionsByLimit.filter { mayCauseOutage($0.limit, $0.evictions) }.map(\.limit))
            if limits.isEmpty, wave.moves.allSatisfy({ coveringLimit(of: $0.pod) != nil }) { continue }
            for (id, moves) in healthyMoves(in: wave, under: limits).sorted(by: { $0.key < $1.key })
            where !reported.contains(id) {
                guard let all = healthy[id] else { continue }
                let limit = coveringLimit(of: moves[0].pod)
                let waiting = moves.count { $0.from == $0.to }
                // Compute how many pods of the workload are down at once. Their PDB or other disruption limit caps that
                // number.
                let atOnce = max(waiting, min(moves.count, limit.map { context.ledger.allowed[$0] } ?? .max))
                if atOnce == all, atOnce > 1, waiting == 0 {
                    result.add(outageWarning(for: id, moves, limit.map { context.ledger.limits[$0] }))
                } else if let members = cluster.quorumMemberCount(of: id), 2 * (all - atOnce) <= members, atOnce < all {
                    let budget = limit.map { context.ledger.limits[$0] }
                    var finding = quorumWarning(for: "\(id)", remaining: all - atOnce, of: members, budget)
                    finding.workload = id
                    result.add(finding)
                } else {
                    continue
                }
                reported.insert(id)
            }
        }
        result.findings += majoritiesLostAcrossWorkloads()
        return result
    }

    /// Warns about members that are each a workload of their own. Only their common PDB shows that they belong together.
    private func majoritiesLostAcrossWorkloads() -> [Finding] {
        var findings: [Int: Finding] = [:]
        for wave in draft.waves {
            for index in wave.evictionsByLimit.map(\.limit)
            where context.ledger.limits[index].podCountByWorkload.count > 1 && findings[index] == nil {
                let limit = context.ledger.limits[index]
                guard let members = context.votingMemberCount(under: limit), 2 * limit.healthy > members else {
                    continue
                }
                let moves = wave.moves.filter { coveringLimit(of: $0.pod) == index && cluster.pods[$0.pod].isHealthy }
                let atOnce = max(moves.count { $0.from == $0.to }, min(moves.count, context.ledger.allowed[index]))
                let remaining = limit.healthy - atOnce
                if 2 * remaining > members { continue }
                var finding = quorumWarning(for: limit.name, remaining: remaining, of: members, limit)
                finding.budget = limit.budget
                findings[index] = finding
            }
        }
        return findings.sorted { $0.key < $1.key }.map(\.value)
    }

    /// True if the evictions might take down a whole workload, or break its quorum.
    ///
    /// - Parameter index: the PDB or other disruption limit of the evicted pods.
    private func mayCauseOutage(_ index: Int, _ evictions: Int) -> Bool {
        if context.ledger.perNodeLimits.contains(index) { return false }
        let limit = context.ledger.limits[index]
        if limit.podCountByWorkload.keys.contains(where: { cluster.quorumMemberCount(of: $0) != nil }) { return true }
        return min(evictions, limit.allowed) >= (limit.podCountByWorkload.count > 1 ? 2 : max(2, limit.healthy))
    }

    /// Returns the wave's moves of healthy pods, by workload. Skips pods whose disruption limit is not in `limits`.
    private func healthyMoves(in wave: DraftWave, under limits: Set<Int>) -> [WorkloadID: [DraftWave.Move]] {
        var found: [WorkloadID: [DraftWave.Move]] = [:]
        for move in wave.moves {
            if let limit = coveringLimit(of: move.pod), !limits.contains(limit) { continue }
            let pod = context.indexed.pod(move.pod)
            guard pod.isHealthy, !pod.waitsForReplacement, !pod.startsFirst, pod.drainBehavior == .moves,
                let id = pod.workload
            else {
                continue
            }
            found[id, default: []].append(move)
        }
        return found
    }

    private func coveringLimit(of pod: Int) -> Int? {
        var found: Int?
        context.ledger.forEachLimit(of: pod) { found = found ?? $0 }
        return found
    }

    private func quorumWarning(
        for name: String,
        remaining: Int,
        of members: Int,
        _ limit: PDBOrDefaultBudget?
    ) -> Finding {
        Finding(
            rule: .lostMajority,
            severity: .warning,
            message:
                "only \(remaining) of \(members) members of \(name) stay healthy in one wave\(cause(for: limit)): if they vote, "
                + "as those of etcd do, their majority is lost meanwhile",
            fix: "make all members healthy first, and keep them on different nodes, unless they need no majority"
        )
    }

    /// Returns a phrase that explains why many pods may be evicted at once. Either the workload has no disruption
    /// limit, such as a PDB, or the user has overridden it. Otherwise the phrase is empty.
    private func cause(for limit: PDBOrDefaultBudget?) -> LocalizableMessage {
        guard let limit else { return ", as nothing limits how many leave at once" }
        return limit.allowedWithoutWaiver == nil ? "" : ", as the budget of \(limit.name) is waived"
    }

    private func outageWarning(
        for workload: WorkloadID,
        _ moves: [DraftWave.Move],
        _ limit: PDBOrDefaultBudget?
    ) -> Finding {
        let nodes = Set(moves.map { nodeName($0.from) }).sorted()
        let nodesText: LocalizableMessage =
            nodes.count > 2 ? "\(nodes.count) nodes" : nodes.map { "\($0)" }.joined(separator: " and ")
        let budget: LocalizableMessage =
            limit.map { "\(context.title(of: $0)) lets" } ?? "no \(wording.budget) counts \(workload), which lets"
        let change: LocalizableMessage? = limit.map {
            $0.isDefault ? "lower the default budget to 1" : "\(wording.maxUnavailableFix) in \($0.name)"
        }
        return Finding(
            rule: .wideBudget,
            severity: .warning,
            workload: workload,
            message:
                "\(budget) all \(moves.count) \(wording.pod)s of \(workload) leave \(nodesText) at once: it is down until new ones "
                + "are Ready",
            fix: "\(change ?? "plan with a default budget of 1"), or accept the outage"
        )
    }
}
