import ClusterModel
import Execution
import Rollout

/// Judges unattended maintenance by what happens at the site. It never asks the code under test what it has meant.
struct MaintenanceRuleChecker {
    enum MaintenanceRule: CaseIterable {
        /// No work begins outside an allowed window. Nodes that are out of service may be finished.
        case window
        /// No work begins after a person or a gate has said stop.
        case stop
        /// No node is out of service without a process at work or a delivered notice.
        case notice
        /// Every window has one outcome, which is true and is delivered.
        case outcome
        /// A quiet window patches every node that it has time for, and no window patches a node twice.
        case progress
    }

    struct Violation: CustomStringConvertible {
        var rule: MaintenanceRule
        /// By the time that passes.
        var at: Instant
        var description: String
    }

    /// A run's process.
    struct RunProcessInfo {
        var entry: String
        var startedAt: Instant
        var isByService: Bool
        /// A service is there to stop it. Otherwise only the window that the run was given holds.
        var isWatched: Bool
        var window: SimulatedMaintenanceWindow?
    }

    enum WorkKind { case preparation, cordon, step, stepWhileStopping }

    /// How long the service may take to notice an edit or a set clock.
    private static let maxReactionTime: Duration = .seconds(15)
    /// How long a service that could tell of a node may take to do so.
    private static let maxNotificationDelay: Duration = .minutes(3)

    let traits: MaintenanceSimulationOptions
    private(set) var violations: [Violation] = []
    /// The time that passes. All moments here are in this time, but those of windows.
    private(set) var now = SimulatedMaintenanceWindow.start
    private(set) var clockShift = Duration.zero
    private(set) var entries: [SimulatedMaintenanceEntry]
    private var areUsable = true
    /// When the settings or the clock were changed last.
    private(set) var changedAt = Instant(milliseconds: 0)
    /// By entry: the window that the service's last process was meant to have.
    private var givenWindows: [String: SimulatedMaintenanceWindow] = [:]
    private var stop: (since: Instant, isOnlyInFolder: Bool)?
    /// By entry: when the service last started a process, and the closing of a window that a person has ended.
    private var startedAt: [String: Instant] = [:]
    private var restsUntil: [String: Instant] = [:]
    /// The nodes that are out of service, each with how long nobody has been told; nil once somebody was.
    private var out: [String: Duration?] = [:]
    var windows = MaintenanceWindowHistory()

    init(_ traits: MaintenanceSimulationOptions, _ entries: [SimulatedMaintenanceEntry]) {
        (self.traits, self.entries) = (traits, entries)
    }

    var wall: Instant { now + clockShift }
    /// Only a person may continue the run.
    var isStopped: Bool { stop != nil }

    mutating func report(_ rule: MaintenanceRule, _ text: String) {
        violations.append(Violation(rule: rule, at: now, description: "\(rule): \(wall): \(text)"))
    }

    /// Lets time pass in which the site was as the parameters say.
    mutating func pass(to moment: Instant, troubles: Set<EnvironmentFault>, isServed: Bool, isAtWork: Bool) {
        let time = moment.since(now)
        now = moment
        if isAtWork { windows.busyUntil = now }
        if troubles.contains(.apiDown) { windows.apiDownUntil = now }
        if troubles.contains(.mirrorAway) { windows.mirrorDownUntil = now }
        // These must keep no other node from its patch.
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

    // MARK: Processes and their work

    /// - Parameter window: nil where the process was given none, so that it should keep to that of its entry.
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

    /// A person has paused the run, a gate has closed, or a step has failed.
    mutating func noteStop(isOnlyInFolder: Bool) {
        stop = (stop?.since ?? now, isOnlyInFolder && stop?.isOnlyInFolder != false)
    }

    /// No program can follow a pause that was lost with its pod before anything had read it.
    mutating func noteLostPauseRequest() {
        if stop?.isOnlyInFolder == true { stop = nil }
        restsUntil = [:]
    }

    /// A run that was aborted, or has finished in spite of a pause, is not followed by another in the same window.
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
        // A run that a person starts prepares its nodes ahead of the window.
        if work == .preparation, !worker.isByService { return }
        if isOut, traits.onWindowClose == .finish || work != .step { return }
        if let reason = obstacle(for: worker, isOut: isOut) { report(.window, "\(work) on \(node), but \(reason)") }
    }

    /// Why the worker may begin nothing now.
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
        for node in out.keys where notice.text.contains(node) || notice.text.contains("may be out of service") {
            out.updateValue(nil, forKey: node)
        }
    }
}
