import Availability
import ClusterModel
import FoundationEssentials
import Storage
import TestSupport
import Testing

@testable import Monitoring

struct HealthRecordingStateTests {
    /// The watcher is killed, loses the API or is suspended at random. Its record must match the truth for each second
    /// that it claims as observed.
    @Test(arguments: 0..<UInt64(TestThoroughness.cases(20, of: 60)))
    func `with random interruptions, each observed second is counted exactly once`(seed: UInt64) async throws {
        var simulation = try FlakyWatcherSimulation(seed: seed)
        defer { simulation.remove() }
        try await simulation.play()
        let record = try await simulation.record()
        let window = TimeRange(from: at(0), to: at(simulation.seconds))
        for name in FlakyWatcherSimulation.names {
            let timeline = record.nodes[name] ?? HealthTimeline([])
            let observed = (0..<simulation.seconds).filter { simulation.observedSeconds.contains($0) }
            #expect(timeline.observedPeriods(in: window).duration == .seconds(observed.count))
            let down = observed.filter { !simulation.truth[$0].contains(name) }
            #expect(timeline.downPeriods(in: window).duration == .seconds(down.count), "\(name)")
        }
    }

    @Test func `a deleted workload is recorded as wanting no pods, and an idle one is not recorded`() {
        var state = HealthWatcherState()
        let web = WorkloadID(kind: "Deployment", namespace: "shop", name: "web")
        let idle = WorkloadID(kind: "Deployment", namespace: "shop", name: "idle")
        let agent = WorkloadID(kind: "DaemonSet", namespace: "shop", name: "agent")
        let pods = [
            Pod(id: PodID(namespace: "shop", name: "a"), uid: "a", workload: web),
            Pod(id: PodID(namespace: "shop", name: "b"), uid: "b", workload: agent),
        ]
        let workloads = [Workload(id: web, replicas: 1), Workload(id: idle, replicas: 0), Workload(id: agent)]
        state.reset(to: Cluster(nodes: [], pods: pods, workloads: workloads), now: at(0))
        #expect(state.takePending(now: at(1)).0.map(\.subject) == [.workload(web)])
        state.apply([.podGone(PodID(namespace: "shop", name: "b"), uid: "b")], now: at(2))
        state.apply([.workloadGone(web)], now: at(3))
        let written = state.takePending(now: at(4)).0
        #expect(written.map(\.wanted) == [0])
        #expect(written.map(\.at) == [at(3)])
    }

    @Test func `time recorded by a clock that was ahead is kept, and new records go around it`() {
        let ahead = TimeRange(from: at(7200), to: at(7260))
        let known = FlakyWatcherSimulation.names.map {
            HealthObservation(at: ahead.start, subject: .node($0), healthy: 1, wanted: 1)
        }
        var state = HealthWatcherState(known: known, coveredIntervals: [ahead])
        state.reset(to: FlakyWatcherSimulation.cluster(["n-1", "n-2"]), now: at(0))
        #expect(state.mayWrite(at: at(1)) == true)
        let (seen, until) = state.takePending(now: at(1))
        let first = seen.filter { if case .node = $0.subject { true } else { false } }
        #expect(first.map(\.at) == [at(0), at(0)], "the log knows nothing of this time yet")
        #expect(until == at(1))
        state.periodID = 1
        state.apply([.node(FlakyWatcherSimulation.node("n-1", ready: false))], now: at(7210))
        #expect(state.mayWrite(at: at(7215)) == false)
        #expect(state.periodID == nil)
        #expect(state.mayWrite(at: at(7265)) == true)
        let last = state.takePending(now: at(7265)).0.filter { if case .node = $0.subject { true } else { false } }
        #expect(last.map(\.at) == [at(7265), at(7265)])
        #expect(last.map(\.healthy).sorted() == [0, 1])
    }

    @Test func `no old data is deleted in the first hour, in which a wrong clock may be corrected`() {
        var state = HealthWatcherState()
        let answers = [0, 3599, 3600, 3601].map { state.isPruningDue(at($0)) }
        #expect(answers == [false, false, true, false])
    }

