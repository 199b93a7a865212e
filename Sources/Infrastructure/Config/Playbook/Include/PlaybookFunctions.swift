import BuiltInPlaybooks

/// An included file of shell functions.
package struct PlaybookFunctions: Codable, Hashable, Sendable {
    package var file: String
    package var text: String

    /// Each file travels in an environment variable with this prefix. So it does not count towards the size of a
    /// script, does not change the line numbers in its errors, and is not in the node's process list.
    static let variablePrefix = "_evenkeel_functions_"

    /// The functions with which preflight scripts report.
    package static var preflightVariables: [String: String] {
        ["\(variablePrefix)preflight": BuiltInPlaybooks.text(of: "library/preflight.sh") ?? ""]
    }
}

extension Playbook {
    /// The variables of the playbook's scripts on one node. They also carry the included functions.
    package func variables(_ environment: PlaybookEnvironment, inputs: [String: String]) -> [String: String] {
        var variables = environment.variables(inputs: inputs)
        for (index, file) in functions.enumerated() {
            // All numbers have four digits, so that the names sort in the order of the files.
            variables["\(PlaybookFunctions.variablePrefix)\(1000 + index)"] = file.text
        }
        return variables
    }
}
