package import ClusterModel
package import PlanModel

/// Turns the validation of a wave against the live cluster into events.
package enum WaveAdmission {
    /// Returns the nodes whose maintenance is complete, and those that still need it, beginning with this wave.
    package static func settledAndRemainingNodes(at wave: Wave, in run: RunView) -> (Set<String>, [String]) {
        let later = run.spec.waves[(run.waveIndex + 1)...].flatMap(\.nodes).filter { !run.recorded.isSkipPermanent($0) }
        return (Set(run.nodes.filter { $0.value.phase == .recovered }.keys), wave.nodes + later)
    }

    /// The planned wave is no longer safe, and the remaining nodes fit into other waves.
    package static func event(
        afterReplan waves: [PlannedWave],
        because reason: LocalizableMessage,
        in run: RunView
    ) -> RunEvent {
        let difference = difference(from: waves, in: run)
        if run.spec.haltsOnDrift {
            return .drifted(
                reason: """
                    \(reason); the policy does not allow automatic replanning when the cluster changes (in a new \
                    plan, \(difference))
                    """
            )
        }
        return run.recorded.replanEvent(reason: "\(reason): \(difference)", waves: waves)
    }

    /// Returns the question which of these nodes can be drained beside those in maintenance.
    package static func earlyStartRequest(for candidates: [String], in run: RunView) -> DrainAheadOfScheduleCandidates {
        func nodes(_ phases: Set<NodePhase>) -> [String] {
            run.nodes.filter { phases.contains($0.value.phase) }.map(\.key).sorted()
        }
        func isPending(_ node: String) -> Bool { run.nodes[node]?.phase == .pending }
        return DrainAheadOfScheduleCandidates(
            candidates: candidates.filter(isPending),
            cordoned: run.nodes.filter { $0.value.isCordoned || $0.value.phase == .admitted }.map(\.key).sorted(),
            draining: run.nodes.filter(\.value.mayStillBeDrained).keys.sorted(),
            version: run.currentWave?.version,
            remaining: run.spec.waves[run.waveIndex...].flatMap(\.nodes).filter(isPending),
            finishedNodes: Set(nodes([.returned, .recovered]))
        )
    }

    /// The event has the health of the workloads with pods on the node.
    package static func event(
        for start: NodeDrainableAheadOfSchedule,
        _ cluster: WatchedClusterCache,
        in run: RunView,
        at now: Instant
    ) -> RunEvent {
        let concerned = Set(cluster.pods(on: start.node).filter(\.isEvictable).compactMap(\.workload))
        let waiting = podsWaitingForNode(on: [start.node], start.podsLeftPending, cluster, in: run, at: now)
        let healthy = concerned.filter(\.mayKeepReplicas).sorted().map {
            WorkloadHealth(workload: $0, healthy: cluster.healthyPods[$0, default: 0], waiting: waiting[$0])
        }
        return .startedEarly(node: start.node, healthy: healthy)
    }

    /// Describes for the user how the replanned `waves` differ from the run's remaining waves.
    private static func difference(from waves: [PlannedWave], in run: RunView) -> LocalizableMessage {
        let before = run.spec.waves[run.waveIndex...]
        var parts: [LocalizableMessage] = []
        if before.count != waves.count {
            parts.append("the number of remaining waves is \(waves.count) instead of \(before.count)")
        }
        for (old, new) in zip(before, waves) where Set(old.nodes) != Set(new.nodes) {
            let (was, becomes) = (old.nodes.sorted(), new.nodes.sorted())
            parts.append(
                """
                wave \(old.number) changes from [\(LocalizableMessage.list(was))] to [\(LocalizableMessage.list(becomes))]
                """
            )
        }
        if parts.isEmpty { parts.append("the waves stay the same, apart from how evictions are batched") }
        let first = Array(parts.prefix(3)).joined(separator: "; ")
        return parts.count > 3 ? "\(first); and \(parts.count - 3) more" : first
    }

    package static func admission(
        of number: Int,
        waiting: Set<PodID>,
        _ cluster: WatchedClusterCache,
        in run: RunView,
        at now: Instant
    ) -> RunEvent {
        let healthy = cluster.healthyPods.filter { $0.key.mayKeepReplicas }
        let waiting = podsWaitingForNode(on: run.currentWave?.nodes ?? [], waiting, cluster, in: run, at: now)
        // A wave that starts again keeps its earlier counts. Otherwise its own evicted pods would count as unhealthy
        // before the wave, and further replicas could leave.
        let recorded = run.recorded
        let before = recorded.mayAwaitReplacements(at: now) ? recorded.healthyPodsAtWaveStart : [:]
        let baseline = healthy.merging(before) { max($0, $1) }.sorted { $0.key < $1.key }.map {
            WorkloadHealth(workload: $0.key, healthy: $0.value, waiting: waiting[$0.key])
        }
        return .waveAdmitted(wave: number, healthy: baseline)
    }

    /// Counts, by workload, the pods that will stay down until `nodes` are back in service. Such a pod fits on no other
    /// node, or the user has accepted its downtime.
    private static func podsWaitingForNode(
        on nodes: [String],
        _ unplaceablePods: Set<PodID>,
        _ cluster: WatchedClusterCache,
        in run: RunView,
        at now: Instant
    ) -> [WorkloadID: Int] {
        let waivers = run.spec.waivers.filter { $0.letsPodsWait && now < $0.expires }
        let accepted = Set(waivers.map(\.subject))
        let pods = nodes.flatMap { cluster.pods(on: $0) }.filter { pod in
            if !pod.isEvictable { return false }
            if pod.drainBehavior == .leavesWithNode || unplaceablePods.contains(pod.id) { return true }
            return !accepted.isEmpty && !accepted.isDisjoint(with: pod.waiverSubjects)
        }
        return pods.reduce(into: [:]) { counts, pod in
            if let workload = pod.workload { counts[workload, default: 0] += 1 }
        }
    }
}
