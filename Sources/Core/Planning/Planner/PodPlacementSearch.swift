import ClusterModel
import PlanModel

/// Finds target nodes for the pods of a node that is added to a wave. The wave's other pod moves stay unchanged. If a
/// pod fits nowhere, explains what is missing.
struct PodPlacementSearch {
    private let cluster: Cluster
    private let leaving: Set<String>
    private let schedulableNodes: [Node]
    private let images: ImagePlatformDetector

    init(_ cluster: Cluster, leaving: [String]) {
        self.cluster = cluster
        self.leaving = Set(leaving)
        images = ImagePlatformDetector(cluster)
        let gone = self.leaving
        schedulableNodes = cluster.nodes.filter { $0.ready && !$0.unschedulable && !gone.contains($0.name) }
    }

    /// Finds target nodes for the pods on `node`. The `displaced` pods were planned to move to `node`, so they need new
    /// targets too. If a pod does not fit, returns the reason.
    func findMoves(
        for node: String,
        _ displaced: [PlannedPodMove],
        keeping moves: [PlannedPodMove]
    ) -> ([PlannedPodMove], unschedulable: String?) {
        var used = requestsByNode()
        for move in moves where move.to != move.from {
            if let pod = cluster.pod(move.pod) { used[move.to, default: .zero] += requests(of: pod) }
        }
        var found: [PlannedPodMove] = []
        let origins = Dictionary(displaced.map { ($0.pod, $0.from) }) { first, _ in first }
        let unschedulable = (movable(on: node) + displaced.compactMap { cluster.pod($0.pod) }).map(\.replacement)
        for pod in unschedulable.sorted(by: Self.isBigger) {
            let requirements = SchedulingRequirements(
                of: pod,
                images: images.requirements(of: pod),
                volumes: cluster.volumes(of: pod)
            )
            let admitted = schedulableNodes.filter(requirements.areMet)
            let fitting = admitted.filter { free($0, used).firstShortage(of: requests(of: pod)) == nil }
            guard let best = fitting.min(by: { (free($0, used).cpu, $0.name) < (free($1, used).cpu, $1.name) }) else {
                return (found, shortageText(of: pod, on: admitted, used))
            }
            found.append(PlannedPodMove(pod: pod.id, from: origins[pod.id] ?? node, to: best.name))
            used[best.name, default: .zero] += requests(of: pod)
        }
        return (found, nil)
    }

    private func movable(on node: String) -> [Pod] {
        cluster.pods(on: node).filter {
            !$0.isFinished && !$0.terminating && $0.drainBehavior.needsAnotherNode
        }
    }

    private static func isBigger(_ left: Pod, _ right: Pod) -> Bool {
        (right.requests.cpu, right.requests.memory, left.id) < (left.requests.cpu, left.requests.memory, right.id)
    }

    private func requestsByNode() -> [String: ResourceAmounts] {
        var used: [String: ResourceAmounts] = [:]
        for pod in cluster.pods where !pod.isFinished {
            if let node = pod.node ?? pod.reservedNode { used[node, default: .zero] += cluster.totalRequests(of: pod) }
        }
        return used
    }

    private func free(_ node: Node, _ used: [String: ResourceAmounts]) -> ResourceAmounts {
        cluster.totalAllocatable(of: node) - used[node.name, default: .zero]
    }

    private func requests(of pod: Pod) -> ResourceAmounts { cluster.totalRequests(of: pod.replacement) }

    /// Describes which resource is missing for the pod. Uses the node that comes closest to fitting the pod.
    private func shortageText(of pod: Pod, on nodes: [Node], _ used: [String: ResourceAmounts]) -> String {
        let short = nodes.compactMap { node in
            free(node, used).firstShortage(of: requests(of: pod)).map { (node: node.name, shortage: $0) }
        }
        let best = short.min { (missingFraction($0.shortage), $0.node) < (missingFraction($1.shortage), $1.node) }
        guard let best else { return "no other node available at that point could run pod \(pod.id)" }
        let resource = best.shortage.resource
        return
            "pod \(pod.id) requests \(ResourceQuantityFormatter.text(best.shortage.requested, of: resource)), but "
            + "even the best candidate, node \(best.node), has only "
            + "\(ResourceQuantityFormatter.text(max(0, best.shortage.free), of: resource)) free"
    }

    private func missingFraction(_ shortage: ResourceAmounts.Shortage) -> Double {
        Double(shortage.requested - shortage.free) / Double(max(1, shortage.requested))
    }
}
