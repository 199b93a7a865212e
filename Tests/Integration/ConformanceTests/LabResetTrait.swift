import Synchronization
import Testing

/// A test trait that resets the lab before each test: all servers run, no node is cordoned, no Lease exists, and all
/// pods are ready.
struct LabResetTrait: SuiteTrait, TestTrait, TestScoping {
    let isRecursive = true

    @concurrent func provideScope(
        for test: Test,
        testCase: Test.Case?,
        performing function: @concurrent @Sendable () async throws -> Void
    ) async throws {
        guard let lab = LabCluster.current else { return try await function() }
        try await lab.reset()
        try await function()
    }
}

extension Trait where Self == LabResetTrait {
    static var resetsLab: Self { LabResetTrait() }
}

extension LabCluster {
    static let lease = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/evenkeel"

    /// Undoes the changes of earlier tests, and waits until everything runs again.
    func reset() async throws {
        try LabProcess.continueAll()
        try await until("the API server answers") { try await $0.isAnswering() ? [] : ["no answer"] }
        try await remove(Self.lease)
        await removeWebhook()
        try await registerMissingNodes()
        for namespace in try await request("GET", "/api/v1/namespaces").objects("items") {
            guard let name = namespace.object("metadata").string("name"), name.hasPrefix("random-") else { continue }
            try await remove("/api/v1/namespaces/\(name)")
        }
        for node in try await request("GET", "/api/v1/nodes").objects("items") {
            let (metadata, spec) = (node.object("metadata"), node.object("spec"))
            let name = metadata.string("name") ?? ""
            let marks = metadata.strings("annotations").keys.filter { $0.hasPrefix("evenkeel.io/") }.sorted()
            let taints = spec.objects("taints")
            let kept = taints.filter { $0.string("key")?.hasPrefix("evenkeel.io/") != true }
            guard spec.flag("unschedulable") || !marks.isEmpty || kept.count < taints.count else { continue }
            let annotations = marks.map { "\"\($0)\":null" }.joined(separator: ",")
            let left = kept.filter { $0.string("key") != "node.kubernetes.io/unschedulable" }.map(\.text)
            try await patch(
                "/api/v1/nodes/\(name)",
                """
                {"metadata":{"annotations":{\(annotations)}},\
                "spec":{"unschedulable":null,"taints":[\(left.joined(separator: ","))]}}
                """
            )
        }
        try await restartEndlessJobs()
        try await until("the cluster is whole") { try await $0.missing() }
    }

    /// Recreates the long-running Jobs that have lost pods. Recent Kubernetes versions count an eviction as a Job
    /// failure, and double the backoff after each failure. A new Job has no backoff.
    private func restartEndlessJobs() async throws {
        for job in try await request("GET", "/apis/batch/v1/jobs?labelSelector=lab%3Dendless").objects("items") {
            let (metadata, spec) = (job.object("metadata"), job.object("spec"))
            let name = try #require(metadata.string("name"))
            let namespace = try #require(metadata.string("namespace"))
            let count = try #require(spec.integer("parallelism"))
            func isRunning() async throws -> Bool {
                let pods = try await request("GET", "/api/v1/namespaces/\(namespace)/pods?labelSelector=app%3D\(name)")
                    .objects("items").compactMap(ObservedPod.init)
                return pods.count == count && pods.allSatisfy { $0.ready && !$0.terminating }
            }
            if job.object("status").integer("failed") == nil, try await isRunning() { continue }
            let jobs = "/apis/batch/v1/namespaces/\(namespace)/jobs"
            _ = try await request("DELETE", "\(jobs)/\(name)?propagationPolicy=Background")
            try await create(
                jobs,
                """
                {"metadata":{"name":"\(name)","labels":{"lab":"endless"}},"spec":{"parallelism":\(count),\
                "completions":\(count),"backoffLimit":\(try #require(spec.integer("backoffLimit"))),\
                "template":{"metadata":{"labels":{"app":"\(name)"}},"spec":\(spec.object("template").object("spec").text)}}}
                """
            )
            try await until("the Job \(name) runs") { _ in try await isRunning() ? [] : ["its pods"] }
        }
    }

