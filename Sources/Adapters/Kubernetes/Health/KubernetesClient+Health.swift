package import BackendAPI
package import ClusterModel
import Foundation
import Support

/// Builds the cluster's health report. If RBAC forbids reading some of the data, the report names the missing parts.
extension KubernetesClient: ClusterHealthSource {
    package func healthReport() async throws -> HealthReport {
        var report = HealthReport()
        try await readSection("could not read the API server's health checks", &report) {
            try await self.readChecks(&$0)
        }
        try await readSection("could not read deprecated API usage or the etcd database size", &report) { report in
            (report.deprecated, report.databaseBytes) = try await self.metrics()
        }
        try await readSection("could not read node conditions", &report) {
            $0.conditions = try await self.nodeConditions()
        }
        try await readSection("could not read pod statuses", &report) { $0.pods = try await self.podProblems() }
        let link = try await transport.currentClient()
        report.serverCertificateExpiry = await link.certificateExpiry()
        report.clientCertificateExpiry = try await clientCertificateExpiry()
        return report
    }

    /// The expiry time of the client certificate. Nil if the kubeconfig has none.
    package func clientCertificateExpiry() async throws -> Instant? {
        try await transport.currentClient().config.certificate.flatMap { try KubeconfigTLS.expiry(of: $0) }
    }

    /// The deprecated APIs that clients have used since the API server started.
    ///
    /// - Throws: `ClusterAPIError`. The error is `.refused` if the user may not read the server's metrics.
    package func deprecatedAPIs() async throws -> [DeprecatedAPI] { try await metrics().0 }

    /// Reads the ConfigMaps in which kubeadm stores its own configuration and that of the kubelets and kube-proxy. A
    /// cluster without kubeadm has none.
    ///
    /// If one ConfigMap cannot be read, the result records the error, and still contains the other ConfigMaps.
    package func configuration() async throws -> PreUpgradeClusterFacts {
        let names = ["kubeadm-config", "kubelet-config", "kube-proxy"]
        return try await withThrowingTaskGroup(of: (String, PreUpgradeClusterFacts).self) { group in
            for name in names {
                group.addTask { (name, try await self.configuration(in: name)) }
            }
            let parts = try await group.reduce(into: [:]) { $0[$1.0] = $1.1 }
            return names.compactMap { parts[$0] }.reduce(into: PreUpgradeClusterFacts()) { $0.merge($1) }
        }
    }

    private func configuration(in name: String) async throws -> PreUpgradeClusterFacts {
        let path = "/api/v1/namespaces/kube-system/configmaps/\(name)"
        let request = APITransport.Request(path: path, purpose: "get configmaps")
        var evidence = PreUpgradeClusterFacts()
        do {
            _ = try await retryPolicy.run {
                try await self.getIfExists(request) { cursor in
                    evidence.readConfiguration(cursor)
                    try cursor.skip()
                }
            }
        } catch let error as ClusterAPIError {
            evidence.failedQueries[.configuration] = "\(error)"
        }
        return evidence
    }

    /// Checks the API server's `/readyz` once. If the user may never read this endpoint (403), the server is assumed
    /// to be ready.
    ///
    /// - Throws: `ClusterAPIError.refused` if Evenkeel cannot ask, and `.unreachable` if the server does not answer.
    package func isReady() async throws -> Bool {
        let request = APITransport.Request(
            path: "/readyz",
            purpose: "get /readyz",
            isUrgent: true,
            waitsForCredential: false
        )
        do {
            let answer = try await transport.exchange(request)
            if answer.status == 401 { throw APIStatus(answer).failure(request, at: transport.serverName) }
            return answer.status < 500
        } catch let failure as RequestFailure {
            if failure.lacksCredential || failure.isTemporaryDenial {
                throw ClusterAPIError.refused("\(failure.error)")
            }
            if failure.isServerCertificateExpired { throw ClusterAPIError.unreachable("\(failure.error)") }
            throw failure.error
        }
    }

    /// Checks that the API server can reach etcd. Without etcd, watches stay open but send nothing.
    ///
    /// A failed `/readyz` can have other causes, so Evenkeel then tries to list nodes. A list without a
    /// `resourceVersion` needs etcd (kubernetes.io, API concepts).
    package func confirmLiveState() async throws {
        let readiness = APITransport.Request(path: "/readyz", purpose: "get /readyz", isUrgent: true)
        let read = APITransport.Request(
            path: "/api/v1/nodes?limit=1",
            purpose: "list nodes",
            timeout: .seconds(10),
            isUrgent: true
        )
        do {
            if try await transport.exchange(readiness).isSuccess { return }
            let answer = try await transport.exchange(read)
            if answer.status >= 500 { throw APIStatus(answer).failure(read, at: transport.serverName) }
        } catch let failure as RequestFailure {
            throw failure.error
        }
    }

