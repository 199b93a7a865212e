import Availability
import ClusterModel
import Reporting
import Rollout
import TestSupport
import Testing

/// An outage counts as planned only if the run itself moved the pods of that workload.
struct PlannedOutageTests {
    /// Random outages of one workload that do not overlap.
    private func episodes(_ random: inout SplitMix) -> [(start: Double, length: Double, isMoved: Bool)] {
        var time = 60.0
        return (0..<Int.random(in: 1...12, using: &random)).map { _ in
            time += Double.random(in: 20...900, using: &random).rounded()
            let length = Double.random(in: 1...300, using: &random).rounded()
            defer { time += length }
            return (time, length, Bool.random(using: &random))
        }
    }

    @Test func `planned and unplanned downtime are separated when other failures occur during a run`() throws {
        for seed in 0..<UInt64(TestThoroughness.cases(300, of: 1000)) {
            var random = SplitMix(seed: seed)
            // A node stays cordoned for the whole test.
            var journal = TestJournal([1: .cordon])
            var downtime: [WorkloadID: [Double]] = [:]
            for id in [WorkloadID.database, .web] {
                journal.workload(id, of: 1, [0: 1])
                for (index, (start, length, isMoved)) in episodes(&random).enumerated() {
                    let (pod, uid) = (id == .web ? "web-5d8f7c9b4-\(index)" : "db-0", "\(id.name)-\(index)")
                    if isMoved {
                        let gone = start + Double.random(in: 0...length, using: &random)
                        journal.add([start - 0.1: .eviction(of: pod, uid: uid), gone: .end(of: pod, uid: uid)])
                    }
                    journal.workload(id, of: 1, [start: 0, start + length: 1])
                    downtime[id, default: [0, 0]][isMoved ? 0 : 1] += length
                }
            }
            journal.events.sort { $0.at < $1.at }
            let report = AvailabilityReport([journal], probes: [])
            for (id, expected) in downtime {
                let found = try #require(report.workload(id)).figures.plannedAndUnplannedSeconds
                #expect(zip(found, expected).allSatisfy { abs($0 - $1) < 0.01 }, "seed \(seed), \(id): \(found)")
            }
        }
    }

    @Test(arguments: [
        (RunEvent?.some(.eviction(of: "db-0")), true), (.end(of: "db-0"), true), (nil, true),
        (.refusal(of: "db-0"), false),
    ])
    func `an outage counts from the request for the eviction, unless that was refused`(
        answer: RunEvent?,
        isPlanned: Bool
    ) throws {
        var journal = TestJournal([1: .cordon])
        let pod = PodID(namespace: "shop", name: "db-0")
        journal.evictionRequests = [EvictionRequest(node: "w-1", pod: pod, uid: "db-0", at: TestJournal.at(10))]
        if let answer { journal.add([40: answer]) }
        journal.workload(.database, of: 1, [0: 1, 11: 0, 23: 1, 300: 0, 307: 1])
        let workload = try #require(AvailabilityReport([journal]).workload(.database))
        #expect(workload.figures.plannedAndUnplannedSeconds == (isPlanned ? [12, 7] : [0, 19]))
        #expect(workload.outages.compactMap(\.cause?.node) == (isPlanned ? ["w-1"] : []))
    }

    // MARK: How long a run counts as the cause

    /// The planned and unplanned seconds of downtime, for a run that evicts `db-0` in second 2.
    private func down(
        _ steps: (Double, Int, Int)...,
        then later: TestJournal.TimedEvents = [4: .end(of: "db-0"), 43: .uncordon, 5000: .finished]
    ) -> [Double]? {
        var journal = TestJournal([1: .cordon, 2: .eviction(of: "db-0")])
        journal.add(later)
        let report = AvailabilityReport([journal], watch: RecordedClusterHealth([.database: .steps(steps)]))
        return report.workload(.database)?.figures.plannedAndUnplannedSeconds
    }

    @Test func `the move of a degraded workload ends once it has as many pods as before`() {
        #expect(down((-50_000, 2, 3), (2, 1, 3), (30, 2, 3), (300, 0, 3), (360, 2, 3)) == [0, 60])
    }

    @Test func `a move ends when the new pod is healthy, even if the old one is slow to terminate`() {
        let later: TestJournal.TimedEvents = [800: .end(of: "db-0"), 900: .uncordon, 901: .finished]
        #expect(down((-50_000, 1, 1), (3, 0, 1), (20, 1, 1), (100, 0, 1), (700, 1, 1), then: later) == [17, 600])
    }

    @Test func `earlier downtime is unplanned, and the eviction counts only after a recovery`() {
        #expect(down((-50_000, 1, 1), (-10, 0, 1), (1, 1, 1), (3, 0, 1), (20, 1, 1)) == [17, 11])
        #expect(down((-50_000, 1, 1), (-10, 0, 1), (20, 1, 1)) == [0, 30])
    }

