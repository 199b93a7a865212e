import ClusterModel

extension HealthTimeline {
    /// Merges several health timelines of the same object. Each timeline comes from a different process, such as a run
    /// or `evenkeel watch`.
    ///
    /// For each moment, the newest recorded value is used. If two values are equally new, the lower healthy count is
    /// used. A moment is unobserved only if no process was recording. Time that several processes recorded is counted
    /// once.
    package static func merged(_ sources: [HealthTimeline]) -> HealthTimeline {
        guard sources.count != 1 else { return sources[0] }
        let entries = sources.enumerated().flatMap { source, timeline in
            timeline.steps.enumerated().map { (at: $0.element.at, source: source, order: $0.offset, step: $0.element) }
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

    /// Merges several timelines of one workload's healthy pods, and removes false recoveries. Each timeline comes from
    /// a different process, such as a run or `evenkeel watch`.
    ///
    /// A process can lag behind, and report deleted pods as healthy. During an outage, such a late report falsely looks
    /// like a brief recovery.
    package static func counted(by sources: [HealthTimeline]) -> HealthTimeline {
        let merged = merged(sources)
        guard sources.count > 1, let first = merged.steps.first, let last = merged.steps.last else { return merged }
        let known = TimeRange(from: first.at, to: last.at + .milliseconds(1))
        return merged.withoutFalseRecoveries(in: sources.flatMap { $0.observed(in: known) }.overlaps)
    }

    /// Removes brief, false recoveries from an outage. `times` are the periods in which several processes were
    /// recording.
    ///
    /// The pods of a workload often end one after another. A process that lags behind still reports healthy pods after
    /// another process has seen the last pod end. In the merged timeline, that late report looks like a recovery.
    package func withoutFalseRecoveries(in times: [TimeRange]) -> HealthTimeline {
        if times.isEmpty { return self }
        var kept: [DataPoint] = []
        for (index, step) in steps.enumerated() {
            if !step.isDown, kept.last?.isDown == true, let end = downSoon(after: index),
                times.contains(where: { $0.start <= step.at && end < $0.end })
            {
                continue
            }
            kept.append(step)
        }
        return HealthTimeline(kept)
    }

    /// Looks at the two seconds after the timeline entry at `index`. Returns the first time in them at which the
    /// object, such as a workload, is down. Nil if there is none.
    private func downSoon(after index: Int) -> Instant? {
        let maxLag = Duration.seconds(2)
        let soon = steps[(index + 1)...].prefix { $0.at.since(steps[index].at) < maxLag }
        return soon.first(where: \.isDown)?.at
    }

    private static func newest(of entries: [DataPoint?], at instant: Instant) -> DataPoint {
        let seen = entries.compactMap(\.self).filter(\.observed)
        guard let newest = seen.max(by: { ($0.at, -$0.healthy) < ($1.at, -$1.healthy) }) else {
            return DataPoint(at: instant, healthy: 0, wanted: 0, observed: false)
        }
        return DataPoint(at: instant, healthy: newest.healthy, wanted: newest.wanted)
    }

    /// Returns the timeline with all time outside `spans` marked as unobserved. Each span is a period in which the
    /// cluster was observed without interruption.
    ///
    /// At the start of a span, Evenkeel records only the health values that have changed. So a span may start without a
    /// timeline entry. In that case, the last value from before the span is used.
    package func restricted(to spans: [TimeRange]) -> HealthTimeline {
        var kept: [DataPoint] = []
        var next = 0
        var current: DataPoint?
        for span in spans.union {
            while next < steps.count, steps[next].at <= span.start {
                current = steps[next]
                next += 1
            }
            if var step = current {
                step.at = span.start
                kept.append(step)
            }
            while next < steps.count, steps[next].at < span.end {
                kept.append(steps[next])
                current = steps[next]
                next += 1
            }
            if current != nil { kept.append(DataPoint(at: span.end, healthy: 0, wanted: 0, observed: false)) }
        }
        return HealthTimeline(kept)
    }

    /// A copy of the timeline in which a temporary absence of the object counts as downtime. An example is a node that
    /// was deleted and then joined again. If the object never comes back, its absence is not downtime.
    package var countingAbsence: HealthTimeline {
        guard let lastWanted = steps.lastIndex(where: { $0.observed && $0.wanted > 0 }) else { return self }
        let first = steps.firstIndex { $0.observed && $0.wanted > 0 } ?? lastWanted
        return HealthTimeline(
            steps.enumerated().map { index, step in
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
