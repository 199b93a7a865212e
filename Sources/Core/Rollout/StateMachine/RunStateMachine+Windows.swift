package import ClusterModel
import Planning

/// Waiting for the maintenance window.
extension RunStateMachine {
    /// Nil where the wave may start now; else what to do until it may.
    mutating func awaitWindow(for wave: Wave, _ view: LiveCluster) -> [RunEffect]? {
        opening = nil
        if outline.startsNoWave { return haltUntilWindow(wave, "wave \(wave.number) does not start now") }
        guard !outline.windows.isAlwaysOpen else { return nil }
        let duration = expectedTime(of: wave, view)
        guard let start = outline.windows.start(for: duration, from: now) else {
            let reason =
                "wave \(wave.number) is expected to take \(DurationFormatter.text(duration)), longer than every maintenance window"
            return [.record(.halted(reason: reason))]
        }
        if start <= now { return nil }
        waitingSince = nil
        opening = start
        let reason =
            "wave \(wave.number) waits for the maintenance window that opens at \(outline.windows.text(start))"
        if outline.isUnattended { return haltUntilWindow(wave, reason) }
        return (holding == reason ? [] : [.record(.held(reason: reason))]) + [.wake(at: start)]
    }

    /// An unattended run ends its process instead of sleeping. Nodes that are out of service are finished first.
    private func haltUntilWindow(_ wave: Wave, _ reason: String) -> [RunEffect] {
        let isFinishing = wave.nodes.contains { node in
            (nodes[node]?.mayBeOut == true || nodes[node]?.phase == .admitted) && !isThrough(node)
        }
        return isFinishing || !isAtRest ? [] : [.record(.halted(reason: reason, code: .awaitsWindow))]
    }

    /// An unattended run does not watch a healthy canary past the closing. The process that continues it looks again.
    ///
    /// - Returns: nil where the run may wait for the end of the soak.
    func haltInSoak(until end: Instant, _ wave: Wave, _ view: LiveCluster) -> [RunEffect]? {
        guard outline.isUnattended, now < end, canaryTrouble(in: view) == nil else { return nil }
        let endsInWindow = outline.windows.isAlwaysOpen || outline.windows.closing(after: now).map { end < $0 } == true
        if endsInWindow, !outline.startsNoWave { return nil }
        return haltUntilWindow(wave, "wave \(wave.number) waits for the canary until \(outline.windows.text(end))")
    }

    private var isAtRest: Bool { !inFlight.contains { !$0.mayBeBrokenOff } }

    /// Whether the run does nothing, and nothing of it is left in the cluster, for so long from this moment on.
    package func rests(at instant: Instant, for time: Duration) -> Bool {
        guard let opening, instant + time < opening, stopping == nil, conclusion == nil else { return false }
        return inFlight.isEmpty && marks.isEmpty && marksAreCertain && cordonedNodes.isEmpty
    }

    /// How long the wave takes at most, by what earlier ones took and by the pods that stand on its nodes now.
    private func expectedTime(of wave: Wave, _ view: LiveCluster) -> Duration {
        let pods = wave.nodes.flatMap { view.pods(on: $0) }
        let services = wave.nodes.map { outline.expected.serviceByNode[$0] ?? outline.expected.service }
        var time = (services.max() ?? outline.expected.service) + outline.expected.round * max(1, wave.rounds)
        // The first half minute of a pod's end is part of a round, and no drain waits longer than its limit.
        let grace = min(.seconds(pods.lazy.map(\.gracePeriod).max() ?? 0), outline.deadlines.drain)
        time += max(.zero, grace - .seconds(30))
        if case .wait(let limit) = outline.jobs, pods.contains(where: \.isBatch) { time += limit }
        return time
    }

    /// The next moment at which something that takes so long may start; nil where no window is long enough.
    func opening(for duration: Duration) -> Instant? {
        outline.windows.isAlwaysOpen ? now : outline.windows.start(for: duration, from: now)
    }

    /// The window has closed on nodes that are out, and the policy is to pause then.
    var isShutByWindow: Bool {
        outline.onWindowClose == .pause && !outline.windows.isAlwaysOpen && outline.windows.closing(after: now) == nil
    }

    /// Nodes on which nothing has been done yet go back to service, those that are done as well; the others stay behind
    /// their present step until the next window.
    func pause(_ wave: Wave, _ view: LiveCluster) -> [RunEffect] {
        var look: WaveContext? = WaveContext(view)
        let effects = wave.nodes.flatMap { turn(of: $0, on: .pause, &look) }
        guard isAdmitted || outline.isUnattended, !wave.nodes.allSatisfy({ isThrough($0) }),
            let opening = opening(for: .seconds(1))
        else {
            return effects
        }
        let reason =
            "the maintenance window has closed: what is left of wave \(wave.number) waits until "
            + outline.windows.text(opening)
        if outline.isUnattended {
            let isChecking = wave.nodes.contains { [.verifying, .returning].contains(nodes[$0]?.phase) }
            return effects.isEmpty && isAtRest && !isChecking
                ? [.record(.halted(reason: reason, code: .awaitsWindow))] : effects
        }
        return effects + (holding == reason ? [] : [.record(.held(reason: reason))]) + [.wake(at: opening)]
    }
}
