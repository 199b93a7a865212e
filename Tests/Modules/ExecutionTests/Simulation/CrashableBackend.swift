import BackendAPI
import ClusterModel
import Config
import NodeAPI
import Rollout
import Simulation
import Support
import Synchronization
import TestSupport

/// Thrown when a simulated process crashes. All later calls of that process have no effect.
struct SimulatedCrash: Error {}

/// The simulated cluster, machines and journal, as one process sees them until it crashes.
///
/// Each call has a crash point before its effect, and another one between the effect and the response. Journal calls
/// separate the events. After the crash, no call has an effect.
final class CrashableBackend: ClusterMaintenanceAPI, NodeShell, RunJournal, RunStateStore {
    /// The simulated state and the number of crash points passed so far. Both outlive the process.
    final class SharedSimulationState: Sendable {
        let state: Mutex<SimulatedWorld>
        let crashPoints = Mutex(0)

        init(_ state: SimulatedWorld) { self.state = Mutex(state) }
    }

    static let firstMachine = "a"

    let shared: SharedSimulationState
    let time: any WallClock
    /// The machine on which this process runs. The process uses that machine's disk and connection.
    let machine: String
    /// The number of the crash point at which this process crashes. Nil if it never crashes.
    private let crashPoint: Int?
    private let serviceTime: Duration
    private let isDead = Mutex(false)
    private let watchers = Mutex<[AsyncThrowingStream<ClusterWatchEvent, any Error>.Continuation]>([])
    /// The holder name under which this process acquired the Lease, and whether it lost the Lease. Like the real
    /// clients, it does not write after a loss.
    private let hold = Mutex<(holder: String, isLost: Bool)?>(nil)
    private let isWatchLost = Mutex(false)

    init(_ simulation: RunSimulation, dyingAt crashPoint: Int? = nil, on machine: String = firstMachine) {
        (shared, time, serviceTime) = (simulation.shared, simulation.stage, simulation.stepDuration)
        (self.machine, self.crashPoint) = (machine, crashPoint)
    }

    private func passCrashPoint() throws {
        if isDead.withLock({ $0 }) { throw SimulatedCrash() }
        let count = shared.crashPoints.withLock { count in
            count += 1
            return count
        }
        if count == crashPoint {
            isDead.withLock { $0 = true }
            throw SimulatedCrash()
        }
    }

    /// Changes the simulated state, with one crash point before the change and one after it.
    private func act<Value>(
        showing: Bool = false,
        _ body: (inout SimulatedWorld) throws -> sending Value
    ) throws -> Value {
        try passCrashPoint()
        let value = try shared.state.withLock { state in
            let value = try body(&state)
            state.watch()
            return value
        }
        try passCrashPoint()
        if showing { publishChanges() }
        return value
    }

    /// Sends an API request through this machine's connection, which may have faults.
    private func ask<Value>(
        showing: Bool = false,
        for timeout: Duration = writeTimeout,
        _ body: (inout SimulatedWorld) throws -> sending Value
    ) async throws -> Value {
        try await waitWhileSuspended()
        let isAnswered = try await reachCluster(for: timeout)
        let value = try act(showing: showing, body)
        if !isAnswered { throw ClusterAPIError.unreachable("no answer in time") }
        return value
    }

    /// Sends a write request. Throws if this process has lost the Lease.
    private func write<Value>(_ body: (inout SimulatedWorld) throws -> sending Value) async throws -> Value {
        try await ask(showing: true) { state in
            if let hold = hold.withLock({ $0 }), hold.isLost || state.lease?.holder != hold.holder {
                self.hold.withLock { $0?.isLost = true }
                throw ClusterAPIError.refused("the cluster was taken over: this run stopped at once")
            }
            return try body(&state)
        }
    }

