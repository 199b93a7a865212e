package import ClusterModel
package import PlanModel

/// What one process knows of a run. The rules decide from it, and the checks of the executor read a copy.
package struct RunView: Sendable {
    /// Only events and new freezes change this, and the two actions whose outcome a crash can lose: a cordon and a step.
    package private(set) var recorded: RecordedRun
    /// The live state of the cluster. Nil before the first snapshot, and while the watch on the cluster is down.
    package internal(set) var cluster: WatchedClusterCache?
    private(set) var now = Instant(milliseconds: 0)
    var session = RunSession()
    var comparison = ComparisonSession()
    private var cachedCounts: NodeProgressCounts?

    /// From this size on, a run accepts short delays to save requests and CPU time.
    package static let nodesOfLargeRun = 50

    package init(_ spec: RunStateMachineConfiguration) { recorded = RecordedRun(spec) }

    package var spec: RunStateMachineConfiguration { recorded.spec }
    package var nodes: [String: NodeProgress] { recorded.nodes }
    package var waveIndex: Int { recorded.waveIndex }
    package var currentWave: Wave? { recorded.currentWave }
    package var stopReason: LocalizableMessage? { recorded.stopReason ?? recorded.suspicion }
    package var isAborting: Bool { recorded.isAborting }
    package var conclusion: RunFinalStatus? { recorded.conclusion }
    package var nodeCounts: NodeProgressCounts { cachedCounts ?? NodeProgressCounts(recorded) }

    /// Updates the state for one event. Replaying a journal calls this method for each of its events.
    package mutating func apply(_ event: RunEvent, at instant: Instant) {
        recorded.apply(event, at: instant)
        if !event.isEvictionEvent { cachedCounts = nil }
        updateSession(after: event, at: instant)
    }

    mutating func advance(to instant: Instant) { now = max(now, instant) }

    mutating func cacheNodeCounts() { cachedCounts = nodeCounts }

    mutating func recordCordonRequest(of node: String) { recorded.nodes[node]?.mayBeCordoned = true }

    mutating func recordStepStart(on node: String) { recorded.nodes[node]?.stepBegan = true }

    mutating func add(_ freezes: [MaintenanceFreeze]) { recorded.spec.windows.freezes += freezes }

    /// The wall-clock time, which the cluster and the users use. The run's internal clock (`now`) never goes backwards,
    /// so it might be ahead of the wall clock.
    var wallTime: Instant { now + (.zero - spec.windows.clockOffset) }

    /// The next time, on the run's internal clock, when a pod has been Ready for its `minReadySeconds`.
    var nextAvailability: Instant? { cluster?.nextAvailability.map { $0 + spec.windows.clockOffset } }

    package var serverSlowSince: Instant? { session.watchGaps.slowSince(at: now) }
    package static let slowServerReason: LocalizableMessage =
        "the API server is slow, so evictions are throttled and timeouts are extended"

    package var isServerSlow: Bool { serverSlowSince != nil }

    /// When a timeout ends, without the time in which the watch was down or the API server was slow.
    package func deadline(for limit: Duration, since start: Instant) -> Instant {
        session.watchGaps.deadline(for: limit, since: start)
    }

    /// The task that is running now.
    package var runningTask: BetweenWavesTask? {
        for effect in session.inFlight.globalEffects {
            switch effect {
            case .runTask(let task), .awaitScript(let task): return task
            default: continue
            }
        }
        return nil
    }

    package func runningTask(named name: String) -> BetweenWavesTask? {
        runningTask.flatMap { $0.name == name ? $0 : nil }
    }
}
