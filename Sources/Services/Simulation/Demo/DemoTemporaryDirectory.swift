import Foundation

/// The temporary folder that holds all files of Evenkeel's demo.
package struct DemoTemporaryDirectory: Sendable {
    package let root: String

    package init() throws {
        let name = "evenkeel-demo-\(UUID().uuidString.prefix(8).lowercased())"
        root = NSTemporaryDirectory() + name
        for folder in [root, root + "/machines"] {
            try FileManager.default.createDirectory(
                atPath: folder,
                withIntermediateDirectories: true,
                attributes: [.posixPermissions: 0o700]
            )
        }
    }

    /// Writes the demo's playbook. Its step runs on this computer, and changes only files in this folder.
    package func writePlaybook() throws { try write(Self.playbook(machines: path("machines")), to: "upgrade.yaml") }

    /// Returns the path of a file in the folder.
    package func path(_ name: String) -> String { root + "/" + name }

    /// Writes a file in the folder.
    package func write(_ text: String, to name: String) throws {
        try Data(text.utf8).write(to: URL(fileURLWithPath: path(name)))
    }

    /// Deletes the folder with all its files.
    package func remove() { try? FileManager.default.removeItem(atPath: root) }

    /// Writes the demo's settings file. In these settings, all nodes use `port` for SSH.
    ///
    /// - Parameters:
    ///   - policy: further keys under `policy`.
    ///   - more: a further line.
    package func writeSettings(port: Int, policy: String? = nil, more: String = "") throws {
        let settings = """
            cluster: practice
            ssh:
              {user: \(NSUserName()), port: \(port), identity: client_key, knownHosts: known_hosts, become: none, jump: [],
              config: none}
            policy: {defaultBudget: 1, checkConnections: false\(policy.map { ", \($0)" } ?? "")}
            \(more)

            """
        try write(settings, to: "evenkeel.yaml")
    }

    /// Returns the version that the playbook has installed so far on each node of the demo.
    func installedVersions() -> [String: String] {
        let folder = path("machines")
        let names = (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []
        return names.reduce(into: [:]) { versions, name in
            guard let data = FileManager.default.contents(atPath: folder + "/" + name) else { return }
            let text = String(decoding: data, as: UTF8.self).trimmingCharacters(in: .whitespacesAndNewlines)
            if !text.isEmpty { versions[name] = text }
        }
    }

    /// The demo node on which the playbook step is deliberately slow.
    private static let slowMachine = "worker-4"

    private static func playbook(machines: String) -> String {
        """
        name: practice-upgrade
        description: What an upgrade would do, on machines that only pretend.
        steps:
          - name: install kubelet
            check: grep -qx "$TARGET_VERSION" "\(machines)/$NODE"
            run: |
              case "$NODE" in \(slowMachine)) sleep 20 ;; *) sleep 1 ;; esac
              echo "$TARGET_VERSION" > "\(machines)/$NODE"
            verify: test -s "\(machines)/$NODE"
            timeout: 30s
            become: false

        """
    }

    /// Checks the report of the demo run. Throws if a node is not back in service, or if a PDB was violated.
    package func verifyReport() throws {
        struct ReportExcerpt: Decodable {
            struct NodeAndDisruptionTotals: Decodable {
                var nodes: Int
                var returned: Int
                var secondsBelowBudget: Double
            }
            var totals: NodeAndDisruptionTotals
        }
        let data = try Data(contentsOf: URL(fileURLWithPath: path("report.json")))
        let totals = try JSONDecoder().decode(ReportExcerpt.self, from: data).totals
        guard totals.returned == totals.nodes, totals.nodes == 12, totals.secondsBelowBudget == 0 else {
            throw DemoError(
                "the demo did not keep its promise: \(totals.returned) of \(totals.nodes) nodes back, "
                    + "\(totals.secondsBelowBudget) s below a budget"
            )
        }
    }
}

/// An error that ends the demo, with a one-line message.
struct DemoError: Error, CustomStringConvertible {
    let description: String

    init(_ description: String) { self.description = description }
}
