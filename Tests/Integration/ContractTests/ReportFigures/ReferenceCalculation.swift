import Availability
import ClusterModel
import PlanModel
import Rollout

/// Computes every report figure of a simulated run independently of the product. Cuts the time at every change, and
/// evaluates each slice separately.
struct ReferenceCalculation {
    private(set) var slices: [TimeSlice]
    var nodeTimelines: [String: ReferenceNodeTimeline]
    /// The periods in which a node was cordoned without an event of the run, by node.
    private var externalCordons: [String: [(from: Int64, to: Int64)]] = [:]
    let apps: [String]
    /// The start and end times of the run.
    let run: (from: Int64, to: Int64)
    let simulation: RandomIncidentSimulation
    /// The window of the availability objective, in milliseconds.
    let window: Int64 = 1_800_000

    /// Prepares the calculation for a report from `start` to `end`.
    init(_ simulation: RandomIncidentSimulation, from start: Int64, to end: Int64) {
        let chronicle = simulation.chronicle
        let events = simulation.events
        let conclusion = Self.end(of: events)
        let runEnd = conclusion ?? Self.lastEntry(of: simulation)
        var passages: [String: ReferenceNodeTimeline] = [:]
        for name in simulation.plan.waves.flatMap(\.nodes) {
            passages[name] = ReferenceNodeTimeline(
                name,
                events,
                simulation.chronicle.samples,
                end: runEnd,
                now: simulation.end.milliseconds
            )
        }
        self.simulation = simulation
        self.nodeTimelines = passages
        run = (min(simulation.runStart.milliseconds, events.first?.at.milliseconds ?? .max), runEnd)
        apps = Set(chronicle.states.flatMap(\.apps.keys)).sorted()

        let (runPeriods, watcherPeriods) = (chronicle.runWatchPeriods, chronicle.watcher.watchPeriods)
        var cuts = Set([start, end, end - window, run.from, run.to])
        cuts.formUnion(chronicle.states.map(\.at.milliseconds))
        for absence in passages.values.flatMap(\.cordonPeriods) { cuts.formUnion([absence.from, absence.to]) }
        for period in runPeriods + watcherPeriods {
            cuts.formUnion([period.start.milliseconds, period.end.milliseconds])
        }
        let ordered = cuts.sorted()
        var looks = chronicle.states[...]
        slices = zip(ordered, ordered.dropFirst()).compactMap { from, to -> TimeSlice? in
            while let next = looks.dropFirst().first, next.at.milliseconds <= from { looks.removeFirst() }
            guard let look = looks.first, look.at.milliseconds <= from else { return nil }
            let at = Instant(milliseconds: from)
            return TimeSlice(
                from: from,
                to: to,
                isSeenByRun: runPeriods.contains { $0.start <= at && at < $0.end },
                isSeenByWatcher: watcherPeriods.contains { $0.start <= at && at < $0.end },
                state: look
            )
        }
        markOutOfServiceNodes()
    }

    /// Marks in each slice the nodes that were out of service. A node that the run left cordoned is back when a watcher
    /// sees it uncordoned.
    private mutating func markOutOfServiceNodes() {
        for (name, passage) in nodeTimelines {
            var passage = passage
            for (place, absence) in passage.cordonPeriods.enumerated() where absence.back > absence.to {
                passage.cordonPeriods[place].back = returnSeen(of: name, after: absence)
            }
            nodeTimelines[name] = passage
            markOutOfService(name, passage.cordonPeriods.map { ($0.from, $0.back) })
        }
        for name in Set(slices.flatMap(\.state.cordoned)) {
            let own = nodeTimelines[name]?.cordonPeriods ?? []
            let others = cordonsSeen(of: name).filter { cordon in
                !own.contains { $0.from - 5000 <= cordon.from && cordon.from < $0.back }
            }
            externalCordons[name] = others
            markOutOfService(name, others)
        }
    }

    private mutating func markOutOfService(_ node: String, _ times: [(from: Int64, to: Int64)]) {
        for time in times {
            for index in slices.indices where time.from <= slices[index].from && slices[index].from < time.to {
                slices[index].out.insert(node)
            }
        }
    }

