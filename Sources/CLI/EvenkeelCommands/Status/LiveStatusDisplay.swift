/// Redraws the status of a run repeatedly: in place on a terminal, otherwise as one line for each change.
struct LiveStatusDisplay {
    private var terminal = LiveTableRenderer()
    private var last = ""

    init() {}

    mutating func draw(_ screen: RunStatusRenderer) {
        guard let size = Console.liveTerminal() else {
            let line = screen.lines.first ?? ""
            if line != last { Console.printNote(line) }
            last = line
            return
        }
        var screen = screen
        // Disable colors. Their escape sequences would be counted as visible characters when the width of a line is
        // measured.
        screen.style.usesColor = false
        screen.style.height = size.rows
        let lines = screen.lines.prefix(max(1, size.rows - 1))
        Console.writeError(terminal.frame(history: [], table: Array(lines), in: size))
    }

    /// Erases the status from the terminal.
    mutating func erase() {
        guard let size = Console.liveTerminal() else { return }
        Console.writeError(terminal.frame(history: [], table: [], in: size))
    }
}
