import ClusterModel
import Foundation
import Testing

@testable import Kubernetes

/// A pod that differs from the previous one only in per-pod fields is not parsed again. The result must be the same.
struct PodParseCacheTests {
    private static let first = """
        {"apiVersion":"v1","kind":"Pod","metadata":{"annotations":{"cni/ip":"10.1.1.1/32","vpaUpdates":"cpu"},\
        "creationTimestamp":"2026-04-22T15:27:51Z","generateName":"web-5d-","generation":1,\
        "labels":{"app":"web","pod-template-hash":"5d"},"name":"web-5d-aaaaa","namespace":"shop",\
        "ownerReferences":[{"apiVersion":"apps/v1","controller":true,"kind":"ReplicaSet","name":"web-5d","uid":"r-1"}],\
        "resourceVersion":"1034","uid":"u-1"},"spec":{"affinity":{"podAntiAffinity":\
        {"requiredDuringSchedulingIgnoredDuringExecution":[{"labelSelector":{"matchLabels":{"app":"web"}},\
        "topologyKey":"kubernetes.io/hostname"}]}},"containers":[{"args":["--port=8080"],"env":[{"name":"A","value":"1"}],\
        "image":"web:1","name":"main","ports":[{"containerPort":8080,"hostPort":80,"protocol":"TCP"}],\
        "resources":{"limits":{"memory":"1Gi"},"requests":{"cpu":"100m"}},"volumeMounts":\
        [{"mountPath":"/var/run/secrets","name":"kube-api-access-wcqp8"}]}],"enableServiceLinks":true,"hostNetwork":false,\
        "initContainers":[{"name":"init","restartPolicy":"Always"}],"nodeName":"node-1","nodeSelector":{"disk":"ssd"},\
        "overhead":{"cpu":"10m"},"priority":100,"schedulerName":"default-scheduler","terminationGracePeriodSeconds":30,\
        "tolerations":[{"key":"a","operator":"Exists","tolerationSeconds":300}],"topologySpreadConstraints":\
        [{"maxSkew":1,"topologyKey":"zone","whenUnsatisfiable":"DoNotSchedule","labelSelector":{"matchLabels":{"app":"web"}}}],\
        "newField":"","volumes":[{"configMap":{"name":"config"},"name":"config"},{"emptyDir":{},"name":"scratch"},\
        {"name":"kube-api-access-wcqp8","projected":{"sources":[{"downwardAPI":{"items":[]}}]}},\
        {"name":"data","persistentVolumeClaim":{"claimName":"data"}}]},"status":{"conditions":\
        [{"lastProbeTime":null,"lastTransitionTime":"2026-06-01T08:32:16Z","status":"True","type":"Initialized"},\
        {"lastProbeTime":null,"lastTransitionTime":"2026-06-01T08:33:16Z","status":"True","type":"Ready"}],\
        "containerStatuses":[{"allocatedResources":{"cpu":"200m"},"containerID":"c://1","lastState":{},"name":"main",\
        "resources":{"requests":{"cpu":"150m"}},"restartCount":2}],"hostIP":"10.0.0.1","phase":"Running",\
        "podIP":"172.16.0.1","qosClass":"Burstable","startTime":"2026-06-01T08:32:16Z"}}
        """

    private struct ParsedPodResult: Equatable {
        var pod: Pod?
        var footprint: PodResourceSpec?
        var isAsAdmitted: Bool?
        var claims: [ResourceClaimReference] = []
        var fault: String?
    }

    /// Parses the pods in sequence, and returns the result or the error of the last one.
    private static func last(of pods: [String]) -> ParsedPodResult {
        let text = Array(pods.joined(separator: " ").utf8)
        return text.withUnsafeBufferPointer { buffer in
            var cursor = JSONCursor(buffer)
            let shared = JSONParseCache()
            var last = ParsedPodResult()
            do {
                for _ in pods {
                    let (pod, make) = try shared.pod(&cursor)
                    last = ParsedPodResult(
                        pod: pod,
                        footprint: make.containers?.resourceSpec,
                        isAsAdmitted: make.containers?.areAsAdmitted,
                        claims: make.deviceClaims
                    )
                }
                if !cursor.isAtEnd() { last.fault = "something is left" }
                return last
            } catch let error as JSONError {
                return ParsedPodResult(fault: "\(error.kind)")
            } catch {
                return ParsedPodResult(fault: "\(error)")
            }
        }
    }

    /// A StatefulSet pod, whose labels and claim name contain its ordinal.
    private static let member =
        first
        .replacing(#""pod-template-hash":"5d""#, with: ordinals)
        .replacing(#""kind":"ReplicaSet","name":"web-5d""#, with: #""kind":"StatefulSet","name":"web""#)
        .replacing(/"topologySpreadConstraints":\[.*?\],/, with: "")
        .replacing(#""claimName":"data""#, with: #""claimName":"data-web-0""#)
        .replacing("web-5d-aaaaa", with: "web-0")
    private static let ordinals =
        #""apps.kubernetes.io/pod-index":"0","statefulset.kubernetes.io/pod-name":"web-0","tier":"db""#

    /// Returns variants of the text, each with one scalar value replaced.
    private static func changed(_ text: String) -> [String] {
        let pattern = /(:|\[|,)("(?:[^"\\]|\\.)*"|-?[0-9]+|true|false|null)(?=[,\]}])/
        return text.matches(of: pattern).flatMap { match in
            let value = String(match.output.2)
            return ["\"2026-06-01T09:00:00Z\"", "\"x\"", "\"\"", "77", "null", "{}", "\"\\u0061\""]
                .filter { $0 != value }
                .map { text.replacingCharacters(in: match.output.2.startIndex..<match.output.2.endIndex, with: $0) }
        }
    }

    @Test(arguments: [first, member])
    func `a pod parses the same after a similar pod as alone, whichever value differs`(first: String) {
        let changed = Self.changed(first)
        #expect(changed.count > 500)
        for pod in changed {
            let (alone, behind) = (Self.last(of: [pod]), Self.last(of: [first, pod]))
            if alone != behind { Issue.record("\(pod)\nalone: \(alone)\nbehind: \(behind)") }
        }
    }

    @Test func `a StatefulSet pod parses the same after its predecessor as alone`() throws {
        let next = Self.member.replacing("web-0", with: "web-10").replacing(#"index":"0""#, with: #"index":"10""#)
        let behind = Self.last(of: [Self.member, next])
        #expect(behind == Self.last(of: [next]))
        let pod = try #require(behind.pod)
        #expect(pod.claims == ["data-web-10"])
        #expect(pod.labels["apps.kubernetes.io/pod-index"] == "10")
        #expect(pod.labels["tier"] == "db")
    }

    @Test func `replicas are recognized as equivalent, and other pods are not`() throws {
        let other = Self.first.replacing("-aaaaa", with: "-bbbbb").replacing("node-1", with: "node-22")
        let grown = other.replacing("\"100m\"", with: "\"300m\"")
        let text = Array([Self.first, other, grown].joined(separator: "\n").utf8)
        let pods = try text.withUnsafeBufferPointer { buffer in
            var cursor = JSONCursor(buffer)
            let shared = JSONParseCache()
            return try (0..<3).map { _ in try shared.pod(&cursor).0 }
        }
        #expect(pods.map(\.node) == ["node-1", "node-22", "node-22"])
        #expect(pods[1].sharesTemplate(with: pods[0]))
        #expect(!pods[2].sharesTemplate(with: pods[1]))
        #expect(pods[2].requests.cpu > pods[1].requests.cpu)
    }
}
