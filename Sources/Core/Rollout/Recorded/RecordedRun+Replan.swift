package import ClusterModel
import PlanModel

/// Changes the remaining waves of a run. After a pause or a resume, the current wave can have nodes that are maintained
/// already. They stay in it, because a later wave would maintain them again.
extension RecordedRun {
    /// Returns the event that replaces the current wave and all later waves. The started nodes are taken out of the
    /// waves of their present version, and `replan` adds them to the first wave.
    package func replanEvent(reason: LocalizableMessage, waves: [PlannedWave]) -> RunEvent {
        let started = startedNodes
        guard let currentWave, !started.isEmpty else { return .replanned(reason: reason, waves: waves) }
        var rest = waves.compactMap { wave in
            var wave = wave
            if hasCurrentVersion(wave) { wave.nodes.removeAll(where: started.contains) }
            return wave.nodes.isEmpty ? nil : wave
        }
        if rest.first.map(hasCurrentVersion) != true {
            rest.insert(PlannedWave(rounds: 1, nodes: [], version: currentWave.version?.description), at: 0)
        }
        return .replanned(reason: reason, waves: rest)
    }

    /// Replaces the current wave and all later waves with `waves`.
    ///
    /// Some nodes of the current wave might have started already, before the run was interrupted. These nodes are added
    /// to the first new wave.
    mutating func replan(_ waves: [PlannedWave]) {
        var waves = waves
        let done = spec.waves.prefix(waveIndex)
        let number = currentWave?.number ?? waveIndex + 1
        let coming = Set(waves.flatMap(\.nodes))
        // An upgrade over several Kubernetes versions lists each node once for each version. A started node must finish
        // its current version, so it joins the first new wave even if a later wave lists it for the next version.
        // If that wave is already for the next version, it lists the node, which must not be in it twice.
        let staying =
            waves.first.map(hasCurrentVersion) == true
            ? startedNodes.subtracting(waves.filter(hasCurrentVersion).flatMap(\.nodes)) : []
        let begun = (currentWave?.nodes ?? []).filter {
            staying.contains($0) || nodes[$0]?.phase != .pending && !coming.contains($0)
        }
        if !waves.isEmpty { waves[0].nodes = begun + waves[0].nodes }
        spec.waves =
            done
            + waves.enumerated().map { index, wave in
                Wave(
                    number: wave.number ?? number + index,
                    rounds: wave.rounds,
                    nodes: wave.nodes,
                    moves: [],
                    version: wave.version.flatMap { Version($0) },
                    isCanary: wave.isCanary ?? false
                )
            }
        resetNodesForNextVersion(except: begun)
        replanCount += 1
    }

    /// The nodes of the current wave that are in maintenance or have finished it.
    var startedNodes: Set<String> {
        let names = currentWave?.nodes ?? []
        return Set(
            names.filter { name in
                nodes[name].map { ![.pending, .failed, .skipped].contains($0.phase) && !$0.needsDrainValidation }
                    == true
            }
        )
    }

    /// True if the wave installs the same Kubernetes version as the current wave, or if one of them names no version.
    private func hasCurrentVersion(_ wave: PlannedWave) -> Bool {
        guard let current = currentWave?.version, let version = wave.version.flatMap({ Version($0) }) else {
            return true
        }
        return version == current
    }
}
