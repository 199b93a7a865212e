package import BackendAPI
package import ClusterModel
import PlanModel
import Planning

/// The result of `evenkeel doctor`: the problems of a cluster, the most severe first.
package struct ClusterDiagnosis: Encodable {
    package typealias Severity = HealthProblem.Severity

    package struct Problem: Encodable, Hashable {
        package var check: String
        package var severity: Severity
        package var subject: String
        package var message: String
        package var fix: String

        package var concernsOnlyUpgrade: Bool { ["next-release", "deprecated-api"].contains(check) }
    }

    var apiVersion = "evenkeel/v1"
    package var kind = "Diagnosis"
    /// The orchestrator's name.
    package var system: String
    package var version: String?
    package var nodes: Int
    package var pods: Int
    package var checksPassed: Int
    /// Summary lines about additional checks, such as those over SSH.
    package var notes: [String] = []
    /// How ready the cluster is for an upgrade to each of the next Kubernetes releases. Empty for Swarm and other
    /// orchestrators.
    var nextReleases: [UpgradeReadiness] = []
    package private(set) var findings: [Problem] = []
    /// The orchestrator's wording, such as "pod" or "task".
    package let terms: PlatformSpecificTerminology

    private enum CodingKeys: CodingKey {
        case apiVersion, kind, system, version, nodes, pods, checksPassed, notes, nextReleases, findings
    }

    /// Diagnoses a cluster for `evenkeel doctor`.
    ///
    /// - Parameters:
    ///   - system: the orchestrator's name.
    ///   - waivers: the findings that the user has accepted. They are reported only as warnings.
    init(
        of cluster: Cluster,
        in system: String = "Kubernetes",
        _ report: HealthReport,
        waivers: [Waiver] = [],
        at now: Instant
    ) {
        (self.system, terms) = (system, cluster.wording)
        version = cluster.serverVersion.map { "\($0)" }
        nodes = cluster.nodes.count
        pods = cluster.pods.count
        checksPassed = report.checks.count(where: \.isPassed)
        checkAPIServer(report)
        checkCertificates(report, isKubeadm: cluster.upgradeCheckData.isKubeadm, now)
        checkDeprecatedAPIs(report, cluster.serverVersion)
        checkVersionSkew(cluster)
        checkEmulatedVersion(cluster)
        checkNextReleases(cluster, report, waivers: waivers.filter { now < $0.expires })
        checkNodes(report)
        checkOutOfServiceTaints(cluster)
        checkCordons(cluster)
        checkPods(report)
        for problem in report.problems {
            add(problem.check, problem.severity, problem.subject, problem.message, problem.fix)
        }
        checkDisruptionBudgets(cluster, now)
        for text in report.skippedChecks {
            add(
                "not-looked-at",
                .warning,
                "",
                text,
                "make sure that you have the required permissions and the API server is responding, then retry"
            )
        }
        for missed in cluster.missedChecks() + cluster.upgradeCheckData.missedChecks { add(missed) }
        sort()
    }

    /// Sorts the findings by severity, the most severe first. Findings of equal severity keep their order.
    mutating func sort() {
        findings = findings.enumerated().sorted { ($0.element.severity, $0.offset) < ($1.element.severity, $1.offset) }
            .map(\.element)
    }

    package mutating func add(
        _ check: String,
        _ severity: Severity,
        _ subject: String,
        _ message: String,
        _ fix: String
    ) {
        findings.append(Problem(check: check, severity: severity, subject: subject, message: message, fix: fix))
    }

    package mutating func add(_ missed: UpgradeCheckSkippedWarning) {
        add("not-looked-at", .warning, "", "\(missed.message)", "\(missed.fix)")
    }

    private mutating func checkAPIServer(_ report: HealthReport) {
        if let bytes = report.databaseBytes, bytes > 3 << 29 {
            add(
                "etcd-size",
                bytes > 2_040_109_465 ? .broken : .warning,
                "etcd",
                "the database size is \(Self.sizeText(UInt64(bytes))); etcd rejects writes once it reaches the quota "
                    + "(2 GiB by default)",
                "compact etcd, then defragment one member at a time, the leader last: etcdctl defrag"
            )
        }
        for check in report.checks where !check.isPassed {
            let fix =
                check.name.hasPrefix("etcd")
                ? "check etcd's members, disk and database size first"
                : "search the API server's log for `\(check.name)`"
            add("health-check", .broken, check.name, "the API server's `\(check.name)` health check is failing", fix)
        }
        guard let skew = report.clockSkew, abs(skew.components.seconds) > 5 else { return }
        let seconds = abs(skew.components.seconds)
        let direction = skew > .zero ? "ahead of" : "behind"
        add(
            "clock",
            seconds > 30 ? .broken : .warning,
            "API server",
            """
            the server's clock is \(seconds) s \(direction) the local clock; leases and certificates depend on \
            accurate clocks
            """,
            "synchronize both clocks with NTP"
        )
    }

    private mutating func checkCertificates(_ report: HealthReport, isKubeadm: Bool, _ now: Instant) {
        let certificates = [
            (
                "the API server's certificate", report.serverCertificateExpiry,
                isKubeadm
                    ? CertificateRenewalInstructions.kubeadm
                    : "renew the certificate, for example with `kubeadm certs renew apiserver`"
            ),
            (
                "your client certificate", report.clientCertificateExpiry,
                "renew the certificate, and copy the new kubeconfig"
            ),
        ]
        for (name, end, fix) in certificates {
            guard let end else { continue }
            let days = end.since(now).components.seconds / 86_400
            if days >= 30 { continue }
            add(
                "certificate",
                days < 3 ? .broken : .warning,
                name,
                "expires at \(end), in \(Self.count(days, "day"))",
                fix
            )
        }
    }

    private mutating func checkDeprecatedAPIs(_ report: HealthReport, _ version: Version?) {
        // Skip deprecated APIs whose removal is not planned, such as v1 Endpoints. Kubernetes' own controllers use them
        // in every cluster.
        for api in report.deprecated {
            guard let removal = Version(api.removedIn) else { continue }
            let next = version.map { Version(major: $0.major, minor: $0.minor + 1) }
            let isNext = next.map { removal <= $0 } ?? false
            add(
                "deprecated-api",
                isNext ? .broken : .warning,
                api.name,
                "a client still uses \(api.name), which is removed in \(api.removedIn)",
                "find the client in the audit log (annotation k8s.io/deprecated), and migrate it to the newer version"
            )
        }
    }

    private mutating func checkVersionSkew(_ cluster: Cluster) {
        guard let server = cluster.serverVersion else { return }
        let allowed = cluster.skewPolicy.allowedLag(ofServer: server.minor)
        for node in cluster.nodes where !node.isVirtual {
            guard let kubelet = node.kubeletVersion, let behind = server.minorsAhead(of: kubelet) else { continue }
            if behind < 0 {
                let message = "kubelet \(kubelet) is newer than the API server (\(server))"
                add(
                    "version-skew",
                    .broken,
                    node.name,
                    message,
                    "upgrade the control plane first, or downgrade the kubelet"
                )
            } else if behind > allowed {
                let message =
                    "kubelet \(kubelet) is \(behind) minor versions behind the API server (\(server)), but the maximum skew is \(allowed)"
                add(
                    "version-skew",
                    .broken,
                    node.name,
                    message,
                    "upgrade the node before upgrading the control plane further"
                )
            }
        }
    }

    /// The name of the node agent in messages: "kubelet" or "engine".
    private var nodeAgentName: String { system == "Kubernetes" ? "kubelet" : "engine" }

    private mutating func checkNodes(_ report: HealthReport) {
        for condition in report.conditions {
            let isReady = condition.type == "Ready"
            let text = condition.message.isEmpty ? "" : ": \(condition.message)"
            add(
                isReady ? "node-not-ready" : "node-pressure",
                isReady ? .broken : .warning,
                condition.node,
                "\(condition.type) is \(condition.status)\(text)",
                isReady
                    ? "check the machine and its \(nodeAgentName), or replace the machine"
                    : "relieve the resource pressure before pods move to this node"
            )
        }
    }

    /// Finds Ready nodes that still have the out-of-service taint. An interrupted drain of a powered-off node can leave
    /// the taint behind.
    private mutating func checkOutOfServiceTaints(_ cluster: Cluster) {
        for node in cluster.nodes where node.ready && node.isOutOfService {
            add(
                "out-of-service-taint",
                .broken,
                node.name,
                "the node is Ready, but the \(Taint.outOfServiceKey) taint prevents ordinary pods from being scheduled",
                "if the taint is left over from an Evenkeel drain that you started, run `evenkeel uncordon "
                    + "\(node.name)`; otherwise run `kubectl taint node \(node.name) \(Taint.outOfServiceKey)-`"
            )
        }
    }

    /// Reports cordoned nodes. A forgotten cordon keeps new pods away forever.
    private mutating func checkCordons(_ cluster: Cluster) {
        for node in cluster.nodes where node.unschedulable {
            let owner = node.cordonOwner
            add(
                "cordoned-node",
                .warning,
                node.name,
                "the node was cordoned by \(owner ?? "an unknown user or tool"), so it accepts no new pods",
                "if the cordon is no longer needed, run `evenkeel uncordon \(node.name) --owner \(ShellQuoting.quoted(owner ?? "nobody"))`"
            )
        }
    }

    private mutating func checkPods(_ report: HealthReport) {
        for problem in report.pods {
            let text = problem.message.isEmpty ? "" : ": \(problem.message)"
            switch problem.kind {
            case .pending:
                let fix =
                    "add capacity or delete the pod, because Pending pods compete with evicted pods for capacity"
                add("pending-pod", .warning, "\(problem.pod)", "the pod is waiting to be scheduled\(text)", fix)
            case .crashLooping(let container, let restarts):
                let message = "container \(container) is crash-looping (restart count \(restarts))\(text)"
                add(
                    "crash-loop",
                    .warning,
                    "\(problem.pod)",
                    message,
                    "repair the pod first, because PDBs count it as unavailable"
                )
            case .waiting(let container, let reason):
                let message = "container \(container) is waiting (\(reason))\(text)"
                add(
                    "waiting-container",
                    .warning,
                    "\(problem.pod)",
                    message,
                    "make sure that the container's image, ConfigMaps and Secrets exist"
                )
            case .unready:
                let fix = "repair the pod first, because PDBs count it as unavailable"
                add("unhealthy-pod", .warning, "\(problem.pod)", "the pod is running but unhealthy\(text)", fix)
            }
        }
    }

    /// Finds PDBs that would block a drain, by planning a drain of all nodes. If no node can be drained, also reports
    /// the other causes.
    private mutating func checkDisruptionBudgets(_ cluster: Cluster, _ now: Instant) {
        let rules: [Finding.Rule] = [.impossibleBudget, .twoBudgets, .uncountedBudget, .unhealthyPods, .emptyBudget]
        let planner = Planner(
            cluster: cluster,
            policy: MaintenancePolicy(maxOut: .count(1)),
            request: PlanRequest(purpose: .maintenance),
            createdAt: now
        )
        let plan = planner.plan()
        var seen: Set<String> = []
        for finding in plan.findings
        where rules.contains(finding.rule) || plan.waves.isEmpty && finding.blocksNode {
            let subject = finding.budget.map { "\($0)" } ?? finding.pod.map { "\($0)" } ?? finding.node ?? ""
            // Report a problem only once for each workload, not once for each pod. The pods of one workload are usually
            // blocked for the same reason.
            let cause = rules.contains(finding.rule) ? subject : finding.workload.map { "\($0)" } ?? finding.fix
            guard seen.insert("\(finding.rule.rawValue) \(cause)").inserted else { continue }
            // Give the severity `broken` only to a PDB that blocks a drain. Other findings are warnings, because a
            // cluster can work well even if its nodes cannot be drained.
            let isBroken = rules.contains(finding.rule) && finding.severity == .obstacle
            add(finding.rule.rawValue, isBroken ? .broken : .warning, subject, finding.message, finding.fix)
        }
    }

    package static func count(_ number: some BinaryInteger, _ word: String) -> String {
        "\(number) \(word)\(number == 1 ? "" : "s")"
    }

    package var isBroken: Bool { findings.contains { $0.severity == .broken } }

    /// True if something is broken that concerns more than a later upgrade.
    package var blocksMaintenance: Bool {
        findings.contains { $0.severity == .broken && !$0.concernsOnlyUpgrade }
    }

}

extension Finding {
    fileprivate var blocksNode: Bool { severity == .obstacle && node != nil }
}
