/// An argument of one of the programs that make up the cluster, or a value of their configuration.
package struct ComponentArgument: Hashable, Sendable {
    /// As `kube-apiserver`.
    package var component: String
    /// As `--feature-gates`, or the path of a value in a configuration file, as `memorySwap.swapBehavior`.
    package var name: String
    package var value: String
    /// The node whose program has it; nil where it is the same for all.
    package var node: String?
    /// The object or file in which it stands; nil for a command line.
    package var source: String?

    package init(component: String, name: String, value: String = "", node: String? = nil, source: String? = nil) {
        (self.component, self.name, self.value, self.node, self.source) = (component, name, value, node, source)
    }

    /// Feature gates have this name wherever they are set.
    package static let featureGates = "--feature-gates"
    /// The version of a machine's control groups, of the component `kubelet`.
    package static let cgroupVersion = "cgroups"
    /// Whether the kubelet refuses version 1 of them.
    package static let failCgroupV1 = "failCgroupV1"

    /// Reads the words of a command line: `--name=value`, `--name value` and `--name`.
    package static func parse(
        _ words: [String],
        of component: String,
        on node: String? = nil,
        source: String? = nil
    ) -> [ComponentArgument] {
        var found: [ComponentArgument] = []
        for word in words {
            if word.hasPrefix("--") {
                let parts = word.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
                let value = parts.count > 1 ? parts[1] : ""
                found.append(
                    ComponentArgument(component: component, name: parts[0], value: value, node: node, source: source)
                )
            } else if let last = found.indices.last, found[last].value.isEmpty, !word.hasPrefix("-") {
                found[last].value = word
            }
        }
        return found
    }

    /// Of `A=true,B=false` the names with their values.
    package var settings: [(name: String, value: String)] {
        value.split(separator: ",").compactMap { pair in
            let parts = pair.split(separator: "=", maxSplits: 1).map { String($0.drop { $0 == " " }) }
            return parts.count == 2 ? (parts[0], parts[1]) : nil
        }
    }
}
