import ClusterModel
import Kubernetes
import Simulation
import Testing

extension Contract {
    /// Tests the status codes and reasons with which the API server rejects requests.
    struct APIErrorResponseTests {
        struct RejectedRequest: Sendable, CustomTestStringConvertible {
            var testDescription: String
            var status: Int
            var method: String
            var path: String
            var body: String?
            var type: String
            var kind: String?

            /// - Parameters:
            ///   - body: the request body, as JSON.
            ///   - kind: the expected `details.kind` of the error, if it has one.
            init(
                _ name: String,
                _ status: Int,
                _ method: String,
                _ path: String,
                _ body: String? = nil,
                _ type: String = "application/json",
                kind: String? = nil
            ) {
                (testDescription, self.status, self.method, self.path) = (name, status, method, path)
                (self.body, self.type, self.kind) = (body, type, kind)
            }
        }

        private static let node = "/api/v1/nodes/node-2"
        private static let missing = "/api/v1/nodes/nosuch"
        private static let pod = "/api/v1/namespaces/default/pods/nosuch"
        private static let leases = "/apis/coordination.k8s.io/v1/namespaces/default/leases"
        private static let deployment = "/apis/apps/v1/namespaces/default/deployments/nosuch"
        private static let elsewhere = "/apis/coordination.k8s.io/v1/namespaces/nosuch/leases"
        private static let merge = PatchFormat.merge.rawValue
        private static let strategic = PatchFormat.strategic.rawValue
        private static let json = PatchFormat.json.rawValue
        private static let cordon = #"{"spec": {"unschedulable": true}}"#
        private static let stale = #"{"metadata": {"resourceVersion": "1", "annotations": {"a": "b"}}}"#
        private static let other = #"{"metadata": {"uid": "00000000-0000-0000-0000-000000000000"}}"#

