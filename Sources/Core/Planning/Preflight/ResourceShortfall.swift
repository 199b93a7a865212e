import ClusterModel
import PlanModel

/// A resource shortage that keeps a pod from being scheduled. It is measured on the node that comes closest to fitting
/// the pod.
struct ResourceShortfall {
    var node: Int
    var resource: Int
    var requested: Int64
    var missing: Int64

    /// Finds the node that comes closest to fitting the pod, and returns the largest resource shortage on that node.
    /// Nil if the pod fits on one of the nodes.
    ///
    /// - Parameter free: Returns the free amount of a resource on a node.
    static func smallest(
        for pod: Int,
        on nodes: [Int],
        _ indexed: IndexedCluster,
        free: (_ node: Int, _ resource: Int) -> Int64
    ) -> ResourceShortfall? {
        var best: (lack: Double, shortfall: ResourceShortfall)?
        for node in nodes {
            var worst: (lack: Double, shortfall: ResourceShortfall)?
            for column in 0..<indexed.resources.count {
                let wanted = indexed.requests[pod, column]
                let missing = wanted - free(node, column)
                if wanted <= 0 || missing <= 0 { continue }
                let lack = Double(missing) * indexed.resourceWeights[column] + 1e-9
                if lack > worst?.lack ?? 0 {
                    worst = (lack, ResourceShortfall(node: node, resource: column, requested: wanted, missing: missing))
                }
            }
            guard let worst else { return nil }
            if worst.lack < best?.lack ?? .infinity { best = worst }
        }
        return best?.shortfall
    }

    func text(_ indexed: IndexedCluster) -> LocalizableMessage {
        let name = indexed.resources[resource]
        return "it requests \(ResourceQuantityFormatter.text(requested, of: name)), but even the closest fit, "
            + "\(indexed.node(node).name), is \(ResourceQuantityFormatter.text(missing, of: name)) short"
            + (indexed.attachLimitText(of: resource, on: [node]) ?? "")
    }
}

extension IndexedCluster {
    /// Returns a CSI driver's name if all `nodes` lack that driver. `resource` is the index of the driver's volume
    /// attach limit.
    func missingDriver(_ resource: Int, on nodes: [Int]) -> Substring? {
        let driver = SchedulerResourceModel.driver(ofResource: resources[resource])
        return nodes.allSatisfy { capacity[$0, resource] == 0 } ? driver : nil
    }

    /// A remark about the nodes' volume attach limit. Nil if the resource is not such a limit.
    func attachLimitText(of resource: Int, on nodes: [Int]) -> LocalizableMessage? {
        guard SchedulerResourceModel.driver(ofResource: resources[resource]) != nil else { return nil }
        let limits = nodes.map { capacity[$0, resource] }
        guard let lowest = limits.min(), let highest = limits.max() else { return nil }
        return " (attach limit per node: \(lowest == highest ? "\(lowest)" : "\(lowest) to \(highest)"))"
    }
}