    /// Recreates the Node objects that a test has deleted. Their kubelets fill in the status.
    func registerMissingNodes() async throws {
        let present = try await request("GET", "/api/v1/nodes").objects("items")
        let first = Self.firstNodes.withLock { first in
            if first.isEmpty { first = present.map(\.text) }
            return first
        }
        let names = Set(present.compactMap { $0.object("metadata").string("name") })
        for node in first.compactMap({ JSONObject(text: $0) }) {
            let metadata = node.object("metadata")
            guard let name = metadata.string("name"), !names.contains(name) else { continue }
            let taints = node.object("spec").objects("taints").filter { taint in
                let key = taint.string("key") ?? ""
                return !key.hasPrefix("evenkeel.io/") && !key.hasPrefix("node.kubernetes.io/")
            }
            let (labels, list) = (metadata.object("labels").text, taints.map(\.text).joined(separator: ","))
            try await create(
                "/api/v1/nodes",
                "{\"metadata\":{\"name\":\"\(name)\",\"labels\":\(labels)},\"spec\":{\"taints\":[\(list)]}}"
            )
        }
    }

    /// The Node objects as JSON, as they were before the first test.
    private static let firstNodes = Mutex<[String]>([])

    /// Deletes an object, if it exists.
    func remove(_ resource: String) async throws {
        _ = try await ChildProcessCommand("curl", curl("DELETE", resource) + ["--max-time", "60"]).run()
    }

    /// Polls until `missing` returns nothing. After three minutes, records a test issue and throws.
    func until(_ what: String, _ missing: (LabCluster) async throws -> [String]) async throws {
        let end = ContinuousClock.now + .seconds(180)
        var last: [String] = []
        repeat {
            last = try await missing(self)
            if last.isEmpty { return }
            try await ContinuousClock().sleep(for: .milliseconds(200))
        } while ContinuousClock.now < end
        Issue.record("waited in vain until \(what): \(last)")
        throw CancellationError()
    }

    private func isAnswering() async throws -> Bool {
        try await ChildProcessCommand("curl", curl("GET", "/readyz") + ["--fail", "--max-time", "10"]).run().status == 0
    }

    /// Returns the objects that are not ready, or that are still being deleted.
    func missing() async throws -> [String] {
        var missing: [String] = []
        func look(_ path: String, _ isWhole: (JSONObject) -> Bool) async throws {
            for object in try await request("GET", path).objects("items") where !isWhole(object) {
                let metadata = object.object("metadata")
                missing.append("\(path) \(metadata.string("namespace") ?? "")/\(metadata.string("name") ?? "")")
            }
        }
        try await look("/api/v1/nodes") { node in
            let conditions = node.object("status").objects("conditions")
            let isReady = conditions.contains { $0.string("type") == "Ready" && $0.string("status") == "True" }
            let taints = node.object("spec").objects("taints").compactMap { $0.string("key") }
            return isReady && !taints.contains { $0.hasPrefix("node.kubernetes.io/") }
        }
        for kind in ["deployments", "statefulsets"] {
            try await look("/apis/apps/v1/\(kind)") { workload in
                let wanted = workload.object("spec").integer("replicas") ?? 1
                return wanted == workload.object("status").integer("readyReplicas") ?? 0
            }
        }
        try await look(budgets()) { budget in
            budget.object("status").integer("disruptionsAllowed") ?? 0 > 0
        }
        // A deleted namespace still lists its workloads while their pods terminate.
        try await look("/api/v1/namespaces") { !$0.object("metadata").has("deletionTimestamp") }
        try await look("/api/v1/pods") { !$0.object("metadata").has("deletionTimestamp") }
        return missing
    }
}
