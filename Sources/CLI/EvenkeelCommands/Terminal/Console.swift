import Foundation
import Operations
import Support
import SystemPackage

/// Results go to standard output, everything else to standard error.
enum Console {
    /// Prints a result with a newline. Control characters are made visible, so the terminal does not interpret them.
    static func printResult(_ text: String) { writeOutput(TerminalSafeText.of(text) + "\n") }

    /// Prints a result that contains its own colour codes. Any untrusted text in it must already be sanitized.
    static func printStyled(_ text: String) { writeOutput(text + "\n") }

    /// Prints a result as text or as JSON.
    static func printResult(
        _ value: some Encodable,
        as format: OutputFormat,
        text: @autoclosure () -> String
    ) throws {
        switch format {
        case .json: printResult(try PrintableJSON.text(of: value))
        case .text: printResult(text())
        }
    }

    /// Writes to standard output without adding a newline. Exits the program if the write fails.
    static func writeOutput(_ text: String) {
        do { _ = try FileDescriptor.standardOutput.writeAll(text.utf8) } catch {
            printNote("evenkeel: cannot write the output (\(error)); free up space, or redirect the output elsewhere")
            exit(ExitStatus.failed.rawValue)
        }
    }

    /// Prints a line to standard error. Control characters are made visible, so the terminal does not interpret them.
    static func printNote(_ text: String) { writeError(TerminalSafeText.of(text) + "\n") }

    /// Writes raw text to standard error. Ignores errors, because a closed terminal must not end a run.
    @Sendable static func writeError(_ text: String) {
        tryOrLog { try FileHandle.standardError.write(contentsOf: Data(text.utf8)) }
    }

    /// True if standard output is a terminal and colour is not disabled (no-color.org).
    static var usesColor: Bool { isatty(1) == 1 && !isPlainOutputRequested }

    /// The size of the terminal on standard error. Nil if there is none, or if control sequences are disabled.
    @Sendable static func liveTerminal() -> TerminalSize? {
        // Disable the live table if the debug log goes to the terminal, because log lines would break the table.
        LogDestination.current?.isTerminal == true ? nil : errorTerminalSize
    }

    private static var errorTerminalSize: TerminalSize? {
        guard isatty(2) == 1, !isPlainOutputRequested else { return nil }
        return terminalSize(of: 2) ?? TerminalSize(columns: 80, rows: 24)
    }

    /// The maximum width of result tables: the terminal's width, or 120 columns if standard output is not a terminal.
    static var resultWidth: Int { terminalSize(of: 1)?.columns ?? 120 }

    /// The width for text and tables: the terminal's width but at least 60 columns, or 100 without a terminal.
    static var screenWidth: Int { isatty(1) == 1 ? max(60, terminalSize(of: 1)?.columns ?? 100) : 100 }

    /// The number of rows of the terminal on standard output. Nil if it is not a terminal.
    static var screenHeight: Int? { isatty(1) == 1 ? terminalSize(of: 1)?.rows : nil }

    /// Returns the size of the terminal on this file descriptor. Nil if the descriptor is not a terminal, or the
    /// terminal does not report its size.
    private static func terminalSize(of descriptor: Int32) -> TerminalSize? {
        var size = winsize()
        guard ioctl(descriptor, UInt(TIOCGWINSZ), &size) == 0, size.ws_col > 0, size.ws_row > 0 else { return nil }
        return TerminalSize(columns: Int(size.ws_col), rows: Int(size.ws_row))
    }

    private static var isPlainOutputRequested: Bool {
        let environment = ProcessInfo.processInfo.environment
        return environment["NO_COLOR"] != nil || environment["TERM"] == "dumb"
    }
}

/// A terminal's size in characters.
struct TerminalSize: Hashable, Sendable {
    var columns: Int
    var rows: Int

    init(columns: Int, rows: Int) { (self.columns, self.rows) = (columns, rows) }
}
