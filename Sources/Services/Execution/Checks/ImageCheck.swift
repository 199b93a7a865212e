import ClusterModel
import PlanModel
import Rollout
import Support

/// Pulls the images for the successors of last healthy pods, before these pods leave their nodes.
actor ImageCheck: RunPart {
    unowned let executor: RunExecutor

    init(_ executor: RunExecutor) { self.executor = executor }

    /// How long a wave's validation waits for new pulls before it gives up for now. Nodes that have the images answer
    /// quickly.
    private static let quickPullTime: Duration = .milliseconds(500)

    /// Checks the images of the wave's last healthy pods, before any of its nodes is cordoned.
    ///
    /// - Returns: nil if the images do not stand in the way.
    func obstacle(ofWave number: Int) async throws -> WaveVerdict? {
        guard let pulls = checks.images, let wave = run.recorded.waveToValidate, wave.number == number,
            var verdict = await verdict(on: pulls)
        else { return nil }
        let nodes = wave.nodes.filter { run.nodes[$0].map { $0.phase == .pending && !$0.needsUncordon } ?? false }
        let start = await pulls.beginWait(for: nodes, at: time.now)
        verdict.makeFinal(waitingSince: start, at: time.now, timeouts: run.spec.timeouts)
        var answers = await inBackground { [verdict] in verdict.answers(for: nodes) }
        if await pulls.add(answers.flatMap(\.answer.missingPulls), isUrgent: true) {
            try await time.sleep(until: time.now + Self.quickPullTime)
            verdict.results = await pulls.results
            answers = await inBackground { [verdict] in verdict.answers(for: nodes) }
        }
        if let obstacle = ImageVerdict.obstacle(of: answers) { return obstacle }
        await pulls.endWait()
        await pullAhead(forWaveAt: run.waveIndex + 1)
        return nil
    }

    /// Starts the pulls for the wave with this index, so that they run while the run waits for something else.
    func pullAhead(forWaveAt index: Int) async {
        guard let pulls = checks.images, let nodes = run.spec.waves.dropFirst(index).first?.nodes,
            let verdict = await verdict(on: pulls)
        else { return }
        let answers = await inBackground { verdict.answers(for: nodes) }
        await pulls.add(answers.flatMap(\.answer.missingPulls), isUrgent: false)
    }

    /// Returns the nodes whose last healthy pods may leave now, and starts the pulls for the others.
    func nodesWithImagesInPlace(among nodes: [String]) async -> [String] {
        guard let pulls = checks.images, let verdict = await verdict(on: pulls) else { return nodes }
        let answers = await inBackground { nodes.flatMap { verdict.answers(for: [$0]) } }
        await pulls.add(answers.flatMap(\.answer.missingPulls), isUrgent: false)
        return answers.filter(\.answer.mayLeave).map(\.node)
    }

    private func verdict(on pulls: ImagePullQueue) async -> ImageVerdict? {
        let results = await pulls.results
        return await inBackground { [run, now = time.now] in
            ImageVerdict(results, plannedTargets: pulls.plannedTargets, in: run, at: now)
        }
    }
}
