/// Asks the user a yes-or-no question on the terminal.
enum ConfirmationPrompt {
    /// Returns true only if the answer is yes.
    ///
    /// - Parameter question: a yes-or-no question. Call this only if the user can answer.
    static func confirm(_ question: String) -> Bool {
        Console.writeError("\(question) [y/N] ")
        return ["y", "yes"].contains(readLine()?.lowercased())
    }
}
