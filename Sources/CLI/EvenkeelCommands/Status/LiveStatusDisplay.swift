/// A status that is drawn again and again: in its place on a terminal, else a line for each change.
struct LiveStatusDisplay {
    private var terminal = LiveTableScreen()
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
        // Escape sequences would count as columns.
        screen.style.usesColor = false
        screen.style.height = size.rows
        let lines = screen.lines.prefix(max(1, size.rows - 1))
        Console.writeError(terminal.frame(history: [], table: Array(lines), in: size))
    }

    /// Leaves nothing on a terminal.
    mutating func erase() {
        guard let size = Console.liveTerminal() else { return }
        Console.writeError(terminal.frame(history: [], table: [], in: size))
    }
}
