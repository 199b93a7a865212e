import Testing

@testable import Docker

/// Tests the cleanup that a run does each time it observes the swarm.
struct SwarmCleanupTests {
    /// A swarm in which `web` has a constraint against a host that has since left the swarm.
    private func stateWithStaleConstraint() throws -> SwarmState {
        let spec = try TemporarySwarmServiceDrainEdits.excluding(
            RecordedSwarm.service("web").spec,
            host: "gone",
            for: "run-1",
            by: .startFirst,
            parallelism: 1
        )
        return try RecordedSwarm.state().changing("web") { $0 = spec }
    }

    @Test func `while new tasks start, reverting a change is postponed without waiting`()
        async throws
    {
        let seen = try stateWithStaleConstraint()
        let swarm = FakeSwarm(seen)
        let (cluster, begin) = (swarm.cluster, swarm.now)
        let web = try RecordedSwarm.service("web")
        var task = try #require(seen.tasks.first { $0.service == web.id })
        task.json["ID"] = .string("new")
        task.json["NodeID"] = .string("elsewhere")
        task.json["Status"]["State"] = .string("starting")
        let new = task
        swarm.change { $0.tasks.append(new) }
        try await cluster.reconcile(seen)
        #expect(swarm.now == begin)
        #expect(swarm.state.services == seen.services)

        swarm.change { $0.tasks.removeAll { $0.id == "new" } }
        try await cluster.reconcile(seen)
        #expect(swarm.state.service(web.id)?.spec == web.spec)
    }
}
