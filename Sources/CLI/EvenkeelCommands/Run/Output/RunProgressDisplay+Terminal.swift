import Planning
import Support

extension RunProgressDisplay {
    /// On standard error, with a living table where that is a terminal.
    ///
    /// - Parameter plan: what is carried out, with times as this machine's clock shows them; nil for a drain.
    static func forTerminal(_ verbosity: Verbosity, of plan: Plan? = nil) -> RunProgressDisplay {
        let clock = plan == nil ? ZonedTimeFormatter() : .system(from: MonotonicWallClock().now)
        if verbosity != .quiet, plan != nil { Console.printNote("evenkeel: all times are in \(clock.name)") }
        return RunProgressDisplay(
            verbosity,
            of: plan,
            clock: clock,
            terminal: Console.liveTerminal() == nil || BackgroundProcess.isChild ? nil : Console.liveTerminal,
            time: MonotonicWallClock(),
            write: Console.writeError
        )
    }
}
