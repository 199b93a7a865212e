import BackendAPI
import ClusterModel
import TestBackendContract
import TestClocks
import TestSupport
import Testing

@testable import Docker

/// Tests the return of hosts after maintenance, and the wait for them.
struct SwarmHostReturnTests {
    private static let timeout: Duration = .seconds(300)

    private func swarm(_ change: (inout SwarmNode) -> Void) throws -> FakeSwarm {
        var state = try RecordedSwarm.state()
        for index in state.nodes.indices where state.nodes[index].hostName == "w1" { change(&state.nodes[index]) }
        return FakeSwarm(state)
    }

    /// Waits for the returning hosts. Returns the error about the hosts that are not back, or nil if all are.
    private func wait(for cluster: SwarmCluster) async throws -> String? {
        do {
            try await cluster.waitForReturningNodes()
            return nil
        } catch ClusterAPIError.unexpected(let reason) {
            return reason
        }
    }

    @Test(arguments: BackendContract.allCases)
    func `a swarm keeps the contract of all backends`(rule: BackendContract) async throws {
        let swarm = FakeSwarm(try RecordedSwarm.state())
        try await rule.check(at: BackendContract.ClientPair(swarm.cluster, swarm.cluster, node: "w1", time: swarm.time))
    }

    @Test func `a host accepts tasks again after its cool-down`() async throws {
        let end = Instant(milliseconds: 1_030_000)
        let swarm = try swarm { $0.json["Spec"] = $0.spec(.pause, owner: "run-1", opensAt: end) }
        let cluster = swarm.cluster
        #expect(try await cluster.returningNodes() == ["w1"])
        #expect(try await wait(for: cluster) == nil)
        #expect(swarm.state.node(named: "w1")?.availability == .active)
        #expect(swarm.now >= end && swarm.now.since(end) < .seconds(5))
    }

    /// A swarm in which w1 is drained, and one task of `web` is pending until w1 is back.
    private func awaited() throws -> FakeSwarm {
        let swarm = try swarm { $0.json["Spec"] = $0.spec(.drain, owner: "run-1") }
        swarm.change { state in
            let index = state.tasks.firstIndex { state.service($0.service)?.name == "web" } ?? 0
            state.tasks[index].json["NodeID"] = .null
            state.tasks[index].json["Status"]["State"] = .string("pending")
        }
        return swarm
    }

    @Test func `a host that a task waits for is activated at once, but other tasks avoid it for a while`() async throws
    {
        let swarm = try awaited()
        let (cluster, begin) = (swarm.cluster, swarm.now)
        let host = try #require(swarm.state.node(named: "w1")).id
        #expect(try await cluster.acquireLease(holder: "run-1 here", duration: .seconds(30)) == .held)
        #expect(try await cluster.uncordon(node: "w1", owner: "run-1") == .uncordoned)
        #expect(swarm.state.node(named: "w1")?.availability == .active)

        swarm.change { state in
            for index in state.nodes.indices where state.nodes[index].hostName == "m3" {
                state.nodes[index].json["Spec"] = state.nodes[index].spec(.pause, owner: "run-1")
            }
        }
        let web = try RecordedSwarm.service("web")
        let otherHost = swarm.state.node(named: "m3")?.id
        let task = try #require(swarm.state.tasks.first { $0.service == web.id && $0.node == otherHost })
        #expect(try await cluster.evict(pod: PodID(namespace: "default", name: "web"), uid: task.id) == .admitted)
        #expect(
            swarm.state.service(web.id)?.labels[TemporarySwarmServiceDrainEdits.excludeLabelPrefix + host] == "run-1"
        )

        try await swarm.time.sleep(until: begin + SwarmCluster.reopenDelay)
        try await cluster.reconcile(swarm.state)
        #expect(swarm.state.service(web.id)?.labels[TemporarySwarmServiceDrainEdits.excludeLabelPrefix + host] == nil)
        try await cluster.reconcile(swarm.state)
        #expect(swarm.state.node(named: "w1")?.isJustReopened == false)
    }

    @Test func `the end of a run does not wait for the cool-down of an active host`() async throws {
        let swarm = try awaited()
        let (cluster, begin) = (swarm.cluster, swarm.now)
        #expect(try await cluster.acquireLease(holder: "run-1 here", duration: .seconds(30)) == .held)
        #expect(try await cluster.uncordon(node: "w1", owner: "run-1") == .uncordoned)
        #expect(try await wait(for: cluster) == nil)
        #expect(swarm.now == begin)
        #expect(swarm.state.node(named: "w1")?.isJustReopened == false)
    }

    @Test(.thorough) func `a host that does not come back is named in the end, and not waited for a second time`()
        async throws
    {
        let swarm = try swarm {
            $0.json["Spec"] = $0.spec(.pause, owner: "run-1", opensAt: Instant(milliseconds: 1_000_000))
            $0.json["Status"]["State"] = .string("down")
        }
        let (cluster, begin) = (swarm.cluster, swarm.now)
        #expect(try await wait(for: cluster)?.contains("w1 is not back yet; bring the host up") == true)
        let end = swarm.now
        #expect(end.since(begin) >= Self.timeout && end.since(begin) < Self.timeout + .seconds(5))
        #expect(try await wait(for: cluster)?.contains("w1") == true)
        #expect(swarm.now == end)
        #expect(try await cluster.returningNodes().isEmpty)
    }

    @Test func `a host is named with the service that does not come back to it`() async throws {
        let swarm = try swarm { _ in }
        let host = try #require(swarm.state.node(named: "w1")).id
        let spec = try TemporarySwarmServiceDrainEdits.pinning(
            RecordedSwarm.service("web").spec,
            on: host,
            for: "run-1"
        )
        swarm.change { $0 = $0.changing("web") { $0 = spec } }
        #expect(try await wait(for: swarm.cluster)?.contains("check `docker service ps web`") == true)
    }

    @Test func `the lease is released at once, even if hosts are not back yet`() async throws {
        let swarm = try swarm {
            $0.json["Spec"] = $0.spec(.pause, owner: "run-1", opensAt: Instant(milliseconds: 1_030_000))
        }
        let (cluster, begin) = (swarm.cluster, swarm.now)
        #expect(try await cluster.acquireLease(holder: "run-1 here", duration: .seconds(30)) == .held)
        try await cluster.releaseLease(holder: "run-1 here")
        #expect(swarm.now == begin)
        #expect(try await cluster.lock() == nil)
    }

    @Test func `a hurried client does not wait for new tasks, and the old task keeps running`() async throws {
        let swarm = try swarm { $0.json["Spec"] = $0.spec(.pause, owner: "run-1") }
        let (cluster, begin) = (swarm.cluster, swarm.now)
        let host = try #require(swarm.state.node(named: "w1")).id
        let web = try RecordedSwarm.service("web")
        let spec = try TemporarySwarmServiceDrainEdits.excluding(
            web.spec,
            host: host,
            for: "run-1",
            by: .startFirst,
            parallelism: 1
        )
        var task = try #require(swarm.state.tasks.first { $0.service == web.id })
        task.json["ID"] = .string("new")
        task.json["NodeID"] = .string("elsewhere")
        task.json["Status"]["State"] = .string("starting")
        let new = task
        swarm.change {
            $0 = $0.changing("web") { $0 = spec }
            $0.tasks.append(new)
        }
        cluster.cancelWaits()
        await #expect(throws: ClusterAPIError.self) { _ = try await cluster.uncordon(node: "w1", owner: "run-1") }
        #expect(swarm.now == begin)
        #expect(swarm.state.service(web.id)?.spec == spec)
    }
}
