import ClusterModel
import PlanModel

/// Explains why a disruption limit allows no eviction, and what the user can change. The limit is a PDB, or the limit
/// that Evenkeel applies to workloads without a PDB.
struct BlockingPDBExplainer {
    typealias Explanation = (rule: Finding.Rule, why: LocalizableMessage, fix: LocalizableMessage)

    /// A change of a PDB in words, and as the members of its `spec`. `fields` is nil if no patch does it.
    private typealias Change = (text: LocalizableMessage, fields: String?)

    private let context: PreflightContext
    /// The unfinished pods of each workload. Without this index, explaining thousands of PDBs would take minutes.
    private let podsByWorkload: [WorkloadID: [Int]]

    init(context: PreflightContext) {
        var podsByWorkload: [WorkloadID: [Int]] = [:]
        let pods = context.cluster.pods
        for row in context.cluster.templateRanges {
            let unfinished = row.filter { !pods[$0].isFinished }
            guard !unfinished.isEmpty, let workload = pods[row.lowerBound].workload else { continue }
            podsByWorkload[workload, default: []] += unfinished
        }
        self.context = context
        self.podsByWorkload = podsByWorkload
    }

    func explain(_ limit: PDBOrDefaultBudget) -> Explanation {
        if let kind = limit.controllerKindWithoutReplicas { return explainUncountable(limit, kind) }
        if !limit.isCurrent {
            return (
                .uncountedBudget, "has a stale status, so it allows no disruptions",
                "plan again in a minute; if the status is still stale, check the PDB's conditions (if it covers pods "
                    + "without a controller, use an integer minAvailable)"
            )
        }
        if let holdup = limit.operatorBlocker,
            let manager = limit.budget.flatMap({ context.cluster.budget($0) })?.managingOperator
        {
            switch holdup {
            case .pod(let pod):
                return (
                    .exhaustedBudget,
                    "allows no evictions, and \(manager.name) will not relax it until \(pod) is healthy",
                    "repair \(pod), or remove it permanently by following the \(manager.name) documentation"
                )
            case .component(let program):
                return (
                    .exhaustedBudget,
                    "allows no evictions, and \(manager.name) cannot relax it, because \(program.reason)",
                    program.fix
                )
            }
        }
        if let manager = limit.conditionalOperator, let condition = manager.condition, limit.isImpossible {
            return (
                .exhaustedBudget,
                "currently allows no evictions and is managed by \(manager.name), which \(manager.actionText)",
                "wait until \(condition), then plan again"
            )
        }
        if limit.isImpossible, !awaitsReplicas(limit) { return explainImpossible(limit) }
        if limit.healthy - limit.desired > 0 {
            return (
                .exhaustedBudget, "currently allows \(limit.allowedByStatus ?? 0) evictions according to its status",
                "wait until the PDB allows an eviction, then plan again"
            )
        }
        if limit.unready > 0, !limit.allowsEvictingUnready {
            return (
                .unhealthyPods,
                "requires \(limit.desired) of \(limit.expected) replicas to be healthy but has only \(limit.healthy); "
                    + "this blocks all evictions, even of the \(limit.unready, "unready \(context.wording.pod)")",
                unhealthyPodsFix(for: limit)
            )
        }
        return (
            .exhaustedBudget,
            "requires \(limit.desired) of \(limit.expected) replicas to be healthy and currently has \(limit.healthy), so none can be evicted",
            exhaustedBudgetFix(for: limit)
        )
    }

    /// A pod that runs without being Ready might do its work, as a standby of Vault does. `AlwaysAllow` would let all of
    /// them go at once, so it is offered only for pods that crash.
    private func unhealthyPodsFix(for limit: PDBOrDefaultBudget) -> LocalizableMessage {
        let budget = limit.budget.flatMap(context.cluster.budget)
        let pods =
            limit.podCountByWorkload.keys.flatMap { podsByWorkload[$0, default: []] }
            + [limit.firstUnready].compactMap(\.self)
        let hasRunningPod = pods.lazy.map { context.cluster.pods[$0] }.contains {
            $0.runsWithoutBeingReady && budget?.selects($0) != false
        }
        if hasRunningPod { return "get the \(context.wording.pod)s back to Ready" }
        return context.advice(
            "get the \(context.wording.pod)s back to Ready\(context.wording.unhealthyPodFix)",
            patching: limit,
            "\"unhealthyPodEvictionPolicy\":\"AlwaysAllow\""
        )
    }

