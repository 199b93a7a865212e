import Foundation
import NIOHTTP1
import Synchronization
import TestServers

/// An admission webhook that the lab's API server calls before each eviction.
final class AdmissionWebhook: Sendable {
    struct EvictionDenial: Sendable {
        var code: Int
        var message: String
    }

    fileprivate static let resource = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations"

    /// Decides about the eviction of a pod. Returns nil to allow it.
    private let judge: @Sendable (_ pod: String) -> EvictionDenial?
    private let refusals = Mutex<Set<String>>([])

    private init(_ judge: @escaping @Sendable (String) -> EvictionDenial?) { self.judge = judge }

    /// Names of the pods whose eviction was refused.
    var refused: Set<String> { refusals.withLock { $0 } }

    /// Registers the webhook while `body` runs. The closure `judge` decides about each eviction.
    static func with(
        on lab: LabCluster,
        judge: @escaping @Sendable (_ pod: String) -> EvictionDenial?,
        _ body: (AdmissionWebhook) async throws -> Void
    ) async throws {
        let webhook = AdmissionWebhook(judge)
        func text(_ name: String) throws -> String { try String(contentsOfFile: lab.path(name), encoding: .utf8) }
        let front = TLSProxy(certificate: try text("pki/apiserver.crt"), key: try text("pki/apiserver.key"))
        try await TestWebServer.serve { asked in
            .text(webhook.answer(to: asked.body), ["Content-Type": "application/json"])
        } _: { web in
            do {
                try await front.serve(to: web.port) { port in
                    try await lab.create(resource, configuration(port: port, lab))
                    try await body(webhook)
                }
            } catch {
                await lab.removeWebhook()
                throw error
            }
            await lab.removeWebhook()
        }
    }

    private static func configuration(port: Int, _ lab: LabCluster) throws -> String {
        let authority = try Data(contentsOf: URL(fileURLWithPath: lab.path("pki/ca.crt"))).base64EncodedString()
        return """
            {"metadata":{"name":"guard"},"webhooks":[{"name":"guard.lab.invalid","sideEffects":"None",\
            "admissionReviewVersions":["v1"],"failurePolicy":"Fail",\
            "clientConfig":{"url":"https://127.0.0.1:\(port)/","caBundle":"\(authority)"},\
            "rules":[{"operations":["CREATE"],"apiGroups":[""],"apiVersions":["v1"],"resources":["pods/eviction"]}]}]}
            """
    }

    /// Returns the response to an `AdmissionReview` of `admission.k8s.io/v1`.
    private func answer(to review: String) -> String {
        let request = JSONObject(text: review)?.object("request") ?? JSONObject([:])
        let pod = request.string("name") ?? ""
        var response: [String: Any] = ["uid": request.string("uid") ?? "", "allowed": true]
        if let refusal = judge(pod) {
            refusals.withLock { _ = $0.insert(pod) }
            response["allowed"] = false
            response["status"] = ["code": refusal.code, "message": refusal.message] as [String: Any]
        }
        return JSONObject(["apiVersion": "admission.k8s.io/v1", "kind": "AdmissionReview", "response": response]).text
    }
}

extension LabCluster {
    /// Removes the webhook configuration, if it exists.
    func removeWebhook() async {
        try? await remove("\(AdmissionWebhook.resource)/guard")
    }
}
