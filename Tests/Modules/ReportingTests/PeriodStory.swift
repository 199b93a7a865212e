import Availability
import ClusterModel
import Foundation
import Reporting

/// A period around the second zero of a `Story`.
enum PeriodStory {
    /// A watcher that looked all the day but for two hours, and saw an outage at night besides the run's.
    static var watch: WatchRecord {
        var watch = WatchRecord(
            [.web: .steps((-50_000, 3, 3), (-30_000, 0, 3), (-29_970, 3, 3)), .database: .steps((-50_000, 1, 1))],
            nodes: [
                "w-1": .steps((-50_000, 1, 1), (5000, 0, 1), (5090, 1, 1)),
                "worker-2": .steps((-50_000, 1, 1), (70, 0, 1), (100, 1, 1)),
            ]
        ).seen(in: .seconds(-43_200, -20_000), .seconds(-12_800, 43_200))
        watch.zones = ["w-1": "a", "worker-2": "b"]
        return watch
    }

    /// A web server that was looked at from the run's begin on, and a Prometheus that knew the database.
    static let probes: [ProbeRecord] = {
        var looks = ProbeLooks(start: Story.at(0))
        for index in 0..<2000 { looks.count(.good(.microseconds(900 + index * 3))) }
        for _ in 0..<14 { looks.count(.failed) }
        looks.count(.missed)
        let address = "https://shop.internal/healthz"
        let web = ProbeID(workload: "shop/web", name: address, source: "http", interval: .milliseconds(500))
        let down = ProbeSpan(start: Story.at(30), end: Story.at(37), isUp: false, lead: .milliseconds(500))
        let database = ProbeID(workload: "data/postgres", name: "up", source: "prometheus", interval: .seconds(15))
        return [
            ProbeRecord(web, sources: [[.up(1, 30), down, .up(37, 400), .up(410, 1020)]], looks: looks),
            ProbeRecord(database, sources: [[.up(-3600, 7200)]]),
        ]
    }()

    static let objective = NamedObjective("shop", 0.9995, over: 86_400)
    static let whole = report(about: .everything)

    static func report(about focus: ReportFocus) -> PeriodReport {
        PeriodReport([GoldenTests.felt], watch: watch, about: focus, objectives: [objective])
    }
}

extension PeriodReport {
    init(
        _ stories: [Story] = [],
        watch: WatchRecord = WatchRecord(),
        probes: [ProbeRecord] = PeriodStory.probes,
        on period: Interval = .day,
        now: Double = 43_200,
        about focus: ReportFocus = .everything,
        objectives: [NamedObjective] = []
    ) {
        let runs = stories.map(\.entry)
        self = Ledger(cluster: "customer-a", watch: watch, probes: probes, runs: runs, now: Story.at(now))
            .report(on: ReportPeriod(period, name: "that day", zone: .gmt), about: focus, objectives: objectives)
    }

    var table: String { PeriodTable.render(self, width: 120, color: false) }

    func page(in language: ReportLanguage = .en) -> String { ReportPage.render(self, language: language) }

    func workload(_ id: WorkloadID) -> Workload? {
        workloads.first { $0.kind == id.kind && $0.workload == "\(id.namespace)/\(id.name)" }
    }

    func node(_ name: String = "w-1") -> Node? { nodes.first { $0.node == name } }
}

extension PeriodReport.Figures {
    /// Its seconds down.
    var plannedAndNot: [Double] { [secondsDownPlanned, secondsDownUnplanned] }
}

extension Interval {
    static let day = seconds(-43_200, 43_200)

    static func seconds(_ start: Double, _ end: Double) -> Interval {
        Interval(from: Story.at(start), to: Story.at(end))
    }
}

extension HealthTimeline {
    /// From which second on how many are healthy, and how many wanted.
    static func steps(_ steps: [(Double, Int, Int)]) -> HealthTimeline {
        HealthTimeline(steps.map { Step(at: Story.at($0.0), healthy: $0.1, wanted: $0.2) })
    }

    static func steps(_ steps: (Double, Int, Int)...) -> HealthTimeline { .steps(steps) }

    /// Nobody has seen it from this second on.
    func lost(at second: Double) -> HealthTimeline {
        HealthTimeline(steps + [Step(at: Story.at(second), healthy: 0, wanted: 0, observed: false)])
    }
}

extension WatchRecord {
    /// Of a watcher that looked all the day.
    init(_ workloads: [WorkloadID: HealthTimeline], nodes: [String: HealthTimeline] = [:]) {
        self.init()
        (spans, self.workloads, self.nodes) = ([.day], workloads, nodes)
    }

    /// Of one that looked at these times only.
    func seen(in spans: Interval...) -> WatchRecord {
        var watch = WatchRecord(workloads.mapValues { $0.seen(in: spans) })
        (watch.nodes, watch.spans) = (nodes.mapValues { $0.seen(in: spans) }, spans)
        return watch
    }
}

extension ProbeSpan {
    static func up(_ start: Double, _ end: Double) -> ProbeSpan {
        ProbeSpan(start: Story.at(start), end: Story.at(end), isUp: true, lead: .zero)
    }
}

extension NamedObjective {
    /// For all workloads of a namespace, over so many seconds.
    init(_ namespace: String, _ availability: Double, over window: Int, countsPlanned: Bool = true) {
        let objective = Objective(availability: availability, window: .seconds(window), countsPlanned: countsPlanned)
        self.init(name: "\(namespace)/*", objective: objective) { $0.namespace == namespace }
    }
}
