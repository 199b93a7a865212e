/// Asks the user a yes-or-no question on the terminal.
enum ConfirmationPrompt {
    /// Asks a yes-or-no question on the terminal, and returns true only if the answer is yes. Call this only if a user
    /// is there to answer.
    static func confirm(_ question: String) -> Bool {
        Console.writeError("\(question) [y/N] ")
        return ["y", "yes"].contains(readLine()?.lowercased())
    }
}
