import BuiltInPlaybooks

/// An included file of shell functions.
package struct PlaybookShellLibrary: Codable, Hashable, Sendable {
    package var file: String
    package var text: String

    /// The text of each included file is passed to the script in an environment variable with this prefix. So the text
    /// does not count toward the script's size limit, and does not shift line numbers in errors. It also does not
    /// appear in the node's process list.
    static let variablePrefix = "_evenkeel_functions_"

    /// The environment variable that defines the shell functions with which preflight scripts report their findings.
    package static var preflightVariables: [String: String] {
        ["\(variablePrefix)preflight": BuiltInPlaybooks.text(of: "library/preflight.sh") ?? ""]
    }
}

extension Playbook {
    /// The variables of the playbook's scripts on one node. They also carry the included functions.
    package func variables(_ environment: PlaybookEnvironment, inputs: [String: String]) -> [String: String] {
        var variables = environment.variables(inputs: inputs)
        for (index, file) in functions.enumerated() {
            // Start the numbers at 1000, so that all have four digits. The variable names then sort in the order of the
            // files.
            variables["\(PlaybookShellLibrary.variablePrefix)\(1000 + index)"] = file.text
        }
        return variables
    }
}
