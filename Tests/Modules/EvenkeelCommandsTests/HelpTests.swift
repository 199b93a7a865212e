import ArgumentParser
import Foundation
import TestSupport
import Testing

@testable import EvenkeelCommands

/// Checks the `--help` of every command. Walks the command tree, so new commands are included automatically.
struct HelpTests {
    struct CommandEntry: Sendable, CustomTestStringConvertible {
        var path: [String]
        var command: any ParsableCommand.Type

        var testDescription: String { path.joined(separator: " ") }
        var text: String { HelpTextShortener.shortened(Evenkeel.helpMessage(for: command, columns: 100)) }
    }

    static let entries = entries(of: Evenkeel.self, at: ["evenkeel"])

    private static func entries(of command: any ParsableCommand.Type, at path: [String]) -> [CommandEntry] {
        [CommandEntry(path: path, command: command)]
            + command.configuration.subcommands.flatMap { child in
                entries(of: child, at: path + [child.configuration.commandName ?? "?"])
            }
    }

    @Test func `the command reference matches the parser`() throws {
        let sections = Self.entries.map {
            "## \($0.testDescription)\n\n<!-- help -->\n```\n\($0.text.trimmingCharacters(in: .newlines))\n```\n"
        }
        let intro =
            "# Command reference\n\nThis page is generated from the parser by `HelpTests`. `--help` prints the same texts.\n"
        try GoldenFile.expect(([intro] + sections).joined(separator: "\n"), isAt: Project.file("docs/commands.md"))
    }

    @Test(arguments: entries)
    func `a command says what it does and shows an example of itself`(entry: CommandEntry) {
        #expect(entry.command.configuration.abstract.split(separator: " ").count >= 3)
        let examples = entry.text.split(separator: "\n").map { $0.drop { $0 == " " } }
            .filter { $0.hasPrefix("evenkeel ") }
        let own = entry.path.joined(separator: " ")
        #expect(examples.contains { $0.hasPrefix(own + " ") || $0 == own }, "\(entry.text)")
    }

    @Test(arguments: entries)
    func `an example can be copied from a terminal of 80 columns`(entry: CommandEntry) {
        let examples = entry.command.configuration.discussion.split(separator: "\n").filter { $0.hasPrefix("  ") }
        #expect(examples.filter { $0.count > 80 }.isEmpty)
    }

    @Test(arguments: entries)
    func `every argument and option of a command is explained`(entry: CommandEntry) {
        let lines = entry.text.split(separator: "\n")
        let bare = lines.enumerated().filter { index, line in
            guard line.hasPrefix("  -") || line.hasPrefix("  <") else { return false }
            let isExplainedHere = line.dropFirst(2).contains("  ")
            let isExplainedBelow = index + 1 < lines.count && lines[index + 1].hasPrefix("            ")
            return !isExplainedHere && !isExplainedBelow
        }
        #expect(bare.isEmpty, "\(bare.map(\.element))")
    }

    /// Each line of `commands.txt` has a command and its options; `=` takes a value.
    @Test func `every command and option of release 1_2 is still there`() throws {
        let file = Project.file("Tests/Fixtures/Released/c9510a55/commands.txt")
        let lines = try String(contentsOf: file, encoding: .utf8).split(separator: "\n")
        #expect(lines.count > 25)
        for line in lines {
            let words = line.replacing(":", with: "").replacing("=", with: "").split(separator: " ").map(String.init)
            let command = Array(words.prefix { !$0.hasPrefix("-") })
            let entry = try #require(Self.entries.first { $0.path == ["evenkeel"] + command }, "\(command) is gone")
            let text = Evenkeel.helpMessage(for: entry.command, includeHidden: true, columns: 200)
            for name in words.dropFirst(command.count) {
                let pattern = try Regex("(^|[ ,/])\(name)([ ,/]|$)").anchorsMatchLineEndings()
                let isNotNeeded = NormalizedArguments(command + [name]).arguments == command
                #expect(text.contains(pattern) || isNotNeeded, "\(command) \(name)")
            }
        }
    }

    @Test func `the program itself prints its help and its version on standard output`() async throws {
        try await ScratchFolder.with { scratch in
            let tool = EvenkeelProcess(folder: scratch.folder)
            for arguments in [["--help"], ["plan", "--help"], ["--version"]] {
                let result = try await tool.run(arguments)
                #expect(result.status == .exited(0))
                #expect(result.errors.isEmpty)
                #expect(!result.output.isEmpty)
            }
        }
    }
}
