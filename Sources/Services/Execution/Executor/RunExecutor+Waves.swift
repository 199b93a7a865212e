import BackendAPI
import ClusterModel
import Planning
import Rollout
import Support

/// Decides on the live cluster whether a wave may start.
extension RunExecutor {
    /// Validates against the live cluster that the wave with this number is safe to start. Returns the events for the
    /// journal. The result is empty if the wave is not safe at the moment.
    func validateWave(_ number: Int) async throws -> [RunEvent] {
        validationFailureReason = nil
        switch try await nodeChecks.images.obstacle(ofWave: number) {
        case .record(let events): return events
        case .wait(let reason):
            validationFailureReason = reason
            return []
        case .unsafe, nil: break
        }
        await refreshServerVersion()
        guard let cluster = stateMachine.run.cluster, let wave = stateMachine.run.recorded.waveToValidate,
            wave.number == number
        else {
            return []
        }
        if wave.nodes.isEmpty { return [admission(of: number, in: cluster, [])] }
        let settled = Set(stateMachine.run.nodes.filter { $0.value.phase == .recovered }.map(\.key))
        let later = stateMachine.run.spec.waves[(stateMachine.run.waveIndex + 1)...].flatMap(\.nodes)
        let remaining = wave.nodes + later.filter { !stateMachine.run.recorded.isSkipPermanent($0) }
        try await askAboutNextPods(on: wave.nodes, in: cluster.snapshot)
        let known = nextPods.added(to: cluster.snapshot)
        let question = LastFailedWaveSafetyCheck.CheckedWaveAndCluster(
            wave: wave,
            remaining: remaining,
            settled: settled,
            cluster: known
        )
        if let lastFailedValidation, lastFailedValidation.isValid(question, at: time.now) {
            return reportUnproven(number, lastFailedValidation.reason, fix: lastFailedValidation.fix)
        }
        let verdict = await inBackground { [validator, first = stateMachine.run.spec.leader] in
            let snapshot = known.keepingFirst(first, among: remaining)
            return validator.validate(wave, remaining: remaining, settled: settled, in: snapshot)
        }
        switch verdict {
        case .safe(let waiting):
            if let reason = try await checks.quorum?.reasonToStayUp(leaving: wave.nodes, in: cluster.snapshot) {
                return try await startOtherNodes(insteadOf: wave, reason) ?? reportUnproven(number, reason)
            }
            // A wave that was interrupted might itself be the cause of a worse health, so it must go on.
            let starting = stateMachine.run.recorded.hasBegunWave ? [] : wave.nodes
            if let reason = try await nodeChecks.dataOwners.problems(on: starting, in: cluster.snapshot).values.min() {
                return try await startOtherNodes(insteadOf: wave, reason)
                    ?? reportUnproven(number, reason, fix: DataOwnerVerdict.fix)
            }
            return [admission(of: number, in: cluster, waiting)]
        case .replaced(let reason, let waves):
            let difference = difference(from: waves)
            if stateMachine.run.spec.haltsOnDrift {
                return [.drifted(reason: "\(reason), and the policy is to halt on drift: \(difference)")]
            }
            return [stateMachine.run.recorded.replanEvent(reason: "\(reason): \(difference)", waves: waves)]
        case .blocked(let reason, let fix):
            lastFailedValidation = LastFailedWaveSafetyCheck(input: question, reason: reason, fix: fix, at: time.now)
            return try await startOtherNodes(insteadOf: wave, reason) ?? reportUnproven(number, reason, fix: fix)
        }
    }

    private func reportUnproven(_ wave: Int, _ reason: LocalizableMessage, fix: LocalizableMessage? = nil) -> [RunEvent]
    {
        validationFailureReason = reason
        reportWait(.unsafeWave(wave: wave, reason: reason, until: stateMachine.run.validationDeadline, fix: fix))
        return []
    }

    /// Describes for the user how the replanned `waves` differ from the run's remaining waves.
    private func difference(from waves: [PlannedWave]) -> LocalizableMessage {
        let before = stateMachine.run.spec.waves[stateMachine.run.waveIndex...]
        var parts: [LocalizableMessage] = []
        if before.count != waves.count { parts.append("\(waves.count) waves are left, not \(before.count)") }
        for (old, new) in zip(before, waves) where Set(old.nodes) != Set(new.nodes) {
            let (was, becomes) = (old.nodes.sorted(), new.nodes.sorted())
            parts.append(
                "wave \(old.number) was \(LocalizableMessage.list(was)) and becomes \(LocalizableMessage.list(becomes))"
            )
        }
        if parts.isEmpty { parts.append("the same waves in other rounds") }
        let first = Array(parts.prefix(3)).joined(separator: "; ")
        return parts.count > 3 ? "\(first); and \(parts.count - 3) more" : first
    }

    private func admission(of number: Int, in cluster: WatchedClusterCache, _ waiting: Set<PodID>) -> RunEvent {
        let healthy = cluster.healthyPods.filter { $0.key.mayKeepReplicas }
        let waiting = podsWaitingForNode(on: stateMachine.run.currentWave?.nodes ?? [], in: cluster, waiting)
        // A wave that starts again keeps its earlier counts. Otherwise its own evicted pods would count as unhealthy
        // before the wave, and further replicas could leave.
        let recorded = stateMachine.run.recorded
        let before = recorded.mayAwaitReplacements(at: time.now) ? recorded.healthyPodsAtWaveStart : [:]
        let baseline = healthy.merging(before) { max($0, $1) }.sorted { $0.key < $1.key }.map {
            WorkloadHealth(workload: $0.key, healthy: $0.value, waiting: waiting[$0.key])
        }
        return .waveAdmitted(wave: number, healthy: baseline)
    }

    /// Counts, by workload, the pods that will stay down until `nodes` are back in service. Such a pod fits on no other
    /// node, or the user has accepted its downtime.
    func podsWaitingForNode(
        on nodes: [String],
        in cluster: WatchedClusterCache,
        _ unplaceablePods: Set<PodID>
    ) -> [WorkloadID: Int] {
        let waivers = stateMachine.run.spec.waivers.filter { $0.letsPodsWait && time.now < $0.expires }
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
