import ClusterModel
import Foundation
import Subprocess
import Testing

@testable import Orders

/// Compares Evenkeel's own signature check with the result of `ssh-keygen`.
struct OrderSignatureTests {
    /// Sample allowed-signers files, in which `KIM` and `LEE` stand for keys. `isPlain` is true if Evenkeel's own
    /// parser can read the file.
    private static let files: KeyValuePairs<String, (lines: String, isPlain: Bool)> = [
        "both may sign": ("kim KIM\n# a comment\n\nlee LEE\n", true),
        "both may sign orders": (
            "kim namespaces=\"order@evenkeel\" KIM\nlee namespaces=\"file,order@evenkeel\" LEE\n", true
        ),
        "one was removed": ("kim KIM\n", true),
        "one may sign files only": ("kim KIM\nlee namespaces=\"file\" LEE\n", true),
        "nobody may sign": ("", true),
        "one was revoked by date": ("kim KIM\nlee valid-before=\"20200101\" LEE\n", false),
        "a pattern": ("kim namespaces=\"*@evenkeel\" KIM\n", false),
        "two names for one key": ("kim,lee KIM\n", false),
    ]

    private static func keygen(_ arguments: String...) async throws -> String {
        let made = try await Subprocess.run(
            .name("ssh-keygen"),
            arguments: Arguments(arguments),
            output: .string(limit: 4096)
        )
        try #require(made.terminationStatus.isSuccess)
        return made.standardOutput
    }

    @Test func `a hint explains that signers who match one pattern count as one person`() {
        #expect(
            WorkOrderSignatures.patternSignerHint(about: ["*@vendor.example"]).description.contains(
                "everyone who matches the pattern `*@vendor.example` counts as a single signer"
            )
        )
        #expect(WorkOrderSignatures.patternSignerHint(about: ["kim@vendor.example"]).isEmpty)
    }

    @Test(arguments: [
        (
            "ssh-ed25519 AAAAC3 kim@desk",
            "was ignored because it has no signer name. Add the name before the public key"
        ),
        (
            "kim namespaces=\u{201C}order@evenkeel\u{201D} ssh-ed25519 AAAAC3",
            "was ignored because it contains curly quotes. Replace them with straight quotes (\")"
        ),
        ("kim", "was ignored because it has no public key. Write that line as `NAME ssh-ed25519 AAAA…`"),
    ])
    func `a line of the signers that has no effect is named`(line: String, problem: String) {
        let good = "# signers\n\nlee ssh-ed25519 AAAAC3 Lee\u{2019}s key\n"
        #expect(AllowedSignersFile.firstMistake(in: good)?.line == nil)
        let mistake = AllowedSignersFile.firstMistake(in: good + line)
        #expect(mistake?.line == 4 && mistake?.problem == problem)
    }

    @Test func `an order whose line ends became CR LF is read as it was signed`() throws {
        var signed = SignedDocument(payload: Data("{\n}\n".utf8))
        signed.add("-----BEGIN SSH SIGNATURE-----\nU1NI\n-----END SSH SIGNATURE-----\n")
        let mailed = String(decoding: signed.fileContents, as: UTF8.self).replacing("\n", with: "\r\n")
        #expect(try SignedDocument(fileContents: Data(mailed.utf8)) == signed)
    }

    @Test func `the built-in check accepts the same signatures as ssh-keygen`() async throws {
        try await inFolder { folder in
            var keys: [String: String] = [:]
            var text = SignedDocument(payload: Data("an order\n".utf8))
            for name in ["kim", "eve", "lee"] {
                _ = try await Self.keygen("-q", "-t", "ed25519", "-N", "", "-C", name, "-f", "\(folder)/\(name)")
                let key = try String(contentsOfFile: "\(folder)/\(name).pub", encoding: .utf8)
                keys[name.uppercased()] = key.trimmingCharacters(in: .newlines)
                text = try await WorkOrderSignatures.sign(text, as: .order, with: "\(folder)/\(name)")
            }
            let changed = SignedDocument(payload: Data("another order\n".utf8), signatures: text.signatures)
            let asReport = try await WorkOrderSignatures.sign(
                SignedDocument(payload: text.payload),
                as: .report,
                with: "\(folder)/kim"
            )
            let broken = SignedDocument(
                payload: text.payload,
                signatures: text.signatures.map { $0.replacing("A", with: "B") }
            )
            // An unknown key is shown with the fingerprint that `ssh-keygen` prints.
            let fingerprint = try await Self.keygen("-l", "-f", "\(folder)/kim.pub").split(separator: " ")[1]
            #expect(WorkOrderSignatures.unknownSignersHint(of: changed).description.contains(fingerprint))

            let file = "\(folder)/signers"
            for (name, allowed) in Self.files {
                let lines = allowed.lines.replacing(/KIM|LEE/) { keys[String($0.output)] ?? "" }
                try (Data("# J".utf8) + [0xFC] + Data("rgen, in Latin-1\n\(lines)".utf8)).write(to: URL(filePath: file))
                #expect((AllowedSignersFile(lines) != nil) == allowed.isPlain, "\(name)")
                for (text, isGood) in [(text, true), (changed, false), (asReport, false), (broken, false)] {
                    let here = try await WorkOrderSignatures.signers(of: text, as: .order, allowed: file)
                    let there = try await WorkOrderSignatures.signersByKeygen(of: text, as: .order, allowed: file)
                    #expect(here == there && (isGood || here.isEmpty), "\(name)")
                }
            }
        }
    }
}
