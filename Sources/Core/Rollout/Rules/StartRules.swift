import ClusterModel
import PlanModel

/// A wave or a task that is about to start. The same rules guard both.
struct UpcomingWork {
    /// Names the work in messages, for example "wave 3".
    var title: LocalizableMessage
    var nodes: [String]
    /// The time for which the maintenance window must stay open.
    var duration: Duration
    var gatePoint: HealthGateTrigger
}

extension UpcomingWork {
    private static let expectedOnceStepDuration: Duration = .seconds(60)

    static func upcomingWork(_ wave: Wave, _ cluster: WatchedClusterCache, in run: RunView) -> UpcomingWork {
        let duration =
            run.spec.windows.isAlwaysOpen ? .zero : WindowWaits.estimatedMaxDuration(of: wave, cluster, in: run)
        return UpcomingWork(
            title: "wave \(wave.number)",
            nodes: wave.nodes,
            duration: duration,
            gatePoint: .wave(wave.number)
        )
    }

    static func upcomingWork(_ task: BetweenWavesTask, in run: RunView) -> UpcomingWork {
        let duration = task.machine == nil ? Self.expectedOnceStepDuration : run.spec.expected.maintenance
        return UpcomingWork(title: "\(task.title)", nodes: [], duration: duration, gatePoint: .task(task.name))
    }
}

struct WaitForWindow: StartRule {
    func decide(before work: UpcomingWork, in run: inout RunView) -> Decision? {
        run.session.waveStart.awaitWindow(at: nil)
        if run.spec.onlyFinishesStartedNodes {
            return WindowWaits.haltUntilWindow(
                work.nodes,
                "\(work.title) will not start now, because the run was resumed only to finish the nodes that were already out of service",
                in: run
            )
        }
        guard let start = WindowWaits.nextWindowStart(for: work.duration, in: run) else {
            if WindowWaits.nextWindowStart(for: .seconds(1), in: run) == nil {
                return .record(WindowWaits.haltWithoutWindow(before: work.title))
            }
            let time = DurationFormatter.text(work.duration)
            return .record(
                .halted(reason: "\(work.title) is expected to take \(time), longer than any maintenance window")
            )
        }
        if start <= run.now { return nil }
        run.session.waveStart.awaitWindow(at: start)
        run.session.gates.forgetAnswersOfWaveGates()
        var reason: LocalizableMessage =
            "\(work.title) is waiting for the maintenance window that opens at \(run.spec.windows.text(start))"
        if let freeze = run.spec.windows.freeze(between: run.now, and: start) {
            reason = "\(reason), after a maintenance freeze (\(freeze.reason))"
        }
        return run.spec.isUnattended
            ? WindowWaits.haltUntilWindow(work.nodes, reason, in: run)
            : WindowWaits.pauseStarts(until: start, because: reason, in: run)
    }
}

/// Each process adds to the baseline, because a person might have repaired or changed the cluster.
struct RecordBaseline: StartRule {
    /// With four sources, this stays below the ten sessions that sshd allows on one connection.
    private static let maxConcurrentNodes = 24

    func decide(before work: UpcomingWork, in run: inout RunView) -> Decision? {
        guard run.spec.podCheck?.recordsBaseline == true, !run.comparison.baseline.isRecorded, run.currentWave != nil,
            !run.recorded.hasBegunWave
        else { return nil }
        let reason: LocalizableMessage = "recording a baseline before maintenance"
        let wait = Wait(reason, since: run.startOfWait(for: reason), deadline: nil)
        let next = run.comparison.baseline.nodesToMeasure.prefix(Self.maxConcurrentNodes)
        let isBusy = !next.isEmpty || run.session.inFlight.contains { run.isDeletingProbePod(on: $0.node ?? "") }
        let measurements = next.filter { !run.isDeletingProbePod(on: $0) }.map { RunEffect.measureNode(node: $0) }
        return .wait(wait, doing: isBusy || !run.comparison.probePods.isEmpty ? measurements : [.recordBaseline])
    }
}

struct WaitForServices: StartRule {
    func decide(before work: UpcomingWork, in run: inout RunView) -> Decision? {
        if !run.comparison.services.serviceFailures(in: run).isEmpty { run.session.waveStart.resetTimeout() }
        return run.comparison.services.awaitServices(since: run.comparison.services.lastChangeAt, in: run)
    }
}

/// No node leaves with the last server of a backend that the load balancer sends users to.
struct WaitForOtherServers: StartRule {
    private static let interval: Duration = .seconds(2)

    func decide(before work: UpcomingWork, in run: inout RunView) -> Decision? {
        guard
            let problem = run.comparison.services.backendLosingItsServers(
                with: work.nodes.filter { run.nodes[$0]?.phase == .pending },
                in: run
            ),
            let round = run.comparison.services.round
        else { return nil }
        run.session.waveStart.resetTimeout()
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
    func decide(before work: UpcomingWork, in run: inout RunView) -> Decision? {
        guard let gates = run.session.gates.awaitGates(before: work.gatePoint, in: run) else { return nil }
        run.session.waveStart.resetTimeout()
        let inMaintenance = work.nodes.first { node in
            run.nodes[node].map { $0.isCordoned && ($0.isDrained || !$0.isUntouched) } == true && !run.isFinished(node)
        }
        guard let node = inMaintenance, !run.spec.gates.waves.isEmpty else { return gates }
        let reason: LocalizableMessage = "waiting for \(node) to return to service before checking the gates"
        return .wait(Wait(reason, since: run.startOfWait(for: reason), deadline: nil))
    }
}