        static let cases: [RejectedRequest] = [
            RejectedRequest("a missing node", 404, "GET", missing, kind: "nodes"),
            RejectedRequest("a missing pod", 404, "GET", pod, kind: "pods"),
            RejectedRequest("a missing lease", 404, "GET", leases + "/nosuch", kind: "leases"),
            RejectedRequest("a missing Deployment", 404, "GET", deployment, kind: "deployments"),
            RejectedRequest("a merge patch of a missing node", 404, "PATCH", missing, cordon, merge),
            RejectedRequest("a strategic patch of a missing node", 404, "PATCH", missing, cordon, strategic),
            RejectedRequest("a patch that is no JSON", 400, "PATCH", node, "{nonsense", merge),
            RejectedRequest("a patch of an unknown type", 415, "PATCH", node, "{}"),
            RejectedRequest(
                "a JSON patch whose test fails",
                422,
                "PATCH",
                node,
                #"[{"op": "test", "path": "/metadata/name", "value": "other"}]"#,
                json
            ),
            RejectedRequest(
                "a JSON patch of nothing",
                422,
                "PATCH",
                node,
                #"[{"op": "remove", "path": "/spec/nosuch"}]"#,
                json
            ),
            RejectedRequest("a patch with a stale version", 409, "PATCH", node, stale, merge, kind: "nodes"),
            RejectedRequest("a patch with another UID", 422, "PATCH", node, other, merge),
            RejectedRequest("a POST to an object", 405, "POST", node, "{}"),
            RejectedRequest("a PUT to a list", 405, "PUT", "/api/v1/nodes", "{}"),
            RejectedRequest("a GET of what can only be made", 405, "GET", pod + "/eviction"),
            RejectedRequest("an object without a name", 422, "POST", leases, #"{"metadata": {}}"#),
            RejectedRequest(
                "an object for another namespace",
                400,
                "POST",
                leases,
                #"{"metadata": {"name": "x", "namespace": "kube-public"}}"#
            ),
            RejectedRequest(
                "an object in a missing namespace",
                404,
                "POST",
                elsewhere,
                #"{"metadata": {"name": "x"}}"#,
                kind: "namespaces"
            ),
            RejectedRequest("a label selector that is none", 400, "GET", "/api/v1/nodes?labelSelector=a%3D%3D%3Db"),
            RejectedRequest(
                "a field that the kind does not know",
                400,
                "GET",
                "/api/v1/pods?fieldSelector=spec.nosuch%3Dx"
            ),
            RejectedRequest("a continue token that is none", 400, "GET", "/api/v1/nodes?limit=1&continue=nonsense"),
            RejectedRequest(
                "an eviction of a missing pod",
                404,
                "POST",
                pod + "/eviction",
                #"{"metadata": {"name": "nosuch", "namespace": "default"}}"#,
                kind: "pods"
            ),
            RejectedRequest("a DELETE of a missing pod", 404, "DELETE", pod, kind: "pods"),
        ]

        private static let reasons = [
            400: "BadRequest", 404: "NotFound", 405: "MethodNotAllowed", 409: "Conflict", 415: "UnsupportedMediaType",
            422: "Invalid",
        ]

        @Test(arguments: cases)
        func `a rejected request has the expected status code and reason`(refused: RejectedRequest) async throws {
            let server = try APIServerUnderTest.required()
            let (method, path) = (refused.method, refused.path)
            let answer = try await server.send(method, path, type: refused.type, text: refused.body)
            // Before Kubernetes 1.22, a patch with invalid JSON had a different status code.
            if server.version.minor < 22, refused.body == "{nonsense" {
                #expect(answer.status >= 400, "\(answer.text)")
                return
            }
            #expect(answer.status == refused.status, "\(answer.text)")
            #expect(answer.json["kind"] == "Status", "\(answer.text)")
            #expect(answer.reason == Self.reasons[refused.status], "\(answer.text)")
            #expect(answer.json["code"]?.integer == refused.status)
            if let kind = refused.kind { #expect(answer.json["details", "kind"]?.string == kind, "\(answer.text)") }
        }

        @Test(arguments: [
            "/nosuch", "/api/v2/nodes", "/api/v1/nosuches", "/api/v1/pods/x", "/api/v1/namespaces/default/nodes",
            node + "/eviction", node + "/status/more", "/apis/nosuch.io", "/apis/example.com/v1/things",
            "/apis/apps/v2/deployments",
        ])
        func `an unknown path returns 404`(path: String) async throws {
            #expect(try await APIServerUnderTest.required().send("GET", path).status == 404)
        }

        @Test(arguments: ["nodes", "pods", "leases"])
        func `a deletion checks its UID and resource version preconditions`(plural: String) async throws {
            try await inNamespace { server, namespace in
                let objects: [String: FakeAPIJSONValue] = [
                    "nodes": ManifestBuilder.node(namespace), "pods": ManifestBuilder.pod("a"),
                    "leases": ["metadata": ["name": "a"]],
                ]
                let list = plural == "nodes" ? "/api/v1/nodes" : server.path(namespace, plural)
                let made = try await server.create(list, try #require(objects[plural]))
                let path = "\(list)/\(made.name)"
                #expect(try await server.delete(path, if: ["uid": "00000000-0000-0000-0000-000000000000"]) == 409)
                #expect(try await server.delete(path, if: ["resourceVersion": "1"]) == 409)
                var right: FakeAPIJSONValue = ["uid": .string(made.uid)]
                // No controller writes to the Lease, so its resource version is still current.
                if plural == "leases" { right["resourceVersion"] = .string(made.revision) }
                #expect(try await server.delete(path, if: right) == 200)
                if plural != "pods" { #expect(try await server.send("GET", path).status == 404) }
            }
        }

        @Test(arguments: ["/api/v1/nodes", "/version", "/apis/policy"])
        func `a bad token gives 401 even on public paths`(path: String) async throws {
            let answer = try await APIServerUnderTest.required().send("GET", path, token: "nonsense")
            #expect(answer.status == 401)
            #expect(answer.reason == "Unauthorized")
        }

        /// Forbidden requests, and the words that each error message must contain.
        static let forbiddenRequests: [(method: String, path: String, clues: [String])] = [
            ("GET", "/api/v1/nodes", ["list", "nodes"]), ("GET", missing, ["get", "nodes"]),
            ("PATCH", node, ["patch", "nodes"]), ("POST", pod + "/eviction", ["create", "pods/eviction", "default"]),
            ("DELETE", pod, ["delete", "pods"]), ("GET", "/api/v1/pods?watch=1", ["watch", "pods"]),
            ("POST", leases, ["create", "leases", "coordination.k8s.io", "default"]),
        ]

        @Test(arguments: forbiddenRequests)
        func `a user without the right gets a 403 that names the missing rule`(
            request: (method: String, path: String, clues: [String])
        ) async throws {
            let server = try APIServerUnderTest.required()
            let token = try #require(server.unprivileged?.token)
            let body: FakeAPIJSONValue? = request.method == "GET" ? nil : [:]
            let answer = try await server.send(request.method, request.path, body, type: Self.merge, token: token)
            #expect(answer.status == 403, "\(answer.text)")
            #expect(answer.reason == "Forbidden")
            let message = answer.json["message"]?.string ?? ""
            #expect(request.clues.allSatisfy { message.contains($0) }, "\(message)")
        }

        @Test(arguments: ["/version", "/apis", "/apis/policy", "/api/v1"])
        func `a user without any rights can still use API discovery`(path: String) async throws {
            let server = try APIServerUnderTest.required()
            #expect(try await server.send("GET", path, token: server.unprivileged?.token).status == 200)
        }
    }
}
