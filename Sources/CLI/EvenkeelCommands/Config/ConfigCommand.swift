import ArgumentParser
import ClusterModel
import Config
import Operations
import PlanModel
import Support

struct ConfigCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "config",
        abstract: "Validate config files.",
        discussion: "  evenkeel config check",
        subcommands: [ConfigCheckCommand.self]
    )
}

struct ConfigCheckCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "check",
        abstract: "Validate config files offline, without a cluster, for CI and pre-commit hooks.",
        discussion: """
            Reports all errors at once, as FILE:LINE:COLUMN. Referenced files, such as keys and playbooks, are not \
            opened; use `evenkeel playbook check` to validate a playbook.

              evenkeel config check
              evenkeel config check sites/*.yaml

            Exit codes: 0 all files are valid, 1 a file is invalid, 64 usage error.
            """
    )

    @Argument(help: "The config files. Defaults to evenkeel.yaml in the working directory.", completion: .file())
    var files: [String] = []

    @Option(help: "A config file to validate. Same as passing the file as an argument.", completion: .file())
    var config: String?

    func run() async throws {
        try await CommandErrorHandler.reporting {
            let named = files + (config.map { [$0] } ?? [])
            let paths = named.isEmpty ? [PracticeEnvironment.defaultSettingsFile] : named
            var invalid = 0
            for path in paths {
                do {
                    try Self.check(path)
                    Console.printResult("\(path): valid")
                } catch {
                    Console.printResult("\(error)")
                    invalid += 1
                }
            }
            if invalid > 0 {
                throw CommandError("\(invalid) of \(paths.count.counted("config file")) failed validation")
            }
        }
    }

    private static func check(_ path: String) throws {
        guard let data = try UserSpecifiedFileReader.contents(of: path) else {
            throw UserError("\(path): no such file")
        }
        let text = try TextFileDecoder.decode(data, of: path)
        let checked = Settings.check(file: path, text: text, localZone: .ofThisComputer)
        var problems = checked.problems
        for waiver in checked.settings.policy.waivers {
            do {
                _ = try Waiver(rule: waiver.rule, subject: waiver.subject, until: waiver.until, reason: waiver.reason)
            } catch {
                problems.append(
                    YAMLDiagnostic(
                        file: path,
                        line: waiver.line,
                        column: 1,
                        path: "policy.waivers",
                        message: "\(error)"
                    )
                )
            }
        }
        if !problems.isEmpty { throw YAMLValidationError(problems) }
    }
}
