import Availability
import ClusterModel
import Foundation
import Reporting

/// Test data for a period report: one day around second 0 of a `TestJournal`.
enum PeriodFixture {
    /// The record of a watcher that ran all day except for two hours. It includes one outage at night that the run did
    /// not cause.
    static var watch: RecordedClusterHealth {
        var watch = RecordedClusterHealth(
            [.web: .steps((-50_000, 3, 3), (-30_000, 0, 3), (-29_970, 3, 3)), .database: .steps((-50_000, 1, 1))],
            nodes: [
                "w-1": .steps((-50_000, 1, 1), (5000, 0, 1), (5090, 1, 1)),
                "worker-2": .steps((-50_000, 1, 1), (70, 0, 1), (100, 1, 1)),
            ]
        ).seen(in: .seconds(-43_200, -20_000), .seconds(-12_800, 43_200))
        watch.zones = ["w-1": "a", "worker-2": "b"]
        return watch
    }

    /// An HTTP probe of the web server from the start of the run, and a Prometheus probe of the database.
    static let probes: [ProbeMeasurements] = {
        var results = ProbeResultCounts(start: TestJournal.at(0))
        for index in 0..<2000 { results.count(.good(.microseconds(900 + index * 3))) }
        for _ in 0..<14 { results.count(.failed) }
        results.count(.missed)
        let address = "https://shop.internal/healthz"
        let web = ProbeID(workload: "shop/web", name: address, source: "http", interval: .milliseconds(500))
        let down = ProbeStatusPeriod(
            start: TestJournal.at(30),
            end: TestJournal.at(37),
            isUp: false,
            sinceLastSuccess: .milliseconds(500)
        )
        let database = ProbeID(workload: "data/postgres", name: "up", source: "prometheus", interval: .seconds(15))
        return [
            ProbeMeasurements(web, sources: [[.up(1, 30), down, .up(37, 400), .up(410, 1020)]], counts: results),
            ProbeMeasurements(database, sources: [[.up(-3600, 7200)]]),
        ]
    }()

    static let objective = WorkloadSLO("shop", 0.9995, over: 86_400)
    static let whole = report(about: .everything)

    static func report(about focus: ReportScope) -> AvailabilityReport {
        AvailabilityReport([ReportGoldenTests.disruptiveRun], watch: watch, about: focus, objectives: [objective])
    }
}

extension AvailabilityReport {
    init(
        _ journals: [TestJournal] = [],
        watch: RecordedClusterHealth = RecordedClusterHealth(),
        probes: [ProbeMeasurements] = PeriodFixture.probes,
        on period: TimeRange = .day,
        now: Double = 43_200,
        about focus: ReportScope = .everything,
        objectives: [WorkloadSLO] = []
    ) {
        let runs = journals.map(\.entry)
        self = AvailabilityHistory(
            cluster: "customer-a",
            watch: watch,
            probes: probes,
            runs: runs,
            now: TestJournal.at(now)
        )
        .report(on: ReportPeriod(period, name: "that day", zone: .gmt), about: focus, objectives: objectives)
    }

    var table: String { Document(self, forTerminalOf: 120).text(width: 120, color: false) }

    func page(in language: ReportLanguage = .en) -> String { Document(self, language: language).html }

    func workload(_ id: WorkloadID) -> Workload? {
        workloads.first { $0.kind == id.kind && $0.workload == "\(id.namespace)/\(id.name)" }
    }

    func node(_ name: String = "w-1") -> Node? { nodes.first { $0.node == name } }
}

extension AvailabilityReport.AvailabilityStatistics {
    /// The seconds of planned downtime and of unplanned downtime.
    var plannedAndUnplannedSeconds: [Double] { [secondsDownPlanned, secondsDownUnplanned] }
}

extension TimeRange {
    static let day = seconds(-43_200, 43_200)

    static func seconds(_ start: Double, _ end: Double) -> TimeRange {
        TimeRange(from: TestJournal.at(start), to: TestJournal.at(end))
    }
}

extension HealthTimeline {
    /// Builds a timeline from tuples of the start second, the healthy pods and the wanted pods.
    static func steps(_ steps: [(Double, Int, Int)]) -> HealthTimeline {
        HealthTimeline(steps.map { DataPoint(at: TestJournal.at($0.0), healthy: $0.1, wanted: $0.2) })
    }

    static func steps(_ steps: (Double, Int, Int)...) -> HealthTimeline { .steps(steps) }

    /// A copy that is unobserved from this second on.
    func lost(at second: Double) -> HealthTimeline {
        HealthTimeline(dataPoints + [DataPoint(at: TestJournal.at(second), healthy: 0, wanted: 0, observed: false)])
    }
}

extension RecordedClusterHealth {
    /// The record of a watcher that ran all day.
    init(_ workloads: [WorkloadID: HealthTimeline], nodes: [String: HealthTimeline] = [:]) {
        self.init()
        (observedPeriods, self.workloads, self.nodes) = ([.day], workloads, nodes)
    }

    /// The record of a watcher that ran only during `spans`.
    func seen(in spans: TimeRange...) -> RecordedClusterHealth {
        var watch = RecordedClusterHealth(workloads.mapValues { $0.restricted(to: spans) })
        (watch.nodes, watch.observedPeriods) = (nodes.mapValues { $0.restricted(to: spans) }, spans)
        return watch
    }
}

extension ProbeStatusPeriod {
    static func up(_ start: Double, _ end: Double) -> ProbeStatusPeriod {
        ProbeStatusPeriod(start: TestJournal.at(start), end: TestJournal.at(end), isUp: true, sinceLastSuccess: .zero)
    }
}

extension WorkloadSLO {
    /// An objective for all workloads of a namespace. `window` is in seconds.
    init(_ namespace: String, _ availability: Double, over window: Int, countsPlanned: Bool = true) {
        let objective = AvailabilitySLO(
            availability: availability,
            window: .seconds(window),
            countsPlanned: countsPlanned
        )
        self.init(name: "\(namespace)/*", objective: objective) { $0.namespace == namespace }
    }
}
