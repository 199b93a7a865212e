import Foundation
import TestSupport
import Testing

extension Conformance {
    /// Checks that the rights in `docs/rbac.yaml` are enough for a run, and that missing rights are reported.
    @Suite(.resetsLab) struct RBACTests {
        /// Returns the API collection path and the name of the object in a YAML document.
        private static func apiLocation(of document: String) throws -> (collection: String, name: String) {
            let kind = try #require(document.firstMatch(of: /(?m)^kind: (\w+)$/)).1
            let metadata = try #require(document.firstMatch(of: /(?m)^metadata:\n((?: .*\n?)+)/)).1
            let name = try #require(metadata.firstMatch(of: /(?m)^  name: (\S+)/)).1
            let namespace = metadata.firstMatch(of: /(?m)^  namespace: (\S+)/).map { "/namespaces/\($0.1)" } ?? ""
            let group = kind == "Namespace" ? "/api/v1" : "/apis/rbac.authorization.k8s.io/v1"
            return ("\(group)\(namespace)/\(kind.lowercased())s", String(name))
        }

        /// Grants the rights of `docs/rbac.yaml`, changed by `edit`, to the lab's unprivileged user while `body` runs.
        func withRights(
            on lab: LabCluster,
            _ edit: (String) -> String = { $0 },
            _ body: () async throws -> Void
        ) async throws {
            let file = Project.file("docs/rbac.yaml")
            let text = edit(try String(contentsOf: file, encoding: .utf8))
                .replacing("kind: User\n  name: evenkeel", with: "kind: User\n  name: lab-powerless")
            var created: [String] = []
            let outcome: Result<Void, any Error>
            do {
                for document in text.components(separatedBy: "\n---\n") {
                    let (collection, name) = try Self.apiLocation(of: document)
                    let curl = lab.curl("POST", collection, body: document, type: "application/yaml")
                    let result = try await ChildProcessCommand("curl", curl + ["--fail"]).run()
                    try #require(result.status == 0, "\(collection): \(result.errors)")
                    created.append("\(collection)/\(name)")
                }
                outcome = .success(try await body())
            } catch {
                outcome = .failure(error)
            }
            for object in created.reversed() { try await lab.remove(object) }
            try outcome.get()
        }

        @Test func `the documented role is enough for a run and for a drain`() async throws {
            let lab = try LabCluster.required()
            try await TestTempFolder.with { scratch in
                try await withRights(on: lab) {
                    let evenkeel = try EvenkeelExecutable()
                    let marks = scratch.path("marks")
                    try FileManager.default.createDirectory(atPath: marks, withIntermediateDirectories: true)
                    let playbook = try lab.writePlaybook(in: scratch, marks: marks)
                    let settings = try lab.writeSettings(in: scratch)
                    let kubeconfig = lab.kubeconfig("powerless")
                    let plan = try await evenkeel.run(
                        "plan",
                        "maintenance",
                        "--playbook",
                        playbook,
                        "--kubeconfig",
                        kubeconfig,
                        "--selector",
                        "kubernetes.io/hostname in (node-2, node-3)",
                        "--output",
                        "json"
                    )
                    try #require(plan.status == 0, "\(plan.errors)")
                    #expect(!plan.output.contains(/missing-kind|not-checked/), "no right is missing")
                    let minor = try #require(Int(lab.version.split(separator: ".")[1]))
                    let upgrade = ["plan", "upgrade", "--to", "1.\(minor + 1)", "--kubeconfig", kubeconfig]
                    let upgrading = try await evenkeel.run(upgrade + ["--output", "json"])
                    #expect(
                        upgrading.errors.isEmpty && !upgrading.output.contains("not-checked"),
                        "\(upgrading.output)"
                    )
                    let file = try scratch.write("plan.json", plan.output)
                    let run = try await evenkeel.run(
                        "run",
                        file,
                        "--kubeconfig",
                        kubeconfig,
                        "--config",
                        settings,
                        "--state-dir",
                        scratch.path("state")
                    )
                    #expect(run.status == 0, "\(run.errors)")
                    // Enable the node conditions explicitly, because they are off by default for the lab's Kubernetes
                    // version.
                    let conditions = try scratch.write("conditions.yaml", "kubernetes: {nodeConditions: true}\n")
                    let drain = try await evenkeel.run(
                        "drain",
                        "node-5",
                        "--kubeconfig",
                        kubeconfig,
                        "--config",
                        conditions,
                        "--state-dir",
                        scratch.path("state")
                    )
                    #expect(drain.status == 0, "\(drain.errors)")
                    #expect(try await lab.maintenance(of: "node-5") == ["Drained"])
                    let open = try await evenkeel.run("uncordon", "node-5", "--kubeconfig", kubeconfig)
                    #expect(open.status == 0, "\(open.errors)")
                    #expect(try await lab.maintenance(of: "node-5").isEmpty)
                }
            }
        }

