import Foundation
import Testing

extension Conformance {
    /// Uses a single-replica Deployment that is annotated as start-first. Its PDB allows no eviction.
    @Suite(.resetsLab) struct StartFirstTests {
        private static let namespace = "random-single"
        private static let pods = "/api/v1/namespaces/\(namespace)/pods"

        @Test func `the only pod is removed after its replacement is ready, with no gap in the endpoints`() async throws
        {
            let lab = try LabCluster.required()
            try await create(on: lab)
            try await TestTempFolder.with { scratch in
                let node = try await podNode(on: lab)
                let probe = EndpointProbe(lab, "\(Self.namespace)/endpoints/solo")
                async let _ = probe.run()
                let options = ["--kubeconfig", lab.kubeconfig("admin"), "--state-dir", scratch.path("state")]
                let result = try await EvenkeelExecutable().run(["drain", node, "--timeout", "2m"] + options)
                #expect(result.status == 0, "\(result.errors)")
                try await expectMovedOnce(from: node, on: lab)
                await expectNoFailure(of: probe)
            }
        }

        @Test(arguments: [0, 300, 900, 2000])
        func `a run that is killed during the move resumes, and leaves no pod behind`(
            milliseconds: Int
        ) async throws {
            let lab = try LabCluster.required()
            try await create(on: lab)
            try await TestTempFolder.with { scratch in
                let node = try await podNode(on: lab)
                let run = try await KillableRun(lab, [node], scratch)
                let probe = EndpointProbe(lab, "\(Self.namespace)/endpoints/solo")
                async let _ = probe.run()
                try await killAmidMove(run, on: lab, after: .milliseconds(milliseconds))
                let last = try await run.resume(state: "state")
                #expect(last.status == 0, "\(last.errors)")
                try await run.expectDoneOnce()
                try await expectMovedOnce(from: node, on: lab)
                await expectNoFailure(of: probe)
            }
        }

        /// - Parameter pause: the time between the start of the move and the kill.
        private func killAmidMove(_ run: KillableRun, on lab: LabCluster, after pause: Duration) async throws {
            // The process is cancelled, and so killed, when this function returns.
            async let _ = run.begin(state: "state") { _ in false }
            try await lab.until("the pod has left its ReplicaSet") {
                try await detachedPods(on: $0) == 0 ? ["solo"] : []
            }
            try await ContinuousClock().sleep(for: pause)
        }

        private func detachedPods(on lab: LabCluster) async throws -> Int {
            try await lab.request("GET", Self.pods).objects("items").count {
                $0.object("metadata").object("annotations").string("evenkeel.io/detached-from") != nil
            }
        }

        /// Returns the node of the only pod.
        private func podNode(on lab: LabCluster) async throws -> String {
            let pod = try await lab.request("GET", Self.pods).objects("items").first
            return try #require(pod?.object("spec").string("nodeName"))
        }

        private func expectMovedOnce(from node: String, on lab: LabCluster) async throws {
            let places = try await lab.request("GET", Self.pods).objects("items").compactMap {
                $0.object("spec").string("nodeName")
            }
            #expect(!places.isEmpty && !places.contains(node))
            #expect(try await detachedPods(on: lab) == 0)
            // A change of the Deployment would have created another ReplicaSet.
            let sets = "/apis/apps/v1/namespaces/\(Self.namespace)/replicasets"
            #expect(try await lab.request("GET", sets).objects("items").count == 1)
        }

        private func expectNoFailure(of probe: EndpointProbe) async {
            let answers = await probe.answers
            #expect(answers.count > 10 && answers.allSatisfy { $0 }, "\(answers)")
        }

        private func create(on lab: LabCluster) async throws {
            try await lab.create("/api/v1/namespaces", #"{"metadata":{"name":"\#(Self.namespace)"}}"#)
            let labels = #"{"app":"solo"}"#
            let deployment = """
                {"metadata":{"name":"solo","annotations":{"evenkeel.io/move":"start-first"}},\
                "spec":{"selector":{"matchLabels":\(labels)},\
                "template":{"metadata":{"labels":\(labels)},"spec":{"terminationGracePeriodSeconds":1,\
                "automountServiceAccountToken":false,"containers":[{"name":"main","image":"lab.invalid/app:1",\
                "resources":{"requests":{"cpu":"1m","memory":"1Mi"}}}]}}}}
                """
            let budget = """
                {"metadata":{"name":"solo"},"spec":{"minAvailable":1,"selector":{"matchLabels":\(labels)}}}
                """
            let service = #"{"metadata":{"name":"solo"},"spec":{"selector":\#(labels),"ports":[{"port":80}]}}"#
            try await lab.create("/apis/apps/v1/namespaces/\(Self.namespace)/deployments", deployment)
            try await lab.create(lab.budgets(in: Self.namespace), budget)
            try await lab.create("/api/v1/namespaces/\(Self.namespace)/services", service)
            try await lab.until("the service has a pod") { lab in
                let endpoints = try await lab.request("GET", "\(Self.pods.dropLast(4))endpoints").objects("items")
                return endpoints.contains { !$0.objects("subsets").isEmpty } ? [] : ["solo"]
            }
        }
    }
}

/// Checks every 100 ms whether a Service has a ready endpoint. Reads the Endpoints object, because the lab's containers
/// accept no connections.
private actor EndpointProbe {
    private(set) var answers: [Bool] = []
    private let lab: LabCluster
    private let path: String

    /// - Parameter endpoints: the object, as `NAMESPACE/endpoints/SERVICE`.
    init(_ lab: LabCluster, _ endpoints: String) { (self.lab, path) = (lab, "/api/v1/namespaces/\(endpoints)") }

    /// Probes until the task is cancelled.
    func run() async {
        while !Task.isCancelled {
            let start = ContinuousClock.now
            let answer = try? await ChildProcessCommand("curl", lab.curl("GET", path) + ["--fail"]).run()
            if let endpoints = answer.flatMap({ JSONObject(text: $0.output) }) {
                answers.append(endpoints.objects("subsets").contains { !$0.objects("addresses").isEmpty })
            }
            try? await ContinuousClock().sleep(until: start + .milliseconds(100))
        }
    }
}
