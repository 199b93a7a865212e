import Availability
import ClusterModel

/// Merges the health observations of two computers into one history.
///
/// A computer stores a row only when a value differs from its own last value. Example: computer A sees 3 healthy pods,
/// later B sees 2, and later A sees 3 again. A stores no new row, so the merged history would wrongly stay at 2. The
/// merger therefore adds an extra row at the time when A starts observing again.
struct HealthObservationMerger {
    /// The times when one of the two computers started to observe the cluster, the earliest first. A start is left out
    /// if the other computer was observing at that time. Both computers then saw the same values, so the merge needs no
    /// correction.
    private let begins: [(at: Instant, isKept: Bool)]

    /// Prepares the merge from the periods in which each of the two computers observed the cluster.
    ///
    /// - Parameters:
    ///   - existing: the observed periods that the database already has.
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

    /// True if the merge needs no extra rows. This is the case if only one of the two computers has observed the
    /// cluster.
    var isEmpty: Bool { begins.isEmpty }

    /// Returns the extra rows that the merged history needs for one object, such as a workload or a node. Each row has
    /// the object's health at a time when one of the two computers started observing.
    func extraRows(existing: HealthTimeline, imported: HealthTimeline) -> [HealthTimeline.DataPoint] {
        // If an existing row and an imported row have the same time, the existing row is kept.
        let common = HealthTimeline(imported.steps + existing.steps)
        var rows: [HealthTimeline.DataPoint] = []
        for begin in begins {
            guard var present = common.step(at: begin.at) else { continue }
            if let last = rows.last, last.at > present.at { present = last }
            // Take the object's value from the computer that started observing at this time. A computer lists all
            // objects when it starts. So if it has no row for this object, the object did not exist at that time.
            let own = (begin.isKept ? existing : imported).step(at: begin.at)
            let (healthy, wanted) = (own?.healthy ?? 0, own?.wanted ?? 0)
            if present.at == begin.at || present.healthy == healthy && present.wanted == wanted { continue }
            rows.append(HealthTimeline.DataPoint(at: begin.at, healthy: healthy, wanted: wanted))
        }
        return rows
    }
}
