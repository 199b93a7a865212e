// Tests how host keys are checked against known_hosts files.
import TestSupport
import Testing

@testable import SSH

@Suite struct KnownHostsTests {
    static let a = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIBCh3qcRzaktSvcsGIIoQ9plGpERWgn5PYcN5VlbbNQp"
    static let b = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIF3DjTeHS3bR7YLd0p/xHPIUtrw2lIH1odvPHwUeKjBF"
    static let c = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAILiRWsyBhGEyxBe39xvwJOyhOGibA6tcVkhgS3RyV7DC"
    static let e =
        "ecdsa-sha2-nistp256 AAAAE2VjZHNhLXNoYTItbmlzdHAyNTYAAAAIbmlzdHAyNTYAAABBBG76UjYMoRrZ+hygD1oytjy+0Lbig1l8"
        + "+VV+o1E1fXorDygSu9vjDlnhf3e5euT5wq1iULNTLLz8EhnCr9PWds4="
    /// Made with `ssh-keygen -H` from node-1.example and 10.0.0.1 (key a) and [node-2.example]:2222 (key b).
    static let hashed = """
        |1|D08TnUbxBfHN2GGEryfCxv0OriY=|TwCmTu3IIY/fuRqmNgbuAmvjJnc= \(a)
        |1|9tLaI/5/xNwBQso/aPX5ElthsK4=|6Iug7Zm0YR2/Xeicg9bxi+9ijnQ= \(a)
        |1|uvA8pY5rlRLoGIVXLBof97N4yGc=|QrvK5IZSl7vMdlbCOSCzMpRB3Zg= \(b)
        """

    struct HostKeyCase: Sendable, CustomTestStringConvertible {
        let testDescription: String
        let verdict: KnownHosts.VerificationResult
        let ask: @Sendable () throws -> KnownHosts.VerificationResult

        init(
            _ name: String,
            _ text: String,
            _ verdict: KnownHosts.VerificationResult,
            host: String = "node-1.example",
            port: Int = 22,
            key: String = a
        ) {
            (testDescription, self.verdict) = (name, verdict)
            ask = { KnownHosts(text: text).verify(on: try KnownHostsTests.key(key), host: host, port: port) }
        }
    }

    static func key(_ text: String) throws -> SSHPublicKey {
        try #require(SSHPublicKey(base64: text.split(separator: " ")[1]))
    }

    static func pin(_ text: String, line: Int, in file: String = "known_hosts") -> KnownHosts.ListedKey {
        let key = try? key(text)
        return KnownHosts.ListedKey(
            location: "\(file):\(line)",
            type: key?.type ?? "",
            fingerprint: key?.fingerprint ?? ""
        )
    }

    static let new = KnownHosts.VerificationResult.unknown(listedTypes: [])

