package import ClusterModel
package import Config
import Foundation
import Support

/// Decides which files of a site the playbook of an order may send to the nodes.
package struct OrderUploadRules: Sendable {
    /// The agent gives its state folder to its child processes in this variable. They then apply the rules to each file
    /// that they read, also if its name depends on the run.
    package static let stateVariable = "EVENKEEL_AGENT_STATE"

    private static let secretFolders = ["/proc", "/dev", "/run/secrets", "/var/run/secrets", "/run/credentials"]
    private static let secretsInHome = [".aws", ".docker", ".git-credentials", ".gnupg", ".kube", ".netrc", ".talos"]
    /// Keys and kubeconfigs are smaller than this.
    private static let maxInspectedBytes = 1 << 20

    private let orders: RemoteAgentSettings
    private let state: String
    private let secrets: [String]

    package init(_ settings: Settings, file: String, state: String) {
        (orders, self.state) = (settings.remoteAgent, state)
        let named = [file, state, settings.secretsFile, settings.ssh.sudoPasswordFile].compactMap(\.self)
        secrets = named + Self.secretFolders + Self.secretsInHome.map { "\(HomeFolder.path)/\($0)" }
    }

    /// Says why this file must not be uploaded. Nil if it may.
    package func refusal(of path: String) -> LocalizableMessage? {
        let isCarried = UploadDirectoryScanner.realPath(of: path)
            .hasPrefix(UploadDirectoryScanner.realPath(of: "\(state)/agent") + "/files-")
        if isCarried || orders.allowedFiles.contains(where: { Self.isSameFile(path, $0) }) { return nil }
        let isNamed = secrets.contains { UploadDirectoryScanner.isInside(path, $0) || Self.isSameFile(path, $0) }
        if isNamed || Self.hasCredentials(path) {
            return
                """
                orders cannot upload \(path), because this site treats the file as a secret: to allow the upload, list \
                the file in `orders.allowedFiles`
                """
        }
        if orders.uploadFolders.contains(where: { UploadDirectoryScanner.isInside(path, $0) }) { return nil }
        return """
            \(path) is outside the site's `orders.uploadFolders`: deliver the order as a bundle that includes the file
            """
    }

    private static func isSameFile(_ path: String, _ other: String) -> Bool {
        var (first, second) = (stat(), stat())
        return stat(path, &first) == 0 && stat(other, &second) == 0
            && (first.st_dev, first.st_ino) == (second.st_dev, second.st_ino)
    }

    /// Keys and kubeconfigs can lie anywhere, so they are known by their content.
    private static func hasCredentials(_ path: String) -> Bool {
        var status = stat()
        guard stat(path, &status) == 0, status.st_mode & S_IFMT == S_IFREG, status.st_size <= maxInspectedBytes,
            let data = FileManager.default.contents(atPath: path), !data.contains(0)
        else { return false }
        func has(_ text: String) -> Bool { data.range(of: Data(text.utf8)) != nil }
        func hasKey(_ key: String) -> Bool { has("\(key):") || has("\"\(key)\"") }
        return has("PRIVATE KEY-----") || ["clusters", "contexts", "users"].allSatisfy(hasKey)
    }
}
