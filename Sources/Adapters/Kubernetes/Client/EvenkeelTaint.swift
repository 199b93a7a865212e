import BackendAPI
import ClusterModel
import HTTP

/// A node taint that Evenkeel sets. An annotation records which run or user has set it.
///
/// Evenkeel patches only its own taint, because the taints of other controllers must stay unchanged.
struct EvenkeelTaint: Sendable {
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
    /// Nil if the node is gone.
    func taintState(onNode name: String, of taint: EvenkeelTaint) async throws -> NodeTaintState? {
        try await getIfExists(APITransport.Request(path: "/api/v1/nodes/\(name)", purpose: "get nodes")) {
            try NodeTaintState(json: &$0, taint)
        }
    }

    /// Adds the taint to the node if it is missing. Records in an annotation that `owner` (a run or a user) has set the
    /// taint.
    func addTaint(_ node: NodeTaintState, owner: String) async throws {
        let addition = node.taintIndex == nil ? [node.addition] : []
        try await applyJSONPatch(node.name, at: node.resourceVersion, [node.annotationChange(owner)] + addition)
    }

    func untaint(_ node: NodeTaintState) async throws {
        let removal = node.removal.map { [$0] } ?? []
        try await applyJSONPatch(node.name, at: node.resourceVersion, [node.annotationRemoval] + removal)
    }

    /// Patches the node only if it still has this `resourceVersion`.
    ///
    /// - Parameter changes: the operations of a JSON Patch.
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

/// The state of one of Evenkeel's taints on a node: whether the node has the taint, and who has set it.
struct NodeTaintState {
    private let taint: EvenkeelTaint
    private(set) var name = ""
    private(set) var resourceVersion = ""
    /// The value of the annotation that records who has set the taint.
    private(set) var owner: String?
    /// The index of the taint in `spec.taints`. Nil if the node does not have the taint.
    private(set) var taintIndex: Int?
    private var hasAnnotations = false
    private var taintCount = 0

    init(json cursor: inout JSONCursor, _ taint: EvenkeelTaint) throws {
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
