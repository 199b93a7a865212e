import Foundation
import Support
import Yams

/// Reads each cluster's configuration for credential plugins: the kubeconfig extension
/// `client.authentication.k8s.io/exec`.
enum PerClusterExecPluginConfigs {
    private static let name = "client.authentication.k8s.io/exec"

    /// Reads the extension `client.authentication.k8s.io/exec` of each cluster in a kubeconfig.
    ///
    /// - Returns: the extension as JSON, by cluster name.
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

    /// Converts a YAML value for use in JSON. A value that JSON cannot represent becomes a string.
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
