import BuiltInPlaybooks

/// An included file of shell functions.
package struct PlaybookShellLibrary: Codable, Hashable, Sendable {
    package var file: String
    package var text: String

    /// The files of the lines `# evenkeel include=FILE,FILE`. Each is beside this one, or in the built-in `library/`.
    package var neededFiles: [String] {
        let directive = "# evenkeel include="
        return text.split(separator: "\n").filter { $0.hasPrefix(directive) }.flatMap {
            $0.dropFirst(directive.count).split { $0 == "," || $0.isWhitespace }.map(String.init)
        }
    }

    /// Scripts receive included shell functions in environment variables with this prefix.
    ///
    /// This keeps the script's size and line numbers unchanged. It also keeps the functions out of the process list.
    static let variablePrefix = "_evenkeel_functions_"

    /// The environment variable that defines the shell functions with which preflight scripts report their findings.
    package static var preflightVariables: [String: String] { variables(ofBuiltIn: ["preflight"]) }

    /// The name of a file of `library/`, and those of all files that it needs.
    package static func names(withNeedsOf name: String) -> [String] {
        var (names, next) = ([name], 0)
        while next < names.count {
            let file = Self(file: names[next], text: BuiltInPlaybooks.text(of: "library/\(names[next]).sh") ?? "")
            names += file.neededFiles.map { $0.replacing(".sh", with: "") }.filter { !names.contains($0) }
            next += 1
        }
        return names
    }

    /// The environment variables that define the functions of these files of `library/`.
    package static func variables(ofBuiltIn names: [String]) -> [String: String] {
        names.reduce(into: [:]) {
            $0[variablePrefix + $1.replacing("-", with: "_")] = BuiltInPlaybooks.text(of: "library/\($1).sh")
        }
    }
}

extension Playbook {
    /// Returns the environment variables for the playbook's scripts on one node. Some of the variables contain the
    /// shell functions that the playbook includes.
    package func variables(_ environment: ScriptEnvironmentVariables, inputs: [String: String]) -> [String: String] {
        var variables = environment.variables(inputs: inputs)
        for (index, file) in functions.enumerated() {
            // Start at 1000, so that all numbers have four digits and the names sort in file order.
            variables["\(PlaybookShellLibrary.variablePrefix)\(1000 + index)"] = file.text
        }
        return variables
    }
}
