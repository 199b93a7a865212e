import ClusterModel
import Foundation
import PlanModel
import Planning
import TestSupport
import Testing

@testable import Docker

struct SwarmSnapshotBuilderTests {
    @Test func `hosts become nodes, and the managers are the control plane`() throws {
        let cluster = SwarmSnapshotBuilder(try RecordedSwarm.state()).cluster()
        #expect(cluster.nodes.map(\.name) == ["m1", "m2", "m3", "w1", "w2"])
        #expect(cluster.nodes.allSatisfy { $0.ready && !$0.unschedulable && $0.allocatable.cpu == 2000 })
        #expect(cluster.node("w1")?.address == "198.18.7.101")
        #expect(cluster.controlPlane.members.keys.sorted() == ["m1", "m2", "m3"])
        #expect(cluster.leaders == ["m1"])
    }

    @Test(arguments: [true, false]) func `a manager that is down may be locked, if autolock is on`(
        hasAutolock: Bool
    ) throws {
        var state = try RecordedSwarm.state()
        state.swarm = try JSONValue(
            Data(#"{"Spec": {"EncryptionConfig": {"AutoLockManagers": \#(hasAutolock)}}}"#.utf8)
        )
        for index in state.nodes.indices { state.nodes[index].json["Status"] = .null }
        let locked = SwarmSnapshotBuilder(state).cluster().nodes.filter {
            $0.notReadyMessage?.contains("docker swarm unlock") == true
        }
        #expect(locked.map(\.name) == (hasAutolock ? ["m1", "m2", "m3"] : []))
    }

    @Test func `services are workloads, and their tasks pods`() throws {
        let cluster = SwarmSnapshotBuilder(try RecordedSwarm.state()).cluster()
        let web = WorkloadID(kind: "Service", namespace: "default", name: "web")
        #expect(cluster.workloads[web]?.replicas == 3)
        #expect(cluster.workloads[web]?.startsFirst == true)
        let pods = cluster.pods.filter { $0.workload == web }
        #expect(pods.compactMap(\.node) == ["m2", "m3", "m1"])
        #expect(pods.allSatisfy { $0.isHealthy })
        #expect(cluster.pods.count(where: \.isDaemon) == 5)
    }

    @Test func `the plan for a swarm has no words of Kubernetes`() throws {
        let plan = Planner(
            cluster: SwarmSnapshotBuilder(try RecordedSwarm.state()).cluster(),
            policy: MaintenancePolicy(),
            request: PlanRequest(purpose: .maintenance),
            createdAt: Instant(milliseconds: 0)
        ).plan()
        let texts = plan.findings.flatMap { [$0.message, $0.fix] }
        #expect(!texts.isEmpty && kubernetesWords(in: texts).isEmpty, "\(texts)")
    }

    private func warnings(_ state: SwarmState) -> [String] {
        SwarmSnapshotBuilder(state).cluster().notes.compactMap { note in
            if case .remark(let text, _, isWarning: true) = note { "\(text)" } else { nil }
        }
    }

    @Test(arguments: [
        (#"["CMD","x"]"#, nil, false), ("[]", true, false), ("[]", false, true), (#"["NONE"]"#, true, true),
    ])
    func `a service without a health check gets a warning that requests may fail`(
        _ test: String,
        _ isImageChecked: Bool?,
        _ isWarned: Bool
    ) throws {
        let test = try JSONValue(Data(test.utf8))
        var state = try RecordedSwarm.state().changing("web") { spec in
            spec["TaskTemplate"]["ContainerSpec"]["Healthcheck"] = .object(["Test": test])
            spec["TaskTemplate"]["ContainerSpec"]["Image"] = .string("shop/web:7")
        }
        state.services.removeAll { $0.name != "web" }
        state.images["shop/web:7"] = isImageChecked.map { SwarmImage(hasHealthCheck: $0) }
        #expect(
            warnings(state).contains {
                $0.hasPrefix(
                    "web has no health check, so a move stops the old task before the new one is ready, and requests may fail"
                )
            } == isWarned
        )
    }

    @Test func `a warning names the services that cannot be rolled back after a move`() throws {
        var state = try RecordedSwarm.state()
        for index in state.services.indices { state.services[index].json["PreviousSpec"] = state.services[index].spec }
        #expect(!warnings(state).contains { $0.contains("rollback") })
        let web = try #require(state.services.firstIndex { $0.name == "web" })
        state.services[web].json["PreviousSpec"]["TaskTemplate"]["ForceUpdate"] = .integer(7)
        #expect(
            warnings(state).contains {
                $0.contains("`docker service rollback` will not work for web after the drain, because")
            }
        )
    }

