import ClusterModel
import Rollout

/// The timeline of one node in a run, computed by pairing its start and end events.
struct ReferenceNodeTimeline {
    /// The time from a cordon to the uncordon or the end of the run, and whether the node failed in it.
    struct CordonPeriod {
        var from: Int64
        var to: Int64
        /// When the node was back in service. Later than `to` if the run left it cordoned: when a watcher saw it
        /// uncordoned, or the report time.
        var back: Int64
        var hasFailed: Bool
        /// False if the run gave the node back without any work, or cordoned it again to go on.
        var isMaintenance: Bool
    }

    struct TimedStep {
        var name: String
        var from: Int64
        var to: Int64
        var report: PlaybookStepResult
    }

    private typealias IndexedEvent = (place: Int, at: Int64, event: RunEvent)

    var cordonPeriods: [CordonPeriod] = []
    private(set) var steps: [TimedStep] = []
    private(set) var parts: [String: Int64] = [:]
    private(set) var evictions = 0
    private(set) var isReturned = false
    private(set) var hasFailed = false

    /// The milliseconds for which the run's report counts the node as out of service.
    private(set) var out: Int64 = 0

    /// - Parameters:
    ///   - end: the end time of the run.
    ///   - now: the time of the report.
    init(_ name: String, _ events: [TimestampedRunEvent], _ samples: [RunHealthSample], end: Int64, now: Int64) {
        let all = events.enumerated().map { IndexedEvent($0.offset, $0.element.at.milliseconds, $0.element.event) }
        let own = all.filter { $0.event.node == name }
        evictions =
            Set(own.compactMap { if case .evictionAdmitted(_, _, let uid) = $0.event { uid } else { nil } }).count
        var rest = own[...]
        while let begin = rest.firstIndex(where: { $0.event.enumCaseName == "cordoned" }) {
            let stop = rest[begin...].firstIndex { ["uncordoned", "foundUncordoned"].contains($0.event.enumCaseName) }
            let inside = rest[begin..<(stop ?? rest.endIndex)]
            // If the run found the node already uncordoned, the period ends with the node's previous event.
            let to = stop.map { own[own[$0].event.enumCaseName == "foundUncordoned" ? $0 - 1 : $0].at } ?? end
            let back = stop == nil ? now : to
            let hasFailed = inside.contains { $0.event.enumCaseName == "nodeFailed" }
            let next = stop.map { own[$0...].prefix(2).map(\.event.enumCaseName) }
            let hasWork = inside.contains { ["stepFinished", "rebooting", "verified"].contains($0.event.enumCaseName) }
            let isMaintenance = next != ["foundUncordoned", "cordoned"] && (stop == nil || hasWork || hasFailed)
            cordonPeriods.append(
                CordonPeriod(
                    from: rest[begin].at,
                    to: to,
                    back: back,
                    hasFailed: hasFailed,
                    isMaintenance: isMaintenance
                )
            )
            out += back - rest[begin].at
            measure(Array(inside), until: to)
            if let stop,
                inside.last(where: { ["drained", "verified"].contains($0.event.enumCaseName) })?.event.enumCaseName
                    == "verified"
            {
                isReturned = true
                let after = all[own[stop].place...].first {
                    $0.event.enumCaseName == "waveFinished"
                        || $0.event.enumCaseName == "recovered" && $0.event.node == name
                }
                let healthy = Self.healthyAgain(after: own, cordon: rest[begin].at, uncordon: own[stop].at, samples)
                parts["recovery", default: 0] += min(after?.at ?? end, healthy) - own[stop].at
            }
            rest = rest[(stop.map { $0 + 1 } ?? rest.endIndex)...]
        }
        let lastResumption = all.last { $0.event.enumCaseName == "resumed" }?.place ?? -1
        hasFailed = own.contains { $0.event.enumCaseName == "nodeFailed" && $0.place > lastResumption }
    }

    /// Returns when the last workload of the evicted pods had as many healthy pods as at the cordon.
    private static func healthyAgain(
        after events: [IndexedEvent],
        cordon: Int64,
        uncordon: Int64,
        _ samples: [RunHealthSample]
    ) -> Int64 {
        let pods = events.compactMap { if case .evictionAdmitted(_, let pod, _) = $0.event { pod.name } else { nil } }
        let times = Dictionary(grouping: samples, by: \.subject).compactMap { subject, series -> Int64? in
            guard case .workload(let id) = subject,
                pods.isEmpty || pods.contains(where: { $0.hasPrefix(id.name + "-") })
            else { return nil }
            let before = series.last { $0.observed && $0.at.milliseconds <= cordon }?.healthy ?? .max
            let ends = series.dropFirst().map(\.at.milliseconds) + [.max]
            let good = zip(series, ends).first {
                $1 > uncordon && $0.observed && ($0.healthy >= before || $0.healthy >= $0.wanted)
            }
            return good.map { max(uncordon, $0.0.at.milliseconds) } ?? .max
        }
        return times.max() ?? .max
    }

    /// Adds up the phases and steps of one cordon period. Each phase lasts from its event to the next.
    private mutating func measure(_ entries: [IndexedEvent], until end: Int64) {
        let marks = entries.filter { ["drained", "verified"].contains($0.event.enumCaseName) }
        parts["drain", default: 0] += (marks.first?.at ?? end) - entries[0].at
        for (index, mark) in marks.enumerated() {
            let next = index + 1 < marks.count ? marks[index + 1] : nil
            parts[mark.event.enumCaseName == "drained" ? "service" : "return", default: 0] +=
                (next?.at ?? end) - mark.at
            guard mark.event.enumCaseName == "drained" else { continue }
            let work = entries.filter { $0.place >= mark.place && $0.place < next?.place ?? .max }
            let last = work.last { $0.event.enumCaseName == "stepFinished" } ?? mark
            let hasFailedChecks = work.contains {
                if case .nodeFailed(_, .verifying, _) = $0.event { $0.place > last.place } else { false }
            }
            if next?.event.enumCaseName == "verified" || hasFailedChecks {
                parts["verify", default: 0] += (next?.at ?? end) - last.at
            }
        }
        for entry in entries {
            guard case .stepFinished(_, _, let report) = entry.event else { continue }
            let before = entries.last {
                $0.place < entry.place && ["drained", "stepFinished"].contains($0.event.enumCaseName)
            }
            steps.append(TimedStep(name: report.name, from: before?.at ?? entry.at, to: entry.at, report: report))
        }
    }

    /// The figures, by their keys in the report's JSON.
    var figures: [String: Double] {
        var figures = ["outOfService": seconds(out), "evictions": Double(evictions)]
        for part in ["drain", "service", "reboot", "verify", "return", "recovery"] {
            figures[part] = seconds(parts[part, default: 0])
        }
        return figures
    }
}

extension RunEvent {
    /// The name of the enum case.
    var enumCaseName: String { String("\(self)".prefix { $0.isLetter }) }

    fileprivate var node: String? {
        switch self {
        case .cordoned(let node), .drained(let node), .verified(let node), .uncordoned(let node),
            .stepFinished(let node, _, _), .nodeFailed(let node, _, _), .evictionAdmitted(let node, _, _),
            .recovered(let node), .foundUncordoned(let node), .podGone(let node, _, _),
            .evictionRefused(let node, _, _, _, _):
            node
        default: nil
        }
    }
}
