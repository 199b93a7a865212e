import ClusterModel

extension HealthTimeline {
    /// One timeline out of what several observers saw of the same thing.
    ///
    /// At each moment the newest word of those that look counts; of two equally new ones, that with fewer healthy. It is
    /// unobserved only while nobody looks, so time that two of them saw counts once.
    package static func merged(_ sources: [HealthTimeline]) -> HealthTimeline {
        guard sources.count != 1 else { return sources[0] }
        let entries = sources.enumerated().flatMap { source, timeline in
            timeline.steps.enumerated().map { (at: $0.element.at, source: source, order: $0.offset, step: $0.element) }
        }.sorted { ($0.at, $0.source, $0.order) < ($1.at, $1.source, $1.order) }
        var latest = [Step?](repeating: nil, count: sources.count)
        var merged: [Step] = []
        for (index, entry) in entries.enumerated() {
            latest[entry.source] = entry.step
            if index + 1 < entries.count, entries[index + 1].at == entry.at { continue }
            let step = newest(of: latest, at: entry.at)
            if merged.last.map({ !$0.hasSameValues(as: step) }) ?? true { merged.append(step) }
        }
        return HealthTimeline(merged)
    }

    /// The same for counts of pods by several observers. One of them may be a little late.
    package static func counted(by sources: [HealthTimeline]) -> HealthTimeline {
        let merged = merged(sources)
        guard sources.count > 1, let first = merged.steps.first, let last = merged.steps.last else { return merged }
        let known = Interval(from: first.at, to: last.at + .milliseconds(1))
        return merged.withoutFalseRecoveries(in: sources.flatMap { $0.observed(in: known) }.overlaps)
    }

    /// The same where several observers looked in these times.
    ///
    /// Pods often end one after another. Who is late still tells of some when the others have seen the last one end: that is
    /// no recovery.
    package func withoutFalseRecoveries(in times: [Interval]) -> HealthTimeline {
        if times.isEmpty { return self }
        var kept: [Step] = []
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

    /// When it is down again, if that is at once.
    private func downSoon(after index: Int) -> Instant? {
        let maxLag = Duration.seconds(2)
        let soon = steps[(index + 1)...].prefix { $0.at.since(steps[index].at) < maxLag }
        return soon.first(where: \.isDown)?.at
    }

    private static func newest(of entries: [Step?], at instant: Instant) -> Step {
        let seen = entries.compactMap(\.self).filter(\.observed)
        guard let newest = seen.max(by: { ($0.at, -$0.healthy) < ($1.at, -$1.healthy) }) else {
            return Step(at: instant, healthy: 0, wanted: 0, observed: false)
        }
        return Step(at: instant, healthy: newest.healthy, wanted: newest.wanted)
    }

    /// The same where somebody looked in these spans only, each of which began with a look at everything.
    ///
    /// What did not change over a gap has no step of its own after it: the look at the next span's begin confirms it.
    package func restricted(to spans: [Interval]) -> HealthTimeline {
        var kept: [Step] = []
        var next = 0
        var current: Step?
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
            if current != nil { kept.append(Step(at: span.end, healthy: 0, wanted: 0, observed: false)) }
        }
        return HealthTimeline(kept)
    }

    /// The same for a thing that counts as missed while it is away, if it comes back: a machine that was taken out of
    /// the cluster and put in again. One that stays away is not wanted from then on.
    package var countingAbsence: HealthTimeline {
        guard let lastWanted = steps.lastIndex(where: { $0.observed && $0.wanted > 0 }) else { return self }
        let first = steps.firstIndex { $0.observed && $0.wanted > 0 } ?? lastWanted
        return HealthTimeline(
            steps.enumerated().map { index, step in
                guard step.observed, step.wanted == 0, index > first, index < lastWanted else { return step }
                return Step(at: step.at, healthy: 0, wanted: 1)
            }
        )
    }
}

extension HealthTimeline.Step {
    func hasSameValues(as other: Self) -> Bool {
        guard observed, other.observed else { return observed == other.observed }
        return healthy == other.healthy && wanted == other.wanted
    }
}
