import ClusterModel
import PlanModel

/// Reports pods for which Evenkeel cannot predict where, or whether, their replacement pods will run.
struct UnpredictableReschedulingCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]

    private typealias Advice = (message: LocalizableMessage, fix: LocalizableMessage)

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        var pods: [EvictionRisk: [Int]] = [:]
        // Also index the pods by node, for speed. One risk, such as a quota, can affect every pod in the cluster.
        var podsByNode: [EvictionRisk: [Int: [Int]]] = [:]
        let risks = EvictionRiskFinder(cluster)
        for node in nodes {
            for pod in context.indexed.evictablePods[node]
            where !context.indexed.flags[pod].contains(.bare)
                && (context.indexed.flags[pod].contains(.evictionRisks) || !risks.hasOnlySpecRisks)
            {
                for risk in risks.risks(of: context.indexed.pod(pod))
                where context.waivers.policy.jobs.considers(risk, of: context.indexed.pod(pod)) {
                    // `DataLossCheck` reports another image of a pod with data.
                    if case .otherImage = risk, cluster.keepsOwnData(context.indexed.pod(pod)) { continue }
                    pods[risk, default: []].append(pod)
                    podsByNode[risk, default: [:]][node, default: []].append(pod)
                }
            }
        }
        for (risk, pods) in pods.sorted(by: { ($0.value[0], "\($0.key)") < ($1.value[0], "\($1.key)") }) {
            let advice = advice(on: risk, pods)
            if risk.preventsProof {
                for (node, podsOnNode) in podsByNode[risk, default: [:]].sorted(by: { $0.key < $1.key }) {
                    result.obstacles += obstacles(for: risk, of: podsOnNode, on: node, advice)
                }
            } else {
                let first = context.indexed.pod(pods[0]).id
                result.add(
                    Finding(
                        rule: risk.rule,
                        severity: risk.severity,
                        pod: first,
                        message: advice.message,
                        fix: advice.fix
                    )
                )
            }
        }
        return result
    }

    /// Creates up to two findings about this risk: one for the pods that the user has accepted, and one for the rest.
    private func obstacles(
        for risk: EvictionRisk,
        of pods: [Int],
        on node: Int,
        _ advice: Advice
    ) -> [DrainObstacle] {
        let waived = pods.filter { pod in
            context.waivers.matchingWaiver(
                for: risk.rule,
                risk.subjects(of: context.indexed.pod(pod), on: nodeName(node))
            )
                != nil
        }
        let unwaived = waived.isEmpty ? pods : pods.filter { !waived.contains($0) }
        return [unwaived, waived].compactMap { group in
            guard let first = group.first else { return nil }
            let pod = context.indexed.pod(first).id
            let subjects = risk.subjects(of: context.indexed.pod(first), on: nodeName(node))
            let others: LocalizableMessage =
                group.count == 1 ? "" : " and \(group.count - 1, "other \(wording.pod)") on \(nodeName(node))"
            return DrainObstacle(
                node: node,
                rule: risk.rule,
                pod: pod,
                subjects: subjects,
                message: "\(pod)\(others): \(advice.message)",
                fix: advice.fix
            )
        }
    }

    /// Returns the message that describes this eviction risk, and the advice for the user.
    ///
    /// - Parameter pods: All pods with this risk, on any node.
    private func advice(on risk: EvictionRisk, _ pods: [Int]) -> Advice {
        let first = context.indexed.pod(pods[0]).id
        switch risk {
        case .unknownField(let field):
            return (
                "this version of Evenkeel does not recognize the field \(field) in the \(wording.pod) spec (set on "
                    + "\(pods.count, wording.pod) in total); it may affect where the \(wording.pod) can run",
                "upgrade Evenkeel, or waive the field if it does not affect scheduling: --waive \"unknown-field \(field) …\""
            )
        case .gate(let gate):
            return (
                "the pod template has the scheduling gate \(gate), so the replacement pod will stay Pending until the gate is removed",
                "if a controller removes the gate, waive this obstacle: --waive \"scheduling-gate \(gate) …\""
            )
        case .devices(let reason):
            return (
                "Evenkeel cannot tell whether another node could provide the pod's DRA devices (\(reason))",
                !cluster.devices.areKnown
                    ? "add resourceclaims,resourceclaimtemplates,resourceslices,deviceclasses to the snapshot"
                    : """
                    check that another node has free devices for the pod's claims, then waive this obstacle with \
                    --waive
                    """
            )
        case .scheduler(EvictionRisk.gkeScheduler):
            return (
                "\(pods.count, "pod") (see \(first)) \(pods.count == 1 ? "is" : "are") placed by GKE's own scheduler, "
                    + "which packs pods onto the fullest nodes",
                "no action is needed"
            )
        case .scheduler(let scheduler):
            return (
                "\(pods.count, "pod") (see \(first)) \(pods.count == 1 ? "is" : "are") placed by the scheduler "
                    + "\(scheduler), whose rules Evenkeel does not know",
                "make sure \(scheduler) is no stricter than the default scheduler"
            )
        case .group(let group):
            let size = cluster.pods.count { !$0.isFinished && $0.evictionRisks.contains(risk) }
            return (
                "\(first) belongs to the group \(group), so evicting it may stop all \(size, "pod") in the group",
                "checkpoint the workload first, or schedule this off-peak"
            )
        case .revision(let workload):
            return (
                "if evicted, \(pods.count, "pod") of \(workload) (including \(first)) "
                    + "\(pods.count == 1 ? "comes" : "come") back at a different revision, so the drain would also "
                    + "update \(pods.count == 1 ? "it" : "them")",
                "finish the StatefulSet's rollout first, or confirm that the update is safe to apply now"
            )
        case .lessMemory(let container, let now, let next):
            let amounts = [now, next].map { ResourceQuantityFormatter.text($0, of: "memory") }
            return (
                "\(first) was resized in place: container \(container) has \(amounts[0]), but its replacement would get \(amounts[1])",
                "set the current size in the pod template first, or make sure the smaller size is enough"
            )
        case .otherImage(let now, let next):
            return (
                "\(first) runs the image \(now), but its replacement pod would run \(next)",
                "set the current image in the pod template first, or make sure the other image is safe to start now"
            )
        case .forbidden(let why, let fix), .immovable(let why, let fix): return (why, fix)
        }
    }
}

extension EvictionRisk {
    fileprivate var rule: Finding.Rule {
        switch self {
        case .unknownField: .unknownField
        case .gate: .schedulingGate
        case .devices: .uncountedDevices
        case .scheduler: .otherScheduler
        case .group: .podGroup
        case .revision: .newRevision
        case .lessMemory: .smallerPod
        case .otherImage: .otherImage
        case .forbidden, .immovable: .evictionForbidden
        }
    }

    /// The severity of an eviction risk that does not block a node. The use of GKE's own scheduler is only a note,
    /// because users cannot check the rules of that scheduler.
    fileprivate var severity: Finding.Severity { self == .scheduler(EvictionRisk.gkeScheduler) ? .note : .warning }

    /// The user can accept this risk by naming one of these, such as the pod or its scheduler. Empty if the risk cannot
    /// be accepted.
    fileprivate func subjects(of pod: Pod, on node: String) -> [String] {
        switch self {
        case .unknownField(let name), .gate(let name), .scheduler(let name): [name] + pod.waiverSubjects
        case .devices: pod.waiverSubjects
        case .forbidden: pod.waiverSubjects + [node]
        case .immovable: []
        case .group(let group): ["\(group)"] + pod.waiverSubjects
        case .revision, .lessMemory, .otherImage: pod.waiverSubjects
        }
    }
}
