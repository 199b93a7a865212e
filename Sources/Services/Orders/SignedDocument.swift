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

    /// The text after this line is for the desk alone: see ``WorkOrderFile``. It is no part of the document.
    static let deskPartMarker = "-----FOR THE DESK ONLY-----"
    /// A valid file has no larger number, not even a time in milliseconds. A larger one could overflow and crash the desk.
    private static let largestNumber = 1e14

    private static let begin = "-----BEGIN SSH SIGNATURE-----"
    private static let end = "-----END SSH SIGNATURE-----"

    package init(payload: Data, signatures: [String] = []) { (self.payload, self.signatures) = (payload, signatures) }

    /// Splits a file into the signed document and its signatures.
    ///
    /// - Throws: `WorkOrderRejectedError` if there is other text between the signatures.
    package init(fileContents stored: Data) throws(WorkOrderRejectedError) {
        // Mail programs and Git can change all line ends to CR LF. The signatures are for the text with LF.
        let own = Self.split(stored).document
        let hasCRLF = own.range(of: Data((Self.begin + "\r\n").utf8)) != nil
        let fileContents = hasCRLF ? own.filter { $0 != UInt8(ascii: "\r") } : own
        guard let first = fileContents.range(of: Data(Self.begin.utf8)) else {
            self.init(payload: fileContents)
            return
        }
        let rest = String(decoding: fileContents[first.lowerBound...], as: UTF8.self)
        var signatures: [String] = []
        for part in rest.components(separatedBy: Self.end + "\n") where !part.isEmpty {
            guard part.hasPrefix(Self.begin) else {
                throw WorkOrderRejectedError("has a malformed signature section; recreate the file and sign it again")
            }
            signatures.append(part + Self.end + "\n")
        }
        self.init(payload: Data(fileContents[..<first.lowerBound]), signatures: signatures)
    }

    static func split(_ file: Data) -> (document: Data, deskPart: Data?) {
        guard let marker = file.range(of: Data("\n\(deskPartMarker)".utf8)) else { return (file, nil) }
        return (Data(file[...marker.lowerBound]), Data(file[marker.upperBound...]))
    }

    package mutating func add(_ signature: String) {
        signatures.append(signature.hasSuffix("\n") ? signature : signature + "\n")
    }

    mutating func add(base64 signature: String) { add("\(Self.begin)\n\(signature)\n\(Self.end)") }

    package var fileContents: Data { payload + Data(signatures.joined().utf8) }

    /// The SHA-256 digest of the payload, which identifies the document regardless of its signatures.
    package var digest: String { SHA256.digest(of: payload).hexadecimal }

    /// Decodes the payload. Does not verify the signatures.
    package func read<Value: Decodable>(_ type: Value.Type) throws(WorkOrderRejectedError) -> Value {
        do { return try JSONDecoder().decode(WithStoredMessages<Value>.self, from: payload).value } catch {
            DebugLog.dropped(error)
            throw WorkOrderRejectedError("is not a complete Evenkeel order or report")
        }
    }

    /// Decodes a payload that may be unsigned and damaged.
    package func readUntrusted<Value: Decodable>(_ type: Value.Type) throws(WorkOrderRejectedError) -> Value {
        guard hasOnlyUsableNumbers else {
            throw WorkOrderRejectedError("is not a complete Evenkeel order or report")
        }
        return try read(type)
    }

    private var hasOnlyUsableNumbers: Bool {
        var (isInString, isEscaped, number) = (false, false, [UInt8]())
        let numberBytes = Set("+-.0123456789eE".utf8)
        for byte in payload {
            if isInString {
                isInString = isEscaped || byte != UInt8(ascii: "\"")
                isEscaped = !isEscaped && byte == UInt8(ascii: "\\")
            } else if numberBytes.contains(byte) {
                number.append(byte)
            } else {
                if !number.isEmpty, abs(Double(String(decoding: number, as: UTF8.self)) ?? 0) > Self.largestNumber {
                    return false
                }
                number.removeAll(keepingCapacity: true)
                isInString = byte == UInt8(ascii: "\"")
            }
        }
        return true
    }

    package init(_ value: some Encodable) throws {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        self.init(payload: try encoder.encode(WithStoredMessages(value)) + Data("\n".utf8))
    }
}
