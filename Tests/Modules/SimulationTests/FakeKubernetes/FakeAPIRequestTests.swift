import ClusterModel
import Simulation
import Testing

/// Tests requests that neither the backend contract nor the recordings cover.
struct FakeAPIRequestTests {
    private static let n1 = "/api/v1/nodes/n1"

    @Test(arguments: ResourceKind.allCases)
    func `every kind is found by discovery and can be listed and watched`(kind: ResourceKind) throws {
        var cluster = cluster(node("n1"))
        let base = kind.group.isEmpty ? "/api/v1" : "/apis/\(kind.group)/v1"
        let resources = cluster.send("GET", base).json?["resources"]?.array
        let resource = try #require(resources?.first { $0["name"]?.string == kind.plural })
        #expect(resource["kind"]?.string == kind.rawValue)
        #expect(resource["namespaced"]?.bool == kind.isNamespaced)
        let list = cluster.send("GET", "\(base)/\(kind.plural)?resourceVersion=0").json
        #expect(list?["kind"]?.string == "\(kind.rawValue)List")
        #expect(throws: Never.self) { try cluster.watch("\(base)/\(kind.plural)?watch=1") }
        if !kind.group.isEmpty {
            let groups = cluster.send("GET", "/apis").json?["groups"]?.array?.compactMap { $0["name"]?.string }
            #expect(groups?.contains(kind.group) == true)
        }
    }

    @Test(arguments: ["/readyz", "/livez", "/healthz", "/readyz?verbose"])
    func `health checks answer in plain text`(target: String) {
        var cluster = cluster(node("n1"))
        let response = cluster.send("GET", target)
        #expect(response.status == 200)
        #expect(target.contains("verbose") ? response.text.contains("[+]etcd ok") : response.text == "ok")
    }

    @Test(arguments: [
        ("DELETE", "/api/v1/nodes", "Accept", "*/*", 405), ("GET", n1, "Accept", "application/xml", 406),
        ("PATCH", "/api/v1/nodes/n2", "Content-Type", "application/apply-patch+yaml", 415),
        ("GET", n1, "Accept", "application/vnd.kubernetes.protobuf,application/json", 200),
    ])
    func `only JSON is served, and apply patches and collection deletes are rejected`(
        method: String,
        target: String,
        header: String,
        value: String,
        status: Int
    ) {
        var cluster = cluster(node("n1"))
        let response = cluster.send(method, target, headers: [(header, value)])
        #expect(response.status == status)
        #expect(response.header("Content-Type") == "application/json")
        #expect(cluster.objects(.node).map(\.key.name) == ["n1"])
    }

    @Test func `a PUT changes neither the identity nor the status of an object`() {
        var cluster = cluster(node("n1"))
        let node = cluster.nodeObject("n1")
        for (field, value, status) in [
            ("uid", "another", 409), ("name", "n2", 400), ("creationTimestamp", "1999", 200),
        ] {
            var other = node
            other["metadata", field] = .string(value)
            other["status"] = [:]
            #expect(cluster.send("PUT", Self.n1, other).status == status, "\(field)")
            #expect(cluster.nodeObject("n1")["metadata", field] == node["metadata", field])
            #expect(cluster.nodeObject("n1")["status"] == node["status"], "it has a subresource of its own")
        }
    }

    @Test func `conditions merge by their type, through the status subresource only`() {
        var cluster = cluster(node("n1"))
        for (path, status) in [(Self.n1, "False"), (Self.n1 + "/status", "True")] {
            cluster.patch(path, ["status": ["conditions": [["type": "DiskPressure", "status": "True"]]]], .strategic)
            #expect(cluster.nodeObject("n1").condition("DiskPressure")?["status"]?.string == status)
            #expect(cluster.nodeObject("n1").isReady)
        }
    }

    @Test func `removing the last annotation removes the annotations field`() {
        var cluster = cluster(node("n1"))
        for (value, left) in [("1", ["a": "1"]), (.null, nil)] as [(FakeAPIJSONValue, FakeAPIJSONValue?)] {
            cluster.patch(Self.n1, ["metadata": ["annotations": ["a": value]]], .strategic)
            #expect(cluster.nodeObject("n1")["metadata", "annotations"] == left)
        }
    }

    @Test func `an object with generateName gets a name and a UID`() {
        var cluster = cluster(node("n1"))
        let object: FakeAPIJSONValue = ["metadata": ["generateName": "debug-"]]
        let made = cluster.send("POST", "/api/v1/namespaces/default/configmaps", object).json
        #expect(made?.name.wholeMatch(of: /debug-[a-z0-9]{5}/) != nil)
        #expect(made?.uid.count == 36)
    }

    @Test func `a SelfSubjectAccessReview is answered with allowed`() {
        var cluster = cluster(node("n1"))
        let review: FakeAPIJSONValue = [
            "kind": "SelfSubjectAccessReview", "apiVersion": "authorization.k8s.io/v1",
            "spec": ["resourceAttributes": ["verb": "create", "resource": "pods", "subresource": "eviction"]],
        ]
        let answer = cluster.send("POST", "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews", review)
        #expect(answer.status == 201)
        #expect(answer.json?["status", "allowed"] == true)
        #expect(answer.json?["spec"] == review["spec"])
    }

    @Test func `an old server knows budgets and evictions as v1beta1 only, a new one budgets as v1`() {
        var options = FakeKubernetesOptions()
        options.serverVersion = Version(major: 1, minor: 20, patch: 15)
        var old = cluster(node("n1"), web(2), .budget("shop", "web", maxUnavailable: 1), options: options)
        #expect(old.send("GET", "/version").json?["minor"] == "20")
        #expect(old.send("GET", "/apis/policy/v1/poddisruptionbudgets").status == 404)
        let list = old.send("GET", "/apis/policy/v1beta1/poddisruptionbudgets").json
        #expect(list?["apiVersion"] == "policy/v1beta1")
        #expect(list?["items"]?.array?.count == 1)
        let resources = old.send("GET", "/api/v1").json?["resources"]?.array
        #expect(resources?.first { $0["name"] == "pods/eviction" }?["version"] == "v1beta1")
        for (version, status) in [("policy/v1", 400), ("policy/v1beta1", 201)] {
            #expect(old.evict("shop", old.app("web")[0].name, version: version).status == status)
            #expect((old.app("web")[0]["metadata", "deletionTimestamp"] != nil) == (status == 201))
        }
        var new = cluster(node("n1"))
        #expect(new.send("GET", "/apis/policy/v1beta1/poddisruptionbudgets").status == 404)
    }

    @Test func `a fault on writes leaves reads alone`() {
        var cluster = cluster(node("n1"))
        cluster.faults.writeFailureMessage = "etcdserver: request timed out"
        #expect(cluster.cordon("n1").status == 500)
        #expect(cluster.send("GET", Self.n1).json?["spec", "unschedulable"] == nil)
        cluster.faults.writeFailureMessage = nil
        #expect(cluster.cordon("n1").status == 200)
    }

    @Test func `the audit log records only write requests, with their user agent`() {
        var cluster = cluster(node("n1"))
        cluster.send("GET", "/api/v1/nodes")
        cluster.send("DELETE", Self.n1 + "?dryRun=All", headers: [("User-Agent", "evenkeel/1")])
        cluster.evict("shop", "ghost")
        #expect(cluster.auditLog.map(\.status) == [200, 404])
        #expect(cluster.auditLog.first?.path == "/api/v1/nodes/n1?dryRun=All")
        #expect(cluster.auditLog.first?.userAgent == "evenkeel/1")
        #expect(cluster.auditLog.first?.instant == cluster.now)
    }
}
