import ClusterModel
import Rollout
import Testing

/// Tests which nodes the eager pace proposes for an early start while other nodes are in maintenance.
struct EarlyStartTests {
    /// A run with four waves, of which the first is about to begin.
    private func ready(_ change: (inout RunStateMachineConfiguration) -> Void = { _ in }) -> StateMachineHarness {
        var machine = StateMachineHarness([["a"], ["b"], ["c"], ["d"]], pods: .web(on: "c", "c")) { outline in
            outline.pace = .eager
            change(&outline)
        }
        machine.nodes.append(Node(name: "d", allocatable: ResourceAmounts(cpu: 4000, pods: 10)))
        machine.observe()
        return machine
    }

    @Test func `all later nodes are candidates for an early start, unless maxOut is reached`() {
        var (free, limited) = (ready(), ready { $0.maxOut = .count(1) })
        #expect(free.admit(1).earlyStartCandidates == [["b", "c", "d"]])
        #expect(limited.admit(1).earlyStartCandidates.isEmpty)
    }

    @Test func `a slow answer of the API causes no long pause before the next search`() {
        var machine = ready()
        machine.admit(1)
        machine.observe(after: .seconds(20))
        #expect(machine.askAgain(after: 2) == [["b", "c", "d"]])
    }

    @Test func `nodes that were slow before are proposed first, the slowest at the top`() {
        let seconds = ["a": 60, "b": 60, "c": 300, "d": 600, "e": 60, "f": 60]
        var machine = ready { $0.expected.maintenanceByNode = seconds.mapValues { .seconds($0) } }
        #expect(machine.admit(1).earlyStartCandidates == [["d", "c", "b"]])
    }

    @Test(arguments: [(30, ["d", "b", "c"]), (6, ["b", "c", "d"])])
    func `without earlier runs, a node whose last boot was much slower is proposed first`(boot: Int, order: [String]) {
        let seconds = ["a": 2, "b": 2, "c": 2, "d": boot]
        var machine = ready { $0.expected.lastBootByNode = seconds.mapValues { .seconds($0) } }
        #expect(machine.admit(1).earlyStartCandidates == [order])
    }

    @Test func `a slow node is proposed before a wave ends, and the wave ends if that node cannot start`() {
        let seconds = ["a": 60, "b": 60, "c": 60, "d": 600]
        var machine = ready {
            ($0.startsWithOneNode, $0.expected.maintenanceByNode) = (true, seconds.mapValues { .seconds($0) })
        }
        #expect(machine.admit(1).earlyStartCandidates.isEmpty)
        #expect(machine.record(.maintained()).earlyStartCandidates == [["d", "b", "c"]])
        #expect(machine.handle(.noEarlyStart) == [.record(.waveFinished(wave: 1))])
    }

    @Test func `a slow node does not become the first worker, for which all others wait`() {
        let seconds = ["a": 60, "b": 60, "c": 60, "d": 600]
        var machine = ready {
            ($0.startsWithOneNode, $0.expected.maintenanceByNode) = (true, seconds.mapValues { .seconds($0) })
        }
        machine.nodes[0].labels["node-role.kubernetes.io/control-plane"] = ""
        machine.observe()
        machine.admit(1)
        #expect(machine.record(.maintained()) == [.record(.waveFinished(wave: 1))])
    }

    @Test func `early starts stop once a workload is degraded for longer than the recovery timeout`() {
        var machine = ready { $0.timeouts.recover = .seconds(600) }
        machine.admit(1)
        machine.pods[1].ready = false
        // The default budget allows no eviction while one pod of the workload is unready.
        #expect(machine.askAgain(after: 10) == [["b", "d"]])
        #expect(machine.askAgain(after: 600) == [["b", "d"]])
        #expect(machine.askAgain(after: 10).isEmpty)
    }

    @Test func `a node gets no early start while its StatefulSet waits for an earlier pod`() {
        var machine = ready { $0.defaultBudget = nil }
        machine.workloads[0].isOrdered = true
        machine.pods = [.named("web-0", on: "b", ready: false), .named("web-1", on: "c")]
        machine.observe()
        #expect(machine.admit(1).earlyStartCandidates == [["b", "d"]])
        machine.pods[0].ready = true
        #expect(machine.askAgain(after: 10) == [["b", "c", "d"]])
    }

    @Test func `a node has recovered once its own workloads are healthy, even if other nodes are out`() {
        var machine = ready().begun([.startedEarly(node: "b", healthy: []), .cordoned(node: "a"), .cordoned(node: "b")])
        {
            $0.pods[0].node = "a"
        }
        machine.pods[0] = .named("p", on: "d", ready: false)
        machine.observe()
        let back = machine.record(.drained(node: "a"), .patched(), .verified(node: "a"), .uncordoned(node: "a"))
        #expect(!back.contains(.record(.recovered(node: "a"))))
        machine.pods[0].ready = true
        #expect(machine.observe(after: .seconds(2)).contains(.record(.recovered(node: "a"))))
    }

    @Test func `a run halts if a workload breaks elsewhere once all its nodes have recovered`() {
        var machine = ready { $0.waves = [$0.waves[0]] }
        machine.admit(1)
        machine.pods[1].ready = false
        machine.observe()
        #expect(machine.record(.maintained()).contains(.record(.recovered(node: "a"))))
        #expect(machine.record(.recovered(node: "a")).isEmpty)
        let reason = "after wave 1, Deployment shop/web has too few healthy pods (1 of 2)"
        #expect(machine.observe(after: .seconds(901)) == [.halt(reason)])
    }

    @Test func `a node gets no early start if a draining node needs the same budget`() {
        var machine = ready()
        machine.pods = .web(on: "b", "c")
        machine.observe()
        #expect(machine.admit(1).earlyStartCandidates == [["b", "c", "d"]])
        machine.record(.startedEarly(node: "b", healthy: []))
        #expect(machine.askAgain(after: 10) == [["d"]])
    }
}

extension StateMachineHarness {
    /// Reports that no node could start early, and observes the cluster again after `seconds`. Returns the new
    /// candidates.
    fileprivate mutating func askAgain(after seconds: Int) -> [[String]] {
        handle(.noEarlyStart)
        return observe(after: .seconds(seconds)).earlyStartCandidates
    }
}
