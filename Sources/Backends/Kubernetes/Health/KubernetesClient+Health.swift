package import BackendAPI
package import ClusterModel
import Foundation
import Support

/// Looking at a cluster's health. What may not be read is left out and named.
extension KubernetesClient: HealthSource {
    package func healthReport() async throws -> HealthReport {
        var report = HealthReport()
        try await readSection("the health checks", &report) { try await self.readChecks(&$0) }
        try await readSection("the deprecated APIs in use, and etcd's size", &report) { report in
            (report.deprecated, report.databaseBytes) = try await self.metrics()
        }
        try await readSection("the nodes' conditions", &report) { $0.conditions = try await self.nodeConditions() }
        try await readSection("the pods' states", &report) { $0.pods = try await self.podProblems() }
        let link = try await transport.currentClient()
        report.serverCertificateExpiry = await link.certificateExpiry()
        report.clientCertificateExpiry = try await clientCertificateExpiry()
        return report
    }

    /// Nil where this client has no certificate of its own.
    package func clientCertificateExpiry() async throws -> Instant? {
        try await transport.currentClient().config.certificate.flatMap { try KubeconfigTLS.expiry(of: $0) }
    }

    /// The deprecated APIs that somebody has used since the server started.
    ///
    /// - Throws: `ControlError`; `refused` where the server's metrics may not be read.
    package func deprecatedAPIs() async throws -> [DeprecatedAPI] { try await metrics().0 }

    /// kubeadm keeps its own configuration in ConfigMaps, and that of the kubelets and of kube-proxy. A cluster without kubeadm has
    /// none of them.
    ///
    /// If one of them cannot be read, the evidence says so, and has what the others show.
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
            evidence.unreadParts[.configuration] = "\(error)"
        }
        return evidence
    }

    /// Asks the API once whether it is ready. Whoever may not ask is answered, too.
    ///
    /// - Throws: `ControlError` where it does not answer.
    package func isReady() async throws -> Bool {
        let request = APITransport.Request(path: "/readyz", purpose: "get /readyz", isUrgent: true)
        do {
            return try await transport.exchange(request).status < 500
        } catch let failure as RequestFailure {
            throw failure.error
        }
    }

    /// An API server whose etcd is away keeps its watches open and silent, and answers `/readyz` with 500. Other checks can
    /// fail while watches work, so a read decides: a list without a `resourceVersion` needs etcd (kubernetes.io, API concepts).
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
            if answer.status >= 500 { throw APIStatus(answer).failure(read, at: transport.server) }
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
            // A server that has not even told its health is not worth further requests.
            throw ClusterAPIError.unreachable(text)
        } catch let error as ClusterAPIError {
            report.skippedChecks.append("\(section): \(error)")
        }
    }

    /// A failed check makes the whole answer a 500, which says which.
    private func readChecks(_ report: inout HealthReport) async throws {
        for path in ["/readyz", "/livez"] {
            let request = APITransport.Request(path: "\(path)?verbose", purpose: "get \(path)")
            let (answer, receivedAt) = try await retryPolicy.run {
                (try await self.transport.exchange(request), self.time.now)
            }
            if let date = answer.headers["date"].flatMap({ Self.instant(httpDate: $0) }) {
                report.clockSkew = date.since(receivedAt)
            }
            guard answer.isSuccess || answer.status == 500 else {
                throw APIStatus(answer).failure(request, at: transport.server).error
            }
            let lines = String(decoding: answer.bytes, as: UTF8.self).split(separator: "\n")
            for check in lines.compactMap({ HealthCheck(line: $0) }) {
                if let index = report.checks.firstIndex(where: { $0.name == check.name }) {
                    report.checks[index].isPassed = report.checks[index].isPassed && check.isPassed
                } else {
                    report.checks.append(check)
                }
            }
        }
    }

    /// Reads an HTTP date, as `Wed, 25 Nov 2026 10:00:00 GMT`.
    static func instant(httpDate text: String) -> Instant? {
        let months = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"]
        let fields = text.split(separator: " ")
        guard fields.count == 6, let month = months.firstIndex(of: String(fields[2])) else { return nil }
        let number = month < 9 ? "0\(month + 1)" : "\(month + 1)"
        return Instant(text: "\(fields[3])-\(number)-\(fields[1])T\(fields[4])Z")
    }

    private func metrics() async throws -> ([DeprecatedAPI], Int64?) {
        let request = APITransport.Request(path: "/metrics", purpose: "get /metrics")
        return try await retryPolicy.run {
            var found: Set<DeprecatedAPI> = []
            var bytes: Int64?
            let errorResponse = try await self.transport.stream(request, opened: {}) { line in
                let text = String(decoding: line, as: UTF8.self)
                if let api = DeprecatedAPI(metric: text) { found.insert(api) }
                // One for each of etcd's endpoints.
                if let size = EtcdSizeMetric.bytes(metric: text) { bytes = max(bytes ?? 0, size) }
                return true
            }
            // A server that has no metrics at all is not reported, like any other API that it does not have.
            if let errorResponse, errorResponse.status != 404 {
                throw APIStatus(errorResponse).failure(request, at: self.transport.server)
            }
            return (found.sorted { ($0.name, $0.removedIn) < ($1.name, $1.removedIn) }, bytes)
        }
    }

    private func nodeConditions() async throws -> [NodeCondition] {
        try await pages(of: "/api/v1/nodes", "list nodes") { cursor in
            let object = try ObjectHealthStatus(json: &cursor)
            return object.conditions.filter { condition in
                condition.type == "Ready" ? condition.status != "True" : condition.status == "True"
            }
            .map { NodeCondition(node: object.head.name, type: $0.type, status: $0.status, message: $0.message) }
        }
    }

    private func podProblems() async throws -> [PodProblem] {
        try await pages(of: "/api/v1/pods", "list pods") {
            try ObjectHealthStatus(json: &$0).problem.map { [$0] } ?? []
        }
    }

    /// What `read` finds in each object of a list, which may change between its pages.
    private func pages<Found>(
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
