import ClusterModel

/// Tells what is behind an address: a Service, an Ingress, a node, or nothing in the cluster.
struct AddressResolver {
    enum Target: Hashable {
        case service(PodID)
        /// An Ingress sends the requests to this Service.
        case ingress(backend: PodID)
        /// A program or a pod listens on this port of the node.
        case node(String, port: Int?)
    }

    private let addresses: AddressIndex
    private var nodesByHost: [String: String] = [:]
    private var servicesByHost: [String: [PodID]] = [:]
    private var servicesByNodePort: [Int: PodID] = [:]

    init(_ addresses: AddressIndex, nodes: [Node]) {
        self.addresses = addresses
        for node in nodes {
            for host in node.namesAndAddresses { nodesByHost[host] = node.name }
        }
        for (id, service) in addresses.services {
            for host in service.hosts + service.externalIPs { servicesByHost[host, default: []].append(id) }
            for port in service.nodePorts { servicesByNodePort[port] = id }
        }
    }

    func node(at host: String) -> String? { nodesByHost[host] }

    /// Finds the server of a volume. A volume names no port, so it is that of NFS, iSCSI or SMB.
    func target(ofVolumeServer host: String) -> Target? {
        service(at: host, ports: [2049, 3260, 445]).map(Target.service) ?? node(at: host).map { .node($0, port: nil) }
    }

    /// Finds the registry behind the host part of an image name.
    func target(ofRegistry text: String) -> Target? {
        guard let address = NetworkAddress(text) else { return nil }
        let node = node(at: address.host)
        if let id = address.port.flatMap({ servicesByNodePort[$0] }), address.isLoopback || node != nil {
            return .service(id)
        }
        if let id = service(at: address.host, ports: address.port.map { [$0] } ?? [443, 80]) { return .service(id) }
        let backends = addresses.ingresses.values.compactMap { ingress in
            ingress.servicesByHost[address.host].map { PodID(namespace: ingress.id.namespace, name: $0) }
        }
        return backends.min().map { .ingress(backend: $0) } ?? node.map { .node($0, port: address.port ?? 443) }
    }

    private func service(at host: String, ports: Set<Int>) -> PodID? {
        // Several Services can share the address of a load balancer, which may also be the address of a node.
        let candidates = Set(servicesByHost[host, default: []])
        let listening = candidates.filter { !ports.isDisjoint(with: addresses.services[$0]?.ports ?? []) }
        if let id = listening.min() { return id }
        if candidates.count == 1, node(at: host) == nil { return candidates.first }
        return service(named: host)
    }

    /// Resolves `SERVICE.NAMESPACE`, and `[POD.]SERVICE.NAMESPACE.svc[.DOMAIN]`.
    private func service(named host: String) -> PodID? {
        let labels = host.split(separator: ".")
        let name = labels.prefix { $0 != "svc" }
        guard name.count == 2 || name.count == 3 && labels.count > 3 else { return nil }
        let id = PodID(namespace: String(name[name.count - 1]), name: String(name[name.count - 2]))
        return addresses.services[id] == nil ? nil : id
    }
}
