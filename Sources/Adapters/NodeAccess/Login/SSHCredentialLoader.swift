import Config
import Foundation
import NIOPosix
import SSH
import Support

/// Collects the credentials for a login in OpenSSH's order: certificates, agent keys, key files. Reads each file, and
/// asks for its passphrase, only once.
struct SSHCredentialLoader {
    typealias PassphrasePrompt = (_ question: String) throws -> String

    private let usesAgent: Bool
    private let agentSocket: String?
    private let ask: PassphrasePrompt?
    /// True if the login to the current node can work without a key.
    var hasOtherWay = false
    private var files: [String: SSHCredential?] = [:]
    private var agentKeys: [String: [SSHPublicKey]] = [:]

    /// Creates a loader of SSH credentials.
    ///
    /// - Parameters:
    ///   - agentSocket: the socket of the user's SSH agent. Nil if there is none.
    ///   - ask: prompts for a passphrase. Nil if no prompt is possible.
    init(_ settings: SSHSettings, agentSocket: String?, ask: PassphrasePrompt?) {
        usesAgent = settings.usesAgent
        self.agentSocket = agentSocket
        self.ask = ask
    }

    /// Returns the credentials to try for a login to this host.
    ///
    /// - Parameter identity: the only key file to use, if the user named one. If an SSH agent holds this key, the
    ///   passphrase is not needed.
    mutating func credentials(_ host: ResolvedSSHHost, identity: String?) async throws -> [SSHCredential] {
        let paths = identity.map { [$0] } ?? host.identityFiles
        var credentials = Self.certificates(host, for: paths)
        let socket = socket(host)
        let keys = await keys(of: socket)
        let isRestricted = identity != nil || host.identitiesOnly
        if let socket, !keys.isEmpty {
            let wanted = paths.compactMap { SSHPrivateKey.publicKey(of: $0) }.filter(keys.map(\.plainKey).contains)
            if !isRestricted || !wanted.isEmpty {
                credentials.append(.agent(socket: socket, only: isRestricted ? wanted : nil))
            }
        }
        // Skip missing files. With several identity files, some often do not exist.
        let existing = paths.filter { FileManager.default.fileExists(atPath: $0) }
        let usesDefaultKeys = identity == nil && host.usesDefaultIdentities
        for path in existing {
            if let credential = try await cachedKey(
                at: path,
                keys,
                mayAskForPassphrase: !usesDefaultKeys || existing.count == 1
            ) {
                credentials.append(credential)
            }
        }
        if credentials.isEmpty, usesDefaultKeys, hasOtherWay { return [] }
        if credentials.isEmpty { credentials = [try Self.credentialForMissingKey(paths, isNamed: !usesDefaultKeys)] }
        return credentials
    }

    private static func certificates(_ host: ResolvedSSHHost, for paths: [String]) -> [SSHCredential] {
        let files = host.certificateFiles.isEmpty ? paths.map { $0 + "-cert.pub" } : host.certificateFiles
        return files.filter { FileManager.default.fileExists(atPath: $0) }.map { .certificateFile(path: $0) }
    }

    /// Called when none of the key files exists. If the user named a file, returns that file, so that the login reports
    /// the error. Otherwise throws, because every login would fail.
    private static func credentialForMissingKey(_ paths: [String], isNamed: Bool) throws -> SSHCredential {
        if isNamed, let first = paths.first { return .privateKeyFile(path: first, passphrase: nil) }
        let folder = paths.first.map { URL(filePath: $0).deletingLastPathComponent().path } ?? "~/.ssh"
        throw UserError(
            "no SSH key found in \(folder) or in an SSH agent; specify a key with --identity FILE"
        )
    }

    private func socket(_ host: ResolvedSSHHost) -> String? {
        guard usesAgent else { return nil }
        return switch host.agent {
        case .environment: agentSocket
        case .socket(let path): path
        case .none: nil
        }
    }

    private mutating func keys(of socket: String?) async -> [SSHPublicKey] {
        guard let socket else { return [] }
        if let known = agentKeys[socket] { return known }
        let keys = await SSHAgentKeyLister.keys(socket, on: MultiThreadedEventLoopGroup.singleton)
        agentKeys[socket] = keys
        return keys
    }

    /// Returns the credential for a key file, from the cache if possible. Nil if the SSH agent already has the key.
    private mutating func cachedKey(
        at path: String,
        _ keysInAgent: [SSHPublicKey],
        mayAskForPassphrase: Bool
    ) async throws -> SSHCredential? {
        if let known = files[path] { return known }
        files[path] = try await read(path, keysInAgent, mayAskForPassphrase: mayAskForPassphrase)
        return files[path] ?? nil
    }

    /// Reads a private key file. Nil if the SSH agent already has the key.
    private func read(
        _ path: String,
        _ keysInAgent: [SSHPublicKey],
        mayAskForPassphrase: Bool
    ) async throws -> SSHCredential? {
        guard let keyInfo = tryOrLog({ try SSHPrivateKey.publicInfo(path) }) else {
            return .privateKeyFile(path: path, passphrase: nil)
        }
        if let publicKey = keyInfo.publicKey, keysInAgent.contains(publicKey) { return nil }
        guard keyInfo.isEncrypted, mayAskForPassphrase, let ask else {
            return .privateKeyFile(path: path, passphrase: nil)
        }
        do { return .privateKey(try await SSHPrivateKey.load(path) { try ask("passphrase for \($0)") }) } catch {
            throw (error as? SSHError).map { UserError("\($0)") } ?? error
        }
    }
}
