// Tests private keys, retry pauses, output limits and error messages.
import Foundation
import Testing

@testable import SSH

@Suite struct SSHValueTests {
    // MARK: Private keys

    @Test func `an OpenSSH key shows its type and public half`() throws {
        let key = try SSHPrivateKey(path: testData("ed25519_plain"), passphrase: nil)
        #expect(key.type == "ssh-ed25519")
        #expect(key.authorizedKeysLine == KnownHostsTests.a)
        #expect(!key.isEncrypted)
    }

    @Test func `an encrypted OpenSSH key shows its public half, too`() throws {
        let path = testData("ed25519_encrypted")
        #expect(throws: SSHError.keyNeedsPassphrase(path: path)) { try SSHPrivateKey(path: path, passphrase: nil) }
        #expect(throws: SSHError.wrongPassphrase(path: path)) { try SSHPrivateKey(path: path, passphrase: "anything") }
        let outside = try SSHPrivateKey.publicInfo(path)
        #expect(outside.isEncrypted)
        #expect(outside.publicKey?.type == "ssh-ed25519")
    }

    @Test(arguments: [
        ("-----BEGIN RSA PRIVATE KEY-----\nMIIE\n-----END RSA PRIVATE KEY-----", true, false),
        ("-----BEGIN RSA PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\n\nMIIE", true, true),
        ("-----BEGIN EC PRIVATE KEY-----\r\nMHcC\r\n", false, false),
        ("-----BEGIN PRIVATE KEY-----\nMC4C\n", false, false),
        ("comment\n-----BEGIN ENCRYPTED PRIVATE KEY-----\nMIIF\n", false, true),
    ])
    func `a PEM key says whether it is RSA and encrypted`(text: String, isRSA: Bool, isEncrypted: Bool) throws {
        let key = try SSHPrivateKey(text: text, path: "id", passphrase: "x")
        #expect(key.isRSA == isRSA)
        #expect(key.isEncrypted == isEncrypted)
        #expect(key.authorizedKeysLine == nil)
    }

