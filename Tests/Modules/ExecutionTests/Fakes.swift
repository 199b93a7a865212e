import BackendAPI
import ClusterModel
import Config
import Execution
import NodeAPI
import PlanModel
import Rollout
import TestClocks

/// A run with one node per wave, on fakes. The clock does not advance by itself.
struct RunExecutorFixture {
    let control: FakeControl
    let shell: FakeShell
    let journal: FakeJournal
    var outline: RunStateMachineConfiguration
    var preparations: [PlaybookStep] = []
    var steps = [PlaybookStep(name: "patch", run: "true")]
    var judge: any WaveValidator = AlwaysAcceptValidator()
    var switchOver: PrimarySwitchover?
    var quorum: (any QuorumChecker)?
    var time = ManualClock(at: RunSimulation.start)

    init(
        _ nodes: [String] = ["a"],
        on control: FakeControl = .init(),
        shell: FakeShell = .init(),
        past: [RunEvent] = []
    ) {
        (self.control, self.shell, journal) = (control, shell, FakeJournal(past))
        outline = RunStateMachineConfiguration(nodes.map { [$0] })
    }

    func makeExecutor(report: @escaping @Sendable (RunProgressUpdate) -> Void = { _ in }) -> RunExecutor {
        var checks = RunChecks.ofSimulation()
        (checks.quorum, checks.switchOver) = (quorum, switchOver)
        return RunExecutor(
            RunExecutorConfiguration(run: .first, spec: outline, jobs: outline.nodeJobs(steps, after: preparations)),
            control: control,
            shell: shell,
            journal: journal,
            time: time,
            validator: judge,
            checks: checks,
            store: nil,
            nodeReplacement: nil,
            deadNodes: nil,
            report: report
        )
    }
}

/// A fake cluster that applies each request immediately and sends the change to its watchers.
actor FakeControl: ClusterMaintenanceAPI {
    private var cluster: Cluster
    private var watchers: [AsyncThrowingStream<ClusterWatchEvent, any Error>.Continuation] = []
    var leaseHolder: String?
    private var onLeaseRequest: @Sendable () -> Void = {}
    private(set) var writes: [String] = []
    /// The nodes that were closed for maintenance after their drain.
    private(set) var vacated: [String] = []
    /// The nodes on which setting the steering taint fails.
    private let unmarkable: Set<String>
    /// The response to every eviction. Nil if evictions succeed.
    private let refusal: EvictionOutcome?
    /// If set, uncordoned nodes never return to service, and this stream is notified when the run waits for them.
    private let waits: AsyncStream<Void>.Continuation?

    init(
        _ cluster: Cluster = Cluster(nodes: [.small("a"), .small("b")]),
        leaseHolder: String? = nil,
        unmarkable: Set<String> = [],
        refusal: EvictionOutcome? = nil,
        waits: AsyncStream<Void>.Continuation? = nil
    ) {
        (self.cluster, self.leaseHolder) = (cluster, leaseHolder)
        (self.unmarkable, self.refusal, self.waits) = (unmarkable, refusal, waits)
    }

    func snapshot() -> Cluster { cluster }

    nonisolated func observe() -> AsyncThrowingStream<ClusterWatchEvent, any Error> {
        let (stream, continuation) = AsyncThrowingStream<ClusterWatchEvent, any Error>.makeStream()
        Task { await self.add(continuation) }
        return stream
    }

    private func add(_ watcher: AsyncThrowingStream<ClusterWatchEvent, any Error>.Continuation) {
        watchers.append(watcher)
        watcher.yield(.snapshot(cluster))
    }

    func cordon(node: String, owner: String) -> CordonOutcome {
        if let seen = cluster.node(node), seen.unschedulable, seen.cordonOwner == owner { return .alreadyOurs }
        writes.append("cordon \(node)")
        show(node, cordonedBy: owner)
        return .cordoned
    }

    func uncordon(node: String, owner: String) -> UncordonOutcome {
        writes.append("uncordon \(node)")
        show(node, cordonedBy: nil)
        return .uncordoned
    }

    func closeForMaintenance(node: String, owner: String) { vacated.append(node) }

    func waitForReturningNodes() async throws {
        guard let waits else { return }
        waits.yield()
        try await ManualClock().sleep(until: Instant(milliseconds: 0))
    }

    func returningNodes() -> [String] { waits == nil ? [] : ["a"] }

    func revertDrain(node: String) { writes.append("recall \(node)") }

    func addPreferNoScheduleTaint(node: String, owner: String) throws {
        writes.append("mark \(node) for \(owner)")
        if unmarkable.contains(node) { throw ClusterAPIError.refused("patch nodes is forbidden") }
    }

    func removePreferNoScheduleTaint(node: String) { writes.append("unmark \(node)") }

    func evict(pod: PodID, uid: String) -> EvictionOutcome {
        // Like the API server, ignore an eviction whose UID is outdated. The new pod with the same name is not
        // affected.
        guard var successor = cluster.pod(pod), successor.uid == uid else { return .gone }
        if let refusal { return refusal }
        writes.append("evict \(pod)")
        successor.uid += "+"
        successor.isPrimary = false
        successor.node = cluster.nodes.first { !$0.unschedulable }?.name
        show([.podGone(pod, uid: uid), .pod(successor)])
        return .gone
    }

    func delete(pod: PodID, uid: String) -> EvictionOutcome {
        writes.append("delete \(pod)")
        return .gone
    }

    func acquireLease(holder: String, duration: Duration) -> LeaseAcquisitionResult {
        onLeaseRequest()
        return leaseHolder.map { .heldBy($0, renewed: nil) } ?? .held
    }

    func onEachLeaseRequest(_ action: @escaping @Sendable () -> Void) { onLeaseRequest = action }

    func loseLease(to holder: String) { leaseHolder = holder }

    func releaseLease(holder: String) { writes.append("release") }

    private func show(_ name: String, cordonedBy owner: String?) {
        guard var node = cluster.node(name) else { return }
        (node.unschedulable, node.cordonOwner) = (owner != nil, owner)
        show([.node(node)])
    }

    private func show(_ changes: [ClusterChange]) {
        for change in changes {
            cluster.apply(change)
            for watcher in watchers { watcher.yield(.change(change)) }
        }
    }
}

