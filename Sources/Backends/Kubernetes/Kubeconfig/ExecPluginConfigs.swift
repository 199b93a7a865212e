import Foundation
import Support
import Yams

/// What a kubeconfig says to credential plugins about each cluster: the extension `client.authentication.k8s.io/exec`.
enum ExecPluginConfigs {
    private static let name = "client.authentication.k8s.io/exec"

    /// - Returns: by cluster, as JSON.
    static func read(_ root: Node) -> [String: String] {
        var configs: [String: String] = [:]
        for entry in root["clusters"]?.array() ?? [] {
            let extensions = entry["cluster"]?["extensions"]?.array() ?? []
            guard let cluster = entry["name"]?.string, configs[cluster] == nil,
                let value = extensions.first(where: { $0["name"]?.string == name })?["extension"],
                let data = tryOrLog({
                    try JSONSerialization.data(
                        withJSONObject: jsonCompatible(value.any),
                        options: [.sortedKeys, .fragmentsAllowed]
                    )
                })
            else { continue }
            configs[cluster] = String(decoding: data, as: UTF8.self)
        }
        return configs
    }

    /// What JSON has no words for becomes text.
    private static func jsonCompatible(_ value: Any) -> Any {
        switch value {
        case let object as [AnyHashable: Any]:
            Dictionary(object.map { ("\($0.key)", jsonCompatible($0.value)) }, uniquingKeysWith: { $1 })
        case let list as [Any]: list.map(jsonCompatible)
        case is String, is Bool, is Int, is Double, is NSNull: value
        default: "\(value)"
        }
    }
}
