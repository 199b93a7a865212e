import ClusterModel
import PlanModel

/// Reports pods whose successors might not get their images. A node is blocked only if it has the last healthy pod of
/// a workload, and the failure is certain. In the other cases a run lets a pull decide.
struct ImagePullCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        let finder = ImagePullRiskFinder(cluster)
        let drained = Set(nodes)
        var reported = addPodsThatStay(to: &result)
        for pod in finder.exposedPods.map({ cluster.pods[$0] }) where pod.isHealthy && pod.drainBehavior == .moves {
            guard let node = pod.node.flatMap({ context.indexed.nodeIndex[$0] }), drained.contains(node),
                let workload = pod.workload, reported.insert(workload).inserted
            else { continue }
            let isLast = finder.isLastExposedPod(pod)
            let risks = finder.risks(of: pod, isLast: isLast, maxNodes: Self.maxNamedNodes + 1)
            guard let risk = risks.first else { continue }
            if risk.isCertain {
                result.add(obstacle(risk, for: pod, on: node))
            } else {
                result.add(warning(risk, for: pod, isLast: isLast))
            }
        }
        return result
    }

    /// Reports the pods that a waiver keeps on their nodes, and returns their workloads.
    private func addPodsThatStay(to result: inout PreflightCheckResult) -> Set<WorkloadID> {
        guard context.request.returnsNodes,
            context.waivers.policy.waivers.contains(where: { $0.rule == .imageUnavailable })
        else { return [] }
        var workloads: Set<WorkloadID> = []
        for node in nodes {
            for pod in context.indexed.evictablePods[node].map(context.indexed.pod) where pod.canRestartWithoutRegistry
            {
                guard let waiver = context.waiver(for: .imageUnavailable, subjects: pod.waiverSubjects),
                    let workload = pod.workload, workloads.insert(workload).inserted
                else { continue }
                let (name, outage) = (context.nodeName(node), context.outageDuration(on: node, isEvicted: false))
                let message: LocalizableMessage = "\(pod.id) will stay on \(name) and be down with the node \(outage)"
                result.usedWaivers.insert(waiver)
                result.add(
                    Finding(
                        rule: .imageUnavailable,
                        severity: .warning,
                        node: name,
                        pod: pod.id,
                        subject: waiver.subject,
                        workload: workload,
                        outage: outage,
                        message: """
                            \(message), as allowed by a waiver that expires on \(waiver.until) (reason: \
                            \(waiver.reason))
                            """,
                        fix: "keep the node's downtime under 5 minutes, or Kubernetes will evict the pod"
                    )
                )
            }
        }
        return workloads
    }

    private func obstacle(_ risk: ImagePullRisk, for pod: Pod, on node: Int) -> DrainObstacle {
        let mayStay = context.request.returnsNodes && pod.canRestartWithoutRegistry
        let repair = repair(risk)
        return DrainObstacle(
            node: node,
            rule: .imageUnavailable,
            pod: pod.id,
            subjects: mayStay ? pod.waiverSubjects : [],
            message: "\(pod.id) on \(nodeName(node)) would not start again after eviction, because \(reason(risk))",
            fix: mayStay
                ? """
                \(repair). Or waive this obstacle; the pod then stays on its node and goes down with it
                """ : repair
        )
    }

    private func warning(_ risk: ImagePullRisk, for pod: Pod, isLast: Bool) -> Finding {
        let (node, repair) = (pod.node ?? "", repair(risk))
        return Finding(
            rule: .imageUnavailable,
            severity: .warning,
            node: node,
            pod: pod.id,
            workload: pod.workload,
            message: "\(pod.id) on \(node) might not start again after eviction, because \(reason(risk))",
            fix: isLast ? "\(repair). The run tests the pull and skips \(node) if it fails" : repair
        )
    }

    private func reason(_ risk: ImagePullRisk) -> LocalizableMessage {
        switch risk.cause {
        case .failedPull(let pod, let node, let code):
            "pod \(pod) cannot pull the same image, \(risk.image.name), on \(node) (\(code))"
        case .failingRegistry(let host, let pod):
            "pulls from its registry, \(host), are failing for \(pod) and other pods"
        case .ownRegistry:
            "its image \(risk.image.name) comes from the registry that the pod itself runs; evicting it would leave that registry down for all pods"
        }
    }

    private func repair(_ risk: ImagePullRisk) -> LocalizableMessage {
        let shown = risk.doubtfulNodes.prefix(Self.maxNamedNodes).joined(separator: ", ")
        let nodes = risk.doubtfulNodes.count > Self.maxNamedNodes ? "\(shown), …" : shown
        return risk.image.pullPolicy == .always
            ? """
            set the container's imagePullPolicy to IfNotPresent, and preload the image on the nodes that the pod \
            may move to (\(nodes))
            """
            : "preload the image on the nodes that the pod may move to (\(nodes))"
    }

    private static let maxNamedNodes = 5
}

/// Removes the `single-replica` findings of pods that a waiver keeps on their nodes, because these pods do not move.
struct PodsKeptForTheirImagesCheck: PreflightCheck {
    let context: PreflightContext
    let earlier: PreflightReport

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        let kept = earlier.findings.filter { $0.rule == .imageUnavailable && $0.outage != nil }
        result.podsWithExplainedOutage = Set(kept.compactMap(\.pod))
        return result
    }
}
