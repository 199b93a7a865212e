import ClusterModel

/// Follows the addresses that a cluster names, and finds the workloads or the nodes behind them.
struct SharedServiceFinder {
    private let cluster: Cluster
    private let addresses: AddressIndex
    private let storage: PersistentVolumeIndex
    private let resolver: AddressResolver
    /// One pod of each run of adjacent pods with the same controller.
    private let samplePods: [Pod]
    private var services: [SharedService] = []
    /// What clients reach only at one node, by the address of that node.
    private var dependentsByAddress: [String: Set<String>] = [:]

    /// Sets the cluster's `sharedServices`, and adds to its `dependentsByAddress`.
    static func addSharedServices(
        to cluster: inout Cluster,
        _ addresses: AddressIndex,
        _ storage: PersistentVolumeIndex
    ) {
        var finder = SharedServiceFinder(cluster, addresses, storage)
        let ingress = finder.findIngressControllers()
        finder.findDNSServers()
        finder.findRegistries(ingressControllers: ingress)
        finder.findStorageServers()
        finder.findFixedAPIServers()
        let daemons = ServingDaemonSetFinder(finder.samplePods.filter(\.isDaemon), addresses, in: cluster)
        var found = SharedServices(finder.services)
        found.dataKeepers = daemons.dataKeepers(of: storage)
        found.entryPoints = daemons.entryPoints
        found.hasNodePorts = addresses.services.values.contains { !$0.nodePorts.isEmpty && !$0.keepsTrafficLocal }
        cluster.sharedServices = found
        cluster.dependentsByAddress.merge(finder.dependentsByAddress) { $0.union($1) }
    }

    private init(_ cluster: Cluster, _ addresses: AddressIndex, _ storage: PersistentVolumeIndex) {
        (self.cluster, self.addresses, self.storage) = (cluster, addresses, storage)
        resolver = AddressResolver(addresses, nodes: cluster.nodes)
        var pods: [Pod] = []
        for range in cluster.templateRanges {
            let pod = cluster.pods[range.lowerBound]
            // The pods of a DaemonSet have one template each, because each is bound to its own node.
            if pod.isDaemon, pod.workload == pods.last?.workload { continue }
            pods.append(pod)
        }
        samplePods = pods
    }

    /// The workloads whose pods these Services select, by Service.
    private func servers(behind ids: Set<PodID>) -> [PodID: Set<WorkloadID>] {
        if ids.isEmpty { return [:] }
        let selectors = ids.reduce(into: [PodID: Labels]()) { $0[$1] = addresses.services[$1]?.labels }
        let (index, namespaces) = (ServiceIndex(selectors), Set(ids.map(\.namespace)))
        var found: [PodID: Set<WorkloadID>] = [:]
        for pod in samplePods where namespaces.contains(pod.id.namespace) && !pod.isBatch {
            guard let workload = pod.workload else { continue }
            for id in index.selecting(pod) { found[id, default: []].insert(workload) }
        }
        return found
    }

    // MARK: DNS and ingress

    private mutating func findDNSServers() {
        let named = addresses.services.filter { id, service in
            service.ports.contains(53) && ControlPlane.isSystemNamespace(id.namespace) && !service.isExternal
        }
        var found = Set(servers(behind: Set(named.keys)).values.joined())
        if found.isEmpty { found = Set(samplePods.filter(KnownServerProducts.isDNSServer).compactMap(\.workload)) }
        if !found.isEmpty { services.append(SharedService(.dns, servers: found)) }
    }

    /// Finds the known ingress controllers that take web requests from outside, and returns their workloads.
    private mutating func findIngressControllers() -> Set<WorkloadID> {
        let webPorts: Set = [80, 443, 8080, 8443]
        let exposed = addresses.services.filter { _, service in
            (service.isExternal || !service.externalIPs.isEmpty)
                && (service.ports.isEmpty || !webPorts.isDisjoint(with: service.ports))
        }
        var groups = Set(servers(behind: Set(exposed.keys)).values)
        let behindServices = Set(groups.joined())
        for pod in samplePods where pod.hostPorts.contains(where: { webPorts.contains($0.port) }) {
            if let workload = pod.workload, !behindServices.contains(workload) { groups.insert([workload]) }
        }
        let controllers = groups.filter { $0.contains(where: KnownServerProducts.isIngressController) }
        services += controllers.sorted { $0.sorted().lexicographicallyPrecedes($1.sorted()) }.map {
            SharedService(.ingress, servers: $0)
        }
        return Set(controllers.joined())
    }

