package import Config
import Foundation
import SSH
import Support

/// A host of an Ansible inventory, with the values that Evenkeel needs to log in. It never contains a password.
///
/// The names of the variables are from ansible/ansible, lib/ansible/plugins/connection/ssh.py.
package struct AnsibleHost: Sendable {
    package let name: String
    /// The host's groups, including their parent groups.
    package let groups: Set<String>
    package private(set) var ssh = NodeSSHSettings()
    package private(set) var usesSSH = true
    /// Other names and addresses of the host. Its Node object might use one of them.
    package private(set) var aliases: Set<String> = []
    /// One sentence for each variable that matters for the login, but that Evenkeel cannot use.
    package private(set) var notes: [String] = []

    /// Kubespray's variables for the addresses and the name of a node.
    private static let aliasVariables = ["ip", "ip6", "access_ip", "access_ip6", "kube_override_hostname"]
    private static let sshConnections = ["ssh", "smart", "paramiko", "paramiko_ssh"]
    private static let passwordNotes = [
        (["ansible_password", "ansible_ssh_pass", "ansible_ssh_password"], "Evenkeel logs in with an SSH key instead"),
        (
            ["ansible_become_password", "ansible_become_pass", "ansible_sudo_pass"],
            "put the password in a file, and set ssh.sudoPasswordFile"
        ),
    ]

    init(name: String, groups: Set<String>, variables: [String: Any]) {
        (self.name, self.groups) = (name, groups)
        aliases = Set(Self.aliasVariables.compactMap { variables[$0].flatMap(Self.text) })
        let connection = variables["ansible_connection"].flatMap(Self.text)?.split(separator: ".").last ?? "ssh"
        guard Self.sshConnections.contains(String(connection)) else {
            usesSSH = false
            notes.append("ansible_connection is \(connection), but Evenkeel connects to every host over SSH")
            return
        }
        let host = value(["ansible_ssh_host", "ansible_host"], in: variables, "is not a host name or address") {
            Self.isWord($0, without: "@/") ? $0 : nil
        }
        let port = value(["ansible_ssh_port", "ansible_port"], in: variables, "is not a valid port number") { text in
            Int(text).flatMap { (1...65_535).contains($0) ? $0 : nil }
        }
        let user = value(["ansible_ssh_user", "ansible_user"], in: variables, "is not a plain user name") {
            Self.isWord($0, without: "@:") ? $0 : nil
        }
        let keys = ["ansible_ssh_private_key_file", "ansible_private_key_file"]
        let identity = value(keys, in: variables, "does not point to a file on this host", Self.keyFile)
        let jump = jumpHosts(in: variables)
        ssh = NodeSSHSettings(host: host, port: port, user: user, identity: identity, jump: jump)
        for (names, advice) in Self.passwordNotes {
            if let name = names.first(where: { variables[$0] != nil }) { notes.append("\(name) is ignored: \(advice)") }
        }
    }

    /// Returns a JSON value as text. Ansible writes non-template text as `{"__ansible_unsafe": "TEXT"}`, so this is
    /// unwrapped.
    static func text(_ value: Any) -> String? {
        if let wrapped = value as? [String: Any] { return wrapped["__ansible_unsafe"] as? String }
        return value as? String ?? (value as? Int).map { "\($0)" }
    }

    /// Parses the first variable in `names` that is set. If the value is unusable, adds a message to `notes`.
    private mutating func value<Value>(
        _ names: [String],
        in variables: [String: Any],
        _ problem: String,
        _ parse: (String) -> Value?
    ) -> Value? {
        guard let name = names.first(where: { variables[$0] != nil }), let raw = variables[name] else { return nil }
        let text = Self.text(raw)
        let reason: String
        if raw is NSNull || text == "" {
            return nil
        } else if (raw as? [String: Any])?["__ansible_vault"] != nil {
            reason = "is encrypted"
        } else if let text, text.contains("{{") || text.contains("{%") {
            reason = "is a Jinja template"
        } else if let value = text.flatMap(parse) {
            return value
        } else {
            reason = problem
        }
        notes.append("\(name) is ignored on hosts where it \(reason)")
        return nil
    }

    /// Reads `-J` and `ProxyJump` from the arguments that Ansible gives to `ssh`.
    private mutating func jumpHosts(in variables: [String: Any]) -> [String]? {
        let names = ["ansible_ssh_common_args", "ansible_ssh_extra_args", "ansible_ssh_args"].filter { name in
            let text = variables[name].flatMap(Self.text) ?? ""
            return text.contains("-J") || text.lowercased().contains("proxy")
        }
        return value(names, in: variables, "configures a proxy other than ProxyJump; use --jump instead") {
            text -> [String]? in
            guard !text.lowercased().contains("proxycommand"),
                let list = text.firstMatch(of: /(?:-J *|(?i:ProxyJump)[ =]+)["']?([^\s"']+)/)?.1
            else { return nil }
            let hosts = list == "none" ? [] : list.split(separator: ",").map(String.init)
            return hosts.allSatisfy { SSHJumpHost($0) != nil } ? hosts : nil
        }
    }

    private static func isWord(_ text: String, without characters: String) -> Bool {
        !text.contains { $0.isWhitespace || characters.contains($0) }
    }

    /// Makes the path of a key file absolute. Ansible resolves relative paths from the working folder, but Evenkeel
    /// from the settings file's folder.
    private static func keyFile(_ path: String) -> String? {
        let absolute = Settings.resolve(path, folder: FileManager.default.currentDirectoryPath, home: HomeFolder.path)
        guard FileManager.default.fileExists(atPath: absolute) else { return nil }
        return path.hasPrefix("~/") ? path : absolute
    }
}
