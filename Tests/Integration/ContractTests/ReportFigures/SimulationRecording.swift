import Availability
import ClusterModel
import Rollout
import Simulation

@testable import Execution

/// Records what a run and a health watcher saw of a fake cluster, when they were watching, and the true states.
struct SimulationRecording {
    private(set) var states: [TrueClusterState] = []
    /// The health samples that the run recorded.
    private(set) var samples: [RunHealthSample] = []
    /// The periods in which the run watched the cluster.
    private(set) var runWatchPeriods: [TimeRange] = []
    private(set) var watcher: RandomlyKilledWatcher

    private var meter = WorkloadHealthSampler()
    private var runWatchStart: Instant?

    init(seed: UInt64) { watcher = RandomlyKilledWatcher(seed: seed) }

    /// Records the true state, and shows the snapshot to the watcher and, if it is active, to the run.
    mutating func record(at cluster: FakeKubernetes, _ view: Cluster, runIsThere: Bool) {
        states.append(TrueClusterState(at: cluster))
        watcher.observe(at: view, now: cluster.now)
        guard runIsThere else { return }
        samples += meter.samples(of: view, at: cluster.now)
        runWatchStart = runWatchStart ?? cluster.now
    }

    /// Records that the run has lost its watch.
    mutating func loseWatch(at now: Instant) {
        samples += meter.beginGap(at: now)
        endWatchPeriod(at: now)
    }

    /// Records the death of the run's process. Its observation ends at the time of its last write.
    mutating func die(lastEvent: Instant?) {
        if let last = [lastEvent, samples.last?.at].compactMap(\.self).max() { endWatchPeriod(at: last) }
        meter = WorkloadHealthSampler(after: samples)
    }

    mutating func finish(at now: Instant) { watcher.finish(at: now) }

    private mutating func endWatchPeriod(at now: Instant) {
        if let since = runWatchStart { runWatchPeriods.append(TimeRange(from: since, to: now)) }
        runWatchStart = nil
    }
}

/// The true state of the cluster at one time, counted from its objects.
struct TrueClusterState {
    struct HealthyAndWanted: Equatable {
        var healthy: Int
        var wanted: Int
    }

    var at: Instant
    var apps: [String: HealthyAndWanted] = [:]
    /// The healthy and required pods of each PDB. A PDB has the name of its app.
    var budgets: [String: HealthyAndWanted] = [:]
    /// Whether each node is Ready.
    var nodes: [String: Bool] = [:]
    /// The names of the cordoned nodes.
    var cordoned: Set<String> = []

    init(at cluster: FakeKubernetes) {
        at = cluster.now
        for (key, node) in cluster.objects(.node) {
            nodes[key.name] = node.condition("Ready") == "True"
            if node["spec", "unschedulable"] == true { cordoned.insert(key.name) }
        }
        let pods = cluster.objects(.pod).map(\.object)
        func ready(_ app: String) -> Int { pods.count { $0.app == app && $0.isReady && !$0.isTerminating } }
        for (key, app) in cluster.objects(.deployment) + cluster.objects(.statefulSet) {
            let replicas = app["spec", "replicas"]?.integer ?? 1
            apps[key.name] = HealthyAndWanted(healthy: ready(key.name), wanted: replicas)
        }
        for (key, budget) in cluster.objects(.budget) {
            let asked = apps[key.name]?.wanted ?? pods.count { $0.app == key.name }
            budgets[key.name] = HealthyAndWanted(
                healthy: ready(key.name),
                wanted: Self.desiredHealthy(by: budget, of: asked)
            )
        }
    }

    private static func desiredHealthy(by budget: FakeAPIJSONValue, of asked: Int) -> Int {
        guard asked > 0, let (isMinimum, text) = budget.rule else { return 0 }
        let number = Double(text.filter(\.isNumber)) ?? 0
        let amount = Int(text.hasSuffix("%") ? (Double(asked) * number / 100).rounded(.up) : number)
        return isMinimum ? amount : max(0, asked - amount)
    }
}
