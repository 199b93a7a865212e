import Foundation
import Subprocess
import SystemPackage
import TestSupport
import Testing

@testable import Orders

/// Tests the Git transport with an untrusted repository, and after Git was killed.
struct GitOrderTransportTests {
    private static func with(
        _ script: String,
        _ body: (String, GitWorkOrderTransport) async throws -> Void
    ) async throws {
        let begin =
            "git init --quiet -b orders box && cd box && git config user.name kim && git config user.email kim@x\n"
        try await inFolder { folder in
            let made = try await Subprocess.run(
                .path("/bin/sh"),
                arguments: ["-ec", begin + script + "\ngit add . && git commit --quiet -m orders"],
                workingDirectory: FilePath(folder),
                output: .discarded,
                error: .string(limit: 1 << 16)
            )
            try #require(made.terminationStatus.isSuccess, "\(made.standardError)")
            try await body(
                folder,
                GitWorkOrderTransport(
                    url: "\(folder)/box",
                    branch: "orders",
                    reportsBranch: nil,
                    folder: "\(folder)/own"
                )
            )
        }
    }

    @Test func `the fetch of an oversized repository is aborted and leaves no temporary files`() async throws {
        try await Self.with("echo order > 1.order; head -c 3000000 /dev/urandom > big") { folder, transport in
            var transport = transport
            transport.maxFileBytes = 1 << 20
            await #expect(throws: (any Error).self) { try await transport.orders() }
            try FileManager.default.removeItem(atPath: "\(folder)/box")
            await #expect(throws: (any Error).self) { try await transport.orders() }
            let left = try FileManager.default.subpathsOfDirectory(atPath: "\(folder)/own")
            #expect(!left.contains { $0.contains("tmp_") }, "\(left)")
        }
    }

    @Test func `stale locks of a killed Git process do not block a fetch`() async throws {
        let locks = "mkdir -p ../own/refs/heads; touch ../own/config.lock ../own/refs/heads/orders.lock"
        try await Self.with("echo order > 1.order; \(locks)") { _, transport async throws in
            #expect(try await transport.orders().map(\.name) == ["1.order"])
        }
    }

    /// An HTTP server that requires a login. On each request, it records the arguments of all processes.
    private static let server = """
        read -r request
        while read -r line && test "$line" != "$(printf '\\r')"; do
            case $line in "Authorization: Basic $LOGIN"*) isKnown=yes ;; esac
        done
        cat /proc/[0-9]*/cmdline 2>/dev/null | tr '\\0' ' ' >>"$SEEN"
        if test "$isKnown"; then
            printf 'HTTP/1.0 200 OK\\r\\n\\r\\n%040d\\trefs/heads/other\\n' 1
        else
            printf 'HTTP/1.0 401 No\\r\\nWWW-Authenticate: Basic realm="x"\\r\\n\\r\\n'
        fi
        """

    @Test(arguments: [("kim:s3%20cret", "kim:s3 cret"), ("token-s3cret", "token-s3cret:")])
    func `a password or token in the URL reaches the server but appears in no process arguments`(
        written: String,
        login: String
    ) async throws {
        try await inFolder { folder in
            try Data(Self.server.utf8).write(to: URL(fileURLWithPath: "\(folder)/server"))
            let port = FreePort.take()
            _ = try await Subprocess.run(
                .name("socat"),
                arguments: [
                    "-d", "-d", "TCP-LISTEN:\(port),bind=127.0.0.1,fork,reuseaddr", "EXEC:sh \(folder)/server",
                ],
                environment: .inherit.updating([
                    "SEEN": "\(folder)/seen", "LOGIN": Data(login.utf8).base64EncodedString(),
                ]),
                input: .none,
                output: .discarded,
                error: .sequence
            ) { socat in
                for try await line in socat.standardError.strings() where line.contains("listening on") { break }
                let url = "http://\(written)@127.0.0.1:\(port)/box.git"
                let transport = GitWorkOrderTransport(
                    url: url,
                    branch: "orders",
                    reportsBranch: nil,
                    folder: "\(folder)/own"
                )
                #expect(try await transport.orders().isEmpty)
                try socat.send(signal: .terminate)
            }
            let seen = try String(contentsOfFile: "\(folder)/seen", encoding: .utf8)
            #expect(seen.contains("ls-remote") && !seen.contains("cret@") && !seen.contains("s3cret"), "\(seen)")
        }
    }
}
