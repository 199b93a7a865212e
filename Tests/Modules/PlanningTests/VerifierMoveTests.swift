import Testing
import Verifier

@testable import ClusterModel
@testable import PlanModel

struct VerifierMoveTests {
    @Test(arguments: needless + others) func `a move is rejected exactly when a rule forbids it`(example: PlacementCase)
    {
        example.check()
    }

    static let web = shop("web-1")

    static let needless = ["mirror", "finished", "terminating", "unplaced"].map { state in
        moving("a pod that is \(state)", ["web-1": "w-1>w-5"]) {
            switch state {
            case "mirror": $0["web-1"].isMirror = true
            case "finished": $0["web-1"].phase = .succeeded
            case "terminating": $0["web-1"].terminating = true
            default: $0["web-1"].node = nil
            }
        }.expecting(.move(web, .notEvicted, wave: 1))
    }

    static let taint = Taint(key: "gpu", effect: .noExecute)

    static let others: [PlacementCase] = [
        moving("a taint of another effect", ["web-1": "w-1>w-5"]) {
            $0[node: "w-5"].taints = [taint]
            $0["web-1"].tolerations = [Toleration(key: "gpu", exists: true, effect: .noSchedule)]
        }.expecting(refused("web-1", "w-5", .taint(taint))),
        moving("a taint that is tolerated, and one that only advises", ["web-1": "w-1>w-5"]) {
            $0[node: "w-5"].taints = [taint, Taint(key: "x", effect: .preferNoSchedule)]
            $0["web-1"].tolerations = [Toleration(key: "gpu", exists: true)]
        },
        moving("the second of two terms of affinity", ["web-1": "w-1>w-5"]) {
            $0["web-1"].nodeAffinity = [inZones("a"), inZones("c")]
        },
        moving("a finished bare pod stays behind", ["web-1": "w-1>w-5", "bare-1": "w-1"]) {
            $0["bare-1"].owner = nil
            $0["bare-1"].phase = .succeeded
        },
        moving("a pending pod asks no budget", ["web-1": "w-1>w-5"]) {
            for name in ["a", "b"] { $0.builder.addBudget(name, app: "web", .maxUnavailable(.count(0))) }
            ($0["web-1"].phase, $0["web-1"].ready) = (.pending, false)
        },
        moving("what nobody asks for may be overdrawn", ["web-1": "w-1>w-5", "db-1": "w-5"]) {
            $0["db-1"].requests.memory = 64
            $0[node: "w-5"].allocatable.memory = 10
        },
        moving("a finished pod holds no room", ["web-1": "w-1>w-5", "db-1": "w-5"]) {
            $0[node: "w-5"].allocatable.pods = 1
            $0["db-1"].phase = .failed
        },
        moving("a terminating pod holds its room", ["web-1": "w-1>w-5", "db-1": "w-5"]) {
            $0[node: "w-5"].allocatable.pods = 1
            $0["db-1"].terminating = true
        }.expecting(.capacity("w-5", .init(resource: "pods", requested: 1, free: 0), wave: 1)),
        moving("what came in an earlier wave holds its room", ["web-1": "w-1>w-5", "db-1": "w-2"]) {
            $0[node: "w-5"].allocatable.pods = 1
            $0.drain(["w-2"], ["db-1": "w-5"])
        }.expecting(.capacity("w-5", .init(resource: "pods", requested: 1, free: 0), wave: 2)),
        PlacementCase("a terminating pod ends with its node's wave") {
            $0.add("old-1", on: "w-1") { $0.terminating = true }
            $0.add("web-1", on: "w-5")
            $0[node: "w-1"].allocatable.pods = 1
            $0.drain(["w-1"], [:])
            $0.drain(["w-5"], ["web-1": "w-1"])
        },
    ]

    @Test(arguments: [
        ("cpu", ResourceAmounts(cpu: 1)), ("memory", ResourceAmounts(memory: 1)), ("pods", ResourceAmounts(pods: 1)),
        ("ephemeral-storage", ResourceAmounts(ephemeralStorage: 1)), ("gpu", ResourceAmounts(extended: ["gpu": 1])),
    ])
    func `pods fit up to the exact allocatable amount of every resource`(resource: String, bit: ResourceAmounts) {
        let half = ResourceAmounts(cpu: 32, memory: 32, ephemeralStorage: 32, pods: 32, extended: ["gpu": 32])
        var scenario = PlacementScenario()
        for pod in ["web-1", "db-1"] { scenario.add(pod, on: "w-1") { $0.requests = half } }
        scenario.drain(["w-1"], ["web-1": "w-5", "db-1": "w-5"])
        scenario[node: "w-5"].allocatable = half + half
        #expect(scenario.violations == [])
        scenario[node: "w-5"].allocatable -= bit
        #expect(scenario.violations == [.capacity("w-5", .init(resource: resource, requested: 64, free: 63), wave: 1)])
    }
}
