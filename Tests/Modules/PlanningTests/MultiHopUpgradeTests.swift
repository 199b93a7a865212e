import ClusterModel
import TestSupport
import Testing

@testable import PlanModel
@testable import Planning

@Suite struct MultiHopUpgradeTests {
    private static let old = v(28, 3)

    private func cluster(
        _ change: (inout ClusterBuilder) -> Void = { _ in }
    ) -> Cluster {
        var builder = ClusterBuilder()
        builder.addControlPlane(version: Self.old)
        for number in 1...3 { builder.addNode("w-\(number)", version: Self.old) }
        builder.serverVersion = Self.old
        change(&builder)
        return builder.cluster
    }

    /// Plans an upgrade and expects that the verifier accepts the plan.
    private func upgrade(
        _ cluster: Cluster,
        to target: String,
        _ policy: MaintenancePolicy = MaintenancePolicy(maxOut: .count(2))
    ) throws -> Plan {
        let plan = fullPlan(cluster, policy, PlanRequest(purpose: .upgrade(to: try #require(Version(target)))))
        #expect(plan.violations(on: cluster).isEmpty, "\(target)")
        return plan
    }

    private func upgrade(to target: String, _ change: (inout ClusterBuilder) -> Void = { _ in }) throws -> Plan {
        try upgrade(cluster(change), to: target)
    }

    private func text(_ plan: Plan) -> [String] {
        plan.waves.map { "\($0.number) \($0.version.map { "\($0)" } ?? "-") \($0.nodes.joined(separator: ","))" }
    }

    @Test func `with a playbook, an intermediate minor without a patch version is a warning`()
        throws
    {
        func warnings(_ target: String, via stops: [String], playbook: Bool = true) throws -> [String] {
            let stops = stops.compactMap(Version.init)
            let request = PlanRequest(
                purpose: .upgrade(to: try #require(Version(target))),
                intermediateVersions: stops
            )
            let file = playbook ? PlaybookStoredInPlan(file: "up.yaml", text: "", inputs: [:]) : nil
            let plan = fullPlan(cluster(), MaintenancePolicy(maxOut: .count(2)), request, playbook: file)
            #expect(plan.violations(on: cluster()).isEmpty)
            return plan.findings.filter { $0.rule == .unnamedPatch }.map(\.fix)
        }
        let fix = "specify it with --through 1.30.PATCH, unless the playbook picks one itself"
        #expect(try warnings("1.31.2", via: ["1.29.7"]) == [fix])
        #expect(try warnings("1.31.2", via: ["1.29.7", "1.30.5"]) == [])
        #expect(try warnings("1.31.2", via: [], playbook: false) == [])
        #expect(try warnings("1.29.2", via: []) == [])
    }

    @Test func `over three minors, the control plane is upgraded three times and the workers once`() throws {
        let plan = try upgrade(to: "1.31.2")
        #expect(
            text(plan) == [
                "1 v1.29 cp-1", "2 v1.29 cp-2", "3 v1.29 cp-3", "4 v1.30 cp-1", "5 v1.30 cp-2", "6 v1.30 cp-3",
                "7 v1.31.2 cp-1", "8 v1.31.2 cp-2", "9 v1.31.2 cp-3", "10 v1.31.2 w-1,w-2", "11 v1.31.2 w-3",
            ]
        )
        #expect(plan.findings.map(\.rule) == [.addOn, .missingKind])
        #expect(plan.bounds == WaveAndEvictionLowerBounds(waves: 11, rounds: 11, evictions: 0))
        #expect(plan.totals.nodes == 6)
    }

    @Test func `over four minors, the workers get one intermediate version`() throws {
        let plan = try upgrade(to: "1.32") { $0.addWorkload("web", on: ["w-1", "w-2", "w-3"]) }
        let workers = plan.waves.filter { $0.nodes.contains { $0.hasPrefix("w") } }
        #expect(Set(workers.compactMap(\.version)) == [v(31), v(32)])
        #expect(workers.reduce(0) { $0 + $1.nodes.count } == 6)
        #expect(plan.totals.evictions >= 6)
    }

    @Test func `an upgrade by one minor equals the single-hop plan, and its waves have the version`() throws {
        let cluster = cluster { $0.addWorkload("web", on: ["w-1", "w-2"]) }
        let version = v(29, 1)
        let plan = try upgrade(cluster, to: "1.29.1")
        #expect(plan.waves.map(\.nodes) == PlanningTests.plan(cluster, maxOut: 2, to: version).waves.map(\.nodes))
        #expect(plan.waves.allSatisfy { $0.version == version })
    }

    @Test func `maintenance waves have no version`() {
        let plan = fullPlan(cluster())
        #expect(!plan.waves.isEmpty)
        #expect(plan.waves.allSatisfy { $0.version == nil })
        #expect(plan.estimate != nil)
    }

    @Test func `a blocked control-plane node blocks all nodes, and each gets a finding`() throws {
        let plan = try upgrade(to: "1.30") { $0.addPod("debug", on: "cp-2") }
        #expect(plan.waves.isEmpty)
        #expect(plan.bounds == WaveAndEvictionLowerBounds(waves: 0, rounds: 0, evictions: 0))
        #expect(plan.nodes(.barePod) == ["cp-2"])
        #expect(plan.nodes(.controlPlaneFirst) == ["cp-1", "cp-3", "w-1", "w-2", "w-3"])
        #expect(plan.nodes(.versionSkew).isEmpty)
    }

    @Test func `obstacles of later hops are reported even if an earlier hop is blocked`() throws {
        let plan = try upgrade(to: "1.30") {
            $0.addPod("debug", on: "cp-2")
            $0.addPod("shell", on: "w-3")
        }
        #expect(plan.nodes(.barePod) == ["cp-2", "w-3"])
    }

    @Test func `a blocked worker that needs an intermediate version blocks the control plane`() throws {
        let plan = try upgrade(to: "1.32") { $0.addPod("debug", on: "w-2") }
        #expect(plan.waves.isEmpty)
        #expect(plan.nodes(.barePod) == ["w-2"])
        #expect(Set(plan.nodes(.versionSkew)).isSuperset(of: ["cp-1", "cp-2", "cp-3"]))
        #expect(plan.findings.contains { $0.rule == .versionSkew && $0.message.contains("w-2 runs v1.28.3") })
    }

    @Test func `a blocked worker that needs no intermediate version blocks no other node`() throws {
        let plan = try upgrade(to: "1.31") { $0.addPod("debug", on: "w-2") }
        #expect(Set(plan.nodes) == ["cp-1", "cp-2", "cp-3", "w-1", "w-3"])
        #expect(plan.nodes(.barePod) == ["w-2"])
        #expect(plan.obstacles.count == 1)
    }

    @Test func `every planned node reaches the target version`() throws {
        for seed in 1...TestThoroughness.cases(4, of: 60) {
            var random = RandomClusterGenerator(seed: UInt64(seed))
            var cluster = random.make()
            for var node in cluster.nodes {
                node.kubeletVersion = Self.old
                cluster.apply(.node(node))
            }
            cluster.serverVersion = Self.old
            guard cluster.nodes.contains(where: { $0.name.hasPrefix("cp-") }) else { continue }
            for target in ["1.29", "1.31", "1.32"] {
                let plan = try upgrade(cluster, to: target)
                let last = Dictionary(plan.waves.flatMap { wave in wave.nodes.map { ($0, wave.version) } }) { $1 }
                #expect(last.values.allSatisfy { $0 == plan.request.targetVersion }, "seed \(seed)")
                let reported = Set(plan.findings.compactMap(\.node))
                #expect(cluster.nodes.allSatisfy { last[$0.name] != nil || reported.contains($0.name) }, "seed \(seed)")
            }
        }
    }

    @Test func `a finding of two hops is reported once`() throws {
        let plan = try upgrade(to: "1.32") {
            $0.addWorkload("web", on: ["w-1"], replicas: 1)
            $0.addBudget("empty", app: "nothing", .maxUnavailable(.count(1)))
        }
        #expect(plan.findings.filter { $0.rule == .emptyBudget }.count == 1)
        #expect(plan.findings.filter { $0.rule == .singleReplica }.count == 1)
    }

    @Test func `a node that is newer than the target is not downgraded`() throws {
        let plan = try upgrade(to: "1.30") { $0[node: "w-1"].kubeletVersion = v(33) }
        #expect(plan.nodes(.versionSkew) == ["w-1"])
        #expect(!plan.nodes.contains("w-1"))
    }

    @Test func `unknown node names are obstacles`() {
        let request = PlanRequest(purpose: .maintenance, skippedNodes: ["w-1", "w-77"])
        let plan = fullPlan(cluster(), MaintenancePolicy(), request)
        #expect(plan.nodes(.missingNode) == ["w-77"])
        #expect(!plan.nodes.contains("w-1"))
    }

    @Test func `a pool limit that matches no node is a warning`() {
        let pools = ["pool=gpu", "pool=gpuu"].compactMap { LabelSelector(text: $0) }
        let cluster = cluster { $0[node: "w-1"].labels["pool"] = "gpu" }
        let plan = fullPlan(
            cluster,
            MaintenancePolicy(pools: pools.map { NodePoolMaxUnavailable(selector: $0, maxOut: .count(1)) })
        )
        let reported = plan.findings.filter { $0.rule == .missingPool }
        #expect(
            reported.map(\.message) == [
                "no node matches the pool selector `pool=gpuu`, so that pool's limit has no effect"
            ]
        )
        #expect(reported.map(\.severity) == [.warning])
    }

    @Test func `an expired waiver is a warning`() {
        let waivers = [500, 1500].map {
            Waiver(rule: .barePod, subject: "shop/p\($0)", reason: "spare", expires: Instant(milliseconds: $0))
        }
        let plan = fullPlan(cluster(), MaintenancePolicy(waivers: waivers), at: 1000)
        let reported = plan.findings.filter { $0.rule == .expiredWaiver && $0.message.contains("shop/p500") }
        #expect(reported.map(\.severity) == [.warning])
    }

    @Test func `pods with the lowest priority and QoS class are evicted first`() {
        let cluster = Cluster.with(nodes: 3) {
            $0.addWorkload("web", on: ["w-1", "w-1", "w-1", "w-1"])
            $0["web-1"].qualityOfService = .bestEffort
            $0["web-3"].qualityOfService = .guaranteed
            $0["web-4"].priority = 1000
            $0["web-4"].qualityOfService = .bestEffort
        }
        let moves = [1, 3, 2, 0].map { DraftWave.Move(pod: $0, from: 0, to: 1) }
        let names = EvictionPrioritySorter.ordered(moves, of: cluster.pods).map { cluster.pods[$0.pod].id.name }
        #expect(names == ["web-1", "web-2", "web-3", "web-4"])
    }

    @Test func `an upgrade with several hops has at most one canary wave`() throws {
        let policy = MaintenancePolicy(maxOut: .count(3), canary: CanaryPolicy(nodes: 1, soak: .seconds(60)))
        let plan = try upgrade(cluster(), to: "1.32", policy)
        #expect(plan.waves.filter(\.isCanary).count <= 1)
        #expect(plan.policy == policy)
    }

    @Test func `kubelets that lag behind their API servers are upgraded in one hop`() throws {
        var cluster = cluster()
        let raised = v(30, 2)
        cluster.serverVersion = raised
        for number in 1...3 { cluster.effectiveServerVersions["cp-\(number)"] = raised }
        let plan = try upgrade(cluster, to: "1.30.2")
        #expect(plan.obstacles.isEmpty && plan.nodes.count == 6)
        #expect(Set(plan.waves.compactMap(\.version)) == [raised])
    }
}
