import Availability
import BackendAPI
import ClusterModel
import Monitoring
import Support
import Synchronization
import TestClocks
import Testing

struct HealthWatcherTests {
    private static let ready = FlakyWatcherSimulation.cluster(["n-1", "n-2"])
    private let log = InMemoryObservationLog()

    @Test func `an API that goes away and comes back leaves two spans`() async throws {
        let away: [ClusterWatchEvent] = [
            .change(.node(FlakyWatcherSimulation.node("n-1", ready: false))), .interrupted(reason: "lost"),
        ]
        let control = ScriptedClusterControl([
            [.snapshot(Self.ready)] + away + [.snapshot(FlakyWatcherSimulation.cluster(["n-2"]))]
        ])
        try await watch(control, looks: 2)
        #expect(log.spans.count == 2)
        #expect(log.healthy("n-1") == [1, 0])
        #expect(log.healthy("n-2") == [1])
    }

    @Test func `a watch that fails after its first snapshot is restarted`() async throws {
        let control = ScriptedClusterControl([[.snapshot(Self.ready)], [.snapshot(Self.ready)]])
        try await watch(control, looks: 2)
        #expect(log.spans.count == 2)
        #expect(log.healthy("n-1") == [1], "what did not change is not written again")
    }

    @Test func `a gap that is reported late does not count as observed time`() async throws {
        let silence = ClusterWatchEvent.interrupted(reason: "silence", since: at(0))
        let control = ScriptedClusterControl([[.snapshot(Self.ready), silence, .snapshot(Self.ready)]])
        try await watch(control, time: TickingClock(), looks: 2)
        #expect(log.spans.count == 2)
        #expect(log.ends.first == log.spans.first)
    }

