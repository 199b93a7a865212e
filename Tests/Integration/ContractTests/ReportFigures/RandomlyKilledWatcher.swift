import Availability
import ClusterModel
import Storage
import TestSupport

@testable import Monitoring

/// A simulated health watcher that is killed and restarted at random, without a real process.
struct RandomlyKilledWatcher {
    private struct ObservedSpan {
        var seen: TimeRange
        var changes: [HealthObservation]
    }

    private static let beat = Duration.seconds(5)

    private var state: HealthWatcherState?
    private var spans: [ObservedSpan] = []
    /// The last saved observation of each subject, which a restarted watcher reads.
    private var written: [HealthObservation.ObservedObject: HealthObservation] = [:]
    private var random: SplitMix

    init(seed: UInt64) { random = SplitMix(seed: ~seed) }

    /// The periods that the watcher has saved as observed.
    var watchPeriods: [TimeRange] { spans.map(\.seen) }

    mutating func observe(at cluster: Cluster, now: Instant) {
        beat(until: now)
        if state != nil, random.below(60) == 0 {
            state = nil
        } else if state != nil {
            state?.reset(to: cluster, now: now)
        } else if spans.isEmpty || random.below(4) == 0 {
            state = HealthWatcherState(known: Array(written.values))
            state?.reset(to: cluster, now: now)
            spans.append(ObservedSpan(seen: TimeRange(from: now, to: now), changes: []))
            write(at: now)
        }
    }

    mutating func finish(at now: Instant) {
        beat(until: now)
        write(at: now)
    }

    func save(to file: HealthObservationDatabase) async throws {
        for span in spans {
            let id = try await file.beginSpan(span.changes, at: span.seen.start)
            try await file.extendSpan(id, with: [], until: span.seen.end)
        }
    }

    private mutating func beat(until now: Instant) {
        while state != nil, let last = spans.last?.seen.end, last + Self.beat <= now { write(at: last + Self.beat) }
    }

    private mutating func write(at now: Instant) {
        guard let (changes, until) = state?.takePending(now: now) else { return }
        spans[spans.count - 1].changes += changes
        spans[spans.count - 1].seen.end = until
        for var change in changes {
            change.workloads = Set(change.workloads + (written[change.subject]?.workloads ?? [])).sorted()
            written[change.subject] = change
        }
    }
}
