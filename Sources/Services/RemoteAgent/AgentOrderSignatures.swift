import Foundation
import Subprocess
import Support
import SystemPackage

/// Signatures of `ssh-keygen -Y`: people have the keys, and machines the program.
package enum AgentOrderSignatures {
    /// What a signature is for; one for another purpose counts for nothing.
    package enum SignatureNamespace: String {
        case order = "order@evenkeel"
        case report = "report@evenkeel"
    }

    private static let maxOutputBytes = 1 << 20

    /// - Parameter key: a private key's file, or a public one whose other half an agent has.
    package static func sign(
        _ text: SignedDocument,
        as purpose: SignatureNamespace,
        with key: String
    ) async throws -> SignedDocument {
        let result = try await run(["-Y", "sign", "-q", "-n", purpose.rawValue, "-f", key], text.payload)
        guard result.isDone else { throw UserError("\(key): cannot sign: \(result.words)") }
        var signed = text
        signed.add(result.output)
        return signed
    }

    /// Who has signed the text, each once, by the file of allowed signers (see ssh-keygen(1)).
    ///
    /// Ed25519 keys in a plain file are checked here. `ssh-keygen` is asked about everything else.
    package static func signers(
        of text: SignedDocument,
        as purpose: SignatureNamespace,
        allowed file: String
    ) async throws -> [String] {
        guard FileManager.default.isReadableFile(atPath: file) else {
            throw UserError(
                "\(file): cannot be read: list there who may sign, as in ssh-keygen(1), ALLOWED SIGNERS"
            )
        }
        let plain = AllowedSignersFile(try String(contentsOfFile: file, encoding: .utf8))
        guard let plain else { return try await signersByKeygen(of: text, as: purpose, allowed: file) }
        // Nobody in a plain file has a key of another kind.
        let signatures = text.signatures.compactMap(SSHSignature.init(armour:))
        let valid = signatures.filter { $0.isValid(for: text.payload, as: purpose.rawValue) }
        return Set(valid.compactMap { plain.name(of: $0.signer, for: purpose.rawValue) }).sorted()
    }

    /// Whose signatures count for nothing, where nobody who may sign has signed: people wonder why theirs is missing.
    static func unknownSignersHint(of text: SignedDocument) -> String {
        let keys = Set(text.signatures.compactMap(SSHSignature.fingerprint)).sorted()
        if keys.isEmpty { return "" }
        return
            "; signed with \(keys.joined(separator: ", ")), which is not among those who may sign, or for another text"
    }

    /// Why these are too few, where several people may sign by one pattern: `ssh-keygen` tells the pattern, not who it was.
    package static func patternSignerHint(about signers: [String]) -> String {
        guard let pattern = signers.first(where: { $0.contains("*") || $0.contains("?") }) else { return "" }
        return "; \(pattern) counts as one person: list each by name among those who may sign"
    }

    /// The same, as `ssh-keygen` says.
    static func signersByKeygen(
        of text: SignedDocument,
        as purpose: SignatureNamespace,
        allowed file: String
    ) async throws -> [String] {
        let signatureFile = FileManager.default.temporaryDirectory.appending(path: "evenkeel-\(UUID().uuidString).sig")
        defer { tryOrLog { try FileManager.default.removeItem(at: signatureFile) } }
        var found: Set<String> = []
        for signature in text.signatures {
            try Data(signature.utf8).write(to: signatureFile)
            let names = try await run(["-Y", "find-principals", "-s", signatureFile.path, "-f", file], Data())
            for name in names.output.split(whereSeparator: \.isNewline).map(String.init) where names.isDone {
                let words = ["-Y", "verify", "-f", file, "-I", name, "-n", purpose.rawValue, "-s", signatureFile.path]
                guard try await run(words, text.payload).isDone else { continue }
                // One key is one person, whatever other names stand beside it.
                found.insert(name)
                break
            }
        }
        return found.sorted()
    }

    private static func run(
        _ arguments: [String],
        _ input: Data
    ) async throws -> (isDone: Bool, output: String, words: String) {
        // A pipe that nobody reads any more must not end this program.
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