    private func readSection(
        _ section: String,
        _ report: inout HealthReport,
        _ body: (inout HealthReport) async throws -> Void
    ) async throws {
        do {
            try await body(&report)
        } catch ClusterAPIError.unreachable(let text) where report.checks.isEmpty {
            // If the API server does not even answer its health endpoints, give up the health report, and send no
            // further requests.
            throw ClusterAPIError.unreachable(text)
        } catch let error as ClusterAPIError {
            report.skippedChecks.append("\(section): \(error)")
        }
    }

    /// Reads `/readyz` and `/livez`. If a check fails, the status is 500 and the body names the check.
    private func readChecks(_ report: inout HealthReport) async throws {
        for path in ["/readyz", "/livez"] {
            let request = APITransport.Request(path: "\(path)?verbose", purpose: "get \(path)")
            let (answer, receivedAt) = try await retryPolicy.run {
                (try await self.transport.exchange(request), self.time.now)
            }
            if let date = answer.headers["date"].flatMap(Instant.init(httpDate:)) {
                report.clockSkew = date.since(receivedAt)
            }
            guard answer.isSuccess || answer.status == 500 else {
                throw APIStatus(answer).failure(request, at: transport.serverName).error
            }
            let lines = String(decoding: answer.bytes, as: UTF8.self).split(separator: "\n")
            for check in lines.compactMap({ HealthCheckOutcome(line: $0) }) {
                if let index = report.checks.firstIndex(where: { $0.name == check.name }) {
                    report.checks[index].isPassed = report.checks[index].isPassed && check.isPassed
                } else {
                    report.checks.append(check)
                }
            }
        }
    }

    private func metrics() async throws -> ([DeprecatedAPI], Int64?) {
        let request = APITransport.Request(path: "/metrics", purpose: "get /metrics")
        return try await retryPolicy.run {
            var found: Set<DeprecatedAPI> = []
            var bytes: Int64?
            let errorResponse = try await self.transport.stream(request, opened: {}) { line in
                let text = String(decoding: line, as: UTF8.self)
                if let api = DeprecatedAPI(metric: text) { found.insert(api) }
                // The metric has one value for each etcd endpoint. Take the largest.
                if let size = EtcdSizeMetric.bytes(metric: text) { bytes = max(bytes ?? 0, size) }
                return true
            }
            // Ignore a 404 from the metrics endpoint. It means that the server does not offer metrics, and the health
            // report does not list that as a problem.
            if let errorResponse, errorResponse.status != 404 {
                throw APIStatus(errorResponse).failure(request, at: self.transport.serverName)
            }
            return (found.sorted { ($0.name, $0.removedIn) < ($1.name, $1.removedIn) }, bytes)
        }
    }

    private func nodeConditions() async throws -> [NodeCondition] {
        try await readAllPages(of: "/api/v1/nodes", "list nodes") { cursor in
            let object = try NodeOrPodStatus(json: &cursor)
            return object.conditions.filter { condition in
                condition.type == "Ready" ? condition.status != "True" : condition.status == "True"
            }
            .map { NodeCondition(node: object.head.name, type: $0.type, status: $0.status, message: $0.message) }
        }
    }

    private func podProblems() async throws -> [PodProblem] {
        try await readAllPages(of: "/api/v1/pods", "list pods") {
            try NodeOrPodStatus(json: &$0).problem.map { [$0] } ?? []
        }
    }

    /// Applies `read` to each object of a paged list, and joins the results. The list might change between pages.
    private func readAllPages<Found>(
        of path: String,
        _ purpose: String,
        _ read: (inout JSONCursor) throws -> [Found]
    ) async throws -> [Found] {
        var found: [Found] = []
        var token: String?
        repeat {
            let more = token.map {
                "&continue=\($0.addingPercentEncoding(withAllowedCharacters: .alphanumerics) ?? "")"
            }
            let page = try await requester.get("\(path)?limit=500\(more ?? "")", to: purpose) { cursor in
                var items: [Found] = []
                var next: String?
                try cursor.object { cursor, key in
                    switch key {
                    case "metadata": next = try cursor.map()["continue"]
                    case "items": try cursor.array { items += try read(&$0) }
                    default: try cursor.skip()
                    }
                }
                return (items, next)
            }
            found += page.0
            token = page.1.flatMap { $0.isEmpty ? nil : $0 }
        } while token != nil
        return found
    }
}
