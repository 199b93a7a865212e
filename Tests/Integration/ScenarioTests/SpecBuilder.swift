import Simulation

let twoWorkers = ["w-1", "w-2"]
let threeWorkers = ["w-1", "w-2", "w-3"]

enum TestLabels {
    static let host = "kubernetes.io/hostname"
    static let zone = "topology.kubernetes.io/zone"
    static let system = "kubernetes.io/os"
    static let controlPlane = ["node-role.kubernetes.io/control-plane": ""]
    /// The annotation of a mirror pod, which represents a static pod.
    static let mirror = ["kubernetes.io/config.mirror": "x"]
}

/// JSON fragments that many test clusters use.
enum SpecBuilder {
    static let required = "requiredDuringSchedulingIgnoredDuringExecution"

    static func list(_ words: [String]) -> FakeAPIJSONValue { .array(words.map { .string($0) }) }

    static func ready(_ status: String) -> FakeAPIJSONValue { ["type": "Ready", "status": .string(status)] }

    /// Returns metadata with an owner reference. The owner is given as `KIND/NAME`.
    static func owned(by owner: String?, uid: FakeAPIJSONValue = "") -> FakeAPIJSONValue {
        guard let owner else { return [:] }
        return [
            "ownerReferences": [
                ["kind": "\(owner.qualifier)", "name": "\(owner.name)", "uid": uid, "controller": true]
            ]
        ]
    }

    static func container(_ name: String = "main", cpu: String) -> FakeAPIJSONValue {
        ["name": .string(name), "resources": ["requests": ["cpu": .string(cpu)]]]
    }

    static func template(app: String, cpu: String, _ spec: FakeAPIJSONValue = [:]) -> FakeAPIJSONValue {
        let defaults: FakeAPIJSONValue = ["containers": [container(cpu: cpu)]]
        return ["metadata": ["labels": ["app": .string(app)]], "spec": defaults.and(spec)]
    }

    static func requirement(_ key: String, in values: [String]) -> FakeAPIJSONValue {
        ["key": .string(key), "operator": "In", "values": list(values)]
    }

    // MARK: Of a node

    /// Returns a node status with the default capacity and one device.
    static func offering(_ device: String) -> FakeAPIJSONValue {
        ["allocatable": ["cpu": "4", "memory": "16Gi", "pods": "110", device: "1"]]
    }

    // MARK: Of a pod

    /// Returns a spec whose only container, `main`, has these fields.
    static func main(_ members: FakeAPIJSONValue) -> FakeAPIJSONValue {
        ["containers": [members.and(["name": "main"])]]
    }

    static func pinned(to node: String) -> FakeAPIJSONValue { ["nodeSelector": [TestLabels.host: .string(node)]] }

    static func nodeAffinity(_ term: FakeAPIJSONValue) -> FakeAPIJSONValue {
        ["affinity": ["nodeAffinity": [required: ["nodeSelectorTerms": [term]]]]]
    }

    static func antiAffinity(from app: String, by key: String = TestLabels.host) -> FakeAPIJSONValue {
        ["affinity": ["podAntiAffinity": [required: [term(app, key)]]]]
    }

    static func affinity(_ app: String, by key: String = TestLabels.host) -> FakeAPIJSONValue {
        ["affinity": ["podAffinity": [required: [term(app, key)]]]]
    }

    /// Returns a topology spread constraint with `maxSkew: 1`.
    static func spread(_ app: String, over key: String = TestLabels.host) -> FakeAPIJSONValue {
        ["topologySpreadConstraints": [term(app, key).and(["maxSkew": 1, "whenUnsatisfiable": "DoNotSchedule"])]]
    }

    private static func term(_ app: String, _ key: String) -> FakeAPIJSONValue {
        ["labelSelector": ["matchLabels": ["app": .string(app)]], "topologyKey": .string(key)]
    }

    static func mounting(_ claim: String) -> FakeAPIJSONValue {
        ["volumes": [["name": "data", "persistentVolumeClaim": ["claimName": .string(claim)]]]]
    }

    static func grace(_ seconds: Int) -> FakeAPIJSONValue {
        ["terminationGracePeriodSeconds": FakeAPIJSONValue(seconds)]
    }

    // MARK: Of a volume

    static func disk(of driver: String = "disk.example") -> FakeAPIJSONValue { ["csi": ["driver": .string(driver)]] }

    static func access(_ mode: String?) -> FakeAPIJSONValue { mode.map { ["accessModes": [.string($0)]] } ?? [:] }

    /// Returns a volume's node affinity to nodes with one of these label values.
    static func reached(from values: [String], by key: String = TestLabels.host) -> FakeAPIJSONValue {
        ["nodeAffinity": ["required": ["nodeSelectorTerms": [["matchExpressions": [requirement(key, in: values)]]]]]]
    }
}

extension FakeAPIJSONValue {
    /// Merges the fields of another object into this one. The other object's values win.
    func and(_ other: FakeAPIJSONValue) -> FakeAPIJSONValue {
        var all = self
        for member in other.object?.members ?? [] { all[member.key] = member.value }
        return all
    }
}
