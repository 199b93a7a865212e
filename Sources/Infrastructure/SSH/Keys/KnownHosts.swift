// The trusted host keys, as OpenSSH's `known_hosts` files list them (sshd(8), SSH_KNOWN_HOSTS FILE FORMAT).

/// A parsed `known_hosts` file.
package struct KnownHosts: Sendable {
    /// A key in `known_hosts`, with its file and line.
    package struct ListedKey: Sendable, Hashable {
        /// File and line, such as `known_hosts:12`.
        package let location: String
        /// The key's type, such as `ssh-ed25519`.
        package let type: String
        /// The key's fingerprint, `SHA256:…`.
        package let fingerprint: String
    }

    /// The result of checking a server's key against `known_hosts`.
    package enum VerificationResult: Sendable, Equatable {
        /// The key is listed for this host.
        case trusted
        /// The key is not listed. `listedTypes` are the types of any other keys of this host.
        case unknown(listedTypes: [String])
        /// `known_hosts` lists keys of this type for the host, but the server has sent a different key.
        case mismatch(expected: [ListedKey])
        /// The key is marked `@revoked`.
        case revoked(ListedKey)
        /// The host is listed only through a certificate authority, which libssh2 cannot check.
        case certificateAuthorityOnly(ListedKey)
    }

    /// The name of the first `known_hosts` file that was loaded, for error messages.
    package let source: String
    private var entries: [Entry] = []
    private var indexOfPlainNames: [String: [Int]] = [:]
    private var patternEntries: [Int] = []

    /// Parses the text of a file. Invalid lines are ignored.
    package init(text: String, source: String = "known_hosts") {
        self.source = source
        append(text, source: source)
    }

    /// Adds the entries of another file.
    package mutating func append(_ text: String, source: String) {
        let lines = text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
        for (offset, line) in lines.enumerated() { append(line: line, number: offset + 1, source: source) }
    }

    mutating func append(line: Substring, number: Int, source: String) {
        let fields = line.split(whereSeparator: \.isWhitespace)
        guard let first = fields.first, !first.hasPrefix("#") else { return }
        // Ignore an invalid line, as OpenSSH does.
        guard let entry = Entry(fields: fields, location: "\(source):\(number)") else { return }
        if let names = entry.names.plainNames {
            for name in names { indexOfPlainNames[name, default: []].append(entries.count) }
        } else {
            patternEntries.append(entries.count)
        }
        entries.append(entry)
    }

    /// The name under which a server is listed: `host` for port 22, otherwise `[host]:port`.
    package static func name(host: String, port: Int) -> String { port == 22 ? host : "[\(host)]:\(port)" }

    /// Checks a server's host key.
    ///
    /// As in OpenSSH, a key listed without a port is trusted on all ports. A different key on port 2222, for example,
    /// is not a mismatch with that entry. That port might belong to another SSH server.
    package func verify(on key: SSHPublicKey, host: String, port: Int) -> VerificationResult {
        let listed = entries(for: Self.name(host: host, port: port))
        let bareHostEntries = port == 22 ? [] : entries(for: host)
        if let revoked = (listed + bareHostEntries).first(where: { $0.marker == .revoked && $0.key == key }) {
            return .revoked(listedKey(revoked))
        }
        let plain = listed.filter { $0.marker == nil }
        if (plain + bareHostEntries.filter { $0.marker == nil }).contains(where: { $0.key == key }) { return .trusted }
        let sameType = plain.filter { $0.key.type == key.type }
        if !sameType.isEmpty { return .mismatch(expected: sameType.map(listedKey)) }
        if plain.isEmpty, let authority = listed.first(where: { $0.marker == .certificateAuthority }) {
            return .certificateAuthorityOnly(listedKey(authority))
        }
        return .unknown(listedTypes: plain.map(\.key.type))
    }

    /// The key types that are listed for a server.
    func keyTypes(host: String, port: Int) -> KnownHostKeyTypes {
        let listed = allEntries(host: host, port: port)
        var seen: Set<String> = []
        return KnownHostKeyTypes(
            keyTypes: listed.filter { $0.marker == nil }.map(\.key.type).filter { seen.insert($0).inserted },
            hasOnlyCertAuthority: listed.contains { $0.marker == .certificateAuthority }
                && !listed.contains { $0.marker == nil }
        )
    }

    /// Returns the `known_hosts` lines that apply to this server. Each line is rewritten to use the host name without a
    /// port.
    func lines(host: String, port: Int) -> [String] {
        allEntries(host: host, port: port).map { entry in
            (entry.marker.map { "\($0.rawValue) " } ?? "") + "\(host) \(entry.key.text)"
        }
    }

    /// The entries for the host with its port, and for the host without a port.
    private func allEntries(host: String, port: Int) -> [Entry] {
        entries(for: Self.name(host: host, port: port)) + (port == 22 ? [] : entries(for: host))
    }

    private func entries(for name: String) -> [Entry] {
        let name = name.lowercased()
        let indices = (indexOfPlainNames[name] ?? []) + patternEntries.filter { entries[$0].names.match(name) }
        return indices.sorted().map { entries[$0] }
    }

    private func listedKey(_ entry: Entry) -> ListedKey {
        ListedKey(location: entry.location, type: entry.key.type, fingerprint: entry.key.fingerprint)
    }
}
