import Availability
import ClusterModel
import Foundation
import PlanModel
import Reporting
import Rollout
import RunScenarios
import Simulation
import Storage
import TestSupport

/// A random simulation on a fake cluster: a run with faults and kills, with random incidents before and after it.
struct RandomIncidentSimulation {
    private(set) var virtualRun: VirtualTimeRun
    private var random: SplitMix
    private let apps: [RandomRunScenario.ScenarioWorkload]
    private let zones: [String: String]
    private var nodes: [String] { zones.keys.sorted() }
    private(set) var start: Instant
    private(set) var runStart: Instant

    init(seed: UInt64) {
        virtualRun = VirtualTimeRun(seed: seed, isPlanned: seed % 5 == 0, pace: seed % 3 == 0 ? .eager : .wave)
        virtualRun.recording = SimulationRecording(seed: seed)
        apps = RandomRunScenario(seed: seed).apps
        zones = Dictionary(
            uniqueKeysWithValues: virtualRun.cluster.directSnapshot().nodes.map { ($0.name, $0.zone ?? "") }
        )
        random = SplitMix(seed: seed ^ 0xA5A5)
        start = virtualRun.cluster.now
        runStart = start
    }

    var end: Instant { virtualRun.cluster.now }
    var chronicle: SimulationRecording { virtualRun.recording ?? SimulationRecording(seed: 0) }
    var events: [TimestampedRunEvent] { virtualRun.events }

    mutating func simulate() {
        virtualRun.observe(runIsThere: false)
        for _ in 0..<12 { injectRandomIncident() }
        restoreCluster()
        runStart = virtualRun.cluster.now
        // A quarter of the runs are killed at a random point and never resumed.
        _ = virtualRun.drive(dyingAfter: random.below(4) == 0 ? 30 + random.below(300) : .max)
        let last = events.last?.at
        virtualRun.recording?.die(lastEvent: last)
        for _ in 0..<12 { injectRandomIncident() }
        let end = end
        virtualRun.recording?.finish(at: end)
    }

    /// Saves the watcher's observations to a database file, and reads them back.
    func watched() async throws -> RecordedClusterHealth {
        let folder = FileManager.default.temporaryDirectory.appending(path: "evenkeel-night-\(UUID().uuidString)")
        defer { try? FileManager.default.removeItem(at: folder) }
        let file = try HealthObservationDatabase.open(path: folder.appending(path: "observations.sqlite").path)
        try await chronicle.watcher.save(to: file)
        let watch = try await file.record(in: TimeRange(from: start, to: end))
        try file.close()
        return watch
    }

    /// Returns the availability history from the records of the run and the watcher.
    func ledger(_ watch: RecordedClusterHealth) -> AvailabilityHistory {
        AvailabilityHistory(cluster: "practice", watch: watch, runs: [entry], now: end)
    }

    func report(_ watch: RecordedClusterHealth) -> SingleRunReport {
        RunReportBuilder(entry, watch: watch, now: end).jsonReport
    }

    private var entry: AvailabilityHistory.RunLoadedFromJournal {
        var entry = AvailabilityHistory.RunLoadedFromJournal(
            run: run,
            plan: plan,
            events: events,
            samples: chronicle.samples
        )
        entry.isActive = false
        return entry
    }

    private var run: RunMetadata {
        RunMetadata(
            id: VirtualTimeRun.run,
            startedAt: runStart,
            startedBy: "ops@bastion",
            cluster: "practice",
            plan: ""
        )
    }

    var plan: Plan {
        Plan(
            request: PlanRequest(purpose: .maintenance),
            policy: MaintenancePolicy(),
            createdAt: runStart,
            waves: virtualRun.waves,
            findings: [],
            bounds: WaveAndEvictionLowerBounds(waves: 1, rounds: 1, evictions: 0)
        )
    }

