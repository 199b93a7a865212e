import ClusterModel
import PlanModel
import Simulation
import TestSupport
import Testing

/// Tests that the fake scheduler accepts the planned placements, on random clusters with claims and volume limits.
struct FakeSchedulerPlacementTests {
    private static let blocks = TestThoroughness.cases(1, of: 8)

    @Test(arguments: 0..<blocks)
    func `no pod stays Pending for which the plan has a placement`(block: Int) throws {
        var moves = 0
        for seed in 0..<TestThoroughness.cases(4, of: 25) {
            var replay = WaveReplay(seed: UInt64(1 + block + seed * Self.blocks))
            while let wave = try replay.nextWave() {
                // A node is uncordoned only after its drain, so the pods that wait for it start last.
                for move in wave.moves.filter({ $0.to != $0.from }) + wave.moves.filter({ $0.to == $0.from }) {
                    let actualNode = replay.carryOut(move, of: wave)
                    #expect(actualNode == move.to, "seed \(replay.seed): \(move)")
                    moves += 1
                }
                replay.finish(wave)
            }
        }
        // The test would prove nothing if no pod moved.
        #expect(moves > TestThoroughness.cases(0, of: 20))
    }
}

/// A fake cluster whose nodes are drained as planned. Each pod is steered to its planned target node.
private struct WaveReplay {
    let seed: UInt64
    private var cluster: FakeKubernetes
    private var random: FakeClusterRandomGenerator
    private var remaining: Set<String>

    private static let driver = "disk.csi.example"

    init(seed: UInt64) {
        self.seed = seed
        random = FakeClusterRandomGenerator(seed: seed)
        cluster = FakeKubernetes(seed: seed, startingAt: Instant(milliseconds: 1_795_413_600_000))
        remaining = []
        let nodes = (1...(3 + below(3))).map { "w-\($0)" }
        remaining = Set(nodes)
        cluster.create(Self.object("DeviceClass", "gpu", ["spec": ["selectors": [Self.selector]]]))
        for name in nodes { addNode(name) }
        for index in 0..<(4 + below(8)) { addApp("app-\(index)") }
        cluster.advanceUntilIdle()
    }

    private mutating func below(_ bound: UInt64) -> Int { Int(random.below(bound)) }

    private static let selector: FakeAPIJSONValue = ["cel": ["expression": "device.driver == \"gpu.example\""]]

    private static func object(_ kind: String, _ name: String, _ fields: FakeAPIJSONValue) -> FakeAPIJSONValue {
        var object = fields
        object["kind"] = .string(kind)
        object["metadata", "name"] = .string(name)
        object["metadata", "namespace"] = "default"
        return object
    }

    private mutating func addNode(_ name: String) {
        cluster.create(.node(name: name, cpu: "\(2 + below(3))"))
        let limit: FakeAPIJSONValue = [
            "name": .string(Self.driver), "allocatable": ["count": FakeAPIJSONValue(1 + below(4))],
        ]
        cluster.create(Self.object("CSINode", name, ["spec": ["drivers": [limit]]]))
        let devices = (0..<below(3)).map { ["name": .string("gpu-\($0)")] as FakeAPIJSONValue }
        let spec: FakeAPIJSONValue = [
            "driver": "gpu.example", "nodeName": .string(name), "pool": ["name": .string(name), "generation": 1],
            "devices": .array(devices),
        ]
        cluster.create(Self.object("ResourceSlice", name, ["spec": spec]))
    }

    /// Adds a single-pod Deployment with a volume, a device, both or neither.
    private mutating func addApp(_ name: String) {
        var spec: FakeAPIJSONValue = [:]
        if below(2) == 0 {
            let modes: FakeAPIJSONValue = ["ReadWriteOnce"]
            let source: FakeAPIJSONValue = ["driver": .string(Self.driver), "volumeHandle": .string(name)]
            cluster.create(Self.object("PersistentVolume", name, ["spec": ["csi": source, "accessModes": modes]]))
            let claim: FakeAPIJSONValue = ["volumeName": .string(name), "accessModes": modes]
            cluster.create(
                Self.object("PersistentVolumeClaim", name, ["spec": claim, "status": ["phase": "Bound"]])
            )
            spec["volumes"] = [["name": "data", "persistentVolumeClaim": ["claimName": .string(name)]]]
        }
        if below(3) == 0 {
            let request: FakeAPIJSONValue = ["name": "one", "exactly": ["deviceClassName": "gpu"]]
            let template: FakeAPIJSONValue = ["spec": ["spec": ["devices": ["requests": [request]]]]]
            cluster.create(Self.object("ResourceClaimTemplate", name, template))
            spec["resourceClaims"] = [["name": "gpu", "resourceClaimTemplateName": .string(name)]]
        }
        let cpu = "\(200 + 200 * below(4))m"
        cluster.create(.deployment("default", name, replicas: 1, pod: FakePodTemplate(cpu: cpu, spec: spec)))
    }

    /// Plans the remaining nodes and returns the first wave. Nil if there is none.
    mutating func nextWave() throws -> Wave? {
        var situation = TestCluster()
        for kind in ResourceKind.allCases {
            for (_, value) in cluster.objects(kind) {
                var object = value
                object["kind"] = .string(kind.rawValue)
                situation.objects.append(object)
            }
        }
        let campaign = PlanRequest(purpose: .maintenance, nodeNames: remaining.sorted())
        let plan = try situation.plan(campaign, MaintenancePolicy(maxOut: .count(1 + below(2))))
        #expect(try situation.violations(against: plan).isEmpty, "seed \(seed)")
        return plan.waves.first
    }

    /// Deletes the pod while all nodes except its planned target are cordoned.
    ///
    /// - Returns: the node of the replacement pod.
    mutating func carryOut(_ move: PlannedPodMove, of wave: Wave) -> String? {
        for (key, _) in cluster.objects(.node) { cordon(key.name, key.name != move.to) }
        let app = move.pod.name.split(separator: "-").prefix(2).joined(separator: "-")
        send("DELETE", "/api/v1/namespaces/\(move.pod.namespace)/pods/\(move.pod.name)", [:])
        cluster.advanceUntilIdle()
        let pods = cluster.objects(.pod).filter { $0.key.name.hasPrefix(app + "-") }
        return pods.count == 1 ? pods[0].object["spec", "nodeName"]?.string : nil
    }

    mutating func finish(_ wave: Wave) {
        remaining.subtract(wave.nodes)
        for (key, _) in cluster.objects(.node) { cordon(key.name, false) }
        cluster.advanceUntilIdle()
    }

    private mutating func cordon(_ node: String, _ isCordoned: Bool) {
        send("PATCH", "/api/v1/nodes/\(node)", ["spec": ["unschedulable": isCordoned ? true : .null]])
    }

    private mutating func send(_ method: String, _ target: String, _ json: FakeAPIJSONValue) {
        let type = method == "PATCH" ? "application/merge-patch+json" : "application/json"
        let request = FakeAPIRequest(method: method, target: target, headers: [("Content-Type", type)], json: json)
        _ = cluster.handle(request, now: cluster.now)
    }
}
