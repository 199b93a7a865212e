import ClusterModel
package import PlanModel

/// The progress of an upgrade through several minor versions, within the present version.
package struct VersionStepProgress: Hashable, Sendable, Codable {
    /// The version that the nodes get now.
    package var version: String
    /// The position of `version` among the versions of the run, from 1.
    package var number: Int
    package var count: Int
    /// The number of nodes that have got `version`.
    package var nodesDone: Int
    package var nodesTotal: Int
}

extension RecordedRun {
    /// For each node: its first wave after the current one. Most nodes are in several waves of an upgrade through
    /// several minor versions.
    package var laterWaves: [String: Wave] {
        var waves: [String: Wave] = [:]
        for wave in spec.waves.dropFirst(waveIndex + 1).reversed() {
            for node in wave.nodes { waves[node] = wave }
        }
        return waves
    }

    /// Nil unless the run upgrades through several versions, and has a wave left.
    package var versionStep: VersionStepProgress? {
        let versions = Set(spec.waves.compactMap(\.version)).sorted()
        guard versions.count > 1, let version = currentWave?.version, let position = versions.firstIndex(of: version)
        else { return nil }
        var (all, done) = (Set<String>(), Set<String>())
        for (index, wave) in spec.waves.enumerated() where wave.version == version {
            all.formUnion(wave.nodes)
            if index > waveIndex { continue }
            done.formUnion(maintainedNodes(of: wave))
        }
        return VersionStepProgress(
            version: "\(version)",
            number: position + 1,
            count: versions.count,
            nodesDone: done.count,
            nodesTotal: all.count
        )
    }
}
