import ClusterModel
import Testing

@testable import PlanModel
@testable import Planning

/// Tests upgrade paths. Each hop is written as `VERSION:CONTROL-PLANE/WORKERS`.
@Suite struct UpgradePathTests {
    private static func upgradingNodes(_ text: String, _ prefix: String) -> [UpgradePath.UpgradingNode] {
        zip(1..., text.split(separator: " ")).map { number, version in
            UpgradePath.UpgradingNode(name: "\(prefix)\(number)", version: version == "?" ? nil : Version(version))
        }
    }

    private static func text(_ hop: UpgradePath.VersionStep) -> String {
        "\(hop.version):" + hop.controlPlane.joined(separator: ",") + "/" + hop.workers.joined(separator: ",")
    }

    private static func path(_ target: String, _ controlPlane: String, _ workers: String) throws -> UpgradePath {
        UpgradePath(
            to: try #require(Version(target)),
            controlPlane: upgradingNodes(controlPlane, "c"),
            workers: upgradingNodes(workers, "w")
        )
    }

    @Test(arguments: [
        // A patch upgrade, or an upgrade by one minor, needs one hop.
        ("1.36.2", "1.35.1", "1.35.1 1.35.0", ["v1.36.2:c1/w1,w2"]),
        ("1.36.2", "1.36.1", "1.36.1 1.35.0", ["v1.36.2:c1/w1,w2"]),
        // Three minors: the workers are upgraded once.
        ("1.31", "1.28.3", "1.28.3", ["v1.29:c1/", "v1.30:c1/", "v1.31:c1/w1"]),
        ("1.31.4", "1.28 1.28", "1.28 1.29", ["v1.29:c1,c2/", "v1.30:c1,c2/", "v1.31.4:c1,c2/w1,w2"]),
        // Four minors: the workers get one intermediate version, as late and as high as possible.
        ("1.32", "1.28", "1.28", ["v1.29:c1/", "v1.30:c1/", "v1.31:c1/w1", "v1.32:c1/w1"]),
        // Before 1.28, a kubelet may be only two minors behind.
        ("1.27", "1.24", "1.24", ["v1.25:c1/", "v1.26:c1/w1", "v1.27:c1/w1"]),
        ("1.28", "1.25", "1.25", ["v1.26:c1/", "v1.27:c1/", "v1.28:c1/w1"]),
        // Workers that are too old are upgraded before the control plane.
        ("1.31", "1.30", "1.27 1.30", ["v1.30:/w1", "v1.31:c1/w1,w2"]),
        // A worker gets an intermediate version only if it must, or if that adds no upgrade to its total.
        ("1.32", "1.29", "1.28 1.29", ["v1.30:c1/", "v1.31:c1/w1", "v1.32:c1/w1,w2"]),
        ("1.33", "1.29", "1.28 1.29", ["v1.30:c1/", "v1.31:c1/w1,w2", "v1.32:c1/", "v1.33:c1/w1,w2"]),
        ("1.37", "1.32", "1.30 1.32", ["v1.33:c1/w1", "v1.34:c1/", "v1.35:c1/w1,w2", "v1.36:c1/", "v1.37:c1/w1,w2"]),
        // A control plane with mixed minors is first brought to one minor.
        ("1.31", "1.29 1.30 1.30", "1.29", ["v1.30:c1/", "v1.31:c1,c2,c3/w1"]),
        ("1.31.2", "1.31.2 1.30.1", "1.31.2", ["v1.31.2:c2/"]),
        // A managed control plane: one hop, however far the target is.
        ("1.31", "", "1.26 1.29", ["v1.31:/w1,w2"]),
        // Up-to-date nodes, downgrades and unknown versions are reported later, as findings.
        ("1.31", "1.31.1", "1.31.0", []),
        ("1.31", "1.32.0", "1.30.0", ["v1.31:c1/w1"]),
        ("1.31", "? 1.29", "? 1.29", ["v1.30:c2/", "v1.31:c1,c2/w1,w2"]),
        ("2.0", "1.36", "1.36", ["v2.0:c1/w1"]),
    ])
    func `an upgrade goes through these versions`(
        target: String,
        controlPlane: String,
        workers: String,
        expected: [String]
    ) throws {
        #expect(try Self.path(target, controlPlane, workers).versionSteps.map(Self.text) == expected)
    }

