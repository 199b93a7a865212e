package import ClusterModel

/// Reads what an orchestrator reports about itself and about the health of its cluster. Calls throw `ClusterAPIError`.
package protocol ClusterHealthSource: Sendable {
    /// Reads the health of the cluster. If the user lacks the permission for a check, the report says so.
    func healthReport() async throws -> HealthReport

    /// Returns the deprecated APIs that clients have used since the API server started.
    func deprecatedAPIs() async throws -> [DeprecatedAPI]

    /// Reads the settings of the cluster's components that might conflict with an upgrade.
    func configuration() async throws -> PreUpgradeClusterFacts
}

/// The default implementations return empty results. Only Kubernetes deprecates API versions, and publishes its
/// configuration.
extension ClusterHealthSource {
    package func deprecatedAPIs() async throws -> [DeprecatedAPI] { [] }
    package func configuration() async throws -> PreUpgradeClusterFacts { PreUpgradeClusterFacts() }
}

package struct HealthReport: Sendable {
    /// The API server's own health checks, without duplicates. Empty if the user is not allowed to read them.
    package var checks: [HealthCheckOutcome] = []
    /// How far the API server's clock is ahead of the local clock. Accurate to about a second.
    package var clockSkew: Duration?
    package var serverCertificateExpiry: Instant?
    package var clientCertificateExpiry: Instant?
    package var deprecated: [DeprecatedAPI] = []
    /// The size of the API server's database. Nil if the server does not report it.
    package var databaseBytes: Int64?
    package var conditions: [NodeCondition] = []
    package var pods: [PodProblem] = []
    /// Problems found by the checks that are specific to this orchestrator.
    package var problems: [HealthProblem] = []
    /// The health checks that could not run, each with the reason.
    package var skippedChecks: [String] = []

    package init() {}

    /// Creates the part of the report that is the same for all orchestrators.
    package init(of cluster: Cluster) {
        conditions = cluster.nodes.filter { !$0.ready }.map {
            NodeCondition(node: $0.name, type: "Ready", status: "False", message: "")
        }
        pods = cluster.pods.filter { !$0.isFinished && !$0.terminating && !$0.ready }.map {
            PodProblem(pod: $0.id, kind: $0.node == nil || $0.phase == .pending ? .pending : .unready, message: "")
        }
        problems = Self.missingPodProblems(in: cluster) + Self.cordonedNodeProblems(in: cluster)
    }

    /// Finds workloads that have fewer pods than desired. The check for unhealthy pods cannot find such workloads,
    /// because the missing pods do not exist.
    private static func missingPodProblems(in cluster: Cluster) -> [HealthProblem] {
        var (present, healthy): ([WorkloadID: Int], [WorkloadID: Int]) = ([:], [:])
        for pod in cluster.pods where !pod.isFinished && !pod.terminating {
            guard let id = pod.workload else { continue }
            present[id, default: 0] += 1
            if pod.isHealthy { healthy[id, default: 0] += 1 }
        }
        return cluster.workloads.values.sorted { $0.id < $1.id }.compactMap { workload in
            let (wanted, count) = (workload.replicas ?? 0, healthy[workload.id, default: 0])
            // Report a workload only if pods are missing, or if no pod is healthy. Another check reports single
            // unhealthy pods.
            guard wanted > 0, count == 0 || present[workload.id, default: 0] < wanted else { return nil }
            return HealthProblem(
                "missing-pods",
                count == 0 ? .broken : .warning,
                "\(workload.id.namespace)/\(workload.id.name)",
                "\(count) of \(wanted) \(cluster.wording.pod)s are healthy",
                fix: "bring any unavailable hosts back online, or find out why the workload is not starting"
            )
        }
    }

    private static func cordonedNodeProblems(in cluster: Cluster) -> [HealthProblem] {
        cluster.nodes.filter(\.unschedulable).map { node in
            let command = "evenkeel uncordon \(node.name) --owner \(ShellQuoting.quoted(node.cordonOwner ?? "nobody"))"
            return HealthProblem(
                "closed-host",
                .warning,
                node.name,
                """
                the host was \(cluster.wording.cordoned) by \(node.cordonOwner ?? "someone else") and is still out of \
                service
                """,
                fix: node.cordonOwner == nil
                    ? """
                    find out who did this and why, then run `\(command)` (`nobody` means that no owner is \
                    recorded)
                    """
                    : "if that run has stopped, continue it with `evenkeel resume`, cancel it with `evenkeel abort`, or return the host to service with `\(command)`"
            )
        }
    }
}

/// A problem that a health check has found in the cluster.
package struct HealthProblem: Hashable, Sendable {
    package enum Severity: String, Encodable, Comparable, CaseIterable, Sendable {
        case broken, warning, note

        package static func < (left: Severity, right: Severity) -> Bool {
            (allCases.firstIndex(of: left) ?? 0) < (allCases.firstIndex(of: right) ?? 0)
        }
    }

    /// The name of the check, for example `managers`.
    package var check: String
    package var severity: Severity
    /// The name of the affected node or workload. May be empty.
    package var subject: String
    package var message: String
    package var fix: String

    package init(_ check: String, _ severity: Severity, _ subject: String, _ message: String, fix: String) {
        self.check = check
        self.severity = severity
        self.subject = subject
        self.message = message
        self.fix = fix
    }
}

package struct HealthCheckOutcome: Hashable, Sendable {
    package var name: String
    package var isPassed: Bool

    package init(name: String, isPassed: Bool) {
        self.name = name
        self.isPassed = isPassed
    }
}

/// An unhealthy condition of a node.
package struct NodeCondition: Hashable, Sendable {
    package var node: String
    /// The condition type, for example `MemoryPressure`.
    package var type: String
    /// The status of the node condition: `True`, `False` or `Unknown`.
    package var status: String
    package var message: String

    package init(node: String, type: String, status: String, message: String) {
        self.node = node
        self.type = type
        self.status = status
        self.message = message
    }
}

/// A pod that is not running correctly, and why.
package struct PodProblem: Hashable, Sendable {
    package enum Kind: Hashable, Sendable {
        /// The pod has no node, or its containers have not started.
        case pending
        case crashLooping(container: String, restarts: Int)
        /// A container is waiting, for example with `ImagePullBackOff`.
        case waiting(container: String, reason: String)
        /// The pod is running but is not healthy.
        case unready
    }

    package var pod: PodID
    package var kind: Kind
    /// The message from the scheduler or the kubelet.
    package var message: String

    package init(pod: PodID, kind: Kind, message: String) {
        self.pod = pod
        self.kind = kind
        self.message = message
    }
}
