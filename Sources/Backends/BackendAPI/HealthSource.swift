package import ClusterModel

/// What an orchestrator tells of itself and of its cluster's health. Calls throw `ControlError`.
package protocol HealthSource: Sendable {
    /// What may not be read is left out and named.
    func healthReport() async throws -> HealthReport

    /// The deprecated APIs that somebody has used since the server started.
    func deprecatedAPIs() async throws -> [DeprecatedAPI]

    /// What the configuration of the cluster's own programs shows, as far as some release has something against it.
    func configuration() async throws -> PreUpgradeClusterFacts

    /// Lets the server judge a pod of each workload, without making it.
    func dryRunPodTemplates() async throws -> PodDryRunResult
}

/// Only Kubernetes retires versions of its API, keeps its configuration where everybody can read it, and judges pods before it
/// makes them.
extension HealthSource {
    package func deprecatedAPIs() async throws -> [DeprecatedAPI] { [] }
    package func configuration() async throws -> PreUpgradeClusterFacts { PreUpgradeClusterFacts() }
    package func dryRunPodTemplates() async throws -> PodDryRunResult { PodDryRunResult() }
}

/// Whether the server would still take the pods that workloads make.
package struct PodDryRunResult: Sendable {
    /// How many workloads were tried.
    package var tried = 0
    /// By workload: why it could make no pod.
    package var refused: [WorkloadID: String] = [:]

    package init() {}
}

package struct HealthReport: Sendable {
    /// The server's own checks, each once; empty where they may not be read.
    package var checks: [HealthCheck] = []
    /// The server's clock against ours; positive where it is ahead. Exact to about a second.
    package var clockSkew: Duration?
    package var serverCertificateExpiry: Instant?
    package var clientCertificateExpiry: Instant?
    package var deprecated: [DeprecatedAPI] = []
    /// The size of the database that the server keeps the cluster in; nil where it does not tell.
    package var databaseBytes: Int64?
    package var conditions: [NodeCondition] = []
    package var pods: [PodProblem] = []
    /// What the orchestrator's own rules make of the cluster, in words.
    package var problems: [HealthProblem] = []
    /// What could not be looked at, and why.
    package var skippedChecks: [String] = []

    package init() {}

    /// What every cluster shows, whatever its orchestrator tells besides.
    package init(of cluster: Cluster) {
        conditions = cluster.nodes.filter { !$0.ready }.map {
            NodeCondition(node: $0.name, type: "Ready", status: "False", message: "")
        }
        pods = cluster.pods.filter { !$0.isFinished && !$0.terminating && !$0.ready }.map {
            PodProblem(pod: $0.id, kind: $0.node == nil || $0.phase == .pending ? .pending : .unready, message: "")
        }
        problems = Self.missingPodProblems(in: cluster) + Self.cordonedNodeProblems(in: cluster)
    }

    /// Pods that are not there are none that could be unhealthy.
    private static func missingPodProblems(in cluster: Cluster) -> [HealthProblem] {
        var (present, healthy): ([WorkloadID: Int], [WorkloadID: Int]) = ([:], [:])
        for pod in cluster.pods where !pod.isFinished && !pod.terminating {
            guard let id = pod.workload else { continue }
            present[id, default: 0] += 1
            if pod.isHealthy { healthy[id, default: 0] += 1 }
        }
        return cluster.workloads.values.sorted { $0.id < $1.id }.compactMap { workload in
            let (wanted, count) = (workload.replicas ?? 0, healthy[workload.id, default: 0])
            // Of one that has all its pods, the unhealthy ones are named themselves.
            guard wanted > 0, count == 0 || present[workload.id, default: 0] < wanted else { return nil }
            return HealthProblem(
                "missing-pods",
                count == 0 ? .broken : .warning,
                "\(workload.id.namespace)/\(workload.id.name)",
                "\(count) of \(wanted) \(cluster.wording.pod)s are healthy",
                fix: "bring hosts back that are out, or find out why it does not start"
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
                "it is \(cluster.wording.cordoned) by \(node.cordonOwner ?? "somebody else")",
                fix: node.cordonOwner == nil
                    ? "ask who did, then run `\(command)`"
                    : "if no run is at work there: continue with `evenkeel resume`, undo with `evenkeel abort`, or run `\(command)`"
            )
        }
    }
}

/// Something that an orchestrator finds wrong with its cluster.
package struct HealthProblem: Hashable, Sendable {
    package enum Severity: String, Encodable, Comparable, CaseIterable, Sendable {
        case broken, warning, note

        package static func < (left: Severity, right: Severity) -> Bool {
            (allCases.firstIndex(of: left) ?? 0) < (allCases.firstIndex(of: right) ?? 0)
        }
    }

    /// What was looked at, for example `managers`.
    package var check: String
    package var severity: Severity
    /// A node, a workload, or nothing.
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

package struct HealthCheck: Hashable, Sendable {
    package var name: String
    package var isPassed: Bool

    package init(name: String, isPassed: Bool) {
        self.name = name
        self.isPassed = isPassed
    }
}

/// A condition of a node that is not as it should be.
package struct NodeCondition: Hashable, Sendable {
    package var node: String
    /// For example `MemoryPressure`.
    package var type: String
    /// `True`, `False` or `Unknown`.
    package var status: String
    package var message: String

    package init(node: String, type: String, status: String, message: String) {
        self.node = node
        self.type = type
        self.status = status
        self.message = message
    }
}

/// A pod that does not run as it should.
package struct PodProblem: Hashable, Sendable {
    package enum Kind: Hashable, Sendable {
        /// Has no node, or its containers have not begun.
        case pending
        case crashLooping(container: String, restarts: Int)
        /// For example `ImagePullBackOff`.
        case waiting(container: String, reason: String)
        /// Runs, and is not healthy.
        case unready
    }

    package var pod: PodID
    package var kind: Kind
    /// What the scheduler or the node's agent says.
    package var message: String

    package init(pod: PodID, kind: Kind, message: String) {
        self.pod = pod
        self.kind = kind
        self.message = message
    }
}
