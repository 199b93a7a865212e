package import Availability
import ClusterModel

/// An incident that a person has named, as a note on it needs it.
package struct NamedIncident: Sendable {
    /// The whole incident, with its present notes.
    package var incident: AvailabilityReport.Incident
    package var time: TimeRange
    /// The time that the records must cover. For some workloads of an incident, it is that of the whole incident.
    package var extent: TimeRange
    /// Everything that was written about its outages, the earliest first.
    package var entries: [OutageNoteEntry]
    /// True if the ID names only the outages inside the objectives, or only those outside them.
    package var isPart = false
    /// True if the incident has workloads with an objective and without one, which a report lists apart.
    package var isListedApart = false
}

extension AvailabilityHistory {
    /// Returns the incident that has this ID, or else the one that was open at the time of the ID. The ID of a whole
    /// incident names all outages that `focus` has in it, also if they do not overlap.
    package func incident(_ id: IncidentID, about focus: ReportScope = .everything) -> NamedIncident? {
        let outages = recordedOutages()
        let all = incidents(of: outages, about: focus)
        let whole = RecordedIncident.all(of: outages).first { $0.id == id }
        var found = all.first { $0.id == id } ?? all.first { $0.time.intersection(id.time) != nil }
        if let whole {
            found = RecordedIncident(joining: all.filter { $0.time.intersection(whole.time) != nil }, as: id)
        }
        guard let found, let incident = entry(of: found, in: found.time) else { return nil }
        let written = Set(found.outages.flatMap { noteEntries(on: $0) })
        let entries = notes.filter { written.contains($0) }
        return NamedIncident(incident: incident, time: found.time, extent: whole?.time ?? found.time, entries: entries)
    }

    /// The same, but also finds the IDs that a report has because it lists the workloads with objectives apart.
    package func incident(_ id: IncidentID, about focus: ReportScope, objectives: [WorkloadSLO]) -> NamedIncident? {
        guard var whole = incident(id, about: focus) else { return nil }
        if objectives.isEmpty { return whole }
        let (contracted, others) = ReportScope.split(by: objectives)
        let parts = [contracted, others].compactMap { incident(id, about: $0) }
        whole.isListedApart = parts.count == 2
        guard whole.incident.id != id.description, var part = parts.first(where: { $0.incident.id == id.description })
        else { return whole }
        (part.isPart, part.extent) = (true, whole.extent)
        return part
    }

    /// Joins the outages that the report covers. `outages` are those of all workloads.
    func incidents(of outages: [RecordedOutage], about focus: ReportScope) -> [RecordedIncident] {
        switch focus {
        case .everything: RecordedIncident.all(of: outages)
        case .workloads(let matches):
            RecordedIncident.all(of: outages).flatMap { incident in
                incident.parts { $0.workload.map(matches) ?? focus.includes($0.affected) }
            }
        case .nodes(let names):
            RecordedIncident.all(of: names.flatMap(recordedOutages).sorted { $0.time.start < $1.time.start })
        }
    }

    /// Returns the part of the incident in `window`. Nil if nothing was seen down there.
    func entry(of incident: RecordedIncident, in window: TimeRange) -> AvailabilityReport.Incident? {
        let outages = incident.outages.filter { $0.isDown(in: window) }
        let time = Downtime(of: outages, in: window)
        guard let first = time.all.first, let last = time.all.last else { return nil }
        let entries = outages.map { entry(of: $0, in: window) }
        let byAffected = Dictionary(grouping: outages, by: \.affected)
        let known = entries.flatMap(\.reasons).filter { $0.code != .unknown }.withoutRepeats
        return AvailabilityReport.Incident(
            id: incident.id.description,
            from: first.start.description,
            to: last.end.description,
            seconds: time.all.duration.seconds,
            secondsPlanned: time.planned.duration.seconds,
            secondsExcluded: time.excluded.duration.seconds,
            planned: time.unplanned.isEmpty,
            excluded: outages.allSatisfy(\.isExcluded),
            over: incident.outages.allSatisfy(\.isOver),
            affected: outages.map(\.affected).withoutRepeats,
            reasons: known.isEmpty ? [.unknown] : known,
            notes: outages.compactMap(\.note).withoutRepeats,
            outages: entries,
            downtimes: outages.map(\.affected).withoutRepeats.map { name in
                let own = byAffected[name, default: []]
                let (all, counted) = (
                    Downtime(of: own, in: window), Downtime(of: own.filter { !$0.isExcluded }, in: window)
                )
                return AvailabilityReport.IncidentDowntime(
                    affected: name,
                    seconds: all.all.duration.seconds,
                    secondsPlanned: counted.planned.duration.seconds,
                    secondsExcluded: all.excluded.duration.seconds
                )
            }
        )
    }

    private func entry(of outage: RecordedOutage, in window: TimeRange) -> AvailabilityReport.IncidentOutage {
        let down = outage.down.clipped(to: window)
        return AvailabilityReport.IncidentOutage(
            affected: outage.affected,
            source: outage.source,
            probe: outage.probe,
            from: (down.first?.start ?? window.start).description,
            to: (down.last?.end ?? window.end).description,
            seconds: down.duration.seconds,
            planned: outage.unplanned.clipped(to: window).isEmpty,
            excluded: outage.isExcluded,
            reasons: reasons(of: outage),
            note: outage.note
        )
    }