    @Test func `no second is recorded twice when the clock is set back`() {
        var state = HealthWatcherState()
        state.reset(to: FlakyWatcherSimulation.cluster(["n-1"]), now: at(100))
        _ = state.takePending(now: at(110))
        state.apply([.node(FlakyWatcherSimulation.node("n-1", ready: false))], now: at(50))
        let (changed, until) = state.takePending(now: at(60))
        #expect(changed.map(\.at) == [at(110)])
        #expect(until == at(110))
    }
}

func at(_ second: Int) -> Instant { Instant(milliseconds: 1_764_000_000_000 + Int64(second) * 1000) }

/// Simulates two nodes whose readiness changes at random, and a watcher that is often interrupted.
struct FlakyWatcherSimulation {
    static let names = ["n-1", "n-2"]
    static let beat = 5

    let seconds = 400
    private(set) var truth: [Set<String>] = []
    private(set) var observedSeconds: Set<Int> = []
    private var random: SplitMix
    private var ready = Set(names)
    private let file: HealthObservationDatabase
    private let folder = FileManager.default.temporaryDirectory.appending(path: "evenkeel-\(UUID())").path
    private var state: HealthWatcherState?
    private var spanStart = 0

    init(seed: UInt64) throws {
        random = SplitMix(seed: seed)
        file = try HealthObservationDatabase.open(path: folder + "/observations.sqlite")
    }

    func remove() { try? FileManager.default.removeItem(atPath: folder) }

    static func node(_ name: String, ready: Bool) -> Node {
        Node(name: name, ready: ready, allocatable: ResourceAmounts(pods: 10))
    }

    static func cluster(_ ready: Set<String>) -> Cluster {
        Cluster(nodes: names.map { node($0, ready: ready.contains($0)) })
    }

    mutating func play() async throws {
        var second = 0
        while second < seconds {
            if random.below(7) == 0 { flip(at: second) }
            truth.append(ready)
            switch (state != nil, random.below(40)) {
            case (true, 0): state = nil  // The watcher is killed, and its unwritten observations are lost.
            case (true, 1): try await disconnect(at: second)
            case (true, 2):
                second = suspend(from: second)
                try await write(at: second)
            case (false, 0...6): try await start(at: second)
            default: if state != nil, second % Self.beat == 0 { try await write(at: second) }
            }
            second += 1
        }
    }

    func record() async throws -> RecordedClusterHealth {
        try await file.record(in: TimeRange(from: at(0), to: at(seconds)))
    }

    private mutating func flip(at second: Int) {
        let name = Self.names[random.below(2)]
        if ready.remove(name) == nil { ready.insert(name) }
        state?.apply([.node(Self.node(name, ready: ready.contains(name)))], now: at(second))
    }

    private mutating func start(at second: Int) async throws {
        var fresh = HealthWatcherState(known: try await file.latest())
        fresh.reset(to: Self.cluster(ready), now: at(second))
        state = fresh
        spanStart = second
        try await write(at: second)
    }

    private mutating func disconnect(at second: Int) async throws {
        try await write(at: second)
        state?.markWatchLost()
        state = nil
    }

    /// Suspends the process for a minute while time continues.
    private mutating func suspend(from second: Int) -> Int {
        let end = min(seconds - 1, second + 60)
        for _ in second..<end { truth.append(ready) }
        return end
    }

    private mutating func write(at second: Int) async throws {
        guard var state else { return }
        if state.detectTimeJump(to: at(second), flushInterval: .seconds(Self.beat)) != nil { spanStart = second }
        let (changed, until) = state.takePending(now: at(second))
        if let span = state.periodID {
            try await file.extendSpan(span, with: changed, until: until)
        } else {
            state.periodID = try await file.beginSpan(changed, at: until)
        }
        self.state = state
        observedSeconds.formUnion(spanStart..<second)
        spanStart = min(spanStart, second)
    }
}
