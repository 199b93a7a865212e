import BackendAPI
import ClusterModel
import Foundation
import PlanModel
import Planning
import Synchronization
import Testing

@testable import Docker

/// Tests Swarm jobs, which are services whose tasks run to completion.
struct SwarmJobTests {
    /// A swarm with a one-task job, as `docker service create --mode replicated-job` or `--mode global-job` creates it.
    private func swarm(_ mode: String = "ReplicatedJob", on host: String = "w1") throws -> SwarmState {
        var state = try RecordedSwarm.state()
        let node = try #require(state.node(named: host)).id
        let service = #"{"ID": "s-nightly", "Spec": {"Name": "nightly", "Mode": {"\#(mode)": {}}, "TaskTemplate": {}}}"#
        let task = """
            {"ID": "t-nightly", "ServiceID": "s-nightly", "NodeID": "\(node)", "DesiredState": "complete",
             "Status": {"State": "running", "ContainerStatus": {"ContainerID": "c-nightly"}}}
            """
        state.services.append(SwarmService(json: try JSONValue(Data(service.utf8))))
        state.tasks.append(SwarmTask(json: try JSONValue(Data(task.utf8))))
        return state
    }

    private func plan(_ state: SwarmState, jobs: JobDrainPolicy) -> Plan {
        Planner(
            cluster: SwarmSnapshotBuilder(state).cluster(),
            policy: MaintenancePolicy(jobs: jobs),
            request: PlanRequest(purpose: .maintenance),
            createdAt: Instant(milliseconds: 0)
        ).plan()
    }

    private func moves(_ plan: Plan) -> [String] {
        plan.waves.flatMap(\.moves).map(\.pod.name).filter { $0.hasPrefix("nightly") }
    }

    @Test(arguments: ["ReplicatedJob", "GlobalJob"]) func `the task of a job that runs is moved by the plan`(
        _ mode: String
    ) throws {
        #expect(moves(plan(try swarm(mode), jobs: .evict)) == ["nightly.w1.t-nightl"])
    }

    @Test func `a job that may never be stopped keeps its host from the plan`() throws {
        let plan = plan(try swarm(), jobs: .never)
        #expect(!plan.waves.flatMap(\.nodes).contains("w1"))
        #expect(plan.findings.contains { $0.rule == .jobRunning && $0.pod?.name.hasPrefix("nightly") == true })
    }

    @Test func `a job without a restart policy is moved only if the drain waits for it`() throws {
        let state = try swarm().changing("nightly") {
            $0["TaskTemplate"]["RestartPolicy"]["Condition"] = .string("none")
        }
        #expect(moves(plan(state, jobs: .evict)).isEmpty)
        #expect(moves(plan(state, jobs: .wait(upTo: .seconds(60)))).count == 1)
    }

    /// Such a task is already assigned to the host, and starts once the host is active again.
    @Test func `a pending task that waits for its host does not count as running there`() throws {
        var state = try swarm("GlobalJob")
        state.tasks[state.tasks.count - 1].json["Status"]["State"] = .string("pending")
        #expect(SwarmSnapshotBuilder(state).cluster().pods.first { $0.id.name.hasPrefix("nightly") }?.node == nil)
    }

    @Test func `a job is stopped on its host, as no manager can do it`() async throws {
        var state = try swarm()
        state.pause("w1")
        let (swarm, engines) = (FakeSwarm(state), FakeHostContainerControl())
        let cluster = SwarmCluster(swarm, containerStopper: engines, time: swarm.time)
        let pod = PodID(namespace: "default", name: "nightly")
        #expect(try await cluster.evict(pod: pod, uid: "t-nightly") == .admitted)
        #expect(engines.stopped == ["c-nightly on w1"])
        // The service is unchanged, because an update would run the whole job again.
        #expect(swarm.state.services == state.services)
    }

    @Test func `a service that goes down with its host keeps running until the job there has ended`() async throws {
        var state = try swarm().changing("web") { spec in
            spec["Mode"] = .object(["Replicated": .object(["Replicas": .integer(1)])])
            spec["Labels"][TaskMoveStrategy.label] = .string("stay")
        }
        state.pause("w1")
        let (host, web) = (
            try #require(state.node(named: "w1")), try #require(state.services.first { $0.name == "web" })
        )
        // Keeps only one task of `web`, on the host, and the job's task.
        state.tasks.removeAll { $0.service != "s-nightly" && ($0.service != web.id || $0.slot != 1) }
        state.tasks[0].json["NodeID"] = .string(host.id)
        let swarm = FakeSwarm(state)
        let pod = PodID(namespace: "default", name: "web")
        let refusal = try await swarm.cluster.evict(pod: pod, uid: state.tasks[0].id)
        #expect(
            refusal == .blockedByBudget(message: "web will not be stopped until the job nightly has finished on w1")
        )
        #expect(swarm.state.nodes == state.nodes)

        swarm.change { $0.tasks.removeAll { $0.service == "s-nightly" } }
        #expect(try await swarm.cluster.evict(pod: pod, uid: state.tasks[0].id) == .admitted)
    }
}

/// Records the containers that it is asked to stop.
private final class FakeHostContainerControl: HostContainerStopper {
    private let containers = Mutex<[String]>([])
    var stopped: [String] { containers.withLock(\.self) }

    func stop(_ container: String, on host: String, address: String?) async throws {
        containers.withLock { $0.append("\(container) on \(host)") }
    }
}

extension SwarmState {
    /// Pauses the host, as the cordon of a run does.
    fileprivate mutating func pause(_ name: String) {
        for index in nodes.indices where nodes[index].hostName == name {
            nodes[index].json["Spec"] = nodes[index].spec(.pause, owner: "run-1")
        }
    }
}
