import Availability
import ClusterModel
import Execution
import Foundation
import Reporting
import Rollout
import Testing

/// Checks that the journal and the run state in the cluster both show who or what stopped a run.
struct RunSummaryTests {
    private static let takenUp = RunEvent.sessionStarted(
        by: RunStartOrResumeRecord(user: "ana", process: 1, release: "", plan: "", steps: [])
    )
    private static let admitted = RunEvent.waveAdmitted(wave: 1, healthy: [])
    private static let halt: [RunEvent] = [.interrupted, .halted(reason: "interrupted", code: .interrupted)]
    private static let byService = RunEvent.stopRequested(by: .service, user: nil)
    private static let byPerson = RunEvent.stopRequested(by: .person, user: "ana")
    private static let bySignal = RunEvent.stopRequested(by: .signal, user: nil)
    private static let awaitsWindow = RunEvent.halted(reason: "it waits", code: .awaitsWindow)

    /// The events of the first wave, from its admission to its end.
    private static let canary: [RunEvent] =
        [admitted, .cordoned(node: "a"), .drained(node: "a")]
        + [0, 1].map { .stepFinished(node: "a", step: $0, report: PlaybookStepResult(name: "step", outcome: .done)) }
        + [.verified(node: "a"), .uncordoned(node: "a"), .waveFinished(wave: 1)]

    /// - Parameter gap: the time between two events.
    private func run(_ events: [RunEvent], gap: Duration = .seconds(1)) -> FakeJournaledRun {
        var run = FakeJournaledRun(
            id: "run",
            of: SimulatedMaintenanceEntry(),
            nodes: ["a", "b", "c", "d"],
            MaintenanceSimulationOptions()
        )
        for (index, event) in ([Self.takenUp] + events).enumerated() {
            run.append(TimestampedRunEvent(at: SimulatedMaintenanceWindow.start + gap * index, event: event))
        }
        return run
    }

    private func summary(
        _ events: [RunEvent],
        gap: Duration = .seconds(1),
        isAtWork: Bool = false
    ) -> UnattendedRunSummary {
        var run = run(events, gap: gap)
        return run.summary(isAtWork: isAtWork)
    }

    private static let undrained = ["b", "c", "d"].map {
        RunEvent.nodeFailed(node: $0, phase: .draining, reason: "stuck")
    }

    private static let stops: [([RunEvent], RunStopCause)] = [
        ([], .crash),
        ([awaitsWindow], .window),
        ([.halted(reason: "no proof", code: .notProven)], .window),
        ([byService] + halt, .service),
        ([byService, .interrupted], .service),
        ([byPerson] + halt, .person),
        ([byPerson], .person),
        ([bySignal] + halt, .person),
        ([bySignal, byService] + halt, .service),
        ([byService, byPerson] + halt, .person),
        // Older releases did not record who requested the stop.
        (halt, .person),
        ([.halted(reason: "wave 1 is done", code: .lastWave)], .person),
        ([.aborting(by: "ana")], .person),
        ([.halted(reason: "the canary wave did not hold")], .failure),
        ([byService, .halted(reason: "the canary wave did not hold")], .failure),
        ([.gateFailed(gate: "alarms", point: .wave(2), reason: "on")], .failure),
        ([byService, .interrupted, .nodeFailed(node: "b", phase: .inMaintenance, reason: "bad")], .failure),
        ([.drifted(reason: "b is gone"), byService, .interrupted], .failure),
        (undrained + [byService, .interrupted], .failure),
        ([.nodeFailed(node: "b", phase: .pending, reason: "no mirror"), awaitsWindow], .window),
        // Only the last process counts, unless it died before it had done anything.
        ([byPerson] + halt + [takenUp, .resumed], .crash),
        ([byPerson] + halt + [takenUp, .resumed, awaitsWindow], .window),
        ([byPerson] + halt + [takenUp], .person),
        ([byService] + halt + [takenUp], .service),
    ]

