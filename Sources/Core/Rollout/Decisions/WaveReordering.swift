package import ClusterModel
package import PlanModel

/// Lets other nodes go first while the current wave is not safe.
package enum WaveReordering {
    /// Other nodes that could go first while the current wave is unsafe. Empty if the waves must keep their order, as
    /// in a control-plane upgrade.
    package static func alternativeNodes(for wave: Wave, in run: RunView) -> [String] {
        guard run.spec.pace == .eager, run.stopReason == nil, !wave.isCanary, !run.recorded.hasBegun(wave),
            !run.spec.haltsOnDrift,
            run.spec.gates.waves.isEmpty, run.spec.lastWave == nil, !run.upgradesControlPlane(wave),
            let cluster = run.cluster
        else { return [] }
        return waves(withVersionOf: wave, in: run).flatMap(\.nodes).filter {
            run.nodes[$0]?.phase == .pending && EarlyStarts.mayStartEarly($0, cluster, in: run)
        }
    }

    /// Returns the event that lets these nodes go before the wave. Nil if that would change nothing.
    package static func event(
        starting nodes: [String],
        insteadOf wave: Wave,
        because reason: LocalizableMessage,
        in run: RunView
    ) -> RunEvent? {
        if nodes.isEmpty || Set(nodes) == Set(wave.nodes) { return nil }
        return run.recorded.replanEvent(
            reason:
                """
                wave \(wave.number) cannot start yet, so \(LocalizableMessage.list(nodes)) will go first. Reason for \
                the delay: \(reason)
                """,
            waves: waves(beginningWith: nodes, in: run)
        )
    }

    /// Returns the remaining waves, with the given nodes moved into a new first wave.
    private static func waves(beginningWith first: [String], in run: RunView) -> [PlannedWave] {
        guard let currentWave = run.currentWave else { return [] }
        let sameVersion = waves(withVersionOf: currentWave, in: run)
        let others = sameVersion.compactMap { wave in
            var wave = wave
            wave.nodes.removeAll(where: first.contains)
            return wave.nodes.isEmpty ? nil : PlannedWave(wave)
        }
        let version = currentWave.version.map { "\($0)" }
        let rest = run.spec.waves.dropFirst(run.waveIndex + sameVersion.count).map(PlannedWave.init)
        return [PlannedWave(rounds: currentWave.rounds, nodes: first, version: version)] + others + rest
    }

    /// Returns the current wave and the following waves that have the same target version.
    private static func waves(withVersionOf wave: Wave, in run: RunView) -> ArraySlice<Wave> {
        run.spec.waves.dropFirst(run.waveIndex).prefix { !$0.isCanary && $0.version == wave.version }
    }
}
