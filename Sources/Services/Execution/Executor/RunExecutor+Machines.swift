import BackendAPI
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
        guard stateMachine.run.spec.returnsNodes, !stateMachine.run.recorded.machinesToCompare.contains(name) else {
            return
        }
        if try await saveState(of: job) || stateMachine.run.recorded.nodeBaselines[name] != nil {
            try await recordEvent(.machineRecorded(node: name))
        }
    }

    /// Saves the machine's state while its connections are tried. After a failure, the first step does it again.
    func saveStateAhead(of name: String) async {
        guard let machines = checks.machines, let job = setup.jobs[name], job.logsIn else { return }
        let isSaved = await tryOrLog {
            try await machines.recordMachine(of: job, node: stateMachine.run.cluster?.node(name))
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
        } else if try await machines.recordMachine(of: job, node: stateMachine.run.cluster?.node(name)) {
            return true
        } else {
            try await skip(
                .machine,
                on: name,
                because: "\(name) has no systemd, or its login has no folder to write to"
            )
        }
        return false
    }

    /// Nil if no comparison will follow. Only that ends the trial of a kernel, so none may start then.
    func bootCheck(for name: String) -> PlaybookStepPermissionCallbacks.BootCheck? {
        guard stateMachine.run.recorded.machinesToCompare.contains(name) else { return nil }
        return .init { await self.isWaived($0, on: name) }
    }

    /// - Parameter name: a node, or a machine that is no Node.
    func compareMachine(of name: String) async throws -> [RunEvent] {
        guard stateMachine.run.recorded.machinesToCompare.contains(name) else { return [] }
        guard let job = setup.jobs[name] else {
            throw FailedAttempt(.noData, "its machine cannot be compared: it has no login")
        }
        let offer = try await compareOffer(of: name)
        let inspector = job.logsIn ? checks.machines : nil
        try await requireNewLogin(on: name)
        // The first attempt usually passes, so it tests the connections in parallel with the comparison of the machine.
        // A retry tests them only after that comparison has passed, to send fewer requests to other servers.
        let isFirstAttempt = stateMachine.run.attempts(of: .compareMachine(node: name)) == nil
        async let earlyConnections: Void = isFirstAttempt ? compareConnections(ofMachine: name) : ()
        let state = try await tolerating(errorOn: name) { () -> MachineComparison? in
            try await inspector?.compareMachine(of: job, node: stateMachine.run.cluster?.node(name))
        }
        let changes = (state?.changes ?? []) + (offer?.changes ?? [])
        do {
            try requireNoLoss((state?.losses ?? []) + (offer?.losses ?? []), state?.startProblems ?? [], on: name)
            if isFirstAttempt { try await earlyConnections } else { try await compareConnections(ofMachine: name) }
        } catch var attempt as FailedAttempt {
            attempt.changes = changes
            throw attempt
        }
        if let inspector, state?.hasKernelTrial != false {
            try await tolerating(errorOn: name) { try await inspector.finishKernelTrial(of: job) }
        }
        if inspector != nil, state == nil {
            try await skip(.machine, on: name, because: "the earlier state of \(name) cannot be read")
        }
        return [.machineCompared(node: name, changes: changes, hasPassed: true)]
    }

    func requireNewLogin(on name: String) async throws {
        guard let machines = checks.machines, let job = setup.jobs[name], job.logsIn else { return }
        do { try await machines.logInAgain(for: job) } catch {
            try Task.checkCancellation()
            guard isWaived("lost/login", on: name) else { throw FailedAttempt(.loss, "a new login fails: \(error)") }
            DebugLog.dropped(error)
        }
    }

    /// Turns an error of the machine into a failed attempt, unless the user has waived the loss of the login.
    @discardableResult
    private func tolerating<Value>(errorOn name: String, _ work: () async throws -> Value?) async throws -> Value? {
        do { return try await work() } catch let attempt as FailedAttempt { throw attempt } catch {
            try Task.checkCancellation()
            guard isWaived("lost/login", on: name) else {
                throw FailedAttempt(.noData, "its machine cannot be compared: \(error)")
            }
            DebugLog.dropped(error)
            return nil
        }
    }

    private func compareOffer(of name: String) async throws -> NodeOfferComparison? {
        guard let podNetwork = checks.podNetwork, let before = stateMachine.run.recorded.nodeBaselines[name]?.offer,
            !before.isEmpty
        else {
            return nil
        }
        let facts = try await podNetwork.nodeFacts(of: name)
        guard let cluster = stateMachine.run.cluster, let node = cluster.node(name) else {
            throw FailedAttempt(.noData, "the cluster cannot be seen")
        }
        return NodeOfferComparison(before: before, node: node, facts: facts) { earlier, present in
            cluster.snapshot.pods.first {
                !cluster.allowsSuccessor(of: $0, on: present) && cluster.allowsSuccessor(of: $0, on: earlier)
            }?.id
        }
    }

    private func requireNoLoss(
        _ losses: [MachineComparison.Loss],
        _ startProblems: [MachineComparison.Loss],
        on name: String
    ) throws {
        let losses = losses.filter { !isWaived($0.code, on: name) }
        let problems = startProblems.filter { !isWaived($0.code, on: name) }
        guard let first = losses.first ?? problems.first else { return }
        let fix: LocalizableMessage = "restore it, or waive `machine-check \(first.code)` in policy.waivers"
        let reason: LocalizableMessage =
            losses.isEmpty
            ? "its next start would fail: \(LocalizableMessage.list(problems.map(\.text), limit: 3)); \(fix)"
            : "its machine has lost: \(LocalizableMessage.list(losses.map(\.text), limit: 20)); \(fix)"
        throw FailedAttempt(.loss, reason)
    }

    /// Adds what the steps have changed among firewall rules, kernel settings, units and files.
    func addingSuspects(to reason: LocalizableMessage, on name: String) async -> LocalizableMessage {
        let comparison = await compare(name, within: .seconds(8)) { try await $0.compareMachine(of: $1, node: $2) }
        guard let names = comparison?.suspects, !names.isEmpty else { return reason }
        return "\(reason); the steps have changed: \(names.joined(separator: ", "))"
    }

    /// No later comparison might come, so the evidence gets the versions whenever a process ends.
    func recordVersionsOfUnfinishedMachines() async throws {
        _ = try await stateMachine.run.recorded.machinesToCompare.sorted().concurrentMap(limit: 32) {
            try await self.recordVersions(on: $0)
        }
    }

    func recordVersions(on name: String) async throws {
        guard stateMachine.run.recorded.machinesToCompare.contains(name) else { return }
        let comparison = await compare(name, within: .seconds(15)) { try await $0.compareVersions(of: $1, node: $2) }
        guard let comparison else { return }
        try await recordEvent(.machineCompared(node: name, changes: comparison.changes, hasPassed: false))
    }

    /// The run waits for this answer, and the machine might be down. So this has a short timeout.
    private func compare(
        _ name: String,
        within timeout: Duration,
        _ read: @escaping @Sendable (any MachineInspector, NodePlaybookSteps, Node?) async throws -> MachineComparison?
    ) async -> MachineComparison? {
        guard let machines = checks.machines, let job = setup.jobs[name], job.logsIn else { return nil }
        let node = stateMachine.run.cluster?.node(name)
        return await tryOrLog { () -> MachineComparison? in
            try await time.withTimeout(timeout) { try await read(machines, job, node) }.flatMap(\.self)
        }
    }

    /// A waiver matches by the code (`lost/mount/data`), by a prefix of it (`lost/mount`), or by the machine's name.
    private func waiver(of code: String, on name: String?) -> Waiver? {
        stateMachine.run.spec.waivers.first {
            $0.rule == .machineCheck && time.now < $0.expires
                && ($0.subject == name || (code + "/").hasPrefix($0.subject + "/"))
        }
    }

    /// Call this only for a check that has failed, because it records the use of the waiver.
    private func isWaived(_ code: String, on name: String) -> Bool {
        guard let waiver = waiver(of: code, on: name) else { return false }
        if waivedFindings[name, default: []].insert(code).inserted {
            enqueue(.outcome([.findingWaived(node: name, code: code, waiver: waiver.text)], of: nil))
        }
        return true
    }

    func isWaived(code: String) -> Bool { waiver(of: code, on: nil) != nil }
}

extension NodePlaybookSteps {
    /// False if all steps run on the operator's computer.
    var logsIn: Bool { steps.contains { $0.location == .node } }
}
