import Foundation
import Operations

/// Prompts for a secret on the terminal, without echoing it.
enum SecretPrompt {
    /// True if standard input and standard error are terminals.
    static var canAsk: Bool { isatty(0) == 1 && isatty(2) == 1 }

    /// Asks the user for a secret on the terminal, without showing what the user types.
    ///
    /// - Parameter what: the name of the secret in the prompt.
    /// - Throws: `CommandError` with the code `interrupted` if the user presses Ctrl-C.
    static func ask(_ what: String) throws -> String {
        try withEchoDisabled {
            // Print the prompt only after echo is off and old input is discarded. Otherwise a fast typist could reveal
            // the secret, or lose its start.
            Console.writeError("\(what) (hidden): ")
            defer { Console.writeError("\n") }
            var line = SecretLineEditor()
            var byte: UInt8 = 0
            while line.end == nil, read(0, &byte, 1) == 1 { line.handle(byte) }
            if line.end == .interrupted {
                throw CommandError("interrupted: nothing was changed", code: .interrupted)
            }
            return line.text
        }
    }

    /// Runs `body` with the terminal's echo off. Ctrl-C arrives as a normal character, because a signal would end the
    /// program and leave echo off.
    private static func withEchoDisabled<Value>(_ body: () throws -> Value) throws -> Value {
        var before = termios()
        guard tcgetattr(0, &before) == 0 else {
            throw CommandError(
                "cannot turn off terminal echo to prompt for a secret: use --input-file or --sudo-password-file"
            )
        }
        var silent = before
        silent.c_lflag &= ~tcflag_t(ECHO | ICANON | ISIG)
        guard tcsetattr(0, TCSAFLUSH, &silent) == 0 else {
            throw CommandError(
                "cannot turn off terminal echo to prompt for a secret: use --input-file or --sudo-password-file"
            )
        }
        defer { _ = tcsetattr(0, TCSAFLUSH, &before) }
        return try body()
    }
}

/// Collects a line of hidden input byte by byte, with basic line editing.
struct SecretLineEditor: Hashable, Sendable {
    enum EndReason: Hashable, Sendable { case complete, interrupted }

    private var bytes: [UInt8] = []
    private(set) var end: EndReason?

    var text: String { String(decoding: bytes, as: UTF8.self) }

    mutating func handle(_ byte: UInt8) {
        switch byte {
        case 0x0A, 0x0D, 0x04: end = .complete
        case 0x03: end = .interrupted
        case 0x7F, 0x08: eraseCharacter()
        // Ctrl-U erases the whole line.
        case 0x15: bytes = []
        default: bytes.append(byte)
        }
    }

    /// Removes one whole UTF-8 character: its continuation bytes and its first byte.
    private mutating func eraseCharacter() {
        while let last = bytes.popLast(), last & 0xC0 == 0x80 {}
    }
}
