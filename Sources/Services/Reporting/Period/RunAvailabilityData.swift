import Availability
import ClusterModel
import Planning
import Rollout

/// The data of one run in the `AvailabilityHistory`: its events, node timelines and health samples.
struct RunAvailabilityData: Sendable {
    let run: RunMetadata
    let plan: Plan
    let events: [TimestampedRunEvent]
    let evictionRequests: [EvictionRequest]
    let nextCordons: [String: Instant]
    let window: RunTimeSpan
    let nodeTimelines: [NodeTimeline]
    let taskTimelines: [BetweenWavesTaskExecutionHistory]
    private(set) var workloads: [WorkloadID: HealthTimeline] = [:]
    private(set) var budgets: [BudgetID: HealthTimeline] = [:]
    private(set) var selections: [BudgetID: Set<WorkloadID>] = [:]
    private(set) var observedIntervals: [TimeRange] = []

    init(_ entry: AvailabilityHistory.RunLoadedFromJournal, now: Instant) {
        run = entry.run
        plan = entry.plan
        events = entry.events
        evictionRequests = entry.evictionRequests
        nextCordons = entry.nextCordons
        window = RunTimeSpan(
            of: entry.run,
            events: entry.events,
            samples: entry.samples,
            now: now,
            isActive: entry.isActive
        )
        nodeTimelines =
            NodeTimelines(
                of: entry.plan,
                events: entry.events,
                samples: entry.samples,
                until: window.interval.end,
                now: now
            ).all
        taskTimelines = BetweenWavesTaskExecutionHistory.all(of: entry.plan, entry.events, in: window)
        for (subject, samples) in Dictionary(grouping: entry.samples, by: \.subject) {
            addSamples(samples, of: subject)
        }
        observedIntervals = observedIntervals.union
    }

    /// The periods of control-plane maintenance. They include the maintenance of nodes with a static API server or etcd
    /// pod. They also include all work between waves, because it changes a control-plane machine or the whole cluster.
    var controlPlaneMaintenance: [TimeRange] {
        let nodes = events.compactMap { entry -> String? in
            guard case .readinessRecorded(let node, let fitness) = entry.event else { return nil }
            let pods = fitness.staticPods.map { Pod(id: $0, node: node, isMirror: true) }
            return pods.contains { !ControlPlane.Components(of: $0).isEmpty } ? node : nil
        }
        return outOfServiceIntervals { nodes.contains($0) } + taskPeriods
    }

    /// The intervals of work between waves (see `BetweenWavesTask`), the earliest first.
    var taskPeriods: [TimeRange] { taskTimelines.flatMap(\.workPeriods).union }

    /// True for a manual drain of one node, without a plan.
    var isManualDrain: Bool { plan.request.awaitsUncordon }

    /// True if the user only cordoned the node, without draining it. Reports count this time as out of service, but not
    /// as maintenance.
    var isCordonOnly: Bool { isManualDrain && events.isCordonOnly }

    /// Returns the intervals in which the run or the manual drain had the selected nodes out of service.
    func outOfServiceIntervals(of isIncluded: (String) -> Bool = { _ in true }) -> [TimeRange] {
        let all = nodeTimelines.filter { isIncluded($0.name) }.flatMap { $0.outOfServicePeriods.map(\.interval) }
        return isManualDrain ? all : all.compactMap { $0.intersection(window.interval) }
    }

    private mutating func addSamples(_ samples: [RunHealthSample], of subject: RunHealthSample.SampledObjectID) {
        let timeline = window.timeline(samples)
        observedIntervals += timeline.observedPeriods(in: window.interval)
        switch subject {
        case .workload(let id): workloads[id] = timeline
        case .budget(let id):
            budgets[id] = timeline
            selections[id] = Set(samples.flatMap(\.workloads))
        }
    }
}
