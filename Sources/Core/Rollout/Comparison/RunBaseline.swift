package import ClusterModel

/// What worked before the maintenance. Only this is required afterwards. The journal and the cluster's copy have it.
package struct RunBaseline: Hashable, Sendable, Codable {
    /// The nodes from which connections to pods have worked.
    package var sources: [String] = []
    /// For each workload: the ports of its Services that were open on all its pods.
    package var workloads: [WorkloadID: Set<Int>] = [:]
    /// Nil if the pods were not recorded, so that nothing is known of them.
    package var pods: PodBaseline?
    /// The user's probes and the balancer's servers that worked. Nil if there are none.
    package var services: [ServiceObservation]?
    /// The only sources that have reached a workload. It has no entry for a workload that all sources have reached.
    package var limitedSources: [WorkloadID: Set<String>]?
    /// For each port of a workload: the status with which all its pods have answered `GET /`. Nil if there is none.
    package var httpStatuses: [WorkloadID: [Int: Int]]?
    /// Release 1.1 measured all probe pods before the first cordon. It stored the most frequent result once.
    private var usual = ProbePodConnections()
    private var exceptions: [String: ProbePodConnections] = [:]

    package init() {}

    /// Returns the paths of a node whose maintenance release 1.1 has begun, and which therefore has no `NodeBaseline`.
    package func earlierPaths(of node: String, api: TCPEndpoint?) -> [NetworkPath] {
        let before = exceptions[node] ?? usual
        let others = sources.filter { $0 != node }.map { NetworkPath.Source.machine(node: $0) }
        var paths = before.ports.map {
            NetworkPath(from: others, to: .probePod, ConnectionTest(.tcp, port: $0), acceptsRefusal: true)
        }
        if before.reachesAPI, let api {
            paths.append(NetworkPath(from: [.probePod], to: .api, ConnectionTest(.tcp, api.host, port: api.port)))
        }
        if let server = before.dnsServer {
            var dns = NetworkPath(from: [.probePod], to: .other, ConnectionTest(.dns, server))
            dns.worksElsewhere = true
            paths.append(dns)
        }
        return paths
    }
}

private struct ProbePodConnections: Hashable, Sendable, Codable {
    var ports: [Int] = []
    /// Nil if the pod's DNS server did not answer.
    var dnsServer: String?
    var reachesAPI = false
}

/// A part of the comparison that a run could not make. The journal and the reports store the raw values.
package enum SkippedCheck: String, Hashable, Sendable, Codable, CaseIterable {
    case podStart, connectionsToPods, connectionsFromPods, realPod, machine, services, connectionsInUse, kubeletRequests

    package var text: LocalizableMessage {
        switch self {
        case .podStart: "probe pod startup"
        case .connectionsToPods: "connections to pods"
        case .connectionsFromPods: "connections from pods to DNS and the API"
        case .connectionsInUse: "the nodes' active connections"
        case .kubeletRequests: "kubectl logs and exec"
        case .machine: "machine state before and after maintenance"
        case .services: "probes and load balancer backends"
        case .realPod: "whether workloads run on the first maintained node"
        }
    }
}

/// The result of the connections from another machine to one Ready pod.
package struct PodReachability: Hashable, Sendable {
    package enum Result: Hashable, Sendable {
        case reached
        /// The check does not apply to the pod, or its failure says nothing about the pod's node.
        case unknown
        /// The connection could not be tried, because of an error.
        case noData(reason: LocalizableMessage)
        /// `mayOpenLater` is true if the pod itself has refused a port that its readiness probe does not cover.
        case failed(reason: LocalizableMessage, mayOpenLater: Bool)
    }

    package var pod: PodID
    package var uid: String
    package var result: Result

    package init(of pod: Pod, _ result: Result) { (self.pod, uid, self.result) = (pod.id, pod.uid, result) }
}
