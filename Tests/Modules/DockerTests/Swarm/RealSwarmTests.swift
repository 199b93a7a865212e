import BackendAPI
import ClusterModel
import Foundation
import HTTP
import Support
import Synchronization
import Testing

@testable import Docker

/// The running swarm that `Tests/Lab/swarm.sh` has created. `EVENKEEL_SWARM_LAB` names its folder.
private enum SwarmLab {
    static let folder = ProcessInfo.processInfo.environment["EVENKEEL_SWARM_LAB"]

    static func connect(_ managers: String...) async throws -> SwarmCluster {
        let folder = try #require(folder)
        let routes = managers.map { LocalDockerEngine(socket: "\(folder)/\($0)/docker.sock") }
        return try await SwarmCluster.connect(by: routes, time: MonotonicWallClock())
    }
}

@Suite(.serialized, .enabled(if: SwarmLab.folder != nil, "in the slow test docker/swarm-api"), .timeLimit(.minutes(3)))
struct RealSwarmTests {
    @Test func `only one run holds the lease, and a released lease leaves no config behind`() async throws {
        let (one, other) = (try await SwarmLab.connect("m1"), try await SwarmLab.connect("m2"))
        #expect(try await one.acquireLease(holder: "one", duration: .seconds(30)) == .held)
        #expect(try await one.acquireLease(holder: "one", duration: .seconds(30)) == .held)
        guard case .heldBy("one", _) = try await other.acquireLease(holder: "two", duration: .seconds(30)) else {
            Issue.record("two runs have the swarm")
            return
        }
        #expect(try await other.breakLock(of: "one") == nil)
        #expect(try await other.acquireLease(holder: "two", duration: .seconds(30)) == .held)
        // The first run notices the lost lease before it changes anything.
        await #expect(throws: ClusterAPIError.self) { _ = try await one.cordon(node: "w1", owner: "one") }
        try await other.releaseLease(holder: "two")
        #expect(try await other.lock() == nil)
        #expect(try await other.list("/configs").isEmpty)
        await one.shutdown()
        await other.shutdown()
    }

    @Test func `a service leaves its host with all tasks running, and its spec is restored afterwards`() async throws {
        let cluster = try await SwarmLab.connect("m1", "m2")
        let service = try await create("leaver", on: "w1", in: cluster)
        let spec = try #require(try await cluster.read("/services/\(service)"))["Spec"]
        var fewest = Int.max
        #expect(try await cluster.cordon(node: "w1", owner: "run-1") == .cordoned)
        #expect(try await cluster.cordon(node: "w1", owner: "run-2") == .cordonedByOther(owner: "run-1"))
        for task in try await tasks(service, cluster) {
            let pod = PodID(namespace: "default", name: task.id)
            #expect(try await cluster.evict(pod: pod, uid: task.id) == .admitted)
        }
        try await until("w1 is empty") {
            let tasks = try await tasks(service, cluster)
            fewest = min(fewest, tasks.count { $0.state == .running && !$0.isStopping })
            let left = try await cluster.tasks(on: hostID("w1", cluster))
            return left.isEmpty && tasks.allSatisfy { $0.node != nil }
        }
        #expect(fewest >= 2)
        try await cluster.closeForMaintenance(node: "w1", owner: "run-1")
        #expect(try await cluster.uncordon(node: "w1", owner: "run-1") == .uncordoned)
        #expect(try await cluster.read("/services/\(service)")?["Spec"] == spec)
        let host = try #require(try await cluster.host(named: "w1"))
        #expect(host.availability == .active && host.labels.isEmpty)
        #expect(try await cluster.api.exchange(.DELETE, "/services/\(service)").isSuccess)
        await cluster.shutdown()
    }

    @Test func `the snapshot and the watch see the data in a volume of the image`() async throws {
        let cluster = try await SwarmLab.connect("m1")
        func post(_ path: String, _ body: String) async throws -> JSONValue {
            let answer = try await cluster.api.exchange(.POST, path, Data(body.utf8))
            try #require(answer.isSuccess, "\(answer.message)")
            return try JSONValue(answer.body)
        }
        let container = try await post("/containers/create", #"{"Image": "lab/app"}"#)["Id"].text
        _ = try await post("/commit?container=\(container)&repo=lab/database", #"{"Volumes": {"/var/lib/mysql": {}}}"#)
        let spec = #"""
            {"Name": "database", "TaskTemplate": {"ContainerSpec": {"Image": "lab/database", "Env": ["START=0"]},
             "Placement": {"Constraints": ["node.hostname==m1"]}}}
            """#
        let service = try await post("/services/create", spec)["ID"].text
        try await until("the database runs") { try await tasks(service, cluster).contains { $0.state == .running } }
        func losses(in seen: Cluster) -> [DataLoss] { seen.pods.flatMap(seen.dataLosses(onEvicting:)) }
        for try await _ in cluster.observe() where cluster.lastSnapshot.withLock({ $0 != nil }) { break }
        #expect(cluster.lastSnapshot.withLock { $0 }.map(losses) == [.emptyDir("/var/lib/mysql")])
        #expect(losses(in: try await cluster.snapshot()) == [.emptyDir("/var/lib/mysql")])
        #expect(try await cluster.api.exchange(.DELETE, "/services/\(service)").isSuccess)
        await cluster.shutdown()
    }

    /// Creates a service with two tasks on `host`, and returns its ID.
    private func create(_ name: String, on host: String, in cluster: SwarmCluster) async throws -> String {
        let closed = try await cluster.list("/nodes").map { SwarmNode(json: $0) }.filter { $0.hostName != host }
        for node in closed { try await cluster.changeHost(node.id) { $0.spec(.pause, owner: nil) } }
        let spec = #"""
            {"Name": "\#(name)", "Labels": {}, "Mode": {"Replicated": {"Replicas": 2}},
             "TaskTemplate": {"ContainerSpec": {"Image": "lab/app", "Env": ["START=0"]}, "Placement": {}}}
            """#
        let answer = try await cluster.api.exchange(.POST, "/services/create", Data(spec.utf8))
        try #require(answer.isSuccess, "\(answer.message)")
        let id = try JSONValue(answer.body)["ID"].text
        try await until("\(name) runs") {
            try await tasks(id, cluster).count { $0.state == .running } == 2
        }
        for node in closed { try await cluster.changeHost(node.id) { $0.spec(.active, owner: nil) } }
        return id
    }

    private func tasks(_ service: String, _ cluster: SwarmCluster) async throws -> [SwarmTask] {
        try await cluster.list("/tasks", where: ["service": [service]]).map { SwarmTask(json: $0) }.filter(\.isLive)
    }

    private func hostID(_ name: String, _ cluster: SwarmCluster) async throws -> String {
        try #require(try await cluster.host(named: name)).id
    }

    private func until(_ what: String, _ isTrue: () async throws -> Bool) async throws {
        let end = ContinuousClock.now + .seconds(90)
        while ContinuousClock.now < end {
            if try await isTrue() { return }
            try await Task.sleep(for: .milliseconds(200))
        }
        Issue.record("waited in vain until \(what)")
        throw CancellationError()
    }
}
