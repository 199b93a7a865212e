package import BackendAPI
import ClusterModel
import HTTP
import Support

/// The conditions by which a node says that it is in maintenance, which Kubernetes 1.37 has names for (KEP-5683).
///
/// Nobody owns them: so ours are known by their reasons, and what somebody else has written is left alone.
extension KubernetesClient {
    private static let firstRelease = Version(major: 1, minor: 37)

    /// The server behind the address may be upgraded while a run is at work.
    package func supportsConditions() async throws -> Bool {
        let version = try await Self.serverVersion(requester)
        return (version.emulated ?? version.release).map { $0 >= Self.firstRelease } ?? false
    }

    package func setConditions(_ signs: [MaintenanceCondition], on node: String) async throws {
        try await retryPolicy.run {
            guard let seen = try await self.conditions(of: node) else { return }
            let changes = MaintenanceCondition.Kind.allCases.compactMap { kind in
                seen.change(of: kind, to: signs.first { $0.kind == kind }?.text, at: self.time.now)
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
                    // The only kind of patch that touches single conditions.
                    contentType: "application/strategic-merge-patch+json"
                ),
                ignoringNotFound: true
            )
        }
    }

    private func conditions(of node: String) async throws -> NodeLifecycleConditions? {
        let request = APITransport.Request(path: "/api/v1/nodes/\(node)", purpose: "get nodes")
        return try await getIfExists(request) { try NodeLifecycleConditions(json: &$0) }
    }
}

/// A node's conditions, as far as they are about its maintenance.
struct NodeLifecycleConditions {
    private struct Condition {
        var isTrue: Bool
        var reason: String
        var text: String
    }

    private(set) var version = ""
    private var entries: [String: Condition] = [:]

    /// How the reasons of ours begin.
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

    /// An element of a strategic merge patch; nil where the node shows this already, or somebody else says so by himself.
    ///
    /// - Parameter text: nil where the condition is to go.
    func change(of kind: MaintenanceCondition.Kind, to text: String?, at now: Instant) -> String? {
        let present = entries[kind.type]
        let isOurs = present?.reason.hasPrefix(Self.reasonPrefix) == true
        guard let text else { return isOurs ? "{\"type\":\"\(kind.type)\",\"$patch\":\"delete\"}" : nil }
        if let present, present.isTrue, !isOurs || present.text == text { return nil }
        let time = quoted("\(now)")
        // What is left out of the patch stays as it is.
        let transition = present?.isTrue == true ? "" : ",\"lastTransitionTime\":\(time)"
        return """
            {"type":"\(kind.type)","status":"True","reason":"\(Self.reasonPrefix)\(kind.cause)","message":\(quoted(text)),\
            "lastHeartbeatTime":\(time)\(transition)}
            """
    }
}

extension MaintenanceCondition.Kind {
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
