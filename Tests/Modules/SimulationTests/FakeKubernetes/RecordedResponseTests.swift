import Simulation
import Testing

/// Compares the fake cluster's responses with recorded responses of a real API server to the same requests.
struct RecordedResponseTests {
    private static func running(_ space: String, _ name: String, app: String, ready: Bool = true) -> FakeAPIObject {
        let labels: FakeAPIJSONValue = ["app.kubernetes.io/name": .string(app)]
        let pod: FakeAPIJSONValue = [
            "metadata": ["name": .string(name), "namespace": .string(space), "labels": labels],
            "spec": ["nodeName": "node-001", "containers": [["name": "main", "image": "x"]]],
            "status": ["phase": "Running", "conditions": [["type": "Ready", "status": ready ? "True" : "False"]]],
        ]
        return FakeAPIObject(kind: .pod, value: pod)
    }

    /// A settled cluster with two nodes and the given objects.
    private func with(_ objects: [FakeAPIObject] = []) -> FakeKubernetes {
        var cluster = cluster(node("node-001"), node("node-020"))
        cluster.create(objects)
        cluster.advanceUntilIdle()
        return cluster
    }

    private func replay(_ name: String, on cluster: inout FakeKubernetes) throws {
        let recording = try RecordedAPIExchange(name)
        recording.expect(recording.replay(on: &cluster))
    }

    /// Recordings of evictions without a PDB, each with the name suffix of its pod.
    private static let evictionsWithoutBudget = [
        "01-ok-201": "2mh5n", "02-pod-gone-404": "other", "09-uid-mismatch-409": "4q8f9", "09b-rv-mismatch": "4q8f9",
        "11-dryrun-in-body": "4t97h", "11b-dryrun-in-query": "4t97h", "14-policy-v1beta1-body": "6cxlp",
        "15-empty-body": "6gbwp", "16-name-mismatch": "6gbwp", "17-namespace-mismatch": "6gbwp",
        "18-no-metadata": "6kkln",
    ]

    @Test(arguments: evictionsWithoutBudget.keys.sorted())
    func `an eviction without a budget`(name: String) throws {
        var cluster = with([
            Self.running("shop", "search-df886d847-\(Self.evictionsWithoutBudget[name] ?? "")", app: "search")
        ])
        try replay("eviction/\(name)", on: &cluster)
    }

    /// Recordings of evictions that PDBs block, each with the objects that it needs.
    private static let blockedEvictions: [String: [FakeAPIObject]] = [
        "03-pdb-minAvailable-1-of-1-429": [
            running("payments", "license-server-74c5546d8c-fwrhz", app: "license-server"),
            .budget("payments", "license-server", minAvailable: 1),
        ],
        "06-two-pdbs-500": [
            running("payments", "ledger-fd579dd8c-dhhqn", app: "ledger"),
            .budget("payments", "ledger", minAvailable: 0, name: "ledger-a"),
            .budget("payments", "ledger", minAvailable: 0, name: "ledger-b"),
        ],
        "21-unhealthy-IfHealthyBudget-429": [
            running("payments", "fraud-7dbdd76bbb-f8qp6", app: "fraud", ready: false),
            .budget("payments", "fraud", minAvailable: 1, unhealthyPodEvictionPolicy: "IfHealthyBudget"),
        ],
    ]

    @Test(arguments: blockedEvictions.keys.sorted())
    func `an eviction that budgets do not allow`(name: String) throws {
        var cluster = with(Self.blockedEvictions[name] ?? [])
        try replay("eviction/\(name)", on: &cluster)
    }

    @Test func `two evictions under a PDB that allows only one`() throws {
        var cluster = with([
            .statefulSet("data", "kafka", replicas: 5, parallel: true), .budget("data", "kafka", minAvailable: 4),
        ])
        for name in ["a-first-201", "b-second-429"] {
            try replay("eviction/07-budget-spent/\(name)", on: &cluster)
            cluster.pass(seconds: 0.2)
        }
    }

    @Test func `an eviction against a budget that has just been changed`() throws {
        var cluster = with([
            Self.running("shop", "web-7cbc98884f-25wtd", app: "web"), .budget("shop", "web", minAvailable: 0),
        ])
        cluster.patch("/apis/policy/v1/namespaces/shop/poddisruptionbudgets/web", ["spec": ["minAvailable": 1]])
        try replay("eviction/29-pdb-not-yet-observed", on: &cluster)
    }

    @Test func `evictions use up the stored PDB status while the controllers are down`() throws {
        var cluster = with([
            Self.running("shop", "api-76d4cb6f4d-bs7cg", app: "api"), Self.running("shop", "api-1", app: "api"),
            Self.running("shop", "api-2", app: "api"), .budget("shop", "api", minAvailable: 1),
        ])
        cluster.setControllersRunning(false)
        #expect(cluster.evict("shop", "api-1").status == 201)
        #expect(cluster.evict("shop", "api-2").status == 201)
        cluster.advanceUntilIdle()
        try replay("eviction/31-kcm-down/try-10", on: &cluster)
        cluster.setControllersRunning(true)
        cluster.advanceUntilIdle()
        let causes = cluster.evict("shop", "api-76d4cb6f4d-bs7cg").json?["details", "causes"]?.array
        #expect(causes?.first?["message"] == "The disruption budget api needs 1 healthy pods and has 1 currently")
    }

