import Availability
import ClusterModel
import PlanModel
import Rollout

/// When the cluster's API did not answer, and which maintenance that follows from.
struct ControlPlaneHistory: Sendable {
    struct APIOutage: Sendable {
        var time: TimeRange
        var down: [TimeRange]
        /// Nil if no run worked on the control plane when the outage began.
        var run: String?
        var reason = OutageReason.unknown

        var isFailure: Bool { reason.code == .failedMaintenance }
    }

    let outages: [APIOutage]
    /// The times in which an outage begins as a planned one.
    let plannedTime: [TimeRange]

    /// After the last step of its node, also after a reboot, an API server is back within this time.
    private static let timeToReturn: Duration = .seconds(120)

    init(_ probes: [ProbeMeasurements], _ runs: [RunAvailabilityData], now: Instant) {
        let seen = Self.probe(among: probes)?.timeline ?? HealthTimeline([])
        outages = seen.outages(in: TimeRange(from: seen.dataPoints.first?.at ?? now, to: now)).map { outage in
            let time = TimeRange(from: outage.start, to: outage.end)
            let work = runs.reversed().lazy.compactMap { run in
                Self.work(of: run, causing: time).map { (run.run.id, $0) }
            }.first
            return APIOutage(time: time, down: seen.downPeriods(in: time), run: work?.0, reason: work?.1 ?? .unknown)
        }
        plannedTime = runs.flatMap(\.controlPlaneMaintenance).map {
            $0.extended(by: VoluntaryDisruptions.clockTolerance)
        }
        .subtracting(outages.filter(\.isFailure).map(\.time))
    }

    /// Joins the probes of the API. Its records from different releases have different intervals.
    static func probe(among probes: [ProbeMeasurements]) -> ProbeMeasurements? {
        let all = probes.filter(\.id.isControlPlane).sorted { $0.id.interval < $1.id.interval }
        guard var joined = all.first, all.count > 1 else { return all.first }
        joined.timeline = .merged(all.map(\.timeline))
        for other in all.dropFirst() {
            joined.timesSinceLastSuccess.merge(other.timesSinceLastSuccess, uniquingKeysWith: min)
            if let counts = other.counts { joined.counts = joined.counts.map { $0 + counts } ?? counts }
        }
        return joined
    }

    private static func work(of run: RunAvailabilityData, causing outage: TimeRange) -> OutageReason? {
        func begins(in time: TimeRange) -> Bool {
            time.extended(by: VoluntaryDisruptions.clockTolerance).containsInstant(outage.start)
        }
        guard run.timeline.isManualDrain || begins(in: run.interval) else { return nil }
        func hasFailed(_ name: String, until end: Instant) -> Bool {
            run.timeline.failures.contains { $0.subject == name && outage.start <= $0.at && $0.at <= end }
        }
        for node in run.controlPlaneNodes {
            guard let period = run.outOfServiceIntervals(of: { $0 == node.name }).last(where: begins) else { continue }
            let steps = node.stepTimes.filter {
                $0.report.outcome != .alreadyDone && period.containsInstant($0.interval.end)
            }
            let lastStepEnd = steps.last?.interval.end ?? node.place.progress.lastStepEnd
            let isOverdue = lastStepEnd.map { max($0, outage.start) + timeToReturn < outage.end } ?? false
            let isFailure = isOverdue || node.isUndone || hasFailed(node.name, until: period.end)
            return OutageReason(isFailure ? .failedMaintenance : .eviction, subject: node.name)
        }
        for task in run.taskTimelines {
            guard let period = task.workPeriods.last(where: begins) else { continue }
            return hasFailed(task.task.name, until: period.end)
                ? OutageReason(.failedMaintenance, subject: task.task.name)
                : OutageReason(.task, subject: task.summary.label)
        }
        return nil
    }
}
