import Availability
import ClusterModel

/// What the users of a workload felt. It was down while it had no healthy pod, or while one of its probes failed.
struct FeltWorkload {
    let id: WorkloadID
    let outages: [RecordedOutage]
    let seenByPods: [TimeRange]
    let seenByProbes: [TimeRange]
    /// The time in which the workload may have existed.
    let lifetime: [TimeRange]
    /// The part of the lifetime that counts for the share of time with data.
    let possibleLifetime: Duration

    var unobserved: [TimeRange] { lifetime.subtracting(seenByPods + seenByProbes) }

    func countedTime(in window: TimeRange, appliesExclusions: Bool) -> CountedTime {
        let down = Downtime(of: outages, in: window)
        let observed = (seenByPods + seenByProbes + down.all).union
        var tally = AvailabilityTotals()
        (tally.observed, tally.possibleLifetime) = (observed.duration, max(possibleLifetime, observed.duration))
        var time = CountedTime(tally, lifetime: (lifetime + observed).union.duration)
        let counted = appliesExclusions ? Downtime(of: outages.filter { !$0.isExcluded }, in: window) : down
        (time.tally.downtime, time.tally.plannedDowntime) = (counted.all.duration, counted.planned.duration)
        let excluded = down.all.duration - counted.all.duration
        time.tally.observed -= excluded
        time.lifetime -= excluded
        return time
    }
}

extension AvailabilityHistory {
    /// Returns the workloads that have records of pods, a probe or an outage in `window`.
    func feltWorkloads(
        in window: TimeRange,
        _ outages: [RecordedOutage],
        where matches: (WorkloadID) -> Bool
    ) -> [FeltWorkload] {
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
        let ids = Set(knownWorkloads.filter { matches($0) && hasRecords($0, in: window) }).union(
            outages.keys.filter(matches)
        ).union(probed.keys.filter(matches))
        return ids.sorted().map { id in
            let existence = existenceInterval(of: id, in: window)
            let isOnlyProbed = existence?.isEmpty != false && probed[id] != nil
            return FeltWorkload(
                id: id,
                outages: outages[id] ?? [],
                seenByPods: existence.flatMap { workloads[id]?.observedPeriods(in: $0) } ?? [],
                seenByProbes: probed[id] ?? [],
                lifetime: isOnlyProbed ? [window] : existence.map { [$0] } ?? [],
                possibleLifetime: isOnlyProbed ? window.duration : tally(of: id, in: window).possibleLifetime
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

extension AvailabilityReport.FeltResult {
    init(_ objective: AvailabilitySLO, _ members: [FeltWorkload], in window: TimeRange, periodStart: Instant) {
        let times = members.map { (id: $0.id, time: $0.countedTime(in: window, appliesExclusions: false)) }
        measured = AvailabilityReport.ObjectiveOutcome(objective, times)
        let counted = AvailabilityReport.ObjectiveOutcome(
            objective,
            members.map { ($0.id, $0.countedTime(in: window, appliesExclusions: true)) }
        )
        afterExclusions = counted == measured ? nil : counted
        coverage = times.reduce(CountedTime()) { $0 + $1.time }.coverage
        byPods = members.filter { !$0.seenByPods.isEmpty }.map(\.id.qualifiedName)
        byProbes = members.filter { !$0.seenByProbes.isEmpty }.map(\.id.qualifiedName)
        let deciding = members.filter {
            objective.appliesTo == .average || $0.id.qualifiedName == counted.workloads.first?.workload
        }
        func spent(in time: TimeRange) -> [TimeRange] {
            deciding.flatMap { member in
                let down = Downtime(of: member.outages.filter { !$0.isExcluded }, in: time)
                return objective.countsPlanned ? down.all : down.unplanned
            }
        }
        secondsSpentBefore = spent(in: TimeRange(from: window.start, to: periodStart)).duration.seconds
        var sum = Duration.zero
        spending = spent(in: window).sorted { ($0.end, $0.start) < ($1.end, $1.start) }.map { time in
            sum += time.duration
            return .init(from: time.start.description, to: time.end.description, secondsSpent: sum.seconds)
        }
    }
}
