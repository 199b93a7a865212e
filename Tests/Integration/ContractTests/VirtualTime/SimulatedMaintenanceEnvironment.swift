import ClusterModel
import Execution
import PlanModel
import Rollout

/// The fixed configuration of a simulated environment.
struct MaintenanceSimulationOptions {
    /// The service runs in a pod of the cluster that it maintains.
    var isPod = false
    /// True if the entries come from a signed order, and the remote agent executes them.
    var hasOrder = false
    /// True if the playbook has a `needed` check.
    var asksNodes = true
    /// The duration of one step. Each node has two steps.
    var stepTime = Duration.seconds(60)
    /// The duration that the run expects for a wave.
    var expectedTime = Duration.seconds(150)
    var soak = Duration.zero
    var onWindowClose = MaintenanceWindowEndPolicy.finish
    var pace = NextWaveStartPolicy.wave
}

/// The whole state of a simulation of unattended maintenance: five nodes, the settings, the service and the users.
struct SimulatedMaintenanceEnvironment {
    static let nodes = ["node-a", "node-b", "node-c", "node-d", "node-e"]
    /// The node that the faults `mirrorAway` and `stuckPackage` affect.
    static let faultyNode = "node-c"

    struct ServiceState {
        /// The number of times that the service has started.
        var number = 0
        var isUp = false
        /// How the service is being stopped. Nil if it is not.
        var end: SimulatedIncident.ServiceStopKind?
        var downtime = Duration.zero
        var becomesNewPod = false
        var callsLeft: Int?
        /// The node on which the service's pod runs.
        var node = "node-b"
    }

    let traits: MaintenanceSimulationOptions
    var checker: MaintenanceRuleChecker
    /// The monotonic time, which clock changes do not affect.
    private(set) var now = SimulatedMaintenanceWindow.start
    private(set) var clockShift = Duration.zero
    private var agenda: [(at: Instant, incident: SimulatedIncident)] = []
    private var source: IncidentGenerator?
    /// The time of the last change that the service can only detect by polling.
    var changedAt = SimulatedMaintenanceWindow.start

    private let firstEntries: [SimulatedMaintenanceEntry]
    private(set) var entries: [SimulatedMaintenanceEntry]
    /// The serial number of the signed order.
    private(set) var order = 1
    private(set) var faults: Set<EnvironmentFault> = []
    /// The nodes that need maintenance, by entry.
    var needs: [String: Set<String>] = [:]
    /// How many patches were published, by entry. Each is a new version of one package.
    private var patchCounts: [String: Int] = [:]
    var cordoned: Set<String> = []
    var run: FakeJournaledRun?
    var process: FakeRunProcess?
    var service = ServiceState()
    var folderRecord: UnattendedMaintenanceState?
    var clusterRecord: UnattendedMaintenanceState?
    var pauseRequest: String?
    /// The last run of each entry that a person has aborted.
    var abortedRuns: [String: FakeJournaledRun] = [:]
    /// The notifications that the hook has received.
    var notices: [PendingHookNotification] = []
    /// The nodes that were patched, in order.
    var patched: [String] = []
    /// A log of all events, for debugging a violation. Nil disables the log.
    var debugLog: [String]?

    /// - Parameter script: the incidents, each with its delay after the start.
    init(
        _ traits: MaintenanceSimulationOptions,
        _ entries: [SimulatedMaintenanceEntry],
        script: [(Duration, SimulatedIncident)]
    ) {
        (self.traits, self.entries, firstEntries) = (traits, entries, entries)
        checker = MaintenanceRuleChecker(traits, entries)
        schedule(script)
    }

    /// Creates an environment with a year of random incidents.
    init(seed: UInt64) {
        var source = IncidentGenerator(seed: seed)
        let (traits, entries) = source.site()
        self.init(traits, entries, script: (0..<52).map { (.days(7 * $0) + .seconds(1), .newWeek) })
        self.source = source
    }

    var wall: Instant { now + clockShift }
    var nextIncident: Instant? { agenda.last?.at }

    var nextMoment: Instant? {
        guard let timer = process?.nextTimer else { return nextIncident }
        return min(timer, nextIncident ?? timer)
    }

    var isReadable: Bool { !has(.unreadableSettings) && !has(.signerRemoved) }

    func has(_ fault: EnvironmentFault) -> Bool { faults.contains(fault) }

    func pendingUpdates(of entry: String) -> PlannedUpdates? {
        let update = PackageUpdate(entry, from: nil, to: "\(patchCounts[entry] ?? 0)")
        return PlannedUpdates(byNode: Dictionary(uniqueKeysWithValues: Self.nodes.map { ($0, [update]) }))
    }

    mutating func write(_ line: @autoclosure () -> String) {
        guard debugLog != nil else { return }
        let text = "\(wall) \(line())"
        debugLog?.append(text)
    }

