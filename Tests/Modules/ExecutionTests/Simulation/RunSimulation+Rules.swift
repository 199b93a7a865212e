import ClusterModel
import Config
import Execution
import Planning
import Rollout
import Simulation
import Synchronization

/// Thrown when the simulation ends a process that would wait forever.
struct EndlessWait: Error {}

/// The three rules that hold in every scenario:
///
/// 1. A node or a task is done only after all its steps, and a node only after its checks.
/// 2. Nothing starts on a gate's answer from before the last node came back.
/// 3. Every wait ends, or the run halts and tells a person why.
extension RunSimulation {
    /// Runs one process, and adds the rules that it breaks to `brokenRules`.
    func runCheckingRules(_ executor: RunExecutor, on machine: String) async throws -> RunFinalStatus {
        change { ($0.waveGates, $0.lastProgress) = (Set(outline.gates.waves), stage.now) }
        defer { checkFinishedWork(on: machine) }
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
        let run = RunStateMachine(outline, after: events)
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
}

extension SimulatedWorld {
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