    // MARK: Registries and storage

    private mutating func findRegistries(ingressControllers: Set<WorkloadID>) {
        var usersByHost: [String: Set<WorkloadID>] = [:]
        var targets: [String: AddressResolver.Target?] = [:]
        for pod in samplePods {
            for image in pod.images where image.pullPolicy != .never {
                guard let host = image.host, let workload = pod.workload else { continue }
                let target = targets[host] ?? resolver.target(ofRegistry: host)
                targets[host] = .some(target)
                if target != nil, !pod.isMirror { usersByHost[host, default: []].insert(workload) }
            }
        }
        let behind = servers(behind: Set(targets.values.compactMap { $0?.service }))
        for (host, users) in usersByHost.sorted(by: { $0.key < $1.key }) {
            var groups: [Set<WorkloadID>] = []
            switch targets[host] ?? nil {
            case .service(let id): groups = [behind[id, default: []]]
            case .ingress(let backend): groups = [behind[backend, default: []], ingressControllers]
            case .node(let node, let port):
                groups = [listeners(on: node, port: port)]
                dependentsByAddress[node, default: []].insert("Registry \(host)")
            case nil: break
            }
            services += groups.filter { !$0.isEmpty }.map {
                SharedService(.registry, address: host, servers: $0, users: users)
            }
        }
    }

    /// The workloads that bind this port of the node, and that a drain evicts.
    private func listeners(on node: String, port: Int?) -> Set<WorkloadID> {
        let indices = cluster.podIndices { $0.isEvictable && $0.hostPorts.contains { $0.port == port } }
        return Set(indices.map { cluster.pods[$0] }.filter { $0.node == node }.compactMap(\.workload))
    }

    private mutating func findStorageServers() {
        var byService: [PodID: SharedService] = [:]
        var serviceOfClaim: [ClaimID: PodID] = [:]
        // Longhorn serves a shared volume through an NFS Service that has the name of the volume.
        let nfsServices = addresses.services.values.filter { $0.ports.contains(2049) }
        let nfsByName = Dictionary(nfsServices.map { ($0.id.name, $0.id) }, uniquingKeysWith: min)
        for claim in storage.claims.values {
            guard let volume = storage.volumes[claim.volume] else { continue }
            let named = volume.serverHost.flatMap { resolver.target(ofVolumeServer: $0)?.service }
            guard let id = named ?? (volume.serverHost == nil ? nfsByName[volume.name] : nil) else { continue }
            serviceOfClaim[claim.id] = id
            byService[id, default: SharedService(.storage, address: "\(id)")].claims.insert(claim.id)
        }
        for pod in samplePods where !serviceOfClaim.isEmpty {
            for claim in pod.claims {
                guard let id = serviceOfClaim[ClaimID(namespace: pod.id.namespace, name: claim)],
                    let workload = pod.workload
                else { continue }
                byService[id]?.users.insert(workload)
            }
        }
        for (pod, hosts) in addresses.inlineVolumeServers {
            guard let workload = cluster.pod(pod)?.workload else { continue }
            for target in hosts.compactMap({ resolver.target(ofVolumeServer: $0) }) {
                switch target {
                case .service(let id), .ingress(let id):
                    byService[id, default: SharedService(.storage, address: "\(id)")].users.insert(workload)
                case .node(let node, _): dependentsByAddress[node, default: []].insert("Volume of \(workload)")
                }
            }
        }
        for (id, found) in servers(behind: Set(byService.keys)).sorted(by: { $0.key < $1.key }) {
            guard var service = byService[id] else { continue }
            service.servers = found
            services.append(service)
        }
    }

    // MARK: API servers

    private mutating func findFixedAPIServers() {
        var usersByHost: [String: Set<WorkloadID>] = [:]
        for (pod, details) in addresses.systemPods {
            guard let host = details.apiServerHost, let workload = cluster.pod(pod)?.workload else { continue }
            usersByHost[host, default: []].insert(workload)
        }
        for (host, users) in usersByHost.sorted(by: { $0.key < $1.key }) {
            guard let node = resolver.node(at: host) else { continue }
            services.append(SharedService(.apiServer, address: host, users: users, node: node))
        }
    }
}

extension AddressResolver.Target {
    fileprivate var service: PodID? {
        switch self {
        case .service(let id), .ingress(let id): id
        case .node: nil
        }
    }
}
