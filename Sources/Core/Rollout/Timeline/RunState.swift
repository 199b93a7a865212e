/// The state of a run. Every command, report and notification prints these raw values.
package enum RunState: String, Hashable, Sendable, Codable, CaseIterable {
    case running
    /// A process is executing the run, and is bringing it to a halt.
    case stopping
    /// Nothing has failed: the run has stopped on request, after a chosen wave, or until its next window.
    case paused
    /// The run has stopped because of a problem.
    case halted
    /// The process ended without recording why, for example after a kill or a power failure.
    case crashed
    case aborting
    case aborted
    case finished

    /// True while a process executes the run.
    package var isActive: Bool { self == .running || self == .stopping || self == .aborting }
    /// True if the run cannot be resumed.
    package var isOver: Bool { self == .finished || self == .aborted }
}

/// Why no process is executing an unfinished run. It decides who may resume the run.
package enum RunStopCause: String, Hashable, Sendable, Codable {
    /// The run waits for its next maintenance window, also if no wave was safe to start in this one.
    case window
    /// The service that started the run, such as `evenkeel maintain`, was stopped.
    case service
    /// The run's process was killed, or lost its connection to the API.
    case crash
    case person
    /// A user must check something, such as a failed node or gate.
    case failure
}
