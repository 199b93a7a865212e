import ClusterModel
import Reporting
import Support

/// How a screen is laid out.
struct TextLayoutOptions: Hashable, Sendable {
    /// Columns of the terminal.
    var width = 100
    /// Rows of the terminal; of a file those of a common one.
    var height = 24
    var usesColor = false
    /// Everything, with nothing folded.
    var isVerbose = false
    var clock = ZonedTimeFormatter()
    /// That of a page; a terminal is written to in English.
    var language = ReportLanguage.en

    /// Running text is hard to read in longer lines.
    var textWidth: Int { min(width, 100) }

    func localize(_ message: LocalizableMessage) -> String { language.text(message) }

    /// As the terminal behind standard output has it; a file is read well at 100 columns.
    ///
    /// - Parameter start: no earlier moment is shown.
    static func forTerminal(
        isVerbose: Bool = false,
        since start: Instant = MonotonicWallClock().now
    ) -> TextLayoutOptions {
        TextLayoutOptions(
            width: Console.screenWidth,
            height: Console.screenHeight ?? 24,
            usesColor: Console.usesColor,
            isVerbose: isVerbose,
            clock: .system(from: start)
        )
    }
}