    static let cases: [HostKeyCase] = [
        HostKeyCase("an empty file knows nobody", "", new),
        HostKeyCase("a plain name", "node-1.example \(a)", .trusted),
        HostKeyCase("a comment at the end", "node-1.example \(a) root@node-1 # x", .trusted),
        HostKeyCase("tabs and leading blanks", "  node-1.example\t\(a)", .trusted),
        HostKeyCase("names are case-blind", "Node-1.EXAMPLE \(a)", .trusted, host: "NODE-1.example"),
        HostKeyCase("a list of names", "x,node-1.example,10.0.0.1 \(a)", .trusted, host: "10.0.0.1"),
        HostKeyCase("another name", "node-10.example \(a)", new),
        HostKeyCase("a name is no prefix", "node-1 \(a)", new),
        HostKeyCase("a commented line", "#node-1.example \(a)", new),
        HostKeyCase("the second of two keys", "node-1.example \(b)\nnode-1.example \(a)", .trusted),
        HostKeyCase(
            "other keys of the type",
            "# c\nnode-1.example \(b)\nnode-1.example \(c)",
            .mismatch(expected: [pin(b, line: 2), pin(c, line: 3)])
        ),
        HostKeyCase("a key of another type", "node-1.example \(e)", .unknown(listedTypes: ["ecdsa-sha2-nistp256"])),
        HostKeyCase("the port's own line", "[node-1.example]:2222 \(a)", .trusted, port: 2222),
        HostKeyCase("another port's line", "[node-1.example]:2223 \(a)", new, port: 2222),
        HostKeyCase("a port's line on port 22", "[node-1.example]:2222 \(a)", new),
        HostKeyCase("the bare name vouches on a port", "node-1.example \(a)", .trusted, port: 2222),
        HostKeyCase("the bare name accuses on no port", "node-1.example \(b)", new, port: 2222),
        HostKeyCase("a wildcard", "*.example \(a)", .trusted),
        HostKeyCase("a wildcard in the middle", "node-*.ex*ple \(a)", .trusted),
        HostKeyCase("a question mark", "node-?.example \(a)", .trusted),
        HostKeyCase("too few question marks", "node-?.example \(a)", new, host: "node-12.example"),
        HostKeyCase("a wildcard with a port", "[127.*]:2222 \(a)", .trusted, host: "127.0.1.7", port: 2222),
        HostKeyCase("negation excludes", "*.example,!node-1.example \(a)", new),
        HostKeyCase("negation of others", "*.example,!node-2.example \(a)", .trusted),
        HostKeyCase("negation alone admits nobody", "!node-2.example \(a)", new),
        HostKeyCase("a hashed name", hashed, .trusted),
        HostKeyCase("a hashed address", hashed, .trusted, host: "10.0.0.1"),
        HostKeyCase("a hashed name with a port", hashed, .trusted, host: "node-2.example", port: 2222, key: b),
        HostKeyCase("a name that is not hashed", hashed, new, host: "node-3.example"),
        HostKeyCase("a hashed name with another key", hashed, .mismatch(expected: [pin(a, line: 1)]), key: c),
        HostKeyCase("a revoked key", "@revoked * \(a)", .revoked(pin(a, line: 1))),
        HostKeyCase(
            "revoked and trusted",
            "node-1.example \(a)\n@revoked node-1.example \(a)",
            .revoked(pin(a, line: 2))
        ),
        HostKeyCase("another key is revoked", "node-1.example \(a)\n@revoked * \(b)", .trusted),
        HostKeyCase("only an authority", "@cert-authority *.example \(b)", .certificateAuthorityOnly(pin(b, line: 1))),
        HostKeyCase("an authority beside a key", "@cert-authority * \(b)\nnode-1.example \(a)", .trusted),
        HostKeyCase("an authority's key is no host key", "@cert-authority other \(a)", new),
        HostKeyCase("an unknown marker", "@trusted node-1.example \(a)", new),
        HostKeyCase("a damaged key", "node-1.example ssh-ed25519 AAAA!", new),
        HostKeyCase("a key that is not of its stated type", "* ssh-rsa \(a.split(separator: " ")[1])", new),
        HostKeyCase(
            "unreadable lines before",
            "\nhalf a-line\n@what x \(a)\r\n|1|x|y \(a)\n* \(b)",
            .mismatch(expected: [pin(b, line: 5)])
        ),
    ]

    @Test(arguments: cases) func `a known_hosts file gives the expected verdict`(_ entry: HostKeyCase) throws {
        #expect(try entry.ask() == entry.verdict)
    }

    @Test(arguments: [
        (a, "SHA256:u16CWWlo4D3pnVSalBHn5HsegE/E9adMTbcgalgi1QI"),
        (b, "SHA256:rd2YE0f5cpHU3UPhCE3uDklLClLEGRDrwwrARWcnkVM"),
        (e, "SHA256:EkS3gukOxdNs+rv7AK/XZD5HCzUIoHDlkpWVpDwAA7k"),
    ])
    func `fingerprints are OpenSSH's`(text: String, fingerprint: String) throws {
        let key = try Self.key(text)
        #expect(key.fingerprint == fingerprint && key.text == text)
    }

    @Test func `the listed key types come once each, without markers, in the file's order`() {
        let text = "node-1.example \(Self.e)\nnode-1.example \(Self.a)\n@revoked * \(Self.b)\n*.example \(Self.c)"
        let known = KnownHosts(text: text)
        #expect(known.keyTypes(host: "node-1.example", port: 22).keyTypes == ["ecdsa-sha2-nistp256", "ssh-ed25519"])
        #expect(known.keyTypes(host: "elsewhere", port: 22).keyTypes == [])
    }

