import Foundation

/// Parses a simple `allowed_signers` file: one Ed25519 key for each line, with optional namespaces.
///
/// Files with patterns, dates or certificate authorities are left to `ssh-keygen`.
struct AllowedSignersFile {
    private struct Signer {
        var name: String
        /// The allowed signature namespaces. Nil allows all.
        var namespaces: [String]?
    }

    private var signers: [[UInt8]: Signer] = [:]

    /// Parses the text of an `allowed_signers` file.
    ///
    /// - Returns: nil if the file contains anything except plain Ed25519 keys and namespaces, for example patterns or
    ///   dates.
    init?(_ text: String) {
        for line in text.split(whereSeparator: \.isNewline) {
            let fields = line.split(whereSeparator: { $0 == " " || $0 == "\t" }).map(String.init)
            guard let name = fields.first, !name.hasPrefix("#") else { continue }
            guard fields.count >= 3, name.allSatisfy({ !"*?!\",".contains($0) }) else { return nil }
            let option = fields[1] == "ssh-ed25519" ? nil : fields[1]
            let rest = fields.dropFirst(option == nil ? 1 : 2)
            guard rest.count >= 2, rest.first == "ssh-ed25519",
                let key = Data(base64Encoded: rest[rest.startIndex + 1]),
                signers[Array(key)] == nil
            else { return nil }
            var signer = Signer(name: name)
            if let option {
                guard let purposes = Self.parseNamespaces(option) else { return nil }
                signer.namespaces = purposes
            }
            signers[Array(key)] = signer
        }
    }

    /// Describes the first line that `ssh-keygen` passes over because of a common mistake. Nil if there is none.
    static func firstMistake(in text: String) -> (line: Int, problem: String)? {
        for (index, line) in text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).enumerated() {
            let fields = line.split(whereSeparator: \.isWhitespace)
            guard let first = fields.first, !first.hasPrefix("#") else { continue }
            // The Base64 text of every public key begins with the length of its type.
            guard let key = fields.firstIndex(where: { $0.hasPrefix("AAAA") }), key > 0 else {
                return (
                    index + 1, "was ignored because it has no public key. Write that line as `NAME ssh-ed25519 AAAA…`"
                )
            }
            if key == 1 {
                return (index + 1, "was ignored because it has no signer name. Add the name before the public key")
            }
            if fields[..<key].joined().contains(where: { "\u{2018}\u{2019}\u{201C}\u{201D}\u{201E}".contains($0) }) {
                return (
                    index + 1, "was ignored because it contains curly quotes. Replace them with straight quotes (\")"
                )
            }
        }
        return nil
    }

    /// Returns the fingerprints of each person's keys, for a file with any options. It omits only keys that surely
    /// cannot sign an order. Nil if a certificate authority can add people.
    ///
    /// - Parameter day: today, as `YYYYMMDD`.
    static func keysOfEachPerson(in text: String, on day: String) -> [[String]]? {
        var keys: [Substring: [String]] = [:]
        for line in text.split(whereSeparator: \.isNewline) {
            let fields = line.split(whereSeparator: \.isWhitespace)
            guard let index = fields.firstIndex(where: { $0.hasPrefix("AAAA") }), index > 1, !fields[0].hasPrefix("#"),
                let key = Data(base64Encoded: String(fields[index]))
            else { continue }
            let options = fields[1..<index].joined(separator: " ")
            if options.lowercased().contains("cert-authority") { return nil }
            if let end = options.firstMatch(of: /valid-before="(\d{8})/), String(end.1) < day { continue }
            if parseNamespaces(String(fields[1]))?.contains(WorkOrderSignatures.SignatureNamespace.order.rawValue)
                == false
            {
                continue
            }
            keys[fields[0], default: []].append(SSHSignature.fingerprint(ofKey: Array(key)))
        }
        return keys.values.sorted { $0.lexicographicallyPrecedes($1) }
    }

    /// Parses `namespaces="…"`. Nil for any other option.
    private static func parseNamespaces(_ option: String) -> [String]? {
        let start = "namespaces=\""
        guard option.hasPrefix(start), option.hasSuffix("\""), option.count > start.count + 1 else { return nil }
        let list = option.dropFirst(start.count).dropLast()
        guard list.allSatisfy({ !"*?!\"\\".contains($0) }) else { return nil }
        return list.split(separator: ",", omittingEmptySubsequences: false).map(String.init)
    }

    /// The name of the key's owner. Nil if the key is unknown, or may not sign in this namespace.
    func name(of key: [UInt8], for namespace: String) -> String? {
        guard let signer = signers[key], signer.namespaces?.contains(namespace) != false else { return nil }
        return signer.name
    }
}
