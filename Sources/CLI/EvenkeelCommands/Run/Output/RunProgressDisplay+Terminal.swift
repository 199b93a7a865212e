import Planning
import Support

extension RunProgressDisplay {
    /// Creates a progress display on standard error. If standard error is a terminal, the display has a live table.
    ///
    /// - Parameter plan: the plan that is executed. Nil for a drain. With a plan, times are shown in the local time
    ///   zone.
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
