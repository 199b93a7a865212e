import ClusterModel
import PlanModel

/// Reports pods that fit on no other node, and stay Pending until their own node is back. That is a warning if their
/// workload is down meanwhile, and otherwise a note.
struct PodsLeftPendingCheck: PreflightCheck {
    let context: PreflightContext
    let search: WaveSearchOutcome
    let earlierFindings: [Finding]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        let waves = search.draft.waves.filter { $0.waitingPodCount > 0 }
        if waves.isEmpty { return result }
        var end = search.end
        let healthy = context.countHealthyPods()
        let members = context.replicatedMembers(among: singlePods(waitingIn: waves))
        // These pods already have a "fits on no other node" warning. Do not warn about them twice.
        var reportedPods = Set(
            earlierFindings.filter { $0.severity == .warning && ActiveWaivers.placementRules.contains($0.rule) }
                .compactMap(\.pod)
        )
        for wave in waves {
            let waiting = wave.moves.filter {
                $0.from == $0.to && context.indexed.evictionResult[$0.pod] != .notRecreated
            }
            let down = workloadsDown(without: waiting.map(\.pod), members, of: healthy)
            for (node, moves) in Dictionary(grouping: waiting, by: \.from).sorted(by: { $0.key < $1.key }) {
                let pods = moves.map(\.pod)
                let waived = pods.filter { context.indexed.evictionResult[$0] == .mayWaitForNode }.map {
                    context.indexed.pod($0)
                }
                reportWaived(waived, on: node, down, except: reportedPods, into: &result)
                reportedPods.formUnion(waived.map(\.id))
                // Some orchestrators never move pods, so a pod is always down while its node is down. For them, warn
                // only if the whole workload is down.
                let unwaived = pods.filter { pod in
                    context.indexed.evictionResult[pod] == .moves
                        && (wording.movesPods || context.indexed.pod(pod).workload.map(down.contains) ?? true)
                }
                result.findings += warnings(for: unwaived, on: node, in: &end, down)
                for pod in unwaived.map({ context.indexed.pod($0) }) where pod.workload.map(down.contains) ?? false {
                    result.podsWithExplainedOutage.insert(pod.id)
                }
            }
        }
        return result
    }

    /// Returns the workloads that are completely down while `pods` stay Pending.
    ///
    /// - Parameter members: Single-pod workloads that form one system, such as the instances of a database. They are
    ///   returned only if all instances are down.
    private func workloadsDown(
        without pods: [Int],
        _ members: Set<WorkloadID>,
        of healthy: [WorkloadID: Int]
    ) -> Set<WorkloadID> {
        var waitingCounts: [WorkloadID: Int] = [:]
        var down: Set<WorkloadID> = []
        for index in pods {
            let pod = context.indexed.pod(index)
            guard let id = pod.workload, !pod.isBatch else { continue }
            if context.indexed.isSingleReplica(index) { down.insert(id) }
            if pod.isHealthy { waitingCounts[id, default: 0] += 1 }
        }
        down.formUnion(waitingCounts.filter { $0.value == healthy[$0.key] }.keys)
        return members.isEmpty ? down : down.subtracting(members.subtracting(replicatedWorkloadsDown(without: pods)))
    }

    /// Finds the single-replica workloads whose pod stays Pending until its node is back. Returns each workload with
    /// that pod.
    private func singlePods(waitingIn waves: [DraftWave]) -> [WorkloadID: Int] {
        var pods: [WorkloadID: Int] = [:]
        for move in waves.lazy.flatMap(\.moves) where move.from == move.to && context.indexed.isSingleReplica(move.pod)
        {
            if let id = context.indexed.pod(move.pod).workload { pods[id] = move.pod }
        }
        return pods
    }

    /// Returns the workloads that have no healthy pod left while `pods` are down. Workloads that share a PDB or other
    /// limit count as one, like the parts of a database.
    private func replicatedWorkloadsDown(without pods: [Int]) -> Set<WorkloadID> {
        var podsByLimit: [Int: [Int]] = [:]
        for pod in pods where context.indexed.pod(pod).isHealthy {
            context.ledger.forEachLimit(of: pod) { podsByLimit[$0, default: []].append(pod) }
        }
        let emptied = podsByLimit.filter { $0.value.count == context.ledger.limits[$0.key].healthy }
        return Set(emptied.values.joined().compactMap { context.indexed.pod($0).workload })
    }

    /// Reports the pods that the user allows to stay Pending. For `reportedPods`, the outage is added to their existing
    /// finding.
    private func reportWaived(
        _ pods: [Pod],
        on node: Int,
        _ down: Set<WorkloadID>,
        except reportedPods: Set<PodID>,
        into result: inout PreflightCheckResult
    ) {
        for pod in pods {
            let id = pod.id
            guard let waiver = context.waivers.matchingWaiver(for: .noCapacity, pod.waiverSubjects) else { continue }
            result.usedWaivers.insert(waiver)
            if !reportedPods.contains(id) {
                result.add(
                    DrainObstacle(
                        node: node,
                        rule: waiver.rule,
                        pod: id,
                        message: "\(id) cannot be scheduled elsewhere and will be down until \(nodeName(node)) is back",
                        fix: "no action is needed while the waiver applies"
                    )
                )
            }
            if let workload = pod.workload, down.contains(workload) {
                result.waivedOutages.append(
                    .init(pod: id, workload: workload, duration: context.outageDuration(on: node))
                )
            }
        }
    }

    private func warnings(
        for pods: [Int],
        on node: Int,
        in end: inout WaveSearchState,
        _ down: Set<WorkloadID>
    ) -> [Finding] {
        if pods.isEmpty { return [] }
        let unschedulable = Set(end.unschedulablePods(of: node))
        let reasons = UnschedulableDiagnosis(context, node, pods.filter(unschedulable.contains), in: &end)
        return pods.map { pod in
            // Some pods would fit if they moved alone. If such a pod has topology spread constraints, assume that they
            // keep it Pending.
            let waitsForSpread = !unschedulable.contains(pod) && !end.relations.ruleSet(of: pod).spreads.isEmpty
            let reason =
                (waitsForSpread ? reasons.reasons(of: pod, .topologySpread).first : nil)
                ?? reasons.found.first { $0.pod == pod }?.reason
                ?? UnschedulableReason(rule: .noCapacity, why: "cannot be scheduled elsewhere", fix: "add a node")
            return warning(for: context.indexed.pod(pod), on: node, reason, down)
        }
    }

    private func warning(for pod: Pod, on node: Int, _ reason: UnschedulableReason, _ down: Set<WorkloadID>) -> Finding
    {
        let workload = pod.workload.flatMap { down.contains($0) ? $0 : nil }
        let home = nodeName(node)
        return Finding(
            rule: reason.rule,
            severity: workload == nil ? .note : .warning,
            node: home,
            pod: pod.id,
            workload: workload,
            outage: workload.map { _ in context.outageDuration(on: node, isEvicted: !pod.toleratesCordon) },
            message:
                "\(pod.id) on \(home) \(reason.why); \(consequence(for: pod, on: node, workload.map { "\($0)" }))",
            fix: workload.map { outageFix(for: $0, reason) }
                ?? "no action is needed if the downtime is acceptable; otherwise \(reason.fix)"
        )
    }

    private func outageFix(for workload: WorkloadID, _ reason: UnschedulableReason) -> LocalizableMessage {
        "schedule the outage off-peak, or \(reason.fix)"
            + (startsPodsInOrder(workload)
                ? """
                . If this StatefulSet's pods need each other to become Ready, also set podManagementPolicy: Parallel
                """
                : "")
    }

    /// True for an `OrderedReady` StatefulSet with several replicas. It deadlocks if the first pod needs the second one
    /// to become Ready.
    private func startsPodsInOrder(_ workload: WorkloadID) -> Bool {
        guard let workload = cluster.workloads[workload], let members = workload.replicas else { return false }
        return workload.isOrdered && members > 1
    }

    /// Describes for the user what happens to a pod that fits on no other node, and how long the pod is down.
    ///
    /// - Parameter workload: The name of the workload that is completely down without the pod, if any.
    private func consequence(for pod: Pod, on node: Int, _ workload: String?) -> LocalizableMessage {
        let home = nodeName(node)
        if pod.toleratesCordon {
            return
                "because it tolerates the unschedulable taint, it will restart on the same node, so \(workload ?? "it") will be down while \(home) is in maintenance"
        }
        let outcome: LocalizableMessage = workload.map { "so \($0) will be down" } ?? "so it will be unavailable"
        return "it must wait for \(home) to return, \(outcome) \(context.waitDuration(for: node))"
    }
}