    @Test func `a service of a stack has the stack's name as its namespace`() throws {
        let state = try RecordedSwarm.state().changing("web") { spec in
            spec["Name"] = .string("shop_web")
            spec["Labels"]["com.docker.stack.namespace"] = .string("shop")
        }
        #expect(SwarmSnapshotBuilder(state).cluster().workloads.keys.contains(WorkloadID("Service shop/web")!))
    }

    @Test(arguments: [
        (["node.labels.zone==a"], ["w1"]),
        (["node.labels.zone != a"], ["m1", "m2", "m3", "w2"]),
        (["node.labels.zone==A", "node.role==worker"], ["w1"]),
        (["NODE.ROLE==Manager"], ["m1", "m2", "m3"]),
        (["node.hostname!=m1", "node.role==manager"], ["m2", "m3"]),
        (["node.ip==198.18.7.96/28"], ["w1", "w2"]),
        (["node.ip!=198.18.7.101"], ["m1", "m2", "m3", "w2"]),
        (["node.platform.arch==x86_64"], ["m1", "m2", "m3", "w1", "w2"]),
        (["node.colour!=red"], []),
        (["engine.labels.disk==ssd"], []),
    ])
    func `constraints allow the same hosts as Swarm's scheduler`(_ constraints: [String], _ hosts: [String]) throws {
        let state = try RecordedSwarm.state().changing("web") { spec in
            spec["TaskTemplate"]["Placement"]["Constraints"] = .array(constraints.map { .string($0) })
        }
        let cluster = SwarmSnapshotBuilder(state).cluster()
        let pod = try #require(cluster.pods.first { $0.workload?.name == "web" })
        #expect(cluster.nodes.filter { node in pod.nodeAffinity.contains { $0.matches(node) } }.map(\.name) == hosts)
    }

