/// A command-line flag or configuration value of a Kubernetes component.
package struct KubernetesComponentSetting: Hashable, Sendable {
    /// For example `kube-apiserver`.
    package var component: String
    /// A flag such as `--feature-gates`, or a path in a configuration file, such as `memorySwap.swapBehavior`.
    package var name: String
    package var value: String
    /// The node that has this flag or configuration value. Nil if the value applies to all nodes.
    package var node: String?
    /// The object or file that contains this configuration value. Nil for a command-line flag.
    package var source: String?

    package init(component: String, name: String, value: String = "", node: String? = nil, source: String? = nil) {
        (self.component, self.name, self.value, self.node, self.source) = (component, name, value, node, source)
    }

    /// The `name` of the setting for feature gates. The same name is used if the feature gates come from a
    /// configuration file.
    package static let featureGates = "--feature-gates"
    /// The name of a pseudo setting of the kubelet that holds the node's cgroup version.
    package static let cgroupVersion = "cgroups"
    /// The kubelet setting that refuses cgroup v1.
    package static let failCgroupV1 = "failCgroupV1"

    /// Parses a command line with the forms `--name=value`, `--name value` and `--name`.
    package static func parse(
        _ words: [String],
        of component: String,
        on node: String? = nil,
        source: String? = nil
    ) -> [KubernetesComponentSetting] {
        var found: [KubernetesComponentSetting] = []
        for word in words {
            if word.hasPrefix("--") {
                let parts = word.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
                let value = parts.count > 1 ? parts[1] : ""
                found.append(
                    KubernetesComponentSetting(
                        component: component,
                        name: parts[0],
                        value: value,
                        node: node,
                        source: source
                    )
                )
            } else if let last = found.indices.last, found[last].value.isEmpty, !word.hasPrefix("-") {
                found[last].value = word
            }
        }
        return found
    }

    /// Splits a value such as `A=true,B=false` into names and values.
    package var settings: [(name: String, value: String)] {
        value.split(separator: ",").compactMap { pair in
            let parts = pair.split(separator: "=", maxSplits: 1).map { String($0.drop { $0 == " " }) }
            return parts.count == 2 ? (parts[0], parts[1]) : nil
        }
    }
}