    /// Returns the periods in which the watcher saw the node cordoned.
    private func cordonsSeen(of node: String) -> [(from: Int64, to: Int64)] {
        var cordons: [(from: Int64, to: Int64)] = []
        var wasCordoned = false
        for slice in slices where slice.isSeenByWatcher {
            let isCordoned = slice.state.cordoned.contains(node)
            if isCordoned, wasCordoned { cordons[cordons.count - 1].to = slice.to }
            if isCordoned, !wasCordoned { cordons.append((slice.from, slice.to)) }
            wasCordoned = isCordoned
        }
        return cordons
    }

    /// Returns when the watcher saw the node uncordoned. Ignores the first five seconds after the cordon, in which the
    /// data may be stale.
    private func returnSeen(of node: String, after absence: ReferenceNodeTimeline.CordonPeriod) -> Int64 {
        let isBack = slices.map { $0.isSeenByWatcher && !$0.state.cordoned.contains(node) }
        let first = max(absence.to, absence.from + 5000)
        guard var place = slices.indices.first(where: { slices[$0].to > first && isBack[$0] }) else {
            return absence.back
        }
        while place > 0, isBack[place - 1] { place -= 1 }
        return max(absence.to, slices[place].from)
    }

    /// Returns the time of the run's last halt or finish. Nil if there is none, or the run was resumed after it.
    private static func end(of events: [TimestampedRunEvent]) -> Int64? {
        guard let last = events.last(where: { ["halted", "finished", "resumed"].contains($0.event.enumCaseName) })
        else {
            return nil
        }
        return last.event.enumCaseName == "resumed" ? nil : last.at.milliseconds
    }

    /// Returns the time of the run's last event or health sample.
    private static func lastEntry(of night: RandomIncidentSimulation) -> Int64 {
        let times = [night.events.last?.at, night.chronicle.samples.last?.at].compactMap(\.self)
        return max(night.runStart, times.max() ?? night.runStart).milliseconds
    }

    /// Returns the apps that a report on this period includes.
    func apps(from start: Int64, to end: Int64) -> [String] {
        apps.filter { app in
            let seen = slices.filter { $0.from >= start && $0.to <= end && $0.isObserved }
            return seen.isEmpty || seen.contains { ($0.state.apps[app]?.wanted ?? 0) > 0 }
        }
    }

    /// Returns the nodes that existed in this period, were temporarily missing, or were out of service.
    func nodes(from start: Int64, to end: Int64) -> [String] {
        Set(slices.flatMap(\.state.nodes.keys)).filter { node in
            let inside = slices.filter { $0.from >= start && $0.to <= end }
            let seen = inside.filter(\.isSeenByWatcher)
            let last = lastSeen(of: node)
            return seen.isEmpty || inside.contains { $0.out.contains(node) }
                || seen.contains { $0.state.nodes[node] != nil || $0.from < last }
        }.sorted()
    }

    private func lastSeen(of node: String) -> Int64 {
        slices.last { $0.isSeenByWatcher && $0.state.nodes[node] != nil }?.from ?? .min
    }

    /// Returns the availability sums of an app for the time in which it existed.
    func presentSums(app: String, from start: Int64, to end: Int64) -> AvailabilitySums {
        let time = presence(of: app, from: start, to: end)
        return sums(app: app, from: time.from, to: time.to)
    }

    /// Returns the availability sums of a node for the time in which it existed.
    func presentSums(node: String, from start: Int64, to end: Int64) -> AvailabilitySums {
        let time = presence(ofNode: node, from: start, to: end)
        return sums(node: node, from: time.from, to: time.to)
    }

    func sums(app: String, from start: Int64, to end: Int64) -> AvailabilitySums {
        let first = firstSeen(of: app)
        return AvailabilitySums(
            slices,
            from: start,
            to: end,
            availability: { slice in
                if slice.from < first { return .unknown }
                if !slice.isObserved { return .unobserved }
                return slice.state.apps[app].map { $0.healthy == 0 && $0.wanted > 0 } ?? false ? .down : .up
            },
            isBelow: { slice in
                slice.isObserved && slice.state.budgets[app].map { $0.healthy < $0.wanted } ?? false
            },
            maintenance: plannedPeriods(of: app)
        )
    }

