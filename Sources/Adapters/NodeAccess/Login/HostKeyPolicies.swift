import Config
import Foundation
import SSH
import Support

/// Loads and caches host key policies. Nodes with the same `known_hosts` files share one policy.
struct HostKeyPolicies {
    private struct KnownHostsOptions: Hashable {
        let files: [String]
        let acceptsNew: Bool
    }

    /// The `known_hosts` file from the command line or the settings. If set, it replaces the `known_hosts` files that
    /// the SSH configuration names.
    private let explicitFile: String?
    private let acceptsNew: Bool
    private var policies: [KnownHostsOptions: HostKeyPolicy] = [:]

    init(_ settings: SSHSettings, _ flags: SSHCommandLineOverrides) {
        explicitFile = flags.knownHosts ?? (settings.explicitKeys.contains("knownHosts") ? settings.knownHosts : nil)
        acceptsNew = flags.acceptNewHostKeys || settings.acceptNewHostKeys
    }

    /// Throws if the `known_hosts` file that the user named does not exist. A missing file is allowed if new host keys
    /// are accepted.
    func checkExplicitFileExists() throws {
        if let explicitFile, !acceptsNew, !FileManager.default.fileExists(atPath: explicitFile) {
            throw Self.noKnownHosts(explicitFile)
        }
    }

    mutating func policy(for host: ResolvedSSHHost) throws -> HostKeyPolicy {
        let accepts = acceptsNew || (explicitFile == nil && host.acceptsNewHostKeys)
        let request = KnownHostsOptions(files: explicitFile.map { [$0] } ?? host.knownHostsFiles, acceptsNew: accepts)
        if let known = policies[request] { return known }
        let policy = try Self.policy(request)
        policies[request] = policy
        return policy
    }

    private static func policy(_ request: KnownHostsOptions) throws -> HostKeyPolicy {
        let first = request.files.first ?? "/dev/null"
        if request.acceptsNew {
            return .acceptNew(try KnownHostsFile(first, others: Array(request.files.dropFirst())))
        }
        let existing = request.files.filter { FileManager.default.fileExists(atPath: $0) }
        guard !existing.isEmpty else { throw noKnownHosts(first) }
        var known = KnownHosts(text: "", source: first)
        for file in existing {
            // If the `known_hosts` path is a device such as /dev/null, treat it as an empty file.
            guard
                let data = tryOrLog({ try FileHandle(forReadingFrom: URL(fileURLWithPath: file)).readToEnd() ?? Data() }
                )
            else {
                throw UserError("cannot read \(file): check that it is a file and that you own it")
            }
            known.append(String(decoding: data, as: UTF8.self), source: file)
        }
        return .strict(known)
    }

    private static func noKnownHosts(_ file: String) -> UserError {
        UserError(
            "known_hosts file \(file) not found; create it with ssh-keyscan and verify the host keys, or pass "
                + "--accept-new-host-keys to trust the keys that the nodes present"
        )
    }
}
