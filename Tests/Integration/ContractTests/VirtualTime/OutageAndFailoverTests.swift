import ClusterModel
import Foundation
import Kubernetes
import PlanModel
import Planning
import Simulation
import TestSupport
import Testing

/// Compares the longest outage and the number of failovers of two strategies. The baseline drains nodes by name, like
/// `kubectl drain`. Evenkeel uses the planner's order, start-first moves, and a switchover to a chosen replica.
struct OutageAndFailoverTests {
    /// Returns a random cluster with single-replica workloads, workloads with a PDB, and databases.
    private static func cluster(seed: UInt64) -> FakeKubernetes {
        var random = SplitMix(seed: seed)
        var cluster = FakeKubernetes(seed: seed, startingAt: Instant(milliseconds: 1_795_413_600_000))
        for number in 1...(5 + random.below(5)) {
            cluster.create(.node(name: "n\(number)", zone: ["a", "b", "c"][number % 3], cpu: "8", memory: "32Gi"))
        }
        for number in 1...(2 + random.below(4)) { cluster.create(.deployment("shop", "solo\(number)", replicas: 1)) }
        for number in 1...(1 + random.below(3)) {
            cluster.create(.deployment("shop", "web\(number)", replicas: 2 + random.below(3)))
            cluster.create(.budget("shop", "web\(number)", maxUnavailable: 1))
        }
        for number in 1...(1 + random.below(2)) {
            cluster.create(database: "db\(number)", label: OutageAndFailoverRecorder.labels.keys.sorted()[number - 1])
        }
        cluster.advanceUntilIdle()
        return cluster
    }

    /// Runs both strategies. With Evenkeel's, expects no outage and at most one failover per database.
    private func compareStrategies(
        on cluster: FakeKubernetes,
        _ name: Comment
    ) throws -> (before: OutageAndFailoverRecorder, after: OutageAndFailoverRecorder) {
        var cluster = cluster
        var operators = OutageAndFailoverRecorder()
        operators.update(at: &cluster)
        let nodes = cluster.objects(.node).map(\.key.name).sorted()
        let byName = nodes.enumerated().map { Wave(number: $0 + 1, rounds: 1, nodes: [$1], moves: []) }
        let before = try execute(VirtualTimeRun(on: cluster, byName))
        let snapshot = try Self.read(cluster)
        let plan = Planner(
            cluster: snapshot,
            policy: MaintenancePolicy(maxOut: .count(1)),
            request: PlanRequest(purpose: .maintenance),
            createdAt: cluster.now
        ).plan()
        #expect(Set(plan.nodes) == Set(nodes), "\(plan.obstacles.map(\.message))")
        let starters = Set(snapshot.pods.filter(\.startsFirst).compactMap(\.workload))
        let after = try execute(VirtualTimeRun(on: cluster, plan.waves, starters: starters, switchesOver: true))
        let databases = cluster.objects(.statefulSet).count {
            $0.object["metadata", "annotations", OutageAndFailoverRecorder.databaseAnnotation] != nil
        }
        #expect(after.longestOutage == .zero, "\(name): \(after.outages)")
        #expect(after.failovers <= databases, name)
        return (before, after)
    }

    private func execute(_ run: VirtualTimeRun) throws -> OutageAndFailoverRecorder {
        var run = run
        #expect(run.drive() == .finished)
        return try #require(run.users)
    }

    /// Reads the cluster through `SnapshotReader`, with the `startFirst` policy.
    private static func read(_ cluster: FakeKubernetes) throws -> Cluster {
        var cluster = cluster
        let paths = [
            "/api/v1/nodes", "/api/v1/pods", "/api/v1/namespaces", "/apis/apps/v1/deployments",
            "/apis/apps/v1/replicasets", "/apis/apps/v1/statefulsets", "/apis/apps/v1/daemonsets",
            "/apis/policy/v1/poddisruptionbudgets",
        ]
        let lists = paths.map { path in
            let request = FakeAPIRequest(method: "GET", target: path, headers: [], body: [])
            guard case .bytes(let bytes) = cluster.handle(request, now: cluster.now).content else { return "" }
            return String(decoding: bytes, as: UTF8.self)
        }
        let file = FileManager.default.temporaryDirectory.appending(path: "evenkeel-\(UUID().uuidString).json")
        defer { try? FileManager.default.removeItem(at: file) }
        try Data(lists.joined(separator: "\n").utf8).write(to: file)
        return try SnapshotReader.read(paths: [file.path()], startFirst: .always)
    }

    @Test func `no single-replica workload has an outage, and each database fails over at most once`() throws {
        let seeds = 1...UInt64(TestThoroughness.cases(4, of: 120))
        let all = try seeds.map { try compareStrategies(on: Self.cluster(seed: $0), "seed \($0)") }
        #expect(all.contains { $0.before.longestOutage > .zero })
        #expect(all.map(\.before.failovers).reduce(0, +) > all.map(\.after.failovers).reduce(0, +))
    }

    @Test func `the demo cluster has no outage and at most one failover per database`() throws {
        var cluster = FakeKubernetes.demo(seed: 1)
        for (name, label) in zip(["postgres", "redis"], OutageAndFailoverRecorder.labels.keys.sorted()) {
            let patch: FakeAPIJSONValue = [
                "metadata": ["annotations": [OutageAndFailoverRecorder.databaseAnnotation: .string(label)]]
            ]
            cluster.send("PATCH", "/apis/apps/v1/namespaces/data/statefulsets/\(name)", patch)
        }
        _ = try compareStrategies(on: cluster, "the demo")
    }
}

extension FakeKubernetes {
    /// Creates a database with three replicas on different nodes. One replica is the primary.
    fileprivate mutating func create(database name: String, label: String) {
        let pod = FakePodTemplate(spec: FakePodTemplate.antiAffinity(app: name))
        var database = FakeAPIObject.statefulSet("data", name, replicas: 3, pod: pod)
        database.value["metadata", "annotations", OutageAndFailoverRecorder.databaseAnnotation] = .string(label)
        create(database)
        create(.budget("data", name, maxUnavailable: 1))
    }
}
