import ArgumentParser
import Foundation
import TestSupport
import Testing

@testable import EvenkeelCommands

/// Checks the command lines in the documentation, the playbooks and `--help`.
struct DocumentedCommandTests {
    @Test func `the parser accepts the command lines in the documentation and the playbooks`() throws {
        let lines = try Self.linesOfPages() + Self.linesOfPlaybooks()
        #expect(lines.count > 80)
        // A debug build needs up to two seconds per line. So by default, parse only the line with the most options for
        // each command. `make conformance` parses all lines.
        var taken: Set<String> = []
        for line in lines.sorted(by: { $0.options.count > $1.options.count }) {
            guard taken.insert(TestThoroughness.isEnabled ? line.text : line.command).inserted else { continue }
            do {
                let words = line.words.dropFirst().map { $0.replacing("$(date -I -d tomorrow)", with: "2099-12-24") }
                _ = try Evenkeel.parseAsRoot(words)
            } catch  where Evenkeel.exitCode(for: error).isSuccess {
                // The line requests help, which is not an error.
            } catch {
                Issue.record("\(line): \(Evenkeel.message(for: error))")
            }
        }
    }

    @Test func `every documented option exists for its command`() throws {
        let examples = HelpTests.entries.flatMap { entry in
            let lines = entry.command.configuration.discussion.split(separator: "\n").filter { $0.hasPrefix("  ") }
            return CommandLineText.all(in: lines.map { (entry.testDescription, String($0)) })
        }
        let lines = try Self.linesOfPages() + Self.linesOfPlaybooks() + Self.mentions() + examples
        let helps = Dictionary(uniqueKeysWithValues: HelpTests.entries.map { ($0.testDescription, $0.text) })
        for line in lines {
            // Also search the help of subcommands, for lines such as `evenkeel plan … --max-out 3`.
            let texts = helps.filter { $0.key == line.command || $0.key.hasPrefix(line.command + " ") }.values
            // Every command accepts the log options, and only the root lists them.
            for option in line.options where DebugLogOptions.split([option]).log.isEmpty {
                let isKnown = texts.contains { text in
                    [" ", "\n", "/", ",", "."].contains { text.contains(option + $0) }
                }
                #expect(isKnown, "\(line): there is no \(option)")
            }
            let rest = line.words.dropFirst(line.command.split(separator: " ").count)
            let isGroup = helps[line.command]?.contains("USAGE: \(line.command) <subcommand>") == true
            if let help = FindingHelp(Array(line.words.dropFirst())) {
                #expect(help.unknownCodeWarnings.isEmpty || rest.last == "CODE", "\(line): no such code")
            } else if isGroup, let word = rest.first {
                #expect(word.hasPrefix("-") || word == "…", "\(line): no such command")
            }
        }
    }

    private static func linesOfPages() throws -> [CommandLineText] {
        try MarkdownPage.all().flatMap { page in
            CommandLineText.all(
                in: page.lines.filter { $0.kind == .code }.map { ("\(page.path):\($0.number)", $0.text) }
            )
        }
    }

    private static func linesOfPlaybooks() throws -> [CommandLineText] {
        let folder = Project.file("playbooks")
        return try FileManager.default.contentsOfDirectory(atPath: folder.path).filter { $0.hasSuffix(".yaml") }.flatMap
        { name in
            let text = try String(contentsOf: folder.appending(path: name), encoding: .utf8)
            let comments = text.split(separator: "\n").filter { $0.hasPrefix("#   ") }
            return CommandLineText.all(in: comments.map { (name, String($0.dropFirst())) })
        }
    }

    /// Returns the commands in inline code. They often lack required arguments.
    private static func mentions() throws -> [CommandLineText] {
        try MarkdownPage.all().flatMap { page in
            page.lines.filter { $0.kind != .code }.flatMap { line in
                line.text.matches(of: /`(evenkeel [^`]+)`/).map {
                    CommandLineText(place: "\(page.path):\(line.number)", text: String($0.1))
                }
            }
        }
    }
}
