import ClusterModel
import PlanModel

/// Finds pods that would fit on no other node, even if that node were empty. Such a pod either stays Pending until its
/// own node is back, or blocks the drain of that node.
struct UnschedulablePodCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        // Pods with equal requests and node requirements form a class. For each class, cache the first node with room
        // for such a pod. The node's current pods are ignored.
        var fittingNodeByPodClass: [Int32: Int?] = [:]
        for node in nodes {
            for pod in context.indexed.evictablePods[node]
            where context.indexed.evictionResult[pod] != .notRecreated && !context.indexed.flags[pod].contains(.bare) {
                if !context.indexed.equivalenceClass.isEmpty {
                    let known = fittingNodeByPodClass[context.indexed.equivalenceClass[pod]]
                    let host =
                        known
                        ?? context.indexed.nodeFilters.nodes(for: pod).first { context.indexed.fitsWhenEmpty($0, pod) }
                    if known == nil { fittingNodeByPodClass[context.indexed.equivalenceClass[pod]] = host }
                    if let host, host != node { continue }
                }
                guard var reason = context.permanentReason(for: pod, on: node) else { continue }
                if let noReturn = context.reasonNotToReturn(pod, to: node) {
                    reason.add(noReturn, waitingFor: nodeName(node))
                }
                let mayFitLater =
                    reason.rule == .noCapacity && context.indexed.pod(pod).priority >= 0
                    && context.indexed.isSingleReplica(pod)
                    && context.indexed.mayFindCapacity(pod, besides: node)
                if context.indexed.evictionResult[pod] == .moves, context.mayWaitForNode(pod, for: node), !mayFitLater {
                    result.podsWaitingForNode.insert(pod)
                } else {
                    result.add(context.obstacle(forUnschedulable: pod, on: node, reason))
                }
            }
        }
        return result
    }
}
