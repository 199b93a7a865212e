import BackendAPI
import ClusterModel
import HTTP

/// A taint of ours on nodes, whose owner stands in an annotation.
///
/// `spec.taints` is one list for everybody, and other taints carry times of their own: so it is changed by JSON Patch, which
/// touches our entry only, and by a write that fails if anything else has changed.
struct OwnedTaint: Sendable {
    var key: String
    var value: String?
    var effect: Taint.Effect
    var annotation: String

    fileprivate var json: String { Taint(key: key, value: value ?? "", effect: effect).json }
}

extension Taint {
    var json: String {
        let value = value.isEmpty ? "" : "\"value\":\(quoted(value)),"
        return "{\"key\":\(quoted(key)),\(value)\"effect\":\(quoted(effect.rawValue))}"
    }
}

extension KubernetesClient {
    /// Nil for a node that is gone.
    func node(_ name: String, as taint: OwnedTaint) async throws -> NodeTaintState? {
        try await getIfExists(APITransport.Request(path: "/api/v1/nodes/\(name)", purpose: "get nodes")) {
            try NodeTaintState(json: &$0, taint)
        }
    }

    /// Writes the owner down, and adds the taint where it is not there yet.
    func taint(_ node: NodeTaintState, owner: String) async throws {
        let addition = node.taintIndex == nil ? [node.addition] : []
        try await applyJSONPatch(node.name, at: node.resourceVersion, [node.annotationChange(owner)] + addition)
    }

    func untaint(_ node: NodeTaintState) async throws {
        let removal = node.removal.map { [$0] } ?? []
        try await applyJSONPatch(node.name, at: node.resourceVersion, [node.annotationRemoval] + removal)
    }

    /// Writes only if the node is as it was seen.
    ///
    /// - Parameter changes: operations of a JSON Patch.
    func applyJSONPatch(_ node: String, at resourceVersion: String, _ changes: [String]) async throws {
        let version =
            "{\"op\":\"replace\",\"path\":\"/metadata/resourceVersion\",\"value\":\(quoted(resourceVersion))}"
        try await requireLease()
        try await write(
            APITransport.Request(
                method: .PATCH,
                path: "/api/v1/nodes/\(node)",
                purpose: "patch nodes",
                json: "[\(([version] + changes).joined(separator: ","))]",
                contentType: "application/json-patch+json"
            )
        )
    }
}

/// A node as far as one taint of ours goes.
struct NodeTaintState {
    private let taint: OwnedTaint
    private(set) var name = ""
    private(set) var resourceVersion = ""
    /// Whom our annotation names.
    private(set) var owner: String?
    /// Where the taint stands in the list.
    private(set) var taintIndex: Int?
    private var hasAnnotations = false
    private var taintCount = 0

    init(json cursor: inout JSONCursor, _ taint: OwnedTaint) throws {
        self.taint = taint
        try cursor.object { cursor, key in
            switch key {
            case "metadata": try readMetadata(&cursor)
            case "spec":
                try cursor.object(at: "taints") { try $0.array { cursor in recordTaint(try cursor.map()) } }
            default: try cursor.skip()
            }
        }
    }

    private mutating func readMetadata(_ cursor: inout JSONCursor) throws {
        try cursor.object { cursor, key in
            switch key {
            case "name": name = try cursor.text()
            case "resourceVersion": resourceVersion = try cursor.text()
            case "annotations":
                let annotations = try cursor.map()
                owner = annotations[taint.annotation]
                hasAnnotations = !annotations.isEmpty
            default: try cursor.skip()
            }
        }
    }

    private mutating func recordTaint(_ other: [String: String]) {
        if other["key"] == taint.key, other["effect"] == taint.effect.rawValue { taintIndex = taintCount }
        taintCount += 1
    }

    fileprivate func annotationChange(_ owner: String) -> String {
        hasAnnotations
            ? "{\"op\":\"add\",\"path\":\"/metadata/annotations/\(jsonPointerEscaped(taint.annotation))\",\"value\":\(quoted(owner))}"
            : "{\"op\":\"add\",\"path\":\"/metadata/annotations\","
                + "\"value\":{\(quoted(taint.annotation)):\(quoted(owner))}}"
    }

    fileprivate var annotationRemoval: String {
        "{\"op\":\"remove\",\"path\":\"/metadata/annotations/\(jsonPointerEscaped(taint.annotation))\"}"
    }

    fileprivate var addition: String {
        taintCount > 0
            ? "{\"op\":\"add\",\"path\":\"/spec/taints/-\",\"value\":\(taint.json)}"
            : "{\"op\":\"add\",\"path\":\"/spec/taints\",\"value\":[\(taint.json)]}"
    }

    fileprivate var removal: String? { taintIndex.map { "{\"op\":\"remove\",\"path\":\"/spec/taints/\($0)\"}" } }
}
