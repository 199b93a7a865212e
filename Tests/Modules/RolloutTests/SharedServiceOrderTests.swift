import ClusterModel
import Rollout
import Testing

/// Tests that users leave before what they use, and stay while it is down.
struct SharedServiceOrderTests {
    private static let web = StateMachineHarness.web
    private static let server = WorkloadID.shop("Deployment", "server")
    private static let host = "registry.shop.svc:5000"

    /// A run whose nodes are cordoned. The pod `s` serves the pods `p` and `q`, of which `q` is on `c`.
    private func cordoned(
        _ kind: SharedService.Kind = .storage,
        wave: [String] = ["a"],
        user: String = "a",
        server: Pod = .named("s", on: "a", of: Self.server),
        serverWaits: Bool = false,
        _ change: (inout StateMachineHarness) -> Void = { _ in }
    ) -> (machine: StateMachineHarness, evicted: [String]) {
        var machine = StateMachineHarness([wave], pods: .web(on: user, "c") + [server]) {
            $0.timeouts.drain = .seconds(1800)
        }
        for index in 0..<2 { machine.pods[index].images = [ContainerImage("\(Self.host)/web:1")] }
        machine.workloads.append(Workload(id: Self.server, replicas: 1))
        machine.sharedServices = SharedServices([
            SharedService(kind, address: Self.host, servers: [Self.server], users: kind == .dns ? [] : [Self.web])
        ])
        change(&machine)
        machine.observe()
        let health = [
            WorkloadHealth(workload: Self.web, healthy: 2, waiting: nil),
            WorkloadHealth(workload: Self.server, healthy: server.ready ? 1 : 0, waiting: serverWaits ? 1 : nil),
        ]
        let effects = machine.record([.waveAdmitted(wave: 1, healthy: health)] + wave.map { .cordoned(node: $0) })
        return (machine, effects.evictedPods)
    }

    /// Evicts `p`, whose successor `r` is not Ready yet.
    private func moveUser(_ machine: inout StateMachineHarness, from node: String = "a") -> [RunEffect] {
        machine.record(.evicted("p", from: node))
        machine.pods[0] = .named("r", on: "c", ready: false)
        return machine.observe() + machine.record(.gone("p", from: node))
    }

