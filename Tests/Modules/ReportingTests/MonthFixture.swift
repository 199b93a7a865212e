import Availability
import ClusterModel
import Foundation
import PlanModel
import Reporting
import Rollout

/// October 2026 in Seoul, with seven outages in five incidents and three hours without data.
///
///     day  time      down                           seconds
///      3   02:10:02  data/postgres                     95    planned: a run evicts its pod from worker-2
///     12   12:14:05  shop/web                        1800    worker-3 is lost; a note excludes the incident
///     12   12:16:05  shop/api                        1380
///     12   12:20:05  payments/settlement-gateway     2100
///     17   03:00:00  no data                        10800
///     20   15:00:00  shop/api                         540    a rollout whose image is missing; it has a note
///     24   23:58:30  shop/web                         180    a crash loop, across midnight
///     28   09:00:00  payments/settlement-gateway      120    the cause is not known
///
/// In September, shop/web was down for 300 seconds.
enum MonthFixture {
    static let zone = TimeZone(identifier: "Asia/Seoul") ?? .gmt
    static let period = ReportPeriod(range("10-01T00:00:00", "11-01T00:00:00"), name: "2026-10", zone: zone)

    static let api = WorkloadID.deployment("api")
    static let gateway = WorkloadID.deployment("settlement-gateway", in: "payments")
    static let postgres = WorkloadID(kind: "StatefulSet", namespace: "data", name: "postgres")

    static let objectives = [
        objective("shop/*", 0.9995) { $0.namespace == "shop" },
        objective("payments/*", 0.9995, for: .each) { $0.namespace == "payments" },
        objective("data/postgres", 0.99999) { $0.namespace == "data" },
    ]

    static let report = history().report(on: period, after: period.previous, objectives: objectives)

    static func history(notes: [OutageNoteEntry] = MonthFixture.notes) -> AvailabilityHistory {
        var watch = self.watch
        watch.notes = notes
        let id = ProbeID(workload: "", name: "control plane", source: "api", interval: .seconds(5))
        let answered = watch.observedPeriods.map {
            ProbeStatusPeriod(start: $0.start, end: $0.end, isUp: true, sinceLastSuccess: .zero)
        }
        var history = AvailabilityHistory(
            cluster: "seoul-prod",
            watch: watch,
            probes: [ProbeMeasurements(id, sources: [answered])],
            runs: [run.entry],
            now: at("11-02T09:00:00")
        )
        history.recipient = AvailabilityReportRecipient(customer: "Hanbit Retail", contract: "SLA-2026-014")
        return history
    }

    static var notes: [OutageNoteEntry] {
        let (lost, released) = (range("10-12T12:14:05", "10-12T12:55:05"), range("10-20T15:00:00", "10-20T15:09:00"))
        var powerCut = OutageNoteEntry(id: "a", at: at("10-13T10:00:00"), author: "Kim Minji", on: lost)
        (powerCut.cause, powerCut.ticket, powerCut.excluded) = ("Power cut in the customer's rack", "OPS-1042", true)
        var release = OutageNoteEntry(id: "b", at: at("10-20T17:30:00"), author: "root@vm", on: released)
        (release.cause, release.ticket) = ("The image of release 2.4.1 was not pushed", "OPS-1077")
        return [powerCut, release]
    }

    /// Parses `MM-DDThh:mm:ss` of 2026 in Seoul.
    static func at(_ local: String) -> Instant {
        (Instant(text: "2026-\(local)Z") ?? Instant(milliseconds: 0)) + .seconds(-9 * 3600)
    }

    static func range(_ start: String, _ end: String) -> TimeRange { TimeRange(from: at(start), to: at(end)) }

