import ClusterModel
import PlanModel
import Planning
import Testing

/// Tests the findings for changes in releases of k3s, RKE2 and k0s.
struct DistributionReleaseTests {
    private func cluster(_ versions: [String], hasEtcd: Bool = true) -> Cluster {
        let roles = ["control-plane"] + (hasEtcd ? ["etcd"] : [])
        let labels = Dictionary(uniqueKeysWithValues: roles.map { ("node-role.kubernetes.io/\($0)", "true") })
        return Cluster(
            nodes: versions.enumerated().map {
                Node(name: "cp-\($0 + 1)", labels: labels, allocatable: .zero, kubeletVersion: Version($1))
            }
        )
    }

    private func facts(_ cluster: Cluster, through stops: [String] = [], to target: String) throws -> [Finding] {
        try findings(cluster, through: stops, to: target).filter { $0.fact != nil }
    }

    private func findings(_ cluster: Cluster, through stops: [String] = [], to target: String) throws -> [Finding] {
        let campaign = PlanRequest(
            purpose: .upgrade(to: try #require(Version(target))),
            intermediateVersions: stops.compactMap { Version($0) }
        )
        let now = Instant(milliseconds: 0)
        return Planner(cluster: cluster, policy: MaintenancePolicy(), request: campaign, createdAt: now).plan().findings
    }

    @Test func `k3s servers with an old etcd are one obstacle to the upgrade that brings etcd 3.6`() throws {
        let found = try facts(cluster(Array(repeating: "v1.33.7+k3s1", count: 3)), to: "v1.34.3+k3s1")
        #expect(found.map(\.severity) == [.obstacle] && found.map(\.subject) == ["members-older-than-3.5.26"])
        let subject =
            "cp-1, cp-2, cp-3 run v1.33.7+k3s1, which bundles an etcd older than 3.5.26: as of Kubernetes 1.34, etcd moves to 3.6"
        #expect(found.first?.message.hasPrefix(subject) == true)
    }

    @Test(arguments: [
        (["v1.33.7+k3s3"], true), (["v1.33.10+k3s1"], true), (["v1.33.4+k3s1"], false),
        (["v1.33.4+k3s1", "v1.34.3+k3s1", "v1.33.4+k3s1"], true),
    ])
    func `a new etcd, no etcd, and an upgrade under way are no obstacle`(versions: [String], hasEtcd: Bool) throws {
        #expect(try facts(cluster(versions, hasEtcd: hasEtcd), to: "v1.34.3+k3s1").map(\.message) == [])
    }

    @Test(
        arguments: [
            ("v1.33.5+rke2r1 v1.33.11+rke2r1", "v1.33.7+rke2r2 to v1.33.10"),
            ("v1.33.7+rke2r1 v1.34.10", "v1.33.7+rke2r2 to v1.33.10"),
            ("v1.33.5+k3s1 v1.33.13", "v1.33.7+k3s3 to v1.33.10"),
            ("v1.33.5+k3s1 v1.33.12+k3s1", "v1.33.7+k3s3 to v1.33.10"),
            ("v1.33.5+k3s1 v1.33.14+k3s1", "v1.33.7+k3s3 to v1.33.10"),
            ("v1.32.9+k3s1 v1.33.13+k3s1 v1.34.9+k3s1", "v1.33.7+k3s3 to v1.33.10"),
            ("v1.33.4+k0s v1.34.10+k0s.0", "v1.33.9 to v1.33.13"),
            ("v1.33.5+rke2r1 v1.33.10+rke2r3", nil), ("v1.32.9+rke2r1 v1.33.10+rke2r1 v1.34.10+rke2r1", nil),
            ("v1.32.13+k3s1 v1.33.13+k3s1", nil), ("v1.33.9+k0s v1.34.10+k0s.0", nil),
        ] as [(String, String?)]
    )
    func `each way from an old etcd to 3.6 is an obstacle that names safe releases`(way: String, safe: String?) throws {
        let versions = way.split(separator: " ").map(String.init)
        var cluster = cluster([versions[0]])
        if way.contains("rke2") { cluster.etcdVersions["cp-1"] = Version("3.5.21") }
        let stops = Array(versions.dropFirst().dropLast())
        let found = try facts(cluster, through: stops, to: try #require(versions.last)).filter {
            $0.severity == .obstacle
        }
        #expect(found.map { $0.fix.contains(safe ?? "") } == (safe == nil ? [] : [true]), "\(found)")
    }

    @Test(arguments: [("v1.33.14+k0s.0", true), ("v1.33.13+k0s.0", false)])
    func `the plan says if it does not know the etcd of a release`(target: String, isUnknown: Bool) throws {
        let found = try findings(cluster(["v1.33.4+k0s"]), to: target)
        #expect(found.contains { $0.message.contains("does not know which etcd version \(target) ships") } == isUnknown)
    }

    @Test(arguments: ["rke2", nil])
    func `the ingress-nginx of RKE2 loses its images, and then its chart`(shippedBy: String?) throws {
        var cluster = cluster(["v1.35.6+rke2r1"])
        cluster.upgradeCheckData.addOns = [
            RunningAddOn(name: "ingress-nginx", release: Version("1.14.5"), shippedBy: shippedBy)
        ]
        let found = try facts(cluster, through: ["v1.36.3+rke2r1"], to: "v1.37.0+rke2r1")
        let effects = [
            "ingress-nginx is running: as of Kubernetes 1.36, the rke2-images and rke2-images-core archives omit its images",
            "ingress-nginx is running: as of Kubernetes 1.37, RKE2 no longer ships its chart",
        ]
        let starts: [String] = found.map { $0.message.split(separator: ",").prefix(2).joined(separator: ",") }
        #expect(starts.sorted() == (shippedBy == nil ? [] : effects))
        #expect(found.allSatisfy { $0.severity == .warning })
    }
}
