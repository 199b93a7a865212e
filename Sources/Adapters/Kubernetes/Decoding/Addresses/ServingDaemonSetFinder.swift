import ClusterModel

/// Finds the DaemonSets that serve others: those that keep copies of data, and those that take requests from outside.
struct ServingDaemonSetFinder {
    /// One pod of each DaemonSet.
    private let pods: [WorkloadID: Pod]
    /// The Services that select each DaemonSet.
    private let services: [WorkloadID: [ServiceSelectorAndExposure]]
    private let withDataFolder: Set<WorkloadID>

    init(_ daemonPods: [Pod], _ addresses: AddressIndex, in cluster: Cluster) {
        let pods = daemonPods.reduce(into: [WorkloadID: Pod]()) { found, pod in
            if let workload = pod.workload { found[workload] = pod }
        }
        let namespaces = Set(pods.keys.map(\.namespace))
        let nearby = addresses.services.filter { namespaces.contains($0.key.namespace) }
        let index = ServiceIndex(nearby.mapValues(\.labels))
        self.pods = pods
        services = pods.mapValues { pod in index.selecting(pod).compactMap { nearby[$0] } }
        let writers = addresses.systemPods.filter { $0.value.dataFolder != nil }
        withDataFolder = Set(writers.keys.compactMap { cluster.pod($0)?.workload })
    }

    /// The DaemonSets for which a client or a load balancer picks the node. Requests fail when that node goes down.
    var entryPoints: [EntryPointDaemonSet] {
        pods.sorted { $0.key < $1.key }.compactMap { workload, pod in
            let local = services[workload, default: []].filter { $0.isExternal && $0.keepsTrafficLocal }
            let hasWebPort = pod.hostPorts.contains { $0.port == 80 || $0.port == 443 }
            guard hasWebPort || !local.isEmpty, !KnownServerProducts.isPortForwarder(workload) else { return nil }
            return EntryPointDaemonSet(workload, isBehindLoadBalancerService: local.contains(where: \.isLoadBalancer))
        }
    }

    func dataKeepers(of storage: PersistentVolumeIndex) -> [DataKeepingDaemons] {
        var found: [DataKeepingDaemons] = []
        var others = Set(pods.keys)
        for driver in Self.driversWithCopies(in: storage).sorted() {
            let daemons = others.filter { KnownServerProducts.servesVolumes($0, of: driver) }
            if !daemons.isEmpty { found.append(DataKeepingDaemons(workloads: daemons, driver: driver)) }
            others.subtract(daemons)
        }
        let standalone = others.filter { workload in
            KnownServerProducts.keepsData(workload)
                || withDataFolder.contains(workload) && services[workload]?.isEmpty == false && !workload.isNodeAgent
                    && !KnownServerProducts.isIngressController(workload)
        }
        return found + standalone.sorted().map { DataKeepingDaemons(workloads: [$0]) }
    }

    /// The CSI drivers that have a volume with more than one copy. If a known storage system does not state the number,
    /// its volumes are assumed to have several.
    private static func driversWithCopies(in storage: PersistentVolumeIndex) -> Set<String> {
        var drivers: Set<String> = []
        for claim in storage.claims.values {
            // Longhorn has its own limit, `Cluster.longhorn`, and blocks a drain until its copies are safe.
            guard let driver = storage.volumes[claim.volume]?.driver, driver != Volume.longhorn else { continue }
            let copies = storage.storageClass(of: claim)?.copies
            if copies.map({ $0 > 1 }) ?? KnownServerProducts.hasStorageDaemons(driver: driver) {
                drivers.insert(driver)
            }
        }
        return drivers
    }
}
