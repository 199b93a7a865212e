import ArgumentParser

struct CompletionCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "completion",
        abstract: "Print the completion script for a shell.",
        discussion: """
              evenkeel completion zsh > ~/.zfunc/_evenkeel
              source <(evenkeel completion bash)
            """
    )

    @Argument(help: "The shell: bash, zsh or fish.")
    var shell: String

    func run() throws {
        guard let shell = CompletionShell(rawValue: shell) else {
            throw ValidationError("unsupported shell \u{201C}\(shell)\u{201D}: use bash, zsh or fish")
        }
        Console.writeOutput(Evenkeel.completionScript(for: shell) + "\n")
    }
}