    func reasons(of outage: RecordedOutage) -> [OutageReason] {
        if let id = outage.workload { return reasons(of: id, during: outage.seen) }
        return outage.probe == nil
            ? [OutageReason(.nodeNotReady, subject: outage.affected)] : [unexplained(outage.seen)]
    }

    /// Returns the time in `window` in which the workloads or the node of the report might have existed.
    func lifetime(in window: TimeRange, about focus: ReportScope) -> [TimeRange] {
        switch focus {
        case .everything: return [window]
        case .workloads(let matches):
            return workloads.keys.filter(matches).compactMap { existenceInterval(of: $0, in: window) }.union
        case .nodes(let names):
            return names.compactMap { nodes[$0]?.possibleLifetime(in: window, observed: observedIntervals) }.union
        }
    }

    /// Returns the time in `window` for which the records show whether anything of the report was down.
    func judgedTime(in window: TimeRange, about focus: ReportScope) -> [TimeRange] {
        let absence = [window].subtracting(lifetime(in: window, about: focus))
        if case .nodes(let names) = focus {
            return names.flatMap { nodes[$0]?.observedPeriods(in: window) ?? [] }.subtracting(absence)
        }
        let watched = observedIntervals.clipped(to: window).subtracting(absence)
        var isWatched = true
        if case .workloads(let matches) = focus {
            isWatched = workloads.contains { matches($0.key) && !$0.value.observedPeriods(in: window).isEmpty }
        }
        if isWatched, !watched.isEmpty { return watched }
        // Probes say nothing about the workloads that have none, so they count only if there are no other records.
        let probed = probeHistory.filter { !$0.id.isControlPlane && focus.includes($0.id.workload) }
        return probed.flatMap { $0.timeline.observedPeriods(in: window) }.union
    }
}

/// The time in which any of some outages was down. Each list is merged and sorted.
struct Downtime {
    let all: [TimeRange]
    let unplanned: [TimeRange]
    /// The time in which all that was down is excluded by notes.
    let excluded: [TimeRange]

    var planned: [TimeRange] { all.subtracting(unplanned) }

    init(of outages: [RecordedOutage], in window: TimeRange) {
        all = outages.flatMap(\.down).clipped(to: window).union
        unplanned = outages.flatMap(\.unplanned).clipped(to: window).union
        excluded = all.subtracting(outages.filter { !$0.isExcluded }.flatMap(\.down))
    }
}

extension AvailabilityReport.Overall {
    /// - Parameter lifetime: the time of which `judged` is a share. If it is empty, all of `window` is used.
    init(_ incidents: [RecordedIncident], judged: [TimeRange], of lifetime: [TimeRange] = [], in window: TimeRange) {
        let groups = incidents.map(\.outages).filter { $0.contains { $0.isDown(in: window) } }
        let outages = groups.flatMap(\.self)
        let time = Downtime(of: outages, in: window)
        // A probe can see an outage while nothing else is recorded.
        let observed = (judged + time.all).union.duration
        let possible = lifetime.isEmpty ? window.duration : (lifetime + judged + time.all).union.duration
        let coverage: Double? = window.isEmpty ? nil : observed / possible
        let isKnown = MinimumMonitoredTimeCheck.isEnough(coverage)
        let excluded = time.excluded.duration
        let counted = groups.map { $0.filter { !$0.isExcluded } }
        let hasExclusions = outages.contains { $0.isExcluded && $0.isDown(in: window) }
        let after = AvailabilityReport.IncidentTotals(counted, in: window, of: isKnown ? observed - excluded : .zero)
        self.init(
            secondsObserved: observed.seconds,
            secondsUnobserved: (possible - observed).seconds,
            coverage: coverage,
            measured: AvailabilityReport.IncidentTotals(groups, in: window, of: isKnown ? observed : .zero),
            afterExclusions: hasExclusions ? after : nil,
            secondsExcluded: excluded.seconds
        )
    }
}

extension AvailabilityReport.IncidentTotals {
    /// - Parameters:
    ///   - incidents: the outages of each incident.
    ///   - observed: the time of which the availability is a share. Zero if no availability may be given.
    init(_ incidents: [[RecordedOutage]], in window: TimeRange, of observed: Duration) {
        let times = incidents.map { Downtime(of: $0, in: window) }.filter { !$0.all.isEmpty }
        let down = times.flatMap(\.all).duration
        let unplanned = times.flatMap(\.unplanned).duration
        let planned = times.count { $0.unplanned.isEmpty }
        let repairs = incidents.compactMap { outages -> Duration? in
            let whole = outages.flatMap(\.down).union
            guard outages.allSatisfy(\.isOver), let end = whole.last?.end else { return nil }
            return window.start < end && end <= window.end ? whole.duration : nil
        }
        self.init(
            incidents: times.count,
            incidentsPlanned: planned,
            incidentsUnplanned: times.count - planned,
            secondsDown: down.seconds,
            secondsDownPlanned: (down - unplanned).seconds,
            secondsDownUnplanned: unplanned.seconds,
            availability: observed > .zero ? (observed - down) / observed : nil,
            mttr: ReliabilityMetrics.mean(repairs)?.seconds,
            secondsLongest: times.map(\.all.duration).max()?.seconds
        )
    }
}
