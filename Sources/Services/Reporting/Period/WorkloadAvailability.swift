import Availability
import ClusterModel

/// What the clients of a workload saw in a period. It was down while it had no healthy pod, or while one of its probes
/// failed. Every figure of a workload comes from here.
struct WorkloadAvailability {
    /// Outages of the pods and of the probes that overlap count as one.
    struct Episode {
        var outage: Outage
        var isPlanned: Bool
        var sources: [RecordedOutage]
    }

    let id: WorkloadID
    let window: TimeRange
    let outages: [RecordedOutage]
    let downtime: Downtime
    let seenByPods: [TimeRange]
    let seenByProbes: [TimeRange]
    /// The time in which the workload may have existed.
    let lifetime: [TimeRange]
    fileprivate let byPods: AvailabilityTotals
    /// The time without records of pods, from the first one on. Nil if the workload has no number of replicas.
    fileprivate let gaps: [TimeRange]?

    /// The time that is known without records of pods.
    var seenOtherwise: [TimeRange] { seenByProbes + downtime.all }
    var unobserved: [TimeRange] { lifetime.subtracting(seenByPods + seenByProbes) }

    var episodes: [Episode] {
        RecordedIncident.all(of: outages).compactMap { incident in
            let (time, whole) = (Downtime(of: incident.outages, in: window), incident.outages.flatMap(\.down).union)
            guard let first = time.all.first, let last = time.all.last, let end = whole.last?.end else { return nil }
            let isOver = incident.outages.allSatisfy(\.isOver)
            var outage = Outage(start: first.start, end: last.end, downtime: time.all.duration, isOver: isOver)
            outage.repairTime = isOver && end <= window.end ? whole.duration : nil
            return Episode(outage: outage, isPlanned: time.unplanned.isEmpty, sources: incident.outages)
        }
    }

    var tally: AvailabilityTotals {
        var tally = byPods
        tally.observed = (seenByPods + seenOtherwise).union.duration
        tally.possibleLifetime = max(tally.possibleLifetime, tally.observed)
        if let gaps { tally.unobserved = gaps.subtracting(seenOtherwise).duration }
        tally.replaceOutages(by: episodes.map { ($0.outage, $0.isPlanned) })
        tally.plannedDowntime = downtime.planned.duration
        return tally
    }

    /// - Parameters:
    ///   - appliesExclusions: true treats the time of the excluded outages as no part of the period.
    ///   - rest: how long the period still lasts. Its error budget is there from its start.
    func countedTime(appliesExclusions: Bool, rest: Duration = .zero) -> CountedTime {
        let existence = (lifetime + seenByPods + seenOtherwise).union
        var time = CountedTime(tally, lifetime: existence.duration + (existence.last?.end == window.end ? rest : .zero))
        guard appliesExclusions, outages.contains(where: \.isExcluded) else { return time }
        let counted = Downtime(of: outages.filter { !$0.isExcluded }, in: window)
        (time.tally.downtime, time.tally.plannedDowntime) = (counted.all.duration, counted.planned.duration)
        time.tally.outages = episodes.count { !$0.sources.allSatisfy(\.isExcluded) }
        time.tally.observed -= downtime.excluded.duration
        time.lifetime -= downtime.excluded.duration
        return time
    }
}

extension AvailabilityHistory {
    /// Returns the workloads that have records of pods, a probe or an outage in `window`.
    ///
    /// - Parameter recorded: those with records of pods, if the caller has chosen them.
    func availability(
        of recorded: [WorkloadID]? = nil,
        in window: TimeRange,
        _ outages: [RecordedOutage],
        where matches: (WorkloadID) -> Bool
    ) -> [WorkloadAvailability] {
        let outages = Dictionary(grouping: outages.filter { $0.isDown(in: window) }) {
            $0.workload ?? WorkloadID(probed: $0.affected)
        }
        var probed: [WorkloadID: [TimeRange]] = [:]
        for probe in probeHistory where !probe.id.isControlPlane {
            let seen = probe.timeline.observedPeriods(in: window)
            if !seen.isEmpty {
                probed[workload(of: probe) ?? WorkloadID(probed: probe.id.workload), default: []] += seen
            }
        }
        let withPods = recorded ?? knownWorkloads.filter { matches($0) && hasRecords($0, in: window) }
        return Set(withPods + outages.keys.filter(matches) + probed.keys.filter(matches)).sorted().map { id in
            let existence = existenceInterval(of: id, in: window)
            let isOnlyProbed = existence?.isEmpty != false && probed[id] != nil
            var byPods = tallyOfPods(of: id, in: window)
            if isOnlyProbed { byPods.possibleLifetime = window.duration }
            return WorkloadAvailability(
                id: id,
                window: window,
                outages: outages[id] ?? [],
                downtime: Downtime(of: outages[id] ?? [], in: window),
                seenByPods: existence.flatMap { workloads[id]?.observedPeriods(in: $0) } ?? [],
                seenByProbes: probed[id] ?? [],
                lifetime: isOnlyProbed ? [window] : existence.map { [$0] } ?? [],
                byPods: byPods,
                gaps: isOnlyProbed ? [window] : workloads[id]?.observationGaps(in: existence ?? window)
            )
        }
    }
}

extension WorkloadID {
    /// A probe names its workload as `NAMESPACE/NAME`, without a kind.
    init(probed name: String) {
        let namespace = name.prefix { $0 != "/" }
        self.init(kind: "", namespace: String(namespace), name: String(name.dropFirst(namespace.count + 1)))
    }
}
