package import BackendAPI
import ClusterModel
import HTTP
import Support

/// Sets the node conditions for maintenance that Kubernetes 1.37 defines (KEP-5683).
///
/// A condition does not record who has written it. Evenkeel recognizes its own conditions by their `reason`, and does
/// not change the others.
extension KubernetesClient {
    private static let firstRelease = Version(major: 1, minor: 37)

    /// True if the API server's version supports the node conditions for maintenance. Asks for the version each time,
    /// because the API server might be upgraded during a run.
    package func supportsConditions() async throws -> Bool {
        let version = try await Self.serverVersion(requester)
        return (version.emulated ?? version.release).map { $0 >= Self.firstRelease } ?? false
    }

    package func setConditions(_ signs: [MaintenanceNodeCondition], on node: String) async throws {
        try await retryPolicy.run {
            guard let seen = try await self.conditions(of: node) else { return }
            let changes = MaintenanceNodeCondition.Kind.allCases.compactMap { kind in
                seen.change(of: kind, to: signs.first { $0.kind == kind }?.message, at: self.time.now)
            }
            if changes.isEmpty { return }
            try await self.requireLease()
            try await self.write(
                APITransport.Request(
                    method: .PATCH,
                    path: "/api/v1/nodes/\(node)/status",
                    purpose: "patch nodes/status",
                    json: """
                        {"metadata":{"resourceVersion":\(quoted(seen.version))},\
                        "status":{"conditions":[\(changes.joined(separator: ","))]}}
                        """,
                    // Use a strategic merge patch: only this patch type can change single conditions without replacing
                    // the whole list.
                    contentType: "application/strategic-merge-patch+json"
                ),
                ignoringNotFound: true
            )
        }
    }

    private func conditions(of node: String) async throws -> ParsedNodeConditions? {
        let request = APITransport.Request(path: "/api/v1/nodes/\(node)", purpose: "get nodes")
        return try await getIfExists(request) { try ParsedNodeConditions(json: &$0) }
    }
}

/// The maintenance conditions of a node.
struct ParsedNodeConditions {
    private struct Condition {
        var isTrue: Bool
        var reason: String
        var text: String
    }

    private(set) var version = ""
    private var entries: [String: Condition] = [:]

    /// The prefix of `reason` in the conditions that Evenkeel writes.
    static let reasonPrefix = "Evenkeel"

    init(json cursor: inout JSONCursor) throws {
        try cursor.object { cursor, key in
            switch key {
            case "metadata":
                var head = ObjectMetadata()
                try head.read(&cursor, annotations: .none)
                version = head.resourceVersion
            case "status":
                try cursor.object(at: "conditions") { cursor in
                    for fields in try cursor.list({ try $0.map() }) {
                        entries[fields["type"] ?? ""] = Condition(
                            isTrue: fields["status"] == "True",
                            reason: fields["reason"] ?? "",
                            text: fields["message"] ?? ""
                        )
                    }
                }
            default: try cursor.skip()
            }
        }
    }

    /// Builds the patch entry for one node condition. A nil `text` removes the condition.
    ///
    /// - Returns: nil if nothing changes, or if another tool has set the condition.
    func change(of kind: MaintenanceNodeCondition.Kind, to text: String?, at now: Instant) -> String? {
        let present = entries[kind.type]
        let isOurs = present?.reason.hasPrefix(Self.reasonPrefix) == true
        guard let text else { return isOurs ? "{\"type\":\"\(kind.type)\",\"$patch\":\"delete\"}" : nil }
        if let present, present.isTrue, !isOurs || present.text == text { return nil }
        let time = quoted("\(now)")
        // If the condition is already true, omit `lastTransitionTime` from the patch, so that the field keeps its
        // value.
        let transition = present?.isTrue == true ? "" : ",\"lastTransitionTime\":\(time)"
        return """
            {"type":"\(kind.type)","status":"True","reason":"\(Self.reasonPrefix)\(kind.cause)","message":\(quoted(text)),\
            "lastHeartbeatTime":\(time)\(transition)}
            """
    }
}

extension MaintenanceNodeCondition.Kind {
    fileprivate var type: String {
        switch self {
        case .planned: "MaintenancePlanned"
        case .inMaintenance: "MaintenanceInProgress"
        case .draining: "DrainInProgress"
        case .drained: "Drained"
        }
    }

    fileprivate var cause: String {
        switch self {
        case .planned, .inMaintenance: "Maintenance"
        case .draining: "DrainStarted"
        case .drained: "DrainCompleted"
        }
    }
}
