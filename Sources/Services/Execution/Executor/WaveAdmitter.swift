import BackendAPI
import ClusterModel
import NodeAPI
import PlanModel
import Rollout
import Support

/// Validates on the live cluster that a wave, or a node ahead of its wave, is safe to start.
actor WaveAdmitter: RunPart {
    unowned let executor: RunExecutor
    private let images: ImageCheck
    private let dataOwners: DataOwnerCheck
    private let nextPods: NextPodCheck
    private var lastFailedValidation: LastFailedWaveSafetyCheck?

    init(_ executor: RunExecutor, images: ImageCheck, dataOwners: DataOwnerCheck, nextPods: NextPodCheck) {
        self.executor = executor
        self.images = images
        self.dataOwners = dataOwners
        self.nextPods = nextPods
    }

    private nonisolated var validator: any WaveValidator { executor.ports.validator }

    func validateWave(_ number: Int) async throws -> WaveVerdict {
        if let obstacle = try await images.obstacle(ofWave: number) { return obstacle }
        await refreshServerVersion()
        guard let cluster = run.cluster, let wave = run.recorded.waveToValidate, wave.number == number else {
            return .wait(nil)
        }
        func admission(waiting: Set<PodID>) -> WaveVerdict {
            .record([WaveAdmission.admission(of: number, waiting: waiting, cluster, in: run, at: time.now)])
        }
        if wave.nodes.isEmpty { return admission(waiting: []) }
        let (settled, remaining) = WaveAdmission.settledAndRemainingNodes(at: wave, in: run)
        try await nextPods.askAboutNextPods(on: wave.nodes, in: cluster.snapshot)
        let known = await nextPods.addingAnswers(to: cluster.snapshot)
        let question = LastFailedWaveSafetyCheck.CheckedWaveAndCluster(
            wave: wave,
            remaining: remaining,
            settled: settled,
            cluster: known
        )
        if let last = lastFailedValidation, last.isValid(question, at: time.now) {
            return .unsafe(last.reason, fix: last.fix)
        }
        let result = await inBackground { [validator, first = run.spec.leader] in
            validator.validate(
                wave,
                remaining: remaining,
                settled: settled,
                in: known.keepingFirst(first, among: remaining)
            )
        }
        switch result {
        case .safe(let waiting):
            if let reason = try await checks.quorum?.reasonToStayUp(leaving: wave.nodes, in: cluster.snapshot) {
                return try await verdict(onUnsafe: wave, reason, fix: nil)
            }
            // A wave that was interrupted might itself be the cause of a worse health, so it must go on.
            let starting = run.recorded.hasBegunWave ? [] : wave.nodes
            if let reason = try await dataOwners.problems(on: starting, in: cluster.snapshot).values.min() {
                return try await verdict(onUnsafe: wave, reason, fix: DataOwnerVerdict.fix)
            }
            return admission(waiting: waiting)
        case .replaced(let reason, let waves):
            return .record([WaveAdmission.event(afterReplan: waves, because: reason, in: run)])
        case .blocked(let reason, let fix):
            lastFailedValidation = LastFailedWaveSafetyCheck(input: question, reason: reason, fix: fix, at: time.now)
            return try await verdict(onUnsafe: wave, reason, fix: fix)
        }
    }

    /// Returns an event for each of these nodes that can safely be drained before its planned wave.
    func validateEarlyStarts(_ nodes: [String]) async throws -> [RunEvent] {
        let candidates = await images.nodesWithImagesInPlace(among: nodes)
        await refreshServerVersion()
        guard let cluster = run.cluster else { return [] }
        return try await safeEarlyStarts(among: candidates, in: cluster).map {
            WaveAdmission.event(for: $0, cluster, in: run, at: time.now)
        }
    }

    /// Looks for other nodes that can go first.
    private func verdict(
        onUnsafe wave: Wave,
        _ reason: LocalizableMessage,
        fix: LocalizableMessage?
    ) async throws -> WaveVerdict {
        let candidates = WaveReordering.alternativeNodes(for: wave, in: run)
        guard !candidates.isEmpty, let cluster = run.cluster else { return .unsafe(reason, fix: fix) }
        let nodes = try await safeEarlyStarts(among: candidates, in: cluster).map(\.node)
        return WaveReordering.event(starting: nodes, insteadOf: wave, because: reason, in: run).map { .record([$0]) }
            ?? .unsafe(reason, fix: fix)
    }

    private func safeEarlyStarts(
        among candidates: [String],
        in cluster: WatchedClusterCache
    ) async throws -> [NodeDrainableAheadOfSchedule] {
        let unhealthy = try await dataOwners.problems(on: candidates, in: cluster.snapshot)
        let request = WaveAdmission.earlyStartRequest(for: candidates.filter { unhealthy[$0] == nil }, in: run)
        let known = await nextPods.addingAnswers(to: cluster.snapshot)
        let starts = await inBackground { [validator] in validator.earlyStarts(for: request, in: known) }
        guard !starts.isEmpty, try await nextPods.askAboutNextPods(on: starts.map(\.node), in: known) else { return [] }
        let leaving = request.cordoned + starts.map(\.node)
        return try await checks.quorum?.reasonToStayUp(leaving: leaving, in: cluster.snapshot) == nil ? starts : []
    }

    /// Reads the API server's version again if it seems too old for the present wave.
    ///
    /// The watch shows an upgrade only in the image of a server's pod. Some servers have no pod, as in k3s.
    private func refreshServerVersion() async {
        guard let target = run.currentWave?.version ?? run.spec.targetVersion,
            let known = run.cluster?.snapshot.serverVersion, known < target,
            let current = await tryOrLog({ try await control.readServerVersion() }), known < current
        else { return }
        tell(.clusterChanged(.serverVersion(current)))
    }
}
