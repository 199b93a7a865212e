/// API discovery: finds out which optional APIs this server serves. Every user is allowed to ask.
extension KubernetesClient {
    /// Returns the object kinds of Dynamic Resource Allocation, each in the newest API version that the server serves.
    /// Empty before Kubernetes 1.32.
    func deviceKinds() async throws -> [WatchedResourceKind] {
        let served = try await discover("resource.k8s.io", list: "versions", field: "groupVersion")
        func versions(_ known: String...) -> [String] { known.map { "resource.k8s.io/\($0)" }.filter(served.contains) }
        guard let newest = versions("v1", "v1beta2", "v1beta1").first else { return [] }
        // DeviceTaintRule became stable later than the other kinds of Dynamic Resource Allocation. So the server might
        // serve it only in an older API version.
        for version in versions("v1", "v1beta2", "v1alpha3") {
            let rules = WatchedResourceKind.deviceTaintRules(version)
            if try await serves(rules) { return WatchedResourceKind.devices(newest) + [rules] }
        }
        return WatchedResourceKind.devices(newest)
    }

    func serves(_ kind: WatchedResourceKind) async throws -> Bool {
        try await discover(kind.type.apiVersion, list: "resources", field: "name").contains(kind.plural)
    }

    /// Reads `/apis/<api>`, and returns `field` of each entry in the array `list`. Empty if the server lacks this API.
    private func discover(_ api: String, list: String, field: String) async throws -> [String] {
        let request = APITransport.Request(path: "/apis/\(api)", purpose: "get /apis/\(api)")
        return try await retryPolicy.run { () -> [String] in
            let answer = try await self.transport.exchange(request)
            // Check only the status code: a server without the API group answers with a body that is not a Status
            // object.
            if [403, 404].contains(answer.status) { return [] }
            guard answer.isSuccess else { throw APIStatus(answer).failure(request, at: self.transport.serverName) }
            return try answer.read(for: request, at: self.transport.serverName) { cursor in
                var found: [String] = []
                try cursor.object { cursor, key in
                    guard key.is(list) else { return try cursor.skip() }
                    found = try cursor.list { try $0.map()[field] ?? "" }
                }
                return found
            }
        }
    }
}
