import Support
import Yams

extension YAMLDiagnosticCollector {
    /// Reports an error of the YAML parser as a one-line diagnostic.
    func addSyntaxError(_ error: YAMLSyntaxError, in text: String) {
        switch error.cause {
        case .scanner(let context, let problem, let mark, _), .parser(let context, let problem, let mark, _):
            addSyntaxError(problem, began: context, at: mark, in: text)
        case .composer(let context, let problem, let mark, _):
            let message = context.map { "\($0.text), \(problem)" } ?? problem
            add("not valid YAML: \(message)", line: mark.line, column: mark.column)
        case .reader(let problem, let offset, _, _):
            let before = text.prefix(offset ?? 0)
            let column = before.reversed().prefix { !$0.isNewline }.count + 1
            let line = before.count(where: \.isNewline) + 1
            add("not valid YAML: \(problem)", fix: "save the file as UTF-8 text", line: line, column: column)
        case .duplicatedKeysInMapping(let keys, let context):
            let names = keys.map { "`\($0)`" }.joined(separator: ", ")
            let mark = context.mark
            let message = "duplicate key \(names), defined here and again further down"
            add(message, fix: "merge the definitions, or remove one", line: mark.line, column: mark.column)
        default:
            add(error.problem, line: error.line ?? 1, column: error.column ?? 1)
        }
    }

    private func addSyntaxError(_ problem: String, began: YamlError.Context?, at mark: Mark, in text: String) {
        let lines = text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
        let line = { (mark: Mark) in lines.indices.contains(mark.line - 1) ? lines[mark.line - 1] : "" }
        let sign = { (mark: Mark) in line(mark).dropFirst(mark.column - 1).first }
        let written = line(mark)
        if let tab = written.prefix(while: \.isWhitespace).firstIndex(of: "\t") {
            let column = written.distance(from: written.startIndex, to: tab) + 1
            add("YAML cannot be indented with tabs", fix: "use spaces", line: mark.line, column: column)
            return
        }
        // Text that is copied from a web page or a document can have these invisible characters.
        for mark in [began?.mark, mark].compactMap(\.self) {
            guard let column = Array(line(mark)).firstIndex(of: "\u{A0}") else { continue }
            let fix = "replace it with a regular space"
            return add("not valid YAML: found a non-breaking space", fix: fix, line: mark.line, column: column + 1)
        }
        let origin = began.map { "\($0.text) at line \($0.mark.line), " } ?? ""
        let fix = hint(forCharacter: sign(mark)) ?? began.flatMap { hint(forCharacter: sign($0.mark)) }
        add("not valid YAML: \(origin)\(problem)", fix: fix, line: mark.line, column: mark.column)
    }

    /// A hint for the usual cause of a syntax error at this character. libYAML gives no such hint.
    private func hint(forCharacter: Character?) -> String? {
        switch forCharacter {
        case ":": "quote values that contain `: `, and check the indentation"
        case "@", "`", "%", "!", "*", "&": "put the value in quotes, because it starts with a special character"
        default: nil
        }
    }
}
