import Planning

/// Ending after a wave that somebody has named, while others are still to come.
extension RunStateMachine {
    /// Nil where the wave is one of those to be carried out.
    func haltAfterLastWave(before wave: Wave) -> [RunEffect]? {
        guard let last = spec.lastWave, wave.number > last, !hasBegun(wave) else { return nil }
        let end = "wave \(last) is done, and the run was to end there"
        guard let failed = nodes.filter({ $0.value.phase == .failed }).min(by: { $0.key < $1.key }) else {
            return [.record(.halted(reason: end, code: .lastWave))]
        }
        let reason = "\(end), but \(failed.key): \(failed.value.failure?.reason ?? "failed")"
        return [.record(.halted(reason: reason))]
    }

    /// The run is unattended, and has ended its process until the next maintenance window.
    package var awaitsWindow: Bool { isDoneForNow && haltCode == .awaitsWindow }

    /// The run has done all that it was to do, and a later one goes on with the next wave.
    package var isDoneForNow: Bool {
        if case .halted = conclusion { haltCode == .lastWave || haltCode == .awaitsWindow } else { false }
    }
}
