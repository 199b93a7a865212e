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
    enum Fault: CaseIterable { case incoming, dns, api }

    /// A pod's address is the name of its node.
    private struct FakeNetwork: ProbePodAPI, PodNetworkAPI, ConnectionTester {
        let fault: @Sendable (_ node: String) -> Fault?

        func createProbePod(on node: String) -> ProbePodCreationResult {
            .created(PodID(namespace: "probe", name: node))
        }
        func status(ofProbePod pod: PodID, explain: Bool) -> ProbePodStatus { .started }
        func deleteProbePod(_ pod: PodID) {}
        func kubeletWarning(about pod: PodID, uid: String) -> String? { nil }
        func serviceTargets() -> ServiceTargets { ServiceTargets() }
        func canTest(from node: NodeSSHTarget, podUIDs: [String]) -> Bool { true }
        func disconnect(_ node: NodeSSHTarget) {}

        func podAddresses(on node: String) -> [PodAddress] {
            [PodAddress(id: PodID(namespace: "probe", name: node), uid: node, host: node)]
        }

        func connect(to endpoints: [TCPEndpoint], from node: NodeSSHTarget) -> [TCPEndpoint: ConnectionResult] {
            endpoints.reduce(into: [:]) {
                $0[$1] = $1.host == "dns" ? .open : fault($1.host) == .incoming ? .lost : .refused
            }
        }

        func connect(fromPod uid: String, on node: NodeSSHTarget, api: TCPEndpoint?) -> OutgoingConnections? {
            OutgoingConnections(dnsServer: "dns", reachesDNS: fault(uid) != .dns, reachesAPI: fault(uid) != .api)
        }
    }

    private func simulation(
        seed: UInt64 = 1,
        fault: @escaping @Sendable (String, SimulatedWorld) -> Fault?
    ) -> RunSimulation {
        var simulation = RunSimulation(seed: seed, workers: 4, apps: 5, waveSize: 1 + Int(seed % 2))
        var options = PodStartCheckOptions(notReadyDelay: .seconds(60))
        (options.recordsBaseline, options.defaultFirstNodeWatch) = (true, .seconds(40))
        (simulation.outline.podCheck, simulation.outline.startsWithOneNode) = (options, true)
        simulation.outline.timeouts.nodeReady = .seconds(120)
        let network = FakeNetwork { [shared = simulation.shared] node in shared.state.withLock { fault(node, $0) } }
        let checker = ConnectionChecker(api: network, tester: network, mayBecomeRoot: true) {
            NodeSSHTarget(node: $0.name, ssh: NodeSSHAddress(host: $0.name, port: 22, user: "root"))
        }
        (simulation.probePods, simulation.connectionChecks) = (network, .made(by: checker))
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
        #expect(events.count { if case .checkSkipped(wanted, _) = $0 { true } else { false } } == 1)
    }

    @Test(arguments: 1...12 as ClosedRange<UInt64>)
    func `a healthy run finishes after a crash, and tests its first node`(seed: UInt64) throws {
        let simulation = try simulation(seed: seed) { _, _ in nil }.crash(at: Int(seed) * 9).finish()
        #expect(simulation.events.contains { if case .firstNodeTested = $0 { true } else { false } })
    }
}
