import ClusterModel

/// Command lines that can be copied into a shell.
enum ShellCommandText {
    /// `evenkeel` with these arguments.
    static func command(_ arguments: [String]) -> String {
        (["evenkeel"] + arguments.map(quoted)).joined(separator: " ")
    }

    /// As it is where a shell reads it so; else in single quotes.
    static func quoted(_ word: String) -> String { ShellQuoting.quoted(word) }
}
