import ClusterModel
import Testing

@testable import PlanModel
@testable import Verifier

struct VerifierVolumeTests {
    @Test(arguments: options + sharing) func `a pod moves only to a node where it can use its volume`(
        example: PlacementCase
    ) {
        example.check()
    }

    static let data = shop("data")
    static let local = Volume(claim: data, binding: bound.binding, nodeAffinity: [onHosts("w-1")], isLocal: true)
    static let bound = Volume(claim: data, binding: .bound(volume: "pv-1"))

    /// A case in which `db-1`, which uses the claim `data`, leaves `w-1`.
    static func database(
        _ name: String,
        to node: String = "w-5",
        _ volume: Volume?,
        _ expected: PlanViolation.DestinationNodeViolation? = nil,
        change: @escaping PlacementCase.Change = { _ in }
    ) -> PlacementCase {
        PlacementCase(name, expected.map { [refused("db-1", node, $0)] } ?? []) {
            $0.volumes = volume.map { [$0] } ?? []
            $0.add("db-1", on: "w-1") { $0.claims = ["data"] }
            $0.drain(["w-1"], ["db-1": node])
            change(&$0)
        }
    }

    static func zonal(_ zones: Set<String>) -> Volume {
        Volume(claim: data, binding: .bound(volume: "pv-1"), topology: [zoneKey: zones])
    }

    static let options: [PlacementCase] = [
        database("bound without any rule", bound),
        database("waits for its pod", Volume(claim: data, binding: .waitsForPod)),
        database("unknown", nil, .unknownVolume(data)),
        database("unknown in a picture without volumes", nil) { $0.missingKinds = [.volumes] },
        database("of another namespace", bound, .unknownVolume(data)) { $0.volumes[0].claim.namespace = "other" },
        database("in its zone", to: "w-2", zonal(["a"])),
        database("in one of two zones", zonal(["a", "c"])),
        database("to a node without zone labels", zonal(["a"])) { $0[node: "w-5"].labels[zoneKey] = nil },
        database("local to its node", to: "w-2", local, .unreachableVolume(data)),
    ]

    static func shared(forOnePod: Bool = false) -> Volume {
        Volume(claim: data, binding: .bound(volume: "pv-1"), attachesToOneNode: true, isForOnePod: forOnePod)
    }

    static func attached(_ node: String, by pod: String) -> PlanViolation.DestinationNodeViolation {
        .attachedVolume(data, by: shop(pod), node: node)
    }

    static let sharing: [PlacementCase] = [
        database("a pod that stays keeps it", shared(), attached("w-1", by: "agent-1")) {
            $0.addSecond("agent-1", on: "w-1")
            $0["agent-1"].owner?.kind = "DaemonSet"
        },
        database("two pods that move together", shared()) {
            $0.addSecond(on: "w-1")
            $0.waves[0].moves.append(move("db-2", "w-1", "w-5"))
        },
        database("many may mount it", bound) { $0.addSecond(on: "w-3") },
        database("the other has finished", shared()) {
            $0.addSecond(on: "w-3")
            $0["db-2"].phase = .succeeded
        },
        database("to where the other stands", to: "w-3", shared()) { $0.addSecond(on: "w-3") },
        PlacementCase("pods at rest may be apart") {
            $0.volumes = [shared()]
            $0.addSecond(on: "w-3")
            $0.addSecond("db-1", on: "w-4")
            $0.drain(["w-1"], [:])
        },
        database("for one pod, and its own", shared(forOnePod: true)),
        database(
            "for one pod, and one waits",
            to: "w-3",
            shared(forOnePod: true),
            .takenVolume(data, by: shop("db-2"))
        ) {
            $0.addSecond(on: "w-3")
            ($0["db-2"].node, $0["db-2"].phase) = (nil, .pending)
        },
    ]
}

extension PlacementScenario {
    fileprivate mutating func addSecond(_ name: String = "db-2", on node: String) {
        add(name, on: node) { $0.claims = ["data"] }
    }
}

struct VerifierHostPortTests {
    /// `web-1` moves to the node where `db-1` binds a host port.
    @Test(arguments: [
        (HostPort(port: 80), HostPort(port: 80), true), (HostPort(port: 80), HostPort(port: 81), false),
        (HostPort(port: 80), HostPort(port: 80, protocol: "UDP"), false),
        (HostPort(port: 80, address: "10.0.0.1"), HostPort(port: 80, address: "10.0.0.2"), false),
        (HostPort(port: 80, address: "10.0.0.1"), HostPort(port: 80, address: "10.0.0.1"), true),
        (HostPort(port: 80, address: "10.0.0.1"), HostPort(port: 80), true),
        (HostPort(port: 80, address: ""), HostPort(port: 80, address: "10.0.0.2"), true),
    ])
    func `a pod cannot move to a node where its host port is in use`(wanted: HostPort, taken: HostPort, isBroken: Bool)
    {
        var scenario = PlacementScenario()
        scenario.add("web-1", on: "w-1") { $0.hostPorts = [HostPort(port: 9), wanted] }
        scenario.add("db-1", on: "w-3") { $0.hostPorts = [taken, HostPort(port: 7)] }
        scenario.drain(["w-1"], ["web-1": "w-3"])
        let expected = refused("web-1", "w-3", .hostPort(wanted, with: shop("db-1")))
        for kind in ["ReplicaSet", "DaemonSet", "Node"] {
            scenario["db-1"].owner?.kind = kind
            scenario["db-1"].isMirror = kind == "Node"
            #expect(scenario.violations == (isBroken ? [expected] : []))
            #expect(scenario.liveViolations == scenario.violations)
        }
        scenario["db-1"].phase = .succeeded
        #expect(scenario.violations == [], "a finished pod binds nothing")
    }

    @Test func `two pods with the same host port cannot move to the same node`() {
        func taken(_ pod: String, by other: String) -> PlanViolation {
            refused(pod, "w-3", .hostPort(HostPort(port: 80), with: shop(other)))
        }
        moving("together", ["web-1": "w-1>w-3", "web-2": "w-2>w-3"]) {
            for pod in ["web-1", "web-2"] { $0[pod].hostPorts = [HostPort(port: 80)] }
        }
        .expecting(taken("web-1", by: "web-2"), taken("web-2", by: "web-1")).check()
    }
}
