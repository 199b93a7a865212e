import Operations
import PlanModel
import Support

extension RunProgressDisplay {
    /// Creates a progress display on standard error, with a live table if that is a terminal. `plan` is nil for a
    /// manual drain.
    static func forTerminal(
        _ verbosity: Verbosity,
        of plan: Plan? = nil,
        commands: SuggestedCommands? = nil
    ) -> RunProgressDisplay {
        let clock = plan == nil ? ZonedTimeFormatter() : .system(from: MonotonicWallClock().now)
        if verbosity != .quiet, plan != nil { Console.printNote("evenkeel: all times are in \(clock.name)") }
        return RunProgressDisplay(
            verbosity,
            of: plan,
            commands: commands,
            clock: clock,
            terminal: Console.liveTerminal() == nil || BackgroundProcess.isChild ? nil : Console.liveTerminal,
            time: MonotonicWallClock(),
            write: Console.writeError
        )
    }
}
