import BackendAPI
import ClusterModel
import Rollout
import Simulation
import TestSupport

/// What outlives the process that steers a campaign: the simulated cluster, its machines, the lease, and a disk.
struct SimulatedWorld {
    struct SimulatedHost {
        var boot = 1
        /// How often each step has taken effect, by its name.
        var done: [String: Int] = [:]
        /// The largest token that it has seen.
        var token: Int64 = 0
    }

    struct FaultSettings {
        /// How often something goes wrong, in percent.
        var stepFails = 0
        var connectionFails = 0
        var neverReady = 0
        /// Machines fail by themselves.
        var nodesFail = false
        /// Machines on which the first step takes its own time.
        var slow: [String: Duration] = [:]
        /// While nobody renews a lease, as the machine of the only control plane reboots.
        var serverAway: ClosedRange<Instant>?
        /// While the run's copy cannot be written, as a webhook is down.
        var copyFails: ClosedRange<Instant>?
    }

    var cluster: SimulatedCluster
    var random: SplitMix
    private(set) var watcher: DisruptionCounter
    /// What each machine that follows the cluster has not been told yet.
    private var pendingChanges: [String: [ClusterChange]] = [:]
    /// How far the process's clock was set.
    var clockError = Duration.zero
    /// What others will do, and what will go wrong, by the cluster's clock.
    private var scheduledEvents: [(due: Instant, trouble: ExternalEvent)] = []
    var faults = FaultSettings()
    /// When writes of the run's copy began that failed.
    var failedCopies: [Instant] = []

    var hosts: [String: SimulatedHost]
    /// Machines on which the playbook has nothing to do.
    var idle: Set<String> = []
    var marks: Set<String> = []
    /// Apps whose evictions an admission webhook refuses.
    private var guarded: Set<Int> = []
    var lease: (holder: String, renewed: Instant, duration: Duration)?
    /// Since when the lease has its holder, later than ever before.
    var leaseTaken = Instant(milliseconds: 0)
    /// What stands on the disk of each machine that carries out runs.
    var disks: [String: [JournalLine]] = [:]
    /// What stands between each of them and the cluster.
    var links: [String: ConnectionFaults] = [:]
    /// Nodes with a member of the cluster's store.
    var members: Set<String> = []
    /// Steps that are done while their node is in service.
    var preparations: Set<String> = []
    /// What the machines of the nodes saw that no script may begin with.
    var safetyViolations: [String] = []
    var stored: StoredRunState?
    /// What the disk calls its part in the run.
    var term: String?
    /// How often that was written.
    var writes = 0
    /// The write of the campaign that is carried out after the run has given it up; nil for none.
    var unansweredWrite: Int?

    /// Nodes that somebody has deleted, or cordoned and kept, while a run was at work.
    private(set) var lost: Set<String> = []
    /// By the pods' UIDs.
    private(set) var evictions: [String] = []
    /// Workloads that had fewer healthy pods than they may, by the watcher's count.
    private(set) var budgetViolations: [String] = []
    /// On which a step of the playbook has begun, and how many of those were out at once.
    private var inMaintenance: Set<String> = []
    private(set) var maxInMaintenance = 0

    init(seed: UInt64, workers: Int, apps: Int, asking requests: Resources) {
        var random = SplitMix(seed: seed)
        let fleet = SimulatedCluster.generated(workers: workers, apps: apps, asking: requests, using: &random)
        let watcher = DisruptionCounter(fleet.snapshot)
        (self.random, self.cluster, self.watcher) = (random, fleet, watcher)
        hosts = watcher.nodes.mapValues { _ in SimulatedHost() }
    }

    /// On the disk of the machine that begins.
    var journal: [JournalLine] {
        get { disks[CrashableBackend.firstMachine, default: []] }
        _modify { yield &disks[CrashableBackend.firstMachine, default: []] }
    }
    var nodes: [String: Node] { watcher.nodes }
    var maxOut: Int { watcher.maxOut }
    /// By their numbers in the cluster.
    var apps: Range<Int> { cluster.input.replicas.indices }
    /// By the process's clock.
    var now: Instant { cluster.now + clockError }

    /// Lets everything happen that is due.
    ///
    /// - Returns: when the next thing is.
    mutating func pass(to instant: Instant) -> Instant? {
        let moment = instant + (Duration.zero - clockError)
        while let next = scheduledEvents.indices.min(by: { scheduledEvents[$0].due < scheduledEvents[$1].due }),
            scheduledEvents[next].due <= moment
        {
            let entry = scheduledEvents.remove(at: next)
            _ = cluster.advance(to: entry.due)
            apply(entry.trouble)
            watch()
        }
        let next = [cluster.advance(to: moment), scheduledEvents.map(\.due).min()].compactMap(\.self).min()
        watch()
        return next.map { $0 + clockError }
    }

    mutating func watch() {
        let changes = cluster.takeChanges()
        for change in changes { watcher.apply(change) }
        for machine in pendingChanges.keys { pendingChanges[machine]? += changes }
        // Where nodes fail by themselves, only what an eviction does is this run's doing.
        if faults.nodesFail { return }
        for workload in watcher.workloadsBelowMinimum { budgetViolations.append("\(workload) at \(now)") }
    }

    /// From now on, or from its last question on.
    mutating func takeChanges(for machine: String) -> [ClusterChange] {
        defer { pendingChanges[machine] = [] }
        return pendingChanges[machine, default: []]
    }

