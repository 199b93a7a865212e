import ClusterModel
import Execution
import Rollout

/// Checks the rules of unattended maintenance. Uses only what happens in the simulation, never the state of the code
/// under test.
struct MaintenanceRuleChecker {
    enum MaintenanceRule: CaseIterable {
        /// No work begins outside an allowed window. Nodes that are out of service may be finished.
        case window
        /// No work begins after the user or a gate has stopped the run.
        case stop
        /// No node is out of service unless a run is active or a notification was delivered.
        case notice
        /// Every window has exactly one outcome, which is correct and is delivered.
        case outcome
        /// An undisturbed window patches every node that it has time for, and no window patches a node twice.
        case progress
    }

    struct Violation: CustomStringConvertible {
        var rule: MaintenanceRule
        /// The time of the violation, in monotonic time.
        var at: Instant
        var description: String
    }

    /// The process that executes a run.
    struct RunProcessInfo {
        var entry: String
        var startedAt: Instant
        var isByService: Bool
        /// True if a service supervises the process and can stop it. Otherwise only the window from the run's start
        /// applies.
        var isWatched: Bool
        var window: SimulatedMaintenanceWindow?
    }

    enum WorkKind { case preparation, cordon, step, stepWhileStopping }

    /// How long the service may take to notice a settings edit or a clock change.
    private static let maxReactionTime: Duration = .seconds(15)
    /// How long the service may take to report an out-of-service node, while notifications are possible.
    private static let maxNotificationDelay: Duration = .minutes(3)

    let traits: MaintenanceSimulationOptions
    private(set) var violations: [Violation] = []
    /// The monotonic time. All times in this type are monotonic, except those of windows.
    private(set) var now = SimulatedMaintenanceWindow.start
    private(set) var clockShift = Duration.zero
    private(set) var entries: [SimulatedMaintenanceEntry]
    private var areUsable = true
    /// When the settings or the clock were changed last.
    private(set) var changedAt = Instant(milliseconds: 0)
    /// For each entry, the window that applies to the last process that the service started.
    private var givenWindows: [String: SimulatedMaintenanceWindow] = [:]
    private var stop: (since: Instant, isOnlyInFolder: Bool)?
    /// For each entry, when the service last started a process. `restsUntil` has the closing time of a window that the
    /// user has ended.
    private var startedAt: [String: Instant] = [:]
    private var restsUntil: [String: Instant] = [:]
    /// The out-of-service nodes, each with how long it has been unreported. The value is nil after a notification.
    private var out: [String: Duration?] = [:]
    var windows = MaintenanceWindowHistory()

    init(_ traits: MaintenanceSimulationOptions, _ entries: [SimulatedMaintenanceEntry]) {
        (self.traits, self.entries) = (traits, entries)
    }

    var wall: Instant { now + clockShift }
    /// True if only the user may continue the run.
    var isStopped: Bool { stop != nil }

    mutating func report(_ rule: MaintenanceRule, _ text: String) {
        violations.append(Violation(rule: rule, at: now, description: "\(rule): \(wall): \(text)"))
    }

    /// Advances the time. The parameters describe the state during that time.
    mutating func pass(to moment: Instant, troubles: Set<EnvironmentFault>, isServed: Bool, isAtWork: Bool) {
        let time = moment.since(now)
        now = moment
        if isAtWork { windows.busyUntil = now }
        if troubles.contains(.apiDown) { windows.apiDownUntil = now }
        if troubles.contains(.mirrorAway) { windows.mirrorDownUntil = now }
        // These three faults must not keep the other nodes from being patched.
        let isDisturbed = !troubles.isSubset(of: [.mirrorAway, .stuckPackage, .hooksDown])
        if isDisturbed || stop != nil || !isAtWork && !out.isEmpty || !isServed && time > .minutes(1) {
            noteDisturbance()
        }
        guard !out.isEmpty else { return }
        let couldNotify = isServed && !isAtWork && !troubles.contains(.hooksDown)
        for case (let node, let unreported?) in out {
            let total = couldNotify ? unreported + time : .zero
            if total > Self.maxNotificationDelay { report(.notice, "\(node) is out of service, and nobody is told") }
            out.updateValue(total > Self.maxNotificationDelay ? nil : total, forKey: node)
        }
    }

    // MARK: Settings and clock

    mutating func noteSettings(_ new: [SimulatedMaintenanceEntry], areUsable: Bool) {
        for old in entries where !new.contains(where: { $0.name == old.name && $0.window == old.window }) {
            windows.forget([old.name], from: wall, to: wall)
        }
        (entries, self.areUsable) = (new, areUsable)
        noteChange()
    }