    private static var watch: RecordedClusterHealth {
        let spans = [range("09-01T00:00:00", "10-17T03:00:00"), range("10-17T06:00:00", "11-02T09:00:00")]
        func timeline(of pods: Int, down outages: [(String, Int)] = []) -> HealthTimeline {
            let changes: [HealthTimeline.DataPoint] = outages.flatMap { start, seconds in
                [
                    HealthTimeline.DataPoint(at: at(start), healthy: 0, wanted: pods),
                    HealthTimeline.DataPoint(at: at(start) + .seconds(seconds), healthy: pods, wanted: pods),
                ]
            }
            let first = HealthTimeline.DataPoint(at: spans[0].start, healthy: pods, wanted: pods)
            return HealthTimeline([first] + changes).restricted(to: spans)
        }
        var watch = RecordedClusterHealth()
        watch.observedPeriods = spans
        watch.workloads[.web] = timeline(
            of: 2,
            down: [("09-10T10:00:00", 300), ("10-12T12:14:05", 1800), ("10-24T23:58:30", 180)]
        )
        watch.workloads[api] = timeline(of: 2, down: [("10-12T12:16:05", 1380), ("10-20T15:00:00", 540)])
        watch.workloads[gateway] = timeline(of: 1, down: [("10-12T12:20:05", 2100), ("10-28T09:00:00", 120)])
        watch.workloads[postgres] = timeline(of: 1, down: [("10-03T02:10:02", 95)])
        watch.workloads[.deployment("cart")] = timeline(of: 2)
        watch.workloads[.deployment("ledger", in: "payments")] = timeline(of: 3)
        watch.nodes["worker-1"] = timeline(of: 1, down: [("10-03T02:04:00", 90)])
        watch.nodes["worker-2"] = timeline(of: 1, down: [("10-03T02:14:00", 90)])
        watch.nodes["worker-3"] = timeline(of: 1, down: [("10-03T02:24:00", 90), ("10-12T12:14:05", 2400)])
        watch.causes = causes
        return watch
    }

    private static var causes: [RecordedOutageCause] {
        let lost = OutageReason(.nodeNotReady, subject: "worker-3")
        let seen: [(String, WorkloadID, OutageReason)] = [
            ("10-12T12:14:05", .web, lost), ("10-12T12:16:05", api, lost), ("10-12T12:20:05", gateway, lost),
            ("10-20T15:00:00", api, OutageReason(.rollout)),
            ("10-20T15:00:10", api, OutageReason(.failedPull, subject: "registry.example/shop/api:2.4.1")),
            ("10-24T23:58:30", .web, OutageReason(.crashLoop)),
        ]
        return seen.map { RecordedOutageCause(at: at($0.0), workload: $0.1, reason: $0.2, lastHeartbeat: nil) }
    }

    /// An upgrade of three nodes, each in a wave of its own, from 02:00 to 02:28 on October 3.
    private static var run: TestJournal {
        let nodes = ["worker-1", "worker-2", "worker-3"]
        var journal = TestJournal(waves: nodes.map { [$0] })
        (journal.run.id, journal.run.startedAt) = ("run-20261002170000-3fa9c1", at("10-03T02:00:00"))
        (journal.run.startedBy, journal.run.cluster, journal.isRunning) = ("root@vm", "seoul-prod", false)
        journal.plan.request.purpose = .upgrade(to: Version(major: 1, minor: 36, patch: 2))
        let begin = journal.run.startedAt.since(TestJournal.at(0)).seconds
        for (index, node) in nodes.enumerated() {
            let start = begin + Double(index) * 600
            journal.add([start: .waveAdmitted(wave: index + 1, healthy: []), start: .cordoned(node: node)])
            if node == "worker-2" {
                let pod = PodID(namespace: "data", name: "postgres-0")
                journal.add([start + 1: .evictionAdmitted(node: node, pod: pod, uid: "p")])
            }
            journal.add([start + 120: .drained(node: node), start + 400: .step("upgrade", on: node)])
            journal.add([start + 440: .verified(node: node), start + 450: .uncordoned(node: node)])
            journal.add([start + 480: .waveFinished(wave: index + 1)])
        }
        journal.add([begin + 1680: .finished])
        return journal
    }

    private static func objective(
        _ name: String,
        _ target: Double,
        for workloads: AvailabilitySLO.AppliesTo = .average,
        matches: @escaping @Sendable (WorkloadID) -> Bool
    ) -> WorkloadSLO {
        let terms = AvailabilitySLO(availability: target, window: .seconds(30 * 86_400), appliesTo: workloads)
        return WorkloadSLO(name: name, objective: terms, matches: matches)
    }
}
