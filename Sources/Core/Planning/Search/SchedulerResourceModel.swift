import ClusterModel
import PlanModel

/// The allocatable resources of nodes and the requests of pods. Volume attach limits are treated as extra resources.
///
/// If several pods use one volume and must run on the same node, the volume takes one attach slot. Otherwise it takes
/// one slot for each pod.
struct SchedulerResourceModel {
    /// The allocatable resources of each node, including its volume attach limits. Indexed by node.
    let allocatable: [ResourceAmounts]
    /// The requests of each replacement pod. Indexed by pod.
    let requests: [ResourceAmounts]
    /// The requests of each existing pod on its current node. Nil if they equal `requests`.
    let currentRequests: [ResourceAmounts]?

    /// Computes the allocatable resources of all nodes and the requests of all pods.
    ///
    /// - Parameters:
    ///   - cluster: The cluster with its current pods.
    ///   - renewed: The same cluster, with each pod changed to the replacement that its controller would create.
    init(_ cluster: Cluster, renewed: Cluster) {
        let limited = cluster.limitedDrivers
        allocatable = cluster.nodes.map { node in
            var offer = cluster.totalAllocatable(of: node)
            for driver in limited {
                let limit = cluster.volumeLimits[node.name]?[driver] ?? 0
                offer.extended[Self.resource(of: driver)] = min(Int64(limit), Self.unlimited)
            }
            return offer
        }
        let wanted = renewed.pods.map { renewed.totalRequests(of: $0) }
        let isRenewed = cluster.pods.contains(where: \.hasDifferentReplacement)
        if limited.isEmpty {
            self.requests = wanted
            currentRequests = isRenewed ? cluster.pods.map { cluster.totalRequests(of: $0) } : nil
        } else {
            self.requests = Self.adding(limited, of: renewed, to: wanted) { $0.attachesToOneNode }
            let held = isRenewed ? cluster.pods.map { cluster.totalRequests(of: $0) } : wanted
            self.currentRequests = Self.adding(limited, of: cluster, to: held) { _ in true }
        }
    }

    /// The name of the extra resource that represents how many volumes of this CSI driver a node can attach.
    static func resource(of driver: String) -> String { prefix + driver }

    /// The name of the CSI driver, if the resource `name` represents that driver's volume attach limit. Nil for other
    /// resources.
    static func driver(ofResource name: String) -> Substring? {
        name.hasPrefix(prefix) ? name.dropFirst(prefix.count) : nil
    }

    private static let prefix = "volumes of "

    /// A value that means "no limit", but is small enough to be summed without overflow.
    private static let unlimited: Int64 = 1 << 40

    /// Adds each pod's volumes to its requests. A volume uses one unit of its CSI driver's attach limit.
    ///
    /// - Parameter isCountedOnce: Whether a volume counts only once when several pods on a node use it.
    private static func adding(
        _ drivers: Set<String>,
        of cluster: Cluster,
        to requests: [ResourceAmounts],
        isCountedOnce: (Volume) -> Bool
    ) -> [ResourceAmounts] {
        var requests = requests
        var counted: Set<VolumeAttachmentKey> = []
        for index in cluster.podIndices(whereTemplate: \.mountsVolumes) where !cluster.pods[index].isFinished {
            let pod = cluster.pods[index]
            for volume in Set(cluster.volumes(of: pod)) {
                guard let driver = volume.driver, drivers.contains(driver) else { continue }
                let key = VolumeAttachmentKey(volume, on: pod.node)
                if isCountedOnce(volume), !counted.insert(key).inserted { continue }
                requests[index].extended[resource(of: driver), default: 0] += 1
            }
        }
        return requests
    }
}

extension Cluster {
    /// The CSI drivers that restrict where pods can run: drivers that are missing on some node, or that have a volume
    /// attach limit.
    fileprivate var limitedDrivers: Set<String> {
        var registered: [String: Int] = [:]
        for limits in volumeLimits.values {
            for (driver, limit) in limits { registered[driver, default: 0] += limit == .max ? 1 : 0 }
        }
        return Set(registered.filter { $0.value < nodes.count }.keys)
    }
}

/// Identifies one volume on one node. Each unbound PVC is treated as a volume of its own.
private struct VolumeAttachmentKey: Hashable {
    var volume: String
    var node: String?

    init(_ volume: Volume, on node: String?) {
        if case .bound(let name) = volume.binding { self.volume = name } else { self.volume = "\(volume.claim)" }
        self.node = node
    }
}