    mutating func noteClock(setBy shift: Duration) {
        if shift < .zero { windows.forget(entries.map(\.name), from: wall + shift, to: wall) }
        clockShift += shift
        noteChange()
    }

    private mutating func noteChange() {
        (changedAt, restsUntil, windows.patchedNodes) = (now, [:], [])
    }

    // MARK: Processes

    /// - Parameter window: the window of the process. Nil to use the window of its entry.
    mutating func noteStart(
        for name: String,
        in window: SimulatedMaintenanceWindow?,
        isByService: Bool
    ) -> RunProcessInfo {
        windows.busyUntil = now
        if isByService {
            startedAt[name] = now
            givenWindows[name] = window ?? entries.first { $0.name == name }?.window
        } else {
            (stop, windows.patchedNodes) = (nil, [])
        }
        let window = givenWindows[name]
        return RunProcessInfo(
            entry: name,
            startedAt: now,
            isByService: isByService,
            isWatched: isByService,
            window: window
        )
    }

    /// Call when the user pauses the run, a gate closes, or a step fails.
    mutating func noteStop(isOnlyInFolder: Bool) {
        stop = (stop?.since ?? now, isOnlyInFolder && stop?.isOnlyInFolder != false)
    }

    /// Forgets a pause request that was lost with its pod before it was read. No program could obey it.
    mutating func noteLostPauseRequest() {
        if stop?.isOnlyInFolder == true { stop = nil }
        restsUntil = [:]
    }

    /// Call when a run ends. If it was aborted, or finished despite a pause, no other run may start in the same window.
    mutating func noteEnd(of name: String, isAbortByPerson: Bool) {
        defer { stop = nil }
        guard stop != nil || isAbortByPerson, let span = givenWindows[name]?.span(at: wall),
            let start = startedAt[name],
            start > changedAt, start + clockShift >= span.opening
        else { return }
        restsUntil[name] = span.closing
    }

    mutating func noteWork(_ work: WorkKind, on node: String, by worker: RunProcessInfo) {
        let isOut = out[node] != nil
        if let stop, !isOut || worker.startedAt > stop.since {
            report(.stop, "\(work) on \(node) after the run was stopped")
        }
        if let end = restsUntil[worker.entry], wall < end, worker.isByService {
            report(.stop, "\(work) on \(node) in a window that a person has ended")
        }
        // A run that the user starts may prepare its nodes before the window opens.
        if work == .preparation, !worker.isByService { return }
        if isOut, traits.onWindowClose == .finish || work != .step { return }
        if let reason = obstacle(for: worker, isOut: isOut) { report(.window, "\(work) on \(node), but \(reason)") }
    }

    /// Returns why the process may not start any work now. Nil if it may.
    private func obstacle(for worker: RunProcessInfo, isOut: Bool) -> String? {
        let entry = entries.first { $0.name == worker.entry }
        let isWatched = worker.isWatched && !isOut
        guard isWatched ? now > changedAt + Self.maxReactionTime : worker.startedAt > changedAt else {
            return nil
        }
        let window = isWatched ? entry?.window : worker.window
        if isWatched, entry == nil { return "its entry is gone" }
        guard let window, let span = window.span(at: wall) ?? window.span(at: wall + (.zero - Self.maxReactionTime))
        else {
            return "no window is open"
        }
        guard isWatched, let entry else { return nil }
        if !areUsable { return "its settings cannot be read, or a signer of its order was removed" }
        if entry.isPaused { return "its entry is paused" }
        if entry.skippedDays.isEmpty { return nil }
        // Work that has begun on an allowed day may go past midnight.
        let start = max(worker.startedAt + clockShift + (.zero - Self.maxReactionTime), span.opening)
        return entry.skippedDays.isSuperset(of: [start, wall].map(window.day)) ? "the day is in `skip`" : nil
    }

    // MARK: Nodes out of service

    mutating func noteCordon(of node: String, _ isCordoned: Bool) {
        if !isCordoned { out[node] = nil } else if out[node] == nil { out[node] = .zero }
    }

    mutating func noteHaltNotice() { for node in out.keys { out.updateValue(nil, forKey: node) } }

    mutating func noteDelivery(of notice: PendingHookNotification) {
        if let outcome = notice.outcome { return windows.undelivered[outcome] = false }
        for node in out.keys where notice.text.contains(node) || notice.text.contains("may still be out of service") {
            out.updateValue(nil, forKey: node)
        }
    }
}
