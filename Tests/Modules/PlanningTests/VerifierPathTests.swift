import ClusterModel
import Testing

@testable import PlanModel
@testable import Verifier

/// Upgrades over several minors: three control-plane nodes and two workers from v1.33.1 to v1.36.2.
struct VerifierPathTests {
    @Test(arguments: paths) func `each hop of an upgrade path is verified separately`(example: PlacementCase) {
        example.check(isLive: false)
    }

    static let wanted = v(36, 2)

    static func path(_ name: String, change: @escaping PlacementCase.Change = { _ in }) -> PlacementCase {
        PlacementCase(name) {
            $0 = upgrade
            change(&$0)
            $0.renumber()
        }
    }

    private static var upgrade: PlacementScenario {
        var scenario = PlacementScenario()
        scenario.builder = ClusterBuilder()
        scenario.campaign.purpose = .upgrade(to: wanted)
        let members = ["cp-1", "cp-2", "cp-3"]
        for name in members { scenario.builder.addNode(name, isControlPlane: true, version: v(33, 1)) }
        for name in ["w-1", "w-2"] { scenario.builder.addNode(name, version: v(33, 1)) }
        for version in [v(34), v(35), wanted] { for name in members { scenario.drain([name], [:], to: version) } }
        scenario.drain(["w-1", "w-2"], [:], to: wanted)
        return scenario
    }

    static func tooFar(_ node: String, wave: Int) -> PlanViolation {
        .skew(node, .tooFar(from: v(33, 1), to: v(35)), wave: wave)
    }

    static func tooOld(wave: Int) -> PlanViolation {
        .skew("w-1", .tooOld(kubelet: v(32), server: wanted, limit: 3), wave: wave)
    }

    static let paths: [PlacementCase] = [
        path("three minors, workers once"),
        path("workers brought along in two passes") { $0.insert(["w-1", "w-2"], v(34), at: 3) },
        path("a minor left out") { $0.waves.removeSubrange(..<3) }
            .expecting(
                tooFar("cp-1", wave: 1),
                tooFar("cp-2", wave: 1),
                tooFar("cp-3", wave: 1),
                tooFar("cp-2", wave: 2)
            )
            .expecting(tooFar("cp-3", wave: 2), tooFar("cp-3", wave: 3)),
        path("one member a minor ahead of the last") { $0.waves.swapAt(2, 3) }
            .expecting(tooFar("cp-3", wave: 3)),
        path("workers too early") { $0.insert(["w-1"], v(35), at: 3) }
            .expecting(.skew("w-1", .newerThanServer(target: v(35), server: v(34)), wave: 4))
            .expecting(.controlPlane(.afterWorkers("cp-1"), wave: 5), .controlPlane(.afterWorkers("cp-2"), wave: 6))
            .expecting(.controlPlane(.afterWorkers("cp-3"), wave: 7)),
        path("workers too late") { $0[node: "w-1"].kubeletVersion = v(32) }
            .expecting(tooOld(wave: 7), tooOld(wave: 8), tooOld(wave: 9)),
        path("the lagging worker is brought along") {
            $0[node: "w-1"].kubeletVersion = v(32)
            $0.insert(["w-1"], v(34), at: 3)
        },
        path("the same minor twice") { for _ in 1...2 { $0.insert(["w-1"], v(34), at: 3) } }
            .expecting(.node("w-1", .repeated, wave: 5)),
        path("a control-plane node after workers of its minor") { $0.waves.swapAt(8, 9) }
            .expecting(.skew("w-1", .newerThanServer(target: wanted, server: v(35)), wave: 9))
            .expecting(.skew("w-2", .newerThanServer(target: wanted, server: v(35)), wave: 9))
            .expecting(.controlPlane(.afterWorkers("cp-3"), wave: 10)),
        path("a patch on the way") { $0.waves[0].version = v(34, 5) }
            .expecting(.wave(.notOnUpgradePath(v(34, 5), wanted: wanted), wave: 1)),
        path("past the wanted version") { $0.insert(["cp-1"], v(37), at: 10) }
            .expecting(.wave(.notOnUpgradePath(v(37), wanted: wanted), wave: 11))
            .expecting(.node("cp-1", .belowTargetVersion(at: v(37), wanted: wanted), wave: 11)),
        path("a worker left on the way") {
            $0.waves[9].nodes = ["w-1"]
            $0.insert(["w-2"], v(35), at: 10)
        }.expecting(.node("w-2", .belowTargetVersion(at: v(35), wanted: wanted), wave: 11)),
        path("the leader last in each minor") { $0.leaders = ["cp-3"] },
        path("the leader first in one minor") {
            $0.leaders = ["cp-1"]
            $0.waves.swapAt(0, 2)
            $0.waves.swapAt(6, 8)
        }.expecting(.controlPlane(.leaderFirst("cp-1", before: "cp-2"), wave: 4)),
        PlacementCase("a service that names a version", .wave(.needlessVersion(v(35)), wave: 1)) {
            $0.drain(["w-1"], [:], to: v(35))
        },
    ]

    @Test func `the live check uses the versions that are currently running`() {
        var path = Self.upgrade
        let members: Set<String> = ["cp-1", "cp-2", "cp-3"]
        for name in members { path[node: name].kubeletVersion = v(34, 1) }
        func refutation(of node: String, to version: Version?) -> [PlanViolation] {
            path.verifier.liveViolations(of: [node], rounds: 1, placements: [], settled: members, version: version)
        }
        #expect(refutation(of: "cp-1", to: v(35)) == [])
        #expect(refutation(of: "cp-1", to: v(34)) == [.node("cp-1", .repeated, wave: 1)])
        #expect(refutation(of: "w-1", to: v(34)) == [])
        let early = PlanViolation.skew("w-1", .newerThanServer(target: Self.wanted, server: v(34, 1)), wave: 1)
        #expect(refutation(of: "w-1", to: nil) == [early])
    }
}

extension PlacementScenario {
    fileprivate mutating func insert(_ nodes: [String], _ version: Version, at index: Int) {
        waves.insert(Wave(number: 0, rounds: 1, nodes: nodes, moves: [], version: version), at: index)
    }
}
