/// An error in JSON text, with its position.
struct JSONError: Error, Hashable, CustomStringConvertible {
    enum Kind: Hashable {
        /// The input ends in the middle of a value.
        case truncated
        case unexpected(String)
        /// A selector has an unknown `operator`, probably from a newer Kubernetes.
        case unknownOperator(String)
    }

    var kind: Kind
    /// The byte offset, counted from 0.
    var offset: Int
    /// The line of the error. Lines and columns are counted from 1, and columns count bytes.
    var line: Int
    var column: Int
    /// The Kubernetes object that contains the error, for example `Pod shop/web-1`.
    var objectName: String?

    var description: String {
        let prefix = objectName.map { "\($0): " } ?? ""
        return switch kind {
        case .truncated: "\(prefix)truncated JSON at line \(line) column \(column)"
        case .unknownOperator(let word):
            "\(prefix)unknown operator \u{201C}\(word)\u{201D} at line \(line) column \(column)"
        case .unexpected(let what): "\(prefix)unexpected JSON at line \(line) column \(column): \(what)"
        }
    }
}
