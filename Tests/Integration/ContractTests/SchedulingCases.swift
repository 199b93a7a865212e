import Simulation
import Testing

/// The scheduling test cases: each has a pod, three nodes, and the nodes on which the pod may run.
extension Contract.SchedulingTests {
    struct SchedulingCase: Sendable, CustomTestStringConvertible {
        var name: String
        /// The labels of the three nodes.
        var labels: [FakeAPIJSONValue] = []
        var taints: [[FakeAPIJSONValue]] = []
        var resources: [FakeAPIJSONValue] = []
        var cordoned: Set<Int> = []
        /// The pods that already run, each with its node, labels and spec.
        var present: [(node: Int, labels: FakeAPIJSONValue, spec: FakeAPIJSONValue)] = []
        var spec: FakeAPIJSONValue = [:]
        var requests: FakeAPIJSONValue = [:]
        var ports: [FakeAPIJSONValue] = []
        var own: FakeAPIJSONValue = [:]
        /// The indexes of the nodes on which the pod may run. Empty if it is unschedulable.
        var allowedNodes: Set<Int>

        var testDescription: String { name }
    }

    static let zones: [FakeAPIJSONValue] = [["zone": "a"], ["zone": "a"], ["zone": "b"]]
    private static let twoZones: [FakeAPIJSONValue] = [["zone": "a"], ["zone": "b"], [:]]
    private static let someZone: [FakeAPIJSONValue] = [["zone": "a"], [:], [:]]
    private static let sizes: [FakeAPIJSONValue] = [["size": "1"], ["size": "5"], ["size": "9"]]
    private static let devices: [FakeAPIJSONValue] = [["gpu": ""], [:], [:]]

    private static func must(_ kind: String, _ rule: FakeAPIJSONValue) -> FakeAPIJSONValue {
        ["affinity": [kind: ["requiredDuringSchedulingIgnoredDuringExecution": rule]]]
    }

    /// Returns a required node affinity that matches if any of the expressions holds.
    private static func on(
        _ expressions: (key: String, operation: String, values: [FakeAPIJSONValue])...
    ) -> FakeAPIJSONValue {
        let terms = expressions.map { rule -> FakeAPIJSONValue in
            var expression: FakeAPIJSONValue = ["key": .string(rule.key), "operator": .string(rule.operation)]
            if !rule.values.isEmpty { expression["values"] = .array(rule.values) }
            return ["matchExpressions": [expression]]
        }
        return must("nodeAffinity", ["nodeSelectorTerms": .array(terms)])
    }

    private static func near(_ app: String, by key: String) -> FakeAPIJSONValue {
        must("podAffinity", [term(app, key)])
    }

    private static func apart(_ app: String, by key: String) -> FakeAPIJSONValue {
        must("podAntiAffinity", [term(app, key)])
    }

    private static func term(_ app: String, _ key: String) -> FakeAPIJSONValue {
        ["labelSelector": ["matchLabels": ["app": .string(app)]], "topologyKey": .string(key)]
    }

    private static func spread(_ maxSkew: Int, by key: String) -> FakeAPIJSONValue {
        let rule: FakeAPIJSONValue = ["maxSkew": FakeAPIJSONValue(maxSkew), "whenUnsatisfiable": "DoNotSchedule"]
        return ["topologySpreadConstraints": [rule.with(term("new", key))]]
    }

    private static func taint(
        _ key: String = "k",
        _ value: String = "v",
        _ effect: String = "NoSchedule"
    ) -> [FakeAPIJSONValue] {
        [["key": .string(key), "value": .string(value), "effect": .string(effect)]]
    }

    private static func tolerate(_ toleration: FakeAPIJSONValue) -> FakeAPIJSONValue { ["tolerations": [toleration]] }

    private static func container(_ more: FakeAPIJSONValue) -> FakeAPIJSONValue {
        ["containers": [FakeAPIJSONValue(["name": "c", "image": "i"]).with(more)]]
    }

    private static func port(_ more: FakeAPIJSONValue = [:]) -> FakeAPIJSONValue {
        let port: FakeAPIJSONValue = ["containerPort": 8080, "hostPort": 8080]
        return port.with(more)
    }

