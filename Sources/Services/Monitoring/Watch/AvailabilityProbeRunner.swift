package import Availability
import ClusterModel
package import Config
package import Support

/// Runs each probe at its own interval, and records the results.
///
/// A slow response does not delay the next attempt. If the process is killed, the time since the last flush counts as
/// not observed.
package actor AvailabilityProbeRunner {
    /// One probe, with its results that are not written yet.
    private struct ProbeState {
        var settings: AvailabilityProbeSettings
        var session: Int64?
        var isFailing = false
        var queue = ProbeResultQueue()
        var fold: ProbeTimelineBuilder
        var statistics: ProbeResultCounts
    }

    /// The length of each period for which latency percentiles are stored.
    package static let percentilePeriod = Duration.seconds(300)

    private let prober: any WorkloadProber
    private let log: any ProbeLog
    private let time: any WallClock
    private let flushInterval: Duration
    private var states: [ProbeState]

    /// Creates a runner that records the results of the probes in `log`.
    ///
    /// - Parameter probes: the probes to run. Inactive probes are skipped.
    package init(
        _ probes: [AvailabilityProbeSettings],
        prober: some WorkloadProber,
        log: some ProbeLog,
        time: some WallClock,
        flushInterval: Duration = .seconds(5)
    ) {
        self.prober = prober
        self.log = log
        self.time = time
        self.flushInterval = flushInterval
        let now = time.now
        states = probes.filter(\.isSentByEvenkeel).map {
            ProbeState(
                settings: $0,
                fold: ProbeTimelineBuilder(every: $0.interval),
                statistics: ProbeResultCounts(start: now)
            )
        }
    }

    /// Runs the probes until the task is cancelled. Throws if the results cannot be written.
    package func run() async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            for index in states.indices { group.addTask { try await self.runPeriodically(index) } }
            group.addTask { try await self.flushPeriodically() }
            defer { group.cancelAll() }
            try await group.next()
        }
    }

    /// The workloads whose last check has failed, as `NAMESPACE/NAME`.
    package var failingWorkloads: Set<String> {
        Set(states.filter { $0.isFailing && !ProbeID($0.settings).isControlPlane }.map(\.settings.workload))
    }

    /// Writes the remaining results before a clean exit.
    package func finish() async throws { try await flush() }

    private func runPeriodically(_ index: Int) async throws {
        let probe = states[index].settings
        var due = time.now
        try await withThrowingDiscardingTaskGroup { group in
            while true {
                try await time.sleep(until: due)
                let now = time.now
                let number = states[index].queue.begin(at: now)
                group.addTask { try await self.runOnce(index, number) }
                // Move to the next start time that is in the future. Start times that have already passed are skipped,
                // so that no burst of late probes follows.
                repeat { due = due + probe.interval } while due <= now
            }
        }
    }

    private func runOnce(_ index: Int, _ number: Int) async throws {
        let probe = states[index].settings
        let begun = time.now
        var result = try await prober.runProbe(probe)
        // A failure that arrives long after the timeout means that Evenkeel itself was stalled. Record the probe as
        // missed, not as failed.
        let limit = probe.timeout + max(probe.interval, .seconds(1))
        if result == .failed, time.now.since(begun) > limit { result = .missed }
        for entry in states[index].queue.end(number, result) {
            states[index].fold.add(entry.look, at: entry.at)
            states[index].statistics.count(entry.look)
            states[index].isFailing = entry.look == .failed
        }
    }

    private func flushPeriodically() async throws {
        while true {
            try await time.sleep(until: time.now + flushInterval)
            try await flush()
        }
    }

    private func flush() async throws {
        for index in states.indices {
            let now = time.now
            let probe = states[index].settings
            let session: Int64
            if let known = states[index].session {
                session = known
            } else {
                session = try await log.beginProbe(ProbeID(probe), at: states[index].statistics.start)
                states[index].session = session
            }
            let spans = states[index].fold.changes()
            let statistics = states[index].statistics
            if now.since(statistics.start) >= Self.percentilePeriod {
                states[index].statistics = ProbeResultCounts(start: now)
            }
            try await log.extendProbe(session, with: spans, resultCounts: statistics, until: now)
        }
    }
}
