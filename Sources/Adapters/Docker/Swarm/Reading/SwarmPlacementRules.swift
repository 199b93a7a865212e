import ClusterModel
import Foundation
import Support

/// Translates a service's placement constraints into node affinity.
///
/// The rules are those of SwarmKit's scheduler (`manager/constraint`, `manager/scheduler/filter.go`).
struct SwarmPlacementRules {
    private let nodes: [Node]
    private let hosts: [SwarmNode]
    /// The network plugins that each service needs, by service ID.
    private let networkPlugins: [String: Set<DockerPlugin>]

    /// - Parameter nodes: the hosts. Their labels must include attributes such as `node.role`.
    init(_ nodes: [Node], _ state: SwarmState) {
        (self.nodes, hosts) = (nodes, state.nodes)
        networkPlugins = Dictionary(state.tasks.map { ($0.service, $0.plugins) }, uniquingKeysWith: { $0.union($1) })
    }

    /// True if the service may run on more than one host.
    func allowsSeveralHosts(_ service: SwarmService) -> Bool {
        let affinity = affinity(of: service)
        return nodes.count { node in affinity.isEmpty || affinity.contains { $0.matches(node) } } > 1
    }

    /// The service's constraints as node affinity. Empty if every host is allowed.
    func affinity(of service: SwarmService) -> [NodeSelectorTerm] {
        let placement = service.template["Placement"]
        var term = NodeSelectorTerm()
        for constraint in placement["Constraints"].strings { add(constraint, to: &term) }
        addPlugins(of: service, to: &term)
        let platforms = placement["Platforms"].elements.map { requirements(of: $0) }
        if platforms.isEmpty || platforms.contains(where: \.isEmpty) {
            return term == NodeSelectorTerm() ? [] : [term]
        }
        return platforms.map { platform in
            var term = term
            term.matchExpressions += platform
            return term
        }
    }

    private func add(_ constraint: String, to term: inout NodeSelectorTerm) {
        guard let sign = constraint.firstRange(of: "==") ?? constraint.firstRange(of: "!=") else { return }
        let key = Self.normalizedKey(constraint[..<sign.lowerBound].trimmingCharacters(in: .whitespaces))
        let value = constraint[sign.upperBound...].trimmingCharacters(in: .whitespaces)
        let isEqual = constraint[sign] == "=="
        if key == "node.ip" {
            let inside = nodes.filter { $0.address.map { IPAddressRange(value)?.contains($0) ?? false } ?? false }
            let names = inside.map(\.name)
            term.matchFields.append(
                LabelSelector.Requirement(key: "metadata.name", operator: isEqual ? .in : .notIn, values: names)
            )
            return
        }
        // Swarm compares label values case-insensitively. A key that Swarm does not know matches no host.
        let present = Set(nodes.compactMap { $0.labels[key] }.filter { $0.lowercased() == value.lowercased() })
        let isKnown = PlacementConstraintKeys.isKnown(key)
        term.matchExpressions.append(
            LabelSelector.Requirement(
                key: key,
                operator: isEqual || !isKnown ? .in : .notIn,
                values: isKnown ? present.union([value]).sorted() : []
            )
        )
    }

    private func addPlugins(of service: SwarmService, to term: inout NodeSelectorTerm) {
        let plugins = service.plugins.union(networkPlugins[service.id, default: []])
        let lacking = Set(hosts.filter { host in !plugins.allSatisfy { $0.isInstalled(on: host) } }.map(\.id))
        if lacking.isEmpty { return }
        let names = nodes.filter { !lacking.contains($0.uid) }.map(\.name).sorted()
        term.matchFields.append(LabelSelector.Requirement(key: "metadata.name", operator: .in, values: names))
    }

    /// In a constraint's key, only label names are case-sensitive.
    private static func normalizedKey(_ text: String) -> String {
        for prefix in PlacementConstraintKeys.prefixes where text.lowercased().hasPrefix(prefix) {
            return prefix + text.dropFirst(prefix.count)
        }
        return text.lowercased()
    }

    private func requirements(of platform: JSONValue) -> [LabelSelector.Requirement] {
        let system = platform["OS"].text
        let architecture = platform["Architecture"].text
        var requirements: [LabelSelector.Requirement] = []
        if !system.isEmpty {
            requirements.append(
                LabelSelector.Requirement(key: PlacementConstraintKeys.operatingSystem, operator: .in, values: [system])
            )
        }
        if !architecture.isEmpty {
            let names = Self.architectureAliases.first { $0.contains(architecture) } ?? [architecture]
            requirements.append(
                LabelSelector.Requirement(key: PlacementConstraintKeys.architecture, operator: .in, values: names)
            )
        }
        return requirements
    }

    /// Images and hosts use different names for the same architecture.
    private static let architectureAliases = [["amd64", "x86_64"], ["arm64", "aarch64"]]
}

/// The host attributes that Swarm placement constraints can use, such as `node.role`. Users can also select hosts in
/// Evenkeel by these names.
enum PlacementConstraintKeys {
    static let operatingSystem = "node.platform.os"
    static let architecture = "node.platform.arch"
    static let prefixes = ["node.labels.", "engine.labels."]
    private static let names: Set<String> = ["node.id", "node.hostname", "node.role", operatingSystem, architecture]

    static func isKnown(_ key: String) -> Bool { names.contains(key) || prefixes.contains { key.hasPrefix($0) } }

    static func labels(of node: SwarmNode) -> Labels {
        let platform = node.json["Description"]["Platform"]
        var labels = [
            "node.id": node.id, "node.hostname": node.hostName, "node.role": node.isManager ? "manager" : "worker",
            operatingSystem: platform["OS"].text, architecture: platform["Architecture"].text,
        ]
        for (key, value) in node.labels where !key.hasPrefix("evenkeel.") { labels["node.labels.\(key)"] = value }
        for (key, value) in node.json["Description"]["Engine"]["Labels"].labels {
            labels["engine.labels.\(key)"] = value
        }
        return labels
    }
}
