import Availability
import ClusterModel

/// Merges the health observations of two computers into one history.
///
/// Each computer stores only changes, so merging can leave gaps. Example: A stores 3 healthy pods, and later B stores
/// 2. When A sees 3 again, it stores nothing. The merger adds that missing row.
struct ImportedHealthHistoryMerger {
    /// Each time when one computer began observing while the other was not, earliest first. Other starts do not matter,
    /// because both computers then see the same values. `isKept` is true for the existing history, and false for the
    /// imported one.
    private let observationStarts: [(at: Instant, isKept: Bool)]

    /// Prepares the merge from the observed periods of the database and of the imported history.
    init(existing: [TimeRange], imported: [TimeRange]) {
        guard !existing.isEmpty, !imported.isEmpty else {
            observationStarts = []
            return
        }
        let all =
            Self.observationStarts(of: existing, outside: imported).map { (at: $0, isKept: true) }
            + Self.observationStarts(of: imported, outside: existing).map { (at: $0, isKept: false) }
        observationStarts = all.sorted { $0.at < $1.at }
    }

    private static func observationStarts(of spans: [TimeRange], outside others: [TimeRange]) -> [Instant] {
        var remaining = others.union[...]
        return spans.map(\.start).sorted().filter { start in
            while let next = remaining.first, next.end <= start { remaining.removeFirst() }
            return remaining.first.map { start <= $0.start } ?? true
        }
    }

    /// True if the merge can skip `extraRows`. Example: only one of the two computers has observed the cluster.
    var needsNoExtraRows: Bool { observationStarts.isEmpty }

    /// Returns the rows that the merged history of one workload or node is missing. Such a row holds the health that a
    /// computer saw when it began observing.
    func extraRows(existing: HealthTimeline, imported: HealthTimeline) -> [HealthTimeline.DataPoint] {
        // If an existing row and an imported row have the same time, the existing row is kept.
        let common = HealthTimeline(imported.dataPoints + existing.dataPoints)
        var rows: [HealthTimeline.DataPoint] = []
        for begin in observationStarts {
            guard var present = common.dataPoint(at: begin.at) else { continue }
            if let last = rows.last, last.at > present.at { present = last }
            // One computer began observing at this moment, so use its value. It recorded all objects then. A missing
            // row means that the object did not exist.
            let own = (begin.isKept ? existing : imported).dataPoint(at: begin.at)
            let (healthy, wanted) = (own?.healthy ?? 0, own?.wanted ?? 0)
            if present.at == begin.at || present.healthy == healthy && present.wanted == wanted { continue }
            rows.append(HealthTimeline.DataPoint(at: begin.at, healthy: healthy, wanted: wanted))
        }
        return rows
    }
}
