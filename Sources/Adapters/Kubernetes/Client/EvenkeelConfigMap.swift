import ClusterModel
import Foundation
import HTTP

/// A ConfigMap in `kube-system` in which Evenkeel stores data.
struct EvenkeelConfigMap {
    private static let collection = "/api/v1/namespaces/kube-system/configmaps"

    var name: String
    /// Nil if the ConfigMap does not exist yet.
    var resourceVersion: String?
    var data: Labels
    var binaryData: [String: Data]

    init(name: String, resourceVersion: String? = nil, data: Labels = [:], binaryData: [String: Data] = [:]) {
        self.name = name
        self.resourceVersion = resourceVersion
        self.data = data
        self.binaryData = binaryData
    }

    init(json cursor: inout JSONCursor) throws {
        self.init(name: "")
        try cursor.object { cursor, key in
            switch key {
            case "metadata":
                var head = ObjectMetadata()
                try head.read(&cursor, annotations: .none)
                (name, resourceVersion) = (head.name, head.resourceVersion)
            case "data": data = try cursor.map()
            case "binaryData": binaryData = try cursor.map().compactMapValues { Data(base64Encoded: $0) }
            default: try cursor.skip()
            }
        }
    }

    static func readRequest(_ name: String) -> APITransport.Request {
        APITransport.Request(path: "\(collection)/\(name)", purpose: "get configmaps in namespace kube-system")
    }

    /// The request that creates the ConfigMap, or replaces it if it is unchanged since it was read.
    var writeRequest: APITransport.Request {
        let condition = resourceVersion.map { ",\"resourceVersion\":\(quoted($0))" } ?? ""
        func object(_ entries: Labels) -> String {
            let members = entries.sorted { $0.key < $1.key }.map { "\(quoted($0.key)):\(quoted($0.value))" }
            return "{\(members.joined(separator: ","))}"
        }
        return APITransport.Request(
            method: resourceVersion == nil ? .POST : .PUT,
            path: resourceVersion == nil ? Self.collection : "\(Self.collection)/\(name)",
            purpose: "\(resourceVersion == nil ? "create" : "update") configmaps in namespace kube-system",
            json: """
                {"apiVersion":"v1","kind":"ConfigMap",\
                "metadata":{"name":\(quoted(name)),"namespace":"kube-system"\(condition)},\
                "data":\(object(data)),"binaryData":\(object(binaryData.mapValues { $0.base64EncodedString() }))}
                """
        )
    }
}

extension KubernetesClient {
    func storedConfigMap(_ name: String) async throws -> EvenkeelConfigMap? {
        try await getIfExists(EvenkeelConfigMap.readRequest(name)) { try EvenkeelConfigMap(json: &$0) }
    }
}
