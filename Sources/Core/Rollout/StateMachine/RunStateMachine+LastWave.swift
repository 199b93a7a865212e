import Planning

/// Lets the user execute only a part of a plan: the run halts after a chosen wave, although more waves remain.
extension RunStateMachine {
    /// The user can choose the last wave to execute. Halts the run if `wave` comes after that one. Nil if `wave` should
    /// be executed.
    func haltAfterLastWave(before wave: Wave) -> [RunEffect]? {
        guard let last = spec.lastWave, wave.number > last, !hasBegun(wave) else { return nil }
        let end = "wave \(last) is done, and the run was to end there"
        guard let failed = nodes.filter({ $0.value.phase == .failed }).min(by: { $0.key < $1.key }) else {
            return [.record(.halted(reason: end, code: .lastWave))]
        }
        let reason = "\(end), but \(failed.key): \(failed.value.failure?.reason ?? "failed")"
        return [.record(.halted(reason: reason))]
    }

    /// True if an automatically started run has halted to wait for the next maintenance window. A new Evenkeel process
    /// resumes the run in that window.
    package var awaitsWindow: Bool { isDoneForNow && haltCode == .awaitsWindow }

    /// True if the run has halted as requested, without a failure. A later process continues with the next wave.
    package var isDoneForNow: Bool {
        if case .halted = conclusion { haltCode == .lastWave || haltCode == .awaitsWindow } else { false }
    }
}
