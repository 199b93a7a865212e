import Foundation
import Subprocess
import Support
import Testing

@testable import EvenkeelCommands
@testable import Operations

/// Tests parsing of the secrets file, which a shell may also read.
struct ShellAssignmentTests {
    private static let sameAsShell: [(line: String, value: String)] = [
        ("export A=one", "one"), ("  A=two", "two"), ("A=three  ", "three"), (#"A="four" # rotated in May"#, "four"),
        (#"A="a\"b""#, #"a"b"#), (#"A='it'\''s'"#, "it's"), (#"A='$HOME \ # "x"'"#, #"$HOME \ # "x""#),
        (#"A="a\b\\c\$d""#, #"a\b\c$d"#), ("A=a#b", "a#b"), ("A=#b", "#b"), ("A='five'\t# note", "five"), ("A=", ""),
        ("A=YWJj+/==", "YWJj+/=="), ("A=cost$", "cost$"), ("\texport  A=''", ""), ("A=암호", "암호"),
    ]

    @Test(arguments: sameAsShell)
    func `a value is parsed as sh parses it`(line: String, value: String) async throws {
        let assignment = try #require(try DotEnvLine(line: line[...]))
        #expect(assignment.name == "A" && assignment.value == value, "\(assignment)")
        let script = line + "\nprintf %s \"$A\""
        let shell = try await Subprocess.run(.name("sh"), arguments: ["-c", script], output: .string(limit: 1000))
        #expect(shell.standardOutput == value)
    }

    @Test(arguments: ["two words", "a&b", "it's", #"hunter2 "of" wolves"#, "https://host/?a=1&b=(2)"])
    func `a value that is not a single shell word is taken literally`(value: String) throws {
        #expect(try DotEnvLine(line: "A=\(value)")?.value == value)
    }

    private func read(_ line: String) throws -> [String: String] {
        let file = FileManager.default.temporaryDirectory.appending(path: UUID().uuidString).path
        defer { try? FileManager.default.removeItem(atPath: file) }
        let text = Data("  # a comment\r\n\r\n\(line)\r\n".utf8)
        try #require(
            FileManager.default.createFile(atPath: file, contents: text, attributes: [.posixPermissions: 0o600])
        )
        return try PlaybookInputParser.read(file: file)
    }

    private static let ambiguousValues = [
        #""${wolves}""#,
        "$wolves", "`wolves`", "$(cat wolves)", #"a\wolves"#, #"{"a":"wolves"}"#, " wolves", "wolves;", "wolves B=2",
        #""wolves"#, "'a' wolves", "~/wolves", #"a"b #wolves""#, "wolves # or sheep",
    ]

    @Test(arguments: ambiguousValues)
    func `a line with two meanings is refused with its number, and its text is not shown`(text: String) throws {
        let refusal = "\(try #require(#expect(throws: UserError.self) { try read("A=\(text)") }))"
        #expect(refusal.contains(":3: ") && !refusal.contains("wolves"), "\(refusal)")
    }

    @Test func `comments and the line ends of Windows are ignored`() throws {
        #expect(try read(#"export A="a b""#) == ["A": "a b"])
    }

    @Test func `a line without an equals sign is refused with its number, and its text is not shown`() throws {
        let refusal = "\(try #require(#expect(throws: UserError.self) { try read("export wolves") }))"
        #expect(refusal.contains(":3: ") && !refusal.contains("wolves"), "\(refusal)")
    }
}
