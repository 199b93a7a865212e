import ClusterModel

@testable import PlanModel

/// A valid upgrade plan for three control-plane nodes and six workers that exercises every rule.
///
/// The zones are a (`w-1`, `w-2`), b (`w-3`, `w-4`) and c (`w-5`, `w-6`). The pool `gpu` has `w-2`, `w-4` and `w-6`.
struct AllRulesPlan {
    var base = PlacementScenario()

    static let wanted = v(36, 2)

    init() {
        base.builder = ClusterBuilder()
        base.moment = Instant(milliseconds: 0)
        addNodes()
        addPods()
        addPolicy()
        addWaves()
    }

    private mutating func addNodes() {
        let old = v(35, 1)
        for (number, zone) in zip(1..., ["a", "b", "c"]) {
            base.builder.addNode("cp-\(number)", zone: zone, isControlPlane: true, version: old)
        }
        for (number, zone) in zip(1..., ["a", "a", "b", "b", "c", "c"]) {
            base.builder.addNode("w-\(number)", zone: zone, version: old)
            guard number.isMultiple(of: 2) else { continue }
            base[node: "w-\(number)"].labels["pool"] = "gpu"
            base[node: "w-\(number)"].allocatable.extended = ["gpu": 1]
        }
        base.leaders = ["cp-3"]
    }

    private mutating func addPods() {
        for (pod, node) in ["web-1": "w-1", "web-2": "w-3", "web-3": "w-5"] as KeyValuePairs {
            base.add(pod, on: node) {
                $0.podAntiAffinity = [term("web", hostKey)]
                $0.topologySpread = [evenly("web", over: zoneKey)]
                $0.topologySpread[0].nodeTaintsPolicy = .honor
            }
        }
        base.add("side-1", on: "w-1") { $0.podAffinity = [term("web", hostKey)] }
        base.add("port-1", on: "w-1") { $0.hostPorts = [HostPort(port: 80)] }
        base.add("port-2", on: "w-3") { $0.hostPorts = [HostPort(port: 80)] }
        base.add("gpu-1", on: "w-2") { $0.requests.extended = ["gpu": 1] }
        for pod in ["db-1", "db-2"] { base.add(pod, on: "w-3") { $0.claims = ["data"] } }
        let binding = Volume.Binding.bound(volume: "pv-1")
        base.volumes = [
            Volume(claim: shop("data"), binding: binding, topology: [zoneKey: ["b"]], attachesToOneNode: true)
        ]
        base.add("pin-1", on: "w-6") { $0.nodeSelector = [hostKey: "w-6"] }
        base.add("pin-2", on: "w-5")
        base.add("own-1", on: "w-6") { $0.nodeSelector = [hostKey: "w-6"] }
        base.add("bare-1", on: "w-5") { $0.owner = nil }
        base.add("tight-1", on: "w-2")
        base.builder.addBudget("web", app: "web", .maxUnavailable(.count(1)))
        base.builder.addBudget("pin", app: "pin", .maxUnavailable(.count(2)))
        base.builder.addBudget("own", app: "own", .maxUnavailable(.count(1)))
        base.builder.addBudget("tight", app: "tight", .maxUnavailable(.count(0)))
        base.builder.addWorkload("agent", kind: "DaemonSet", on: base.builder.nodes.map(\.name))
    }

    private mutating func addPolicy() {
        base.policy = MaintenancePolicy(
            maxOut: .count(2),
            perZone: .count(2),
            pools: [NodePoolMaxUnavailable(selector: LabelSelector(matchLabels: ["pool": "gpu"]), maxOut: .count(1))],
            oneZoneAtATime: true,
            defaultBudget: .count(1),
            canary: CanaryPolicy(nodes: 1, soak: .seconds(60)),
            waivers: [
                Waiver(.pinnedPod, "shop/pin-1"), Waiver(.barePod, "shop/bare-1"),
                Waiver(.impossibleBudget, "shop/tight"),
            ]
        )
    }

    /// Each move names only its target. The source node follows from the earlier waves.
    private mutating func addWaves() {
        for name in ["cp-1", "cp-2", "cp-3"] { base.drain([name], [:]) }
        base.drain(["w-1"], ["web-1": "w-2", "side-1": "w-2", "port-1": "w-2"])
        base.drain(["w-2"], ["web-1": "w-1", "side-1": "w-1", "port-1": "w-1", "gpu-1": "w-4", "tight-1": "w-1"])
        base.drain(["w-3"], ["web-2": "w-4", "port-2": "w-2", "db-1": "w-4", "db-2": "w-4"])
        base.drain(["w-4"], ["web-2": "w-3", "gpu-1": "w-2", "db-1": "w-3", "db-2": "w-3"])
        base.drain(["w-5", "w-6"], ["web-3": "w-2", "bare-1": "w-5", "pin-1": "w-6", "pin-2": "w-2", "own-1": "w-6"])
        base.waves[3].isCanary = true
        base.setUpgrade(to: Self.wanted)
    }

}