/// Fake machines whose steps end with the outcome that the test chooses.
actor FakeShell: NodeShell {
    private let outcome: PlaybookStepResult.Outcome
    private(set) var performed: [String] = []
    /// The node on which a step never ends by itself.
    private let stuck: String?
    private let endsWhenTold: Bool
    private let hanging = AsyncStream.makeStream(of: Void.self)
    private let outcomes = AsyncStream.makeStream(of: PlaybookStepResult.Outcome.self)
    private let beforeScript: @Sendable (PlaybookStepPermissionCallbacks) async throws -> Void

    init(
        _ outcome: PlaybookStepResult.Outcome = .done,
        hangingOn stuck: String? = nil,
        endsWhenTold: Bool = false,
        beforeScript: @escaping @Sendable (PlaybookStepPermissionCallbacks) async throws -> Void = { _ in }
    ) {
        (self.outcome, self.stuck, self.endsWhenTold, self.beforeScript) = (outcome, stuck, endsWhenTold, beforeScript)
    }

    /// Waits until the step hangs.
    func waitUntilHanging() async { for await _ in hanging.stream { return } }

    func release() { outcomes.continuation.yield(.done) }

    func checkConnection(_ node: NodeSSHTarget) {}

    func checkNeeded(script: String, on node: NodeSSHTarget, variables: [String: String]) -> PlaybookStepResult {
        PlaybookStepResult(name: "needed", outcome: outcome)
    }

    func perform(
        _ step: PlaybookStep,
        on node: NodeSSHTarget,
        variables: [String: String],
        rebootTimeout: Duration,
        rebootedFrom: String?,
        stepGuard: PlaybookStepPermissionCallbacks
    ) async throws -> PlaybookStepResult {
        try await beforeScript(stepGuard)
        performed.append("\(node.node) \(step.name)")
        func report(_ outcome: PlaybookStepResult.Outcome) -> PlaybookStepResult {
            PlaybookStepResult(name: step.name, outcome: outcome, failure: outcome == .failed ? "exit status 3" : nil)
        }
        guard node.node == stuck else { return report(outcome) }
        hanging.continuation.yield()
        for await outcome in outcomes.stream { return report(outcome) }
        throw CancellationError()
    }

    func runningScript(like step: PlaybookStep, on target: NodeSSHTarget, terminate: Bool) -> RunningScriptProcess? {
        guard target.node == stuck, endsWhenTold else { return nil }
        if terminate { outcomes.continuation.yield(.failed) }
        return RunningScriptProcess(process: 7)
    }
}

/// An in-memory journal that keeps intents and events in one list.
actor FakeJournal: RunJournal {
    private var recorded: [TimestampedRunEvent]
    private var lines: [String] = []

    init(_ past: [RunEvent] = []) {
        recorded = past.map { TimestampedRunEvent(at: RunSimulation.start, event: $0) }
    }

    func begin(_ run: RunMetadata) {}
    func recordIntent(_ effect: RunEffect, run: String, at instant: Instant) { lines.append("intent \(effect)") }
    func record(_ event: RunEvent, run: String, at instant: Instant) {
        recorded.append(TimestampedRunEvent(at: instant, event: event))
        lines.append("event \(event)")
    }
    func recordSamples(_ samples: [RunHealthSample], run: String) {}
    func events(of run: String) -> [TimestampedRunEvent] { recorded }
    func samples(of run: String) -> [RunHealthSample] { [] }
    var events: [RunEvent] { recorded.map(\.event) }

    /// True if each prefix matches a line, and the first matches are in this order.
    func hasInOrder(_ prefixes: String...) -> Bool {
        let indices = prefixes.compactMap { prefix in lines.firstIndex { $0.hasPrefix(prefix) } }
        return indices.count == prefixes.count && indices == indices.sorted()
    }
}

struct AlwaysAcceptValidator: WaveValidator {
    func validate(_ wave: Wave, remaining: [String], settled: Set<String>, in cluster: Cluster) -> WaveValidationResult
    {
        .safe()
    }
}

struct AlwaysRejectValidator: WaveValidator {
    var reason: String

    func validate(_ wave: Wave, remaining: [String], settled: Set<String>, in cluster: Cluster) -> WaveValidationResult
    {
        .blocked(reason: "\(reason)")
    }
}

/// Allows `maxOut` nodes to be out of service at once, regardless of their pods.
struct MaxOutValidator: WaveValidator {
    var maxOut: Int
    /// These nodes cannot be drained while any other node remains.
    var blocked: Set<String> = []

    func validate(
        _ wave: Wave,
        remaining: [String],
        settled: Set<String>,
        in cluster: Cluster
    ) -> WaveValidationResult {
        blocked.isDisjoint(with: wave.nodes) || blocked.isSuperset(of: remaining)
            ? .safe() : .blocked(reason: "its budget is spent")
    }

    func earlyStarts(
        for request: DrainAheadOfScheduleCandidates,
        in cluster: Cluster
    ) -> [NodeDrainableAheadOfSchedule] {
        request.candidates.filter { !blocked.contains($0) }.prefix(max(0, maxOut - request.cordoned.count)).map {
            NodeDrainableAheadOfSchedule(node: $0)
        }
    }
}