    /// Checks every step of random paths against an independent implementation of the version skew policy.
    @Test func `no step of any path breaks the skew policy, and every node arrives`() throws {
        var generator = SeededRandomGenerator(seed: 20)
        func below(_ bound: Int) -> Int { Int(generator.next() % UInt64(bound)) }
        for _ in 0..<2000 {
            let oldest = 20 + below(12)
            let target = oldest + 1 + below(8)
            let members = (0...below(3)).map { _ in oldest + below(2) }
            let workers = (0...below(4)).map { _ in
                max(oldest - below(3), oldest - VersionSkewPolicy.standard.allowedLag(ofServer: oldest))
            }
            let path = try Self.path(
                "1.\(target)",
                members.map { "1.\($0)" }.joined(separator: " "),
                workers.map { "1.\($0)" }.joined(separator: " ")
            )
            let end = try walk(path, members: members, workers: workers)
            #expect(
                end.allSatisfy { $0 == target },
                "\(members) \(workers) to \(target): \(path.versionSteps.map(Self.text))"
            )
        }
    }

    private func walk(_ path: UpgradePath, members: [Int], workers: [Int]) throws -> [Int] {
        var servers = Dictionary(uniqueKeysWithValues: zip((1...).lazy.map { "c\($0)" }, members))
        var kubelets = Dictionary(uniqueKeysWithValues: zip((1...).lazy.map { "w\($0)" }, workers))
        for hop in path.versionSteps {
            for name in hop.controlPlane {
                servers[name] = hop.version.minor
                let newest = try #require(servers.values.max())
                #expect(try newest - #require(servers.values.min()) <= 1, "\(path.versionSteps.map(Self.text))")
                let lag = try newest - #require(kubelets.values.min())
                #expect(lag <= (newest >= 28 ? 3 : 2), "\(path.versionSteps.map(Self.text))")
            }
            for name in hop.workers {
                #expect(try #require(kubelets[name]) < hop.version.minor)
                kubelets[name] = hop.version.minor
                #expect(try hop.version.minor <= #require(servers.values.min()))
            }
        }
        return Array(servers.values) + Array(kubelets.values)
    }

    /// Compares with a brute-force search over all intermediate versions of one worker.
    @Test(arguments: 20..<34, 1..<9)
    func `a worker is upgraded as few times as the skew policy allows`(start: Int, distance: Int) throws {
        let target = start + distance
        let path = try Self.path("1.\(target)", "1.\(start)", "1.\(start)")
        let visits = path.versionSteps.count { $0.workers == ["w1"] }
        var fewest = Int.max
        for choice in 0..<(1 << (distance - 1)) {
            let stops = (0..<distance - 1).filter { choice >> $0 & 1 == 1 }.map { start + 1 + $0 }
            var worker = start
            var holds = true
            for server in start + 1...target {
                holds = holds && server - worker <= (server >= 28 ? 3 : 2)
                if stops.contains(server) { worker = server }
            }
            if holds { fewest = min(fewest, stops.count + 1) }
        }
        #expect(visits == fewest)
    }

    @Test func `an intermediate minor uses the patch version that is given for it`() throws {
        let path = UpgradePath(
            to: try #require(Version("1.32.1")),
            by: ["1.29.9", "1.31.4"].compactMap(Version.init),
            controlPlane: Self.upgradingNodes("1.28 1.29.2", "c"),
            workers: Self.upgradingNodes("1.28", "w")
        )
        #expect(
            path.versionSteps.map(Self.text) == ["v1.29.9:c1/", "v1.30:c1,c2/", "v1.31.4:c1,c2/w1", "v1.32.1:c1,c2/w1"]
        )
    }

    @Test func `a patch is unused where no node goes through its minor`() throws {
        let path = UpgradePath(
            to: try #require(Version("1.32.1")),
            by: ["1.29.9", "1.30.2", "1.31.4"].compactMap(Version.init),
            controlPlane: Self.upgradingNodes("1.30.1", "c"),
            workers: Self.upgradingNodes("1.30.1", "w")
        )
        #expect(path.unusedIntermediateVersions.map(\.description) == ["v1.29.9", "v1.30.2"])
    }

    @Test func `the path contains only the nodes that the request selects`() {
        var builder = ClusterBuilder()
        builder.addNode("cp-1", isControlPlane: true, version: Version("1.28"))
        for number in 1...3 { builder.addNode("w-\(number)", version: Version("1.28")) }
        let request = PlanRequest(
            purpose: .upgrade(to: v(30)),
            nodeNames: ["cp-1", "w-1", "w-2"],
            skippedNodes: ["w-2"]
        )
        let path = UpgradePath(of: request, in: builder.cluster)
        #expect(path?.versionSteps.map(\.nodes) == [["cp-1"], ["cp-1", "w-1"]])
        #expect(UpgradePath(of: PlanRequest(purpose: .maintenance), in: builder.cluster) == nil)
    }
}
