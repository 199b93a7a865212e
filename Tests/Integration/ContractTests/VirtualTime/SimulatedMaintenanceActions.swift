import ClusterModel
import Config
import Execution
import Orders
import PlanModel
import Rollout
import Scheduler
import Simulation
import Support
import Synchronization

/// Connects one service process to the simulated environment. Behaves like `ScheduledMaintenanceSubprocessRunner`.
final class SimulatedMaintenanceActions: MaintenanceSchedulerDependencies, WallClock {
    private let world: MaintenanceSimulation
    private let number: Int
    private let planned = Mutex<(entry: SimulatedMaintenanceEntry, nodes: [String])?>(nil)
    private let checkedAt = Mutex(SimulatedMaintenanceWindow.start)

    init(_ world: MaintenanceSimulation) { (self.world, number) = (world, world.site { $0.service.number }) }

    /// Runs `body` on the environment. Throws if this process was killed, so that it has no further effect.
    func call<Value: Sendable>(_ body: (inout SimulatedMaintenanceEnvironment) throws -> Value) throws -> Value {
        try world.site { site in
            if let left = site.service.callsLeft {
                site.service.callsLeft = left > 1 ? left - 1 : nil
                if left == 1 {
                    site.endService(.killed, for: .seconds(10), asNewPod: true)
                    site.checker.noteDisturbance()
                }
            }
            guard site.service.number == number, site.service.end ?? .graceful == .graceful else {
                throw CancellationError()
            }
            return try body(&site)
        }
    }

    func wait(_ time: Duration) async throws { try await world.stage.sleep(until: world.stage.now + time) }

    // MARK: Time

    var now: Instant { world.site { $0.wall } }
    var clockShift: Duration { world.site { $0.clockShift } }
    func recordPoll(at now: Instant) { checkedAt.withLock { $0 = world.stage.now } }

    /// Sleeps until `instant`. To save time, also skips up to an hour in which no incident is due.
    func sleep(until instant: Instant) async throws {
        let (time, start) = (instant.since(now), world.stage.now)
        let change = world.site { $0.changedAt + time * 2 >= start ? start : $0.nextIncident }
        let quiet = min(change ?? start + .hours(1), start + .hours(1))
        try await world.stage.sleep(until: (quiet > start + time ? quiet : start) + time)
    }

    /// Runs the loop of `evenkeel maintain` or the agent. Skips the checks of each minute while nothing changes.
    func serve() async throws {
        var maintenance = MaintenanceScheduler(self, time: self)
        while true {
            if try call({ $0.traits.hasOrder }) { maintenance = MaintenanceScheduler(self, time: self) }
            let next = try await maintenance.reconcile()
            let lastCheck = checkedAt.withLock { $0 }
            let wake = try call { site in
                site.checker.noteCheck(
                    since: lastCheck,
                    couldReadSettings: site.changedAt < lastCheck && site.isReadable
                )
                let due = site.now + next.since(site.wall)
                let change = site.changedAt >= lastCheck ? site.now : site.nextMoment
                return change.map { min(due, $0 + MaintenanceScheduler.pollInterval) } ?? due
            }
            try await world.stage.sleep(until: wake)
        }
    }

    // MARK: Settings, record and notices

    func entries() async throws -> [ScheduledMaintenance] {
        try call { site in
            if site.has(.unreadableSettings) { throw UserError("the settings cannot be read") }
            if site.has(.signerRemoved) { throw WorkOrderRejectedError("1 of 2 people have signed who may sign now") }
            return site.entries.map { entry in
                var settings = ScheduledMaintenanceSettings(name: entry.name, playbook: "patch-\(entry.playbook).yaml")
                (settings.windows, settings.isPaused) = ([entry.window.settings], entry.isPaused)
                (settings.skippedDays, settings.onObstacle) = (entry.skippedDays, entry.haltsOnObstacle ? .halt : .skip)
                return ScheduledMaintenance(
                    settings,
                    entry.window.schedule,
                    orderSerial: site.traits.hasOrder ? site.order : nil
                )
            }
        }
    }

    func loadRecord() async throws -> UnattendedMaintenanceState {
        try call { site in
            if let record = site.folderRecord { return record }
            if site.traits.isPod { try site.requireAPI() }
            return site.clusterRecord ?? UnattendedMaintenanceState()
        }
    }

    func save(_ record: UnattendedMaintenanceState) async throws {
        try call { site in
            site.folderRecord = record
            if site.traits.isPod {
                try site.requireAPI()
                site.clusterRecord = record
            }
            site.checker.noteRecorded(record.outcomes)
        }
    }

    func hooks(for event: String) -> [String] { ["pager"] }
    func log(_ text: String) { world.site { $0.write("log: \(text)") } }

    func deliver(_ notice: PendingHookNotification, to hook: String) async -> Bool {
        guard (try? await wait(.seconds(1))) != nil else { return false }
        let isTaken = try? call { site in
            if site.has(.hooksDown) { return false }
            site.notices.append(notice)
            site.checker.noteDelivery(of: notice)
            return true
        }
        return isTaken == true
    }

    // MARK: Runs

    var pauseRequest: String? { world.site { $0.pauseRequest } }
    func clearPauseRequest() throws { try call { $0.pauseRequest = nil } }

    func lastRun() async throws -> UnattendedRunSummary? {
        try call { site in
            let isAtWork = site.process != nil
            if !isAtWork, site.traits.isPod || site.run?.isOver == false { try site.requireAPI() }
            return site.run?.summary(isAtWork: isAtWork)
        }
    }

