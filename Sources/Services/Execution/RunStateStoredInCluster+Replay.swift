import ClusterModel
package import Rollout

extension RunStateStoredInCluster {
    /// A short list of events. Replaying them gives the same run state as replaying the full journal.
    package var replayEvents: [TimestampedRunEvent] {
        var history: [TimestampedRunEvent] = []
        if isReplanned == true, let waves {
            let start = finishedWaves?.first?.first.flatMap { Int64($0) } ?? run.startedAt.milliseconds
            history.append(TimestampedRunEvent(at: Instant(milliseconds: start), event: .restoring(waves)))
        }
        let watched = (baseline ?? []).compactMap(WorkloadHealth.init(compactText:))
        for (index, (texts, wave)) in zip(finishedWaves ?? [], waves ?? []).enumerated() {
            let isLast = index + 1 == finishedWaves?.count
            history += self.wave(wave.number ?? index + 1, texts, wave.nodes, isLast ? watched : [])
        }
        return history + events
    }

    private func wave(
        _ number: Int,
        _ texts: [String],
        _ nodes: [String],
        _ healthy: [WorkloadHealth]
    ) -> [TimestampedRunEvent] {
        let end = Instant(milliseconds: texts.first.flatMap { Int64($0) } ?? 0)
        var events: [TimestampedRunEvent] = []
        var listed: Set<Substring> = []
        for text in texts.dropFirst() {
            let parts = text.split(separator: ",", maxSplits: 3)
            guard parts.count == 4 else { continue }
            listed.insert(parts[0])
            events += node(String(parts[0]), parts[1], parts[2], String(parts[3]), end)
        }
        for node in nodes where !listed.contains(node[...]) {
            events.append(TimestampedRunEvent(at: end, event: .uncordoned(node: node)))
        }
        events = events.enumerated().sorted { ($0.element.at, $0.offset) < ($1.element.at, $1.offset) }.map(\.element)
        let start = events.map(\.at).min() ?? end
        return [TimestampedRunEvent(at: start, event: .waveAdmitted(wave: number, healthy: healthy))] + events
            + [TimestampedRunEvent(at: end, event: .waveFinished(wave: number))]
    }

    private func node(
        _ node: String,
        _ out: Substring,
        _ back: Substring,
        _ rest: String,
        _ end: Instant
    ) -> [TimestampedRunEvent] {
        guard let out = Int64(out), let time = Int64(back) else {
            let code = SkipReasonCode(rawValue: String(back)) ?? StoredRunEvent.code(ofSkip: LocalizableMessage(rest))
            return [
                TimestampedRunEvent(at: end, event: .skipped(node: node, reason: LocalizableMessage(rest), code: code))
            ]
        }
        // Before version 4, the time of the return had no sign, and was counted from 1970.
        let (first, last) = (
            Instant(milliseconds: out), Instant(milliseconds: back.hasPrefix("+") ? out &+ time : time)
        )
        let parts = rest.split(separator: ",", omittingEmptySubsequences: false)
        let drained = first + .milliseconds(parts.dropFirst(3).first.flatMap { Int32($0) } ?? 0)
        var events: [(Instant, RunEvent)] = [
            (first, .cordoned(node: node)), (min(drained, last), .drained(node: node)),
        ]
        if let steps = parts.first.flatMap({ Int($0) }), steps > 0 {
            let report = PlaybookStepResult(name: "earlier steps", outcome: .alreadyDone)
            events.append((last, .stepFinished(node: node, step: steps - 1, report: report)))
        }
        if parts.count > 2, let index = Int(parts[1]), index >= 0, var facts = facts?.dropFirst(index).first {
            facts.lastStepEnd = Int(parts[2]).map { last + .seconds(-$0) }
            facts.evictions = parts.dropFirst(4).first.flatMap { Int($0) }
            events.append((last, .nodeRestored(node: node, facts: facts)))
        }
        events += [(last, .verified(node: node)), (last, .uncordoned(node: node))]
        return events.map { TimestampedRunEvent(at: $0.0, event: $0.1) }
    }
}
