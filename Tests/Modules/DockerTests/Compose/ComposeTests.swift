import ClusterModel
import Foundation
import PlanModel
import Planning
import TestSupport
import Testing

@testable import Docker

struct ComposeTests {
    /// Two web hosts with the same project, and a host with its database.
    private func hosts() throws -> [ComposeHostState] {
        let needs = "cache:service_healthy:false,migrate:service_completed_successfully:false"
        let web = try ["a", "b"].map { letter in
            try ComposeHostFixtures.state(
                "web-\(letter)",
                [
                    ComposeHostFixtures.container("web-\(letter)", "web", needs: needs),
                    ComposeHostFixtures.container("cache-\(letter)", "cache"),
                    ComposeHostFixtures.container(
                        "migrate-\(letter)",
                        "migrate",
                        status: "Exited (0) 2 hours ago",
                        state: "exited"
                    ),
                ]
            )
        }
        return web + [
            try ComposeHostFixtures.state("db", [ComposeHostFixtures.container("db-1", "db", status: "Up 2 hours")])
        ]
    }

    private func plan(_ hosts: [ComposeHostState]) -> Plan {
        Planner(
            cluster: ComposeSnapshotBuilder(hosts: hosts).cluster(),
            policy: MaintenancePolicy(maxOut: .count(3)),
            request: PlanRequest(purpose: .maintenance),
            createdAt: Instant(milliseconds: 0)
        ).plan()
    }

