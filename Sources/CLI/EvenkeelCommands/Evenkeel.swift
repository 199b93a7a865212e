package import ArgumentParser
import Config
import Foundation

/// The root command of the CLI.
package struct Evenkeel: AsyncParsableCommand {
    package static let configuration = CommandConfiguration(
        commandName: "evenkeel",
        abstract: "Upgrades, patches and reboots cluster nodes without breaking what runs on them.",
        usage: "evenkeel <subcommand>",
        discussion: """
            First plan, then run, then report:

              evenkeel plan maintenance --playbook playbooks/kernel-reboot.yaml \\
                --save plan.json
              evenkeel run plan.json
              evenkeel report

            Try it on a simulated cluster:

              evenkeel demo

            Exit codes: 0 done, 1 failed, 3 planned nothing, 4 halted safely, 5 a gate stayed closed, 6 some nodes were \
            skipped (with --require-all), 64 wrong usage, 130 interrupted safely.
            """,
        version: ProgramVersion.version,
        groupedSubcommands: [
            CommandGroup(
                name: "Main",
                subcommands: [
                    InitCommand.self, PlanCommand.self, RunCommand.self, StatusCommand.self, ReportCommand.self,
                ]
            ),
            CommandGroup(
                name: "Plan",
                subcommands: [
                    DoctorCommand.self, VerifyCommand.self, RehearseCommand.self, StageCommand.self,
                    PlaybookCommand.self,
                ]
            ),
            CommandGroup(
                name: "Run",
                subcommands: [
                    PauseCommand.self, ResumeCommand.self, SkipCommand.self, AbortCommand.self, BoardCommand.self,
                    MaintainCommand.self, LockCommand.self,
                ]
            ),
            CommandGroup(name: "Report", subcommands: [WatchCommand.self, HistoryCommand.self]),
            CommandGroup(
                name: "Single nodes",
                subcommands: [
                    DrainCommand.self, CordonCommand.self, UncordonCommand.self, CopyNodeMetadataCommand.self,
                    ExecCommand.self,
                    FactsCommand.self,
                ]
            ),
            CommandGroup(
                name: "Closed sites",
                subcommands: [
                    SnapshotCommand.self, WorkOrderCommand.self, WorkOrderBundleCommand.self, AgentCommand.self,
                    SitesCommand.self,
                ]
            ),
            CommandGroup(name: "Try and set up", subcommands: [DemoCommand.self, CompletionCommand.self]),
        ]
    )

    /// This property only makes the log options appear in the help and the shell completion. Its value is not used,
    /// because `runToExit` parses the log options itself.
    @OptionGroup(title: "Options of every command") var logOptions: DebugLogOptions

    package init() {}

    /// The command-line arguments of this process, split into the log options and all other arguments.
    static var arguments: (log: [String], others: [String]) {
        DebugLogOptions.split(Array(CommandLine.arguments.dropFirst()))
    }

    /// Parses the command line, runs the command, and exits with its exit code.
    package static func runToExit() async -> Never {
        do {
            let text = DeprecatedCLINames.modernized(arguments.others)
            var command = try await asyncParseAsRoot(text)
            if !arguments.log.isEmpty {
                let options = try DebugLogOptions.parse(arguments.log)
                try await CommandErrorHandler.reporting { try options.startLog(command: commandPath(in: text)) }
            }
            if var command = command as? any AsyncParsableCommand {
                try await command.run()
            } else {
                try command.run()
            }
            exit()
        } catch let code as ExitCode {
            exit(withError: code)
        } catch  where exitCode(for: error).isSuccess {
            Console.printStyled(HelpTextShortener.shortened(fullMessage(for: error)))
            exit()
        } catch {
            // Print a usage error in one line, as all other errors are printed.
            guard exitCode(for: error) == .validationFailure else { exit(withError: error) }
            var text = message(for: error).split(whereSeparator: \.isNewline).joined(separator: " ")
            if text.hasSuffix(".") { text.removeLast() }
            let path = commandPath(in: arguments.others)
            if path == [ExecCommand.configuration.commandName], !CommandLine.arguments.contains("--") {
                text += ": what is to run there comes after --"
            }
            if let command = suggestedCommand(after: path) { text += ": did you mean `\(command)`?" }
            Console.printNote("evenkeel: \(text): see `\((["evenkeel"] + path).joined(separator: " ")) --help`")
            exit(withError: ExitCode(ExitStatus.usage.rawValue))
        }
    }

    /// Suggests a similar command name if the user has misspelt a top-level command.
    private static func suggestedCommand(after path: [String]) -> String? {
        let arguments = Self.arguments.others.dropFirst(path.count)
        guard path.isEmpty, let word = arguments.first, !word.hasPrefix("-") else { return nil }
        return SpellingSuggestion.nearest(
            to: word,
            in: configuration.subcommands.compactMap { $0.configuration.commandName }
        )
    }

    /// Returns the subcommand names at the start of the arguments.
    private static func commandPath(in arguments: [String]) -> [String] {
        var command: any ParsableCommand.Type = self
        return arguments.prefix { word in
            let child = command.configuration.subcommands.first { $0.configuration.commandName == word }
            command = child ?? command
            return child != nil
        }
    }
}
