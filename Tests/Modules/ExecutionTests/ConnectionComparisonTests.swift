import BackendAPI
import ClusterModel
import Config
import Execution
import Rollout
import Simulation
import Synchronization
import Testing

/// A run compares the connections of each node before and after its maintenance.
struct ConnectionComparisonTests {
    typealias Fault = FakeNetwork.Fault

    /// - Parameter appAnswer: the result of a connection to an app. Nil if it takes longer than the run.
    private func simulation(
        seed: UInt64 = 1,
        services: ServiceTargets = ServiceTargets(),
        appAnswer: @escaping @Sendable (SimulatedWorld) -> ConnectionResult? = { _ in .open },
        fault: @escaping @Sendable (String, SimulatedWorld) -> Fault?
    ) -> RunSimulation {
        var simulation = RunSimulation(seed: seed, workers: 4, apps: 5, waveSize: 1 + Int(seed % 2))
        var options = PodStartCheckOptions(notReadyDelay: .seconds(60))
        (options.recordsBaseline, options.defaultFirstNodeWatch) = (true, .seconds(40))
        (simulation.outline.podCheck, simulation.outline.startsWithOneNode) = (options, true)
        simulation.outline.timeouts.nodeReady = .seconds(120)
        let (shared, time) = (simulation.shared, simulation.stage)
        let network = FakeNetwork(
            services: services,
            pods: { node in shared.state.withLock { $0.cluster.snapshot.pods.filter { $0.node == node } } },
            connectToApp: { _ in
                if let answer = shared.state.withLock({ appAnswer($0) }) { return answer }
                try await time.sleep(until: time.now + .seconds(3600))
                return .lost
            },
            fault: { node in shared.state.withLock { fault(node, $0) } }
        )
        (simulation.probePods, simulation.connectionChecks) = (network, network.checks)
        return simulation
    }

    @Test(arguments: Fault.allCases, [0, 35])
    func `a step that breaks a connection reaches one node`(fault: Fault, delay: Int) throws {
        let simulation = simulation { node, world in
            let stepEnd = world.journal.last { if case .stepFinished(node, _, _) = $0.event { true } else { false } }?
                .at
            return stepEnd.flatMap { world.now >= $0 + .seconds(delay) ? fault : nil }
        }
        let reason = try #require(try simulation.runProcess()?.whyHalted)
        let changed = simulation.state.hosts.filter { !$0.value.done.isEmpty }.map(\.key)
        try #require(changed.count == 1)
        #expect(reason.hasPrefix("\(changed[0]): ") && reason.contains("the probe pod"))
        #expect(simulation.state.nodes[changed[0]]?.unschedulable == true)
        #expect(simulation.state.budgetViolations == [])
    }

    @Test(arguments: Fault.allCases)
    func `a connection that never worked halts no run, and is named once`(fault: Fault) throws {
        let events = try simulation { _, _ in fault }.finish().events
        let wanted: SkippedCheck = fault == .incoming ? .connectionsToPods : .connectionsFromPods
        #expect(events.count { if case .checkSkipped(wanted, _, _) = $0 { true } else { false } } == 1)
    }

    @Test(arguments: [0, 1])
    func `a connection that the end of the run cancels is no gap and no outage`(failedSources: Int) throws {
        var services = ServiceTargets()
        for app in 0..<5 { services.add(selector: ["app": "app-\(app)"], ports: ["8080"], in: "shop") }
        let lateAttempts = Mutex(0)
        var simulation = simulation(seed: 2, services: services) { world in
            let lastDrain = world.journal.last { $0.event == .drained(node: "n004") }
            guard let lastDrain, world.now > lastDrain.at + .seconds(20) else { return .open }
            return lateAttempts.withLock {
                $0 += 1
                return $0 <= failedSources ? .lost : nil
            }
        } fault: { _, _ in
            nil
        }
        simulation.stepDuration = .seconds(300)

        try simulation.finish()

        try #require(lateAttempts.withLock { $0 } > failedSources)
        #expect(simulation.events.last == .finished)
        let lastSamples = Dictionary(simulation.state.samples.map { ($0.subject, $0) }) { $1 }.values
        #expect(lastSamples.filter { $0.healthy < $0.wanted }.isEmpty)
    }

    @Test(arguments: 1...12 as ClosedRange<UInt64>)
    func `a healthy run finishes after a crash, and tests its first node`(seed: UInt64) throws {
        let simulation = try simulation(seed: seed) { _, _ in nil }.crash(at: Int(seed) * 9).finish()
        #expect(simulation.events.contains { if case .firstNodeTested = $0 { true } else { false } })
    }
}
