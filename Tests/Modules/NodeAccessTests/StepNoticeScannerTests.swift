import SSH
import Synchronization
import Testing

@testable import NodeAccess

struct StepNoticeScannerTests {
    private func notices(_ pieces: [SSHOutputChunk], secrets: [String] = []) -> [String] {
        let found = Mutex<[String]>([])
        let scanner = ScriptOutputNoticeParser(secrets: secrets) { notice in found.withLock { $0.append(notice) } }
        for piece in pieces { scanner.append(piece) }
        scanner.endScript()
        return found.withLock { $0 }
    }

    private func notices(_ text: String, secrets: [String] = []) -> [String] {
        notices(text.utf8.map { .standardOutput([$0]) }, secrets: secrets)
    }

    @Test func `only a line that begins with the prefix is a notice, and it has no control characters`() {
        let notice = "evenkeel-notice: a\tb\u{7}c\u{1B}[0m\u{1B}c\r\n"
        let text = "+ echo evenkeel-notice: no\n\(notice)evenkeel-notice: \nevenkeel-notice:x\n"
        #expect(notices(text) == ["a b c"])
    }

    @Test func `output on standard error does not split a line of standard output`() {
        let pieces: [SSHOutputChunk] = [
            .standardOutput(Array("evenkeel-no".utf8)), .standardError(Array("evenkeel-notice: b\n50 %".utf8)),
            .standardOutput(Array("tice: a\n".utf8)),
        ]
        #expect(notices(pieces) == ["b", "a"])
    }

    @Test func `secrets are masked, also at the truncation point and across lines`() {
        let padding = String(repeating: "x", count: ScriptOutputNoticeParser.maxLength - 3)
        #expect(notices("evenkeel-notice: \(padding)hunter2", secrets: ["hunter2"]) == ["\(padding)•••…"])
        #expect(notices("evenkeel-notice: key first\nsecond", secrets: ["first\nsecond"]) == ["key •••"])
    }

    @Test func `the number and length of notices are limited, and truncation is visible`() {
        let many = notices((1...50).map { "evenkeel-notice: \($0)\n" }.joined())
        #expect(many == (1...20).map { "\($0)" } + ["the script printed more than 20 notices; the rest were dropped"])
        let long = notices("evenkeel-notice: " + String(repeating: "한", count: 1000))
        #expect(long == [String(repeating: "한", count: 166) + "…"])
    }
}
