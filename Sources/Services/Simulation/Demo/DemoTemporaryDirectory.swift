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
}

/// An error that ends the demo, with a one-line message.
struct DemoError: Error, CustomStringConvertible {
    let description: String

    init(_ description: String) { self.description = description }
}
