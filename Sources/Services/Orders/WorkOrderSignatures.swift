package import ClusterModel
import Foundation
import Subprocess
import Support
import SystemPackage

/// Signs and verifies orders (instructions for `evenkeel agent`) and the agent's reports. Uses SSH signatures
/// (`ssh-keygen -Y`), so that existing SSH keys and tools can be used.
package enum WorkOrderSignatures {
    /// The SSH signature namespace. It prevents reusing a report's signature for an instruction to the agent, or the
    /// reverse.
    package enum SignatureNamespace: String {
        case order = "order@evenkeel"
        case report = "report@evenkeel"
        case stage = "stage@evenkeel"
    }

    private static let maxOutputBytes = 1 << 20

    /// Signs the document with `ssh-keygen`, and returns the document with the added signature.
    ///
    /// - Parameter key: the path of a private key, or of a public key whose private key an SSH agent holds.
    package static func sign(
        _ text: SignedDocument,
        as purpose: SignatureNamespace,
        with key: String
    ) async throws -> SignedDocument {
        let result = try await run(["-Y", "sign", "-q", "-n", purpose.rawValue, "-f", key], text.payload)
        guard result.isDone else { throw UserError("cannot sign with key \(key): \(result.words)") }
        var signed = text
        signed.add(result.output)
        return signed
    }

    /// The distinct names of the valid signers, according to an `allowed_signers` file (see ssh-keygen(1)).
    ///
    /// A simple file with only Ed25519 keys is checked in this process. Any other file is passed to `ssh-keygen`.
    package static func signers(
        of text: SignedDocument,
        as purpose: SignatureNamespace,
        allowed file: String
    ) async throws -> [String] {
        guard let content = FileManager.default.contents(atPath: file) else {
            throw UserError(
                "cannot read \(file): list the allowed signers in this file (see ALLOWED SIGNERS in ssh-keygen(1))"
            )
        }
        let plain = AllowedSignersFile(String(decoding: content, as: UTF8.self))
        guard let plain else { return try await signersByKeygen(of: text, as: purpose, allowed: file) }
        // This `allowed_signers` file lists only Ed25519 keys, so signatures of other key types are ignored.
        let signatures = text.signatures.compactMap(SSHSignature.init(armour:))
        let valid = signatures.filter { $0.isValid(for: text.payload, as: purpose.rawValue) }
        return Set(valid.compactMap { plain.name(of: $0.signer, for: purpose.rawValue) }).sorted()
    }

    /// The fingerprints of the keys whose signatures match the text of an order. They need not be allowed signers.
    package static func keys(signing text: SignedDocument) async -> Set<String> {
        var keys: Set<String> = []
        for signature in text.signatures {
            guard let key = SSHSignature.fingerprint(armour: signature) else { continue }
            // Without `ssh-keygen`, only the site can check the other types of keys.
            if await matches(signature, text, as: .order) != false { keys.insert(key) }
        }
        return keys
    }

    /// The fingerprint of the key that has signed a site's report. Nil unless it has exactly one signature, as the agent
    /// writes it, and that signature is known to match.
    package static func key(signingReport text: SignedDocument) async -> String? {
        guard text.signatures.count == 1, await matches(text.signatures[0], text, as: .report) == true else {
            return nil
        }
        return SSHSignature.fingerprint(armour: text.signatures[0])
    }

    /// Nil if the type of the key needs `ssh-keygen`, and that cannot be started.
    private static func matches(
        _ signature: String,
        _ text: SignedDocument,
        as purpose: SignatureNamespace
    ) async -> Bool? {
        if let parsed = SSHSignature(armour: signature) {
            return parsed.isValid(for: text.payload, as: purpose.rawValue)
        }
        return await tryOrLog {
            try await withFile(of: signature) {
                try await run(["-Y", "check-novalidate", "-n", purpose.rawValue, "-s", $0], text.payload).isDone
            }
        }
    }

    /// A hint for the error message when a document has no signature from an allowed signer. The hint lists the
    /// fingerprints of the keys that have signed.
    package static func unknownSignersHint(of text: SignedDocument) -> LocalizableMessage {
        let keys = Set(text.signatures.compactMap(SSHSignature.fingerprint)).sorted()
        if keys.isEmpty { return "" }
        return
            "; signatures by \(keys.joined(separator: ", ")) are from an unauthorized key or do not match the content"
    }

    /// A hint for the "too few signatures" error, if a line of the `allowed_signers` file has no effect.
    package static func mistakeHint(inAllowed file: String?) -> LocalizableMessage {
        guard let file, let data = FileManager.default.contents(atPath: file),
            let mistake = AllowedSignersFile.firstMistake(in: String(decoding: data, as: UTF8.self))
        else { return "" }
        return "; \(file):\(mistake.line) \(mistake.problem)"
    }

    /// Returns a hint for the "too few signatures" error: a pattern such as `*@example.com` counts as only one signer.
    /// The reason is that `ssh-keygen` reports the pattern, not the person.
    package static func patternSignerHint(about signers: [String]) -> LocalizableMessage {
        guard let pattern = signers.first(where: { $0.contains("*") || $0.contains("?") }) else { return "" }
        return """
            ; everyone who matches the pattern `\(pattern)` counts as a single signer, so list each allowed signer by \
            name
            """
    }

    /// The distinct names of the valid signers, as verified by `ssh-keygen`.
    static func signersByKeygen(
        of text: SignedDocument,
        as purpose: SignatureNamespace,
        allowed file: String
    ) async throws -> [String] {
        var found: Set<String> = []
        for signature in text.signatures {
            try await withFile(of: signature) { path in
                let names = try await run(["-Y", "find-principals", "-s", path, "-f", file], Data())
                for name in names.output.split(whereSeparator: \.isNewline).map(String.init) where names.isDone {
                    let words = ["-Y", "verify", "-f", file, "-I", name, "-n", purpose.rawValue, "-s", path]
                    guard try await run(words, text.payload).isDone else { continue }
                    // Record only one name for each signing key. A key counts as one signer, even if
                    // `allowed_signers` lists it under several names.
                    found.insert(name)
                    break
                }
            }
        }
        return found.sorted()
    }

    private static func withFile<Value>(
        of signature: String,
        _ body: (String) async throws -> Value
    ) async throws -> Value {
        let file = FileManager.default.temporaryDirectory.appending(path: "evenkeel-\(UUID().uuidString).sig")
        defer { tryOrLog { try FileManager.default.removeItem(at: file) } }
        try Data(signature.utf8).write(to: file)
        return try await body(file.path)
    }

    private static func run(
        _ arguments: [String],
        _ input: Data
    ) async throws -> (isDone: Bool, output: String, words: String) {
        // Ignore SIGPIPE, so that a closed pipe does not end this process.
        signal(SIGPIPE, SIG_IGN)
        let result = try await Subprocess.run(
            .name("ssh-keygen"),
            arguments: Arguments(arguments),
            input: try .file(of: input),
            output: .string(limit: maxOutputBytes),
            error: .string(limit: maxOutputBytes)
        )
        let words = result.standardError.split(whereSeparator: \.isNewline).last.map(String.init) ?? "ssh-keygen failed"
        return (result.terminationStatus.isSuccess, result.standardOutput, words)
    }
}
