import ClusterModel
import Planning

/// A wave or a task that is about to start. The same rules guard both.
struct UpcomingWork {
    /// Names the work in messages, for example "wave 3".
    var title: LocalizableMessage
    var nodes: [String]
    /// The time for which the maintenance window must stay open.
    var duration: Duration
    var gatePoint: HealthGateTrigger
}

extension RunStateMachine {
    private static let expectedOnceStepDuration: Duration = .seconds(60)

    func upcomingWork(_ wave: Wave, _ cluster: WatchedClusterCache) -> UpcomingWork {
        let duration = spec.windows.isAlwaysOpen ? .zero : estimatedMaxDuration(of: wave, cluster)
        return UpcomingWork(
            title: "wave \(wave.number)",
            nodes: wave.nodes,
            duration: duration,
            gatePoint: .wave(wave.number)
        )
    }

    func upcomingWork(_ task: BetweenWavesTask) -> UpcomingWork {
        let duration = task.machine == nil ? Self.expectedOnceStepDuration : spec.expected.maintenance
        return UpcomingWork(title: "\(task.title)", nodes: [], duration: duration, gatePoint: .task(task.name))
    }
}

struct WaitForWindow: StartRule {
    func decide(before work: UpcomingWork, in run: inout RunStateMachine) -> Decision? {
        run.session.awaitedWindowStart = nil
        if run.spec.onlyFinishesStartedNodes {
            return run.haltUntilWindow(work.nodes, "\(work.title) does not start now")
        }
        guard let start = run.nextWindowStart(for: work.duration) else {
            if run.nextWindowStart(for: .seconds(1)) == nil {
                return .record(run.haltWithoutWindow(before: work.title))
            }
            let time = DurationFormatter.text(work.duration)
            return .record(
                .halted(reason: "\(work.title) is expected to take \(time), longer than every maintenance window")
            )
        }
        if start <= run.now { return nil }
        (run.session.waitingSince, run.session.awaitedWindowStart) = (nil, start)
        run.forgetAnswersOfWaveGates()
        var reason: LocalizableMessage =
            "\(work.title) waits for the maintenance window that opens at \(run.spec.windows.text(start))"
        if let freeze = run.spec.windows.freeze(between: run.now, and: start) {
            reason = "\(reason), after a freeze: \(freeze.reason)"
        }
        return run.spec.isUnattended
            ? run.haltUntilWindow(work.nodes, reason) : run.pauseStarts(until: start, because: reason)
    }
}

/// Each process adds to the baseline, because a person might have repaired or changed the cluster.
struct RecordBaseline: StartRule {
    /// With four sources, this stays below the ten sessions that sshd allows on one connection.
    private static let maxConcurrentNodes = 24

    func decide(before work: UpcomingWork, in run: inout RunStateMachine) -> Decision? {
        guard run.spec.podCheck?.recordsBaseline == true, !run.session.hasBaseline, run.currentWave != nil,
            !run.recorded.hasBegunWave
        else { return nil }
        let reason: LocalizableMessage = "the run records what works before the maintenance"
        let wait = Wait(reason, since: run.startOfWait(for: reason), deadline: nil)
        let next = run.session.nodesToMeasure.prefix(Self.maxConcurrentNodes)
        let isBusy = !next.isEmpty || run.session.inFlight.contains { run.isDeletingProbePod(on: $0.node ?? "") }
        let measurements = next.filter { !run.isDeletingProbePod(on: $0) }.map { RunEffect.measureNode(node: $0) }
        return .wait(wait, doing: isBusy || !run.session.probePods.isEmpty ? measurements : [.recordBaseline])
    }
}

struct WaitForServices: StartRule {
    func decide(before work: UpcomingWork, in run: inout RunStateMachine) -> Decision? {
        if !run.serviceFailures.isEmpty { run.session.waitingSince = nil }
        return run.awaitServices(since: run.session.services.lastChangeAt)
    }
}

/// No node leaves with the last server of a backend that the load balancer sends users to.
struct WaitForOtherServers: StartRule {
    private static let interval: Duration = .seconds(2)

    func decide(before work: UpcomingWork, in run: inout RunStateMachine) -> Decision? {
        guard let problem = run.backendLosingItsServers(with: work.nodes.filter { run.nodes[$0]?.phase == .pending }),
            let round = run.session.services.round
        else { return nil }
        run.session.waitingSince = nil
        let reason: LocalizableMessage = "\(work.title) cannot start yet: \(problem)"
        let (since, next) = (run.startOfWait(for: reason), round.end + Self.interval)
        let halt = RunEvent.halted(reason: reason, code: .notProven)
        let deadline = Wait.Deadline(run.deadline(for: run.spec.timeouts.recover, since: since), then: halt)
        return .wait(
            Wait(reason, since: since, deadline: deadline, recheckAt: [next]),
            doing: run.now >= next ? [.observeServices] : []
        )
    }
}

/// The gates of waves are asked only while no node is in maintenance, because they must see that node's effect.
struct WaitForStartGates: StartRule {
    func decide(before work: UpcomingWork, in run: inout RunStateMachine) -> Decision? {
        guard let gates = run.awaitGates(before: work.gatePoint) else { return nil }
        run.session.waitingSince = nil
        let inMaintenance = work.nodes.first { node in
            run.nodes[node].map { $0.isCordoned && ($0.isDrained || !$0.isUntouched) } == true && !run.isFinished(node)
        }
        guard let node = inMaintenance, !run.spec.gates.waves.isEmpty else { return gates }
        let reason: LocalizableMessage = "\(node) has to return before the gates are asked"
        return .wait(Wait(reason, since: run.startOfWait(for: reason), deadline: nil))
    }
}
