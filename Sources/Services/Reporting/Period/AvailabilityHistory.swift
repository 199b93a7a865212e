package import Availability
package import ClusterModel
package import Planning
package import Rollout

/// Everything that runs and observers wrote down of a cluster, ready to be asked about any period.
package struct AvailabilityHistory: Sendable {
    /// A run as its journal holds it.
    package struct RunEntry: Sendable {
        package var run: RunRecord
        package var plan: Plan
        package var events: [RecordedEvent]
        package var samples: [RunHealthSample]
        /// The earliest first.
        package var evictionRequests: [EvictionRequest] = []
        /// False where no process goes on with it.
        package var isActive = true
        /// A drain of one node without a plan.
        package var isManualDrain: Bool { plan.request.awaitsUncordon }

        package init(run: RunRecord, plan: Plan, events: [RecordedEvent], samples: [RunHealthSample]) {
            self.run = run
            self.plan = plan
            self.events = events
            self.samples = samples
        }

        /// From the run's begin to its end, or to `now` while it goes on.
        package func interval(now: Instant) -> Interval {
            RunTimeSpan(of: run, events: events, samples: samples, now: now, isActive: isActive).interval
        }

        /// The same, and of a drain by hand the time until the node was uncordoned: a person works on it.
        package func maintenanceInterval(now: Instant) -> Interval {
            let interval = interval(now: now)
            if !isManualDrain { return interval }
            let back = events.last { if case .uncordoned = $0.event { true } else { false } }?.at
            return Interval(from: interval.start, to: max(interval.end, back ?? now))
        }
    }

    let cluster: String
    let now: Instant
    /// Whom its reports are for.
    package var recipient = ReportCustomerAndContract()
    /// Runs that somebody has removed from the record.
    package var missingRuns = 0
    /// Nil lists every run of the period.
    private(set) var onlyRun: String?
    /// The earliest first.
    let runs: [AnalyzedRun]
    /// When runs held any node out of service, and shortly after it, as two clocks may differ.
    private let outOfServiceIntervals: [Interval]
    /// The same of nodes that serve the API, or have a member of etcd.
    let controlPlaneMaintenance: [Interval]
    /// When each node was out of service, by its name.
    private let outOfServiceByNode: [String: [NodeCordonPeriod]]
    /// When runs moved the pods of single workloads.
    let disruptions: VoluntaryDisruptions
    /// When anybody looked.
    let observedIntervals: [Interval]

    private(set) var workloads: [WorkloadID: HealthTimeline] = [:]
    private(set) var budgets: [BudgetID: HealthTimeline] = [:]
    private(set) var budgetsByWorkload: [WorkloadID: [BudgetID]] = [:]
    private(set) var nodes: [String: HealthTimeline] = [:]
    /// When each node ceased to be Ready, the earliest first.
    private let nodeLosses: [(at: Instant, node: String)]
    let zones: [String: String]
    /// By workload and name.
    let probes: [ProbeRecord]

    /// - Parameter now: Up to when what has not ended counts.
    package init(
        cluster: String,
        watch: RecordedClusterHealth = RecordedClusterHealth(),
        probes: [ProbeRecord] = [],
        runs: [RunEntry],
        now: Instant
    ) {
        let accounts = Self.analyzedRuns(of: runs, now: now)
        self.cluster = cluster
        self.now = now
        self.runs = accounts
        zones = watch.zones
        self.probes = probes.sorted { $0.id < $1.id }
        outOfServiceIntervals =
            accounts.flatMap { $0.outOfServiceIntervals() }.map { $0.extended(by: VoluntaryDisruptions.clockTolerance) }
            .union
        outOfServiceByNode = NodeCordonPeriod.all(accounts, watch.schedulable, now: now)
        controlPlaneMaintenance =
            accounts.flatMap(\.controlPlaneMaintenance).map { $0.extended(by: VoluntaryDisruptions.clockTolerance) }
            .union
        observedIntervals = (watch.spans + accounts.flatMap(\.observedIntervals)).union
        nodes = watch.nodes
        let watchedLosses: [(at: Instant, node: String)] = watch.nodes.flatMap { node, seen in
            zip(seen.steps, seen.steps.dropFirst()).filter { $0.observed && !$0.isDown && $1.isDown }.map {
                ($1.at, node)
            }
        }
        nodeLosses = (watchedLosses + accounts.flatMap(\.nodeLosses)).sorted { $0.at < $1.at }
        let (workloads, budgets, selections) = Self.merged(watch, accounts)
        self.workloads = workloads
        self.budgets = budgets
        disruptions = VoluntaryDisruptions(accounts, workloads)
        for (budget, selected) in selections.sorted(by: { $0.key < $1.key }) {
            for workload in selected { budgetsByWorkload[workload, default: []].append(budget) }
        }
    }

    /// The earliest first. Only one can be at work, and a clock that was set may have made it start before others.
    private static func analyzedRuns(of runs: [RunEntry], now: Instant) -> [AnalyzedRun] {
        let ordered = runs.sorted { ($0.run.startedAt, $0.run.id) < ($1.run.startedAt, $1.run.id) }
        let activeIndex = ordered.lastIndex(where: \.isActive)
        return ordered.enumerated().map { index, entry in
            var entry = entry
            entry.isActive = index == activeIndex
            return AnalyzedRun(entry, now: now)
        }
    }

    private typealias MergedTimelines = (
        workloads: [WorkloadID: HealthTimeline],
        budgets: [BudgetID: HealthTimeline],
        selections: [BudgetID: Set<WorkloadID>]
    )

    private static func merged(_ watch: RecordedClusterHealth, _ runs: [AnalyzedRun]) -> MergedTimelines {
        var workloads = watch.workloads.mapValues { [$0] }
        var budgets = watch.budgets.mapValues { [$0] }
        var selections = watch.selections.mapValues { Set($0) }
        for run in runs {
            for (id, timeline) in run.workloads { workloads[id, default: []].append(timeline) }
            for (id, timeline) in run.budgets { budgets[id, default: []].append(timeline) }
            for (id, selected) in run.selections { selections[id, default: []].formUnion(selected) }
        }
        return (workloads.mapValues(HealthTimeline.counted), budgets.mapValues(HealthTimeline.counted), selections)
    }

    /// When what befell the workload was a run's doing. Nobody evicts the pods of a DaemonSet: they go with their node.
    func maintenance(of workload: WorkloadID) -> [Interval] {
        workload.kind == "DaemonSet" ? outOfServiceIntervals : disruptions.intervals(workload)
    }

    /// From when on one must know what was seen, to tell of every moment from `start` on whether an outage is planned: this
    /// depends on how it began, and on what the workload had before a run came.
    package static func earliestRelevantInstant(of runs: [RunEntry], reachingTo start: Instant, now: Instant) -> Instant
    {
        let reach = runs.map { VoluntaryDisruptions.impactInterval(of: $0.maintenanceInterval(now: now)) }.union
        return reach.first { $0.containsInstant(start) }?.start ?? start
    }

    /// Workloads that may have been down already when the window began, and came up in it; and those that nobody saw come up
    /// after it. What was seen of them outside tells how long they were down, and whether they still are.
    package func crossingOutages(of window: Interval) -> (start: Set<WorkloadID>, end: Set<WorkloadID>) {
        var (start, end): (Set<WorkloadID>, Set<WorkloadID>) = ([], [])
        for (id, timeline) in workloads {
            let outages = timeline.outages(in: window)
            guard let first = outages.first, let last = outages.last else { continue }
            let isSeenFirst = timeline.observed(in: window).first?.start == first.start
            if isSeenFirst, first.repairTime != nil, presence(of: id, in: window)?.start == window.start {
                start.insert(id)
            }
            if !last.isOver, window.end < now { end.insert(id) }
        }
        return (start, end)
    }

    /// The same ledger, of whose runs a report lists one; the figures remain those of everything that happened.
    package func showing(onlyRun id: String) -> AvailabilityHistory {
        var ledger = self
        ledger.onlyRun = id
        return ledger
    }

    /// The runs that a report on the window lists; one that crashed at once has a place in it, and no length.
    func listedRuns(in window: Interval) -> [AnalyzedRun] {
        if let onlyRun { return runs.filter { $0.run.id == onlyRun } }
        return runs.filter { !$0.isCordonOnly }.filter {
            $0.window.interval.intersection(window) != nil || window.containsInstant($0.window.interval.start)
        }
    }

    /// What the workload went through in the window while it was there: one that is gone is not up.
    func tally(of id: WorkloadID, in window: Interval) -> AvailabilityTotals {
        AvailabilityTotals(
            own: workloads[id],
            budgets: budgetsByWorkload[id, default: []].compactMap { budgets[$0] },
            window: presence(of: id, in: window) ?? window,
            maintenance: maintenance(of: id),
            observedPeriods: observedIntervals
        )
    }

    /// The part of the window in which the workload may have been there; nil of a kind without a number of pods.
    func presence(of id: WorkloadID, in window: Interval) -> Interval? {
        workloads[id]?.presence(in: window, observed: observedIntervals)
    }

    /// Whether the workload has a part in the window: somebody had spoken of it, and it did not want nothing all the time.
    func hasRecords(_ id: WorkloadID, in window: Interval) -> Bool {
        if let own = workloads[id], !own.isWanted(in: window) { return false }
        let timelines =
            budgetsByWorkload[id, default: []].compactMap { budgets[$0] } + (workloads[id].map { [$0] } ?? [])
        return timelines.contains { $0.steps.first.map { $0.at < window.end } ?? false }
    }

    /// Every workload that has been spoken of.
    var knownWorkloads: [WorkloadID] { Set(workloads.keys).union(budgetsByWorkload.keys).sorted() }

    /// Every node that was watched or taken out of service.
    var knownNodes: [String] {
        Set(nodes.keys).union(outOfServiceByNode.keys).union(runs.flatMap { $0.nodeTimelines.map(\.name) }).sorted()
    }

    /// Nodes that ceased to be Ready within a minute of the moment: as long a cluster takes to give up on a node's pods. Nil where
    /// there is none.
    func nodesLost(around moment: Instant) -> [String]? {
        let lost = nodeLosses.drop { $0.at < moment + .seconds(-60) }.prefix { $0.at <= moment + .seconds(60) }
        return lost.isEmpty ? nil : Set(lost.map(\.node)).sorted()
    }

    /// When the node was out of service.
    func outOfServiceIntervals(of node: String) -> [NodeCordonPeriod] { outOfServiceByNode[node, default: []] }
}

