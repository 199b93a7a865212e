import ClusterModel
import Execution

/// The rule checker's record of maintenance windows, their outcomes and the nodes patched in them.
struct MaintenanceWindowHistory {
    struct WindowKey: Hashable {
        var entry: String
        var closing: Instant
    }

    struct NodePatchInWindow: Hashable {
        var window: WindowKey
        var node: String
    }

    /// The outcomes that were saved durably, in order.
    fileprivate(set) var outcomes: [MaintenanceWindowOutcome] = []
    fileprivate var known: Set<MaintenanceWindowOutcome> = []
    fileprivate var ended: Set<WindowKey> = []
    var undelivered: [MaintenanceWindowOutcome: Bool] = [:]
    /// For each entry, a wall clock time. Windows that open after it are not checked yet.
    fileprivate var checkedUntil: [String: Instant] = [:]
    /// Wall clock ranges in which a window may close twice, because of an edit or a clock change.
    fileprivate var repeated: [Range<Instant>] = []
    /// The time since which each node has needed maintenance, by entry and node.
    fileprivate var needs: [String: [String: Instant]] = [:]
    var patchedNodes: Set<NodePatchInWindow> = []
    /// The last time at which a run was active. The next two are the last times at which the API and the package mirror
    /// were down.
    var busyUntil = Instant(milliseconds: 0)
    var apiDownUntil = Instant(milliseconds: 0)
    var mirrorDownUntil = Instant(milliseconds: 0)
    fileprivate var disturbedUntil = Instant(milliseconds: 0)

    /// Call when windows were edited or the clock was set back. Their checks resume once the service has read the
    /// settings again.
    mutating func forget(_ entries: [String], from start: Instant, to end: Instant) {
        for entry in entries { checkedUntil[entry] = nil }
        repeated.append(start..<end + .hours(4))
    }
}

extension MaintenanceRuleChecker {
    mutating func noteDisturbance() { windows.disturbedUntil = now }

    /// Call when a pod ends before its record was saved in the cluster.
    mutating func noteLostRecord() { windows.patchedNodes = [] }

    mutating func notePatch(of entry: String, for nodes: [String]) {
        for node in nodes where windows.needs[entry]?[node] == nil { windows.needs[entry, default: [:]][node] = now }
    }

    mutating func notePatched(_ node: String, by worker: RunProcessInfo) {
        windows.needs[worker.entry]?[node] = nil
        guard worker.isWatched, worker.startedAt > changedAt, let span = worker.window?.span(at: wall),
            worker.startedAt + clockShift > span.opening
        else { return }
        let turn = MaintenanceWindowHistory.NodePatchInWindow(
            window: .init(entry: worker.entry, closing: span.closing),
            node: node
        )
        if !windows.patchedNodes.insert(turn).inserted { report(.progress, "\(node) is patched twice in one window") }
    }

    /// - Parameter outcomes: the outcomes in a record that survives a restart of the service and its pod.
    mutating func noteRecorded(_ outcomes: [MaintenanceWindowOutcome]) {
        guard outcomes.last != windows.outcomes.last else { return }
        for outcome in outcomes.reversed().prefix(while: { !windows.known.contains($0) }).reversed() {
            windows.known.insert(outcome)
            windows.outcomes.append(outcome)
            if windows.undelivered[outcome] == nil { windows.undelivered[outcome] = true }
            let isFirst = windows.ended.insert(.init(entry: outcome.maintenance, closing: outcome.closing)).inserted
            if !isFirst, !windows.repeated.contains(where: { $0.contains(outcome.closing) }) {
                report(.outcome, "a second outcome: \(outcome)")
            }
            guard outcome.result.isSuccess, let entry = entries.first(where: { $0.name == outcome.maintenance }),
                let span = entry.window.span(at: outcome.closing + .seconds(-1)), changedAt + clockShift < span.opening,
                let node = nodesInNeed(of: entry, since: span.opening).first
            else { continue }
            report(.outcome, "\(node) is not patched, but the outcome is \(outcome)")
        }
    }

    private func nodesInNeed(of entry: SimulatedMaintenanceEntry, since opening: Instant) -> [String] {
        windows.needs[entry.name, default: [:]].filter { $0.value + clockShift < opening }.keys.sorted()
    }

    /// Call after each check of the service. If nothing changed and the API was up during the check, every closed
    /// window must have an outcome.
    mutating func noteCheck(since start: Instant, couldReadSettings: Bool) {
        guard start > changedAt, start > windows.apiDownUntil else { return }
        for entry in entries {
            guard let judged = windows.checkedUntil[entry.name] else {
                if couldReadSettings { windows.checkedUntil[entry.name] = wall }
                continue
            }
            for span in entry.window.spans(after: judged) {
                guard span.closing <= start + clockShift else { break }
                windows.checkedUntil[entry.name] = span.closing
                if span.opening > judged { judge(span, of: entry) }
            }
        }
    }

    private mutating func judge(_ span: SimulatedMaintenanceWindow.OpenPeriod, of entry: SimulatedMaintenanceEntry) {
        if !windows.ended.contains(.init(entry: entry.name, closing: span.closing)) {
            report(.outcome, "the window of \(entry.name) that closed at \(span.closing) has no outcome")
        }
        // Allow 15 minutes after a disturbance, because the backoff after a failure can last 10 minutes.
        guard windows.disturbedUntil + clockShift + .minutes(15) < span.opening, !entry.isPaused, !entry.choosesNothing,
            entry.skippedDays.isEmpty, !windows.repeated.contains(where: { $0.contains(span.closing) })
        else { return }
        let isMirrorAway = windows.mirrorDownUntil + clockShift > span.opening
        if isMirrorAway, entry.haltsOnObstacle { return }
        let lastStart = max(windows.busyUntil + clockShift, span.opening)
        let time =
            traits.expectedTime + .minutes(2) + (windows.busyUntil + clockShift > span.opening ? traits.soak : .zero)
        let nodes = nodesInNeed(of: entry, since: span.opening).filter {
            !isMirrorAway || $0 != SimulatedMaintenanceEnvironment.faultyNode
        }
        guard lastStart + time < span.closing, let node = nodes.first else { return }
        report(.progress, "the quiet window of \(entry.name) that closed at \(span.closing) has not patched \(node)")
    }

    /// - Parameter hasHooks: true if the hook was reachable at the end.
    mutating func noteEndOfTime(hasHooks: Bool) {
        guard hasHooks else { return }
        for outcome in windows.outcomes where windows.undelivered[outcome] == true {
            report(.outcome, "the hook has not got \(outcome)")
        }
    }
}