    /// A random part of the simulated time, or all of it.
    var randomPeriod: ReportPeriod {
        var dice = random
        let length = end.since(start).milliseconds
        let from = dice.below(2) == 0 ? 0 : Int64(dice.below(Int(length / 2)))
        let to = dice.below(2) == 0 ? length : length / 2 + Int64(dice.below(Int(length / 2)))
        let interval = TimeRange(from: start + .milliseconds(from), to: start + .milliseconds(to))
        return ReportPeriod(interval, name: "that night", zone: .gmt)
    }

    func zone(of node: String) -> String { zones[node, default: ""] }

    // MARK: Incidents

    private static let budgets = "/apis/policy/v1/namespaces/shop/poddisruptionbudgets"

    private mutating func injectRandomIncident() {
        let app = apps[random.below(apps.count)]
        let node = nodes[random.below(nodes.count)]
        switch random.below(9) {
        case 0: virtualRun.cluster.reboot(node: node, duration: .seconds(5 + random.below(60)))
        case 1, 2: scale(app, to: random.below(5))
        case 3: change(app, to: ["maxUnavailable": FakeAPIJSONValue(random.below(3)), "minAvailable": .null])
        case 4: change(app, to: ["maxUnavailable": .null, "minAvailable": "\(25 * random.below(5))%"])
        case 5: toggleBudget(of: app)
        case 6: toggle(app)
        case 7: toggle(node)
        default: break
        }
        for _ in 0..<random.below(5) { pass(.milliseconds(200 + random.below(20_000))) }
    }

    private mutating func pass(_ time: Duration) {
        virtualRun.cluster.advance(to: end + time)
        virtualRun.observe(runIsThere: false)
    }

    /// Restores all nodes, workloads and PDBs before the run.
    private mutating func restoreCluster() {
        for node in nodes where !has(.node, "", node) { toggle(node) }
        for app in apps {
            if !has(kind(of: app), "shop", app.name) { toggle(app) }
            scale(app, to: app.replicas)
            pass(.seconds(90))
            if !has(.budget, "shop", app.name) { toggleBudget(of: app) }
        }
        pass(.seconds(90))
    }

    private func has(_ kind: ResourceKind, _ namespace: String, _ name: String) -> Bool {
        virtualRun.cluster.object(kind, ObjectKey(namespace: namespace, name: name)) != nil
    }

    private func kind(of app: RandomRunScenario.ScenarioWorkload) -> ResourceKind {
        app.isOrdered ? .statefulSet : .deployment
    }

    private func path(of app: RandomRunScenario.ScenarioWorkload) -> String {
        "/apis/apps/v1/namespaces/shop/\(app.isOrdered ? "statefulsets" : "deployments")/\(app.name)"
    }

    private mutating func scale(_ app: RandomRunScenario.ScenarioWorkload, to replicas: Int) {
        virtualRun.cluster.send("PATCH", path(of: app), ["spec": ["replicas": FakeAPIJSONValue(replicas)]])
    }

    private mutating func change(_ app: RandomRunScenario.ScenarioWorkload, to rule: FakeAPIJSONValue) {
        virtualRun.cluster.send("PATCH", "\(Self.budgets)/\(app.name)", ["spec": rule])
    }

    private mutating func toggle(_ node: String) {
        if has(.node, "", node) {
            virtualRun.cluster.send("DELETE", "/api/v1/nodes/\(node)")
        } else {
            virtualRun.cluster.create(.node(name: node, zone: zones[node]))
        }
    }

    private mutating func toggle(_ app: RandomRunScenario.ScenarioWorkload) {
        if has(kind(of: app), "shop", app.name) {
            virtualRun.cluster.send("DELETE", path(of: app))
        } else {
            virtualRun.cluster.create(workload: app)
        }
    }

    /// Deletes the app's PDB, or creates it if the app has pods. A PDB is attributed to workloads through the pods that
    /// it selects.
    private mutating func toggleBudget(of app: RandomRunScenario.ScenarioWorkload) {
        if has(.budget, "shop", app.name) {
            virtualRun.cluster.send("DELETE", "\(Self.budgets)/\(app.name)")
        } else if virtualRun.cluster.objects(.pod).contains(where: { $0.object.app == app.name }) {
            virtualRun.cluster.create(budget: app)
        }
    }
}
