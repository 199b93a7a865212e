import ClusterModel
import Config
import Planning
import Rollout
import Support

/// Compares each machine before and after its steps.
extension RunExecutor {
    /// Records the machine, unless an earlier step of this maintenance has done so.
    func recordMachine(of job: NodePlaybookSteps) async throws {
        let name = job.target.node
        guard let machines, stateMachine.spec.returnsNodes, !stateMachine.recorded.machinesToCompare.contains(name)
        else { return }
        guard job.steps.contains(where: { $0.location == .node }) else {
            return try await skip(.machine, because: "the playbook does not log in to the nodes")
        }
        guard try await machines.recordMachine(of: job, node: stateMachine.cluster?.node(name)) else {
            return try await skip(
                .machine,
                on: name,
                because: "\(name) has no systemd, or its login has no folder to write to"
            )
        }
        try await recordEvent(.machineRecorded(node: name))
    }

    /// Nil if no comparison will follow. Only that ends the trial of a kernel, so none may start then.
    func bootCheck(for name: String) -> PlaybookStepPermissionCallbacks.BootCheck? {
        stateMachine.recorded.machinesToCompare.contains(name) ? .init(waivedCodes: waivedCodes) : nil
    }

    /// - Parameter name: a node, or a machine that is no Node.
    func compareMachine(of name: String) async throws -> [RunEvent] {
        guard stateMachine.recorded.machinesToCompare.contains(name) else { return [] }
        guard let machines, let job = setup.jobs[name] else {
            throw FailedAttempt(.noData, "its machine cannot be compared: it has no login")
        }
        var comparison: MachineComparison?
        do {
            comparison = try await machines.compareMachine(of: job, node: stateMachine.cluster?.node(name))
            if let comparison { try requireNoLoss(comparison, on: name) }
            if comparison?.hasKernelTrial != false { try await machines.finishKernelTrial(of: job) }
        } catch let attempt as FailedAttempt {
            throw attempt
        } catch {
            try Task.checkCancellation()
            if !isWaived("lost/login", on: name) {
                throw FailedAttempt(.noData, "its machine cannot be compared: \(error)")
            }
            DebugLog.dropped(error)
        }
        if comparison == nil {
            try await skip(.machine, on: name, because: "the earlier state of \(name) cannot be read")
        }
        return [.machineCompared(node: name, changes: comparison?.changes ?? [], hasPassed: true)]
    }

    private func requireNoLoss(_ comparison: MachineComparison, on name: String) throws {
        let losses = comparison.losses.filter { !isWaived($0.code, on: name) }
        guard let first = losses.first else { return }
        let fix: LocalizableMessage = "restore it, or waive `machine-check \(first.code)` in policy.waivers"
        let reason: LocalizableMessage = "its machine has lost: \(Self.list(losses.map(\.text), limit: 20)); \(fix)"
        throw FailedAttempt(.loss, reason, changes: comparison.changes)
    }

    private var waivedCodes: Set<String> {
        Set(stateMachine.spec.waivers.filter { $0.rule == .machineCheck && time.now < $0.expires }.map(\.subject))
    }

    private func isWaived(_ code: String, on name: String) -> Bool {
        waivedCodes.contains { $0 == name || (code + "/").hasPrefix($0 + "/") }
    }
}
