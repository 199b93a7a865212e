import Foundation

/// Reads the requests of a user from the audit log of the API server.
struct AuditLog: Sendable {
    struct AuditedRequest: Hashable, Sendable {
        let id: String
        let verb: String
        /// The resource and subresource, such as `pods/eviction`.
        let resource: String
        /// The object, as `NAMESPACE/NAME`.
        let object: String
        let code: Int
        let isDryRun: Bool

        var isGrantedEviction: Bool { resource == "pods/eviction" && code == 201 && !isDryRun }

        /// The API server stores no access review.
        var isWrite: Bool { !["get", "list", "watch"].contains(verb) && resource != "selfsubjectaccessreviews" }

        /// True for the probe pods and pull pods, which Evenkeel creates and deletes itself.
        var isAboutOwnPod: Bool {
            object.wholeMatch(of: /(kube-system|evenkeel-probe)\/evenkeel-(probe|pull)-.+/) != nil
        }
    }

    /// The lab user that a client authenticates as.
    enum User: String, Sendable {
        /// The user of `kubeconfig-admin-token`.
        case token = "lab-token"
        /// The user of `kubeconfig-peer`.
        case peer = "lab-peer"
    }

    private let file: URL
    private let start: UInt64

    /// Starts at the current end of the log.
    init(_ lab: LabCluster) {
        file = lab.folder.appendingPathComponent("logs/audit.log")
        let handle = try? FileHandle(forReadingFrom: file)
        start = (try? handle?.seekToEnd()) ?? 0
    }

    /// Returns each request of the user once, even if the log has several entries for it.
    func requests(of user: User) throws -> [AuditedRequest] {
        try requests { $0.contains("\"username\":\"\(user.rawValue)\"") }
    }

    /// Returns the pods that other users deleted. Ignores kubelets, which only remove terminated pods.
    private func deletions(but user: User) throws -> [String] {
        try requests { line in
            line.contains("\"verb\":\"delete\"") && !line.contains("\"username\":\"\(user.rawValue)\"")
                && !line.contains("\"userAgent\":\"simulated-kubelet")
        }
        .filter { $0.resource == "pods" && $0.code == 200 }.map(\.object)
    }

    private func requests(where isMeant: (Substring) -> Bool) throws -> [AuditedRequest] {
        let handle = try FileHandle(forReadingFrom: file)
        try handle.seek(toOffset: start)
        let text = String(decoding: try handle.readToEnd() ?? Data(), as: UTF8.self)
        var requests: [String: AuditedRequest] = [:]
        var order: [String] = []
        // Skip invalid lines: a killed API server leaves a partial line.
        for line in text.split(separator: "\n") where isMeant(line) {
            guard let entry = JSONObject(text: line), let id = entry.string("auditID") else { continue }
            let object = entry.object("objectRef")
            let resource = [
                object.string("resource") ?? entry.string("requestURI") ?? "", object.string("subresource"),
            ]
            if requests[id] == nil { order.append(id) }
            requests[id] = AuditedRequest(
                id: id,
                verb: entry.string("verb") ?? "",
                resource: resource.compactMap { $0 }.joined(separator: "/"),
                object: "\(object.string("namespace") ?? "")/\(object.string("name") ?? "")",
                code: entry.object("responseStatus").integer("code") ?? 0,
                isDryRun: entry.string("requestURI")?.contains("dryRun=") == true
            )
        }
        return order.compactMap { requests[$0] }
    }

    /// Returns the user's evictions that violated a PDB, and its deletions of pods that no replacement had started first.
    func violations(of user: User, in seen: ClusterRecording) throws -> [String] {
        let requests = try requests(of: user)
        let evicted = requests.filter(\.isGrantedEviction).map(\.object)
        let deleted = requests.filter { $0.verb.hasPrefix("delete") && $0.resource == "pods" && !$0.isAboutOwnPod }
        let auditor = EvictionAuditor(seen, evicted: evicted, deleted: try deletions(but: user))
        return auditor.violations
            + deleted.map(\.object).filter { !auditor.replacedFirst.contains($0) }
            .map { "\($0) was deleted past its budget" }
    }
}
