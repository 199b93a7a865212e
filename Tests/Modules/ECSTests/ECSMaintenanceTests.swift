import BackendAPI
import ClusterModel
import PlanModel
import Rollout
import Synchronization
import TestBackendContract
import TestClocks
import TestSupport
import Testing

@testable import ECS
@testable import FakeECS

struct ECSMaintenanceTests {
    private static let hosts = ["i-1", "i-2", "i-3"].map { FakeECS.FakeInstance(name: $0) }
    private static let shop = [
        FakeECS.Service(name: "web", desired: 4), FakeECS.Service(name: "tool", desired: 1),
        FakeECS.Service(name: "worker", desired: 4, minimumHealthyPercent: 50, maximumPercent: 100),
        FakeECS.Service(name: "agent", desired: 3, isDaemon: true),
    ]

    private func minHealthyTasks(_ harness: ECSRunHarness, _ service: String) -> Int {
        harness.fakeECS.state.withLock { world in world.services.first { $0.name == service }?.minHealthySeen ?? 0 }
    }

    private func isCleanedUp(_ harness: ECSRunHarness) -> Bool {
        harness.fakeECS.state.withLock { world in
            world.hosts.allSatisfy { $0.status == "ACTIVE" && $0.attributes.isEmpty } && world.tags.isEmpty
        }
    }

