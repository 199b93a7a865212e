import ClusterModel
import Testing

@testable import Kubernetes

/// Tests which single pods may start their replacement before they stop.
struct StartFirstReadingTests {
    private static let plain = #""annotations":{}"#
    private static let asks = #""annotations":{"evenkeel.io/move":"start-first"}"#
    private static let tracked = #""argocd.argoproj.io/tracking-id":"a:apps/Deployment:a/solo""#

    /// Returns the pod of a one-replica Deployment with this metadata, in a cluster of two nodes.
    private func read(
        _ metadata: String,
        deployment: String = "",
        pod: String = "",
        _ policy: StartFirstPolicy
    ) throws -> (pod: Pod, option: Workload.StartFirstOption?) {
        let (inContainer, inPod) = pod.hasPrefix(",\"ports") ? (pod, "") : ("", pod)
        let spec = #""nodeName":"n1","containers":[{"name":"c","image":"i"\#(inContainer)}]\#(inPod)"#
        var collector = try KubernetesObjectCollector(reading: [
            ("Node", #"{"metadata":{"name":"n1"}}"#), ("Node", #"{"metadata":{"name":"n2"}}"#),
            ("Deployment", object("solo", metadata, spec: #""selector":{}"# + deployment)),
            ("ReplicaSet", object("solo-5d4f", owner("Deployment", "solo"), spec: #""replicas":1"#)),
            ("Pod", object("solo-5d4f-x", #""labels":{"app":"solo"}"#, owner("ReplicaSet", "solo-5d4f"), spec: spec)),
        ])
        collector.owners.startFirst = policy
        let cluster = collector.cluster()
        let found = try #require(cluster.pods.first)
        return (found, cluster.startFirstOption(of: found))
    }

    private func startsFirst(
        _ metadata: String,
        deployment: String = "",
        pod: String = "",
        mode: StartFirstMode
    ) throws -> Bool {
        try read(metadata, deployment: deployment, pod: pod, StartFirstPolicy(mode: mode)).pod.startsFirst
    }

    @Test(
        arguments: [
            (plain, .off, false), (plain, .automatic, true), (plain, .always, true), (asks, .off, true),
            (#""annotations":{"evenkeel.io/move":"stop-first"}"#, .always, false),
            (#""annotations":{\#(tracked)}"#, .automatic, true),
            (#""labels":{"kustomize.toolkit.fluxcd.io/name":"a"}"#, .automatic, true),
        ] as [(String, StartFirstMode, Bool)]
    )
    func `start-first applies by annotation, or by policy unless the workload opts out`(
        metadata: String,
        mode: StartFirstMode,
        does: Bool
    ) throws {
        #expect(try startsFirst(metadata, mode: mode) == does)
    }

    @Test func `a PDB counts the pod unless the user has asked for start-first`() throws {
        #expect(try !read(Self.plain, StartFirstPolicy(mode: .automatic)).pod.isExemptFromBudgets)
        #expect(try read(Self.plain, StartFirstPolicy(mode: .always)).pod.isExemptFromBudgets)
        #expect(try read(Self.asks, StartFirstPolicy(mode: .automatic)).pod.isExemptFromBudgets)
    }

    @Test func `without the permission in its namespace, the pod is evicted, and the plan can say why`() throws {
        let (pod, option) = try read(Self.plain, StartFirstPolicy(mode: .automatic, permittedNamespaces: ["b"]))
        #expect(!pod.startsFirst && option == .permission)
        #expect(try read(Self.plain, StartFirstPolicy(mode: .automatic, permittedNamespaces: ["a"])).pod.startsFirst)
    }

    @Test(arguments: [
        #","volumes":[{"name":"v","hostPath":{"path":"/srv/queue"}}]"#,
        #","topologySpreadConstraints":[{"maxSkew":1,"topologyKey":"topology.kubernetes.io/zone","#
            + #""whenUnsatisfiable":"DoNotSchedule","labelSelector":{"matchLabels":{"app":"solo"}}}]"#,
    ])
    func `a pod that might collide with its replacement starts first only on request`(pod: String) throws {
        #expect(try !startsFirst(Self.plain, pod: pod, mode: .automatic))
        #expect(try startsFirst(Self.plain, pod: pod, mode: .always))
    }

    @Test func `a pod that has left its ReplicaSet still belongs to its Deployment`() throws {
        let detached = #""annotations":{"evenkeel.io/detached-from":"solo-5d4f"}"#
        let collector = try KubernetesObjectCollector(reading: [
            ("Deployment", object("solo", spec: #""replicas":3"#)),
            ("ReplicaSet", object("solo-5d4f", owner("Deployment", "solo"), spec: #""replicas":3"#)),
            ("Pod", object("solo-5d4f-x", detached, spec: #""nodeName":"n1""#)),
        ])
        let pod = try #require(collector.cluster().pods.first)
        #expect(pod.workload == WorkloadID(kind: "Deployment", namespace: "a", name: "solo") && pod.startsFirst)
    }

    static let exclusions = [
        ("two replicas", #","replicas":2"#, ""),
        ("Recreate", #","strategy":{"type":"Recreate"}"#, ""),
        ("no surge", #","strategy":{"rollingUpdate":{"maxSurge":0,"maxUnavailable":1}}"#, ""),
        ("the old pod may go at once", #","strategy":{"rollingUpdate":{"maxUnavailable":"100%"}}"#, ""),
        ("an exclusive volume", "", #","volumes":[{"name":"v","persistentVolumeClaim":{"claimName":"data"}}]"#),
        ("no other machine", "", #","nodeSelector":{"kubernetes.io/hostname":"n1"}"#),
        (
            "no other machine by its affinity", "",
            #","affinity":{"nodeAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":{"nodeSelectorTerms":["#
                + #"{"matchExpressions":[{"key":"kubernetes.io/hostname","operator":"In","values":["n1"]}]}]}}}"#
        ),
        ("a host port", "", #","ports":[{"containerPort":80,"hostPort":80}]"#),
        (
            "no second one in its zone", "",
            #","affinity":{"podAntiAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":["#
                + #"{"topologyKey":"topology.kubernetes.io/zone","labelSelector":{"matchLabels":{"app":"solo"}}}]}}"#
        ),
    ]

    @Test(arguments: exclusions)
    func `start-first does not apply if a second pod could not start`(
        name: String,
        deployment: String,
        pod: String
    ) throws {
        #expect(try !startsFirst(Self.asks, deployment: deployment, pod: pod, mode: .off))
        #expect(try !startsFirst(Self.plain, deployment: deployment, pod: pod, mode: .always))
    }

    @Test func `percentages of a usual rollout let the new pod start first`() throws {
        let usual = #","strategy":{"type":"RollingUpdate","rollingUpdate":{"maxSurge":"25%","maxUnavailable":"25%"}}"#
        #expect(try startsFirst(Self.asks, deployment: usual, mode: .off))
    }
}
