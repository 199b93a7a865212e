/// Tells others what a run does.
package struct HookSettings: Hashable, Sendable {
    package enum Trigger: String, CaseIterable, Hashable, Sendable {
        case started, waveStarted, waveFinished, nodeStarted, nodeFinished, nodeFailed, halted, aborted, finished
        /// `evenkeel maintain` cannot do a node, or cannot go on, without a person.
        case blocked
        /// A maintenance window of `evenkeel maintain` has its outcome.
        case windowEnded
        /// `evenkeel maintain` is alive. A monitor raises an alarm when these messages stop.
        case heartbeat
    }

    package enum Target: Hashable, Sendable {
        /// Gets the JSON by POST.
        case webhook(String)
        /// Gets the JSON on its standard input, run by `/bin/sh`.
        case command(String)
    }

    package var triggers: Set<Trigger>
    package var target: Target
    /// The JSON in the receiver's own shape; nil for ours.
    package var body: HookTemplate?
    /// For one try.
    package var timeout: Duration
    package var retries: Int

    package init(
        triggers: Set<Trigger>,
        target: Target,
        body: HookTemplate? = nil,
        timeout: Duration = .seconds(10),
        retries: Int = 3
    ) {
        self.triggers = triggers
        self.target = target
        self.body = body
        self.timeout = timeout
        self.retries = retries
    }
}
