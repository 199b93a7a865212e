import ClusterModel

extension HealthTimeline {
    /// Merges the timelines that several processes, such as a run and `evenkeel watch`, recorded for one object.
    ///
    /// At each moment, the newest value wins. In a tie, the lower healthy count wins.
    package static func merged(_ sources: [HealthTimeline]) -> HealthTimeline {
        guard sources.count != 1 else { return sources[0] }
        let entries = sources.enumerated().flatMap { source, timeline in
            timeline.dataPoints.enumerated().map {
                (at: $0.element.at, source: source, order: $0.offset, step: $0.element)
            }
        }.sorted { ($0.at, $0.source, $0.order) < ($1.at, $1.source, $1.order) }
        var latest = [DataPoint?](repeating: nil, count: sources.count)
        var merged: [DataPoint] = []
        for (index, entry) in entries.enumerated() {
            latest[entry.source] = entry.step
            if index + 1 < entries.count, entries[index + 1].at == entry.at { continue }
            let step = newest(of: latest, at: entry.at)
            if merged.last.map({ !$0.hasSameValues(as: step) }) ?? true { merged.append(step) }
        }
        return HealthTimeline(merged)
    }

    /// Merges the timelines that several processes recorded for one workload.
    ///
    /// A slow process might still report deleted pods as healthy. So a brief recovery is removed if another process
    /// has not seen it.
    package static func mergedWithoutFalseRecoveries(_ sources: [HealthTimeline]) -> HealthTimeline {
        let merged = merged(sources)
        guard sources.count > 1, let first = merged.dataPoints.first, let last = merged.dataPoints.last else {
            return merged
        }
        let known = TimeRange(from: first.at, to: last.at + .milliseconds(1))
        return merged.withoutFalseRecoveries(in: sources.flatMap { $0.downPeriods(in: known) })
    }

    /// A slow recorder can still count deleted pods as healthy. That looks like a brief recovery, which this method
    /// removes.
    ///
    /// - Parameter times: the periods in which a recovery may be false.
    package func withoutFalseRecoveries(in times: [TimeRange]) -> HealthTimeline {
        if times.isEmpty { return self }
        var kept: [DataPoint] = []
        for (index, step) in dataPoints.enumerated() {
            if !step.isDown, kept.last?.isDown == true, let end = downWithinTwoSeconds(after: index),
                times.contains(where: { $0.start <= step.at && end < $0.end }), !isSeenTwice(from: index)
            {
                continue
            }
            kept.append(step)
        }
        return HealthTimeline(kept)
    }

    /// A recorder writes only changes. So a value that is repeated before the next outage comes from a second recorder,
    /// which confirms the recovery.
    private func isSeenTwice(from index: Int) -> Bool {
        let recovery = dataPoints[index...].prefix { !$0.isDown }
        return recovery.dropFirst().contains { $0.hasSameValues(as: dataPoints[index]) }
    }

    /// Looks at the two seconds after the data point at `index`. Returns the time of the first "down" point, or nil.
    private func downWithinTwoSeconds(after index: Int) -> Instant? {
        let maxLag = Duration.seconds(2)
        let soon = dataPoints[(index + 1)...].prefix { $0.at.since(dataPoints[index].at) < maxLag }
        return soon.first(where: \.isDown)?.at
    }

    private static func newest(of entries: [DataPoint?], at instant: Instant) -> DataPoint {
        let seen = entries.compactMap(\.self).filter(\.observed)
        guard let newest = seen.max(by: { ($0.at, -$0.healthy) < ($1.at, -$1.healthy) }) else {
            return DataPoint(at: instant, healthy: 0, wanted: 0, observed: false)
        }
        return DataPoint(at: instant, healthy: newest.healthy, wanted: newest.wanted)
    }

    /// Marks all time outside `spans` as unobserved.
    ///
    /// The timeline records only changes. So each span starts with the last value at or before its start.
    package func restricted(to spans: [TimeRange]) -> HealthTimeline {
        var kept: [DataPoint] = []
        var next = 0
        var current: DataPoint?
        for span in spans.union {
            while next < dataPoints.count, dataPoints[next].at <= span.start {
                current = dataPoints[next]
                next += 1
            }
            if var step = current {
                step.at = span.start
                kept.append(step)
            }
            while next < dataPoints.count, dataPoints[next].at < span.end {
                kept.append(dataPoints[next])
                current = dataPoints[next]
                next += 1
            }
            if current != nil { kept.append(DataPoint(at: span.end, healthy: 0, wanted: 0, observed: false)) }
        }
        return HealthTimeline(kept)
    }

    /// A copy that counts a temporary absence as downtime. For example, a node is deleted and later joins again. A
    /// permanent deletion is not downtime.
    package var withAbsenceAsDowntime: HealthTimeline {
        guard let lastWanted = dataPoints.lastIndex(where: { $0.observed && $0.wanted > 0 }) else { return self }
        let first = dataPoints.firstIndex { $0.observed && $0.wanted > 0 } ?? lastWanted
        return HealthTimeline(
            dataPoints.enumerated().map { index, step in
                guard step.observed, step.wanted == 0, index > first, index < lastWanted else { return step }
                return DataPoint(at: step.at, healthy: 0, wanted: 1)
            }
        )
    }
}

extension HealthTimeline.DataPoint {
    func hasSameValues(as other: Self) -> Bool {
        guard observed, other.observed else { return observed == other.observed }
        return healthy == other.healthy && wanted == other.wanted
    }
}
