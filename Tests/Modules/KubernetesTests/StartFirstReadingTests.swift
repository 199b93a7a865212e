import BackendAPI
import ClusterModel
import Synchronization
import Testing

@testable import Kubernetes

/// Tests which single pods may start their replacement before they stop.
struct StartFirstReadingTests {
    private static let asks = #""annotations":{"evenkeel.io/move":"start-first"}"#
    private static let tracked = #""argocd.argoproj.io/tracking-id":"a:apps/Deployment:a/solo""#

    /// Returns `startsFirst` for the pod of a one-replica Deployment with this metadata, under this policy.
    private func startsFirst(_ metadata: String, deployment: String = "", pod: String = "", policy: Bool) throws -> Bool
    {
        let (inContainer, inPod) = pod.hasPrefix(",\"ports") ? (pod, "") : ("", pod)
        let spec = #""nodeName":"n1","containers":[{"name":"c","image":"i"\#(inContainer)}]\#(inPod)"#
        var collector = try KubernetesObjectCollector(reading: [
            ("Deployment", object("solo", metadata, spec: #""selector":{}"# + deployment)),
            ("ReplicaSet", object("solo-5d4f", owner("Deployment", "solo"), spec: #""replicas":1"#)),
            ("Pod", object("solo-5d4f-x", #""labels":{"app":"solo"}"#, owner("ReplicaSet", "solo-5d4f"), spec: spec)),
        ])
        collector.owners.startsFirst = policy
        return try #require(collector.cluster().pods.first).startsFirst
    }

    @Test(arguments: [
        (#""annotations":{}"#, false, false), (#""annotations":{}"#, true, true), (asks, false, true),
        (#""annotations":{"evenkeel.io/move":"stop-first"}"#, true, false),
        // A workload that GitOps manages starts first only if its annotation asks for that.
        (#""annotations":{\#(tracked)}"#, true, false),
        (#""labels":{"kustomize.toolkit.fluxcd.io/name":"a"}"#, true, false),
        (#""annotations":{\#(tracked),"evenkeel.io/move":"start-first"}"#, false, true),
    ])
    func `start-first applies by annotation, or by policy unless the workload opts out`(
        metadata: String,
        policy: Bool,
        does: Bool
    ) throws {
        #expect(try startsFirst(metadata, policy: policy) == does)
    }

    static let exclusions = [
        ("two replicas", #","replicas":2"#, ""),
        ("Recreate", #","strategy":{"type":"Recreate"}"#, ""),
        ("no surge", #","strategy":{"rollingUpdate":{"maxSurge":0,"maxUnavailable":1}}"#, ""),
        ("the old pod may go at once", #","strategy":{"rollingUpdate":{"maxUnavailable":"100%"}}"#, ""),
        ("a paused rollout", #","paused":true"#, ""),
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
        #expect(try !startsFirst(Self.asks, deployment: deployment, pod: pod, policy: false))
        #expect(try !startsFirst(#""annotations":{}"#, deployment: deployment, pod: pod, policy: true))
    }

    @Test func `percentages of a usual rollout let the new pod start first`() throws {
        let usual = #","strategy":{"type":"RollingUpdate","rollingUpdate":{"maxSurge":"25%","maxUnavailable":"25%"}}"#
        #expect(try startsFirst(Self.asks, deployment: usual, policy: false))
    }

    // MARK: The eviction

    private static let deployment = "/apis/apps/v1/namespaces/a/deployments/solo"
    private static let eviction = "POST /api/v1/namespaces/a/pods/solo-5d4f-x/eviction"

    /// Returns the write requests for the eviction of the pod, given the Deployment's current state.
    private func writes(
        _ spec: String = #""replicas":1"#,
        pods: Int = 1,
        maker: String = owner("ReplicaSet", "solo-5d4f"),
        outcome: EvictionOutcome = .admitted
    ) async throws -> [String] {
        let pod = object(
            "solo-5d4f-x",
            #""uid":"u1","labels":{"pod-template-hash":"5d4f"}"#,
            maker,
            spec: #""nodeName":"n1""#
        )
        let json = """
            {"kind":"Deployment","metadata":{"namespace":"a","name":"solo","generation":1,"resourceVersion":"3"},\
            "spec":{\(spec)},"status":{"observedGeneration":1,"replicas":\(pods),"updatedReplicas":1}}
            """
        let script: StubResponses = [
            "GET /api/v1/namespaces/a/pods/solo-5d4f-x": [.json(pod)], Self.eviction: [.json("{}", status: 201)],
            "GET \(Self.deployment)": [.json(json)], "PATCH \(Self.deployment)": [.json("{}")],
        ]
        let call = try await StubAPIServer.call(script) { client in
            client.startFirstDeployments.withLock {
                $0 = [WorkloadID(kind: "Deployment", namespace: "a", name: "solo")]
            }
            return try await client.evict(pod: PodID(namespace: "a", name: "solo-5d4f-x"), uid: "u1")
        }
        #expect(try call.value == outcome)
        return call.api.requests.filter { $0.method != "GET" }.map(\.key)
    }

    @Test func `the Deployment is restarted instead of an eviction, only once, and not during a rollout`() async throws
    {
        #expect(try await writes() == ["PATCH \(Self.deployment)"])
        let moved = #""replicas":1,"template":{"metadata":{"annotations":{"evenkeel.io/moved-pod":"u1"}}}"#
        #expect(try await writes(moved).isEmpty)
        #expect(try await writes(pods: 2, outcome: .denied(message: "a rollout of a/solo is under way")).isEmpty)
    }

    @Test func `a pod is evicted if its Deployment was scaled up or paused, or does not own it`() async throws {
        #expect(try await writes(#""replicas":3"#) == [Self.eviction])
        #expect(try await writes(#""replicas":1,"paused":true"#) == [Self.eviction])
        #expect(try await writes(maker: owner("StatefulSet", "solo-5d4f")) == [Self.eviction])
        #expect(try await writes(maker: owner("ReplicaSet", "solo-db-5d4f")) == [Self.eviction])
    }
}