    @Test func `listed key types are offered first, RSA with its SHA-2 signatures`() {
        let usual = LibSSH2.OfferedAlgorithms.algorithms(.hostKey, listedTypes: [])
        #expect(usual.starts(with: ["ssh-ed25519", "ecdsa-sha2-nistp256"]))
        let rsaFirst = LibSSH2.OfferedAlgorithms.algorithms(.hostKey, listedTypes: ["ssh-rsa", "unheard-of"])
        #expect(rsaFirst.starts(with: ["rsa-sha2-512", "rsa-sha2-256", "ssh-rsa", "ssh-ed25519"]))
        #expect(!rsaFirst.contains("unheard-of"))
    }
}

/// Parses random and mutated files. The parser must not crash or hang, and must never trust a key that is not listed.
@Suite struct KnownHostsFuzzTests {
    private static let key = "AAAAC3NzaC1lZDI1NTE5AAAAIBCh3qcRzaktSvcsGIIoQ9plGpERWgn5PYcN5VlbbNQp"
    private static let unknownKey = "AAAAC3NzaC1lZDI1NTE5AAAAIBCh3qcRzaktSvcsGIIoQ9plGpERWgn5PYcN5VlbbNQq"
    private static let tokens = [
        "host", "[host]:22", "*", "?", "!", "!*", ",", " ", "\t", "\n", "\r\n", "#", "@revoked", "@cert-authority",
        "@x",
        "|1|", "|", "AAAA", "=", "ssh-ed25519", "ssh-rsa", key, "\0", "ü", "日本", "[", "]", ":", "22", "-1",
        "|1|F1E1KeoE/eEWhi10WpGv4OdiO6Y=|3988QV0VE8wmZL7suNrYQLITLCg=",
        String(repeating: "*", count: 60), String(repeating: "a*", count: 40),
    ]

    private func judge(_ text: String) throws -> KnownHosts.VerificationResult {
        let stranger = try #require(SSHPublicKey(base64: Self.unknownKey))
        let known = KnownHosts(text: text)
        _ = known.verify(on: stranger, host: String(repeating: "a", count: 200), port: 22)
        _ = known.keyTypes(host: "", port: 0)
        return known.verify(on: stranger, host: "host", port: 22)
    }

    @Test(arguments: 0..<300)
    func `random text never makes an unknown key trusted`(seed: Int) throws {
        var generator = SplitMix(seed: UInt64(seed))
        let text = (0..<generator.below(200)).map { _ in Self.tokens[generator.below(Self.tokens.count)] }
        #expect(try judge(text.joined()) != .trusted)
    }

    @Test(arguments: 0..<300)
    func `a mutated file never makes an unknown key trusted`(seed: Int) throws {
        var generator = SplitMix(seed: UInt64(seed) &+ 5_000)
        var bytes = Array("# hosts\nhost,other ssh-ed25519 \(Self.key)\n@revoked * ssh-ed25519 \(Self.key)\n".utf8)
        for _ in 0..<(1 + generator.below(6)) {
            let offset = generator.below(bytes.count)
            switch generator.below(3) {
            case 0: bytes[offset] = UInt8(generator.below(256))
            case 1: bytes.remove(at: offset)
            default: bytes.insert(UInt8(generator.below(256)), at: offset)
            }
        }
        let verdict = try judge(String(decoding: bytes, as: UTF8.self))
        // A mutation may by chance turn the listed key into the unknown key.
        if !String(decoding: bytes, as: UTF8.self).contains(Self.unknownKey) { #expect(verdict != .trusted) }
    }

    @Test func `patterns full of stars take no time`() throws {
        let stars = String(repeating: "*a", count: 200) + "b"
        let text = String(repeating: "\(stars) ssh-ed25519 \(Self.key)\n", count: 50)
        #expect(try judge(text) == .unknown(listedTypes: []))
    }
}
