import BuiltInPlaybooks

/// An included file of shell functions.
package struct PlaybookShellLibrary: Codable, Hashable, Sendable {
    package var file: String
    package var text: String

    /// A playbook can include files of shell functions. The text of each file reaches the script in an environment
    /// variable whose name has this prefix. The text is not added to the script, so it changes neither the script's
    /// size nor the line numbers in errors. It also does not appear in the node's process list.
    static let variablePrefix = "_evenkeel_functions_"

    /// The environment variable that defines the shell functions with which preflight scripts report their findings.
    package static var preflightVariables: [String: String] {
        ["\(variablePrefix)preflight": BuiltInPlaybooks.text(of: "library/preflight.sh") ?? ""]
    }
}

extension Playbook {
    /// Returns the environment variables for the playbook's scripts on one node. Some of the variables contain the
    /// shell functions that the playbook includes.
    package func variables(_ environment: ScriptEnvironmentVariables, inputs: [String: String]) -> [String: String] {
        var variables = environment.variables(inputs: inputs)
        for (index, file) in functions.enumerated() {
            // Number the variables for the included files from 1000, so that all numbers have four digits. The variable
            // names then sort in the order of the files.
            variables["\(PlaybookShellLibrary.variablePrefix)\(1000 + index)"] = file.text
        }
        return variables
    }
}
