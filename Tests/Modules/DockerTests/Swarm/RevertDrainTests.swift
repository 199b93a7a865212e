import BackendAPI
import ClusterModel
import Testing

@testable import Docker

/// Tests that temporary service constraints are reverted when a drain is cancelled or its process dies.
struct RevertDrainTests {
    /// A swarm in which `run` has added a constraint that moves `web` off w1. The host is paused by `owner`.
    private func drainingState(by run: String, pausedBy owner: String?) throws -> SwarmState {
        let state = try RecordedSwarm.state()
        let host = try #require(state.node(named: "w1"))
        let web = try RecordedSwarm.service("web").spec
        let spec = try TemporarySwarmServiceDrainEdits.excluding(
            web,
            host: host.id,
            for: run,
            by: .startFirst,
            parallelism: 1
        )
        var changed = state.changing("web") { $0 = spec }
        for index in changed.nodes.indices where changed.nodes[index].id == host.id {
            changed.nodes[index].json["Spec"] = host.spec(.pause, owner: owner)
        }
        return changed
    }

    private static let owners: [String?] = [nil, "kim@desk"]

    @Test(arguments: owners)
    func `a cancelled drain removes its constraints and leaves the host unchanged`(
        _ owner: String?
    )
        async throws
    {
        let swarm = FakeSwarm(try drainingState(by: "drain-w1", pausedBy: owner))
        let hosts = swarm.state.nodes
        try await swarm.cluster.revertDrain(node: "w1")
        let services = try RecordedSwarm.state().services
        #expect(swarm.state.services == services)
        #expect(swarm.state.nodes == hosts)
    }

    @Test(arguments: owners) func `a run that drained an externally paused host also removes its constraints`(
        _ owner: String?
    )
        async throws
    {
        let swarm = FakeSwarm(try drainingState(by: "run-1", pausedBy: owner))
        #expect(try await swarm.cluster.uncordon(node: "w1", owner: "run-1") == .cordonedByOther(owner: owner))
        let services = try RecordedSwarm.state().services
        #expect(swarm.state.services == services)
    }

    @Test func `the constraints of a run that can still resume are kept`() async throws {
        let state = try drainingState(by: "run-1", pausedBy: "run-1")
        let swarm = FakeSwarm(state)
        #expect(try await swarm.cluster.uncordon(node: "w1", owner: "kim@desk") == .cordonedByOther(owner: "run-1"))
        #expect(swarm.state.services == state.services)
    }

    @Test(
        arguments: [
            (nil, "drain-2", true), ("kim@desk", "drain-2", true), ("drain-1", "drain-2", false),
            (nil, "drain-1", false),
            (nil, nil, false),
        ] as [(String?, String?, Bool)]
    )
    func `the next run finds the constraints that a dead drain has left`(
        _ owner: String?,
        _ run: String?,
        _ isDue: Bool
    ) throws {
        let state = try drainingState(by: "drain-1", pausedBy: owner)
        let web = try #require(state.services.first { $0.name == "web" })
        #expect(state.changesToRevert(of: web, for: run).isEmpty == !isDue)
    }

    @Test func `a repeated drain takes over the constraints of the dead one`() async throws {
        let state = try drainingState(by: "drain-1", pausedBy: nil)
        let web = try #require(state.services.first { $0.name == "web" })
        let host = try #require(state.node(named: "w1")).id
        let again = try TemporarySwarmServiceDrainEdits.excluding(
            web.spec,
            host: host,
            for: "drain-2",
            by: .startFirst,
            parallelism: 1
        )
        #expect(
            TemporarySwarmServiceDrainEdits.ownersByHost(TemporarySwarmServiceDrainEdits.excludeLabelPrefix, on: again)
                == [
                    host: "drain-2"
                ]
        )
        let spec = try RecordedSwarm.service("web").spec
        #expect(
            try TemporarySwarmServiceDrainEdits.reverting(
                again,
                TemporarySwarmServiceDrainEdits.excludeLabelPrefix,
                host
            ) == spec
        )
    }
}
