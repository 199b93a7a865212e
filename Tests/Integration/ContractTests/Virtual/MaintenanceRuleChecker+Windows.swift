import ClusterModel
import Execution

/// What the judge knows of windows, their outcomes and the patches in them.
struct MaintenanceWindowHistory {
    struct WindowKey: Hashable {
        var entry: String
        var closing: Instant
    }

    struct NodePatchInWindow: Hashable {
        var window: WindowKey
        var node: String
    }

    /// The outcomes that were recorded for good, in their order.
    fileprivate(set) var outcomes: [MaintenanceWindowOutcome] = []
    fileprivate var known: Set<MaintenanceWindowOutcome> = []
    fileprivate var ended: Set<WindowKey> = []
    var undelivered: [MaintenanceWindowOutcome: Bool] = [:]
    /// By entry: the windows that open after this time of the clock are still to be judged.
    fileprivate var checkedUntil: [String: Instant] = [:]
    /// Windows that close in these times of the clock may come twice.
    fileprivate var repeated: [Range<Instant>] = []
    /// By entry and node: since when it has needed the maintenance.
    fileprivate var needs: [String: [String: Instant]] = [:]
    var patchedNodes: Set<NodePatchInWindow> = []
    /// The last moments at which a process was at work, the API or a mirror was away, and anything else was wrong.
    var busyUntil = Instant(milliseconds: 0)
    var apiDownUntil = Instant(milliseconds: 0)
    var mirrorDownUntil = Instant(milliseconds: 0)
    fileprivate var disturbedUntil = Instant(milliseconds: 0)

    /// Windows were edited, or the clock was set back. They count again once the service has seen them.
    mutating func forget(_ entries: [String], from start: Instant, to end: Instant) {
        for entry in entries { checkedUntil[entry] = nil }
        repeated.append(start..<end + .hours(4))
    }
}

extension MaintenanceRuleChecker {
    mutating func noteDisturbance() { windows.disturbedUntil = now }

    /// A pod has ended with a record that the API had not taken.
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

    /// - Parameter outcomes: those of a record that outlives the service and its pod.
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

    /// After a look in which nothing has changed and the API has answered, all windows that had closed must have an outcome.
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
        // The pause after a failure may last ten minutes.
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

    /// - Parameter hasHooks: the hook was up at the end.
    mutating func noteEndOfTime(hasHooks: Bool) {
        guard hasHooks else { return }
        for outcome in windows.outcomes where windows.undelivered[outcome] == true {
            report(.outcome, "the hook has not got \(outcome)")
        }
    }
}
