package import Availability
package import ClusterModel
package import PlanModel
package import Rollout

/// All records of a cluster from runs and from `evenkeel watch`. Reports for any period are computed from them.
package struct AvailabilityHistory: Sendable {
    /// A run as stored in its journal.
    package struct RunLoadedFromJournal: Sendable {
        package var run: RunMetadata
        package var plan: Plan
        package var events: [TimestampedRunEvent]
        package var samples: [RunHealthSample]
        /// The run's requests to evict or delete pods, the earliest first.
        package var evictionRequests: [EvictionRequest] = []
        /// For each node that the run left cordoned: when a later run or drain cordoned it again. That later one need not
        /// be part of the history.
        package var nextCordons: [String: Instant] = [:]
        /// False if no process is executing the run.
        package var isActive = true
        package init(run: RunMetadata, plan: Plan, events: [TimestampedRunEvent], samples: [RunHealthSample]) {
            self.run = run
            self.plan = plan
            self.events = events
            self.samples = samples
        }

        /// Reads all events, so a caller should keep the result.
        package var timeline: RunTimeline {
            RunTimeline(run, plan, events: events, hasProcess: isActive, signsOfLife: samples.map(\.at))
        }

        /// Returns the run's interval. For a manual drain, the interval lasts until the uncordon, because a person
        /// works on the node until then.
        package func maintenanceInterval(now: Instant) -> TimeRange {
            let timeline = timeline
            var interval = timeline.interval(now: now)
            guard timeline.isManualDrain else { return interval }
            let back = timeline.nodes(now: now).first?.outOfServicePeriods.last?.interval.end
            interval.end = max(interval.end, back ?? now)
            return interval
        }
    }

    let cluster: String
    let now: Instant
    /// The customer and contract to name in reports.
    package var recipient = AvailabilityReportRecipient()
    /// The version of Evenkeel to name in reports.
    package var madeBy: String?
    /// The number of runs that were removed from the journal.
    package var missingRuns = 0
    /// If set, reports list only the run with this ID. If nil, reports list every run of their period.
    private(set) var onlyRun: String?
    /// All recorded runs, the earliest first.
    let runs: [RunAvailabilityData]
    /// The intervals in which runs had any node out of service. Each interval is slightly extended, because it is
    /// compared with times from other clocks.
    private let outOfServiceIntervals: [TimeRange]
    let controlPlane: ControlPlaneHistory
    /// The out-of-service periods of each node, by node name.
    private let outOfServiceByNode: [String: [NodeCordonPeriod]]
    /// For each workload, the intervals in which runs disrupted the workload by evicting its pods.
    let disruptions: VoluntaryDisruptions
    /// The intervals in which a run or `evenkeel watch` observed the cluster.
    let observedIntervals: [TimeRange]

    private(set) var workloads: [WorkloadID: HealthTimeline] = [:]
    private(set) var budgets: [BudgetID: HealthTimeline] = [:]
    private(set) var budgetsByWorkload: [WorkloadID: [BudgetID]] = [:]
    private(set) var nodes: [String: HealthTimeline] = [:]
    /// When each node became NotReady, the earliest first.
    private let notReadyTransitions: [(at: Instant, node: String)]
    let zones: [String: String]
    /// What the cluster showed about each workload while it was down.
    let recordedCauses: [WorkloadID: [RecordedOutageCause]]
    /// The measurements of the external probes, sorted by workload and probe name.
    let probes: [ProbeMeasurements]
    /// The same, but also from before the report's period, as incidents and the previous period need them.
    let probeHistory: [ProbeMeasurements]
    /// What people wrote about outages, the earliest first.
    let notes: [OutageNoteEntry]
    let watchedOrchestrator: Orchestrator?

    /// Combines the records of runs, of `evenkeel watch` and of probes into one history.
    ///
    /// - Parameter now: the time up to which unfinished intervals are counted.
    package init(
        cluster: String,
        watch: RecordedClusterHealth = RecordedClusterHealth(),
        probes: [ProbeMeasurements] = [],
        probeHistory: [ProbeMeasurements]? = nil,
        runs: [RunLoadedFromJournal],
        now: Instant
    ) {
        let accounts = Self.analyzedRuns(of: runs, now: now)
        self.cluster = cluster
        self.now = now
        self.runs = accounts
        zones = watch.zones
        recordedCauses = Dictionary(grouping: watch.causes, by: \.workload)
        self.probes = probes.sorted { $0.id < $1.id }
        self.probeHistory = probeHistory ?? probes
        notes = watch.notes.sorted { ($0.at, $0.id) < ($1.at, $1.id) }
        watchedOrchestrator = watch.orchestrator
        outOfServiceIntervals =
            accounts.flatMap { $0.outOfServiceIntervals() }.map { $0.extended(by: VoluntaryDisruptions.clockTolerance) }
            .union
        let cordons = NodeCordonPeriod.all(accounts, watch.schedulable, now: now)
        outOfServiceByNode = cordons
        controlPlane = ControlPlaneHistory(self.probeHistory, accounts, now: now)
        observedIntervals = (watch.observedPeriods + accounts.flatMap(\.observedIntervals)).union
        nodes = watch.nodes
        let watchedLosses: [(at: Instant, node: String)] = watch.nodes.flatMap { node, seen in
            zip(seen.dataPoints, seen.dataPoints.dropFirst()).filter { $0.observed && !$0.isDown && $1.isDown }.map {
                ($1.at, node)
            }
        }
        // A node that Evenkeel has drained runs no pods, so its reboot explains no outage.
        let unexpectedLosses = watchedLosses.filter { at, node in
            !cordons[node, default: []].contains { $0.isMaintenance && $0.interval.containsInstant(at) }
        }
        notReadyTransitions = (unexpectedLosses + accounts.flatMap(\.notReadyTransitions)).sorted { $0.at < $1.at }
        let (workloads, budgets, selections) = Self.merged(watch, accounts)
        self.workloads = workloads
        self.budgets = budgets
        disruptions = VoluntaryDisruptions(
            accounts,
            workloads,
            recordedCauses: watch.causes,
            apiOutages: controlPlane.outages
        )
        for (budget, selected) in selections.sorted(by: { $0.key < $1.key }) {
            for workload in selected { budgetsByWorkload[workload, default: []].append(budget) }
        }
    }

    /// Returns the runs, the earliest first. The active run might not be the last one, if the system clock was set
    /// back.
    private static func analyzedRuns(of runs: [RunLoadedFromJournal], now: Instant) -> [RunAvailabilityData] {
        let ordered = runs.sorted { ($0.run.startedAt, $0.run.id) < ($1.run.startedAt, $1.run.id) }
        let activeIndex = ordered.lastIndex(where: \.isActive)
        return ordered.enumerated().map { index, entry in
            var entry = entry
            entry.isActive = index == activeIndex
            return RunAvailabilityData(entry, now: now)
        }
    }

    private typealias MergedTimelines = (
        workloads: [WorkloadID: HealthTimeline],
        budgets: [BudgetID: HealthTimeline],
        selections: [BudgetID: Set<WorkloadID>]
    )

    private static func merged(_ watch: RecordedClusterHealth, _ runs: [RunAvailabilityData]) -> MergedTimelines {
        var workloads = watch.workloads.mapValues { [$0] }
        var budgets = watch.budgets.mapValues { [$0] }
        var selections = watch.workloadsByPDB.mapValues { Set($0) }
        for run in runs {
            for (id, timeline) in run.workloads { workloads[id, default: []].append(timeline) }
            for (id, timeline) in run.budgets { budgets[id, default: []].append(timeline) }
            for (id, selected) in run.selections { selections[id, default: []].formUnion(selected) }
        }
        return (
            workloads.mapValues(HealthTimeline.mergedWithoutFalseRecoveries),
            budgets.mapValues(HealthTimeline.mergedWithoutFalseRecoveries), selections
        )
    }

    /// Returns the intervals when an outage of the workload counts as planned. An interval begins when one of its pods
    /// is evicted, or work between waves starts.
    ///
    /// The pods of a DaemonSet or a global service are never evicted. So their outage is planned whenever a node is out
    /// of service.
    func plannedOutageIntervals(of workload: WorkloadID) -> [TimeRange] {
        let ofNodes = workload.runsOnEachNode ? outOfServiceIntervals : disruptions.intervals(workload)
        let ofTasks = disruptions.taskIntervals(workload)
        return ofTasks.isEmpty ? ofNodes : (ofNodes + ofTasks).union
    }

    /// Returns the time from which a report needs records. Normally this is `start`.
    ///
    /// If a run was disrupting workloads at `start`, returns the start of that run. The older records show whether the
    /// run caused an outage.
    package static func earliestRelevantInstant(
        of runs: [RunLoadedFromJournal],
        reachingTo start: Instant,
        now: Instant
    ) -> Instant {
        earliestRelevantInstant(ofWork: runs.map { $0.maintenanceInterval(now: now) }, reachingTo: start)
    }

    /// The same, from the intervals of the runs.
    package static func earliestRelevantInstant(ofWork runs: [TimeRange], reachingTo start: Instant) -> Instant {
        runs.map(VoluntaryDisruptions.impactInterval).union.first { $0.containsInstant(start) }?.start ?? start
    }

    /// Finds workloads with an outage that might begin before `window` or end after it. More records are needed to
    /// measure such an outage.
    package func crossingOutages(of window: TimeRange) -> (start: Set<WorkloadID>, end: Set<WorkloadID>) {
        var (start, end): (Set<WorkloadID>, Set<WorkloadID>) = ([], [])
        for (id, timeline) in workloads {
            let outages = timeline.outages(in: window)
            guard let first = outages.first, let last = outages.last else { continue }
            let isSeenFirst = timeline.observedPeriods(in: window).first?.start == first.start
            if isSeenFirst, first.repairTime != nil, existenceInterval(of: id, in: window)?.start == window.start {
                start.insert(id)
            }
            if !last.isOver, window.end < now { end.insert(id) }
        }
        return (start, end)
    }

    /// Returns a copy of the history whose reports list only the run `id`. The availability figures still include all
    /// outages, even if that run did not cause them.
    package func showing(onlyRun id: String) -> AvailabilityHistory {
        var ledger = self
        ledger.onlyRun = id
        return ledger
    }

    /// Returns the runs to list in a report on the time range `window`. A run is listed even if it crashed at once and
    /// has no duration.
    func listedRuns(in window: TimeRange) -> [RunAvailabilityData] {
        if let onlyRun { return runs.filter { $0.run.id == onlyRun } }
        return runs.filter { !$0.timeline.isCordonOnly }.filter {
            $0.interval.intersection(window) != nil || window.containsInstant($0.interval.start)
        }
    }

    /// Returns the workload's figures by its pods alone. Only the time in which the workload existed is counted.
    func tallyOfPods(of id: WorkloadID, in window: TimeRange) -> AvailabilityTotals {
        AvailabilityTotals(
            own: workloads[id],
            budgets: budgetsByWorkload[id, default: []].compactMap { budgets[$0] },
            window: existenceInterval(of: id, in: window) ?? window,
            maintenance: plannedOutageIntervals(of: id),
            observedPeriods: observedIntervals
        )
    }

    /// Returns the part of the time range `window` in which the workload might have existed. Nil if the workload's kind
    /// has no replica count.
    func existenceInterval(of id: WorkloadID, in window: TimeRange) -> TimeRange? {
        workloads[id]?.possibleLifetime(in: window, observed: observedIntervals)
    }

    /// True if the workload has a health record from before the end of `window`. Always false if it was scaled to zero
    /// throughout `window`.
    func hasRecords(_ id: WorkloadID, in window: TimeRange) -> Bool {
        if let own = workloads[id], !own.isWanted(in: window) { return false }
        let timelines =
            budgetsByWorkload[id, default: []].compactMap { budgets[$0] } + (workloads[id].map { [$0] } ?? [])
        return timelines.contains { $0.dataPoints.first.map { $0.at < window.end } ?? false }
    }

    /// All workloads that appear in the records.
    var knownWorkloads: [WorkloadID] { Set(workloads.keys).union(budgetsByWorkload.keys).sorted() }

    /// Every node that was watched or taken out of service.
    var knownNodes: [String] {
        Set(nodes.keys).union(outOfServiceByNode.keys).union(runs.flatMap { $0.nodeTimelines.map(\.name) }).sorted()
    }

    /// Returns the nodes that became NotReady up to a minute before or after `moment`, or nil. The pods of a failed
    /// node can look healthy for another minute.
    func nodesTurnedNotReady(around moment: Instant) -> [String]? {
        let lost = notReadyTransitions.drop { $0.at < moment + .seconds(-60) }.prefix { $0.at <= moment + .seconds(60) }
        return lost.isEmpty ? nil : Set(lost.map(\.node)).sorted()
    }

    /// Returns the periods in which the node was cordoned.
    func outOfServiceIntervals(of node: String) -> [NodeCordonPeriod] { outOfServiceByNode[node, default: []] }
}