    /// True if the pods that the workloads have still to create are enough for an eviction. A whole number in
    /// `minAvailable` counts only existing pods, and a StatefulSet creates its pods one after another.
    private func awaitsReplicas(_ limit: PDBOrDefaultBudget) -> Bool {
        guard case .minAvailable(.count) = limit.rule, partlySelectedWorkload(of: limit) == nil else { return false }
        if let pod = limit.firstUnready, isUnschedulable(pod) { return false }
        return limit.podCountByWorkload.reduce(0) { $0 + (context.cluster.workloads[$1.key]?.replicas ?? $1.value) }
            > limit.desired
    }

    private func explainUncountable(_ limit: PDBOrDefaultBudget, _ kind: String) -> Explanation {
        (
            .uncountedBudget,
            "needs the desired replica count, which a \(kind) does not expose, so the API server refuses every eviction",
            kind == "Job"
                ? "change the PDB's selector to exclude Job pods, or delete the Job once it finishes"
                : "if the \(context.wording.pod)s run to completion, wait for them to finish; if they can be "
                    + "evicted, replace \(limit.rule) with an integer minAvailable"
        )
    }

    /// The advice for a PDB that allows no eviction now.
    ///
    /// An extra replica helps only if `minAvailable` is an absolute number. In other PDBs, the required number of pods
    /// grows with the replicas.
    private func exhaustedBudgetFix(for limit: PDBOrDefaultBudget) -> LocalizableMessage {
        let wait: LocalizableMessage = "wait until the \(context.wording.pod)s are healthy"
        if case .minAvailable(.count) = limit.rule {
            if limit.isImpossible { return wait }
            guard let pod = representativePod(of: limit), !context.canScheduleReplica(of: pod) else {
                return "\(wait), or add a replica"
            }
            // Do not suggest another replica, because it could not be scheduled.
            if context.indexed.initialNode[pod] != nil { return wait }
            let change = lowerMinAvailable(to: limit.healthy - 1)
            return context.advice(change.text, patching: limit, change.fields)
        }
        if let fix = stuckPodFix(for: limit) { return fix }
        guard let pod = limit.firstUnready.map({ context.cluster.pods[$0] }) else { return wait }
        // Suggest waiting first. The unready pod might have just started, for example during a rolling update.
        return "wait for \(pod.id) to become Ready, or fix it if it does not recover"
    }

    /// The advice if one of the PDB's pods is terminating on a NotReady node. On a powered-off node, the pod never ends
    /// and is never replaced.
    private func stuckPodFix(for limit: PDBOrDefaultBudget) -> LocalizableMessage? {
        guard context.wording == PlatformSpecificTerminology(), let id = limit.budget,
            let budget = context.cluster.budget(id)
        else {
            return nil
        }
        let stuck = context.cluster.pods.first { pod in
            pod.terminating && budget.selects(pod) && pod.node.flatMap(context.cluster.node)?.ready == false
        }
        guard let stuck, let node = stuck.node else { return nil }
        return
            "\(stuck.id) is stuck Terminating on \(node), which is not Ready; fix \(node) or, if the machine is "
            + "powered off, force-delete the pod: `evenkeel drain \(node) --powered-off \(node)`"
    }

    private func explainImpossible(_ limit: PDBOrDefaultBudget) -> Explanation {
        if let claim = limit.claimBlockingMigration {
            return (
                .impossibleBudget,
                """
                allows no evictions, because the virtual machine it covers cannot be migrated (PVC \(claim) is not \
                ReadWriteMany)
                """,
                "stop the virtual machine during maintenance, or move its disk to a ReadWriteMany PVC"
            )
        }
        return (
            .impossibleBudget,
            "never allows an eviction (\(limit.desired) of \(limit.expected) must be healthy\(partialSelectionText(for: limit)))"
                + (limit.firstUnready.map { "; in addition, \(context.cluster.pods[$0].id) is not Ready" } ?? ""),
            impossibleBudgetFix(for: limit)
        )
    }

    /// The advice for a PDB that allows no eviction even when all pods are healthy. Unready pods must be repaired
    /// first, or changing the PDB would not help.
    private func impossibleBudgetFix(for limit: PDBOrDefaultBudget) -> LocalizableMessage {
        guard let pod = limit.firstUnready, !isUnschedulable(pod) else { return budgetChangeWithOwner(limit) }
        return "get the \(context.wording.pod)s back to Ready, then \(budgetChangeWithOwner(limit))"
    }