    private mutating func schedule(_ incidents: [(Duration, SimulatedIncident)]) {
        for (delay, incident) in incidents {
            let at = now + delay
            agenda.insert((at, incident), at: agenda.firstIndex { $0.at <= at } ?? agenda.count)
        }
    }

    /// True if the entry's next run would install what a person has aborted.
    func hasAbortedPatch(_ entry: SimulatedMaintenanceEntry) -> Bool {
        abortedRuns[entry.name].map { $0.playbook == entry.playbook && $0.updates == pendingUpdates(of: entry.name) }
            ?? false
    }

    mutating func advance(to moment: Instant) {
        guard moment > now else { return }
        let isServed = service.isUp && service.end == nil
        if entries.contains(where: hasAbortedPatch) { checker.noteDisturbance() }
        checker.pass(to: moment, troubles: faults, isServed: isServed, isAtWork: process != nil)
        now = moment
        if let timer = process?.nextTimer, timer <= now { continueProcess() }
        while let next = agenda.last, next.at <= now {
            agenda.removeLast()
            apply(next.incident)
        }
    }

    private mutating func apply(_ incident: SimulatedIncident) {
        write("* \(incident)")
        switch incident {
        case .newWeek:
            let (wall, entries) = (wall, firstEntries)
            return schedule(source?.week(from: wall, entries) ?? [])
        case .patch(let name):
            needs[name] = Set(Self.nodes)
            patchCounts[name, default: 0] += 1
            return checker.notePatch(of: name, for: Self.nodes)
        case .visit(let aborts):
            guard checker.isStopped || process == nil && !cordoned.isEmpty else { return }
            resumeOrAbortManually(aborts: aborts)
        case .begin(let fault): begin(fault)
        case .end(let fault):
            let wasReadable = isReadable
            faults.remove(fault)
            if isReadable != wasReadable { checker.noteSettings(entries, areUsable: true) }
        case .killRun: killProcess()
        case .restart(let end, let downtime, let asNewPod): endService(end, for: downtime, asNewPod: asNewPod)
        case .killAtCall(let count): service.callsLeft = count
        case .setClock(let shift):
            clockShift += shift
            checker.noteClock(setBy: shift)
        case .edit(let name, let change):
            var edited = entries
            if let index = edited.firstIndex(where: { $0.name == name }) { change(&edited[index]) }
            replaceEntries(by: edited)
        case .remove(let name): replaceEntries(by: entries.filter { $0.name != name })
        case .revoke: replaceEntries(by: [])
        case .restore: replaceEntries(by: firstEntries)
        case .pause: pause()
        case .resume: resumeOrAbortManually(aborts: false)
        case .abort: resumeOrAbortManually(aborts: true)
        }
        changedAt = now
        checker.noteDisturbance()
    }

    private mutating func begin(_ fault: EnvironmentFault) {
        if fault == .signerRemoved, !traits.hasOrder || entries.isEmpty { return }
        let wasReadable = isReadable
        faults.insert(fault)
        if isReadable != wasReadable { checker.noteSettings(entries, areUsable: false) }
        if fault == .apiDown { haltForUnreachableAPI() }
    }

    /// Replaces the entries. This also makes the settings readable again, and gives the new order valid signatures.
    private mutating func replaceEntries(by new: [SimulatedMaintenanceEntry]) {
        faults.subtract([.unreadableSettings, .signerRemoved])
        (entries, order) = (new, order + 1)
        checker.noteSettings(new, areUsable: true)
    }

    // MARK: The service

    mutating func startService() {
        (service.number, service.isUp, service.end, service.becomesNewPod) = (service.number + 1, true, nil, false)
        write("the service starts")
    }

    /// Stops the service. A graceful stop lasts until the service returns; a kill takes effect at once.
    mutating func endService(_ end: SimulatedIncident.ServiceStopKind, for downtime: Duration, asNewPod: Bool) {
        guard service.isUp, service.end == nil || service.end == .graceful else { return }
        (service.end, service.downtime) = (end, downtime)
        service.becomesNewPod = service.becomesNewPod || asNewPod && traits.isPod
        guard end != .graceful else { return }
        if end == .killedAlone, !traits.isPod { process?.worker.isWatched = false } else { killProcess() }
    }

    mutating func serviceHasEnded() {
        service.isUp = false
        write("the service has ended")
        if traits.isPod { killProcess() }
        guard service.becomesNewPod else { return }
        if clusterRecord != nil, folderRecord != clusterRecord { checker.noteLostRecord() }
        if pauseRequest != nil { checker.noteLostPauseRequest() }
        (folderRecord, pauseRequest) = (nil, nil)
        run?.loseJournal()
        // The replacement pod is scheduled at once, so it avoids the nodes of the current wave.
        let closed = cordoned.union(run?.rollout.currentWave?.nodes ?? [])
        let free = Self.nodes.filter { $0 != service.node && !closed.contains($0) }
        service.node = free.first { needs[run?.entry ?? ""]?.contains($0) != true } ?? free.last ?? service.node
    }
}