    @Test(arguments: [
        ("", "no private key found"),
        ("ssh-ed25519 AAAA comment", "no private key found"),
        ("-----BEGIN OPENSSH PRIVATE KEY-----\nAAAA\n-----END OPENSSH PRIVATE KEY-----", "the file is corrupt"),
        ("-----BEGIN OPENSSH PRIVATE KEY-----\n%%%\n-----END OPENSSH PRIVATE KEY-----", "the file is corrupt"),
    ])
    func `a file without a usable key says why`(text: String, reason: String) {
        #expect(throws: SSHError.keyUnusable(path: "id", reason: reason)) {
            try SSHPrivateKey(text: text, path: "id", passphrase: nil)
        }
    }

    @Test func `a missing key file says so`() {
        #expect(throws: SSHError.keyUnreadable(path: "/no/such/key", reason: "No such file or directory")) {
            try SSHPrivateKey(path: "/no/such/key", passphrase: nil)
        }
    }

    // MARK: Pauses

    @Test(arguments: [(1, 100), (2, 200), (3, 400), (4, 500), (60, 500)])
    func `pauses double up to the longest`(attempt: Int, milliseconds: Int) {
        for (jitter, share) in [(0.0, 0.5), (0.5, 0.75), (1.0, 1.0)] {
            let policy = SSHRetryPolicy(firstPause: .milliseconds(100), maxPause: .milliseconds(500)) { jitter }
            #expect(policy.pause(afterAttempt: attempt) == .milliseconds(milliseconds) * share)
        }
    }

    // MARK: Output

    @Test(arguments: [(0, 0), (1, 0), (4, 0), (5, 1), (9, 5), (100, 96)])
    func `a limit of four bytes keeps two at each end`(count: Int, dropped: Int) {
        let bytes = (0..<count).map { UInt8($0) }
        for chunk in [1, 3, 200] {
            var collector = OutputCollector(limit: 4)
            for start in stride(from: 0, to: count, by: chunk) {
                bytes[start..<min(start + chunk, count)].withUnsafeBytes { collector.append($0) }
            }
            let captured = collector.captured
            #expect(captured.droppedBytes == dropped)
            #expect(captured.bytes == (dropped == 0 ? bytes : Array(bytes.prefix(2) + bytes.suffix(2))))
        }
    }

    @Test func `a limit of zero keeps no output`() {
        var collector = OutputCollector(limit: 0)
        [UInt8](repeating: 1, count: 10).withUnsafeBytes { collector.append($0) }
        #expect(collector.captured == SSHCapturedOutput(head: [], tail: [], droppedBytes: 10))
    }

    @Test func `text marks what was dropped`() {
        #expect(SSHCapturedOutput(head: [97], tail: [], droppedBytes: 0).text == "a")
        #expect(SSHCapturedOutput(head: [97], tail: [122], droppedBytes: 7).text == "a\n[7 bytes dropped]\nz")
    }

    // MARK: Error texts

    static let endpoint = SSHEndpoint(host: "node-1", port: 2222, user: "ops")
    static let pin = KnownHosts.ListedKey(location: "known_hosts:7", type: "ssh-ed25519", fingerprint: "SHA256:old")

    static let who = "ops@node-1:2222"
    static let new = "SHA256:new"

    static let texts: [(SSHError, [String])] = [
        (.connectionRefused(endpoint), [who, "refused", "port 2222"]),
        (.unreachable(endpoint, reason: "No route to host"), [who, "No route to host"]),
        (.localSetupFailed(endpoint, reason: "ended: no route"), [who, "ended: no route", "check the ssh config"]),
        (.timedOut(endpoint, .connect, after: .seconds(3)), [who, "TCP", "3.0 seconds"]),
        (.timedOut(endpoint, .banner, after: .seconds(3)), ["banner"]), (.noBanner(endpoint), [who, "MaxStartups"]),
        (.handshakeFailed(endpoint, reason: "no common cipher"), [who, "no common cipher"]),
        (unknown(listed: []), [who, new, "kh", "--accept-new-host-keys"]),
        (unknown(listed: ["ssh-rsa"]), [new, "ssh-rsa"]),
        (
            .hostKeyMismatch(endpoint, type: "t", fingerprint: new, expected: [pin]),
            [who, new, "SHA256:old", "hosts:7"]
        ),
        (.hostKeyRevoked(endpoint, pin), [who, "revoked", "known_hosts:7"]),
        (.hostCertificateUnsupported(endpoint, pin), [who, "authority", "known_hosts:7"]),
        (.hostKeyNotRecorded(endpoint, fingerprint: new, reason: "disk full"), [new, "disk full"]),
        (.keyUnreadable(path: "/k", reason: "Permission denied"), ["/k", "Permission denied"]),
        (.keyUnusable(path: "/k", reason: "empty"), ["/k", "empty"]),
        (.keyNeedsPassphrase(path: "/k"), ["/k", "passphrase"]), (.wrongPassphrase(path: "/k"), ["/k", "passphrase"]),
        (
            refused(["publickey (/k)"], ["publickey", "password"], isOld: false),
            [who, "/k", "password", "authorized_keys"]
        ),
        (refused(["publickey (/k)"], ["password"], isOld: false), [who, "/k", "password", "ControlMaster"]),
        (refused([], [], isOld: true), ["nothing", "ed25519", "ssh-add"]),
        (.connectionLost(endpoint, reason: "reset"), [who, "reset"]), (.connectionClosed(endpoint), [who, "closed"]),
        (.channelRefused(endpoint, reason: "prohibited"), [who, "prohibited", "MaxSessions"]),
        (.commandRefused(endpoint), [who, "ForceCommand"]), (.portUnusable(reason: "busy"), ["127.0.0.1", "busy"]),
        (.commandTimedOut(endpoint, after: .seconds(9)), [who, "9.0 seconds"]),
        (.libraryUnavailable(reason: "code 7"), ["libssh2", "code 7"]),
    ]

    static func unknown(listed: [String]) -> SSHError {
        .hostKeyUnknown(endpoint, type: "t", fingerprint: new, listedTypes: listed, source: "kh")
    }

    static func refused(_ tried: [String], _ offered: [String], isOld: Bool) -> SSHError {
        .authenticationRefused(endpoint, tried: tried, offered: offered, rsaSignatureTooOld: isOld)
    }

    @Test(arguments: texts)
    func `an error gives the location, the cause and a fix in one line`(error: SSHError, parts: [String]) {
        for part in parts { #expect(error.description.contains(part)) }
        #expect(!error.description.contains("\n"))
        #expect(error.description.count > 40)
        #expect(error.isRetryable == (error == .noBanner(Self.endpoint)))
    }

    @Test func `an endpoint reads as ssh writes it`() {
        #expect(SSHEndpoint(host: "h", user: "u").description == "u@h")
        #expect(SSHEndpoint(host: "h", user: "u").knownHostsName == "h")
        #expect(Self.endpoint.knownHostsName == "[node-1]:2222")
    }
}
