import Foundation
import Subprocess
import Support
import Testing

@testable import EvenkeelCommands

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

    @Test(arguments: [
        "A=$wolves", #"A="${wolves}""#, "A=`wolves`", "A=$(cat wolves)", #"A=a\wolves"#, #"A={"a":"wolves"}"#,
        "A = wolves", "A= wolves", "A=wolves;", "A=wolves B=2", #"A="wolves"#, "A='a' wolves", "A=~/wolves",
        #"A=a"b #wolves""#, "export wolves", "A=wolves # or sheep",
    ])
    func `an ambiguous line is rejected with its line number, and its text is not shown`(line: String) throws {
        let file = FileManager.default.temporaryDirectory.appending(path: UUID().uuidString).path
        defer { try? FileManager.default.removeItem(atPath: file) }
        let text = Data("  # a comment\r\n\r\n\(line)\r\n".utf8)
        try #require(
            FileManager.default.createFile(atPath: file, contents: text, attributes: [.posixPermissions: 0o600])
        )
        let refusal = "\(try #require(#expect(throws: UserError.self) { try PlaybookInputParser.read(file: file) }))"
        #expect(refusal.hasPrefix("\(file):3: ") && !refusal.contains("wolves"), "\(refusal)")
    }
}
