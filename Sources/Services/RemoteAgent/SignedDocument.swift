import ClusterModel
package import Foundation
import LibCrypto
import Support

/// A JSON document followed by its `ssh-keygen -Y sign` signatures, in one file.
package struct SignedDocument: Hashable, Sendable {
    /// The bytes that were signed.
    package let payload: Data
    /// The signatures, each with its BEGIN and END lines.
    package private(set) var signatures: [String]

    private static let begin = "-----BEGIN SSH SIGNATURE-----"
    private static let end = "-----END SSH SIGNATURE-----"

    package init(payload: Data, signatures: [String] = []) { (self.payload, self.signatures) = (payload, signatures) }

    /// Splits a file into the signed document and its signatures.
    ///
    /// - Throws: `WorkOrderRejectedError` if there is other text between the signatures.
    package init(fileContents stored: Data) throws(WorkOrderRejectedError) {
        // Mail programs and Git can change all line ends to CR LF. The signatures are for the text with LF.
        let hasCRLF = stored.range(of: Data((Self.begin + "\r\n").utf8)) != nil
        let fileContents = hasCRLF ? stored.filter { $0 != UInt8(ascii: "\r") } : stored
        guard let first = fileContents.range(of: Data(Self.begin.utf8)) else {
            self.init(payload: fileContents)
            return
        }
        let rest = String(decoding: fileContents[first.lowerBound...], as: UTF8.self)
        var signatures: [String] = []
        for part in rest.components(separatedBy: Self.end + "\n") where !part.isEmpty {
            guard part.hasPrefix(Self.begin) else {
                throw WorkOrderRejectedError("has something else among its signatures")
            }
            signatures.append(part + Self.end + "\n")
        }
        self.init(payload: Data(fileContents[..<first.lowerBound]), signatures: signatures)
    }

    package mutating func add(_ signature: String) {
        signatures.append(signature.hasSuffix("\n") ? signature : signature + "\n")
    }

    package var fileContents: Data { payload + Data(signatures.joined().utf8) }

    /// The SHA-256 digest of the payload, which identifies the document regardless of its signatures.
    var digest: String { SHA256.digest(of: payload).hexadecimal }

    /// Decodes the payload. Does not verify the signatures.
    package func read<Value: Decodable>(_ type: Value.Type) throws(WorkOrderRejectedError) -> Value {
        do { return try JSONDecoder().decode(WithStoredMessages<Value>.self, from: payload).value } catch {
            DebugLog.dropped(error)
            throw WorkOrderRejectedError("is not a complete order or report of Evenkeel")
        }
    }

    package init(_ value: some Encodable) throws {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        self.init(payload: try encoder.encode(WithStoredMessages(value)) + Data("\n".utf8))
    }
}
