import BackendAPI
import ClusterModel
import Testing

@testable import Docker

/// Tests what `evenkeel doctor` reports about a swarm.
struct SwarmHealthChecksTests {
    private func problems(_ state: SwarmState, isTaken: Bool = false) -> [HealthProblem] {
        SwarmHealthChecks(state, nodes: SwarmSnapshotBuilder(state).cluster().nodes, isRunActive: isTaken).problems
    }

    private func checks(_ state: SwarmState, isTaken: Bool = false) -> [String] {
        problems(state, isTaken: isTaken).map { "\($0.severity.rawValue) \($0.check) \($0.subject)" }
    }

    /// The recorded swarm with one host changed.
    private func state(_ host: String, _ change: (inout JSONValue) -> Void) throws -> SwarmState {
        var state = try RecordedSwarm.state()
        for index in state.nodes.indices where state.nodes[index].hostName == host { change(&state.nodes[index].json) }
        return state
    }

    @Test func `a healthy swarm has no findings`() throws {
        #expect(try checks(RecordedSwarm.state()).isEmpty)
    }

    @Test func `an unreachable manager is reported, with the command to replace it`() throws {
        let state = try state("m2") { $0["ManagerStatus"]["Reachability"] = .string("unreachable") }
        let problem = try #require(problems(state).first)
        #expect(problem.severity == .broken && problem.subject == "m2")
        #expect(problem.fix.contains("evenkeel plan replace m2"))
    }

    @Test func `two managers are a warning, because they tolerate no failure`() throws {
        var state = try RecordedSwarm.state()
        state.nodes.removeAll { $0.hostName == "m3" }
        #expect(checks(state).first == "warning managers ")
    }

    @Test func `a host that a run left drained is reported, unless the run is still active`() throws {
        let state = try state("w1") { host in
            host["Spec"]["Availability"] = .string("drain")
            host["Spec"]["Labels"][SwarmNode.ownerLabel] = .string("run-1")
        }
        #expect(checks(state) == ["warning left-behind w1"])
        #expect(checks(state, isTaken: true).isEmpty)
    }

    @Test func `a manually paused host is a note`() throws {
        let state = try state("w1") { $0["Spec"]["Availability"] = .string("pause") }
        #expect(checks(state) == ["note closed-host w1"])
    }

    @Test func `a service with missing tasks, or with all tasks on one host, is reported`() throws {
        var state = try RecordedSwarm.state()
        let web = try RecordedSwarm.service("web")
        let webTasks = state.tasks.filter { $0.service == web.id && $0.isLive }
        state.tasks.removeAll { $0.id == webTasks[0].id }
        #expect(checks(state) == ["broken missing-tasks web"])
        state = try RecordedSwarm.state()
        for index in state.tasks.indices where state.tasks[index].service == web.id {
            state.tasks[index].json["NodeID"] = .string(webTasks[0].node ?? "")
        }
        #expect(checks(state) == ["warning crowded-service web"])
    }
}
