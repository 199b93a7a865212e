import PlanModel

/// Where a node stands in its run.
package struct NodePlace: Sendable {
    /// The wave in which the node was last maintained, or else the wave that it waits for.
    package var wave = 0
    /// That of a node which has not started, if it waits for the next version of an upgrade.
    package var progress = NodeProgress.notStarted
    /// True if a later wave brings the node to another version.
    var hasNextVersion = false
}

extension RecordedRun {
    var placesOfNodes: [String: NodePlace] {
        let later = laterWaves
        let reached = spec.waves.prefix(waveIndex + 1).flatMap { wave in wave.nodes.map { ($0, wave.number) } }
        let lastReached = Dictionary(reached) { _, last in last }
        let current = Set(currentWave?.nodes ?? [])
        return nodes.reduce(into: [:]) { places, entry in
            let (name, progress) = entry
            var place = NodePlace(
                wave: lastReached[name] ?? later[name]?.number ?? waveNumbers.last,
                progress: progress
            )
            if let wave = later[name] {
                if progress.phase == .recovered, wave.version != nil { place = NodePlace(wave: wave.number) }
                if progress.phase == .pending, !current.contains(name) { place.wave = wave.number }
            }
            place.hasNextVersion = later[name]?.version != nil
            places[name] = place
        }
    }
}