    @Test func `every host is maintained, and no service falls below its minimum`() throws {
        let harness = ECSRunHarness(Self.hosts, Self.shop)
        let plan = try #require(try harness.plan())
        #expect(plan.obstacles.isEmpty && plan.nodes.count == 3)
        #expect(try harness.run(plan) == .finished)
        #expect(harness.maintainedHosts.withLock { $0.sorted() } == ["i-1", "i-2", "i-3"])
        #expect(
            minHealthyTasks(harness, "web") == 4 && minHealthyTasks(harness, "tool") == 1
                && minHealthyTasks(harness, "worker") == 2
        )
        #expect(isCleanedUp(harness))
    }

    /// According to the ECS developer guide, the minimum is rounded up and the maximum is rounded down.
    @Test(arguments: [(4, 50, 100, 2), (4, 100, 200, 4), (3, 34, 100, 2), (3, 100, 134, 3)])
    func `a service keeps its minimum of healthy tasks, rounded as in ECS`(
        _ desired: Int,
        _ least: Int,
        _ most: Int,
        _ fewest: Int
    ) throws {
        let service = FakeECS.Service(name: "x", desired: desired, minimumHealthyPercent: least, maximumPercent: most)
        let harness = ECSRunHarness(Self.hosts, [service])
        let plan = try #require(try harness.plan())
        #expect(plan.obstacles.isEmpty, "\(plan.findings)")
        #expect(try harness.run(plan) == .finished)
        #expect(self.minHealthyTasks(harness, "x") == fewest)
    }

    @Test(arguments: 1...TestThoroughness.cases(1, of: 40))
    func `a run that is killed repeatedly maintains every host and leaves nothing behind`(_ seed: Int) throws {
        let harness = ECSRunHarness(Self.hosts, Self.shop)
        let plan = try #require(try harness.plan())
        let pauses = (0..<5).map { Duration.seconds((seed * 37 + $0 * 61) % 150 + 3) }
        #expect(try harness.run(plan, killedAfter: pauses) == .finished)
        #expect(Set(harness.maintainedHosts.withLock { $0 }) == ["i-1", "i-2", "i-3"])
        #expect(minHealthyTasks(harness, "web") == 4 && minHealthyTasks(harness, "tool") == 1)
        #expect(isCleanedUp(harness))
    }

    @Test func `a run succeeds although AWS throttles requests`() throws {
        let harness = ECSRunHarness(Self.hosts, Self.shop)
        harness.fakeECS.state.withLock { $0.throttles = 5 }
        let plan = try #require(try harness.plan())
        #expect(try harness.run(plan) == .finished)
        #expect(isCleanedUp(harness))
    }

    @Test func `a host that its Auto Scaling group has replaced since planning is skipped`() throws {
        let harness = ECSRunHarness(Self.hosts + [FakeECS.FakeInstance(name: "i-4")], Self.shop)
        let plan = try #require(try harness.plan())
        harness.fakeECS.state.withLock { world in
            world.hosts.removeAll { $0.name == "i-4" }
            world.tasks.removeAll { $0.host == "i-4" }
            world.hosts.append(FakeECS.FakeInstance(name: "i-5"))
        }
        #expect(try harness.run(plan) == .finished)
        #expect(harness.maintainedHosts.withLock { $0.sorted() } == ["i-1", "i-2", "i-3"])
    }

    @Test(arguments: [
        (
            FakeECS.Service(name: "x", desired: 1, maximumPercent: 150),
            "the deployment settings of x (minimum running tasks 1, maximum 1, desired 1)"
        ),
        (
            FakeECS.Service(name: "x", desired: 4, maximumPercent: 100),
            "the deployment settings of x (minimum running tasks 4, maximum 4, desired 4)"
        ),
        (FakeECS.Service(name: "x", desired: 2, isDeploying: true), "a deployment of x is in progress"),
        (FakeECS.Service(name: "x", desired: 2, hasFailed: true), "the last deployment of x failed"),
    ])
    func `a drain that could never finish is an obstacle in the plan`(
        _ service: FakeECS.Service,
        _ words: String
    ) throws {
        let harness = ECSRunHarness(Self.hosts, [service])
        let plan = try #require(try harness.plan())
        #expect(plan.obstacles.contains { $0.message.contains(words) }, "\(plan.findings)")
    }

    @Test func `no waiver is offered for a service whose tasks ECS never stops`() throws {
        let harness = ECSRunHarness(Self.hosts, [FakeECS.Service(name: "x", desired: 1, maximumPercent: 150)])
        let plan = try #require(try harness.plan())
        #expect(plan.obstacles.map(\.rule) == [.evictionForbidden])
        #expect(plan.obstacles.first?.subject == nil)
    }

    @Test func `tasks that use the same host port on every host cannot move`() throws {
        let harness = ECSRunHarness(Self.hosts, [FakeECS.Service(name: "edge", desired: 3, port: 80)])
        let plan = try #require(try harness.plan())
        #expect(plan.nodes.isEmpty)
        #expect(plan.obstacles.contains { $0.rule == .hostPort }, "\(plan.findings)")
    }

    /// A c5.large has three network interfaces. The host itself uses one.
    private static func network(of count: Int, tasks: Int, _ attributes: [String: String]) -> ECSRunHarness {
        let hosts = (1...count).map { FakeECS.FakeInstance(name: "i-\($0)", attributes: attributes, interfaces: 2) }
        return ECSRunHarness(hosts, [FakeECS.Service(name: "web", desired: tasks, usesInterfaces: true)])
    }

    @Test func `tasks with a network interface of their own move where one is free`() throws {
        let harness = Self.network(of: 3, tasks: 4, ["ecs.instance-type": "c5.large"])
        let plan = try #require(try harness.plan())
        #expect(plan.nodes.count == 3 && plan.obstacles.isEmpty, "\(plan.findings)")
        #expect(try harness.run(plan) == .finished)
        #expect(minHealthyTasks(harness, "web") == 4)
    }

    @Test func `tasks with a network interface of their own stay where no other host has one left`() throws {
        let harness = Self.network(of: 3, tasks: 6, ["ecs.instance-type": "c5.large"])
        let plan = try #require(try harness.plan())
        #expect(plan.nodes.isEmpty)
        #expect(plan.obstacles.contains { $0.rule == .noCapacity && $0.message.contains("1 ENI") }, "\(plan.findings)")
    }

    @Test func `an unknown instance type has no free network interface unless an attribute says so`() throws {
        let type = ["ecs.instance-type": "q1.large"]
        let plan = try #require(try Self.network(of: 3, tasks: 3, type).plan())
        #expect(plan.nodes.isEmpty)
        #expect(plan.findings.contains { $0.fix.contains("evenkeel.awsvpc-tasks") }, "\(plan.findings)")

        let known = type.merging(["evenkeel.awsvpc-tasks": "2"]) { $1 }
        let other = try #require(try Self.network(of: 3, tasks: 3, known).plan())
        #expect(other.nodes.count == 3 && other.obstacles.isEmpty, "\(other.findings)")
    }

    @Test func `tasks move only to hosts with the attributes that their definition requires`() throws {
        var hosts = Self.hosts
        for index in 0..<2 { hosts[index].attributes = ["ecs.capability.efs": "1"] }
        hosts[2].attributes = ["ecs.capability.external": "1"]
        let needy = FakeECS.Service(name: "files", desired: 1, cpu: 3000, needs: ["ecs.capability.efs"])
        let inCloud = FakeECS.Service(name: "web", desired: 1, cpu: 3000, launchType: "EC2")
        // Each task fills one of the two eligible hosts. The third host has free capacity but is not eligible.
        let plan = try #require(try ECSRunHarness(hosts, [needy, inCloud]).plan())
        #expect(plan.nodes == ["i-3"], "\(plan.findings)")
    }

    @Test func `of two registrations of a host, the one with a connected agent is used`() throws {
        let old = FakeECS.FakeInstance(name: "i-2", isConnected: false, registration: "-old")
        let harness = ECSRunHarness(Self.hosts + [old], Self.shop)
        let plan = try #require(try harness.plan())
        #expect(plan.obstacles.isEmpty && plan.nodes.sorted() == ["i-1", "i-2", "i-3"], "\(plan.findings)")
        #expect(try harness.run(plan) == .finished)
    }

    @Test func `a host that could not be registered takes no tasks`() throws {
        var hosts = Array(Self.hosts.prefix(2))
        hosts[1].status = "REGISTRATION_FAILED"
        let plan = try #require(try ECSRunHarness(hosts, [FakeECS.Service(name: "web", desired: 1)]).plan())
        #expect(plan.nodes.isEmpty, "\(plan.findings)")
    }

    /// ECS rounds the minimum of healthy tasks up, and the maximum of tasks down.
    @Test(arguments: [
        (
            1, 50, 150, 200, 0,
            "200 or more, or its minimumHealthyPercent to 0 if you accept downtime while the only task is replaced"
        ),
        (2, 51, 149, 150, 50, "150 or more, or its minimumHealthyPercent to 50 or less"),
        (3, 90, 133, 134, 66, "134 or more, or its minimumHealthyPercent to 66 or less"),
    ])
    func `the fix for a service that blocks drains suggests percentages that work`(
        _ desired: Int,
        _ least: Int,
        _ most: Int,
        _ enough: Int,
        _ few: Int,
        _ fix: String
    ) throws {
        func plan(_ least: Int, _ most: Int) throws -> Plan {
            let web = FakeECS.Service(name: "web", desired: desired, minimumHealthyPercent: least, maximumPercent: most)
            return try #require(try ECSRunHarness(Self.hosts, [web]).plan())
        }
        let stuck = try plan(least, most)
        #expect(
            stuck.obstacles.contains { $0.fix.contains("set the service's maximumPercent to \(fix)") },
            "\(stuck.obstacles)"
        )
        for change in [(least, enough), (few, most)] { #expect(try plan(change.0, change.1).obstacles.isEmpty) }
    }

    @Test func `the plan warns about a capacity provider that terminates empty hosts`() throws {
        var hosts = Self.hosts
        hosts[0].provider = "spot"
        let plan = try #require(try ECSRunHarness(hosts, Self.shop).plan())
        #expect(plan.findings.contains { $0.message.contains("the capacity provider spot") }, "\(plan.findings)")
    }

    @Test func `hosts of Managed Instances are left to AWS, however many capacity providers there are`() throws {
        var hosts = (1...12).map { FakeECS.FakeInstance(name: "i-\($0)") }
        for index in hosts.indices { hosts[index].provider = "group-\(index)" }
        hosts[11].provider = "managed"
        let plan = try #require(try ECSRunHarness(hosts, []).plan())
        #expect(plan.obstacles.map(\.node) == ["i-12"], "\(plan.obstacles)")
    }

    @Test func `a task without a service is an obstacle for its host`() throws {
        let harness = ECSRunHarness(Self.hosts, Self.shop)
        harness.fakeECS.state.withLock { $0.start(nil, on: "i-2") }
        let plan = try #require(try harness.plan())
        #expect(plan.nodes.sorted() == ["i-1", "i-3"])
        #expect(plan.obstacles.map(\.rule) == [.barePod])
        let texts = plan.findings.flatMap { [$0.message, $0.fix] }
        #expect(kubernetesWords(in: texts).isEmpty, "\(texts)")
    }

    @Test func `a host that another user drains is an obstacle and is not planned`() throws {
        let harness = ECSRunHarness(Self.hosts, Self.shop)
        harness.fakeECS.state.withLock { $0.hosts[0].status = "DRAINING" }
        let plan = try #require(try harness.plan())
        #expect(!plan.nodes.contains("i-1"))
        #expect(plan.obstacles.contains { $0.node == "i-1" && $0.rule == .externalCordon })
    }

    @Test(
        arguments: [("run-1", ["DRAINING", "ACTIVE", "DRAINING"]), ("kim@desk", ["DRAINING", "ACTIVE", "ACTIVE"])]
            as [(String, [String])]
    )
    func `the hosts of a run start draining together, and manually cordoned hosts one by one`(
        _ owner: String,
        _ expected: [String]
    ) throws {
        let harness = ECSRunHarness(Self.hosts, Self.shop)
        let states = try harness.play { () -> [String] in
            let cluster = try await harness.connect()
            _ = try await cluster.acquireLease(holder: "run-1 (kim@desk)", duration: .seconds(30))
            for node in ["i-1", "i-3"] { _ = try await cluster.cordon(node: node, owner: owner) }
            let seen = try await cluster.snapshot()
            let pod = try #require(seen.pods.first { $0.node == "i-1" })
            _ = try await cluster.evict(pod: pod.id, uid: pod.uid)
            return harness.fakeECS.state.withLock { $0.hosts.map(\.status) }
        }
        #expect(states == expected)
    }

    @Test func `tasks can be evicted from a host that another user drains`() throws {
        let harness = ECSRunHarness(Self.hosts, Self.shop)
        let outcome = try harness.play { () -> EvictionOutcome in
            let cluster = try await harness.connect()
            let seen = try await cluster.snapshot()
            let pod = try #require(seen.pods.first { $0.node == "i-1" })
            harness.fakeECS.state.withLock { $0.hosts[0].status = "DRAINING" }
            return try await cluster.evict(pod: pod.id, uid: pod.uid)
        }
        #expect(outcome == .admitted)
    }

    @Test func `a drain also empties a host that has only daemon tasks`() throws {
        let harness = ECSRunHarness(Self.hosts, [FakeECS.Service(name: "agent", desired: 3, isDaemon: true)])
        #expect(try harness.drain("i-1") == .finished)
        let states = harness.fakeECS.state.withLock { $0.hosts.map(\.status) }
        #expect(states == ["DRAINING", "ACTIVE", "ACTIVE"])
        let left = harness.fakeECS.state.withLock { world in world.tasks.count { $0.host == "i-1" && $0.isLive } }
        #expect(left == 0)
    }

    @Test(arguments: BackendContract.allCases)
    func `an ECS cluster fulfills the backend contract`(rule: BackendContract) async throws {
        let (harness, time) = (ECSRunHarness(Self.hosts, Self.shop), AutoAdvancingClock(at: ECSRunHarness.start))
        let (one, other) = (try await harness.connect(time: time), try await harness.connect(time: time))
        try await rule.check(at: BackendContract.ClientPair(one, other, node: "i-1", time: time))
    }

    @Test(arguments: [
        ("ClusterNotFoundException", "ECS cluster not found in x"),
        ("AccessDeniedException", "AWS denied ecs:ListContainerInstances"),
        ("ExpiredTokenException", "AWS rejected the credentials"),
    ])
    func `an AWS error is reported in one line`(_ type: String, _ words: String) throws {
        let harness = ECSRunHarness(Self.hosts, Self.shop)
        harness.fakeECS.state.withLock { $0.refusal = (400, type) }
        do {
            _ = try harness.plan()
            Issue.record("nothing was refused")
        } catch let error as ClusterAPIError {
            #expect("\(error)".hasPrefix(words) && !"\(error)".contains("\n"), "\(error)")
        }
    }
}
