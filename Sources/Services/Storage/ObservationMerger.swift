import Availability
import ClusterModel

/// Lets what two machines saw stand beside each other.
///
/// Where its own last value still holds, a watcher writes no row when it begins to look again. In a common history the last
/// row before may be the other machine's, and would be carried on instead.
struct ObservationMerger {
    /// The earliest first. Where the other machine looked too, it saw the same: such begins are left out.
    private let begins: [(at: Instant, isKept: Bool)]

    /// - Parameters:
    ///   - kept: the times of observation that the file has already.
    ///   - taken: the times of observation in the history that is imported.
    init(existing: [Interval], imported: [Interval]) {
        guard !existing.isEmpty, !imported.isEmpty else {
            begins = []
            return
        }
        let all =
            Self.begins(of: existing, outside: imported).map { (at: $0, isKept: true) }
            + Self.begins(of: imported, outside: existing).map { (at: $0, isKept: false) }
        begins = all.sorted { $0.at < $1.at }
    }

    private static func begins(of spans: [Interval], outside others: [Interval]) -> [Instant] {
        var remaining = others.union[...]
        return spans.map(\.start).sorted().filter { start in
            while let next = remaining.first, next.end <= start { remaining.removeFirst() }
            return remaining.first.map { start <= $0.start } ?? true
        }
    }

    /// Only one of them looked at all.
    var isEmpty: Bool { begins.isEmpty }

    /// The rows about one thing that the common history needs besides those of both.
    func extraRows(existing: HealthTimeline, imported: HealthTimeline) -> [HealthTimeline.Step] {
        // Of two rows of the same moment the kept one stays.
        let common = HealthTimeline(imported.steps + existing.steps)
        var rows: [HealthTimeline.Step] = []
        for begin in begins {
            guard var present = common.step(at: begin.at) else { continue }
            if let last = rows.last, last.at > present.at { present = last }
            // Each span begins with a look at everything: what that machine has never seen was not there.
            let own = (begin.isKept ? existing : imported).step(at: begin.at)
            let (healthy, wanted) = (own?.healthy ?? 0, own?.wanted ?? 0)
            if present.at == begin.at || present.healthy == healthy && present.wanted == wanted { continue }
            rows.append(HealthTimeline.Step(at: begin.at, healthy: healthy, wanted: wanted))
        }
        return rows
    }
}
