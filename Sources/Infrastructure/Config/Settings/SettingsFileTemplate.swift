package import ClusterModel

/// The first settings file for a cluster, which `evenkeel init` writes.
package struct SettingsFileTemplate: Sendable {
    /// The name of the JSON Schema beside the file. A URL would not work at an air-gapped site.
    package static let schemaFile = "evenkeel.schema.json"

    private let name: String
    private let nodeZones: [String]
    private let timeZone: String
    /// The path of the kubeconfig file, if the user gave one.
    package var kubeconfig: String?
    package var context: String?
    package var swarmManagers: String?
    /// The SSH user for the nodes, if the user gave one.
    package var user: String?
    package var port: Int?
    package var identity: String?
    package var knownHosts: String?
    package var jumps: [String] = []
    /// The SSH settings that differ from the general ones, by the name of the node or machine.
    package var nodes: [String: NodeSSHSettings] = [:]
    package var machines: [NonNodeControlPlaneMachine] = []
    /// Hosts that the settings file lists only as comments. Each might be a machine without a Node object, or just a
    /// node's second address.
    package var unconfirmedMachines: [NonNodeControlPlaneMachine] = []

    /// Creates the initial settings for a cluster.
    ///
    /// - Parameters:
    ///   - name: the cluster's name in plans and reports.
    ///   - nodeZones: the zones of the nodes, sorted.
    ///   - timeZone: the local time zone.
    package init(name: String, nodeZones: [String], timeZone: String) {
        (self.name, self.nodeZones, self.timeZone) = (name, nodeZones, timeZone)
    }

    /// The file's content, with explanatory comments.
    package var text: String {
        let parts = [
            [
                "# yaml-language-server: $schema=./\(Self.schemaFile)",
                "# `evenkeel help KEY` explains a key, and `evenkeel config check` validates this file.",
            ],
            [
                """
                # The cluster's name in plans and reports. Set it before the first run, because history is stored \
                under this name.
                """,
                "cluster: \(Self.yamlScalar(name))",
            ], connectionLines, sshLines,
            nodeLines, machineLines, policyLines,
            [
                "# Start work on nodes only during your maintenance window:",
                "# windows: [\"Sat 01:00-05:00 \(timeZone)\"]",
            ],
        ]
        return parts.filter { !$0.isEmpty }.map { $0.joined(separator: "\n") }.joined(separator: "\n\n") + "\n"
    }

    // MARK: Sections

    private var connectionLines: [String] {
        if let managers = swarmManagers {
            let names = managers.split(separator: ",").map { Self.yamlScalar(String($0)) }.joined(separator: ", ")
            return ["swarm:", "  via: [\(names)]"]
        }
        let keys = [("kubeconfig", kubeconfig), ("context", context)].compactMap { key, value in
            value.map { "  \(key): \(Self.yamlScalar($0))" }
        }
        return keys.isEmpty ? [] : ["kubernetes:"] + keys
    }

    private var sshLines: [String] {
        var keys = [("user", user), ("identity", identity), ("knownHosts", knownHosts)].compactMap {
            key,
            value in
            value.map { "  \(key): \(Self.yamlScalar($0))" }
        }
        if let port { keys.append("  port: \(port)") }
        if !jumps.isEmpty { keys.append("  jump: [\(jumps.map(Self.yamlScalar).joined(separator: ", "))]") }
        if keys.isEmpty {
            return ["# Evenkeel logs in to nodes the same way as `ssh NODE`. To override:", "# ssh:", "#   user: ops"]
        }
        return ["# How Evenkeel logs in to the nodes.", "ssh:"] + keys
    }

    private var nodeLines: [String] {
        if nodes.isEmpty { return [] }
        let entries = nodes.sorted { $0.key < $1.key }.flatMap { name, ssh in
            let values = [
                ("host", ssh.host.map(Self.yamlScalar)), ("port", ssh.port.map { "\($0)" }),
                ("user", ssh.user.map(Self.yamlScalar)), ("identity", ssh.identity.map(Self.yamlScalar)),
                ("jump", ssh.jump.map { "[\($0.map(Self.yamlScalar).joined(separator: ", "))]" }),
            ]
            let keys = values.compactMap { key, value in value.map { "\(key): \($0)" } }
            let entry = ["  - match: {name: \(Self.yamlScalar(name))}", "    ssh: {\(keys.joined(separator: ", "))}"]
            // An entry for an unknown name is an error, so it is a comment as long as its machine is one.
            return unconfirmedMachines.contains { $0.name == name } ? entry.map { "# \($0)" } : entry
        }
        return ["# From the Ansible inventory.", "nodes:"] + entries
    }

    private var machineLines: [String] {
        func section(_ machines: [NonNodeControlPlaneMachine]) -> [String] {
            let entries = machines.map {
                "  - {name: \(Self.yamlScalar($0.name)), address: \(Self.yamlScalar($0.address)), role: \($0.role.rawValue)}"
            }
            return ["machines:"] + entries
        }
        if !machines.isEmpty { return ["# External control plane hosts (not Kubernetes Nodes)."] + section(machines) }
        if unconfirmedMachines.isEmpty { return [] }
        let advice = """
            # These addresses do not match any Kubernetes Node. If they are external control plane hosts, uncomment \
            the lines below.
            """
        return [advice] + section(unconfirmedMachines).map { "# \($0)" }
    }

    private var policyLines: [String] {
        var lines = [
            "policy:", "  # How many nodes may be unavailable at once: a number, or a percentage such as 10%.",
            "  maxOut: 10%",
            "  # How many pods of a workload without a PodDisruptionBudget may be down at once.",
            "  defaultBudget: 1",
        ]
        if nodeZones.count > 1 {
            lines += [
                "  # Your nodes are in \(nodeZones.count) zones (\(nodeZones.joined(separator: ", "))). Set this to true to take nodes out of service in only one zone at a time.",
                "  oneZoneAtATime: false",
            ]
        }
        return lines
    }

    /// Formats a YAML scalar. Quotes it if YAML could read it as something other than text.
    private static func yamlScalar(_ text: String) -> String {
        let isPlain =
            text.first?.isLetter == true && text.allSatisfy { $0.isLetter || $0.isNumber || "@._-/".contains($0) }
            && !["true", "false", "yes", "no", "on", "off", "null"].contains(text.lowercased())
        if isPlain || (text.hasPrefix("/") && text.allSatisfy { $0.isLetter || $0.isNumber || "._-/".contains($0) }) {
            return text
        }
        return "'\(text.replacing("'", with: "''"))'"
    }
}
