import BackendAPI
import ClusterModel
import Synchronization
import Testing

@testable import Docker

struct TaskMoveStrategyTests {
    private static func mount(
        _ type: String,
        _ source: String,
        readOnly: Bool = false,
        driver: String = ""
    ) -> JSONValue {
        var mount = JSONValue.object(["Type": .string(type), "Source": .string(source), "Target": .string("/data")])
        if readOnly { mount["ReadOnly"] = .bool(true) }
        if !driver.isEmpty { mount["VolumeOptions"]["DriverConfig"]["Name"] = .string(driver) }
        return mount
    }

    @Test(arguments: [
        ([], TaskMoveStrategy.startFirst),
        ([mount("volume", "data")], .stay),
        ([mount("volume", "data", readOnly: true)], .startFirst),
        ([mount("volume", "data", driver: "rexray")], .stopFirst),
        ([mount("volume", "")], .startFirst),
        ([mount("bind", "/srv/data")], .stopFirst),
        ([mount("bind", "/srv/data", readOnly: true)], .startFirst),
        ([mount("bind", "/var/run/docker.sock")], .startFirst),
        ([mount("bind", "/srv/data"), mount("volume", "data")], .stay),
        ([mount("tmpfs", "")], .startFirst),
    ])
    func `a service's mounts decide how its tasks move`(_ mounts: [JSONValue], _ strategy: TaskMoveStrategy) throws {
        var service = try RecordedSwarm.service("web")
        service.json["Spec"]["TaskTemplate"]["ContainerSpec"]["Mounts"] = .array(mounts)
        #expect(TaskMoveStrategy(of: service) == strategy)
    }

    @Test func `a label overrides the strategy that the mounts imply`() throws {
        var service = try RecordedSwarm.service("web")
        service.json["Spec"]["TaskTemplate"]["ContainerSpec"]["Mounts"] = .array([Self.mount("volume", "cache")])
        service.json["Spec"]["Labels"][TaskMoveStrategy.label] = .string("start-first")
        #expect(TaskMoveStrategy(of: service) == .startFirst)
    }

    @Test func `a task that fits on no other host stays with its own`() throws {
        let state = try RecordedSwarm.state().changing("web") { spec in
            spec["TaskTemplate"]["Placement"]["Constraints"] = .array([.string("node.hostname==m2")])
        }
        let service = try #require(state.services.first { $0.name == "web" })
        let cluster = SwarmSnapshotBuilder(state).cluster()
        let pod = try #require(cluster.pods.first { $0.workload?.name == "web" && $0.node == "m2" })
        #expect(TaskMoveStrategy(of: service, task: pod.uid, in: cluster) == .stay)
        #expect(TaskMoveStrategy(of: service, task: pod.uid, in: nil) == .startFirst)
    }

