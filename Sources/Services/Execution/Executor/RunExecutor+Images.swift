import BackendAPI
import ClusterModel
import Planning
import Rollout
import Support

/// Lets the last healthy pod of a workload leave its node only if its successor can get its images.
extension RunExecutor {
    /// How long a wave's validation waits for new pulls before it gives up for now. Nodes that have the images answer
    /// quickly.
    private static let quickPullTime: Duration = .milliseconds(500)

    /// Checks the images of the wave's last healthy pods, before any of its nodes is cordoned.
    ///
    /// - Returns: nil if the images do not stand in the way. Otherwise the events that skip nodes, or no events while
    ///   pulls are under way.
    func awaitImages(ofWave number: Int) async throws -> [RunEvent]? {
        guard let imagePulls = checks.images, let wave = stateMachine.run.recorded.waveToValidate,
            wave.number == number,
            var check = await imageCheck(imagePulls)
        else { return nil }
        let nodes = wave.nodes.filter {
            stateMachine.run.nodes[$0].map { $0.phase == .pending && !$0.needsUncordon } ?? false
        }
        (check.moment, check.isFinal) = (await imagePulls.beginWait(for: nodes, at: time.now), true)
        // The other half of the timeout is left for the wave's validation.
        check.isOverdue = time.now > check.moment + stateMachine.run.spec.timeouts.recover / 2
        var answers = await inBackground { [check] in check.answers(for: nodes) }
        if await imagePulls.add(answers.flatMap(\.answer.missingPulls), isUrgent: true) {
            try await time.sleep(until: time.now + Self.quickPullTime)
            check.results = await imagePulls.results
            answers = await inBackground { [check] in check.answers(for: nodes) }
        }
        let skips = answers.compactMap { node, answer in
            answer.obstacle.map { RunEvent.skipped(node: node, because: .imageUnavailable($0)) }
        }
        if !skips.isEmpty { return skips }
        if let pull = answers.flatMap(\.answer.missingPulls).first {
            validationFailureReason = "\(pull.node.name) pulls the images of \(pull.workload)"
            return []
        }
        await imagePulls.endWait()
        await pullAhead(forWaveAt: stateMachine.run.waveIndex + 1)
        return nil
    }

    /// Starts the pulls for the wave with this index, so that they run while the run waits for something else.
    func pullAhead(forWaveAt index: Int) async {
        guard let imagePulls = checks.images, let nodes = stateMachine.run.spec.waves.dropFirst(index).first?.nodes,
            let check = await imageCheck(imagePulls)
        else { return }
        let answers = await inBackground { check.answers(for: nodes) }
        await imagePulls.add(answers.flatMap(\.answer.missingPulls), isUrgent: false)
    }

    /// Returns the nodes whose last healthy pods may leave now, and starts the pulls for the others.
    func nodesWithImagesInPlace(among nodes: [String]) async -> [String] {
        guard let imagePulls = checks.images, let check = await imageCheck(imagePulls) else { return nodes }
        let answers = await inBackground { nodes.flatMap { check.answers(for: [$0]) } }
        await imagePulls.add(answers.flatMap(\.answer.missingPulls), isUrgent: false)
        return answers.filter { $0.answer.obstacle == nil && $0.answer.missingPulls.isEmpty }.map(\.node)
    }

    private func imageCheck(_ queue: ImagePullQueue) async -> SuccessorImageCheck? {
        guard let cluster = stateMachine.run.cluster else { return nil }
        let out = stateMachine.run.nodes.filter { _, progress in
            progress.phase == .admitted || progress.isCordoned && ![.failed, .skipped].contains(progress.phase)
        }
        let returned = stateMachine.run.nodes.filter { name, progress in
            [.returned, .recovered].contains(progress.phase) && cluster.node(name)?.ready == true
        }
        let kept = StuckPods.subjectsKeptOnNodes(in: stateMachine.run)
        return SuccessorImageCheck(
            cluster: cluster,
            finder: await inBackground { ImagePullRiskFinder(cluster.snapshot) },
            nodesOut: Set(out.keys),
            returnedNodes: Set(returned.keys),
            plannedTargets: queue.plannedTargets,
            keptSubjects: kept,
            results: await queue.results,
            moment: time.now
        )
    }
}