    /// Sends new cluster changes to the watchers, unless this machine cannot reach the API server.
    private func publishChanges() {
        let isSilent = shared.state.withLock { $0.links[machine]?.isSilent(at: time.now) == true }
        let wasBlind = isWatchLost.withLock { blind in
            defer { blind = isSilent }
            return blind
        }
        if isSilent {
            if !wasBlind { notifyWatchers([.interrupted(reason: "no route to the API")]) }
            return
        }
        let changes = shared.state.withLock { $0.takeChanges(for: machine) }
        notifyWatchers(wasBlind ? [.snapshot(shared.state.withLock(\.snapshot))] : changes.map { .change($0) })
    }

    private func notifyWatchers(_ observations: [ClusterWatchEvent]) {
        for watcher in watchers.withLock({ $0 }) { for observation in observations { watcher.yield(observation) } }
    }

    /// Advances the simulation to this time.
    ///
    /// - Returns: the time of the next scheduled event.
    func pass(to instant: Instant) -> Instant? {
        let next = shared.state.withLock { $0.pass(to: instant) }
        publishChanges()
        return next
    }

    // MARK: Cluster

    func snapshot() async throws -> Cluster { shared.state.withLock { $0.snapshot } }

    func observe() -> AsyncThrowingStream<ClusterWatchEvent, any Error> {
        let (stream, continuation) = AsyncThrowingStream<ClusterWatchEvent, any Error>.makeStream()
        watchers.withLock { $0.append(continuation) }
        let cluster = shared.state.withLock { state in
            _ = state.takeChanges(for: machine)
            return state.snapshot
        }
        isWatchLost.withLock { $0 = false }
        continuation.yield(.snapshot(cluster))
        return stream
    }

    func cordon(node: String, owner: String) async throws -> CordonOutcome {
        try await write { $0.cluster.cordon(node: node, owner: owner) }
    }

    func uncordon(node: String, owner: String) async throws -> UncordonOutcome {
        try await write { state in
            if state.nodes[node]?.cordonOwner == owner { state.checkFitness(ofReturning: node) }
            return state.cluster.uncordon(node: node, owner: owner)
        }
    }

    func evict(pod: PodID, uid: String) async throws -> EvictionOutcome {
        try await write { $0.evict(uid) }
    }

    func delete(pod: PodID, uid: String) async throws -> EvictionOutcome { try await evict(pod: pod, uid: uid) }

    func addPreferNoScheduleTaint(node: String, owner: String) async throws {
        try await write { _ = $0.marks.insert(node) }
    }

    func removePreferNoScheduleTaint(node: String) async throws { try await write { _ = $0.marks.remove(node) } }

    func acquireLease(holder: String, duration: Duration) async throws -> LeaseAcquisitionResult {
        if hold.withLock({ $0?.holder == holder && $0?.isLost == true }) {
            return .heldBy("somebody else", renewed: nil)
        }
        let (latency, updates) = shared.state.withLock { ($0.faults.leaseLatency, $0.leaseUpdates) }
        if latency > .zero { try await time.sleep(until: time.now + latency) }
        return try await ask { state in
            try state.requireRightToLease(of: machine)
            if latency > .zero, state.leaseUpdates != updates {
                throw ClusterAPIError.unexpected("409 for update leases")
            }
            state.leaseUpdates += 1
            if state.faults.serverAway?.contains(state.now) == true {
                throw ClusterAPIError.unreachable("connection refused")
            }
            if hold.withLock({ $0?.holder == holder }), state.lease?.holder != holder {
                self.hold.withLock { $0?.isLost = true }
                return .heldBy(state.lease?.holder ?? "", renewed: nil)
            }
            if let lease = state.lease, lease.holder != holder, state.now.since(lease.renewed) < lease.duration {
                return .heldBy(lease.holder, renewed: lease.renewed)
            }
            if state.lease?.holder != holder { state.leaseTaken = max(state.now, state.leaseTaken + .milliseconds(1)) }
            state.lease = (holder, state.now, duration)
            self.hold.withLock { $0 = (holder, false) }
            return .held
        }
    }

    func leaseAcquireTime() async throws -> Instant? { try await ask { $0.leaseTaken } }

