import Availability
import ClusterModel

/// Merges the health observations of two computers. Without extra rows, the last value from one computer would seem to
/// last into a period that the other computer observed.
///
/// When an observer starts again, it writes no row if the value equals its own last value. In the merged history, the
/// previous row may come from the other computer and have a different value. So an extra row is needed at that start.
struct HealthObservationMerger {
    /// The start times of all observed periods, the earliest first. A start is omitted if the other computer was
    /// already observing at that time, because both saw the same values.
    private let begins: [(at: Instant, isKept: Bool)]

    /// - Parameters:
    ///   - existing: the observed periods that the file already has.
    ///   - imported: the observed periods of the imported history.
    init(existing: [TimeRange], imported: [TimeRange]) {
        guard !existing.isEmpty, !imported.isEmpty else {
            begins = []
            return
        }
        let all =
            Self.begins(of: existing, outside: imported).map { (at: $0, isKept: true) }
            + Self.begins(of: imported, outside: existing).map { (at: $0, isKept: false) }
        begins = all.sorted { $0.at < $1.at }
    }

    private static func begins(of spans: [TimeRange], outside others: [TimeRange]) -> [Instant] {
        var remaining = others.union[...]
        return spans.map(\.start).sorted().filter { start in
            while let next = remaining.first, next.end <= start { remaining.removeFirst() }
            return remaining.first.map { start <= $0.start } ?? true
        }
    }

    /// True if no extra rows are needed for the merge, because only one of the two computers has observed anything.
    var isEmpty: Bool { begins.isEmpty }

    /// Returns the extra rows that the merged history needs for one observed object, such as a workload or a node.
    func extraRows(existing: HealthTimeline, imported: HealthTimeline) -> [HealthTimeline.DataPoint] {
        // Of two rows with the same time, the existing one wins.
        let common = HealthTimeline(imported.steps + existing.steps)
        var rows: [HealthTimeline.DataPoint] = []
        for begin in begins {
            guard var present = common.step(at: begin.at) else { continue }
            if let last = rows.last, last.at > present.at { present = last }
            // Each observed period begins with a list of all objects. So if the observing computer has no row for this
            // object, the object did not exist at that time.
            let own = (begin.isKept ? existing : imported).step(at: begin.at)
            let (healthy, wanted) = (own?.healthy ?? 0, own?.wanted ?? 0)
            if present.at == begin.at || present.healthy == healthy && present.wanted == wanted { continue }
            rows.append(HealthTimeline.DataPoint(at: begin.at, healthy: healthy, wanted: wanted))
        }
        return rows
    }
}
