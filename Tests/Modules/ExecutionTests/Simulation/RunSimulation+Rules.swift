import ClusterModel
import Config
import Execution
import NodeAPI
import PlanModel
import Rollout
import Simulation
import Synchronization
import TestSupport

/// Thrown when the simulation ends a process that would wait forever.
struct EndlessWait: Error {}

/// The rules that hold in every scenario:
///
/// 1. A node or a task is done only after all its steps, and a node only after its checks.
/// 2. Nothing starts on a gate's answer from before the last node came back.
/// 3. Every wait ends, or the run halts and tells a person why.
/// 4. A resume or a takeover changes no verdict, so the cluster's copy has the same facts as the journal.
/// 5. A step that breaks something reaches one node, and one more after each repair. No ending of the run returns that
///    node to service unfit.
/// 6. All readers of the journal agree. Only thorough tests check that here, and `ReaderAgreementTests` after every event.
extension RunSimulation {
    /// Runs one process, and adds the rules that it breaks to `brokenRules`.
    func runCheckingRules(_ executor: RunExecutor, on machine: String) async throws -> RunFinalStatus {
        change { ($0.waveGates, $0.lastProgress) = (Set(outline.gates.waves), stage.now) }
        defer {
            checkFinishedWork(on: machine)
            checkCopy(againstJournalOf: machine)
            change { $0.checkSpreadOfHarm() }
            if TestThoroughness.isEnabled {
                let found = JournalReaders(self, on: machine).disagreements(afterEveryEvent: false)
                change { $0.brokenRules += found }
            }
        }
        return try await withThrowingTaskGroup(of: RunFinalStatus.self) { group in
            group.addTask { try await executor.run() }
            group.addTask {
                try await waitUntilRunHangs()
                change { $0.brokenRules.append("a wait does not end: nothing has happened since \($0.lastProgress)") }
                throw EndlessWait()
            }
            defer { group.cancelAll() }
            guard let conclusion = try await group.next() else { throw CancellationError() }
            if conclusion.whyHalted == "" { change { $0.brokenRules.append("a halt has no reason") } }
            // A run that was only asked to pause may not have seen the harm yet.
            let events = state.disks[machine, default: []].compactMap(\.event)
            if RunView(outline, after: events).recorded.haltCode?.isPlanned != true {
                change { $0.checkHarmedNodes(wantsUndo: outline.undoesFailures) }
            }
            return conclusion
        }
    }

    private func waitUntilRunHangs() async throws {
        // Each timeout of the scenarios is shorter than three hours, and each window opens within a week.
        let limit = Duration.seconds(outline.windows.isAlwaysOpen ? 3 * 3600 : 8 * 86_400) + outline.soak
        while stage.now < state.lastProgress + limit { try await stage.sleep(until: state.lastProgress + limit) }
    }

    private func checkFinishedWork(on machine: String) {
        let events = state.disks[machine, default: []].compactMap(\.event)
        let run = RunView(outline, after: events)
        let nodes = run.nodes.filter { [.returned, .recovered].contains($0.value.phase) }.keys.sorted()
        let tasks = outline.tasks.filter { events.contains(.taskFinished(task: $0)) }.map(\.name)
        change { state in
            for name in nodes + tasks {
                let wanted = outline.steps[name] ?? (machineJobs[name] ?? onceJobs[name])?.steps.map(\.name) ?? []
                guard let host = state.hosts[name], let step = wanted.first(where: { host.done[$0] == nil }) else {
                    continue
                }
                state.brokenRules.append("done without a step: \(name) lacks \(step)")
            }
            // An abort has its own checks, and does not record them.
            for node in nodes where !run.isAborting && !events.contains(.verified(node: node)) {
                state.brokenRules.append("done without the checks: \(node)")
            }
        }
    }