    @Test(arguments: [SharedService.Kind.storage, .registry, .dns], ["a", "b"])
    func `a server leaves when its user in the wave has left, and runs again`(kind: SharedService.Kind, node: String) {
        var (machine, evicted) = cordoned(kind, wave: ["a", "b"], user: node)
        #expect(evicted == ["p"])
        #expect(moveUser(&machine, from: node).evictedPods.isEmpty)
        #expect(
            machine.run.waitDescription(of: "a")?.reason.description.contains(
                "until \(Self.web), which depends on that pod, has healthy replacement pods"
            )
                == true
        )
        machine.pods[0].ready = true
        #expect(machine.observe().evictedPods == ["s"])
    }

    @Test(arguments: [SharedService.Kind.storage, .registry, .dns], ["a", "b"])
    func `only a storage server waits for an evicted user whose containers have ended`(
        kind: SharedService.Kind,
        node: String
    ) {
        var machine = cordoned(kind, wave: ["a", "b"], user: node).machine
        machine.record(.evicted("p", from: node))
        (machine.pods[0].phase, machine.pods[0].ready, machine.pods[0].terminating) = (.succeeded, false, true)
        machine.pods.append(.named("r", on: "c"))
        let whileUnmounting = machine.observe().evictedPods
        #expect(whileUnmounting == (kind == .storage ? [] : ["s"]))
        machine.pods.removeFirst()
        let afterwards = (machine.observe() + machine.record(.gone("p", from: node))).evictedPods
        #expect(whileUnmounting + afterwards == ["s"])
    }

    @Test func `a server does not wait long for a new pod that does not start`() {
        var machine = cordoned().machine
        _ = moveUser(&machine)
        #expect(machine.observe(after: .seconds(179)).evictedPods.isEmpty)
        #expect(machine.observe(after: .seconds(2)).evictedPods == ["s"])
    }

    @Test func `a server that has another pod outside of the wave does not wait`() {
        let evicted = cordoned {
            $0.pods.append(.named("t", on: "c", of: Self.server))
            $0.workloads[1].replicas = 2
        }.evicted
        #expect(evicted == ["p", "s"])
    }

    @Test(arguments: [("b", true, ["s"]), ("a", false, ["s"]), ("a", true, [])])
    func `after half of the drain's time, a server waits only for a client that it would trap on its own node`(
        user: String,
        serverWaits: Bool,
        evicted: [String]
    ) {
        var machine = cordoned(wave: ["a", "b"], user: user, serverWaits: serverWaits) { $0.pods[1].ready = false }
            .machine
        machine.record(
            .evictionRefused(node: user, pod: .shop("p"), uid: "p", reason: "no", retryAt: machine.now + .seconds(3600))
        )
        #expect(machine.observe(after: .seconds(890)).evictedPods.isEmpty)
        #expect(machine.observe(after: .seconds(20)).evictedPods == evicted)
    }

    @Test(arguments: [SharedService.Kind.storage, .registry])
    func `a user stays while its only server is down`(kind: SharedService.Kind) {
        var (machine, evicted) = cordoned(kind, server: .named("s", on: "c", ready: false, of: Self.server))
        #expect(evicted.isEmpty)
        #expect(
            machine.run.waitDescription(of: "a")?.reason.description.contains("is deferred while \(Self.server)")
                == true
        )
        machine.pods[2].ready = true
        #expect(machine.observe().evictedPods == ["p"])
    }

    @Test func `a pod leaves without its registry if the other nodes have its image`() {
        let evicted = cordoned(.registry, server: .named("s", on: "c", ready: false, of: Self.server)) {
            for index in $0.nodes.indices { $0.nodes[index].images = ["\(Self.host)/web:1"] }
        }.evicted
        #expect(evicted == ["p"])
    }

    @Test func `of two servers that use each other, the client of the storage leaves first`() {
        let evicted = cordoned {
            $0.pods[1].node = "a"
            $0.sharedServices = SharedServices([
                SharedService(.registry, address: Self.host, servers: [Self.web], users: [Self.server]),
                SharedService(.storage, servers: [Self.server], users: [Self.web]),
            ])
        }.evicted
        #expect(evicted == ["p"])
    }

    @Test func `the node of a server that no drain evicts stays up until the users in the wave have left`() {
        let daemon = WorkloadID.shop("DaemonSet", "server")
        var machine = cordoned(wave: ["a", "b"], user: "b", server: .named("s", on: "a", of: daemon)) {
            $0.sharedServices = SharedServices([SharedService(.storage, servers: [daemon], users: [Self.web])])
        }.machine
        #expect(
            machine.run.waitDescription(of: "a")?.reason.description.contains(
                "until its dependent pod shop/p has been evicted"
            ) == true
        )
        #expect(!moveUser(&machine, from: "b").contains(.record(.drained(node: "a"))))
        machine.pods[0].ready = true
        #expect(machine.observe().contains(.record(.drained(node: "a"))))
    }

    @Test(arguments: [true, false])
    func `a node returns without a DaemonSet pod only if that pod's server waits for the node`(isUser: Bool) {
        let agent = WorkloadID.shop("DaemonSet", "backup")
        let server = Pod.named("s", on: nil, of: Self.server) { $0.nodeSelector = ["disk": "local"] }
        var machine = StateMachineHarness(pods: [.named("d", on: "a", ready: false, of: agent), server])
        machine.nodes[0].labels["disk"] = "local"
        machine.workloads.append(Workload(id: agent))
        machine.sharedServices = SharedServices([
            SharedService(.storage, servers: [Self.server], users: isUser ? [agent] : [])
        ])
        machine = machine.begun([.readinessRecorded(node: "a", readiness: NodeReadiness(agents: [agent]))] + .emptied())
        #expect(machine.record(.patched()).contains(.record(.verified(node: "a"))) == isUser)
    }

    @Test func `a node with a user does not start early while the server's node is drained`() {
        var machine = StateMachineHarness([["a"], ["b"], ["c"]], pods: .web(on: "b", "b")) { $0.pace = .eager }
        machine.pods.append(.named("s", on: "a", of: Self.server))
        machine.sharedServices = SharedServices([SharedService(.storage, servers: [Self.server], users: [Self.web])])
        machine.observe()
        #expect(machine.record(.admitted(2)).earlyStartCandidates == [["c"]])
    }
}
