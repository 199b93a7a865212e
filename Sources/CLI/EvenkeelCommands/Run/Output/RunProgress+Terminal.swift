import Planning
import Support

extension RunProgress {
    /// On standard error, with a living table where that is a terminal.
    ///
    /// - Parameter plan: what is carried out, with times as this machine's clock shows them; nil for a drain.
    static func ofTerminal(_ verbosity: Verbosity, of plan: Plan? = nil) -> RunProgress {
        let clock = plan == nil ? LocalClock() : .system(from: SystemTime().now)
        if verbosity != .quiet, plan != nil { Console.note("evenkeel: all times are in \(clock.name)") }
        return RunProgress(
            verbosity,
            of: plan,
            clock: clock,
            terminal: Console.liveTerminal() == nil || Background.isMeant ? nil : Console.liveTerminal,
            time: SystemTime(),
            write: Console.write
        )
    }
}