    @Test(arguments: [
        (
            "Volume",
            #"{"ContainerSpec":{"Mounts":[{"Type":"volume","Source":"d","VolumeOptions":{"DriverConfig":{"Name":"X"}}}]}}"#
        ),
        ("Log", #"{"LogDriver":{"Name":"X"}}"#), ("Network", "{}"),
    ])
    func `a task moves only to hosts that have its plugins`(_ type: String, _ template: String) throws {
        let json = try JSONValue(Data(template.replacing("X", with: "acme/driver").utf8))
        var state = try RecordedSwarm.state().changing("web") { spec in
            for (key, value) in json.members { spec["TaskTemplate"][key] = value }
        }
        if type == "Network" {
            let driver = JSONValue.object(["DriverState": .object(["Name": .string("acme/driver")])])
            for index in state.tasks.indices where state.service(state.tasks[index].service)?.name == "web" {
                state.tasks[index].json["NetworksAttachments"] = .array([.object(["Network": driver])])
            }
        }
        // Two hosts have the plugin. One of them lists it with the tag `latest`.
        for (index, name) in [(0, "acme/driver"), (2, "acme/driver:latest"), (3, "acme/driver:other")] {
            let plugin = JSONValue.object(["Type": .string(type), "Name": .string(name)])
            let present = state.nodes[index].json["Description"]["Engine"]["Plugins"].elements
            state.nodes[index].json["Description"]["Engine"]["Plugins"] = .array(present + [plugin])
        }
        let cluster = SwarmSnapshotBuilder(state).cluster()
        let pod = try #require(cluster.pods.first { $0.workload?.name == "web" })
        let fitting = cluster.nodes.filter { node in pod.nodeAffinity.contains { $0.matches(node) } }.map(\.name)
        #expect(fitting == ["m2", "w1"])
    }

    @Test func `an image for another architecture fits no host`() throws {
        let arm = JSONValue.object(["Architecture": .string("arm64"), "OS": .string("linux")])
        let amd = JSONValue.object(["Architecture": .string("amd64"), "OS": .string("linux")])
        for (platforms, isFit) in [([arm], false), ([arm, amd], true)] {
            let state = try RecordedSwarm.state().changing("web") { spec in
                spec["TaskTemplate"]["Placement"]["Platforms"] = .array(platforms)
            }
            let cluster = SwarmSnapshotBuilder(state).cluster()
            let pod = try #require(cluster.pods.first { $0.workload?.name == "web" })
            #expect(pod.nodeAffinity.contains { $0.matches(cluster.nodes[0]) } == isFit)
        }
    }

    @Test func `a host fits as many tasks of a service as the service's per-node limit`() throws {
        let cluster = SwarmSnapshotBuilder(try RecordedSwarm.state()).cluster()
        let pod = try #require(cluster.pods.first { $0.workload?.name == "wk" && $0.node == "w1" })
        #expect(!cluster.fitsOnAnotherNode(for: pod))
        let web = try #require(cluster.pods.first { $0.workload?.name == "web" })
        #expect(cluster.fitsOnAnotherNode(for: web))
    }

    @Test func `a paused host is cordoned by the run in its label, except during its cool-down`() throws {
        var state = try RecordedSwarm.state()
        state.nodes[0].json["Spec"] = state.nodes[0].spec(.pause, owner: "run-1")
        var node = try #require(SwarmSnapshotBuilder(state).cluster().node("m2"))
        #expect(node.unschedulable && node.cordonOwner == "run-1")
        state.nodes[0].json["Spec"] = state.nodes[0].spec(.pause, owner: "run-1", opensAt: Instant(milliseconds: 1000))
        node = try #require(SwarmSnapshotBuilder(state).cluster().node("m2"))
        #expect(!node.unschedulable)
    }

    @Test func `a manager that the others do not reach is not ready`() throws {
        var state = try RecordedSwarm.state()
        state.nodes[0].json["ManagerStatus"]["Reachability"] = .string("unreachable")
        #expect(SwarmSnapshotBuilder(state).cluster().node("m2")?.ready == false)
    }

    @Test func `of two hosts with one name the newest has it`() throws {
        var state = try RecordedSwarm.state()
        var old = state.nodes[2]
        old.json["ID"] = .string("0123456789abcdef")
        old.json["CreatedAt"] = .string("2020-01-01T00:00:00Z")
        state.nodes.append(old)
        #expect(SwarmSnapshotBuilder(state).cluster().nodes.map(\.name).suffix(3) == ["w1", "w1.01234567", "w2"])
        #expect(state.node(named: "w1")?.id == state.nodes[2].id)
    }

    @Test func `a service whose rollout has stopped is not to be moved`() throws {
        var state = try RecordedSwarm.state()
        state.services[3].json["UpdateStatus"]["State"] = .string("paused")
        let pod = try #require(SwarmSnapshotBuilder(state).cluster().pods.first { $0.workload?.name == "web" })
        #expect(pod.evictionRisks.contains { $0.preventsProof })
    }

    /// After a rollback, Docker has no earlier version left, so no rollback is suggested.
    @Test(arguments: [
        ("updating", "wait for it to finish, or roll the service back with `docker service rollback web`"),
        (
            "paused",
            "find out why it paused with `docker service ps`, correct the problem, then resume with `docker service update web`, or roll the service back with `docker service rollback web`"
        ),
        ("rollback_started", "wait for it to finish"),
        (
            "rollback_paused",
            "find out why it paused with `docker service ps`, correct the problem, then resume with `docker service update web`"
        ),
    ])
    func `a service in an update is immovable, and the fix depends on the update's state`(
        _ update: String,
        _ fix: String
    )
        throws
    {
        var state = try RecordedSwarm.state()
        state.services[3].json["UpdateStatus"]["State"] = .string(update)
        let pod = try #require(SwarmSnapshotBuilder(state).cluster().pods.first { $0.workload?.name == "web" })
        let what = update.hasPrefix("rollback") ? "a rollback" : "an update"
        let phase = update.hasSuffix("paused") ? "is paused" : "is in progress"
        let why: LocalizableMessage =
            "\(what) of web \(phase), and moving a task would resume that rollout"
        #expect(pod.evictionRisks == [.immovable(why: why, fix: LocalizableMessage(fix))])
    }

    @Test(arguments: [(["node.hostname==m2"], true), ([], false)] as [([String], Bool)])
    func `a service that never restarts is an obstacle only if it fits on one host`(
        _ constraints: [String],
        _ isCaught: Bool
    ) throws {
        let state = try RecordedSwarm.state().changing("web") { spec in
            spec["TaskTemplate"]["RestartPolicy"]["Condition"] = .string("none")
            spec["TaskTemplate"]["Placement"]["Constraints"] = .array(constraints.map { .string($0) })
        }
        let pod = try #require(SwarmSnapshotBuilder(state).cluster().pods.first { $0.workload?.name == "web" })
        #expect(pod.evictionRisks.contains { $0.preventsProof } == isCaught)
    }
}
