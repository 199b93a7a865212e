import ClusterModel
import Config
import NodeAPI
import Rollout
import Support

/// Runs the site's commands before a node's drain and after its return.
actor NodeCommandRunner: RunPart {
    unowned let executor: RunExecutor
    private let guards: StepGuard
    private let scripts: ScriptSupervisor

    init(_ executor: RunExecutor, guards: StepGuard, scripts: ScriptSupervisor) {
        self.executor = executor
        self.guards = guards
        self.scripts = scripts
    }

    func runBeforeDrain(on node: String) async throws -> [RunEvent] {
        guard let command = setup.nodeCommands.beforeDrain else { return [] }
        let report = try await perform(command, on: node, isInService: nil)
        return report.map { [.beforeDrainFinished(node: node, report: $0)] } ?? []
    }

    func runAfterReturn(on node: String) async throws -> [RunEvent] {
        let progress = run.nodes[node]
        let isCordoned = progress?.needsUncordon == true
        var report: PlaybookStepResult? = PlaybookStepResult(name: "afterReturn", outcome: .alreadyDone)
        if let command = setup.nodeCommands.afterReturn {
            // The watch can still show the run's own cordon. Another owner's cordon always leaves a remark.
            let isOut = run.cluster?.node(node).map { $0.unschedulable && progress?.remark != nil }
            report = try await perform(command, on: node, isInService: !isCordoned && isOut == false)
        } else if run.recorded.nodeCommands[node]?.needsAfterReturn == true {
            report?.outcome = .failed
            report?.failure =
                "`nodeCommands.afterReturn` was removed from the config after the run started; add it back"
        }
        return report.map { [.afterReturnFinished(node: node, report: $0, isCordoned: isCordoned)] } ?? []
    }

    /// Runs the command with the Lease and the fencing token of a step. Returns nil if it must be requested again.
    private func perform(
        _ command: SiteCommand,
        on node: String,
        isInService: Bool?
    ) async throws -> PlaybookStepResult? {
        let target = setup.jobs[node]?.target ?? NodeSSHTarget(node: node, ssh: .init(host: node, port: 0, user: ""))
        let variables = SiteCommand.variables(node: node, address: target.ssh.host, isInService: isInService)
        // A command that has succeeded with the same ID is not repeated after a crash.
        let began = run.recorded.nodeCommands[node]?.beganAt.milliseconds ?? 0
        let id = "\(command.name)/\(began)/\(isInService == true)"
        let step = command.step()
        let stepGuard = await guards.makeStepGuard(for: id, step: 0, on: node, isInService: true)
        func failed(_ reason: LocalizableMessage) -> PlaybookStepResult {
            PlaybookStepResult(name: command.name, outcome: .failed, failure: reason)
        }
        do {
            return try await scripts.runSkippableStep(step, on: node, at: target) { [shell] in
                try await shell.perform(
                    step,
                    on: target,
                    variables: variables,
                    rebootTimeout: .zero,
                    rebootedFrom: nil,
                    stepGuard: stepGuard
                )
            }
        } catch is PlaybookStepSkippedError {
            return nil
        } catch is PlaybookStepRefusedError {
            return failed(
                """
                Evenkeel did not start it, because the run could not confirm that it still holds the cluster lock (a \
                Lease)
                """
            )
        } catch let error as SupersededByNewerRunError {
            do {
                return try await guards.takeLargerToken(on: node) ? nil : failed("\(error)")
            } catch is PlaybookStepRefusedError {
                return nil
            }
        } catch let error where error is CancellationError || error is FatalRunError {
            throw error
        } catch {
            return failed("\(error)")
        }
    }
}
