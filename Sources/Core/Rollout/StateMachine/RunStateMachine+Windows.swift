package import ClusterModel
import Planning

/// Waits for maintenance windows.
extension RunStateMachine {
    /// Halts an automatically started run until the next maintenance window. The process exits instead of sleeping.
    /// Nodes in maintenance are finished first.
    func haltUntilWindow(_ waveNodes: [String], _ reason: LocalizableMessage) -> Decision {
        let isFinishing = waveNodes.contains { node in
            (nodes[node]?.needsUncordon == true || nodes[node]?.phase == .admitted) && !isFinished(node)
        }
        return isFinishing || !hasOnlyCancellableEffects ? .idle : .record(.halted(reason: reason, code: .awaitsWindow))
    }

    /// After a canary (test) wave, the run observes the nodes until `end`. Halts an unattended run if its maintenance
    /// window closes before then. Nil if the run may continue.
    ///
    /// A resumed run checks the canary nodes again.
    func haltInSoak(until end: Instant, _ wave: Wave) -> Decision? {
        guard spec.isUnattended else { return nil }
        let endsInWindow = spec.windows.isAlwaysOpen || spec.windows.closingTime(after: now).map { end < $0 } == true
        if endsInWindow, !spec.onlyFinishesStartedNodes { return nil }
        return haltUntilWindow(wave.nodes, "wave \(wave.number) waits for the canary until \(spec.windows.text(end))")
    }

    /// True if the run has nothing to do for longer than `time` after `instant`. It must be waiting for a maintenance
    /// window, with no nodes cordoned or tainted.
    package func isIdle(at instant: Instant, for time: Duration) -> Bool {
        guard let awaitedWindowStart = session.awaitedWindowStart, instant + time < awaitedWindowStart,
            stopReason == nil, conclusion == nil
        else {
            return false
        }
        return session.inFlight.isEmpty && recorded.taintedNodes.isEmpty && recorded.areTaintsConfirmed
            && !recorded.hasUnfinishedCordons
    }

    /// Estimates the maximum duration of the wave, from earlier runs and from the pods that are on its nodes now.
    func estimatedMaxDuration(of wave: Wave, _ cluster: WatchedClusterCache) -> Duration {
        let pods = wave.nodes.flatMap { cluster.pods(on: $0) }
        let maintenanceTimes = wave.nodes.map { spec.expected.maintenanceByNode[$0] ?? spec.expected.maintenance }
        var time = (maintenanceTimes.max() ?? spec.expected.maintenance) + spec.expected.round * max(1, wave.rounds)
        // Add the longest grace period, but at most the drain timeout. Subtract 30 seconds, because the estimate above
        // already includes them.
        let grace = min(.seconds(pods.lazy.map(\.gracePeriod).max() ?? 0), spec.timeouts.drain)
        time += max(.zero, grace - .seconds(30))
        if case .wait(let limit) = spec.jobs, pods.contains(where: \.isBatch) { time += limit }
        guard wave.nodes.count > 1 else { return time }
        // The first nodes go alone. Their time is left out if the wave could then start in no window at all.
        let alone = min(Set(untestedNodes(in: wave).map(spec.testGroups.group)).count, wave.nodes.count - 1)
        let withFirstNode = time + (spec.expected.round + (maintenanceTimes.min() ?? spec.expected.maintenance)) * alone
        return nextWindowStart(for: withFirstNode) == nil ? time : withFirstNode
    }

    /// How much time the run wants to have left in a window before it starts its present wave.
    package func timeForCurrentWave(in cluster: Cluster) -> Duration? {
        currentWave.map { estimatedMaxDuration(of: $0, WatchedClusterCache(cluster)) }
    }

    /// Returns the next time at which work of this duration fits into a maintenance window. Nil if no window is long
    /// enough.
    func nextWindowStart(for duration: Duration) -> Instant? {
        spec.windows.isAlwaysOpen ? now : spec.windows.earliestStart(for: duration, from: now)
    }

    /// True if the maintenance window is closed, and the policy is to pause in that case.
    package func isPausedByWindow(at instant: Instant) -> Bool {
        spec.onWindowClose == .pause && !spec.windows.isAlwaysOpen && spec.windows.closingTime(after: instant) == nil
    }

    /// Pauses the wave until the next maintenance window. Finished and unchanged nodes are uncordoned. The others stop
    /// after their current step.
    mutating func pause(_ wave: Wave) -> Decision {
        let decisions = decide(for: wave.nodes, in: .pause)
        guard recorded.isAdmitted || spec.isUnattended, !wave.nodes.allSatisfy({ isFinished($0) }) else {
            return decisions
        }
        let window = awaitNextWindow(for: "wave \(wave.number)", mayHalt: decisions.isIdle)
        return Decision(wait: window.wait).beside(decisions).adding(window.effects)
    }

    /// Lets the rest of a wave or a task wait, because its maintenance window has closed.
    func awaitNextWindow(for title: LocalizableMessage, mayHalt: Bool) -> Decision {
        guard let opening = nextWindowStart(for: .seconds(1)) else {
            return mayHalt && hasOnlyCancellableEffects ? .record(haltWithoutWindow(before: title)) : .idle
        }
        let reason: LocalizableMessage =
            "the maintenance window has closed: what is left of \(title) waits until \(spec.windows.text(opening))"
        guard spec.isUnattended else { return pauseStarts(until: opening, because: reason) }
        return mayHalt ? haltUntilWindow([], reason) : .idle
    }

    /// The halt of a run whose windows were dates that have passed.
    func haltWithoutWindow(before title: LocalizableMessage) -> RunEvent {
        .halted(reason: "\(title) cannot start, because no maintenance window opens within two years")
    }

    /// Returns a wait with a known end. The journal gets its reason once.
    func pauseStarts(until end: Instant, because reason: LocalizableMessage) -> Decision {
        let wait = Wait(reason, since: startOfWait(for: reason), deadline: nil, recheckAt: [end])
        return .wait(wait, doing: recorded.pauseReason == reason ? [] : [.record(.nodeStartsPaused(reason: reason))])
    }
}
