import ClusterModel

/// What nodes offer and pods ask for, with the volumes that a driver attaches as one more resource.
///
/// The search counts a volume of several pods once where they must share a node, and else with each of them.
struct ResourceFit {
    /// By node.
    let allocatable: [Resources]
    /// By pod: what it asks of a new node.
    let requests: [Resources]
    /// By pod: what it holds of its own node now; nil where that is the same for all of them.
    let currentRequests: [Resources]?

    /// - Parameters:
    ///   - cluster: with the pods as they are.
    ///   - renewed: with the pods as their controllers make them anew.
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

    /// How the resource is called that stands for a driver's volumes.
    static func resource(of driver: String) -> String { prefix + driver }

    /// Nil for a resource that stands for no volumes.
    static func driver(ofResource name: String) -> Substring? {
        name.hasPrefix(prefix) ? name.dropFirst(prefix.count) : nil
    }

    private static let prefix = "volumes of "

    /// More volumes than anybody has, and few enough to be added up.
    private static let unlimited: Int64 = 1 << 40

    /// - Parameter isOnce: whether a volume counts only once for all the pods of one node.
    private static func adding(
        _ drivers: Set<String>,
        of cluster: Cluster,
        to requests: [Resources],
        isOnce: (Volume) -> Bool
    ) -> [Resources] {
        var requests = requests
        var counted: Set<PlacedVolume> = []
        for index in cluster.podIndices(whereTemplate: \.mountsVolumes) where !cluster.pods[index].isFinished {
            let pod = cluster.pods[index]
            for volume in Set(cluster.volumes(of: pod)) {
                guard let driver = volume.driver, drivers.contains(driver) else { continue }
                let key = PlacedVolume(volume, on: pod.node)
                if isOnce(volume), !counted.insert(key).inserted { continue }
                requests[index].extended[resource(of: driver), default: 0] += 1
            }
        }
        return requests
    }
}

extension Cluster {
    /// Drivers that some nodes lack, or that attach no more than so many volumes.
    fileprivate var limitedDrivers: Set<String> {
        var registered: [String: Int] = [:]
        for limits in volumeLimits.values {
            for (driver, limit) in limits { registered[driver, default: 0] += limit == .max ? 1 : 0 }
        }
        return Set(registered.filter { $0.value < nodes.count }.keys)
    }
}

/// A volume on a node; claims that are not bound have one each.
private struct PlacedVolume: Hashable {
    var volume: String
    var node: String?

    init(_ volume: Volume, on node: String?) {
        if case .bound(let name) = volume.binding { self.volume = name } else { self.volume = "\(volume.claim)" }
        self.node = node
    }
}
