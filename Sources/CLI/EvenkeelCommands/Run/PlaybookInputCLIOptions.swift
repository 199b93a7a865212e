import ArgumentParser
import Config
import Operations

struct PlaybookInputCLIOptions: ParsableArguments {
    @Option(
        name: .customLong("input"),
        help: "A value for one of the playbook's inputs, as NAME=VALUE; not for secrets."
    )
    var inputs: [String] = []

    @Option(
        help: """
            A file that you own (mode 600) with NAME=VALUE lines, also for secrets. Evenkeel prompts for missing \
            secrets on the terminal, without echo.
            """
    )
    var inputFile: String?

    func providedInputs(settings: Settings) -> UserProvidedPlaybookInputs {
        UserProvidedPlaybookInputs(pairs: inputs, file: inputFile, secretsFile: settings.secretsFile)
    }
}
