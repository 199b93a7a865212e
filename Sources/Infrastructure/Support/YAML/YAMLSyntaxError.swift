package import Yams

/// The reason why a text cannot be read as YAML, in one line. It never quotes the text, which may have secrets.
package struct YAMLSyntaxError: Error {
    package var problem: String
    /// The position, counted from 1. Nil if unknown.
    package var line: Int?
    package var column: Int?
    /// The error of the YAML library. Nil if the syntax is right, and the text is refused for another reason.
    package var cause: YamlError?

    init(_ problem: String, at mark: Mark?) {
        (self.problem, line, column) = (problem, mark?.line, mark?.column)
    }

    init(_ error: any Error) {
        switch error as? YamlError {
        case .parser(_, let problem, let mark, _) where problem.hasPrefix("Maximum nesting level"):
            self.init(YAMLAliasResolver.tooDeep, at: mark)
            return
        case .scanner(_, let problem, let mark, _), .parser(_, let problem, let mark, _),
            .composer(_, let problem, let mark, _):
            self.init(problem, at: mark)
        case .duplicatedKeysInMapping(let keys, let context):
            self.init("duplicate key \(keys.joined(separator: ", "))", at: context.mark)
        default: self.init("the document cannot be parsed", at: nil)
        }
        cause = error as? YamlError
    }
}
