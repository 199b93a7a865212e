/// Asks for a decision on the terminal.
enum ConfirmationPrompt {
    /// False unless the answer is yes.
    ///
    /// - Parameter question: asks for yes or no; where nobody can be asked, do not ask.
    static func confirm(_ question: String) -> Bool {
        Console.writeError("\(question) [y/N] ")
        return ["y", "yes"].contains(readLine()?.lowercased())
    }
}