    private func checkCopy(againstJournalOf machine: String) {
        guard let copy = try? sharedRunState?.replayEvents else { return }
        let journal = state.disks[machine, default: []].compactMap { line in
            line.event.map { TimestampedRunEvent(at: line.at, event: $0) }
        }
        // A crash or a failed write leaves the copy behind the journal, and a takeover leaves the journal behind.
        guard let last = journal.last, copy.last?.at == last.at, copy.last?.event == last.event else {
            return
        }
        let (own, taken) = (resumed(after: journal), resumed(after: copy))
        var differences: [String] = []
        func compare<Fact: Equatable>(_ name: String, _ fact: (RunView) -> Fact) {
            if fact(own) != fact(taken) { differences.append("\(name) is \(fact(taken)), not \(fact(own))") }
        }
        compare("the baseline") { $0.recorded.baseline }
        compare("the remaining waves") { $0.spec.waves.dropFirst($0.waveIndex).map(\.nodes) }
        compare("the node under test") { PlaybookTest.nodeUnderTest(in: $0) }
        for node in own.nodes.keys.sorted() {
            compare("the phase of \(node)") { $0.nodes[node]?.phase }
            if own.nodes.count <= 16 { compare("the baseline of \(node)") { $0.recorded.nodeBaselines[node] } }
            compare("changedSteps of \(node)") { $0.nodes[node]?.changedSteps }
            compare("isTested of \(node)") { $0.nodes[node]?.isTested }
        }
        guard !differences.isEmpty else { return }
        change { $0.brokenRules.append("a takeover has other facts: \(differences.joined(separator: "; "))") }
    }

    private func resumed(after events: [TimestampedRunEvent]) -> RunView {
        var run = RunView(outline)
        for entry in events { run.apply(entry.event, at: entry.at) }
        run.apply(.resumed, at: stage.now)
        return run
    }
}

extension SimulatedWorld {
    /// Checks the node at the moment at which a run uncordons it.
    mutating func checkFitness(ofReturning node: String) {
        if hosts[node]?.isBooting == true { brokenRules.append("an unfit node is uncordoned: \(node) is still down") }
        guard let fault = harm.fault, fault.showsWhileCordoned, harm.has(fault, on: node) else { return }
        brokenRules.append("an unfit node is uncordoned: \(node) has \(fault)")
    }

    fileprivate mutating func checkSpreadOfHarm() {
        guard let fault = harm.fault, harm.nodesWithStep.count > fault.nodesToReach + harm.repairs else { return }
        brokenRules.append("too many nodes got the step: \(harm.nodesWithStep.sorted())")
    }

    fileprivate mutating func checkHarmedNodes(wantsUndo: Bool) {
        if !harmedNodesInService.isEmpty {
            brokenRules.append("an unfit node stays in service: \(harmedNodesInService)")
        }
        if wantsUndo, harm.undoHeals, !harm.harmedNodes.isEmpty {
            brokenRules.append("the undo has not run: \(harm.harmedNodes.sorted())")
        }
    }

    /// Checks the rules at the moment at which a process records the event.
    mutating func checkRules(for event: RunEvent, on machine: String) {
        if event.whyHeld == nil { lastProgress = now }
        switch event {
        case .verified(let node) where hosts[node]?.isBooting == true:
            brokenRules.append("done without the checks: \(node) has not been Ready since its reboot")
        case .uncordoned(let node) where hosts[node]?.done.isEmpty == false: freshGates[machine] = []
        case .taskFinished: freshGates[machine] = []
        case .waveAdmitted, .startedEarly, .taskStarted:
            if waveGates.isSubset(of: freshGates[machine, default: []]) { return }
            brokenRules.append("a start without a fresh answer of the gates: \(event.task?.name ?? "a node") at \(now)")
        default: break
        }
    }
}

/// Tells the simulation when a gate was found open.
struct ObservedGates: HealthGateChecker {
    let gates: any HealthGateChecker
    let backend: CrashableBackend

    func failureReason(
        of gate: HealthGateSettings,
        variables: [String: String],
        in cluster: Cluster?
    ) async throws -> String? {
        if let reason = try await gates.failureReason(of: gate, variables: variables, in: cluster) { return reason }
        backend.shared.state.withLock { _ = $0.freshGates[backend.machine, default: []].insert(gate.name) }
        return nil
    }
}
