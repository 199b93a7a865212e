import ClusterModel
import PlanModel

/// Lets a node go next that can be the trial of the in-place method. Otherwise each node with a workload's last healthy
/// pod would be drained until such a node comes.
struct OrderInPlaceProof: RunRule {
    func decide(in run: inout RunView) -> Decision? {
        guard !run.spec.inPlaceCandidates.isEmpty, !run.recorded.isAdmitted, run.recorded.replanCount == 0,
            !run.spec.haltsOnDrift, run.spec.lastWave == nil, let wave = run.currentWave, !wave.isCanary,
            !run.recorded.hasBegun(wave), !run.session.inFlight.contains(where: \.isProof), let cluster = run.cluster,
            let node = firstNode(for: wave, cluster, in: run)
        else { return nil }
        let rest = run.spec.waves.dropFirst(run.waveIndex).compactMap { wave in
            var planned = PlannedWave(wave)
            planned.nodes.removeAll { $0 == node }
            return planned.nodes.isEmpty ? nil : planned
        }
        let reason: LocalizableMessage =
            """
            \(node) now has its own wave, so that the in-place update can be tested without risking a workload's last \
            healthy pod
            """
        return .record(
            run.recorded.replanEvent(reason: reason, waves: [PlannedWave(rounds: wave.rounds, nodes: [node])] + rest)
        )
    }

    private func firstNode(for wave: Wave, _ cluster: WatchedClusterCache, in run: RunView) -> String? {
        let own = wave.nodes.filter { InPlaceProof.isUndecided($0, in: run) }
        guard let first = own.first else { return nil }
        let suited = own.count { InPlaceProof.suitsTrial($0, cluster) }
        switch InPlaceProof.stage(of: first, in: run) {
        // The witness takes one node of the wave, and the trial another.
        case .needsWitness where own.count > 1 && suited < 2:
            return own.map { node in
                (
                    node: node,
                    cost: (InPlaceProof.workloadsOnly(on: [node], cluster).count, cluster.pods(on: node).count)
                )
            }.min { $0.cost < $1.cost }?.node
        case .needsTrial where suited == 0 && InPlaceProof.trialUnderTest(in: run) == nil:
            let later = run.spec.waves.indices.dropFirst(run.waveIndex + 1).prefix {
                run.recorded.dueTask(before: run.spec.waves[$0...]) == nil
            }
            return later.flatMap { run.spec.waves[$0].nodes }.first {
                InPlaceProof.isUndecided($0, in: run) && InPlaceProof.hasSameRole($0, first, in: run)
                    && InPlaceProof.suitsTrial($0, cluster) && InPlaceProof.stage(of: $0, in: run) == .needsTrial
                    && !ExternalChanges.isBlockedExternally($0, cluster, in: run)
            }
        default: return nil
        }
    }
}