    mutating func evict(_ uid: String) -> EvictionOutcome {
        if let pod = cluster.pod(uid), guarded.contains(cluster.input.workload[pod]) {
            return .denied(message: "the operator moves it first")
        }
        let (count, workload) = (cluster.evictions, watcher.healthy[uid])
        let outcome = cluster.evict(uid: uid)
        if cluster.evictions == count { return outcome }
        evictions.append(uid)
        watch()
        if let workload, watcher.workloadsBelowMinimum.contains(workload) {
            budgetViolations.append("\(workload) by the eviction of \(uid) at \(now)")
        }
        return outcome
    }

    mutating func beginMaintenance(of node: String) {
        inMaintenance = inMaintenance.intersection(watcher.out).union([node])
        maxInMaintenance = max(maxInMaintenance, inMaintenance.count)
    }
}

struct JournalLine {
    var at: Instant
    var event: RunEvent?
    var intent: RunEffect?
}

// MARK: - Trouble

/// What others do while a campaign is at work, and what goes wrong by itself. Nodes and apps are numbers of the cluster.
enum ExternalEvent {
    case lost(node: Int)
    case found(node: Int)
    case tightened(app: Int)
    case loosened(app: Int)
    case guarded(app: Int, Bool)
    case deleted(node: Int)
    case cordonedByColleague(node: Int)
    /// Gives a node back that a run has out, and perhaps cordons it again after so long.
    case openedByColleague(cordonsAfter: Duration?)
    /// While another member is out, for so long.
    case memberLost(Duration)
    /// Somebody takes the cluster's lease for so long, if it is free.
    case colleagueAtWork(Duration)
}

extension SimulatedWorld {
    /// After so long, or at the next moment at which the cluster goes on.
    mutating func schedule(_ trouble: ExternalEvent, after wait: Duration = .zero) {
        scheduledEvents.append((cluster.now + wait, trouble))
    }

    private mutating func apply(_ trouble: ExternalEvent) {
        switch trouble {
        case .lost(let node): cluster.takeMachineDown(node)
        case .found(let node): cluster.bringMachineUp(node)
        case .tightened(let app): cluster.changeBudgetRule(app, to: .maxUnavailable(.count(0)))
        case .loosened(let app): cluster.changeBudgetRule(app, to: .maxUnavailable(.count(1)))
        case .guarded(let app, true): guarded.insert(app)
        case .guarded(let app, false): guarded.remove(app)
        case .deleted(let node):
            let name = cluster.input.cluster.nodes[node].name
            cluster.delete(node)
            marks.remove(name)
            lost.insert(name)
        case .cordonedByColleague(let node):
            let name = cluster.input.cluster.nodes[node].name
            guard nodes[name]?.unschedulable == false else { return }
            cluster.cordon(node, owner: nil)
            lost.insert(name)
        case .openedByColleague(let pause):
            let out = nodes.values.filter { $0.unschedulable && $0.cordonOwner != nil }.map(\.name).sorted()
            guard !out.isEmpty, let node = cluster.input.node(out[random.below(out.count)]) else { return }
            cluster.uncordon(node)
            lost.insert(cluster.input.cluster.nodes[node].name)
            if let pause { schedule(.cordonedByColleague(node: node), after: pause) }
        case .memberLost(let time):
            let inService = members.filter { nodes[$0]?.unschedulable == false && nodes[$0]?.ready == true }.sorted()
            guard inService.count == members.count - 1, let node = inService.first.flatMap(cluster.input.node) else {
                return
            }
            cluster.takeMachineDown(node)
            schedule(.found(node: node), after: time)
        case .colleagueAtWork(let time):
            if lease.map({ now.since($0.renewed) >= $0.duration }) ?? true { lease = ("kim", now, time) }
        }
    }

    /// The operator looks at what has failed, and switches on what is off.
    mutating func switchOn() { for node in cluster.input.cluster.nodes.indices { schedule(.found(node: node)) } }

    /// Colleagues are through with what they had cordoned in a run's way.
    mutating func releaseCordons(but foreign: Set<String>) {
        for name in lost.subtracting(foreign)
        where nodes[name]?.unschedulable == true && nodes[name]?.cordonOwner == nil {
            if let node = cluster.input.node(name) { cluster.uncordon(node) }
        }
        watch()
    }

    /// Nodes that are lost for some minutes and budgets that are tightened for some, at random moments.
    mutating func scheduleRandom(troubles: Int, within seconds: Int) {
        faults.nodesFail = true
        for _ in 0..<troubles {
            let due = Duration.seconds(random.below(seconds))
            let back = due + .seconds(60 + random.below(300))
            if random.chance(50) {
                let node = random.below(hosts.count)
                schedule(.lost(node: node), after: due)
                schedule(.found(node: node), after: back)
            } else {
                let app = random.below(apps.count)
                schedule(.tightened(app: app), after: due)
                schedule(.loosened(app: app), after: back)
            }
        }
    }

    /// What colleagues and operators do while a run is at work: nodes are deleted, or cordoned and kept, and webhooks say
    /// no for some minutes.
    mutating func scheduleRandom(colleagues: Int, within seconds: Int) {
        for _ in 0..<colleagues {
            let due = Duration.seconds(random.below(seconds))
            let (node, app) = (random.below(hosts.count), random.below(apps.count))
            switch random.below(4) {
            case 0: schedule(.deleted(node: node), after: due)
            case 1: schedule(.cordonedByColleague(node: node), after: due)
            default:
                schedule(.guarded(app: app, true), after: due)
                schedule(.guarded(app: app, false), after: due + .seconds(400))
            }
        }
    }
}

extension SplitMix {
    mutating func chance(_ percent: Int) -> Bool { percent > 0 && below(100) < percent }
}
