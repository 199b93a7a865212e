import Foundation
import TestSupport

/// A TLS-terminating proxy in front of a plain server, implemented with socat.
package struct TLSProxy {
    /// The server certificate in PEM format.
    package var certificate: String
    package var key: String
    /// The CA that must have signed client certificates. Nil if clients need no certificate.
    package var authority: String?

    package init(certificate: String, key: String, authority: String? = nil) {
        (self.certificate, self.key, self.authority) = (certificate, key, authority)
    }

    /// - Parameters:
    ///   - port: The port of the plain server.
    ///   - body: Receives the TLS port.
    package func serve<Value>(
        to port: Int,
        on host: String = "127.0.0.1",
        _ body: (Int) async throws -> Value
    ) async throws -> Value {
        let folder = FileManager.default.temporaryDirectory.appendingPathComponent("evenkeel-tls-\(UUID().uuidString)")
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(at: folder) }
        func file(_ name: String, _ text: String) throws -> String {
            let file = folder.appendingPathComponent(name)
            try Data(text.utf8).write(to: file)
            return "\(name)=\(file.path)"
        }
        let own = FreePort.take()
        var options = ["OPENSSL-LISTEN:\(own)", "bind=\(host)", "reuseaddr", "fork"]
        options += [try file("cert", certificate), try file("key", key), "verify=\(authority == nil ? 0 : 1)"]
        if let authority { options.append(try file("cafile", authority)) }
        let relay = try ChildProcess(
            "/usr/bin/socat",
            ["-lf/dev/null", options.joined(separator: ","), "TCP:127.0.0.1:\(port)"]
        )
        defer { relay.terminate() }
        try await relay.listens(on: own)
        return try await body(own)
    }
}
