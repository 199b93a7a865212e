import Synchronization

/// A `known_hosts` file that receives the keys of new servers. Many connections may share the file.
package final class KnownHostsFile: Sendable {
    package let path: String
    private let state: Mutex<(known: KnownHosts, added: Int)>

    /// Loads the trusted keys from the `known_hosts` files.
    ///
    /// - Parameters:
    ///   - path: the file to which new keys are added. A missing file is created when the first key is added.
    ///   - others: additional, read-only files.
    /// - Throws: ``SSHError/fileUnreadable(path:reason:)`` for a file that exists and cannot be read.
    package init(_ path: String, others: [String] = []) throws(SSHError) {
        self.path = path
        var known = KnownHosts(text: try Self.text(of: path), source: path)
        for other in others { known.append(try Self.text(of: other), source: other) }
        state = Mutex((known, 0))
    }

    var known: KnownHosts { state.withLock { $0.known } }

    private static func text(of path: String) throws(SSHError) -> String {
        do { return String(decoding: try POSIXCalls.contents(ofFile: path, limit: 64 << 20), as: UTF8.self) } catch {
            if error.isNoSuchFile { return "" }
            throw .fileUnreadable(path: path, reason: error.reason)
        }
    }

    /// Throws unless the key is trusted. A new server's key is first written to disk.
    ///
    /// A mutex covers the check and the write, so that two concurrent connections cannot accept different keys.
    func verify(_ key: SSHPublicKey, of endpoint: SSHEndpoint) throws(SSHError) {
        try state.withLock { state throws(SSHError) in
            let known = state.known
            try HostKeyPolicy.verify(key, of: endpoint, known) { _ throws(SSHError) in
                let line = "\(endpoint.knownHostsName) \(key.text)"
                do throws(SystemCallError) { try POSIXCalls.appendLine(line, toFile: path) } catch {
                    throw .hostKeyNotRecorded(endpoint, fingerprint: key.fingerprint, reason: error.reason)
                }
                state.added += 1
                state.known.append(line: line[...], number: state.added, source: "\(path) (new)")
            }
        }
    }
}
