/// An error in JSON text, with its position.
struct JSONError: Error, Hashable, CustomStringConvertible {
    enum Kind: Hashable {
        /// The input ends in the middle of a value.
        case truncated
        case unexpected(String)
        /// A selector uses an operator that Evenkeel does not know, instead of `In`, `Exists` and so on. The operator
        /// probably comes from a newer Kubernetes.
        case unknownOperator(String)
    }

    var kind: Kind
    /// The byte offset, counted from 0.
    var offset: Int
    /// The line and the column count from 1. The column counts bytes.
    var line: Int
    var column: Int
    /// The Kubernetes object that contains the error, for example `Pod shop/web-1`.
    var subject: String?

    var description: String {
        let prefix = subject.map { "\($0): " } ?? ""
        return switch kind {
        case .truncated: "\(prefix)truncated JSON at line \(line) column \(column)"
        case .unknownOperator(let word): "\(prefix)unknown operator \(word) at line \(line) column \(column)"
        case .unexpected(let what): "\(prefix)unexpected JSON at line \(line) column \(column): \(what)"
        }
    }
}