    /// Returns when the app was first observed. The run records at once, but the watcher counts only within its saved
    /// periods.
    private func firstSeen(of app: String) -> Int64 {
        let runBegin = simulation.chronicle.runWatchPeriods.first?.start.milliseconds ?? .max
        return min(runBegin, watchBegin { $0.apps[app] != nil })
    }

    /// Returns the period in which the app wanted pods, extended over the unobserved time before and after it.
    func presence(of app: String, from start: Int64, to end: Int64) -> (from: Int64, to: Int64) {
        let first = firstSeen(of: app)
        let seen = slices.filter { $0.from >= start && $0.to <= end && $0.isObserved }
        let isThere = seen.map { $0.from >= first && ($0.state.apps[app]?.wanted ?? 0) > 0 }
        return presence(seen, isThere, from: start, to: end)
    }

    /// Returns the period in which the node may have existed. Only the watcher records nodes, but before its first
    /// record the run's observed time also counts as absence.
    private func presence(ofNode node: String, from start: Int64, to end: Int64) -> (from: Int64, to: Int64) {
        let first = watchBegin { $0.nodes[node] != nil }
        let last = lastSeen(of: node)
        let seen = slices.filter {
            $0.from >= start && $0.to <= end && ($0.from < first ? $0.isObserved : $0.isSeenByWatcher)
        }
        let isThere = seen.map { $0.from >= first && $0.from <= last }
        return presence(seen, isThere, from: start, to: end)
    }

    private func presence(
        _ seen: [TimeSlice],
        _ isThere: [Bool],
        from start: Int64,
        to end: Int64
    ) -> (from: Int64, to: Int64) {
        guard let come = isThere.firstIndex(of: true), let last = isThere.lastIndex(of: true) else {
            return (seen.isEmpty ? start : end, end)
        }
        return (come > 0 ? seen[come - 1].to : start, last + 1 < seen.count ? seen[last + 1].from : end)
    }

    /// Returns the moves of an app, without each outage that a failed node has prolonged. Such an outage began with a
    /// move from that node, and outlasted the failure by a minute, or until the node's uncordon.
    private func plannedPeriods(of app: String) -> [(from: Int64, to: Int64)] {
        let first = firstSeen(of: app)
        let seen = slices.filter { $0.isObserved && $0.from >= first }
        func isUp(_ slice: TimeSlice) -> Bool { slice.state.apps[app].map { $0.healthy > 0 || $0.wanted == 0 } ?? true }
        var periods = moves(of: app)
        for (place, entry) in simulation.events.enumerated() {
            let failure = entry.at.milliseconds
            guard case .nodeFailed(let node, _, _) = entry.event,
                let index = seen.firstIndex(where: { $0.from <= failure && failure < $0.to }), !isUp(seen[index])
            else { continue }
            let start = seen[seen[..<index].lastIndex(where: isUp).map { $0 + 1 } ?? 0].from
            let end = seen[index...].first(where: isUp)?.from ?? .max
            let uncordon = simulation.events[place...].first { $0.event == .uncordoned(node: node) }
            guard end > min(failure + 60_000, uncordon?.at.milliseconds ?? .max),
                moves(of: app, from: node).contains(where: { $0.from <= start && start < $0.to })
            else { continue }
            let before = periods.map { (from: $0.from, to: min($0.to, start)) }
            let after = periods.map { (from: max($0.from, end), to: $0.to) }
            periods = (before + after).filter { $0.from < $0.to }
        }
        return periods
    }

