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

    var fleet: SimulatedCluster
    var random: SplitMix
    private(set) var watcher: DisruptionCounter
    /// What each machine that follows the cluster has not been told yet.
    private var news: [String: [ClusterChange]] = [:]
    /// How far the process's clock was set.
    var clockError = Duration.zero
    /// What others will do, and what will go wrong, by the cluster's clock.
    private var agenda: [(due: Instant, trouble: ExternalEvent)] = []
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
    var breaches: [String] = []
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
    private(set) var broken: [String] = []
    /// On which a step of the playbook has begun, and how many of those were out at once.
    private var serviced: Set<String> = []
    private(set) var mostServiced = 0

    init(seed: UInt64, workers: Int, apps: Int, asking requests: Resources) {
        var random = SplitMix(seed: seed)
        let fleet = SimulatedCluster.made(workers: workers, apps: apps, asking: requests, using: &random)
        let watcher = DisruptionCounter(fleet.picture)
        (self.random, self.fleet, self.watcher) = (random, fleet, watcher)
        hosts = watcher.nodes.mapValues { _ in SimulatedHost() }
    }

    /// On the disk of the machine that begins.
    var journal: [JournalLine] {
        get { disks[CrashableBackend.firstMachine, default: []] }
        _modify { yield &disks[CrashableBackend.firstMachine, default: []] }
    }
    var nodes: [String: Node] { watcher.nodes }
    var mostOut: Int { watcher.mostOut }
    /// By their numbers in the cluster.
    var apps: Range<Int> { fleet.ground.replicas.indices }
    /// By the process's clock.
    var now: Instant { fleet.now + clockError }

    /// Lets everything happen that is due.
    ///
    /// - Returns: when the next thing is.
    mutating func pass(to instant: Instant) -> Instant? {
        let moment = instant + (Duration.zero - clockError)
        while let next = agenda.indices.min(by: { agenda[$0].due < agenda[$1].due }), agenda[next].due <= moment {
            let entry = agenda.remove(at: next)
            _ = fleet.pass(to: entry.due)
            happen(entry.trouble)
            watch()
        }
        let next = [fleet.pass(to: moment), agenda.map(\.due).min()].compactMap(\.self).min()
        watch()
        return next.map { $0 + clockError }
    }

    mutating func watch() {
        let changes = fleet.takeChanges()
        for change in changes { watcher.see(change) }
        for machine in news.keys { news[machine]? += changes }
        // Where nodes fail by themselves, only what an eviction does is this run's doing.
        if faults.nodesFail { return }
        for workload in watcher.short { broken.append("\(workload) at \(now)") }
    }

    /// From now on, or from its last question on.
    mutating func takeNews(for machine: String) -> [ClusterChange] {
        defer { news[machine] = [] }
        return news[machine, default: []]
    }

    mutating func evict(_ uid: String) -> EvictionOutcome {
        if let pod = fleet.pod(uid), guarded.contains(fleet.ground.workload[pod]) {
            return .denied(message: "the operator moves it first")
        }
        let (count, workload) = (fleet.evictions, watcher.healthy[uid])
        let outcome = fleet.evict(uid: uid)
        if fleet.evictions == count { return outcome }
        evictions.append(uid)
        watch()
        if let workload, watcher.short.contains(workload) {
            broken.append("\(workload) by the eviction of \(uid) at \(now)")
        }
        return outcome
    }

    mutating func beginService(of node: String) {
        serviced = serviced.intersection(watcher.out).union([node])
        mostServiced = max(mostServiced, serviced.count)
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
    mutating func plan(_ trouble: ExternalEvent, after wait: Duration = .zero) {
        agenda.append((fleet.now + wait, trouble))
    }

    private mutating func happen(_ trouble: ExternalEvent) {
        switch trouble {
        case .lost(let node): fleet.die(node)
        case .found(let node): fleet.revive(node)
        case .tightened(let app): fleet.retune(app, to: .maxUnavailable(.count(0)))
        case .loosened(let app): fleet.retune(app, to: .maxUnavailable(.count(1)))
        case .guarded(let app, true): guarded.insert(app)
        case .guarded(let app, false): guarded.remove(app)
        case .deleted(let node):
            let name = fleet.ground.cluster.nodes[node].name
            fleet.delete(node)
            marks.remove(name)
            lost.insert(name)
        case .cordonedByColleague(let node):
            let name = fleet.ground.cluster.nodes[node].name
            guard nodes[name]?.unschedulable == false else { return }
            fleet.cordon(node, owner: nil)
            lost.insert(name)
        case .openedByColleague(let pause):
            let out = nodes.values.filter { $0.unschedulable && $0.cordonOwner != nil }.map(\.name).sorted()
            guard !out.isEmpty, let node = fleet.ground.node(out[random.below(out.count)]) else { return }
            fleet.uncordon(node)
            lost.insert(fleet.ground.cluster.nodes[node].name)
            if let pause { plan(.cordonedByColleague(node: node), after: pause) }
        case .memberLost(let time):
            let inService = members.filter { nodes[$0]?.unschedulable == false && nodes[$0]?.ready == true }.sorted()
            guard inService.count == members.count - 1, let node = inService.first.flatMap(fleet.ground.node) else {
                return
            }
            fleet.die(node)
            plan(.found(node: node), after: time)
        case .colleagueAtWork(let time):
            if lease.map({ now.since($0.renewed) >= $0.duration }) ?? true { lease = ("kim", now, time) }
        }
    }

    /// The operator looks at what has failed, and switches on what is off.
    mutating func switchOn() { for node in fleet.ground.cluster.nodes.indices { plan(.found(node: node)) } }

    /// Colleagues are through with what they had cordoned in a run's way.
    mutating func releaseCordons(but foreign: Set<String>) {
        for name in lost.subtracting(foreign)
        where nodes[name]?.unschedulable == true && nodes[name]?.cordonOwner == nil {
            if let node = fleet.ground.node(name) { fleet.uncordon(node) }
        }
        watch()
    }

    /// Nodes that are lost for some minutes and budgets that are tightened for some, at random moments.
    mutating func plant(troubles: Int, within seconds: Int) {
        faults.nodesFail = true
        for _ in 0..<troubles {
            let due = Duration.seconds(random.below(seconds))
            let back = due + .seconds(60 + random.below(300))
            if random.chance(50) {
                let node = random.below(hosts.count)
                plan(.lost(node: node), after: due)
                plan(.found(node: node), after: back)
            } else {
                let app = random.below(apps.count)
                plan(.tightened(app: app), after: due)
                plan(.loosened(app: app), after: back)
            }
        }
    }

    /// What colleagues and operators do while a run is at work: nodes are deleted, or cordoned and kept, and webhooks say
    /// no for some minutes.
    mutating func plant(colleagues: Int, within seconds: Int) {
        for _ in 0..<colleagues {
            let due = Duration.seconds(random.below(seconds))
            let (node, app) = (random.below(hosts.count), random.below(apps.count))
            switch random.below(4) {
            case 0: plan(.deleted(node: node), after: due)
            case 1: plan(.cordonedByColleague(node: node), after: due)
            default:
                plan(.guarded(app: app, true), after: due)
                plan(.guarded(app: app, false), after: due + .seconds(400))
            }
        }
    }
}

extension SplitMix {
    mutating func chance(_ percent: Int) -> Bool { percent > 0 && below(100) < percent }
}