        @Test func `the documented role is enough to replace a node and keep its labels and taints`() async throws {
            let lab = try LabCluster.required()
            try await TestTempFolder.with { scratch in
                try await withRights(on: lab) {
                    let outcome: Result<Void, any Error>
                    do { outcome = .success(try await replace(on: lab, in: scratch)) } catch {
                        outcome = .failure(error)
                    }
                    for node in ["pretend-old", "pretend-new"] { try await lab.remove("/api/v1/nodes/\(node)") }
                    try outcome.get()
                }
            }
        }

        @Test func `a plan names each check for which a right is missing`() async throws {
            let lab = try LabCluster.required()
            let gone = /kubeadm-config|resourcequotas|verticalpodautoscalers|devicetaintrules/
            try await withRights(on: lab, { $0.replacing(gone, with: "other") }) {
                let minor = try #require(Int(lab.version.split(separator: ".")[1]))
                let words = ["plan", "upgrade", "--to", "1.\(minor + 1)", "--output", "json", "--kubeconfig"]
                let plan = try await EvenkeelExecutable().run(words + [lab.kubeconfig("powerless")])
                // The lab has no VerticalPodAutoscalers, and none of its pods claims a device.
                let missed = plan.output.matches(of: /could not check ([^:]+):/).map { String($0.1) }
                #expect(Set(missed) == ["quotas", "the configuration of kubeadm, kubelet and kube-proxy"])
            }
        }