    /// Returns the planned maintenance periods of an app. Each lasts from an eviction until as many pods as before were
    /// seen healthy. It ends at most 15 minutes after the run's work on the node. The loss of the pod may be seen
    /// 5 seconds before the eviction, or 5 seconds after the pod is gone.
    private func moves(of app: String, from node: String? = nil) -> [(from: Int64, to: Int64)] {
        let slack: Int64 = 5000
        let first = firstSeen(of: app)
        let seen = slices.filter { $0.isObserved && $0.from >= first }
        return simulation.events.enumerated().compactMap { place, entry in
            let uid: String
            switch entry.event {
            case .evictionAdmitted(_, let pod, let id) where pod.name.hasPrefix(app + "-"): uid = id
            case .deletionAdmitted(_, let pod, let id, _) where pod.name.hasPrefix(app + "-"): uid = id
            default: return nil
            }
            if let node, entry.event.node != node { return nil }
            let asked = entry.at.milliseconds
            let before = seen.filter { $0.to > asked - slack && $0.from <= asked }
                .map { $0.state.apps[app]?.healthy ?? 0 }.max()
            if before == 0 { return nil }
            let end = simulation.events.dropFirst(place).first {
                if case .podGone(_, _, uid) = $0.event { true } else { false }
            }
            let gone = (end?.at.milliseconds ?? asked) + slack
            func isHealthy(_ slice: TimeSlice) -> Bool {
                let (healthy, wanted) = slice.state.apps[app].map { ($0.healthy, $0.wanted) } ?? (0, 0)
                return healthy >= wanted || before.map { healthy >= $0 } ?? false
            }
            let lastHealthy = seen.last { $0.from <= asked && isHealthy($0) }?.to ?? .min
            let loss = seen.first { $0.to > max(lastHealthy, asked - slack) && $0.from <= gone && !isHealthy($0) }
            let earliestEnd = loss?.from ?? gone
            let healed = seen.first { $0.to > earliestEnd && isHealthy($0) }
            let limit = lastWork(after: place) + 900_000
            return (asked - slack, min(limit, healed.map { max($0.from, earliestEnd) } ?? limit))
        }
    }

    /// Returns when the run finished with the node of this event, or stopped.
    private func lastWork(after place: Int) -> Int64 {
        let events = simulation.events
        let node = events[place].event.node
        for (entry, next) in zip(events.dropFirst(place), events.dropFirst(place + 1)) {
            let word = next.event.enumCaseName
            if ["sessionStarted", "resumed"].contains(word) { return entry.at.milliseconds }
            let isBack =
                ["uncordoned", "leftCordoned", "skipped", "retired", "deleted"].contains(word)
                && next.event.node == node
            if isBack || ["halted", "finished", "aborted"].contains(word) { return next.at.milliseconds }
        }
        return events[events.count - 1].at.milliseconds
    }

    /// Returns the availability sums of a node. Only the watcher observes nodes.
    private func sums(node: String, from start: Int64, to end: Int64) -> AvailabilitySums {
        let first = watchBegin { $0.nodes[node] != nil }
        let last = lastSeen(of: node)
        return AvailabilitySums(
            slices,
            from: start,
            to: end,
            availability: { slice in
                if slice.from < first { return .unknown }
                if !slice.isSeenByWatcher { return .unobserved }
                // A missing node counts as down if it comes back later.
                return slice.state.nodes[node] ?? (slice.from > last) ? .up : .down
            },
            maintenance: (nodeTimelines[node]?.cordonPeriods.map { (from: $0.from, to: $0.to + 5000) } ?? [])
                + externalCordons[node, default: []].map { (from: $0.from, to: $0.to + 5000) }
        )
    }

    /// Returns the start of the first saved watch time after the watcher saw a matching state. This includes a state
    /// seen just before the watcher was killed.
    private func watchBegin(of has: (TrueClusterState) -> Bool) -> Int64 {
        let periods = simulation.chronicle.watcher.watchPeriods
        let sight = simulation.chronicle.states.first { look in
            has(look) && periods.contains { $0.start == look.at || $0.start < look.at && look.at < $0.end }
        }
        guard let sight else { return .max }
        return slices.first { $0.isSeenByWatcher && $0.from >= sight.at.milliseconds }?.from ?? .max
    }
}
