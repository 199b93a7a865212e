package import ClusterModel

/// Tells what follows from one answer of a gate. `RetryPolicies` decides how long a closed gate is asked.
package enum GateVerdict {
    package enum Answer: Sendable {
        case open(stableFor: Duration)
        case closed(LocalizableMessage)
        /// The config file of this process does not have the gate.
        case unknownGate
    }

    /// - Parameter timeout: nil for the timeout of a recovery.
    package static func event(
        after answer: Answer,
        of gate: String,
        at point: HealthGateTrigger,
        timeout: Duration?
    ) throws(FailedAttempt) -> RunEvent {
        switch answer {
        case .unknownGate:
            return .gateFailed(
                gate: gate,
                point: point,
                reason: "the gate is no longer in the config file; restore it, or plan again"
            )
        case .closed(let reason): throw FailedAttempt(.pending, reason, timeout: timeout)
        case .open(stableFor: .zero): return .gatePassed(gate: gate, point: point)
        case .open(let time):
            let reason: LocalizableMessage =
                "the check is passing, but has not yet been stable for \(DurationFormatter.text(time))"
            throw FailedAttempt(.open(stableFor: time), reason, timeout: timeout)
        }
    }
}
