import ClusterModel
import Config
import Planning
import Rollout

/// Runs the playbook's preparation steps on a node before the node is cordoned.
extension RunExecutor {
    func prepare(_ node: String) async throws -> [RunEvent] {
        guard let job = setup.jobs[node] else { return [.skipped(node: node, because: .gone)] }
        reportPreparationStart()
        if node == stateMachine.run.currentWave?.nodes.first {
            await nodeChecks.images.pullAhead(forWaveAt: stateMachine.run.waveIndex)
        }
        var reports: [PlaybookStepResult] = []
        do {
            _ = try await requireMachine(of: job)
            for version in versions(of: node) {
                let variables = job.variables(
                    towards: version,
                    from: stateMachine.run.cluster?.node(node)?.kubeletVersion
                )
                if reports.isEmpty, !job.needed.isEmpty {
                    let step = PlaybookStep(name: "needed", location: job.usesSSH ? .node : .operator)
                    let answer = try await runSkippableStep(step, on: node, at: job.target) { [shell] in
                        try await .needed(by: job.needed) {
                            try await shell.checkNeeded(script: $0, on: job.target, variables: variables)
                        }
                    }
                    if answer.outcome == .alreadyDone { return [.skipped(node: node, because: .notNeeded)] }
                    reports.append(answer)
                }
                for index in job.preparations.indices where reports.last?.outcome != .failed {
                    let work = "prepare/\(version.map { "\($0)/" } ?? "")\(index)"
                    guard shouldRunSteps(on: node) else { return [] }
                    let step = job.preparations[index]
                    let report = try await runSkippableStep(step, on: node, at: job.target) {
                        try await self.perform(step, of: job, variables, as: work)
                    }
                    reports.append(report)
                }
            }
        } catch let refusedError as PlaybookStepRefusedError {
            return refusedError.events
        } catch is PlaybookStepSkippedError {
            return []
        } catch let error where error is CancellationError || error is FatalRunError {
            throw error
        } catch {
            return [.nodeFailed(node: node, phase: .pending, reason: "\(error)")]
        }
        guard shouldRunSteps(on: node) else { return [] }
        guard let last = reports.last, last.outcome == .failed else { return [.prepared(node: node, steps: reports)] }
        return [.nodeFailed(node: node, phase: .pending, reason: last.failureMessage)]
    }

    private func reportPreparationStart() {
        guard !hasReportedPreparation else { return }
        hasReportedPreparation = true
        report(
            .notice(
                "evenkeel: preparing \(stateMachine.run.spec.nodesToPrepare.count.counted("node")), before the first leaves service"
            )
        )
    }

    /// Returns each version in the node's upgrade, including intermediate versions. Each version might need its own
    /// images and packages.
    private func versions(of node: String) -> [Version?] {
        let versions = stateMachine.run.spec.waves.filter { $0.nodes.contains(node) }.map(\.version)
        return versions.isEmpty ? [nil] : versions
    }

    func perform(
        _ step: PlaybookStep,
        of job: NodePlaybookSteps,
        _ variables: [String: String],
        as work: String
    ) async throws -> PlaybookStepResult {
        let stepGuard = makeStepGuard(for: work, step: 0, on: job.target.node, isInService: true)
        return try await shell.perform(
            step,
            on: job.target,
            variables: variables,
            rebootTimeout: job.rebootTimeout,
            rebootedFrom: nil,
            stepGuard: stoppingAfterSkip(stepGuard, on: job.target.node)
        )
    }
}