/// One run's share of the ledger.
struct AnalyzedRun: Sendable {
    let run: RunRecord
    let plan: Plan
    let events: [RecordedEvent]
    let evictionRequests: [EvictionRequest]
    let window: RunTimeSpan
    let nodeTimelines: [NodeTimeline]
    private(set) var workloads: [WorkloadID: HealthTimeline] = [:]
    private(set) var budgets: [BudgetID: HealthTimeline] = [:]
    private(set) var selections: [BudgetID: Set<WorkloadID>] = [:]
    private(set) var observedIntervals: [Interval] = []

    init(_ entry: AvailabilityHistory.RunEntry, now: Instant) {
        run = entry.run
        plan = entry.plan
        events = entry.events
        evictionRequests = entry.evictionRequests
        window = RunTimeSpan(
            of: entry.run,
            events: entry.events,
            samples: entry.samples,
            now: now,
            isActive: entry.isActive
        )
        nodeTimelines = NodeTimelines(of: entry.plan, events: entry.events, until: window.interval.end, now: now).all
        for (subject, samples) in Dictionary(grouping: entry.samples, by: \.subject) {
            addSamples(samples, of: subject)
        }
        observedIntervals = observedIntervals.union
    }

    /// Of nodes that had an API server or a member of etcd, which the kubelet runs from files. Workers have other such pods.
    fileprivate var controlPlaneMaintenance: [Interval] {
        let nodes = events.compactMap { entry -> String? in
            guard case .measured(let node, let fitness) = entry.event else { return nil }
            let pods = fitness.staticPods.map { Pod(id: $0, node: node, isMirror: true) }
            return pods.contains { !ControlPlane.Components(of: $0).isEmpty } ? node : nil
        }
        return outOfServiceIntervals { nodes.contains($0) }
    }

