import HTTP

extension KubernetesClient {
    /// Asks the API server whether the user may do this with a resource of the core API group.
    ///
    /// - Parameter namespace: nil for all namespaces.
    func isAllowed(
        to verb: String,
        _ resource: String,
        named name: String? = nil,
        in namespace: String?
    ) async throws -> Bool {
        let attributes = ["verb": verb, "resource": resource, "name": name, "namespace": namespace]
            .compactMap { key, value in value.map { "\(quoted(key)):\(quoted($0))" } }.sorted().joined(separator: ",")
        let request = APITransport.Request(
            method: .POST,
            path: "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews",
            purpose: "create selfsubjectaccessreviews",
            json: #"{"spec":{"resourceAttributes":{\#(attributes)}}}"#
        )
        let answer = try await retryPolicy.run {
            try await self.getIfExists(request) { cursor in
                var isAllowed = false
                try cursor.object(at: "status") { try $0.object(at: "allowed") { isAllowed = try $0.boolean() } }
                return isAllowed
            }
        }
        return answer ?? false
    }
}