    private func isUnschedulable(_ pod: Int) -> Bool {
        context.indexed.initialNode[pod] == nil && !context.canScheduleReplica(of: pod)
    }

    /// Builds the text that says that the PDB selects only some pods of a workload, such as a database primary.
    private func partialSelectionText(for limit: PDBOrDefaultBudget) -> LocalizableMessage {
        partlySelectedWorkload(of: limit).map { " and selects only some pods of \($0)" } ?? ""
    }

    private func partlySelectedWorkload(of limit: PDBOrDefaultBudget) -> WorkloadID? {
        guard case .minAvailable(.count) = limit.rule, !limit.isDefault else { return nil }
        return limit.podCountByWorkload.keys.sorted().first {
            podsByWorkload[$0, default: []].count > limit.podCountByWorkload[$0, default: 0]
        }
    }

    private func budgetChangeWithOwner(_ limit: PDBOrDefaultBudget) -> LocalizableMessage {
        let change = budgetChange(limit)
        let fix = context.advice(change.text, patching: limit, change.fields)
        // A start-first move is no eviction, so the PDB can stay as it is.
        guard limit.expected == 1, limit.firstUnready == nil, let pod = representativePod(of: limit),
            context.indexed.pod(pod).startsFirstByDefault
                || context.cluster.startFirstOption(of: context.indexed.pod(pod)) == .flag,
            context.canScheduleReplica(of: pod)
        else { return fix }
        return """
            if two instances can run at once, add --start-first to start the new one before the old one stops; \
            otherwise \(fix)
            """
    }

    private func budgetChange(_ limit: PDBOrDefaultBudget) -> Change {
        if limit.isDefault { return ("set --default-budget to at least 1", nil) }
        if let fix = limit.budget.flatMap({ context.cluster.budget($0) })?.managingOperator?.fix { return (fix, nil) }
        let allowsOne = context.fieldsToAllow(podsDown: 1, under: limit)
        switch limit.rule {
        case .minAvailable(.count(let count)): return minAvailableChange(limit, from: count)
        case .minAvailable(.percent): return ("replace minAvailable with maxUnavailable 1", allowsOne)
        case .maxUnavailable: return (context.wording.maxUnavailableFix, allowsOne)
        }
    }

    private func minAvailableChange(_ limit: PDBOrDefaultBudget, from count: Int) -> Change {
        let lower = max(0, limit.expected - 1)
        let fields = "\"minAvailable\":\(lower)"
        if let workload = partlySelectedWorkload(of: limit) {
            return ("fail over to another pod of \(workload) first, or lower minAvailable", fields)
        }
        guard let first = limit.podCountByWorkload.keys.min() else { return ("lower minAvailable to \(lower)", fields) }
        if let pod = representativePod(of: limit), !context.canScheduleReplica(of: pod) {
            return lowerMinAvailable(to: context.indexed.initialNode[pod] == nil ? limit.healthy - 1 : lower)
        }
        if limit.expected == 1 || context.cluster.workloads[first]?.usesRecreateStrategy == true,
            let pod = representativePod(of: limit),
            let reason = context.reasonAgainstSecondReplica(of: context.indexed.pod(pod))
        {
            return (
                """
                accept an outage by lowering minAvailable to \(lower) (scaling up is not an option, because \(reason))
                """, fields
            )
        }
        if let autoscaler = context.cluster.autoscalers[first] {
            let text: LocalizableMessage =
                "raise minReplicas of HorizontalPodAutoscaler \(autoscaler) to \(count + 1) (and maxReplicas, if "
                + "lower), or lower minAvailable"
            return (text, fields)
        }
        let location: LocalizableMessage =
            context.cluster.workloads[first]?.owner.map { "in the \($0.kind) resource \($0.name)" }
            ?? "(raise minReplicas if autoscaled)"
        return ("scale up to \(count + 1) replicas \(location), or lower minAvailable", fields)
    }

    /// Returns one pod that the disruption limit, such as a PDB, covers. Prefers a pod that is not Ready.
    private func representativePod(of limit: PDBOrDefaultBudget) -> Int? {
        guard let workload = limit.podCountByWorkload.keys.min() else { return limit.firstUnready }
        return limit.firstUnready ?? podsByWorkload[workload]?.first
    }

    private func lowerMinAvailable(to count: Int) -> Change {
        (
            "lower minAvailable to \(max(0, count)), because no other node could take an extra replica",
            "\"minAvailable\":\(max(0, count))"
        )
    }
}