    private static let host = "kubernetes.io/hostname"
    private static let busy = container(["resources": ["requests": ["cpu": "3"]]])
    private static let taken = container(["ports": [port()]])
    private static let takenInside = container(["ports": [port(["hostIP": "127.0.0.1"])]])

    static let selection = [
        SchedulingCase(name: "anywhere", allowedNodes: [0, 1, 2]),
        SchedulingCase(
            name: "a node selector",
            labels: sizes,
            spec: ["nodeSelector": ["size": "5"]],
            allowedNodes: [1]
        ),
        SchedulingCase(
            name: "a selector that no node meets",
            labels: sizes,
            spec: ["nodeSelector": ["size": "7"]],
            allowedNodes: []
        ),
        SchedulingCase(name: "In", labels: sizes, spec: on(("size", "In", ["1", "9"])), allowedNodes: [0, 2]),
        SchedulingCase(name: "NotIn", labels: sizes, spec: on(("size", "NotIn", ["1"])), allowedNodes: [1, 2]),
        SchedulingCase(
            name: "NotIn of a missing label",
            labels: sizes,
            spec: on(("x", "NotIn", ["1"])),
            allowedNodes: [0, 1, 2]
        ),
        SchedulingCase(name: "Exists", labels: devices, spec: on(("gpu", "Exists", [])), allowedNodes: [0]),
        SchedulingCase(
            name: "DoesNotExist",
            labels: devices,
            spec: on(("gpu", "DoesNotExist", [])),
            allowedNodes: [1, 2]
        ),
        SchedulingCase(name: "Gt", labels: sizes, spec: on(("size", "Gt", ["4"])), allowedNodes: [1, 2]),
        SchedulingCase(name: "Lt", labels: sizes, spec: on(("size", "Lt", ["4"])), allowedNodes: [0]),
        SchedulingCase(
            name: "either",
            labels: sizes,
            spec: on(("size", "In", ["1"]), ("size", "In", ["9"])),
            allowedNodes: [0, 2]
        ),
    ]

    private static let everywhere = [taint(), taint(), taint()]
    private static let valued = tolerate(["key": "k", "operator": "Equal", "value": "w", "effect": "NoSchedule"])
    private static let keyed = tolerate(["key": "k", "operator": "Exists"])
    private static let running = tolerate(["key": "k", "operator": "Exists", "effect": "NoExecute"])
    private static let cordons = tolerate(["key": "node.kubernetes.io/unschedulable", "operator": "Exists"])

    static let taints = [
        SchedulingCase(name: "NoSchedule", taints: [taint(), taint(), []], allowedNodes: [2]),
        SchedulingCase(name: "NoSchedule everywhere", taints: everywhere, allowedNodes: []),
        SchedulingCase(
            name: "tolerated by its value",
            taints: [taint(), taint("k", "w"), taint()],
            spec: valued,
            allowedNodes: [1]
        ),
        SchedulingCase(
            name: "tolerated by its key",
            taints: [taint(), taint("x"), taint("x")],
            spec: keyed,
            allowedNodes: [0]
        ),
        SchedulingCase(
            name: "all tolerated",
            taints: everywhere,
            spec: tolerate(["operator": "Exists"]),
            allowedNodes: [0, 1, 2]
        ),
        SchedulingCase(name: "a toleration of another effect", taints: everywhere, spec: running, allowedNodes: []),
        SchedulingCase(
            name: "NoExecute",
            taints: [taint("k", "", "NoExecute"), taint("k", "", "NoExecute"), []],
            allowedNodes: [2]
        ),
        SchedulingCase(
            name: "PreferNoSchedule forbids nothing",
            taints: Array(repeating: taint("k", "", "PreferNoSchedule"), count: 3),
            allowedNodes: [0, 1, 2]
        ),
        SchedulingCase(name: "a cordon", cordoned: [0, 2], allowedNodes: [1]),
        SchedulingCase(name: "a cordon of all", cordoned: [0, 1, 2], allowedNodes: []),
        SchedulingCase(
            name: "a pod that tolerates cordons",
            cordoned: [0, 1, 2],
            spec: cordons,
            allowedNodes: [0, 1, 2]
        ),
    ]

