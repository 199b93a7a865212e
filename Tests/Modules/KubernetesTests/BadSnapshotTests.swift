import ClusterModel
import Testing

@testable import Kubernetes

/// Tests that unusual snapshots are read correctly or rejected with a one-line error.
struct BadSnapshotTests {
    private static let node = #"{"kind":"Node","metadata":{"name":"n1"}}"#
    private static let noPods = #"{"kind":"PodList","items":[]}"#
    private let folder = ScratchFolder()

    private static func pod(_ spec: String, _ name: String = "p") -> String { object(name, kind: "Pod", spec: spec) }
    private static func podRequesting(_ list: String) -> String {
        pod(#""containers":[{"resources":{"requests":{\#(list)}}}]"#)
    }
    private static func budget(_ spec: String) -> String { object("b", kind: "PodDisruptionBudget", spec: spec) }

    /// Reads a snapshot with one node and these objects.
    private func read(_ objects: String...) throws -> Cluster { try folder.snapshot(Self.node + objects.joined()) }

    private static let nonsense: [(String, String, String)] = [
        (podRequesting(#""cpu":"one""#), "Pod a/p: ", "cpu: “one” is not a quantity"),
        (podRequesting(#""memory":"-1Gi""#), "Pod a/p: ", "memory: -1Gi is negative"),
        (podRequesting(#""nvidia.com/gpu":-1"#), "Pod a/p: ", "nvidia.com/gpu: -1 is negative"),
        (podRequesting(#""cpu":["1"]"#), "Pod a/p: ", "expected a scalar value"),
        (pod(#""priority":99999999999"#), "Pod a/p: ", "is not between"),
        (pod(#""topologySpreadConstraints":[{"maxSkew":0}]"#), "Pod a/p: ", "is not between"),
        (pod(#""containers":[{"ports":[{"hostPort":70000}]}]"#), "Pod a/p: ", "is not between"),
        (pod(#""nodeName":"n\x""#), "Pod a/p: ", "invalid escape"),
        (pod(#""nodeName":"\ud800""#), "Pod a/p: ", "unpaired surrogate"),
        (#"{"kind":"Pod","metadata":{"namespace":"a","name":"p"},"spec":[]}"#, "Pod a/p: ", "expected “{”"),
        (#"{"kind":"Pod","metadata":{"namespace":"a"}}"#, "a Pod: ", "the object has no name"),
        (#"{"kind":"Pod","metadata":null}"#, "a Pod: ", "the object has no name"),
        (#"{"kind":"Deployment","metadata":{"name":"d"},"spec":{"replicas":-1}}"#, "Deployment d: ", "is not between"),
        (
            #"{"kind":"Deployment","metadata":{"name":"d"},"spec":{"replicas":1.5}}"#, "Deployment d: ",
            "expected an integer"
        ),
        (#"{"kind":"Job","metadata":{"name":"j"},"status":{"failed":\#(Int.max)}}"#, "Job j: ", "is not between"),
        (budget(#""minAvailable":\#(Int.max)"#), "PodDisruptionBudget a/b: ", "is not between"),
        (budget(#""minAvailable":"half""#), "PodDisruptionBudget a/b: ", "neither a number nor a percentage"),
        (
            #"{"kind":"Node","metadata":{"name":"n"},"status":{"allocatable":{"pods":"x"}}}"#, "Node n: ",
            "not a quantity"
        ),
    ]

    @Test(arguments: nonsense)
    func `an invalid object is rejected with its name and position`(json: String, name: String, why: String) throws {
        let line = try folder.errorMessage(of: (Self.node + "\n" + json).utf8)
        #expect(line.contains(name) && line.contains(why) && line.contains(" line 2 column "), "\(line)")
    }

    private static let systemNamespaces = ["a", "b"].map {
        #"{"kind":"Namespace","metadata":{"name":"kube-system","uid":"\#($0)"}}"#
    }
    private static let errors: [(String, SnapshotError)] = [
        ("", .empty(file: "FILE")), (" \n", .empty(file: "FILE")), ("apiVersion: v1", .notObjects(file: "FILE")),
        ("[1]", .notObjects(file: "FILE")), (#"{"a":1}"#, .notObjects(file: "FILE")),
        (
            "{\"kind\":\"NodeList\",\n\"items\":[{\"me",
            .malformed(file: "FILE", why: "a Node: truncated JSON at line 2 column 14")
        ),
        (noPods, .missingKind(kind: "Node", file: "FILE")), (node, .missingKind(kind: "Pod", file: "FILE")),
        (#"{"kind":"NodeList","items":[]}"# + noPods, .missingKind(kind: "Node", file: "FILE")),
        (node + systemNamespaces.joined() + noPods, .severalClusters(file: "FILE")),
        ("NAME   STATUS", .format(.table, file: "FILE")), ("<html>", .format(.webPage, file: "FILE")),
    ]

    @Test(arguments: errors) func `each kind of bad file has its own error`(text: String, error: SnapshotError) throws {
        #expect(try folder.errorMessage(of: text.utf8) == error.description)
    }

    private static let otherFormats: [(String, String)] = [
        ("<html>Sign in</html>", "expected JSON or YAML, found an HTML page"),
        ("PK\u{3}\u{4}", "truncated or invalid zip archive"),
        ("NAME   STATUS\ncp-1   Ready", "expected JSON or YAML, found kubectl table output"),
        ("Name:       cp-1\nRoles:", "kubectl describe"),
        ("cp-1   Ready", "contains no Kubernetes objects"),
        (#"{"kind":"Table","rows":[]}"#, "expected JSON or YAML, found kubectl table output"),
        (
            #"{"kind":"Status","message":"nodes is forbidden"}"#,
            "API server error response, not a snapshot: nodes is forbidden"
        ),
        ("kind: Node\nmetadata: [", "unexpected YAML at line 3"), ("kind: a\nkind: b", "duplicate key kind"),
        (#"{"type":"DELETED","object":\#(node)}"#, "output with DELETED events instead of a list"),
        (node + noPods + "}", "FILE"),
        (#"{"items":[{"a":1}]}"#, "contains no Kubernetes objects"),
    ]

    @Test(arguments: otherFormats) func `a file that is not a snapshot gets a plain explanation`(
        text: String,
        why: String
    ) throws {
        #expect(try folder.errorMessage(of: text.utf8).contains(why))
    }

    @Test func `bytes that are not text are rejected`() throws {
        let zstandard = SnapshotError.format(.zstandard, file: "FILE")
        #expect(try folder.errorMessage(of: [0x28, 0xB5, 0x2F, 0xFD, 4]) == zstandard.description)
        let name = Array(#"{"kind":"Node","metadata":{"name":"n"#.utf8) + [0xC3, 0x28] + Array("\"}}".utf8)
        #expect(try folder.errorMessage(of: name).contains("invalid UTF-8"))
    }

    @Test func `nested lists and YAML anchors are limited, but other deep nesting is accepted`() throws {
        func nested(_ opening: String, _ closing: String, _ depth: Int) -> String {
            String(repeating: opening, count: depth) + String(repeating: closing, count: depth)
        }
        let lists = nested(#"{"kind":"List","items":["#, "]}", 100_000)
        #expect(try folder.errorMessage(of: lists.utf8).contains("lists nested more than"))
        let anchors = (1...30).map { "\na\($0): &a\($0) [*a\($0 - 1), *a\($0 - 1)]" }.joined()
        #expect(
            try folder.errorMessage(of: "kind: Node\na0: &a0 [x, x, x, x]\(anchors)".utf8).contains(
                "too large once its anchors"
            )
        )
        let deep = #"{"kind":"Pod","metadata":{"name":"p"},"deep":\#(nested("[", "]", 200_000))}"#
        #expect(try read(deep).pods.count == 1)
    }

    @Test(arguments: [
        (#""cpu":"1500m","memory":"1.5Gi""#, ResourceAmounts(cpu: 1500, memory: 3 << 29, pods: 1)),
        (#""cpu":"1e3","ephemeral-storage":"12e-3""#, ResourceAmounts(cpu: 1_000_000, ephemeralStorage: 1, pods: 1)),
        (#""cpu":0.5,"memory":1e3"#, ResourceAmounts(cpu: 500, memory: 1000, pods: 1)),
        (#""memory":"100E""#, ResourceAmounts(memory: ResourceAmounts.maxAmount, pods: 1)),
        (#""x.y/z":"9223372036854775807""#, ResourceAmounts(pods: 1, extended: ["x.y/z": ResourceAmounts.maxAmount])),
        (#""cpu":null"#, ResourceAmounts(pods: 1)),
    ])
    func `valid quantities are read, and huge ones are capped`(list: String, expected: ResourceAmounts) throws {
        #expect(try read(Self.podRequesting(list)).pods.map(\.requests) == [expected])
    }

    @Test func `a missing status and unknown fields are accepted`() throws {
        let text = #"{"kind":"Node","future":{"a":[1,{"b":null}]},"metadata":{"name":"n1"},"spec":{"novel":true}}"#
        let cluster = try folder.snapshot(
            text + #"{"kind":"Pod","metadata":{"name":"p"},"spec":{"novel":[{}]},"more":1}"#
        )
        #expect(cluster.nodes == [Node(name: "n1", ready: true, allocatable: .zero)])
        #expect(cluster.pods.map(\.phase) == [.unknown] && cluster.pods.map(\.ready) == [false])
    }

    @Test func `a node that states no allocatable offers its capacity`() throws {
        let node = #"{"kind":"Node","metadata":{"name":"n1"},"status":{"capacity":{"cpu":"4"}}}"#
        #expect(try folder.snapshot(node + Self.noPods).nodes.map(\.allocatable.cpu) == [4000])
    }

    @Test func `of two different objects with the same name, the later one wins, with a note`() throws {
        let first = Self.pod(#""nodeName":"n1""#)
        let cluster = try read(first, Self.pod(#""nodeName":"n1","priority":7"#))
        #expect(cluster.pods.map(\.priority) == [7] && cluster.problems == [.duplicate(object: "Pod a/p")])
        #expect(try read(first, first).problems == [])
        let other = #"{"kind":"Node","metadata":{"name":"n1","labels":{"a":"b"}}}"#
        #expect(try read(other, first).problems == [.duplicate(object: "Node n1")])
        let sets = [0, 1].map { #"{"kind":"StatefulSet","metadata":{"name":"s"},"spec":{"replicas":\#($0)}}"# }
        #expect(try read(first, sets.joined()).problems == [.duplicate(object: "StatefulSet default/s")])
    }

    @Test func `among many duplicate pods in any order, the last of each name wins`() throws {
        let pods = try read(
            (0..<60).map { Self.pod(#""nodeName":"n1","priority":\#($0)"#, "p\($0 * 7 % 20)") }.joined()
        ).pods
        #expect(pods.count == 20 && pods.map(\.id) == pods.map(\.id).sorted())
        for pod in pods { #expect(pod.priority == (0..<60).last { "p\($0 * 7 % 20)" == pod.id.name }) }
    }

    @Test func `a pod on an unknown node stays, and is noted`() throws {
        let (cluster, id) = (try read(Self.pod(#""nodeName":"ghost""#)), PodID(namespace: "a", name: "p"))
        #expect(cluster.pod(id)?.node == "ghost" && cluster.problems == [.unknownNode(pod: id, node: "ghost")])
    }

    private func set(_ name: String, of above: String, _ kind: String = "ReplicaSet") -> String {
        object(name, kind: "ReplicaSet", owner(kind, above))
    }

    private func pod(of set: String) -> String { object("p-\(set)", kind: "Pod", owner("ReplicaSet", set)) }

    @Test(arguments: [["x", "y"], ["x"], ["x", "y", "z"]])
    func `a cycle of owner references is broken up`(names: [String]) throws {
        let ring = zip(names, names.dropFirst() + names.prefix(1)).map { set($0, of: $1) }
        let cluster = try read(ring.joined(), names.map { pod(of: $0) }.joined())
        let ids = names.map { WorkloadID(kind: "ReplicaSet", namespace: "a", name: $0) }
        #expect(cluster.problems == ids.map { .ownerCycle($0) })
        #expect(cluster.pods.compactMap(\.workload) == ids && Set(cluster.workloads.keys) == Set(ids))
    }

    @Test func `a chain of ReplicaSets resolves to its top owner, also if it ends in a cycle`() throws {
        let chain = try read(set("x", of: "y"), set("y", of: "d", "Deployment"), pod(of: "x"))
        #expect(chain.pods.first?.workload?.description == "Deployment a/d")
        #expect(try read(set("tail", of: "x"), set("x", of: "x"), pod(of: "tail")).pods.first?.workload?.name == "tail")
    }

    @Test func `huge and escaped texts are read whole`() throws {
        let huge = String(repeating: "x", count: 1 << 20)
        let pod = object("p", kind: "Pod", #""labels":{"k\u00e9":"\#(huge)","e":"\ud83d\ude00\"\\"}"#)
        #expect(try read(pod).pods.first?.labels == ["k\u{e9}": huge, "e": "\u{1F600}\"\\"])
    }
}

extension Cluster {
    /// The notes, without general remarks about the whole snapshot, such as a missing status.
    fileprivate var problems: [SnapshotWarning] { notes.filter { if case .remark = $0 { false } else { true } } }
}
