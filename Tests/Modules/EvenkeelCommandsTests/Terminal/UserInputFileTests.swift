import Foundation
import Support
import Testing

@testable import EvenkeelCommands
@testable import Operations

/// Tests files that the user names: pipes, endless devices, and settings files that other users can change.
struct UserInputFileTests {
    private func withFile(_ text: String, mode: Int, _ body: (String) throws -> Void) throws {
        let path = FileManager.default.temporaryDirectory.appending(path: "evenkeel-\(UUID().uuidString).yaml").path
        try Data(text.utf8).write(to: URL(filePath: path))
        defer { try? FileManager.default.removeItem(atPath: path) }
        try FileManager.default.setAttributes([.posixPermissions: mode], ofItemAtPath: path)
        try body(path)
    }

    @Test func `a pipe can be read twice`() throws {
        let pipe = Pipe()
        try pipe.fileHandleForWriting.write(contentsOf: Data("policy: {maxOut: 1}\n".utf8))
        try pipe.fileHandleForWriting.close()
        let path = "/dev/fd/\(pipe.fileHandleForReading.fileDescriptor)"
        let first = try UserSpecifiedFileReader.contents(of: path)
        #expect(first == Data("policy: {maxOut: 1}\n".utf8))
        let again = try UserSpecifiedFileReader.contents(of: path)
        #expect(again == first)
    }

    @Test func `an endless file is rejected at the size limit, and a missing file gives nil`() throws {
        let error = #expect(throws: UserError.self) {
            try UserSpecifiedFileReader.contents(of: "/dev/zero", limit: 1 << 20)
        }
        #expect(error?.description == "/dev/zero: exceeds the size limit of 1 MiB: is this the right file?")
        let missing = try UserSpecifiedFileReader.contents(of: "/nonexistent/file")
        #expect(missing == nil)
    }

    @Test(arguments: [(0o600, true), (0o644, true), (0o666, false), (0o602, false)])
    func `a settings file that others may write is refused, as it names commands`(mode: Int, isTrusted: Bool) throws {
        try withFile("cluster: a\n", mode: mode) { path in
            if isTrusted {
                let text = try SettingsFile.trustedText(of: path)
                #expect(text == "cluster: a\n")
            } else {
                let error = #expect(throws: UserError.self) { try SettingsFile.trustedText(of: path) }
                #expect(error?.description.contains("run `chmod go-w") == true)
            }
        }
    }

    @Test(.enabled(if: geteuid() == 0, "they need root")) func `a settings file of another user is refused`() throws {
        try withFile("cluster: a\n", mode: 0o644) { path in
            try #require(chown(path, 12_345, 12_345) == 0)
            let error = #expect(throws: UserError.self) { try SettingsFile.trustedText(of: path) }
            #expect(error?.description.contains("is owned by user 12345") == true)
        }
    }
}

struct TerminalSafeTextTests {
    @Test(arguments: [
        ("a\tb\nc", "a\tb\nc"), ("a\r\nb", "a\nb"), ("run: rm -r /srv\r# apt-get", "run: rm -r /srv\u{240D}# apt-get"),
        ("\u{1B}[8mhidden", "\u{241B}[8mhidden"), ("a\u{202E}b", "a<U+202E>b"),
        ("donn\u{E9}es \u{C11C}\u{C6B8}", "donn\u{E9}es \u{C11C}\u{C6B8}"),
        ("\r", "\u{240D}"), ("\r\r\n", "\u{240D}\n"),
    ])
    func `control characters are made visible instead of being interpreted`(text: String, shown: String) {
        #expect(TerminalSafeText.of(text) == shown)
    }

    @Test func `JSON output escapes control characters without losing them`() throws {
        let json = try PrintableJSON.text(of: ["a\u{202E}": "\u{9B}8m\u{1B}"])
        #expect(TerminalSafeText.of(json) == json)
        #expect(
            try JSONDecoder().decode([String: String].self, from: Data(json.utf8)) == ["a\u{202E}": "\u{9B}8m\u{1B}"]
        )
    }
}