    /// Returns a case in which the pod requests `wanted` of a resource, and the nodes have the given amounts.
    private static func need(
        _ name: String,
        _ wanted: FakeAPIJSONValue,
        of nodes: [FakeAPIJSONValue?],
        _ places: Set<Int>
    ) -> SchedulingCase {
        let resources = nodes.map { FakeAPIJSONValue.object(JSONObject($0.map { [(name, $0)] } ?? [])) }
        let requests = FakeAPIJSONValue.object(JSONObject([(name, wanted)]))
        return SchedulingCase(
            name: "\(wanted.text) of \(name)",
            resources: resources,
            requests: requests,
            allowedNodes: places
        )
    }

    static let capacityCases = [
        need("cpu", "2", of: ["1", "2", "1900m"], [1]), need("cpu", "5", of: [nil, nil, nil], []),
        need("memory", "1025Mi", of: ["1Gi", "1073741824", "1025Mi"], [2]),
        need("ephemeral-storage", "2Gi", of: ["1Gi", "5Gi", "1Gi"], [1]),
        need("example.com/gpu", "1", of: ["1", nil, nil], [0]),
        SchedulingCase(
            name: "what others have taken",
            present: [(0, [:], busy)],
            requests: ["cpu": "2"],
            allowedNodes: [1, 2]
        ),
        SchedulingCase(
            name: "the number of pods",
            resources: [["pods": "1"], ["pods": "1"], ["pods": "2"]],
            present: [(0, [:], [:]), (1, [:], [:]), (2, [:], [:])],
            allowedNodes: [2]
        ),
        SchedulingCase(
            name: "a host port",
            present: [(0, [:], taken), (1, [:], taken)],
            ports: [port()],
            allowedNodes: [2]
        ),
        SchedulingCase(
            name: "a host port of another protocol",
            present: [(0, [:], taken), (1, [:], taken), (2, [:], taken)],
            ports: [port(["protocol": "UDP"])],
            allowedNodes: [0, 1, 2]
        ),
        SchedulingCase(
            name: "a host port on another address",
            present: [(0, [:], takenInside), (1, [:], taken), (2, [:], taken)],
            ports: [port(["hostIP": "127.0.0.2"])],
            allowedNodes: [0]
        ),
    ]

    /// Returns a case with a pod of the app `new`, while pods of `app` already run on `nodes`.
    private static func interPodCase(
        _ name: String,
        _ app: String,
        _ nodes: [Int],
        in labels: [FakeAPIJSONValue] = [],
        _ spec: FakeAPIJSONValue,
        _ places: Set<Int>
    ) -> SchedulingCase {
        let present = nodes.map { (node: $0, labels: FakeAPIJSONValue(["app": app]), spec: [:] as FakeAPIJSONValue) }
        return SchedulingCase(
            name: name,
            labels: labels,
            present: present,
            spec: spec,
            own: ["app": "new"],
            allowedNodes: places
        )
    }

    static let interPodCases = [
        interPodCase("apart by node", "web", [0, 2], apart("web", by: host), [1]),
        interPodCase("apart by zone", "web", [0], in: zones, apart("web", by: "zone"), [2]),
        interPodCase("apart from what is everywhere", "web", [0, 1, 2], apart("web", by: host), []),
        interPodCase(
            "apart where a node has no such key",
            "web",
            [0, 1],
            in: someZone,
            apart("web", by: "zone"),
            [1, 2]
        ),
        SchedulingCase(
            name: "those that are there wish to be apart from the new one",
            present: [(0, ["app": "web"], apart("new", by: host))],
            own: ["app": "new"],
            allowedNodes: [1, 2]
        ),
        interPodCase("together by node", "web", [1], near("web", by: host), [1]),
        interPodCase("together by zone", "web", [0], in: zones, near("web", by: "zone"), [0, 1]),
        interPodCase("together with nobody", "web", [], near("web", by: host), []),
        interPodCase("together with its own kind, as the first of it", "new", [], near("new", by: host), [0, 1, 2]),
        interPodCase("spread by node", "new", [0, 1], spread(1, by: host), [2]),
        interPodCase("spread by zone", "new", [0], in: zones, spread(1, by: "zone"), [2]),
        interPodCase("spread with more skew", "new", [0], in: zones, spread(2, by: "zone"), [0, 1, 2]),
        interPodCase("spread where a node has no such key", "new", [], in: twoZones, spread(1, by: "zone"), [0, 1]),
    ]
}