    @Test func `a volume of the host binds its task to it`() throws {
        let state = try RecordedSwarm.state().changing("web") { spec in
            spec["Mode"]["Replicated"]["Replicas"] = .integer(1)
            spec["TaskTemplate"]["ContainerSpec"]["Mounts"] = .array([Self.mount("volume", "data")])
        }
        let cluster = SwarmSnapshotBuilder(state).cluster()
        let pod = try #require(cluster.pods.first { $0.workload?.name == "web" })
        #expect(
            cluster.nodes.filter { node in cluster.volumes(of: pod).allSatisfy { $0.allows(node) } }.map(\.name) == [
                pod.node
            ]
        )
        #expect(pod.evictionRisks.isEmpty)
    }

    @Test func `replicas with a volume each are not moved to empty ones`() throws {
        let state = try RecordedSwarm.state().changing("web") { spec in
            spec["TaskTemplate"]["ContainerSpec"]["Mounts"] = .array([Self.mount("volume", "data")])
        }
        let pod = try #require(SwarmSnapshotBuilder(state).cluster().pods.first { $0.workload?.name == "web" })
        #expect(pod.evictionRisks.contains { $0.preventsProof })
    }

    @Test(arguments: [[mount("bind", "/srv/pg")], []])
    func `the plan leaves a service on its host that is labelled to stay`(_ mounts: [JSONValue]) throws {
        let state = try RecordedSwarm.state().changing("web") { spec in
            spec["Mode"]["Replicated"]["Replicas"] = .integer(1)
            spec["Labels"][TaskMoveStrategy.label] = .string("stay")
            spec["TaskTemplate"]["ContainerSpec"]["Mounts"] = .array(mounts)
        }
        let cluster = SwarmSnapshotBuilder(state).cluster()
        let pod = try #require(cluster.pods.first { $0.workload?.name == "web" })
        let fitting = cluster.nodes.filter { node in
            cluster.volumes(of: pod).allSatisfy { $0.allows(node) }
                && (pod.nodeAffinity.isEmpty || pod.nodeAffinity.contains { $0.matches(node) })
        }
        #expect(fitting.map(\.name) == [pod.node])
    }

    /// The snapshot warnings about the service `web` with a bind mount of `source`, and with these labels and
    /// constraints.
    private func warnings(_ source: String, _ labels: [String: String], _ constraints: [String] = []) throws -> [String]
    {
        let state = try RecordedSwarm.state().changing("web") { spec in
            for (label, value) in labels { spec["Labels"][label] = .string(value) }
            spec["TaskTemplate"]["ContainerSpec"]["Mounts"] = .array([Self.mount("bind", source)])
            spec["TaskTemplate"]["Placement"]["Constraints"] = .array(constraints.map { .string($0) })
        }
        return SwarmSnapshotBuilder(state).cluster().notes.map { "\($0)" }.filter { $0.contains("web") }
    }

    @Test func `the plan warns if a service leaves a folder of its host behind`() throws {
        let warning = "web keeps data in /srv/pg of its host"
        #expect(try warnings("/srv/pg", [:]).contains { $0.contains(warning) })
        // There is no warning if a label sets the strategy, the task cannot move, or the mount has no data.
        for label in ["stay", "stop-first"] {
            #expect(try !warnings("/srv/pg", [TaskMoveStrategy.label: label]).contains { $0.contains(warning) })
        }
        #expect(try !warnings("/srv/pg", [:], ["node.hostname==m2"]).contains { $0.contains(warning) })
        #expect(try !warnings("/var/run/docker.sock", [:]).contains { $0.contains("keeps data") })
    }

    @Test(arguments: [
        (TaskMoveStrategy.label, "Stay", true), (TaskMoveStrategy.label, "stay", false),
        (SwarmServiceMapper.budgetLabel, "zero", true), (SwarmServiceMapper.budgetLabel, "25%", false),
    ])
    func `a label whose value is not understood is named`(_ label: String, _ value: String, _ isNamed: Bool) throws {
        let remarks = try warnings("/srv/pg", [label: value])
        #expect(remarks.contains { $0.contains("\(label)=\(value) of web is not understood") } == isNamed, "\(remarks)")
    }

    @Test func `a service moves to a host that has come back since the last observation`() async throws {
        var state = try RecordedSwarm.state()
        for index in state.nodes.indices where state.nodes[index].hostName == "m2" {
            state.nodes[index].json["Spec"] = state.nodes[index].spec(.pause, owner: "run-1")
        }
        let swarm = FakeSwarm(state)
        let cluster = swarm.cluster
        var seen = SwarmSnapshotBuilder(state).cluster()
        for node in seen.nodes {
            var closed = node
            closed.unschedulable = true
            seen.apply(.node(closed))
        }
        let before = seen
        cluster.lastSnapshot.withLock { $0 = before }
        let web = try RecordedSwarm.service("web")
        let host = try #require(state.node(named: "m2")).id
        let task = try #require(state.tasks.first { $0.service == web.id && $0.node == host })
        #expect(try await cluster.evict(pod: PodID(namespace: "default", name: "web"), uid: task.id) == .admitted)
        #expect(swarm.state.service(web.id)?.labels[TemporarySwarmServiceDrainEdits.excludeLabelPrefix + host] != nil)
        #expect(swarm.state.node(named: "m2")?.availability == .pause)
    }
}