    @Test func `an eviction in a terminating namespace`() throws {
        var held = Self.running("dying", "held", app: "x")
        held.value["metadata", "finalizers"] = ["example.com/hold"]
        var cluster = with([held])
        #expect(cluster.send("DELETE", "/api/v1/namespaces/dying").json?["status", "phase"] == "Terminating")
        try replay("eviction/32-terminating-namespace", on: &cluster)
    }

    @Test(arguments: [
        "cordon/01-strategic-cordon", "cordon/04-strategic-uncordon-false", "cordon/08-jsonpatch-test-fails",
        "cordon/11-jsonpatch-remove-missing", "cordon/19-strategic-missing-404",
        "cordon/20-patch-stale-resourceVersion-409", "cordon/21-patch-wrong-uid-422", "cordon/22-put-stale-409",
        "cordon/28-strategic-delete-taint", "errors/method-not-allowed-405", "errors/node-404",
        "errors/patch-bad-json-400", "errors/patch-content-type-415", "errors/strict-unknown-field-422",
        "errors/unknown-group-404", "errors/unknown-resource-404", "errors/warn-unknown-field-200-with-Warning-header",
        "lists/bad-fieldselector-400", "lists/bad-labelselector-400", "watch/list-future-resourceVersion",
        "watch/watch-bad-resourceVersion",
    ])
    func `responses that need no other objects match the recordings`(name: String) throws {
        var cluster = with()
        let recording = try RecordedAPIExchange(name)
        recording.expect(recording.replay(on: &cluster), comparingMessages: !name.contains("strict-unknown"))
    }

    @Test(arguments: ["auth/bad-token-401", "auth/bad-token-version-401"])
    func `a bad token`(name: String) throws {
        var cluster = with()
        cluster.options.bearerToken = "secret"
        try replay(name, on: &cluster)
        #expect(cluster.send("GET", "/version", headers: [("Authorization", "Bearer secret")]).status == 200)
    }

    @Test func `an overloaded server returns 429 but still serves its version`() throws {
        var cluster = with()
        cluster.faults.overloadRetryAfter = 1
        cluster.faults.overloadedRequests = 2
        try replay("apf/02-list-429", on: &cluster)
        #expect(cluster.send("GET", "/version").status == 200)
        #expect(cluster.cordon("node-001").status == 429)
        #expect(cluster.cordon("node-001").status == 200, "two requests were to be refused")
    }

    @Test func `an expired resourceVersion or continue token returns 410`() throws {
        var cluster = with([Self.running("shop", "a", app: "a"), Self.running("shop", "b", app: "a")])
        let token = try #require(cluster.send("GET", "/api/v1/pods?limit=1").json?["metadata", "continue"]?.string)
        cluster.compactHistory()
        cluster.cordon("node-001")
        cluster.compactHistory()
        var exact = try RecordedAPIExchange("lists/exact-old-resourceVersion-410")
        exact.target = "/api/v1/pods?resourceVersion=1&resourceVersionMatch=Exact"
        exact.expect(exact.replay(on: &cluster))
        var page = try RecordedAPIExchange("lists/pagination/expired-continue-410")
        page.target = "/api/v1/pods?limit=1&continue=\(token)"
        let refusal = page.replay(on: &cluster)
        page.expect(refusal)
        let fresh = try #require(refusal.json?["metadata", "continue"]?.string)
        let rest = cluster.send("GET", "/api/v1/pods?limit=1&continue=\(fresh)").json
        #expect(rest?["items"]?.array?.map(\.name) == ["b"])
    }

    @Test func `creating, updating and deleting a Lease matches the recordings`() throws {
        var cluster = with()
        var revisions: [String] = []
        for name in [
            "00-get-404", "01-create-201", "02-create-again-409-AlreadyExists", "03-update-200",
            "04-update-stale-409-Conflict", "05-update-without-resourceVersion", "06-renewTime-without-micros",
            "07-renewTime-one-decimal", "08-renewTime-nanos", "09-duration-zero-422", "10-release-by-patch",
            "11-patch-stale-409", "12-delete-rv-precondition-409", "13-delete-200",
        ] {
            var recording = try RecordedAPIExchange("lease/\(name)")
            recording.body["metadata", "uid"] = nil
            if recording.method == "PUT", name != "05-update-without-resourceVersion" {
                let revision = name.contains("stale") ? revisions[0] : revisions.last ?? ""
                recording.body["metadata", "resourceVersion"] = .string(revision)
            }
            if recording.body.object?.isEmpty == true { recording.body = .null }
            let response = recording.replay(on: &cluster)
            recording.expect(response)
            if let revision = response.json?.revision, !revision.isEmpty { revisions.append(revision) }
        }
        #expect(revisions.count == 3)
    }
}
