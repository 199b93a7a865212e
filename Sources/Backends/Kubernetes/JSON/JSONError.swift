/// Where JSON text is broken, and how.
struct JSONError: Error, Hashable, CustomStringConvertible {
    enum Kind: Hashable {
        /// The bytes end before the value does.
        case truncated
        case unexpected(String)
        /// A selector with an operator of a newer Kubernetes.
        case unknownOperator(String)
    }

    var kind: Kind
    /// In bytes, from 0.
    var offset: Int
    /// From 1; the column counts bytes.
    var line: Int
    var column: Int
    /// The object that it is in: `Pod shop/web-1`.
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