    func releaseLease(holder: String) async throws {
        hold.withLock { if $0?.holder == holder { $0 = nil } }
        try await ask { state in
            try state.requireRightToLease(of: machine)
            if state.lease?.holder == holder { state.lease = nil }
        }
    }

    var location: String { "the simulated cluster" }

    func loadRunState() async throws -> StoredRunState? {
        _ = try await reachCluster(for: Self.requestTimeout)
        return shared.state.withLock { $0.stored }
    }

    func storeRunState(_ text: String, replacing version: String?) async throws -> String? {
        let fails = shared.state.withLock { state in
            guard state.faults.copyFails?.contains(time.now) == true else { return false }
            state.failedCopies.append(time.now)
            return true
        }
        if fails {
            // Wait as long as the real client would retry.
            try await time.sleep(until: time.now + Self.requestTimeout)
            throw ClusterAPIError.unreachable("failed calling webhook")
        }
        return try await ask(for: Self.requestTimeout) { state in
            guard state.stored?.version == version else { return nil }
            state.writes += 1
            let next = "\(state.writes)"
            state.stored = StoredRunState(text: text, version: next)
            if state.writes == state.unansweredWrite { throw ClusterAPIError.unreachable("no answer in time") }
            return next
        }
    }

    // MARK: Machines

    func checkConnection(_ node: NodeSSHTarget) async throws {}

    func identity(of node: NodeSSHTarget) throws -> MachineIdentity {
        struct Away: NodeConnectionError { let meansNodeIsAway = true }
        let isAway = shared.state.withLock { state in
            let end = state.journal.last { if case .stepFinished(node.node, 0, _) = $0.event { true } else { false } }?
                .at
            return end.map { ($0..<$0 + state.faults.sshAwayAfterFirstStep).contains(state.now) } ?? false
        }
        if isAway { throw Away() }
        return MachineIdentity()
    }

    func runningScript(like step: PlaybookStep, on node: NodeSSHTarget, terminate: Bool) -> RunningScriptProcess? {
        shared.state.withLock { state in
            guard let end = state.faults.earlierScriptEnd, state.now < end else { return nil }
            if terminate { state.faults.earlierScriptEnd = nil }
            return RunningScriptProcess(process: 7)
        }
    }

    func checkNeeded(
        script: String,
        on node: NodeSSHTarget,
        variables: [String: String]
    ) async throws -> PlaybookStepResult {
        let isIdle = try act { $0.idle.contains(node.node) }
        return PlaybookStepResult(name: "needed", outcome: isIdle ? .alreadyDone : .done)
    }

    func perform(
        _ step: PlaybookStep,
        on target: NodeSSHTarget,
        variables: [String: String],
        rebootTimeout: Duration,
        rebootedFrom: String?,
        stepGuard: PlaybookStepPermissionCallbacks
    ) async throws -> PlaybookStepResult {
        let node = target.node
        let isInPlace = variables[ScriptEnvironmentVariables.inPlaceName] != nil
        if !step.reboot { try await begin(step, on: node, stepGuard, isInPlace: isInPlace) }
        if SimulatedSiteCommands.names.contains(step.name) {
            try await time.sleep(until: time.now + SimulatedSiteCommands.duration)
            return try act { $0.site.run(step.name, variables, isCordoned: $0.nodes[node]?.unschedulable == true) }
        }
        shared.state.withLock { $0.site.noteWork(on: node) }
        let boot = try act { state in
            if state.random.chance(state.faults.connectionFails) {
                throw ClusterAPIError.unreachable("connection reset")
            }
            state.beginMaintenance(of: node)
            return state.hosts[node]?.boot ?? 0
        }
        if step.name.hasPrefix("undo of ") {
            try act(showing: true) { state in
                state.hosts[node]?.done[String(step.name.dropFirst(8))] = nil
                if state.harm.undoHeals { state.heal(node) }
            }
            return PlaybookStepResult(name: step.name, outcome: .done)
        }
        if step.reboot { return try await reboot(step, node, boot, rebootedFrom, stepGuard) }
        // Simulate the step's `check`: a step that is already done does not run again.
        let isThere = try act { $0.hosts[node]?.done[step.name] != nil }
        if isThere { return PlaybookStepResult(name: step.name, outcome: .alreadyDone) }
        let slow = shared.state.withLock { $0.faults.slow[node] }
        try await time.sleep(until: time.now + (slow ?? serviceTime))
        let fails = try act(showing: true) { state in
            if state.random.chance(state.faults.stepFails) { return true }
            state.hosts[node]?.done[step.name, default: 0] += 1
            state.noteStep(on: node)
            return false
        }
        return PlaybookStepResult(
            name: step.name,
            outcome: fails ? .failed : .done,
            failure: fails ? "exit status 1" : nil
        )
    }

