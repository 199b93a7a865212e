package import ClusterModel
import PlanModel

/// Waits for maintenance windows.
package enum WindowWaits {
    /// Halts an automatically started run until the next maintenance window. The process exits instead of sleeping.
    /// Nodes in maintenance are finished first.
    static func haltUntilWindow(_ waveNodes: [String], _ reason: LocalizableMessage, in run: RunView) -> Decision {
        let isFinishing = waveNodes.contains { node in
            (run.nodes[node]?.needsUncordon == true || run.nodes[node]?.phase == .admitted) && !run.isFinished(node)
        }
        return isFinishing || !run.hasOnlyCancellableEffects
            ? .idle : .record(.halted(reason: reason, code: .awaitsWindow))
    }

    /// After a canary (test) wave, the run observes the nodes until `end`. Halts an unattended run if its maintenance
    /// window closes before then. Nil if the run may continue.
    ///
    /// A resumed run checks the canary nodes again.
    static func haltInSoak(until end: Instant, _ wave: Wave, in run: RunView) -> Decision? {
        guard run.spec.isUnattended else { return nil }
        let endsInWindow =
            run.spec.windows.isAlwaysOpen || run.spec.windows.closingTime(after: run.now).map { end < $0 } == true
        if endsInWindow, !run.spec.onlyFinishesStartedNodes { return nil }
        return haltUntilWindow(
            wave.nodes,
            "wave \(wave.number) cannot start until the canary period ends at \(run.spec.windows.text(end))",
            in: run
        )
    }

    /// True if the run has nothing to do for longer than `time` after `instant`. It must be waiting for a maintenance
    /// window, with no nodes cordoned or tainted.
    package static func isIdle(at instant: Instant, for time: Duration, in run: RunView) -> Bool {
        guard let awaitedWindowStart = run.session.waveStart.awaitedWindowStart, instant + time < awaitedWindowStart,
            run.stopReason == nil, run.conclusion == nil
        else {
            return false
        }
        return run.session.inFlight.isEmpty && run.recorded.taintedNodes.isEmpty && run.recorded.areTaintsConfirmed
            && !run.recorded.hasUnfinishedCordons
    }

    /// Estimates the maximum duration of the wave, from earlier runs and from the pods that are on its nodes now.
    static func estimatedMaxDuration(of wave: Wave, _ cluster: WatchedClusterCache, in run: RunView) -> Duration {
        let pods = wave.nodes.flatMap { cluster.pods(on: $0) }
        let maintenanceTimes = wave.nodes.map {
            run.spec.expected.maintenanceByNode[$0] ?? run.spec.expected.maintenance
        }
        var time =
            (maintenanceTimes.max() ?? run.spec.expected.maintenance) + run.spec.expected.round * max(1, wave.rounds)
        // Add the longest grace period, but at most the drain timeout. Subtract 30 seconds, because the estimate above
        // already includes them.
        let grace = min(.seconds(pods.lazy.map(\.gracePeriod).max() ?? 0), run.spec.timeouts.drain)
        time += max(.zero, grace - .seconds(30))
        if case .wait(let limit) = run.spec.jobs, pods.contains(where: \.isBatch) { time += limit }
        guard wave.nodes.count > 1 else { return time }
        // The first nodes go alone. Their time is left out if the wave could then start in no window at all.
        let alone = min(
            Set(PlaybookTest.untestedNodes(in: wave, run).map(run.spec.testGroups.group)).count,
            wave.nodes.count - 1
        )
        let withFirstNode =
            time + (run.spec.expected.round + (maintenanceTimes.min() ?? run.spec.expected.maintenance)) * alone
        return nextWindowStart(for: withFirstNode, in: run) == nil ? time : withFirstNode
    }

    /// How much time the run wants to have left in a window before it starts its present wave.
    package static func timeForCurrentWave(in cluster: Cluster, _ run: RunView) -> Duration? {
        run.currentWave.map { estimatedMaxDuration(of: $0, WatchedClusterCache(cluster), in: run) }
    }

    /// Returns the next time at which work of this duration fits into a maintenance window. Nil if no window is long
    /// enough.
    static func nextWindowStart(for duration: Duration, in run: RunView) -> Instant? {
        run.spec.windows.isAlwaysOpen ? run.now : run.spec.windows.earliestStart(for: duration, from: run.now)
    }

    /// True if the maintenance window is closed, and the policy is to pause in that case.
    package static func isPausedByWindow(at instant: Instant, in run: RunView) -> Bool {
        run.spec.onWindowClose == .pause && !run.spec.windows.isAlwaysOpen
            && run.spec.windows.closingTime(after: instant) == nil
    }

    /// Pauses the wave until the next maintenance window. Finished and unchanged nodes are uncordoned. The others stop
    /// after their current step.
    static func pause(_ wave: Wave, in run: inout RunView) -> Decision {
        let decisions = RuleEvaluator.decide(for: wave.nodes, in: .pause, &run)
        guard run.recorded.isAdmitted || run.spec.isUnattended, !wave.nodes.allSatisfy({ run.isFinished($0) }) else {
            return decisions
        }
        let window = awaitNextWindow(for: "wave \(wave.number)", mayHalt: decisions.isIdle, in: run)
        return Decision(wait: window.wait).beside(decisions).adding(window.effects)
    }

    /// Lets the rest of a wave or a task wait, because its maintenance window has closed.
    static func awaitNextWindow(for title: LocalizableMessage, mayHalt: Bool, in run: RunView) -> Decision {
        guard let opening = nextWindowStart(for: .seconds(1), in: run) else {
            return mayHalt && run.hasOnlyCancellableEffects ? .record(haltWithoutWindow(before: title)) : .idle
        }
        let reason: LocalizableMessage =
            """
            the maintenance window has closed, so the rest of \(title) is postponed until \
            \(run.spec.windows.text(opening))
            """
        guard run.spec.isUnattended else { return pauseStarts(until: opening, because: reason, in: run) }
        return mayHalt ? haltUntilWindow([], reason, in: run) : .idle
    }

    /// The halt of a run whose windows were dates that have passed.
    static func haltWithoutWindow(before title: LocalizableMessage) -> RunEvent {
        .halted(reason: "\(title) cannot start, because no maintenance window opens in the next two years")
    }

    /// Returns a wait with a known end. The journal gets its reason once.
    static func pauseStarts(until end: Instant, because reason: LocalizableMessage, in run: RunView) -> Decision {
        let wait = Wait(reason, since: run.startOfWait(for: reason), deadline: nil, recheckAt: [end])
        return .wait(
            wait,
            doing: run.recorded.pauseReason == reason ? [] : [.record(.nodeStartsPaused(reason: reason))]
        )
    }
}
