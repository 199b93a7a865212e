import Foundation

/// Describes why a JSON document that users may edit cannot be decoded. The message names the line or the key.
package enum JSONDecodingErrorFormatter {
    /// Describes in one line why the JSON text `document` could not be decoded.
    ///
    /// - Parameter error: the error that `JSONDecoder` has thrown.
    /// - Returns: the cause, without the document's name. Nil if `error` is not a decoding error.
    package static func text(of error: any Error, in document: String) -> String? {
        switch error {
        case DecodingError.keyNotFound(let key, let context):
            "\(keyPath(context.codingPath + [key])) is missing"
        case DecodingError.valueNotFound(_, let context):
            "\(keyPath(context.codingPath)) must have a value, but is null"
        case DecodingError.typeMismatch(let type, let context):
            "\(keyPath(context.codingPath)) must be \(typeDescription(of: type))"
        case DecodingError.dataCorrupted(let context) where context.codingPath.isEmpty:
            syntaxError(document)
        case DecodingError.dataCorrupted(let context):
            "\(keyPath(context.codingPath)) has an invalid value"
        default: nil
        }
    }

    /// Formats a coding path, for example `waves[0].reason`.
    private static func keyPath(_ path: [any CodingKey]) -> String {
        path.reduce(into: "") { text, key in
            if let index = key.intValue {
                text += "[\(index)]"
            } else {
                text += (text.isEmpty ? "" : ".") + key.stringValue
            }
        }
    }

    private static func typeDescription(of type: any Any.Type) -> String {
        switch type {
        case is String.Type: "a string"
        case is Bool.Type: "true or false"
        case is Int.Type, is Int64.Type: "an integer"
        case is Double.Type: "a number"
        case is [Any].Type: "a list"
        default: "an object"
        }
    }

    /// Finds the line of a syntax error. `JSONDecoder` does not report the position, but `JSONSerialization` does.
    private static func syntaxError(_ document: String) -> String {
        do { _ = try JSONSerialization.jsonObject(with: Data(document.utf8)) } catch {
            let reason = (error as NSError).userInfo["NSDebugDescription"] as? String ?? ""
            let position = reason.firstMatch(of: /character (\d+)/).flatMap { Int($0.1) }
            let before = position.map { document.utf8.prefix($0) } ?? document.utf8[...]
            let line = before.count { $0 == UInt8(ascii: "\n") } + 1
            return position == nil
                ? "unexpected end of file on line \(line)"
                : "invalid JSON on line \(line) (check for a missing comma or quote, or a comment)"
        }
        return "not valid JSON"
    }
}
