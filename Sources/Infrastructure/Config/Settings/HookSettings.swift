/// A webhook or a command that is notified about the events of a run.
package struct HookSettings: Hashable, Sendable {
    package enum Trigger: String, CaseIterable, Hashable, Sendable {
        case started, waveStarted, waveFinished, nodeStarted, nodeFinished, nodeFailed, halted, aborted, finished
        /// `evenkeel maintain` needs a person's help to maintain a node or to continue.
        case blocked
        /// A maintenance window of `evenkeel maintain` has ended with a result.
        case windowEnded
        /// `evenkeel maintain` is alive. An external monitor can raise an alarm when these messages stop.
        case heartbeat
    }

    package enum Target: Hashable, Sendable {
        /// A URL that receives the JSON by POST.
        case webhook(String)
        /// A `/bin/sh` command that receives the JSON on its standard input.
        case command(String)
    }

    package var triggers: Set<Trigger>
    package var target: Target
    /// A template for the JSON in the receiver's format. Nil for Evenkeel's own format.
    package var body: HookTemplate?
    /// The timeout for one attempt.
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
