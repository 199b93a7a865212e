import BackendAPI
import ClusterModel
import Synchronization

/// Keeps what the watch has delivered about nodes and probe pods, so that the client need not read them again.
///
/// A node in here can be outdated. Use it only for a write that names its `resourceVersion`.
final class WatchedNodesAndProbePods: Sendable {
    struct WatchedNode {
        var node: Node
        var steering: NodeTaintState
        var pauseImage: String?
        var allowsScaleDown: Bool

        init(json cursor: inout JSONCursor) throws {
            var (forNode, forTaint, forScaleDown, images) = (cursor, cursor, cursor, [String]())
            allowsScaleDown = try KubernetesClient.scaleDownMetadata(ofNode: &forScaleDown).annotations.isEmpty
            node = try Node(json: &forNode)
            steering = try NodeTaintState(json: &forTaint, KubernetesClient.steeringTaint)
            try cursor.object(at: "status") { cursor in
                try cursor.object(at: "images") { cursor in
                    try cursor.array { try $0.object(at: "names") { images += try $0.strings() } }
                }
            }
            pauseImage = ProbePodManifest.pauseImage(among: images)
        }
    }

    struct ProbePod {
        var state: ParsedProbePod
        var address: PodAddress

        init(json cursor: inout JSONCursor) throws {
            var forState = cursor
            (state, address) = (try ParsedProbePod(json: &forState), try PodAddress(json: &cursor))
        }
    }

    private struct Objects {
        var watches = 0
        var nodes: [String: WatchedNode] = [:]
        var probePods: [PodID: ProbePod] = [:]
        /// A node's probe pods all have the same name, so only the UID tells which one this client has created last.
        var createdUIDs: [PodID: String] = [:]
    }

    private let objects = Mutex(Objects())

    /// Nothing is kept while no watch runs.
    func duringWatch<Value>(_ body: () async throws -> Value) async rethrows -> Value {
        objects.withLock { $0.watches += 1 }
        defer { objects.withLock { $0 = Objects(watches: $0.watches - 1) } }
        return try await body()
    }

    func node(_ name: String) -> WatchedNode? { objects.withLock { $0.nodes[name] } }

    /// The pause image that some node lists. The nodes of a cluster usually have the same one.
    var pauseImage: String? { objects.withLock { $0.nodes.values.compactMap(\.pauseImage).max() } }

    /// Removes the node, because a write is about to make it outdated.
    func takeNode(_ name: String) -> WatchedNode? { objects.withLock { $0.nodes.removeValue(forKey: name) } }

    func record(_ node: WatchedNode, gone: Bool = false) {
        objects.withLock { if $0.watches > 0 { $0.nodes[node.node.name] = gone ? nil : node } }
    }

    func probePod(_ id: PodID) -> ProbePod? {
        objects.withLock { $0.probePods[id]?.state.uid == $0.createdUIDs[id] ? $0.probePods[id] : nil }
    }

    func record(_ pod: ProbePod, gone: Bool) { objects.withLock { $0.probePods[pod.address.id] = gone ? nil : pod } }

    func recordCreation(of id: PodID, _ pod: ProbePod?) {
        objects.withLock { objects in
            guard objects.watches > 0 else { return }
            objects.createdUIDs[id] = pod?.state.uid
            if objects.probePods[id]?.state.uid != pod?.state.uid { objects.probePods[id] = pod }
        }
    }
}
