import Availability
import ClusterModel
import PlanModel
import Rollout

/// One run in the `AvailabilityHistory`: its timeline as of the report, and its health samples.
struct RunAvailabilityData: Sendable {
    let timeline: RunTimeline
    let evictionRequests: [EvictionRequest]
    let nextCordons: [String: Instant]
    let interval: TimeRange
    let nodeTimelines: [NodeTimeline]
    let taskTimelines: [TaskTimeline]
    private(set) var workloads: [WorkloadID: HealthTimeline] = [:]
    private(set) var budgets: [BudgetID: HealthTimeline] = [:]
    private(set) var selections: [BudgetID: Set<WorkloadID>] = [:]
    private(set) var observedIntervals: [TimeRange] = []

    init(_ entry: AvailabilityHistory.RunLoadedFromJournal, now: Instant) {
        (timeline, evictionRequests, nextCordons) = (entry.timeline, entry.evictionRequests, entry.nextCordons)
        interval = timeline.interval(now: now)
        nodeTimelines = timeline.nodes(now: now).map(WorkloadRecoveryTimes(entry.samples).shortening)
        taskTimelines = timeline.tasks(now: now)
        // If the run began on another computer, that one has the earlier samples.
        let firstSample = entry.samples.lazy.map(\.at).min()
        let firstWave = timeline.waves.all.first?.start
        let takeover = firstSample.flatMap { sample in (firstWave ?? sample) < sample ? sample : nil }
        for (subject, samples) in Dictionary(grouping: entry.samples, by: \.subject) {
            addSamples(samples, of: subject, takenOverAt: takeover)
        }
        observedIntervals = observedIntervals.union
    }

    var run: RunMetadata { timeline.record }
    var plan: Plan { timeline.plan }

    var controlPlaneNodes: [NodeTimeline] { nodeTimelines.filter(\.runsControlPlane) }

    /// Includes all work between waves, because it changes a control-plane machine or the whole cluster.
    var controlPlaneMaintenance: [TimeRange] {
        outOfServiceIntervals(of: Set(controlPlaneNodes.map(\.name)).contains) + taskPeriods
    }

    /// The intervals of work between waves (see `BetweenWavesTask`), the earliest first.
    var taskPeriods: [TimeRange] { taskTimelines.flatMap(\.workPeriods).union }

    /// Returns the intervals in which the run or the manual drain had the selected nodes out of service.
    func outOfServiceIntervals(of isIncluded: (String) -> Bool = { _ in true }) -> [TimeRange] {
        let all = nodeTimelines.filter { isIncluded($0.name) }.flatMap { $0.outOfServicePeriods.map(\.interval) }
        return timeline.isManualDrain ? all : all.clipped(to: interval)
    }

    /// The time between two processes, and that after the run, counts as unobserved.
    private mutating func addSamples(
        _ samples: [RunHealthSample],
        of subject: RunHealthSample.SampledObjectID,
        takenOverAt takeover: Instant?
    ) {
        let seen = samples.map {
            HealthTimeline.DataPoint(at: $0.at, healthy: $0.healthy, wanted: $0.wanted, observed: $0.observed)
        }
        let first = seen.map(\.at).min() ?? interval.start
        func gap(at instant: Instant) -> HealthTimeline.DataPoint {
            .init(at: instant, healthy: 0, wanted: 0, observed: false)
        }
        let gaps =
            self.timeline.processes.pauseStarts.filter { first <= $0 } + (first == takeover ? [interval.start] : [])
        let timeline = HealthTimeline((seen + gaps.map(gap)).filter { $0.at < interval.end } + [gap(at: interval.end)])
        observedIntervals += timeline.observedPeriods(in: interval)
        switch subject {
        case .workload(let id): workloads[id] = timeline
        case .budget(let id):
            budgets[id] = timeline
            selections[id] = Set(samples.flatMap(\.workloads))
        }
    }
}
