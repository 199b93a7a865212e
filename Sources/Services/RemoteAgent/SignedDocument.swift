package import Foundation
import LibCrypto
import Support

/// A JSON text with signatures below it, as `ssh-keygen -Y sign` makes them: one file that can be carried.
package struct SignedDocument: Hashable, Sendable {
    /// The bytes that were signed.
    package let payload: Data
    /// Each in its armour.
    package private(set) var signatures: [String]

    private static let begin = "-----BEGIN SSH SIGNATURE-----"
    private static let end = "-----END SSH SIGNATURE-----"

    package init(payload: Data, signatures: [String] = []) { (self.payload, self.signatures) = (payload, signatures) }

    /// - Throws: `OrderRefusal` where something else stands among the signatures.
    package init(fileContents: Data) throws(AgentOrderRejectedError) {
        guard let first = fileContents.range(of: Data(Self.begin.utf8)) else {
            self.init(payload: fileContents)
            return
        }
        let rest = String(decoding: fileContents[first.lowerBound...], as: UTF8.self)
        var signatures: [String] = []
        for part in rest.components(separatedBy: Self.end + "\n") where !part.isEmpty {
            guard part.hasPrefix(Self.begin) else {
                throw AgentOrderRejectedError("has something else among its signatures")
            }
            signatures.append(part + Self.end + "\n")
        }
        self.init(payload: Data(fileContents[..<first.lowerBound]), signatures: signatures)
    }

    package mutating func add(_ signature: String) {
        signatures.append(signature.hasSuffix("\n") ? signature : signature + "\n")
    }

    package var fileContents: Data { payload + Data(signatures.joined().utf8) }

    /// The SHA-256 of the payload identifies the text. It does not depend on the signatures.
    var digest: String { SHA256.digest(of: payload).hexadecimal }

    /// Reads what was signed.
    package func read<Value: Decodable>(_ type: Value.Type) throws(AgentOrderRejectedError) -> Value {
        do { return try JSONDecoder().decode(type, from: payload) } catch {
            DebugLog.dropped(error)
            throw AgentOrderRejectedError("is no \(type) of Evenkeel, or not a whole one")
        }
    }

    package init(_ value: some Encodable) throws {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        self.init(payload: try encoder.encode(value) + Data("\n".utf8))
    }
}
