import ClusterModel
import Config
import PlanModel
import Reporting
import Rollout
import Support
import Testing

@testable import Operations

struct LoadBalancerCheckTests {
    private static let down = ServiceObservation.Answer.fails("HAProxy shows MAINT")

    /// Plans the maintenance of three nodes, which may all leave together.
    private func plan(_ servers: [String: ServiceObservation.Answer]) async throws -> Plan {
        let allocatable = ResourceAmounts(cpu: 8000, memory: 1 << 34, ephemeralStorage: 1 << 34, pods: 40)
        let nodes = ["w1", "w2", "w3"].map {
            Node(name: $0, labels: ["kubernetes.io/hostname": $0], allocatable: allocatable)
        }
        var answers: [ServiceObservation: ServiceObservation.Answer] = [:]
        for (node, answer) in servers {
            let server = ServiceObservation(
                .balancerServer,
                name: "web/\(node)",
                source: "lb",
                service: "web",
                node: node
            )
            answers[server] = answer
        }
        var builder = VerifiedPlanBuilder(on: Cluster(nodes: nodes), .default, nil, PastRunDurations([]))
        builder.balancer = LoadBalancerCheck(answers)
        let context = OperationContext.silent
        return try await builder.document(
            of: PlanRequest(purpose: .maintenance),
            MaintenancePolicy(maxOut: .count(3)),
            at: context.time.now,
            runOptions: [],
            in: context
        ).plan
    }

    @Test func `the node with the last working server is blocked, and the finding names the servers`() async throws {
        let plan = try await plan(["w1": Self.down, "w2": .noData("it is not checked yet"), "w3": .works])
        #expect(plan.nodes.sorted() == ["w1", "w2"])
        let finding = try #require(plan.obstacles.first)
        #expect(finding.rule == .lastServer)
        #expect(finding.message == "w3 hosts the last healthy server in load balancer backend web (web/w3)")
        #expect(finding.fix == "restore another server in that backend (web/w1, web/w2), then plan again")
        for text in [finding.problem, finding.advice] { #expect(ReportLanguage.ko.text(text) != "\(text)") }
    }

    @Test func `no wave has all working servers of a backend`() async throws {
        let plan = try await plan(["w1": Self.down, "w2": .works, "w3": .works])
        #expect(plan.nodes.count == 3)
        #expect(!plan.waves.contains { Set($0.nodes).isSuperset(of: ["w2", "w3"]) })
    }

    @Test func `a backend on one node, or without a working server, limits nothing`() async throws {
        let cases: [[String: ServiceObservation.Answer]] = [["w1": .works], ["w1": Self.down, "w2": Self.down]]
        for servers in cases {
            let plan = try await plan(servers)
            #expect(plan.obstacles.isEmpty)
            #expect(plan.policy.pools.isEmpty)
        }
    }
}
