package import ClusterModel

/// What worked before the maintenance. Only this is required afterwards. The journal and the cluster's copy have it.
package struct RunBaseline: Hashable, Sendable, Codable {
    /// The nodes from which connections to pods have worked.
    package var sources: [String] = []
    /// For each workload: the ports of its Services that were open on all its pods.
    package var workloads: [WorkloadID: Set<Int>] = [:]
    /// Nil in the baseline of an earlier release.
    package var pods: PodBaseline?
    /// The user's probes and the balancer's servers that worked. Nil if there are none.
    package var services: [ServiceObservation]?
    /// Most nodes are alike, so their result is stored once. The copy of a run in the cluster has a limited size.
    private var usual = ProbePodConnections()
    private var exceptions: [String: ProbePodConnections] = [:]

    package init(nodes: [String: ProbePodConnections] = [:]) {
        let groups = Dictionary(grouping: nodes.sorted { $0.key < $1.key }, by: \.value)
        let largest = groups.max { ($0.value.count, $1.value[0].key) < ($1.value.count, $0.value[0].key) }
        let usual = largest?.key ?? ProbePodConnections()
        (self.usual, exceptions) = (usual, nodes.filter { $0.value != usual })
    }

    package func connections(on node: String) -> ProbePodConnections { exceptions[node] ?? usual }
}

/// What works for the probe pod of one node.
package struct ProbePodConnections: Hashable, Sendable, Codable {
    /// The ports on which another machine gets an answer from the pod. A refused connection is such an answer.
    package var ports: [Int] = []
    /// The address of the pod's DNS server. Nil if that server does not answer.
    package var dnsServer: String?
    package var reachesAPI = false

    package init() {}
}

/// A part of the comparison that a run could not make. The journal and the reports store the raw values.
package enum SkippedCheck: String, Hashable, Sendable, Codable, CaseIterable {
    case podStart, connectionsToPods, connectionsFromPods, realPod, machine, services

    package var text: LocalizableMessage {
        switch self {
        case .podStart: "whether nodes start a probe pod"
        case .connectionsToPods: "connections to pods"
        case .connectionsFromPods: "connections from pods to DNS and the API"
        case .machine: "the machines before and after"
        case .services: "probes and the servers of the load balancer"
        case .realPod: "a real pod on the first node"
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