    func isCurrent(_ run: UnattendedRunSummary, for entry: ScheduledMaintenance) async throws -> Bool {
        try call { site in
            try site.requirePlaybook(of: entry.entry.name)
            return site.run.map { "patch-\($0.playbook).yaml" } == entry.entry.playbook
        }
    }

    func plan(_ scheduled: ScheduledMaintenance, excluding served: [String]) async throws -> MaintenancePlanSummary {
        let entry = try call { site in site.entries.first { $0.name == scheduled.entry.name } }
        try await wait(.seconds(10))
        guard let entry else { throw UserError("the entry is gone") }
        let plan = try call { try $0.plan(entry, but: served) }
        planned.withLock { $0 = (entry, plan.nodes) }
        return plan
    }

    func pendingUpdates(of entry: ScheduledMaintenance) async throws -> PlannedUpdates? {
        try call { $0.pendingUpdates(of: entry.entry.name) }
    }

    func run(_ entry: ScheduledMaintenance) async throws { try await run(entry, terms: Self.terms(of: entry)) }

    func run(_ entry: ScheduledMaintenance, terms: RunStartSettings) async throws {
        guard let plan = planned.withLock({ $0 }) else { throw UserError("nothing was planned") }
        try await execute(
            .init(aim: .run(plan.entry, nodes: plan.nodes), terms: terms, window: Self.window(of: entry))
        )
    }

    func resume(_ run: UnattendedRunSummary, of entry: ScheduledMaintenance?, startsWaves: Bool) async throws {
        guard let stopped = try call({ $0.run }) else { throw UserError("no run waits") }
        if !stopped.isLocal {
            guard let entry, try await isCurrent(run, for: entry) else { throw UserError("it has another playbook") }
        }
        let (terms, window) = entry.map { (Self.terms(of: $0), Self.window(of: $0)) } ?? (stopped.terms, stopped.window)
        try await execute(.init(aim: .resume, terms: terms, window: window, startsNoWave: !startsWaves))
    }

    func discard(_ run: UnattendedRunSummary) async throws {
        guard let stopped = try call({ $0.run }), stopped.isLocal else { return }
        try await execute(.init(aim: .abort, terms: stopped.terms, window: stopped.window))
    }

    /// In this simulation, a run ends together with its service.
    func stop(_ run: UnattendedRunSummary) -> Bool { false }

    private static func terms(of entry: ScheduledMaintenance) -> RunStartSettings {
        RunStartSettings(
            windows: entry.entry.windows.map(\.text),
            maintenance: entry.entry.name,
            order: entry.orderSerial
        )
    }

    private static func window(of entry: ScheduledMaintenance) -> SimulatedMaintenanceWindow? {
        SimulatedMaintenanceWindow.allCases.first { [$0.settings] == entry.entry.windows }
    }

    /// Starts a process and waits for its end. On cancellation, asks it to stop and still waits.
    func execute(_ launch: SimulatedMaintenanceEnvironment.ProcessLaunch) async throws {
        try await wait(.seconds(3))
        let start = world.stage.now
        try call { try $0.launch(launch) }
        do { try await awaitProcess(of: start) } catch {
            try call { if $0.process?.worker.startedAt == start { $0.askToStop(.service) } }
            try await Task(executorPreference: world.stage) { try await self.awaitProcess(of: start) }.value
            throw error
        }
    }

    private func awaitProcess(of start: Instant) async throws {
        while let moment = world.site({ site -> Instant? in
            let isAlive = site.service.number == number && site.service.end ?? .graceful == .graceful
            return isAlive && site.process?.worker.startedAt == start ? site.nextMoment ?? site.now + .days(1) : nil
        }) {
            try await world.stage.sleep(until: moment)
        }
    }
}

extension SimulatedMaintenanceEnvironment {
    fileprivate func requireAPI() throws { if has(.apiDown) { throw UserError("the API does not answer") } }

    fileprivate func requirePlaybook(of name: String) throws {
        if has(.playbookMissing), name == "patches" { throw UserError("its playbook cannot be read") }
    }

    /// Simulates planning. A service in a pod plans its own node last, in a separate plan.
    fileprivate func plan(_ entry: SimulatedMaintenanceEntry, but served: [String]) throws -> MaintenancePlanSummary {
        try requirePlaybook(of: entry.name)
        try requireAPI()
        let chosen = entry.choosesNothing ? [] : Self.nodes.filter { !served.contains($0) }
        var plan = MaintenancePlanSummary(nodes: [], blockingFindings: [])
        (plan.usesNeededScript, plan.playbookDigest) = (traits.asksNodes, "\(entry.name) \(entry.playbook)")
        for node in chosen {
            if has(.keyRefused) || has(.mirrorAway) && node == Self.faultyNode {
                plan.blockingFindings.append(
                    "\(node): \(has(.keyRefused) ? "the SSH key is refused" : "its mirror is away")"
                )
                plan.blockedNodes.append(node)
            } else if traits.asksNodes, needs[entry.name]?.contains(node) != true {
                plan.upToDate.append(node)
            } else {
                plan.nodes.append(node)
            }
        }
        plan.isUnknown = plan.nodes.isEmpty && !plan.blockingFindings.isEmpty
        if traits.isPod, chosen.contains(service.node), plan.nodes.contains(where: { $0 != service.node }) {
            plan.nodes.removeAll { $0 == service.node }
            plan.hasMoreParts = true
        }
        return plan
    }
}