    @Test(arguments: [true, false])
    func `a stopped watcher has observed the cluster up to the server's last answer`(answers: Bool) async throws {
        let ask: @Sendable () async throws -> Void = { if !answers { throw ClusterAPIError.unreachable("no answer") } }
        let control = ScriptedClusterControl([[.snapshot(Self.ready)]])
        try await watch(control, time: TickingClock(), ask: ask, looks: 1)
        let (begin, end) = (try #require(log.spans.first), try #require(log.ends.first))
        #expect(answers ? end > begin : end == begin)
    }

    @Test func `a clock correction during a watch starts a new span`() async throws {
        let control = ScriptedClusterControl([[.snapshot(Self.ready)], [.snapshot(Self.ready)]], endsBetween: false)
        let shift: @Sendable () -> Duration = { log.spans.isEmpty ? .zero : .seconds(-300_000_000) }
        try await watch(control, shift: shift, beat: .seconds(1), looks: 2)
        let (first, second) = (try #require(log.spans.first), try #require(log.spans.last))
        #expect(log.spans.count == 2)
        #expect(second < first)
    }

    @Test func `a watcher reports at once that its log already has later times`() async throws {
        let end = at(7260)
        let span = try await log.beginSpan([], at: at(7200))
        try await log.extendSpan(span, with: [], until: end)
        let (events, continuation) = AsyncStream<HealthWatcherEvent>.makeStream()
        let time = AutoAdvancingClock(at: at(0), longest: .seconds(2))
        let watcher = HealthWatcher(control: ScriptedClusterControl([[.snapshot(Self.ready)]]), log: log, time: time) {
            continuation.yield($0)
        }
        let work = Task { try await watcher.run() }
        let first = await events.first { _ in true }
        work.cancel()
        _ = await work.result
        #expect(first == .alreadyRecorded(TimeRange(from: at(7200), to: end)))
    }

    @Test func `a watcher that never connected fails with the reason`() async {
        let watcher = HealthWatcher(
            control: ScriptedClusterControl([[]]),
            log: InMemoryObservationLog(),
            time: AutoAdvancingClock(longest: .seconds(2))
        )
        await #expect(throws: ClusterAPIError.unreachable("gone")) { try await watcher.run() }
    }

    /// Runs the watcher until it has started observing `looks` times.
    private func watch(
        _ control: ScriptedClusterControl,
        time: some WallClock = AutoAdvancingClock(longest: .seconds(2)),
        ask: (@Sendable () async throws -> Void)? = nil,
        shift: @escaping @Sendable () -> Duration = { .zero },
        beat: Duration = .seconds(5),
        looks: Int
    ) async throws {
        let (events, continuation) = AsyncStream<HealthWatcherEvent>.makeStream()
        let watcher = HealthWatcher(
            control: control,
            checkLiveness: ask,
            clockShift: shift,
            log: log,
            time: time,
            flushInterval: beat
        ) {
            continuation.yield($0)
        }
        let work = Task { try await watcher.run() }
        _ = await events.filter { if case .watching = $0 { true } else { false } }.dropFirst(looks - 1).first { _ in
            true
        }
        work.cancel()
        _ = await work.result
        try await watcher.finish()
    }
}

/// Replays one list of watch events per watch. Each list ends with a connection error, except that the last stays open.
private final class ScriptedClusterControl: ClusterMaintenanceAPI {
    private let scripts: Mutex<[[ClusterWatchEvent]]>
    private let endsBetween: Bool

    /// - Parameter endsBetween: If false, every list stays open after its last event.
    init(_ scripts: [[ClusterWatchEvent]], endsBetween: Bool = true) {
        self.scripts = Mutex(scripts)
        self.endsBetween = endsBetween
    }

    func observe() -> AsyncThrowingStream<ClusterWatchEvent, any Error> {
        let (script, isLast) = scripts.withLock { scripts in
            let script = scripts.isEmpty ? [] : scripts.removeFirst()
            return (script, scripts.isEmpty)
        }
        return AsyncThrowingStream { continuation in
            for item in script { continuation.yield(item) }
            if endsBetween && !isLast || script.isEmpty {
                continuation.finish(throwing: ClusterAPIError.unreachable("gone"))
            }
        }
    }

    func snapshot() async throws -> Cluster { throw UnexpectedCallError() }
    func cordon(node: String, owner: String) async throws -> CordonOutcome { throw UnexpectedCallError() }
    func uncordon(node: String, owner: String) async throws -> UncordonOutcome { throw UnexpectedCallError() }
    func evict(pod: PodID, uid: String) async throws -> EvictionOutcome { throw UnexpectedCallError() }
    func delete(pod: PodID, uid: String) async throws -> EvictionOutcome { throw UnexpectedCallError() }
    func acquireLease(holder: String, duration: Duration) async throws -> LeaseAcquisitionResult {
        throw UnexpectedCallError()
    }
    func releaseLease(holder: String) async throws { throw UnexpectedCallError() }

    private struct UnexpectedCallError: Error {}
}

private final class InMemoryObservationLog: HealthObservationLog {
    private let state = Mutex<(spans: [Instant], ends: [Instant], seen: [HealthObservation])>(([], [], []))

    /// The start time of each span. `ends` has the end times.
    var spans: [Instant] { state.withLock(\.spans) }
    var ends: [Instant] { state.withLock(\.ends) }
    /// The recorded `healthy` values of the node, in the order of writing.
    func healthy(_ node: String) -> [Int] {
        state.withLock { $0.seen.filter { $0.subject == .node(node) }.map(\.healthy) }
    }

    func latest() async throws -> [HealthObservation] { [] }

    func spans(endingAfter instant: Instant) async throws -> [TimeRange] {
        state.withLock { state in
            zip(state.spans, state.ends).filter { $0.1 > instant }.map { TimeRange(from: $0, to: $1) }
        }
    }

    func beginSpan(_ changed: [HealthObservation], at instant: Instant) async throws -> Int64 {
        state.withLock {
            $0.spans.append(instant)
            $0.ends.append(instant)
            $0.seen += changed
            return Int64($0.spans.count)
        }
    }

    func extendSpan(_ span: Int64, with changed: [HealthObservation], until instant: Instant) async throws {
        state.withLock {
            $0.seen += changed
            $0.ends[Int(span) - 1] = instant
        }
    }

    func record(labels: [WorkloadID: Labels]) async throws {}
    func deleteObservations(before instant: Instant) async throws {}
}

/// A clock that advances by one second on each read. A sleep lasts until it is cancelled.
private final class TickingClock: WallClock {
    private let moment = Mutex(at(0))

    var now: Instant {
        moment.withLock { moment in
            moment = moment + .seconds(1)
            return moment
        }
    }

    func sleep(until instant: Instant) async throws { try await ManualClock().sleep(until: instant) }
}