    /// A person has drained one node without a plan.
    var isManualDrain: Bool { plan.request.awaitsUncordon }

    /// Somebody has cordoned the node, and that is all: it is no work, and the node is out of service all the same.
    var isCordonOnly: Bool { isManualDrain && events.isCordonOnly }

    /// When the run, or the person who drained a node by hand, had nodes out of service to work on them.
    func outOfServiceIntervals(of isIncluded: (String) -> Bool = { _ in true }) -> [Interval] {
        let all = nodeTimelines.filter { isIncluded($0.name) }.flatMap { $0.outOfServicePeriods.map(\.interval) }
        return isManualDrain ? all : all.compactMap { $0.intersection(window.interval) }
    }

    private mutating func addSamples(_ samples: [RunHealthSample], of subject: RunHealthSample.Subject) {
        let timeline = window.timeline(samples)
        observedIntervals += timeline.observed(in: window.interval)
        switch subject {
        case .workload(let id): workloads[id] = timeline
        case .budget(let id):
            budgets[id] = timeline
            selections[id] = Set(samples.flatMap(\.workloads))
        }
    }
}

extension [RecordedEvent] {
    /// Whether nothing was done but to cordon a node, and to uncordon it.
    package var isCordonOnly: Bool {
        allSatisfy { entry in
            switch entry.event {
            case .cordoned, .uncordoned, .finished: true
            default: false
            }
        }
    }
}
