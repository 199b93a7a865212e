import Foundation
import Testing

extension Conformance {
    /// Simulates operators that deny the eviction of their pods with a webhook, and then move the pods themselves.
    @Suite(.resetsLab) struct WebhookTests {
        private static let codes = [400, 403, 422, 429, 500]
        /// This node has a taint, so few other pods run on it.
        private static let node = "node-8"
        private static let namespace = "random-guarded"

        @Test func `a drain waits after a webhook denial with any status code until the operator moves the pod`()
            async throws
        {
            let lab = try LabCluster.required()
            try await fill(lab)
            let judge: @Sendable (String) -> AdmissionWebhook.EvictionDenial? = { pod in
                Self.codes.first { pod.hasPrefix("code\($0)-") }
                    .map { AdmissionWebhook.EvictionDenial(code: $0, message: "the operator moves what answers \($0)") }
            }
            try await AdmissionWebhook.with(on: lab, judge: judge) { webhook in
                try await TestTempFolder.with { scratch in
                    let options = [
                        "--kubeconfig", lab.kubeconfig("admin"), "--timeout", "1m", "--state-dir",
                        scratch.path("state"),
                    ]
                    async let drain = EvenkeelExecutable().run(["drain", Self.node] + options)
                    try await lab.until("each pod's eviction was refused") { _ in
                        Self.codes.filter { code in !webhook.refused.contains { $0.hasPrefix("code\(code)-") } }
                            .map { "\($0)" }
                    }
                    for pod in webhook.refused {
                        try await lab.remove("/api/v1/namespaces/\(Self.namespace)/pods/\(pod)")
                    }
                    let end = try await drain
                    #expect(end.status == 0, "\(end.errors)")
                    #expect(end.errors.contains("the operator moves what answers"), "\(end.errors)")
                }
            }
            #expect(try await lab.evictablePods(on: Self.node).isEmpty)
        }

        /// Creates one pod on the node for each status code.
        private func fill(_ lab: LabCluster) async throws {
            for node in lab.nodes where node != Self.node { try await lab.setUnschedulable(true, node) }
            try await lab.create("/api/v1/namespaces", #"{"metadata":{"name":"\#(Self.namespace)"}}"#)
            for code in Self.codes {
                let labels = "{\"app\":\"code\(code)\"}"
                let workload = """
                    {"metadata":{"name":"code\(code)"},"spec":{"selector":{"matchLabels":\(labels)},\
                    "template":{"metadata":{"labels":\(labels)},"spec":{"terminationGracePeriodSeconds":1,\
                    "automountServiceAccountToken":false,"tolerations":[{"key":"pool","operator":"Exists"}],\
                    "containers":[{"name":"main","image":"lab.invalid/app:1",\
                    "resources":{"requests":{"cpu":"1m","memory":"1Mi"}}}]}}}}
                    """
                try await lab.create("/apis/apps/v1/namespaces/\(Self.namespace)/deployments", workload)
            }
            try await lab.until("the pods run") { lab in
                try await lab.request("GET", "/apis/apps/v1/namespaces/\(Self.namespace)/deployments").objects("items")
                    .filter { $0.object("status").integer("readyReplicas") != 1 }
                    .compactMap { $0.object("metadata").string("name") }
            }
            for node in lab.nodes where node != Self.node { try await lab.setUnschedulable(false, node) }
        }
    }
}
