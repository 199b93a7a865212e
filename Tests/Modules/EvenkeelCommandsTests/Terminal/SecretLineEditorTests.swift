import Testing

@testable import EvenkeelCommands

struct SecretLineEditorTests {
    @Test(arguments: [
        ("abc\n", "abc", SecretLineEditor.EndReason.complete), ("abc\r", "abc", .complete),
        ("ab\u{7F}c\n", "ac", .complete),
        ("aé\u{7F}b\n", "ab", .complete), ("\u{7F}a\n", "a", .complete), ("abc\u{15}d\n", "d", .complete),
        ("ab\u{03}", "ab", .interrupted), ("\u{04}", "", .complete),
    ])
    func `a secret can be edited with backspace and Ctrl-U, and interrupted with Ctrl-C`(
        keys: String,
        text: String,
        end: SecretLineEditor.EndReason
    ) {
        var line = SecretLineEditor()
        for byte in keys.utf8 where line.end == nil { line.handle(byte) }
        #expect(line.text == text)
        #expect(line.end == end)
    }
}