    /// Starts a script. The process may be suspended between the run's permission and the start.
    private func begin(
        _ step: PlaybookStep,
        on node: String,
        _ stepGuard: PlaybookStepPermissionCallbacks,
        isInPlace: Bool = false
    ) async throws {
        var slow = stepGuard
        slow.requestPermission = {
            try await stepGuard.requestPermission()
            try await self.waitWhileSuspended()
        }
        try await slow.waitForPermission()
        let holder = hold.withLock { $0?.holder }
        try act { state in
            try state.checkFencingToken(stepGuard.fencingToken, to: node)
            state.checkScriptSafety(step, on: node, by: holder, isInPlace: isInPlace)
        }
    }

    /// Simulates a reboot step. There is no `check`: only the boot ID shows whether the reboot happened.
    private func reboot(
        _ step: PlaybookStep,
        _ node: String,
        _ boot: Int,
        _ rebootedFrom: String?,
        _ stepGuard: PlaybookStepPermissionCallbacks
    ) async throws -> PlaybookStepResult {
        if rebootedFrom == nil || rebootedFrom == "\(boot)" {
            try await begin(step, on: node, stepGuard)
            if rebootedFrom == nil { try await stepGuard.willReboot("\(boot)") }
            try act(showing: true) { state in
                state.hosts[node]?.boot += 1
                state.hosts[node]?.done[step.name, default: 0] += 1
                guard let number = state.cluster.input.node(node) else { return }
                state.cluster.takeMachineDown(number)
                state.hosts[node]?.isBooting = true
                if state.random.chance(state.faults.neverReady) { return }
                state.schedule(.found(node: number), after: .seconds(20 + state.random.below(41)))
            }
        }
        if shared.state.withLock(\.faults.isSilentAfterReboot) {
            try await time.sleep(until: time.now + .seconds(900))
            let obstacle = try await stepGuard.requestReset(rebootedFrom ?? "\(boot)")
            return PlaybookStepResult(name: step.name, outcome: .failed, failure: obstacle ?? "silent after its reset")
        }
        try await time.sleep(until: time.now + .seconds(15))
        var result = PlaybookStepResult(name: step.name, outcome: .done)
        result.bootID = shared.state.withLock { $0.hosts[node].map { "\($0.boot)" } }
        return result
    }

    // MARK: Journal

    func begin(_ run: RunMetadata) async throws { try act { _ in } }

    func recordIntent(_ effect: RunEffect, run: String, at instant: Instant) async throws {
        try act { $0.disks[machine, default: []].append(JournalLine(at: instant, intent: effect)) }
    }

    func record(_ event: RunEvent, run: String, at instant: Instant) async throws {
        try act { state in
            state.checkRules(for: event, on: machine)
            state.disks[machine, default: []].append(JournalLine(at: instant, event: event))
        }
    }

    func recordSamples(_ samples: [RunHealthSample], run: String) async throws {
        shared.state.withLock { $0.samples += samples }
    }

    func samples(of run: String) async throws -> [RunHealthSample] { [] }
    func ownershipID(of run: String) async throws -> String? { shared.state.withLock(\.term) }

    func events(of run: String) async throws -> [TimestampedRunEvent] {
        shared.state.withLock { state in
            state.disks[machine, default: []].compactMap { line in
                line.event.map { TimestampedRunEvent(at: line.at, event: $0) }
            }
        }
    }
}
