import ClusterModel
import Config
import Planning
import Rollout
import Support

/// Compares each machine before and after its steps.
extension RunExecutor {
    /// A service, a mount or a route can come later than the kubelet.
    private static let lossTimeout: Duration = .seconds(120)
    private static let comparisonInterval: Duration = .seconds(3)

    /// Records the machine, unless an earlier step of this maintenance has done so.
    func recordMachine(of job: NodePlaybookSteps) async throws {
        let name = job.target.node
        guard let machines, stateMachine.spec.returnsNodes, !stateMachine.recorded.machinesToCompare.contains(name)
        else { return }
        guard job.steps.contains(where: { $0.location == .node }) else {
            return try await skip(.machine, because: "the playbook does not log in to the nodes")
        }
        guard try await machines.recordMachine(of: job, node: stateMachine.cluster?.node(name)) else {
            return try await skip(.machine, because: "\(name) has no systemd, or cannot save its state")
        }
        try await recordEvent(.machineRecorded(node: name))
    }

    /// Nil if no comparison will follow. Only that ends the trial of a kernel, so none may start then.
    func bootCheck(for name: String) -> PlaybookStepPermissionCallbacks.BootCheck? {
        stateMachine.recorded.machinesToCompare.contains(name) ? .init(waivedCodes: waivedCodes) : nil
    }

    func compareMachine(of node: String) async throws -> [RunEvent] {
        let phase = stateMachine.nodes[node]?.phase
        do {
            let reason = try await lossOfMachine(node) { stateMachine.nodes[node]?.phase == phase }
            guard let reason else { return [] }
            guard phase == .verifying, !stateMachine.isAborting else {
                return [.leftCordoned(node: node, reason: reason)]
            }
            return [.nodeFailed(node: node, phase: .verifying, reason: reason)]
        } catch is PlaybookStepRefusedError {
            return []
        }
    }

    /// Waits until the machine has all that it had, and records what has changed.
    ///
    /// - Returns: what is lost at the timeout, or nil.
    /// - Throws: `PlaybookStepRefusedError` if the run no longer waits for the answer.
    func lossOfMachine(_ name: String, while isWanted: () -> Bool) async throws -> LocalizableMessage? {
        guard stateMachine.recorded.machinesToCompare.contains(name) else { return nil }
        let start = time.now
        let deadline = start + min(Self.lossTimeout, stateMachine.spec.timeouts.nodeReady)
        defer { stepWaits[name] = nil }
        while true {
            let (changes, problem) = try await compareOnce(name)
            guard let problem, time.now < deadline, !stateMachine.isAborting else {
                try await recordEvent(.machineCompared(node: name, changes: changes, hasPassed: problem == nil))
                return problem
            }
            stepWaits[name] = WaitDescription(problem, since: start, until: deadline)
            try await time.sleep(until: time.now + Self.comparisonInterval)
            guard isWanted(), !stateMachine.recorded.stopsAfterCurrentStep else {
                throw PlaybookStepRefusedError(events: [])
            }
        }
    }

    private func compareOnce(_ name: String) async throws -> (changes: [MachineChange], problem: LocalizableMessage?) {
        guard let machines, let job = setup.jobs[name] else {
            return ([], "its machine cannot be compared: it has no login")
        }
        do {
            if let comparison = try await machines.compareMachine(of: job, node: stateMachine.cluster?.node(name)) {
                let losses = comparison.losses.filter { !isWaived($0.code, on: name) }
                if let first = losses.first {
                    let fix: LocalizableMessage = "restore it, or waive `machine-check \(first.code)` in policy.waivers"
                    return (
                        comparison.changes, "its machine has lost: \(Self.list(losses.map(\.text), limit: 20)); \(fix)"
                    )
                }
                if comparison.hasKernelTrial { try await machines.finishKernelTrial(of: job) }
                return (comparison.changes, nil)
            }
            try await machines.finishKernelTrial(of: job)
        } catch {
            try Task.checkCancellation()
            if !isWaived("lost/login", on: name) { return ([], "its machine cannot be compared: \(error)") }
            DebugLog.dropped(error)
        }
        try await skip(.machine, because: "the earlier state of \(name) cannot be read")
        return ([], nil)
    }

    private var waivedCodes: Set<String> {
        Set(stateMachine.spec.waivers.filter { $0.rule == .machineCheck && time.now < $0.expires }.map(\.subject))
    }

    private func isWaived(_ code: String, on name: String) -> Bool {
        waivedCodes.contains { $0 == name || (code + "/").hasPrefix($0 + "/") }
    }
}