    /// The replacement pod is unschedulable, so the workload is short of a pod for hours.
    @Test func `15 minutes after a node is back, an outage is no longer planned`() {
        #expect(down((-50_000, 3, 3), (2, 2, 3), (850, 0, 3), (910, 2, 3)) == [60, 0])
        #expect(down((-50_000, 3, 3), (2, 2, 3), (950, 0, 3), (1010, 2, 3)) == [0, 60])
    }

    @Test func `while a run is halted, it works on no node`() {
        let later: TestJournal.TimedEvents = [
            4: .end(of: "db-0"), 20: .halt, 4000: .resumed, 4010: .uncordon, 4011: .finished,
        ]
        #expect(down((-50_000, 3, 3), (2, 2, 3), (2000, 0, 3), (2060, 2, 3), then: later) == [0, 60])
    }

    // MARK: Evicted pods whose workload the journal does not name

    private static let long = String(repeating: "a", count: 58)
    private static let moves: [([String], String, String?)] = [
        (["Deployment shop/db", "StatefulSet shop/db"], "db-0", "StatefulSet shop/db"),
        (["Deployment shop/db", "StatefulSet shop/db"], "db-5d8f7c9b4-x2vkq", "Deployment shop/db"),
        (["Deployment shop/db", "ReplicaSet shop/db"], "db-x2vkq", "ReplicaSet shop/db"),
        (["Deployment shop/db", "StatefulSet shop/db-1"], "db-1-0", "StatefulSet shop/db-1"),
        (["ReplicaSet shop/db", "Rollout shop/db"], "db-5d8f7c9b4-x2vkq", "Rollout shop/db"),
        (["DeploymentConfig shop/db", "ReplicaSet shop/db"], "db-x2vkq", "ReplicaSet shop/db"),
        // Ambiguous: both workloads have pods with such names.
        (["Deployment shop/db", "Rollout shop/db"], "db-5d8f7c9b4-x2vkq", nil),
        // Kubernetes truncates long pod names.
        (["Deployment shop/\(long)", "Deployment shop/db"], "\(long)x2k4q", "Deployment shop/\(long)"),
        (["Deployment shop/\(long)-api", "Deployment shop/db"], "\(long)x2k4q", "Deployment shop/\(long)-api"),
        (["Deployment shop/\(long)-api", "Deployment shop/\(long)-web"], "\(long)x2k4q", nil),
    ]

    /// - Parameter workloads: Workloads that are down for ten seconds after the eviction.
    private func report(moving pod: String, _ workloads: [String]) -> AvailabilityReport {
        // A Deployment without pods, like one that only provides the template for an Argo Rollout.
        var watch = RecordedClusterHealth([.web: .steps((-50_000, 0, 0))])
        for id in workloads.compactMap({ WorkloadID($0) }) {
            watch.workloads[id] = .steps((-50_000, 1, 1), (2, 0, 1), (12, 1, 1))
        }
        return AvailabilityReport(
            [TestJournal([0: .cordon, 1: .eviction(of: pod), 3: .end(of: pod), 20: .finished])],
            watch: watch,
            probes: []
        )
    }

    @Test(arguments: moves)
    func `an evicted pod is matched to its workload by its name`(all: [String], pod: String, owner: String?) {
        let workloads = report(moving: pod, all).workloads
        let moved = workloads.filter { $0.figures.secondsDownPlanned == 10 }.map { "\($0.kind) \($0.workload)" }
        #expect(workloads.count == 2 && moved == [owner].compactMap(\.self))
    }

    @Test func `a Rollout's pod is not matched to the Deployment that only provides its template`() {
        let workloads = report(moving: "web-5d8f7c9b4-x2vkq", ["Rollout shop/web"]).workloads
        #expect(workloads.first { $0.kind == "Rollout" }?.figures.plannedAndUnplannedSeconds == [10, 0])
    }

    @Test(arguments: [
        ("nginx-proxy", 0.0), ("kube-proxy", 0), ("kube-apiserver-proxy", 0), ("kube-apiserver", 30), ("etcd", 30),
    ])
    func `an API outage is planned only while a node with the API server or etcd is out`(name: String, planned: Double)
    {
        let pod = PodID(namespace: "kube-system", name: "\(name)-w-1")
        var journal = TestJournal([0: .readinessRecorded(node: "w-1", readiness: NodeReadiness(staticPods: [pod]))])
        journal.addMaintenance(from: 1)
        journal.add([50: .finished])
        let id = ProbeID(workload: "kube-system/control-plane", name: "API", source: "api", interval: .seconds(5))
        let down = ProbeStatusPeriod(
            start: TestJournal.at(5),
            end: TestJournal.at(35),
            isUp: false,
            sinceLastSuccess: .zero
        )
        let probe = ProbeMeasurements(id, sources: [[.up(0, 5), down, .up(35, 60)]])
        let report = AvailabilityReport([journal], probes: [probe], now: 60)
        #expect(report.controlPlane?.figures.plannedAndUnplannedSeconds == [planned, 30 - planned])
    }
}
