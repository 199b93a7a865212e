import ClusterModel
import Config
import NodeAPI
import PlanModel
import Rollout
import Support

/// Saves the state of each machine before its steps, and reads what has changed afterwards.
actor MachineCheck: ReturnCheck {
    typealias Verdict = MachineVerdict

    unowned let executor: RunExecutor
    /// When each machine has saved its state, ahead of its first step.
    private var statesSavedAt: [String: Instant] = [:]
    /// The codes of each machine whose waivers this process has recorded.
    private var waivedFindings: [String: Set<String>] = [:]

    init(_ executor: RunExecutor) { self.executor = executor }

    // MARK: Before the steps

    /// Records the machine, unless an earlier step of this maintenance has done so.
    func recordMachine(of job: NodePlaybookSteps) async throws {
        let name = job.target.node
        guard run.spec.returnsNodes, !run.recorded.machinesToCompare.contains(name) else {
            return
        }
        if try await saveState(of: job) || run.recorded.nodeBaselines[name] != nil {
            try await record(.machineRecorded(node: name))
        }
    }

    /// Saves the machine's state while its connections are tried. After a failure, the first step does it again.
    func saveStateAhead(of name: String) async {
        guard let machines = checks.machines, let job = setup.jobs[name], job.logsIn else { return }
        let isSaved = await tryOrLog {
            try await machines.recordMachine(of: job, node: run.cluster?.node(name))
        }
        statesSavedAt[name] = isSaved == true ? time.now : nil
    }

    /// Returns false if the machine keeps no record.
    private func saveState(of job: NodePlaybookSteps) async throws -> Bool {
        let name = job.target.node
        guard let machines = checks.machines else { return false }
        // An older state might blame the steps for what a person has changed since.
        if let savedAt = statesSavedAt.removeValue(forKey: name), time.now.since(savedAt) < .seconds(10) { return true }
        if !job.logsIn {
            try await skip(.machine, because: "the playbook does not log in to the nodes")
        } else if try await machines.recordMachine(of: job, node: run.cluster?.node(name)) {
            return true
        } else {
            try await skip(
                .machine,
                on: name,
                because: """
                    \(name) has either no systemd or no directory that the SSH user can write to
                    """
            )
        }
        return false
    }

    // MARK: After the steps

    /// Nil if no comparison will follow. Only that ends the trial of a kernel, so none may start then.
    func bootCheck(for name: String) -> PlaybookStepPermissionCallbacks.BootCheck? {
        guard run.recorded.machinesToCompare.contains(name) else { return nil }
        return .init { await self.useWaiver(of: $0, on: name) }
    }

    func observe(_ job: NodePlaybookSteps) async throws -> MachineVerdict.Facts? {
        guard let machines = checks.machines, job.logsIn else { return nil }
        do {
            let comparison = try await machines.compareMachine(of: job, node: run.cluster?.node(job.target.node))
            return comparison.map { .compared($0) } ?? .stateIsGone
        } catch {
            try Task.checkCancellation()
            return .unreadable(error)
        }
    }

    func finish(_ job: NodePlaybookSteps, after facts: MachineVerdict.Facts) async throws {
        let name = job.target.node
        if case .compared(let machine) = facts, !machine.hasKernelTrial { return }
        do {
            try await checks.machines?.finishKernelTrial(
                of: job,
                keepsOldDefault: run.recorded.kexec.keepsOldDefault(name)
            )
        } catch { try enforce(.unreadable(error), on: name) }
        if case .compared = facts { return }
        try await skip(.machine, on: name, because: "cannot read the pre-maintenance baseline of \(name)")
    }

    func requireNewLogin(on name: String) async throws {
        guard let machines = checks.machines, let job = setup.jobs[name], job.logsIn else { return }
        do { try await machines.logInAgain(for: job) } catch { try enforce(.loginFails(error), on: name) }
    }

    /// Records the waivers that the findings need, and throws a `FailedAttempt` for a finding without one.
    func enforce(_ findings: NodeFindings, on name: String) throws {
        let waivers = MachineWaivers(of: run, at: time.now)
        for code in findings.waivedFindings(on: name, by: waivers) { _ = useWaiver(of: code, on: name) }
        try findings.requireNoLoss(on: name, waivers: waivers)
    }

    private func enforce(_ facts: MachineVerdict.Facts, on name: String) throws {
        try Task.checkCancellation()
        try enforce(MachineVerdict.findings(from: facts, on: name, in: run), on: name)
    }

    /// Returns false if the failed check has no waiver. The journal gets the first use of one.
    private func useWaiver(of code: String, on name: String) -> Bool {
        guard let waiver = MachineWaivers(of: run, at: time.now).waiver(of: code, on: name) else { return false }
        if waivedFindings[name, default: []].insert(code).inserted {
            enqueue([.findingWaived(node: name, code: code, waiver: waiver.text)])
        }
        return true
    }

    // MARK: The evidence of an unfinished machine

    /// Returns what the steps have changed among firewall rules, kernel settings, units and files.
    func suspects(on name: String) async -> [String] {
        await inspect(name, within: .seconds(8)) { try await $0.compareMachine(of: $1, node: $2) }?.suspects ?? []
    }

    func saveLogs(on name: String, podUID: String?) async {
        _ = await inspect(name, within: .seconds(8)) { machines, job, _ in
            try await machines.saveLogs(of: job, podUID: podUID)
        }
    }

    /// No later comparison might come, so the evidence gets the versions whenever a process ends.
    func recordVersionsOfUnfinishedMachines() async throws {
        _ = try await run.recorded.machinesToCompare.sorted().concurrentMap(limit: 32) {
            try await self.recordVersions(on: $0)
        }
    }

    func recordVersions(on name: String) async throws {
        guard run.recorded.machinesToCompare.contains(name) else { return }
        let comparison = await inspect(name, within: .seconds(15)) { try await $0.compareVersions(of: $1, node: $2) }
        guard let comparison else { return }
        try await record(.machineCompared(node: name, changes: comparison.changes, hasPassed: false))
    }

    /// The run waits for this answer, and the machine might be down. So this has a short timeout.
    private func inspect<Answer: Sendable>(
        _ name: String,
        within timeout: Duration,
        _ read: @escaping @Sendable (any MachineInspector, NodePlaybookSteps, Node?) async throws -> Answer?
    ) async -> Answer? {
        guard let machines = checks.machines, let job = setup.jobs[name], job.logsIn else { return nil }
        let node = run.cluster?.node(name)
        return await tryOrLog { () -> Answer? in
            try await time.withTimeout(timeout) { try await read(machines, job, node) }.flatMap(\.self)
        }
    }
}
