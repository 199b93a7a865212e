import ClusterModel
import Config
import NodeAPI
import PlanModel
import Rollout
import Support

/// Runs the playbook's preparation steps on a machine that is still in service.
actor NodePreparer: RunPart {
    unowned let executor: RunExecutor
    private let guards: StepGuard
    private let scripts: ScriptSupervisor
    private let images: ImageCheck
    private var hasReportedPreparation = false

    init(_ executor: RunExecutor, guards: StepGuard, scripts: ScriptSupervisor, images: ImageCheck) {
        self.executor = executor
        self.guards = guards
        self.scripts = scripts
        self.images = images
    }

    func prepare(_ node: String) async throws -> [RunEvent] {
        guard let job = setup.jobs[node] else { return StepVerdict.events(after: .unknownWork, on: node, in: .pending) }
        reportPreparationStart()
        if node == run.currentWave?.nodes.first { await images.pullAhead(forWaveAt: run.waveIndex) }
        return try await guards.supervise(node) {
            try await self.prepare(job)
        } ifInterrupted: {
            StepVerdict.events(after: $0, on: node, in: .pending)
        }
    }

    /// - Parameter work: names the script, so that it is not repeated after a crash.
    func perform(
        _ step: PlaybookStep,
        of job: NodePlaybookSteps,
        _ variables: [String: String],
        as work: String
    ) async throws -> PlaybookStepResult {
        let name = job.target.node
        let stepGuard = await guards.stoppingAfterSkip(
            guards.makeStepGuard(for: work, step: 0, on: name, isInService: true),
            on: name
        )
        return try await scripts.perform(step, of: job, variables: variables, rebootedFrom: nil, guardedBy: stepGuard)
    }

    private func prepare(_ job: NodePlaybookSteps) async throws -> [RunEvent] {
        let node = job.target.node
        var reports: [PlaybookStepResult] = []
        _ = try await guards.requireMachine(of: job)
        for version in versions(of: node) {
            let variables = job.variables(towards: version, from: run.cluster?.node(node)?.kubeletVersion)
            if reports.isEmpty, !job.needed.isEmpty {
                let step = PlaybookStep(name: "needed", location: job.usesSSH ? .node : .operator)
                let answer = try await scripts.runSkippableStep(step, on: node, at: job.target) { [shell] in
                    try await .needed(by: job.needed) {
                        try await shell.checkNeeded(script: $0, on: job.target, variables: variables)
                    }
                }
                if let events = StepVerdict.events(afterNeeded: answer, on: node) { return events }
                reports.append(answer)
            }
            for (index, step) in job.preparations.enumerated() where reports.last?.outcome != .failed {
                guard run.shouldRunSteps(on: node) else { return [] }
                let work = "prepare/\(version.map { "\($0)/" } ?? "")\(index)"
                reports.append(try await perform(step, of: job, variables, as: work))
            }
        }
        return StepVerdict.events(afterPreparationOf: node, reports, in: run)
    }

    private func reportPreparationStart() {
        guard !hasReportedPreparation else { return }
        hasReportedPreparation = true
        report(
            .notice(
                "evenkeel: preparing \(run.spec.nodesToPrepare.count.counted("node")) before the first cordon"
            )
        )
    }

    /// Returns each version in the node's upgrade, including intermediate versions. Each version might need its own
    /// images and packages.
    private func versions(of node: String) -> [Version?] {
        let versions = run.spec.waves.filter { $0.nodes.contains(node) }.map(\.version)
        return versions.isEmpty ? [nil] : versions
    }
}
