import Foundation

/// A file of allowed signers that says no more than who may sign what, each with a key of their own.
///
/// Anything beyond that, such as patterns, dates or authorities, is left to `ssh-keygen`.
struct AllowedSignersFile {
    private struct Signer {
        var name: String
        /// Nil for everything.
        var purposes: [String]?
    }

    private var signers: [[UInt8]: Signer] = [:]

    /// - Returns: nil where the file says more.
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
                guard let purposes = Self.purposes(option) else { return nil }
                signer.purposes = purposes
            }
            signers[Array(key)] = signer
        }
    }

    /// Those of `namespaces="…"`, and nil for any other option.
    private static func purposes(_ option: String) -> [String]? {
        let start = "namespaces=\""
        guard option.hasPrefix(start), option.hasSuffix("\""), option.count > start.count + 1 else { return nil }
        let list = option.dropFirst(start.count).dropLast()
        guard list.allSatisfy({ !"*?!\"\\".contains($0) }) else { return nil }
        return list.split(separator: ",", omittingEmptySubsequences: false).map(String.init)
    }

    /// Whose key it is; nil for a stranger, and for one who may not sign for this purpose.
    func name(of key: [UInt8], for purpose: String) -> String? {
        guard let signer = signers[key], signer.purposes?.contains(purpose) != false else { return nil }
        return signer.name
    }
}
