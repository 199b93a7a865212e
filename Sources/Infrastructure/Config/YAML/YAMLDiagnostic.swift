/// One problem in a YAML file that the user wrote, with its position.
package struct YAMLDiagnostic: Hashable, Sendable, CustomStringConvertible {
    package var file: String
    /// The line of the problem, counted from 1.
    package var line: Int
    /// The column of the problem, counted from 1, in Unicode scalars.
    package var column: Int
    /// The value's path in the document, such as `steps[2].timeout`. List indexes start at 0. Empty for the whole
    /// document.
    package var path: String
    package var message: String
    /// A hint on how to correct the problem.
    package var fix: String?

    package init(file: String, line: Int, column: Int, path: String = "", message: String, fix: String? = nil) {
        self.file = file
        self.line = line
        self.column = column
        self.path = path
        self.message = message
        self.fix = fix
    }

    /// `FILE:LINE:COL: path: message (fix)`, on one line.
    package var description: String {
        let location = "\(file):\(line):\(column): " + (path.isEmpty ? "" : "\(path): ")
        return location + message + (fix.map { " (\($0))" } ?? "")
    }
}

/// All problems of a YAML file, sorted by line.
package struct YAMLValidationError: Error, Hashable, Sendable, CustomStringConvertible {
    package let diagnostics: [YAMLDiagnostic]

    package init(_ diagnostics: [YAMLDiagnostic]) {
        self.diagnostics = diagnostics.sorted {
            ($0.line, $0.column, $0.path, $0.message) < ($1.line, $1.column, $1.path, $1.message)
        }
    }

    package var description: String {
        diagnostics.map(\.description).joined(separator: "\n")
    }
}
