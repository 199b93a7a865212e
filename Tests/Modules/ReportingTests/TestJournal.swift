import Availability
import ClusterModel
import Foundation
import PlanModel
import Reporting
import Rollout

/// Builds the journal of a run for tests. Times are in seconds since the run's start.
struct TestJournal {
    /// Events, keyed by their second.
    typealias TimedEvents = KeyValuePairs<Double, RunEvent>
    /// The number of healthy pods from each second on. Nil means unobserved.
    typealias HealthyPodCounts = KeyValuePairs<Double, Int?>

    var run = RunMetadata(
        id: "r-1",
        startedAt: TestJournal.at(0),
        startedBy: "ops@bastion",
        cluster: "customer-a",
        plan: ""
    )
    var plan: Plan
    var events: [TimestampedRunEvent] = []
    var samples: [RunHealthSample] = []
    var evictionRequests: [EvictionRequest] = []
    var isRunning = true

    init(waves: [[String]] = [["w-1"]], _ script: TimedEvents = [:]) {
        plan = Plan(waves.enumerated().map { Wave(number: $0 + 1, rounds: 1, nodes: $1, moves: []) })
        add(script)
    }

    static func at(_ seconds: Double) -> Instant {
        Instant(milliseconds: 1_764_000_000_000 + Int64((seconds * 1000).rounded()))
    }

    mutating func add(_ script: TimedEvents) {
        events += script.map { TimestampedRunEvent(at: Self.at($0), event: $1) }
    }

    mutating func workload(_ id: WorkloadID, of wanted: Int, _ health: HealthyPodCounts) {
        var last = 0
        for (second, healthy) in health {
            last = healthy ?? last
            let (at, seen) = (Self.at(second), healthy != nil)
            samples.append(
                RunHealthSample(at: at, subject: .workload(id), healthy: last, wanted: wanted, observed: seen)
            )
        }
    }

    mutating func budget(_ id: BudgetID, over ids: [WorkloadID], of wanted: Int, _ health: KeyValuePairs<Double, Int>) {
        samples += health.map {
            RunHealthSample(at: Self.at($0), subject: .budget(id), healthy: $1, wanted: wanted, workloads: ids)
        }
    }

    /// Adds a node's maintenance: cordon at `start`, 10 s of drain, 30 s of work, and the uncordon 2 s later.
    mutating func addMaintenance(_ node: String = "w-1", from start: Double) {
        add([start: .cordoned(node: node), start + 10: .drained(node: node), start + 20: .step("kernel", on: node)])
        add([start + 40: .verified(node: node), start + 42: .uncordoned(node: node)])
    }

    var entry: AvailabilityHistory.RunLoadedFromJournal {
        var entry = AvailabilityHistory.RunLoadedFromJournal(run: run, plan: plan, events: events, samples: samples)
        entry.isActive = isRunning
        entry.evictionRequests = evictionRequests
        return entry
    }

    func report(now: Double = 1000, watch: RecordedClusterHealth = RecordedClusterHealth()) -> SingleRunReport {
        RunReportBuilder(entry, watch: watch, now: Self.at(now)).jsonReport
    }

    /// The report as `evenkeel report` prints it.
    func text(now: Double = 1000, width: Int = 100, color: Bool = false) -> String {
        Document(RunReportBuilder(entry, now: Self.at(now)).availabilityReport(in: .gmt), forTerminalOf: width).text(
            width: width,
            color: color
        )
    }
}

/// Shorthands for events. By default, they refer to the first wave and the node `w-1`.
extension RunEvent {
    static let admission = RunEvent.waveAdmitted(wave: 1, healthy: [])
    static let cordon = RunEvent.cordoned(node: "w-1")
    static let drain = RunEvent.drained(node: "w-1")
    static let verification = RunEvent.verified(node: "w-1")
    static let uncordon = RunEvent.uncordoned(node: "w-1")
    static let waveEnd = RunEvent.waveFinished(wave: 1)
    static let failure = RunEvent.nodeFailed(node: "w-1", phase: .draining, reason: "late")
    static let halt = RunEvent.halted(reason: "late")
    static let haltAsAsked = RunEvent.halted(reason: "interrupted", code: .interrupted)

    static func step(_ name: String, _ index: Int = 0, on node: String = "w-1") -> RunEvent {
        .stepFinished(node: node, step: index, report: PlaybookStepResult(name: name, outcome: .done))
    }

    static func eviction(of pod: String, uid: String? = nil, from node: String = "w-1") -> RunEvent {
        .evictionAdmitted(node: node, pod: PodID(namespace: "shop", name: pod), uid: uid ?? pod)
    }

    static func refusal(of pod: String, from node: String = "w-1") -> RunEvent {
        let id = PodID(namespace: "shop", name: pod)
        return .evictionRefused(
            node: node,
            pod: id,
            uid: pod,
            reason: "shop/web allows none",
            retryAt: TestJournal.at(3)
        )
    }

    static func end(of pod: String, uid: String? = nil) -> RunEvent {
        .podGone(node: "w-1", pod: PodID(namespace: "shop", name: pod), uid: uid ?? pod)
    }
}

extension WorkloadID {
    static let web = deployment("web")
    static let database = WorkloadID(kind: "StatefulSet", namespace: "shop", name: "db")
    static let agent = WorkloadID(kind: "DaemonSet", namespace: "shop", name: "agent")

    static func deployment(_ name: String, in namespace: String = "shop") -> WorkloadID {
        WorkloadID(kind: "Deployment", namespace: namespace, name: name)
    }
}

extension BudgetID {
    static let web = BudgetID(namespace: "shop", name: "web")
}

extension PlanRequest {
    static let manualDrain = PlanRequest(purpose: .replace(node: "w-1", with: nil), awaitsUncordon: true)
}

extension Plan {
    init(_ waves: [Wave], of request: PlanRequest = PlanRequest(purpose: .maintenance)) {
        let (start, bounds) = (TestJournal.at(-60), WaveAndEvictionLowerBounds(waves: 1, rounds: 1, evictions: 0))
        self.init(
            request: request,
            policy: MaintenancePolicy(),
            createdAt: start,
            waves: waves,
            findings: [],
            bounds: bounds
        )
    }
}

extension SingleRunReport {
    func node(_ name: String = "w-1") -> Node? { nodes.first { $0.node == name } }

    func workload(_ id: WorkloadID) -> Workload? {
        workloads.first { $0.kind == id.kind && $0.workload == "\(id.namespace)/\(id.name)" }
    }
}
