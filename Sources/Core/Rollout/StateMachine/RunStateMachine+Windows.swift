package import ClusterModel
import Planning

/// Waiting for the maintenance window.
extension RunStateMachine {
    /// Nil where the wave may start now; else what to do until it may.
    mutating func awaitWindow(for wave: Wave, _ cluster: LiveCluster) -> [RunEffect]? {
        awaitedWindowStart = nil
        if spec.startsNoWave { return haltUntilWindow(wave, "wave \(wave.number) does not start now") }
        guard !spec.windows.isAlwaysOpen else { return nil }
        let duration = expectedTime(of: wave, cluster)
        guard let start = spec.windows.start(for: duration, from: now) else {
            let reason =
                "wave \(wave.number) is expected to take \(DurationFormatter.text(duration)), longer than every maintenance window"
            return [.record(.halted(reason: reason))]
        }
        if start <= now { return nil }
        waitingSince = nil
        awaitedWindowStart = start
        let reason =
            "wave \(wave.number) waits for the maintenance window that opens at \(spec.windows.text(start))"
        if spec.isUnattended { return haltUntilWindow(wave, reason) }
        return (pauseReason == reason ? [] : [.record(.held(reason: reason))]) + [.wake(at: start)]
    }

    /// An unattended run ends its process instead of sleeping. Nodes that are out of service are finished first.
    private func haltUntilWindow(_ wave: Wave, _ reason: String) -> [RunEffect] {
        let isFinishing = wave.nodes.contains { node in
            (nodes[node]?.needsUncordon == true || nodes[node]?.phase == .admitted) && !isFinished(node)
        }
        return isFinishing || !hasOnlyCancellableEffects ? [] : [.record(.halted(reason: reason, code: .awaitsWindow))]
    }

    /// An unattended run does not watch a healthy canary past the closing. The process that continues it looks again.
    ///
    /// - Returns: nil where the run may wait for the end of the soak.
    func haltInSoak(until end: Instant, _ wave: Wave, _ cluster: LiveCluster) -> [RunEffect]? {
        guard spec.isUnattended, now < end, canaryProblem(in: cluster) == nil else { return nil }
        let endsInWindow = spec.windows.isAlwaysOpen || spec.windows.closing(after: now).map { end < $0 } == true
        if endsInWindow, !spec.startsNoWave { return nil }
        return haltUntilWindow(wave, "wave \(wave.number) waits for the canary until \(spec.windows.text(end))")
    }

    private var hasOnlyCancellableEffects: Bool { !inFlight.contains { !$0.isCancellable } }

    /// Whether the run does nothing, and nothing of it is left in the cluster, for so long from this moment on.
    package func isIdle(at instant: Instant, for time: Duration) -> Bool {
        guard let awaitedWindowStart, instant + time < awaitedWindowStart, stopReason == nil, conclusion == nil else {
            return false
        }
        return inFlight.isEmpty && taintedNodes.isEmpty && areTaintsConfirmed && cordonedNodes.isEmpty
    }

    /// How long the wave takes at most, by what earlier ones took and by the pods that stand on its nodes now.
    private func expectedTime(of wave: Wave, _ cluster: LiveCluster) -> Duration {
        let pods = wave.nodes.flatMap { cluster.pods(on: $0) }
        let maintenanceTimes = wave.nodes.map { spec.expected.maintenanceByNode[$0] ?? spec.expected.maintenance }
        var time = (maintenanceTimes.max() ?? spec.expected.maintenance) + spec.expected.round * max(1, wave.rounds)
        // The first half minute of a pod's end is part of a round, and no drain waits longer than its limit.
        let grace = min(.seconds(pods.lazy.map(\.gracePeriod).max() ?? 0), spec.timeouts.drain)
        time += max(.zero, grace - .seconds(30))
        if case .wait(let limit) = spec.jobs, pods.contains(where: \.isBatch) { time += limit }
        return time
    }

    /// The next moment at which something that takes so long may start; nil where no window is long enough.
    func nextWindowStart(for duration: Duration) -> Instant? {
        spec.windows.isAlwaysOpen ? now : spec.windows.start(for: duration, from: now)
    }

    /// The window has closed on nodes that are out, and the policy is to pause then.
    var isPausedByWindow: Bool {
        spec.onWindowClose == .pause && !spec.windows.isAlwaysOpen && spec.windows.closing(after: now) == nil
    }

    /// Nodes on which nothing has been done yet go back to service, those that are done as well; the others stay behind
    /// their present step until the next window.
    func pause(_ wave: Wave, _ cluster: LiveCluster) -> [RunEffect] {
        var context: WaveContext? = WaveContext(cluster)
        let effects = wave.nodes.flatMap { nextEffects(for: $0, in: .pause, &context) }
        guard isAdmitted || spec.isUnattended, !wave.nodes.allSatisfy({ isFinished($0) }),
            let opening = nextWindowStart(for: .seconds(1))
        else {
            return effects
        }
        let reason =
            "the maintenance window has closed: what is left of wave \(wave.number) waits until "
            + spec.windows.text(opening)
        if spec.isUnattended {
            let isChecking = wave.nodes.contains { [.verifying, .returning].contains(nodes[$0]?.phase) }
            return effects.isEmpty && hasOnlyCancellableEffects && !isChecking
                ? [.record(.halted(reason: reason, code: .awaitsWindow))] : effects
        }
        return effects + (pauseReason == reason ? [] : [.record(.held(reason: reason))]) + [.wake(at: opening)]
    }
}
