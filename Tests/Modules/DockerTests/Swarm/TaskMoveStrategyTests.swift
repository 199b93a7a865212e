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
        driver: String = "",
        at target: String = "/data"
    ) -> JSONValue {
        var mount = JSONValue.object(["Type": .string(type), "Source": .string(source), "Target": .string(target)])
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

    /// The cluster in which the service `web` has this mount, and these labels and constraints.
    private func cluster(
        _ mount: JSONValue,
        _ labels: [String: String] = [:],
        _ constraints: [String] = []
    ) throws -> Cluster {
        let state = try RecordedSwarm.state().changing("web") { spec in
            for (label, value) in labels { spec["Labels"][label] = .string(value) }
            spec["TaskTemplate"]["ContainerSpec"]["Mounts"] = .array([mount])
            spec["TaskTemplate"]["Placement"]["Constraints"] = .array(constraints.map { .string($0) })
        }
        return SwarmSnapshotBuilder(state).cluster()
    }

    private func lossesOfWeb(in cluster: Cluster) throws -> [DataLoss] {
        let pod = try #require(cluster.pods.first { $0.workload?.name == "web" && $0.node == "m2" })
        return cluster.dataLosses(onEvicting: pod)
    }

    @Test(arguments: [
        (mount("bind", "/srv/pg"), [DataLoss.hostPath("/srv/pg")]),
        (mount("bind", "/srv/nginx.conf", at: "/etc/nginx/nginx.conf"), []),
        (mount("bind", "/var/run/docker.sock"), []),
        (mount("volume", "", at: "/var/lib/postgresql/data"), [.emptyDir("/var/lib/postgresql/data")]),
        (mount("volume", "", at: "/var/cache/nginx"), []),
    ])
    func `a move loses the data in a bind mount or an anonymous volume`(_ mount: JSONValue, _ losses: [DataLoss]) throws
    {
        #expect(try lossesOfWeb(in: cluster(mount)) == losses)
    }

    private func cluster(image reference: String, volumes: [String]?, tmpfsAt targets: [String]) throws -> Cluster {
        var state = try RecordedSwarm.state().changing("web") { spec in
            spec["TaskTemplate"]["ContainerSpec"]["Image"] = .string(reference)
            spec["TaskTemplate"]["ContainerSpec"]["Mounts"] = .array(targets.map { Self.mount("tmpfs", "", at: $0) })
        }
        state.services.removeAll { $0.name != "web" }
        state.images[reference] = volumes.map { SwarmImage(volumes: $0) }
        return SwarmSnapshotBuilder(state).cluster()
    }

    @Test(
        arguments: [
            (["/var/lib/mysql"], [], "/var/lib/mysql"), (["/var/lib/mysql"], ["/var/lib/mysql/"], nil),
            (["/var/lib/mysql"], ["/var/lib"], "/var/lib/mysql"), (["/data/configdb", "/data/db"], [], "/data/db"),
            (["/tmp", "/var/cache/nginx"], [], nil),
        ] as [([String], [String], String?)]
    )
    func `a move loses the volumes of the image, unless the service mounts that very path`(
        _ volumes: [String],
        _ targets: [String],
        _ lost: String?
    ) throws {
        let cluster = try cluster(image: "shop/web:7", volumes: volumes, tmpfsAt: targets)
        #expect(try lossesOfWeb(in: cluster) == (lost.map { [.emptyDir($0)] } ?? []))
        #expect(!cluster.notes.contains { "\($0)".contains("could not check whether anonymous volumes") })
    }

    @Test(
        arguments: [
            ("mirror:5000/library/postgres:17@sha256:0a", [], "/var/lib/postgresql/data"),
            ("postgres:18", ["/var/lib/postgresql"], nil), ("shop/web:7", [], nil),
        ] as [(String, [String], String?)]
    )
    func `an image that the manager lacks is not checked, but an official database still blocks`(
        _ reference: String,
        _ targets: [String],
        _ lost: String?
    ) throws {
        let cluster = try cluster(image: reference, volumes: nil, tmpfsAt: targets)
        #expect(try lossesOfWeb(in: cluster) == (lost.map { [.emptyDir($0)] } ?? []))
        #expect(
            cluster.notes.contains { "\($0)".contains("could not check whether anonymous volumes are used by web") }
        )
    }

    @Test func `a bind mount loses nothing if a label decides the move, or the task cannot move`() throws {
        let mount = Self.mount("bind", "/srv/pg")
        for label in ["stay", "stop-first"] {
            #expect(try lossesOfWeb(in: cluster(mount, [TaskMoveStrategy.label: label])).isEmpty)
        }
        #expect(try lossesOfWeb(in: cluster(mount, [:], ["node.hostname==m2"])).isEmpty)
    }

    @Test(arguments: [
        (TaskMoveStrategy.label, "Stay", true), (TaskMoveStrategy.label, "stay", false),
        (SwarmServiceMapper.budgetLabel, "zero", true), (SwarmServiceMapper.budgetLabel, "25%", false),
    ])
    func `a label whose value is not understood is named`(_ label: String, _ value: String, _ isNamed: Bool) throws {
        let remarks = try cluster(Self.mount("bind", "/srv/pg"), [label: value]).notes.map { "\($0)" }
        #expect(remarks.contains { $0.contains("\(label)=\(value) on web is invalid") } == isNamed, "\(remarks)")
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
