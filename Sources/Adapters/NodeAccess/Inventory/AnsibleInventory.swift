import ClusterModel
import Foundation
import Subprocess
import Support

/// The hosts of an Ansible inventory. Ansible's own program reads the inventory, because it knows all its formats.
package struct AnsibleInventory: Sendable {
    /// The hosts, sorted by name.
    package let hosts: [AnsibleHost]
    /// The absolute path of the inventory. Nil if the user gave the output of `ansible-inventory`, which Ansible cannot
    /// use as an inventory.
    package private(set) var path: String?
    /// True if Ansible has skipped a file of the inventory's folder, because it could not parse that file.
    package private(set) var isIncomplete = false

    private static let program = "ansible-inventory"

    /// Reads an Ansible inventory: a file, a folder, or the output of `ansible-inventory --list`.
    ///
    /// - Parameter path: `-` means standard input.
    package static func read(_ path: String) async throws -> AnsibleInventory {
        var isFolder: ObjCBool = false
        guard path == "-" || FileManager.default.fileExists(atPath: path, isDirectory: &isFolder) else {
            throw UserError("inventory \(path) not found; check the path passed to --inventory", isUsageError: true)
        }
        let data = isFolder.boolValue ? nil : try UserSpecifiedFileReader.contents(of: path, takesInput: true)
        if let text = data.flatMap({ TextFileDecoder.decode($0) }), let listed = AnsibleInventory(listing: text) {
            return listed
        }
        if path == "-" {
            throw UserError(
                """
                `--inventory -` reads standard input, but the input is not the output of `\(program) --list`
                """,
                isUsageError: true
            )
        }
        return try await list(path)
    }

    private static func list(_ path: String) async throws -> AnsibleInventory {
        let command = "\(program) -i \(ShellQuoting.quoted(path)) --list"
        let folders = ProcessInfo.processInfo.environment["PATH", default: ""].split(separator: ":")
        guard folders.contains(where: { FileManager.default.isExecutableFile(atPath: "\($0)/\(program)") }) else {
            throw UserError(
                "reading \(path) requires \(program), which is not on the PATH: install ansible-core, or run "
                    + "`\(command) > inventory.json` on a host with Ansible, and pass that file to --inventory"
            )
        }
        let absolutePath = URL(fileURLWithPath: path).standardizedFileURL.path
        let result = try await Subprocess.run(
            .name(program),
            arguments: ["--inventory", absolutePath, "--list"],
            // Make Ansible fail on an unparsable inventory, instead of returning an empty list. Also set a UTF-8
            // locale, because Ansible does not start without one.
            environment: .inherit.updating(["ANSIBLE_INVENTORY_UNPARSED_FAILED": "true", "LC_ALL": "C.UTF-8"]),
            input: .none,
            output: .sequence,
            error: .string(limit: UserSpecifiedFileReader.defaultMaxBytes)
        ) { execution in
            // An output with a limit would reserve that much memory at once.
            var bytes: [UInt8] = []
            for try await buffer in execution.standardOutput { buffer.withUnsafeBytes { bytes += $0 } }
            return String(decoding: bytes, as: UTF8.self)
        }
        // Ansible's messages are never passed on: they quote the faulty line, which might contain a password.
        let messages = result.standardError.lowercased()
        guard result.terminationStatus.isSuccess, var inventory = AnsibleInventory(listing: result.closureResult)
        else {
            throw UserError(
                messages.contains("vault secret")
                    ? """
                    the inventory \(path) uses Vault-encrypted data: set ANSIBLE_VAULT_PASSWORD_FILE to the path \
                    of the vault password file
                    """
                    : "Ansible cannot parse \(path) as an inventory: run `\(command)` to see why"
            )
        }
        inventory.path = absolutePath
        inventory.isIncomplete = messages.contains("unable to parse")
        return inventory
    }

    /// Parses the output of `ansible-inventory --list`. Nil for any other text.
    package init?(listing: String) {
        guard listing.contains("\"_meta\""),
            let document = tryOrLog({ try JSONSerialization.jsonObject(with: Data(listing.utf8)) }) as? [String: Any],
            let meta = document["_meta"] as? [String: Any]
        else { return nil }
        let variables = meta["hostvars"] as? [String: Any] ?? [:]
        var groupsByHost: [String: Set<String>] = [:]
        for group in document.keys {
            for host in Self.members(of: group, in: document) { groupsByHost[host, default: []].insert(group) }
        }
        hosts = groupsByHost.sorted { $0.key < $1.key }.map { name, groups in
            AnsibleHost(name: name, groups: groups, variables: variables[name] as? [String: Any] ?? [:])
        }
    }

    /// Returns the hosts of a group and of all groups below it.
    private static func members(of group: String, in document: [String: Any]) -> Set<String> {
        var (hosts, visited, pending) = (Set<String>(), Set<String>(), [group])
        while let name = pending.popLast() {
            guard visited.insert(name).inserted, let entry = document[name] as? [String: Any] else { continue }
            hosts.formUnion((entry["hosts"] as? [Any] ?? []).compactMap(AnsibleHost.text))
            pending += (entry["children"] as? [Any] ?? []).compactMap(AnsibleHost.text)
        }
        return hosts
    }

    /// True if the inventory has Kubespray's group for control-plane nodes. The group has two possible names
    /// (kubernetes-sigs/kubespray, roles/dynamic_groups/tasks/main.yml).
    package var hasKubesprayGroups: Bool {
        hosts.contains { !$0.groups.isDisjoint(with: ["kube_control_plane", "kube-master"]) }
    }
}
