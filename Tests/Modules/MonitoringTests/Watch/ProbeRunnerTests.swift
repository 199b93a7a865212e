import Availability
import ClusterModel
import Config
import Monitoring
import Support
import Synchronization
import TestClocks
import Testing

struct ProbeRunnerTests {
    @Test func `probe results are recorded as spans of up and down`() async throws {
        let log = try await run([.good, .good, .failed, .failed, .good, .good, .missed, .good])
        #expect(log.id == ProbeID(workload: "shop/web", name: "port", source: "tcp", interval: .milliseconds(500)))
        #expect(log.spans.map(\.isUp) == [true, false, true, true])
        #expect(log.spans.map { $0.end.since($0.start) } == [1000, 1000, 1000, 0].map { .milliseconds($0) })
        #expect(log.spans[1].sinceLastSuccess == .milliseconds(500))
        #expect(log.looks?.good == 5 && log.looks?.failed == 2 && log.looks?.missed == 1)
        #expect(log.looks?.latency.percentile(0.5) == .milliseconds(3))
    }

    @Test func `a failure that the local process noticed too late counts as a missed probe`() async throws {
        let log = try await run([.good, .late, .good])
        #expect(log.looks?.failed == 0 && log.looks?.missed == 1)
        #expect(log.spans.map(\.isUp) == [true, true])
    }

    @Test func `a Prometheus probe is not run by the probe runner`() async throws {
        let series = AvailabilityProbeSettings(
            workload: "a/b",
            name: "up",
            target: .prometheus(query: "up", server: "http://p", atLeast: 1)
        )
        let log = InMemoryProbeLog()
        let runner = AvailabilityProbeRunner([series], prober: ScriptedProber([]), log: log, time: ProbeStepClock())
        try await runner.finish()
        #expect(log.id == nil)
    }

    /// Runs a probe until all scripted results are used.
    private func run(_ answers: [ScriptedProber.ScriptedResult]) async throws -> InMemoryProbeLog {
        let (prober, log, interval) = (ScriptedProber(answers), InMemoryProbeLog(), Duration.milliseconds(500))
        let probe = AvailabilityProbeSettings(
            workload: "shop/web",
            name: "port",
            target: .tcp(host: "h", port: 1),
            interval: interval
        )
        let runner = AvailabilityProbeRunner(
            [probe],
            prober: prober,
            log: log,
            time: prober.time,
            flushInterval: .seconds(3600)
        )
        let work = Task { try await runner.run() }
        await prober.played()
        work.cancel()
        _ = await work.result
        try await runner.finish()
        return log
    }
}

/// Returns scripted probe results in order. ``played()`` waits until all are used.
private final class ScriptedProber: WorkloadProber {
    enum ScriptedResult { case good, failed, missed, late }

    let time = ProbeStepClock()
    private let answers: Mutex<[ScriptedResult]>
    private let end = AsyncStream<Void>.makeStream()

    init(_ answers: [ScriptedResult]) { self.answers = Mutex(answers) }

    func runProbe(_ probe: AvailabilityProbeSettings) async throws -> ProbeResult {
        let next = answers.withLock { $0.isEmpty ? nil : $0.removeFirst() }
        guard let next else {
            end.continuation.finish()
            throw CancellationError()
        }
        defer { time.next() }
        switch next {
        case .good: return .good(.milliseconds(3))
        case .failed: return .failed
        case .missed: return .missed
        case .late:
            time.leap(.seconds(10))
            return .failed
        }
    }

    func played() async { for await _ in end.stream {} }
}

/// A clock that advances to the next deadline only after the current probe has ended, so probes never overlap.
private final class ProbeStepClock: WallClock {
    private let moment = Mutex(at(0))
    private let turns = AsyncStream<Void>.makeStream()

    init() { turns.continuation.yield() }

    var now: Instant { moment.withLock { $0 } }

    func leap(_ time: Duration) { moment.withLock { $0 = $0 + time } }
    func next() { turns.continuation.yield() }

    func sleep(until instant: Instant) async throws {
        if instant.since(now) > .seconds(60) { try await ManualClock().sleep(until: instant) }
        for await _ in turns.stream { break }
        try Task.checkCancellation()
        moment.withLock { $0 = max($0, instant) }
    }
}

private final class InMemoryProbeLog: ProbeLog {
    private let state = Mutex<(id: ProbeID?, spans: [Instant: ProbeStatusPeriod], looks: ProbeResultCounts?)>(
        (nil, [:], nil)
    )

    var id: ProbeID? { state.withLock(\.id) }
    var spans: [ProbeStatusPeriod] { state.withLock { $0.spans.values.sorted { $0.start < $1.start } } }
    var looks: ProbeResultCounts? { state.withLock(\.looks) }

    func beginProbe(_ id: ProbeID, at instant: Instant) async throws -> Int64 {
        state.withLock { $0.id = id }
        return 1
    }

    func extendProbe(
        _ session: Int64,
        with spans: [ProbeStatusPeriod],
        resultCounts: ProbeResultCounts,
        until instant: Instant
    ) async throws {
        state.withLock {
            for span in spans { $0.spans[span.start] = span }
            $0.looks = resultCounts
        }
    }
}