        @Test func `the in-cluster manifest meets the restricted Pod Security Standard`() async throws {
            let lab = try LabCluster.required()
            let file = Project.file("docs/evenkeel-in-cluster.yaml")
            let documents = try String(contentsOf: file, encoding: .utf8).components(separatedBy: "\n---\n")
            let deployment = try #require(documents.first { $0.contains("kind: Deployment") })
                .replacing("namespace: evenkeel", with: "namespace: restricted")
            let label = #"{"pod-security.kubernetes.io/warn":"restricted"}"#
            try await lab.create("/api/v1/namespaces", #"{"metadata":{"name":"restricted","labels":\#(label)}}"#)
            let path = "/apis/apps/v1/namespaces/restricted/deployments?dryRun=All"
            let curl = lab.curl("POST", path, body: deployment, type: "application/yaml")
            let answer = try await ChildProcessCommand("curl", curl + ["--fail", "--include"]).run()
            try await lab.remove("/api/v1/namespaces/restricted")
            #expect(answer.status == 0 && !answer.output.contains("violate PodSecurity"), "\(answer.output)")
        }

        private func replace(on lab: LabCluster, in scratch: TestTempFolder) async throws {
            let evenkeel = try EvenkeelExecutable()
            let rights = ["--kubeconfig", lab.kubeconfig("powerless")]
            func expectTraits(_ node: String) async throws {
                let seen = try await lab.request("GET", "/api/v1/nodes/\(node)")
                #expect(seen.object("metadata").strings("labels")["pool"] == "gpu")
                #expect(seen.object("spec").objects("taints").contains { $0.string("key") == "dedicated" })
            }
            try await lab.createNode("pretend-old", pool: "gpu")
            try await lab.createNode("pretend-new")
            let words = [
                "plan", "replace", "pretend-old", "--with", "pretend-new", "--delete-node", "--output", "json",
            ]
            let plan = try await evenkeel.run(words + rights)
            try #require(plan.status == 0, "\(plan.errors)\(plan.output)")
            let file = try scratch.write("plan.json", plan.output)
            let run = try await evenkeel.run(["run", file, "--state-dir", scratch.path("state")] + rights)
            #expect(run.status == 0, "\(run.errors)")
            try await expectTraits("pretend-new")
            let nodes = try await lab.request("GET", "/api/v1/nodes").objects("items").compactMap(ObservedNode.init)
            #expect(!nodes.contains { $0.name == "pretend-old" })
            try await lab.createNode("pretend-old")
            let inherited = try await evenkeel.run(["copy-node-metadata", "pretend-old"] + rights)
            #expect(inherited.status == 0, "\(inherited.errors)")
            try await expectTraits("pretend-old")
        }

        /// Each case removes one right. A drain that has started halts safely (exit code 4); a drain that cannot start
        /// fails (1).
        static let missing: [(String, String, String, Int32)] = [
            ("verbs: [patch]", "verbs: [get]", "patch nodes", 4),
            ("resources: [pods/eviction]", "resources: [pods/log]", "create pods/eviction", 4),
            ("resources: [poddisruptionbudgets]", "resources: [podsecuritypolicies]", "list poddisruptionbudgets", 1),
            ("resourceNames: [evenkeel]", "resourceNames: [other]", "get leases in namespace kube-system", 1),
        ]

        @Test(arguments: missing)
        func `the error names the missing RBAC rule`(
            rule: String,
            other: String,
            clue: String,
            status: Int32
        ) async throws {
            let lab = try LabCluster.required()
            try await TestTempFolder.with { scratch in
                try await withRights(on: lab, { $0.replacing(rule, with: other) }) {
                    let drain = try await EvenkeelExecutable().run(
                        "drain",
                        "node-6",
                        "--kubeconfig",
                        lab.kubeconfig("powerless"),
                        "--state-dir",
                        scratch.path("state")
                    )
                    #expect(drain.status == status)
                    let last = drain.errors.split(separator: "\n").last ?? ""
                    #expect(last.contains("403") && last.contains(clue), "\(drain.errors)")
                    // Uncordon as administrator, because the drain may have lacked the right.
                    let admin = lab.kubeconfig("admin")
                    _ = try await EvenkeelExecutable().run("uncordon", "node-6", "--kubeconfig", admin)
                }
            }
        }
    }
}

extension LabCluster {
    /// Returns the types of the maintenance conditions on a node.
    fileprivate func maintenance(of node: String) async throws -> [String] {
        let conditions = try await request("GET", "/api/v1/nodes/\(node)").object("status").objects("conditions")
        return conditions.compactMap { $0.string("type") }.filter {
            $0.contains("Maintenance") || $0.hasPrefix("Drain")
        }
    }

    /// Creates a Node object without a machine. Its taint keeps the lab's pods away.
    fileprivate func createNode(_ name: String, pool: String? = nil) async throws {
        let label = pool.map { ",\"pool\":\"\($0)\"" } ?? ""
        let taint = pool.map { ",{\"key\":\"dedicated\",\"value\":\"\($0)\",\"effect\":\"NoSchedule\"}" } ?? ""
        let size = #"{"cpu":"4","memory":"8Gi","pods":"20"}"#
        try await create(
            "/api/v1/nodes",
            """
            {"metadata":{"name":"\(name)","labels":{"kubernetes.io/hostname":"\(name)"\(label)}},\
            "spec":{"taints":[{"key":"pretend","effect":"NoSchedule"}\(taint)]},\
            "status":{"capacity":\(size),"allocatable":\(size),"nodeInfo":{"kubeletVersion":"v\(version)"},\
            "conditions":[{"type":"Ready","status":"True","reason":"KubeletReady"}]}}
            """
        )
    }
}
