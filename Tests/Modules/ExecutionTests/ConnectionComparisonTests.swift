import BackendAPI
import ClusterModel
import Config
import PlanModel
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
        plannedNodes: Int = 4,
        services: ServiceTargets = ServiceTargets(),
        mayAskKubelets: Bool = true,
        appAnswer: @escaping @Sendable (SimulatedWorld, _ source: String) -> ConnectionResult? = { _, _ in .open },
        isDown: @escaping @Sendable (_ host: String, _ isFromPod: Bool, SimulatedWorld) -> Bool = { _, _, _ in false },
        startsPods: @escaping @Sendable (String, SimulatedWorld) -> Bool = { _, _ in true },
        endsWithErrors: @escaping @Sendable (String, SimulatedWorld) -> Bool = { _, _ in false },
        fault: @escaping @Sendable (String, SimulatedWorld) -> Fault?
    ) -> RunSimulation {
        let world = SimulatedWorld(seed: seed, workers: 4, apps: 5, asking: ResourceAmounts(pods: 1))
        var simulation = RunSimulation(world, workers: plannedNodes, waveSize: 1 + Int(seed % 2))
        var options = PodStartCheckOptions(notReadyDelay: .seconds(60))
        (options.recordsBaseline, options.defaultFirstNodeWatch) = (true, .seconds(40))
        (simulation.outline.podCheck, simulation.outline.startsWithOneNode) = (options, true)
        simulation.outline.timeouts.nodeReady = .seconds(120)
        let (shared, time) = (simulation.shared, simulation.stage)
        let network = FakeNetwork(
            services: services,
            pods: { node in shared.state.withLock { $0.cluster.snapshot.pods.filter { $0.node == node } } },
            connectToApp: { _, source in
                if let answer = shared.state.withLock({ appAnswer($0, source) }) { return answer }
                try await time.sleep(until: time.now + .seconds(3600))
                return .lost
            },
            fault: { node in shared.state.withLock { fault(node, $0) } },
            startsPods: { node in shared.state.withLock { startsPods(node, $0) } },
            mayAskKubelets: mayAskKubelets,
            endsWithErrors: { node in shared.state.withLock { endsWithErrors(node, $0) } },
            isDown: { host, isFromPod in shared.state.withLock { isDown(host, isFromPod, $0) } }
        )
        (simulation.probePods, simulation.connectionChecks) = (network, network.checks)
        return simulation
    }

    private static func stepEnd(on node: String, in world: SimulatedWorld) -> Instant? {
        world.journal.last { if case .stepFinished(node, _, _) = $0.event { true } else { false } }?.at
    }

    private static func expectedText(for fault: Fault) -> String {
        switch fault {
        case .incoming: "on the probe pod is unreachable from"
        case .packetLoss: "to the probe pod are being dropped; the check `connection/loss`"
        case .dns: "the probe pod gets no valid response from DNS server dns"
        case .api: "the probe pod cannot reach the API Service"
        case .nodePort: "port 8000 on n00"
        case .database: "the probe pod cannot reach database:5432"
        case .sourceNAT: "traffic from the probe pod to database:5432 is no longer masqueraded to the node's address"
        case .masquerade: "to the probe pod is now masqueraded, so pods do not see the client's address"
        case .webProxy: "the probe pod gets HTTP status 403 from Service shop/web instead of 200"
        case .streams: "kubectl exec and port-forward fail for pods on the node; the check `connection/kubelet/stream`"
        case .kubeconfig: "the machine cannot access the Kubernetes API using /etc/kubernetes/kubelet.conf"
        case .largePackets: "MTU-sized packets from the probe pod do not reach pod shop/"
        }
    }

    @Test(arguments: Fault.allCases, [0, 35])
    func `a step that breaks a connection reaches one node`(fault: Fault, delay: Int) throws {
        let simulation = simulation { node, world in
            Self.stepEnd(on: node, in: world).flatMap { world.now >= $0 + .seconds(delay) ? fault : nil }
        }
        let reason = try #require(try simulation.runProcess()?.whyHalted)
        let changed = simulation.state.hosts.filter { !$0.value.done.isEmpty }.map(\.key)
        try #require(changed.count == 1)
        #expect(reason.hasPrefix("\(changed[0]): ") && reason.contains(Self.expectedText(for: fault)), "\(reason)")
        #expect(simulation.state.nodes[changed[0]]?.unschedulable == true)
        #expect(simulation.state.budgetViolations == [])
    }

    @Test(arguments: [
        (Fault.incoming, SkippedCheck.connectionsToPods), (.dns, .connectionsFromPods), (.api, .connectionsFromPods),
    ])
    func `a connection that never worked halts no run, and is named once for each node`(
        fault: Fault,
        gap: SkippedCheck
    ) throws {
        let simulation = try simulation { _, _ in fault }.finish()
        let named = simulation.events.compactMap { if case .checkSkipped(gap, _, let node) = $0 { node } else { nil } }
        #expect(named.sorted() == simulation.outline.waves.flatMap(\.nodes).sorted())
    }

    @Test func `the second node tries its connections while the first is tested, and starts its step only then`() throws
    {
        let simulation = try simulation(seed: 2) { _, _ in nil }.finish()
        let (events, second) = (simulation.events, simulation.outline.waves[1].nodes[0])
        let tried = events.firstIndex {
            if case .nodeBaselineRecorded(second, let baseline) = $0 { !baseline.paths.isEmpty } else { false }
        }
        let tested = try #require(events.firstIndex { if case .firstNodeTested = $0 { true } else { false } })
        let step = events.firstIndex { if case .stepFinished(second, _, _) = $0 { true } else { false } }
        #expect(try #require(tried) < tested)
        #expect(try #require(step) > tested)
    }

    @Test(arguments: 1...6 as ClosedRange<UInt64>)
    func `a healthy run compares the connections to pods for each node, also beside the last one`(seed: UInt64) throws {
        var simulation = simulation(seed: seed) { _, _ in nil }
        (simulation.outline.pace, simulation.validator) = (.eager, MaxOutValidator(maxOut: 2))
        simulation.outline.maxOut = .count(2)
        simulation.shared.state.withLock { $0.faults.slow["n002"] = .seconds(20) }
        let gaps = try simulation.finish().events.compactMap {
            if case .checkSkipped(.connectionsInUse, let reason, _) = $0 { reason.description } else { nil }
        }
        #expect(gaps.filter { $0.hasPrefix("the connection to pod") } == [])
    }

    @Test func `a node that alone cannot start a pod fails within 90 seconds`() throws {
        var simulation = simulation(
            seed: 2,
            startsPods: { Self.stepEnd(on: $0, in: $1) == nil },
            fault: { _, _ in nil }
        )
        simulation.outline.timeouts.nodeReady = .seconds(600)
        let reason = try #require(try simulation.runProcess()?.whyHalted)
        #expect(reason.contains("a probe pod starts on ") && reason.contains(" but not on this node: "), "\(reason)")
        let end = try #require(Self.stepEnd(on: simulation.outline.waves[0].nodes[0], in: simulation.state))
        #expect(simulation.state.now.since(end) < .seconds(90))
    }

    @Test func `a node that alone cannot start a pod fails as soon if it then turns NotReady`() throws {
        func brokenRuntime() -> RunSimulation {
            var simulation = simulation(
                seed: 2,
                startsPods: { Self.stepEnd(on: $0, in: $1) == nil },
                fault: { _, _ in nil }
            )
            simulation.outline.timeouts.nodeReady = .seconds(600)
            return simulation
        }
        let (staysReady, turnsNotReady) = (brokenRuntime(), brokenRuntime())
        let (start, node) = (staysReady.state.now, staysReady.outline.waves[0].nodes[0])
        _ = try staysReady.runProcess()
        let end = try #require(Self.stepEnd(on: node, in: staysReady.state))
        let index = try #require(staysReady.state.cluster.input.cluster.nodes.firstIndex { $0.name == node })
        turnsNotReady.change { $0.schedule(.lost(node: index), after: end.since(start) + .seconds(30)) }

        let reason = try #require(try turnsNotReady.runProcess()?.whyHalted)
        #expect(reason.contains("is still not Ready"), "\(reason)")
        #expect(turnsNotReady.state.now.since(end) < .seconds(90))
    }

    @Test func `tests that end with errors halt the run before the node's steps, and blame no node`() throws {
        let second = "n002"
        let simulation = simulation(
            seed: 2,
            endsWithErrors: { $0 == second && $1.hosts.values.contains { !$0.done.isEmpty } },
            fault: { _, _ in nil }
        )
        let reason = try #require(try simulation.runProcess()?.whyHalted)
        #expect(reason.contains("the connectivity checks on \(second) did not complete"), "\(reason)")
        #expect(simulation.state.hosts[second]?.done == [:])
        #expect(!simulation.events.contains { if case .nodeFailed = $0 { true } else { false } })
    }

    @Test func `with the rights of an earlier release, logs and exec are named as not checked`() throws {
        let simulation = try simulation(mayAskKubelets: false) { _, _ in nil }.finish()
        let named = simulation.events.compactMap {
            if case .checkSkipped(.kubeletRequests, _, let node) = $0 { node } else { nil }
        }
        #expect(named.sorted() == simulation.outline.waves.flatMap(\.nodes).sorted())
    }

    @Test func `a database that is down for all nodes fails no node, and is named`() throws {
        let simulation = simulation { _, world in
            world.hosts.values.contains { !$0.done.isEmpty } ? .database : nil
        }
        let reasons = try simulation.finish().events.compactMap {
            if case .checkSkipped(_, let reason, _) = $0 { reason.description } else { nil }
        }
        #expect(
            reasons.contains(
                "the connection to database:5432 fails from other nodes as well, so it cannot be used to test this node"
            )
        )
    }

    @Test func `a destination that ends before the other nodes have tried it fails no node`() throws {
        let attempts = Mutex(0)
        let endsAfterOneConnection: @Sendable (String, Bool, SimulatedWorld) -> Bool = { host, _, _ in
            host == "database" && attempts.withLock { exchange(&$0, with: $0 + 1) } > 0
        }

        try simulation(isDown: endsAfterOneConnection, fault: { _, _ in nil }).finish()

        #expect(attempts.withLock { $0 } > 1)
    }

    @Test(arguments: 1...6 as ClosedRange<UInt64>)
    func `a pod that only pods could reach fails no node by leaving in another drain`(seed: UInt64) throws {
        let knownPods = Mutex<Set<String>>([])
        let attemptsAfterEnd = Mutex(0)
        let admitsOnlyPods: @Sendable (String, Bool, SimulatedWorld) -> Bool = { host, isFromPod, world in
            if world.cluster.snapshot.pods.contains(where: { $0.uid == host }) {
                knownPods.withLock { _ = $0.insert(host) }
                return !isFromPod
            }
            let hasEnded = knownPods.withLock { $0.contains(host) }
            if hasEnded { attemptsAfterEnd.withLock { $0 += 1 } }
            return hasEnded
        }
        var simulation = simulation(seed: seed, isDown: admitsOnlyPods, fault: { _, _ in nil })
        (simulation.outline.pace, simulation.validator) = (.eager, MaxOutValidator(maxOut: 2))
        simulation.outline.maxOut = .count(2)
        simulation.shared.state.withLock { $0.faults.slow["n002"] = .seconds(100) }

        try simulation.finish()

        #expect(attemptsAfterEnd.withLock { $0 } > 0)
    }

    @Test(arguments: [
        ("connection/port/8000", true), ("connection", true), ("lost", false), ("connection/port/80", false),
    ])
    func `a halted run goes on if a waiver names the lost connection`(code: String, finishes: Bool) throws {
        var simulation = simulation { node, world in Self.stepEnd(on: node, in: world).map { _ in .nodePort } }
        try #require(try simulation.runProcess()?.whyHalted?.contains("`connection/port/8000`") == true)
        simulation.outline.waivers = [try Waiver(text: "machine-check \(code) until 2999-01-01: not needed")]
        #expect((try simulation.runProcess() == .finished) == finishes)
    }

    @Test(arguments: 1...20)
    func `a closed port reaches one node wherever the process dies`(point: Int) throws {
        let simulation = simulation { node, world in world.hosts[node]?.done.isEmpty == false ? .nodePort : nil }
        let conclusion = try simulation.runProcess(dyingAt: point * 3) ?? simulation.runProcess()
        #expect(conclusion?.whyHalted?.contains("port 8000") == true)
        #expect(simulation.state.hosts.values.count { !$0.done.isEmpty } == 1)
    }

    @Test func `a plan of three nodes takes a fourth source, because two of them can be in maintenance at once`() throws
    {
        var services = ServiceTargets()
        for app in 0..<5 { services.add(selector: ["app": "app-\(app)"], ports: ["8080"], in: "shop") }

        let events = try simulation(plannedNodes: 3, services: services) { _, _ in nil }.finish().events

        let sources = events.compactMap {
            if case .baselineRecorded(let baseline) = $0 { baseline.sources } else { nil }
        }
        #expect(sources.map(\.count) == [4], "\(sources)")
    }

    @Test func `a source that has not reached a workload before is not asked afterwards`() throws {
        var services = ServiceTargets()
        for app in 0..<5 { services.add(selector: ["app": "app-\(app)"], ports: ["8080"], in: "shop") }
        let laterSources = Mutex<Set<String>>([])
        let simulation = simulation(seed: 2, services: services) { world, source in
            if world.hosts.values.contains(where: { !$0.done.isEmpty }) {
                laterSources.withLock { _ = $0.insert(source) }
            }
            return source == "n001" ? .lost : .open
        } fault: { _, _ in
            nil
        }

        try simulation.finish()

        let sources = laterSources.withLock { $0 }
        #expect(!sources.isEmpty && !sources.contains("n001"))
    }

    @Test(arguments: [0, 1])
    func `a connection that the end of the run cancels is no gap and no outage`(failedSources: Int) throws {
        var services = ServiceTargets()
        for app in 0..<5 { services.add(selector: ["app": "app-\(app)"], ports: ["8080"], in: "shop") }
        let lateAttempts = Mutex(0)
        var simulation = simulation(seed: 2, services: services) { world, _ in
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