    @Test(arguments: stops)
    func `the journal and the copy in the cluster give the same stop reason`(
        events: [RunEvent],
        stop: RunStopCause
    ) {
        var run = run(Self.canary + events)
        #expect(run.summary(isAtWork: false).stopCause == stop)
        run.loseJournal()
        #expect(run.summary(isAtWork: false).stopCause == stop)
        #expect(run.summary(isAtWork: false).doneNodes == ["a"])
    }

    @Test func `a takeover changes neither the cause of an API outage nor the times of its node`() throws {
        let readiness = NodeReadiness(staticPods: [PodID(namespace: "kube-system", name: "kube-apiserver-a")])
        var events = Self.canary
        events.insert(.readinessRecorded(node: "a", readiness: readiness), at: 1)
        var run = run(events, gap: .seconds(10))
        func at(_ second: Int) -> Instant { SimulatedMaintenanceWindow.start + .seconds(second) }
        let periods = [(0, 45, true), (45, 65, false), (65, 100, true)].map {
            ProbeStatusPeriod(start: at($0), end: at($1), isUp: $2, sinceLastSuccess: .zero)
        }
        let id = ProbeID(workload: "kube-system/control-plane", name: "API", source: "api", interval: .seconds(1))
        func report() -> AvailabilityReport {
            let (record, plan) = (run.timeline.record, run.timeline.plan)
            let entry = AvailabilityHistory.RunLoadedFromJournal(
                run: record,
                plan: plan,
                events: run.events,
                samples: []
            )
            return RunReportBuilder(entry, probes: [ProbeMeasurements(id, sources: [periods])], now: at(100))
                .availabilityReport(in: .gmt)
        }
        let before = report()
        run.loseJournal()
        let after = report()
        #expect(before.controlPlane?.figures.secondsDownPlanned == 20)
        #expect(after.controlPlane?.outages == before.controlPlane?.outages)
        let times = [before, after].map {
            $0.runs[0].maintenances.map { [$0.outOfService, $0.drain, $0.service + $0.return] }
        }
        #expect(times[0] == times[1])
    }

    @Test func `a resumed pause does not reappear when only the copy in the cluster is left`() {
        var run = run([Self.byPerson] + Self.halt + [Self.takenUp, .resumed] + Self.canary)
        run.loseJournal()
        #expect(
            run.summary(isAtWork: false).stopCause == .crash && run.summary(isAtWork: false).sessionCount == 2
        )
    }

    @Test func `a signal long before the service's stop request counts as a stop by the user`() {
        let summary = summary([Self.bySignal, Self.byService] + Self.halt, gap: .seconds(6))
        #expect(summary.stopCause == .person && summary.reason == "the run was paused by a signal")
    }

    @Test func `a run is active only until its end is recorded`() {
        #expect(summary([], isAtWork: true).state == .running)
        #expect(summary([Self.awaitsWindow], isAtWork: true).stopCause == .window)
        #expect(summary([.finished], isAtWork: true).state == .finished)
        #expect(summary([.aborting(by: "ana"), .aborted]).state == .aborted)
    }

    @Test func `an admitted node may be cordoned if the process has died or lost the API`() {
        let lost = summary([Self.admitted, .halted(reason: "no answer", code: .clusterUnreachable)])
        #expect(lost.stopCause == .crash && lost.cordonedNodes == ["a"])
        #expect(summary([Self.admitted]).cordonedNodes == ["a"])
        #expect(summary([Self.admitted, Self.byService] + Self.halt).cordonedNodes.isEmpty)
    }

    @Test func `skipped nodes are reported only while they still need maintenance`() {
        let events: [RunEvent] = [
            .nodeFailed(node: "b", phase: .pending, reason: "no mirror"), .skipped(node: "c", because: .notNeeded),
            .skipped(node: "d", reason: "is held", code: .other),
        ]
        let ended = summary(Self.canary + events)
        #expect(ended.skippedNodes == ["b": "no mirror", "d": "is held"] && ended.otherNodes == ["b", "c", "d"])
        #expect(summary(events + [Self.awaitsWindow, Self.takenUp, .resumed]).skippedNodes.isEmpty)
    }
}
