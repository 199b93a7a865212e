import Foundation
import Support
import SystemPackage

/// Results go to standard output, everything else to standard error.
enum Console {
    /// A result in whole lines; a terminal does not obey what stands in them.
    static func printResult(_ text: String) { writeOutput(TerminalSafeText.of(text) + "\n") }

    /// A result with colours of its own, in which the texts of others are clean already.
    static func printStyled(_ text: String) { writeOutput(text + "\n") }

    /// A result for people or for programs.
    static func printResult(
        _ value: some Encodable,
        as format: OutputFormat,
        text: @autoclosure () -> String
    ) throws {
        switch format {
        case .json: printResult(try json(value))
        case .text: printResult(text())
        }
    }

    /// A result that brings its own line ends. Where it cannot be written the program has failed, and ends.
    static func writeOutput(_ text: String) {
        do { _ = try FileDescriptor.standardOutput.writeAll(text.utf8) } catch {
            printNote("evenkeel: the result cannot be written: \(error): make room there, or write it elsewhere")
            exit(ExitStatus.failed.rawValue)
        }
    }

    /// What a person may want to know, in whole lines; a terminal does not obey what stands in them.
    static func printNote(_ text: String) { writeError(TerminalSafeText.of(text) + "\n") }

    /// Characters for standard error as they are.
    /// A terminal that is gone must not end a run.
    @Sendable static func writeError(_ text: String) {
        tryOrLog { try FileHandle.standardError.write(contentsOf: Data(text.utf8)) }
    }

    /// Whether results may carry colour: a terminal, and nobody asked for none (no-color.org).
    static var usesColor: Bool { isatty(1) == 1 && !isPlainOutputRequested }

    /// The size of the terminal behind standard error; nil where there is none, or none that may be drawn on.
    @Sendable static func liveTerminal() -> TerminalSize? {
        // The lines of the debug log would break a table that is drawn in place.
        LogDestination.current?.isTerminal == true ? nil : errorTerminalSize
    }

    private static var errorTerminalSize: TerminalSize? {
        guard isatty(2) == 1, !isPlainOutputRequested else { return nil }
        return terminalSize(of: 2) ?? TerminalSize(columns: 80, rows: 24)
    }

    /// How wide a result's tables may be: as the terminal that shows them, or as a file is read well.
    static var resultWidth: Int { isatty(1) == 1 ? errorTerminalSize?.columns ?? 120 : 120 }

    /// How wide a screen of text and tables is.
    static var screenWidth: Int { isatty(1) == 1 ? max(60, terminalSize(of: 1)?.columns ?? 100) : 100 }

    /// How many rows the terminal behind standard output has; nil where it is none.
    static var screenHeight: Int? { isatty(1) == 1 ? terminalSize(of: 1)?.rows : nil }

    /// Nil where it is no terminal, or one that does not know its size.
    private static func terminalSize(of descriptor: Int32) -> TerminalSize? {
        var size = winsize()
        guard ioctl(descriptor, UInt(TIOCGWINSZ), &size) == 0, size.ws_col > 0, size.ws_row > 0 else { return nil }
        return TerminalSize(columns: Int(size.ws_col), rows: Int(size.ws_row))
    }

    private static var isPlainOutputRequested: Bool {
        let environment = ProcessInfo.processInfo.environment
        return environment["NO_COLOR"] != nil || environment["TERM"] == "dumb"
    }

    /// As every command prints it: indented, with sorted keys.
    static func json(_ value: some Encodable) throws -> String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        let text = String(decoding: try encoder.encode(value), as: UTF8.self)
        // Only texts in it can have such characters, and there JSON has another form for them.
        let isPlain = text.unicodeScalars.allSatisfy { $0 == "\n" || !TerminalSafeText.isControl($0) }
        return isPlain ? text : text.unicodeScalars.map(escaped).joined()
    }
}

extension Console {
    private static func escaped(_ scalar: Unicode.Scalar) -> String {
        if scalar == "\n" || !TerminalSafeText.isControl(scalar) { return String(scalar) }
        let digits = String(scalar.value, radix: 16)
        return "\\u" + String(repeating: "0", count: 4 - digits.count) + digits
    }
}

/// A terminal's size in characters.
struct TerminalSize: Hashable, Sendable {
    var columns: Int
    var rows: Int

    init(columns: Int, rows: Int) { (self.columns, self.rows) = (columns, rows) }
}
