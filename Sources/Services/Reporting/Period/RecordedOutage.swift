import Availability
import ClusterModel

/// A whole outage of a workload or a node, whatever period a report covers.
struct RecordedOutage {
    /// The workload as `NAMESPACE/NAME`, or the node.
    var affected: String
    /// Nil for a node, and for a probe of a workload that has no other records.
    var workload: WorkloadID?
    var probe: String?
    var source = OutageStartSource.readiness
    /// From the first to the last sight of the outage, by pods or by the probe.
    var seen: TimeRange
    /// The observed downtime, the earliest first. It begins before `seen` if `source` is a heartbeat or a reboot.
    var down: [TimeRange]
    var planned: [TimeRange]
    var isOver: Bool
    var note: AvailabilityReport.Note?

    var time: TimeRange { TimeRange(from: down.first?.start ?? seen.start, to: seen.end) }
    var unplanned: [TimeRange] { planned.isEmpty ? down : down.subtracting(planned) }
    var isExcluded: Bool { note?.excluded ?? false }

    func isDown(in window: TimeRange) -> Bool { down.contains { $0.intersection(window) != nil } }
}

extension AvailabilityHistory {
    /// Returns the outages of all workloads, by their pods and by their probes, the earliest first.
    func recordedOutages() -> [RecordedOutage] {
        var all: [RecordedOutage] = []
        for (id, timeline) in workloads where timeline.dataPoints.contains(where: \.isDown) {
            all += outages(of: id.qualifiedName, timeline, planned: plannedOutageIntervals(of: id)).map { outage in
                var outage = outage
                outage.workload = id
                addUnnoticedStart(to: &outage, of: id)
                return outage
            }
        }
        all += probeHistory.filter { !$0.id.isControlPlane }.flatMap { outagesSeen(by: $0) }
        for index in all.indices { all[index].note = AvailabilityReport.Note(noteEntries(on: all[index])) }
        return all.sorted { left, right in
            (left.time.start, left.affected, left.probe ?? "", left.workload?.kind ?? "")
                < (right.time.start, right.affected, right.probe ?? "", right.workload?.kind ?? "")
        }
    }

    func recordedOutages(ofNode name: String) -> [RecordedOutage] {
        nodes[name].map { outages(of: name, $0, planned: maintenance(ofNode: name)) } ?? []
    }

    /// Returns the entries that apply to the outage, the earliest first.
    func noteEntries(on outage: RecordedOutage) -> [OutageNoteEntry] {
        let time = outage.time
        return notes.filter { $0.applies(to: outage.affected, downIn: time) }
    }

    /// Nil if the probe's workload has no other records.
    func workload(of probe: ProbeMeasurements) -> WorkloadID? {
        workloads.keys.filter { $0.qualifiedName == probe.id.workload }.min()
    }

    private func outagesSeen(by probe: ProbeMeasurements) -> [RecordedOutage] {
        guard probe.timeline.dataPoints.contains(where: \.isDown) else { return [] }
        let id = workload(of: probe)
        // Traffic reaches a pod a little after it is Ready, and the probe sees that one check later.
        let delay = probe.id.interval + VoluntaryDisruptions.clockTolerance
        let planned = id.map { plannedOutageIntervals(of: $0).map { $0.extended(by: delay) } } ?? []
        return outages(of: probe.id.workload, probe.timeline, planned: planned).map { outage in
            var outage = outage
            (outage.workload, outage.probe, outage.source) = (id, probe.id.name, .probe)
            return outage
        }
    }

    private func outages(of name: String, _ timeline: HealthTimeline, planned: [TimeRange]) -> [RecordedOutage] {
        guard let first = timeline.dataPoints.first?.at else { return [] }
        let whole = TimeRange(from: first, to: now)
        var down = timeline.downPeriods(in: whole)[...]
        var plannedParts = timeline.plannedOutages(until: now, by: planned)[...]
        return timeline.outages(in: whole).map { outage in
            let parts = Array(down.prefix { $0.start < outage.end })
            let plannedPart = Array(plannedParts.prefix { $0.start < outage.end })
            down.removeFirst(parts.count)
            plannedParts.removeFirst(plannedPart.count)
            return RecordedOutage(
                affected: name,
                seen: TimeRange(from: outage.start, to: outage.end),
                down: parts,
                planned: plannedPart,
                isOver: outage.isOver
            )
        }
    }

    private func addUnnoticedStart(to outage: inout RecordedOutage, of id: WorkloadID) {
        let start = measuredStart(of: id, during: outage.seen)
        guard start.at < outage.seen.start else { return }
        outage.down = (outage.down + [TimeRange(from: start.at, to: outage.seen.start)]).union
        outage.source = start.source
        if start.source == .reboot, !outage.planned.isEmpty {
            outage.planned = (outage.planned + [TimeRange(from: start.at, to: outage.seen.start)]).union
        }
    }
}

extension AvailabilityReport.Note {
    /// Applies the entries in their order. Nil if they leave nothing.
    init?(_ entries: [OutageNoteEntry]) {
        guard let last = entries.last else { return nil }
        self.init(excluded: false, author: last.author, at: last.at.description)
        for entry in entries {
            if entry.withdraws { (cause, action, ticket, excludedBy) = (nil, nil, nil, nil) }
            if let text = entry.cause { cause = text.isEmpty ? nil : text }
            if let text = entry.action { action = text.isEmpty ? nil : text }
            if let text = entry.ticket { ticket = text.isEmpty ? nil : text }
            if let isExcluded = entry.excluded { excludedBy = isExcluded ? entry.author : nil }
        }
        excluded = excludedBy != nil
        if cause == nil, action == nil, ticket == nil, !excluded { return nil }
    }
}

extension WorkloadID {
    /// The name in reports: `NAMESPACE/NAME`.
    var qualifiedName: String { "\(namespace)/\(name)" }
}
