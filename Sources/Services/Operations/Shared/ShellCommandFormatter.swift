import ClusterModel

/// Formats command lines that the user can copy into a shell.
package enum ShellCommandFormatter {
    /// An `evenkeel` command line with these arguments.
    package static func command(_ arguments: [String]) -> String {
        (["evenkeel"] + arguments.map(quoted)).joined(separator: " ")
    }

    /// Puts a word in single quotes if a shell would otherwise interpret it.
    package static func quoted(_ word: String) -> String { ShellQuoting.quoted(word) }
}