    @Test func `a service on several hosts is one workload, and its hosts drain in different waves`() throws {
        let cluster = ComposeSnapshotBuilder(hosts: try hosts()).cluster()
        #expect(
            cluster.workloads.values.map { "\($0.id.name) \($0.replicas ?? 0)" }.sorted() == [
                "cache 2", "db 1", "web 2",
            ]
        )
        let plan = plan(try hosts())
        #expect(plan.nodes.sorted() == ["db", "web-a", "web-b"] && plan.obstacles.isEmpty, "\(plan.obstacles)")
        let waves = plan.waves.map(\.nodes)
        #expect(!waves.contains { $0.contains("web-a") && $0.contains("web-b") })
        // Containers cannot move: they go down with their host, and the plan shows this.
        #expect(plan.waves.flatMap(\.moves).allSatisfy { $0.from == $0.to })
        let texts = plan.findings.flatMap { [$0.message, $0.fix] }
        #expect(!texts.isEmpty && kubernetesWords(in: texts).isEmpty, "\(texts)")
    }

    @Test func `only a service that runs on a single host gets a pinned-pod finding`() throws {
        let waits = plan(try hosts()).findings.filter { $0.rule == .pinnedPod }
        #expect(waits.map(\.workload?.name) == ["db"], "\(waits)")
    }

    @Test(arguments: [(false, "8080:0.0.0.0", true), (true, "8080:0.0.0.0", false), (false, "8080:127.0.0.1", false)])
    func `a public port causes a warning if there is no load balancer`(
        _ hasBalancer: Bool,
        _ port: String,
        _ isWarned: Bool
    ) throws {
        let parts = port.split(separator: ":").map(String.init)
        var web = try ComposeHostFixtures.container("w", "web")
        web["Ports"] = try JSONValue(Data(#"[{"IP":"\#(parts[1])","PublicPort":\#(parts[0])}]"#.utf8))
        let reader = ComposeSnapshotBuilder(
            hosts: [try ComposeHostFixtures.state("web-a", [web])],
            hasBalancer: hasBalancer
        )
        #expect(warnings(in: reader).contains { $0.hasPrefix("shop/web publishes ports") } == isWarned)
    }

    private func warnings(in reader: ComposeSnapshotBuilder) -> [String] {
        reader.cluster().notes.compactMap { note in
            if case .remark(let text, _, isWarning: true) = note { "\(text)" } else { nil }
        }
    }

    @Test(arguments: [(255, true), (1, true), (137, true), (0, false)])
    func `a service without running containers causes a warning unless they exited with 0`(
        _ code: Int,
        _ isWarned: Bool
    ) throws {
        let hosts = try ["a", "b"].map { letter in
            let ended = try ComposeHostFixtures.container(
                letter,
                "queue",
                status: "Exited (\(code)) 2 hours ago",
                state: "exited"
            )
            return try ComposeHostFixtures.state(
                "web-\(letter)",
                [ComposeHostFixtures.container("w\(letter)", "web"), ended]
            )
        }
        let matching = warnings(in: ComposeSnapshotBuilder(hosts: hosts)).filter {
            $0.hasPrefix("no shop/queue container is running")
        }
        #expect(matching.count == (isWarned ? 1 : 0))
    }

    @Test func `two copies on each of two hosts are no obstacle`() throws {
        let hosts = try ["a", "b"].map { letter in
            try ComposeHostFixtures.state(
                "web-\(letter)",
                (1...2).map { try ComposeHostFixtures.container("\(letter)\($0)", "web") }
            )
        }
        #expect(ComposeSnapshotBuilder(hosts: hosts).cluster().budgets.map(\.rule) == [.maxUnavailable(.count(2))])
        #expect(plan(hosts).nodes.count == 2)
    }

    @Test func `a container stops before its dependency and starts after it`() throws {
        var host = try hosts()[0]
        let cache = try #require(host.containers.first { $0.service == "cache" })
        #expect(host.stopOrder(with: cache).map(\.id) == ["web-a", "cache-a"])

        host.maintenance = ComposeHostFixtures.note(["web-a", "cache-a"], isReturning: true)
        for index in host.containers.indices { host.containers[index].isRunning = false }
        #expect(host.unrecoveredContainers().ready.map(\.id) == ["cache-a"])
        host.containers[1].isRunning = true
        host.containers[1].health = .starting
        #expect(host.unrecoveredContainers().ready.isEmpty && host.unrecoveredContainers().all.count == 2)
        host.containers[1].health = .healthy
        #expect(host.unrecoveredContainers().ready.map(\.id) == ["web-a"])
    }

    @Test func `a dependency need not be healthy if it was unhealthy before or is service_started`() throws {
        let sick = "Up 2 hours (unhealthy)"
        var host = try ComposeHostFixtures.state(
            "web-a",
            [
                ComposeHostFixtures.container("c", "cache", status: sick),
                ComposeHostFixtures.container("q", "queue", status: sick),
                ComposeHostFixtures.container(
                    "w",
                    "web",
                    needs: "cache:service_healthy:false,queue:service_started:false"
                ),
            ],
            note: ComposeHostFixtures.note(["c", "q", "w"], isReturning: true)
        )
        host.containers[2].isRunning = false
        #expect(host.unrecoveredContainers().ready.isEmpty)
        host.maintenance?.previouslyUnhealthy = ["c"]
        #expect(
            host.unrecoveredContainers().ready.map(\.id) == ["w"]
                && host.unrecoveredContainers().all.map(\.id) == ["q", "w"]
        )
    }

    @Test func `a container that was already stopped is not started`() throws {
        let stopped = try ComposeHostFixtures.container(
            "old",
            "report",
            status: "Exited (0) 3 days ago",
            state: "exited"
        )
        let host = try ComposeHostFixtures.state(
            "web-a",
            [ComposeHostFixtures.container("w", "web"), stopped],
            note: ComposeHostFixtures.note(["w"], isReturning: true)
        )
        #expect(host.unrecoveredContainers().all.isEmpty && host.desiredContainers.map(\.id) == ["w"])
    }

    @Test func `a job that ended by itself while its host waited is not started again`() throws {
        let volumes = try JSONValue(
            Data(
                #"""
                [{"Name":"evenkeel-maintenance","Labels":{"evenkeel.containers":"job,web"}},
                {"Name":"evenkeel-returning"},{"Name":"evenkeel-stopped-web"}]
                """#.utf8
            )
        )
        let ended = try ["job", "web"].map {
            try ComposeHostFixtures.container($0, $0, status: "Exited (0) 3 seconds ago", state: "exited")
        }
        let host = try ComposeHostFixtures.state(
            "web-a",
            ended,
            note: ComposeHostMaintenanceState(volumes: volumes.elements)
        )
        #expect(
            host.unrecoveredContainers().all.map(\.id) == ["web"]
                && host.unrecoveredContainers().ready.map(\.id) == ["web"]
        )
    }

    @Test func `a job that was restarted after maintenance is done once it exits`() throws {
        let job = try ComposeHostFixtures.container(
            "job",
            "report",
            status: "Exited (0) 3 seconds ago",
            state: "exited"
        )
        var host = try ComposeHostFixtures.state(
            "web-a",
            [job],
            note: ComposeHostFixtures.note(["job"], isReturning: true)
        )
        #expect(host.unrecoveredContainers().ready.map(\.id) == ["job"])
        host.restartedContainers = ["job"]
        #expect(host.unrecoveredContainers().all.isEmpty)
    }

    @Test func `containers of an unreachable host still count, so the last healthy copy stays`() throws {
        var hosts = try hosts()
        hosts[0].isReachable = false
        let cluster = ComposeSnapshotBuilder(hosts: hosts).cluster()
        #expect(cluster.pods(on: "web-a").map(\.ready) == [false, false])
        #expect(cluster.workloads.values.first { $0.id.name == "web" }?.replicas == 2)
        #expect(plan(hosts).nodes == ["db"])
    }

    @Test func `a host that has never answered blocks others because it may run the only other copy`() throws {
        let hosts = [
            try ComposeHostFixtures.state("web-a", [ComposeHostFixtures.container("w", "web")]),
            ComposeHostState(name: "web-b"),
        ]
        let plan = plan(hosts)
        #expect(plan.nodes.isEmpty)
        #expect(
            plan.obstacles.contains { $0.node == "web-a" && $0.message.contains("web-b is unreachable") },
            "\(plan.obstacles)"
        )
    }

    @Test func `a container in a restart loop is not a healthy copy`() throws {
        let broken = try ComposeHostFixtures.container(
            "b",
            "web",
            status: "Restarting (1) 5 seconds ago",
            state: "restarting"
        )
        let hosts = [
            try ComposeHostFixtures.state("web-a", [ComposeHostFixtures.container("a", "web")]),
            try ComposeHostFixtures.state("web-b", [broken]),
        ]
        #expect(ComposeSnapshotBuilder(hosts: hosts).cluster().workloads.values.map(\.replicas) == [2])
        #expect(plan(hosts).nodes == ["web-b"])
    }

    @Test(arguments: [
        ("Exited (1) 2 hours ago", false, true), ("Exited (255) 2 hours ago", false, true),
        ("Exited (137) 2 hours ago", true, true), ("Exited (137) 2 hours ago", false, false),
        ("Exited (143) 2 hours ago", false, false), ("Exited (0) 2 hours ago", false, false),
    ])
    func `the last healthy copy waits for a crashed copy, but not for a manually stopped one`(
        _ status: String,
        _ ranOutOfMemory: Bool,
        _ isMissed: Bool
    ) throws {
        let ended = try ComposeHostFixtures.container("b", "web", status: status, state: "exited")
        var hosts = [
            try ComposeHostFixtures.state("web-a", [ComposeHostFixtures.container("a", "web")]),
            try ComposeHostFixtures.state("web-b", [ended]),
        ]
        hosts[1].containers[0].ranOutOfMemory = ranOutOfMemory
        #expect(plan(hosts).nodes.sorted() == (isMissed ? ["web-b"] : ["web-a", "web-b"]))
        let notes = ComposeSnapshotBuilder(hosts: hosts).cluster().notes
        #expect(notes.contains { "\($0)".contains("the shop/web container on web-b has stopped") }, "\(notes)")
    }

    @Test func `a machine that is listed twice is rejected, but a cloned machine is not`() throws {
        let hosts = [try ComposeHostFixtures.state("web-a", []), try ComposeHostFixtures.state("web-b", [])]
        #expect(ComposeHostState.duplicateMessage(among: hosts) == nil)
        #expect(
            ComposeHostState.duplicateMessage(among: hosts + [hosts[0]])?.hasPrefix("the host web-a is listed twice")
                == true
        )
        var alias = hosts[0]
        alias.name = "10.0.0.1"
        #expect(
            ComposeHostState.duplicateMessage(among: [hosts[0], alias])?.hasPrefix("web-a and 10.0.0.1 are the same")
                == true
        )
        alias.info["Name"] = .string("copy")
        #expect(ComposeHostState.duplicateMessage(among: [hosts[0], alias]) == nil)
        let silent = [ComposeHostState(name: "web-c"), ComposeHostState(name: "web-d")]
        #expect(ComposeHostState.duplicateMessage(among: silent) == nil)
    }

    @Test(arguments: [("zero", true), ("1", false)])
    func `an invalid max-unavailable label is reported`(_ value: String, _ isNamed: Bool) throws {
        let label = #","evenkeel.max-unavailable":"\#(value)""#
        let host = try ComposeHostFixtures.state("web-a", [ComposeHostFixtures.container("a", "web", labels: label)])
        let notes = ComposeSnapshotBuilder(hosts: [host]).cluster().notes
        #expect(notes.contains { "\($0)".contains("evenkeel.max-unavailable=zero on shop/web") } == isNamed, "\(notes)")
    }

    @Test func `a job that has failed on every host is not a workload`() throws {
        let hosts = try ["a", "b"].map { letter in
            let job = try ComposeHostFixtures.container(
                "job-\(letter)",
                "migrate",
                status: "Exited (1) 2 hours ago",
                state: "exited"
            )
            return try ComposeHostFixtures.state("web-\(letter)", [job])
        }
        let cluster = ComposeSnapshotBuilder(hosts: hosts).cluster()
        #expect(cluster.workloads.isEmpty && cluster.notes.count == 1)
    }

    @Test func `containers with circular dependencies can still be stopped`() throws {
        let circle = try ComposeHostFixtures.state(
            "web-a",
            [
                ComposeHostFixtures.container("a", "web", needs: "cache:service_started:false"),
                ComposeHostFixtures.container("b", "cache", needs: "web:service_started:false"),
            ]
        )
        #expect(circle.stopOrder(with: circle.containers[0]).map(\.id) == ["b", "a"])
    }

    @Test func `a host in maintenance is cordoned, and its stopped containers count as replicas`() throws {
        var hosts = try hosts()
        hosts[0].maintenance = ComposeHostFixtures.note(["web-a", "cache-a"])
        for index in hosts[0].containers.indices { hosts[0].containers[index].isRunning = false }
        let cluster = ComposeSnapshotBuilder(hosts: hosts).cluster()
        #expect(cluster.node("web-a")?.cordonOwner == "run-1" && cluster.node("web-a")?.unschedulable == true)
        #expect(cluster.workloads.values.first { $0.id.name == "web" }?.replicas == 2)
        #expect(cluster.pods.count { $0.workload?.name == "web" } == 1)
    }

    @Test func `non-Compose containers and hook containers are not services`() throws {
        let other = try JSONValue(#"{"Id":"x","State":"running","Labels":{"a":"b"}}"#.data(using: .utf8) ?? .init())
        #expect(ComposeContainer(json: other) == nil)
        let once = try ComposeHostFixtures.container("y", "web", labels: #","com.docker.compose.hook":"post_start""#)
        #expect(ComposeContainer(json: once) == nil)
        #expect(ComposeContainer.unmanagedName(json: once) == nil)
    }

    @Test func `the plan warns about a running container that Compose does not manage`() throws {
        let text = #"{"Id":"x","Names":["/backup"],"State":"running","Labels":{}}"#
        var host = try ComposeHostFixtures.state("web-a", [])
        host.unmanagedContainers = try [JSONValue(Data(text.utf8))].compactMap(ComposeContainer.unmanagedName)
        let notes = ComposeSnapshotBuilder(hosts: [host]).cluster().notes
        #expect(
            notes.contains { "\($0)".contains("such as backup; these containers restart after a reboot only if") },
            "\(notes)"
        )
    }
}
