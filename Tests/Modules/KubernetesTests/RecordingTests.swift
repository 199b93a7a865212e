import BackendAPI
import ClusterModel
import Foundation
import HTTP
import TestSupport
import Testing

@testable import Kubernetes

/// Replays every recorded response of a real API server to the matching client call. The expected outcomes are in
/// `Recordings/outcomes.txt`.
///
/// `EVENKEEL_RECORD=1` rewrites that file for review.
struct RecordingTests {
    private static let file = Project.file("Tests/Modules/KubernetesTests/Recordings/outcomes.txt")

    private static let outcomes: [String: String] = {
        let lines = ((try? String(contentsOf: file, encoding: .utf8)) ?? "").split(separator: "\n")
        return lines.reduce(into: [:]) { outcomes, line in
            guard let colon = line.firstRange(of: ": ") else { return }
            outcomes[String(line[..<colon.lowerBound])] = String(line[colon.upperBound...])
        }
    }()

    @Test func `each recording has an outcome, and each outcome has a recording`() {
        #expect(RecordedAPIExchange.all.count > 220)
        #expect(Set(Self.outcomes.keys) == Set(RecordedAPIExchange.all.map(\.name)))
    }

    @Test(arguments: RecordedAPIExchange.all)
    func `each recorded response gives its expected outcome`(exchange: RecordedAPIExchange) async throws {
        #expect(try await Self.outcome(of: exchange) == Self.outcomes[exchange.name])
    }

    @Test(.enabled(if: ProcessInfo.processInfo.environment["EVENKEEL_RECORD"] != nil, "they only record files"))
    func `EVENKEEL_RECORD rewrites the file of outcomes`() async throws {
        var text = ""
        for exchange in RecordedAPIExchange.all {
            text += "\(exchange.name): \(try await Self.outcome(of: exchange))\n"
        }
        try text.write(to: Self.file, atomically: true, encoding: .utf8)
        Issue.record("recorded: read the difference")
    }

    // MARK: Decoding a response

    private static func outcome(of exchange: RecordedAPIExchange) async throws -> String {
        do { return try await replay(exchange) } catch let error as ClusterAPIError { return describe(error) }
    }

    private static func replay(_ exchange: RecordedAPIExchange) async throws -> String {
        let (method, path) = (exchange.method, exchange.pathWithoutQuery)
        func ask(_ more: StubResponses = [:], _ body: (KubernetesClient) async throws -> String) async throws -> String
        {
            try await StubAPIServer.call(more.merging(["\(method) \(path)": [exchange.answer]]) { $1 }, body).value
        }
        switch (method, exchange.pod) {
        case ("POST", let pod?) where path.hasSuffix("/eviction"):
            return try await ask { describe(try await $0.evict(pod: pod, uid: "u")) }
        case ("DELETE", let pod?): return try await ask { describe(try await $0.delete(pod: pod, uid: "u")) }
        case ("PATCH", _) where path.hasPrefix("/api/v1/nodes/"):
            let node = StubResponse.json(object(exchange.last, #""resourceVersion":"7""#, spec: ""))
            let script = [
                "GET /api/v1/nodes/\(exchange.last)": [node], "PATCH /api/v1/nodes/\(exchange.last)": [exchange.answer],
            ]
            return try await ask(script) { "\(try await $0.cordon(node: exchange.last, owner: "run-1"))" }
        case ("POST", _) where path.hasSuffix("/leases"): return try await lease(exchange, isNew: true)
        case ("PUT", _) where path.contains("/leases/"): return try await lease(exchange, isNew: false)
        case ("GET", _) where exchange.watch == "true": return try await watch(exchange)
        case ("GET", _) where path.hasPrefix("/api/v1/nodes/"):
            return try await ask { try await $0.readNode(exchange.last).map(describe) ?? "no such node" }
        case ("GET", _) where kinds[path] != nil: return try await list(exchange)
        case ("GET", _) where path == "/version":
            let version = { (stated: APIServerVersion) in "version \(stated.release.map { "\($0)" } ?? "unknown")" }
            return try await ask { version(try await KubernetesClient.serverVersion($0.requester)) }
        default: return try await ask { try await replayOtherRequest(exchange, $0) }
        }
    }

    private static let kinds = Dictionary(grouping: WatchedResourceKind.all(policyVersion: "policy/v1"), by: \.path)

    private static func lease(_ exchange: RecordedAPIExchange, isNew: Bool) async throws -> String {
        let path = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases"
        let seen = "{\"metadata\":{\"name\":\"evenkeel\",\"resourceVersion\":\"5\"},\"spec\":{\"holderIdentity\":\"\"}}"
        var script = [(isNew ? "POST \(path)" : "PUT \(path)/evenkeel"): [exchange.answer]]
        if !isNew { script["GET \(path)/evenkeel"] = [.json(seen)] }
        let call = try await StubAPIServer.call(script) {
            try await $0.acquireLease(holder: "run-1", duration: .seconds(30))
        }
        return "\(try call.value)"
    }

    /// Replays a list response. Later pages and repeated requests get an empty list.
    private static func list(_ exchange: RecordedAPIExchange) async throws -> String {
        let (key, kind) = ("GET \(exchange.pathWithoutQuery)", kinds[exchange.pathWithoutQuery]?.first?.type.kind ?? "")
        let call = try await StubAPIServer.call([key: [exchange.answer, .list(kind)]]) { try await $0.snapshot() }
        let (cluster, asked) = (try call.value, call.api.requests(key).count)
        let counts = [
            ("nodes", cluster.nodes.count), ("pods", cluster.pods.count), ("budgets", cluster.budgets.count),
            ("workloads", cluster.workloads.count), ("volumes", cluster.volumes.count),
        ]
        let found = counts.filter { $0.1 > 0 }.map { "\($0.1) \($0.0)" }
        return (found.isEmpty ? "nothing" : found.joined(separator: ", ")) + (asked > 1 ? ", asked \(asked) times" : "")
    }

    private static func watch(_ exchange: RecordedAPIExchange) async throws -> String {
        var stream = exchange.answer
        stream.ends = stream.body.contains("\"ERROR\"")
        let expected = stream.ends ? 2 : stream.body.split(separator: "\n").count { !$0.contains("\"BOOKMARK\"") } + 1
        return try await StubAPIServer.withClient(["WATCH \(exchange.pathWithoutQuery)": [stream, .openWatch]]) {
            client,
            _ in
            var counts: [String: Int] = [:]
            for try await observation in client.observe().prefix(expected) {
                counts[describe(observation), default: 0] += 1
            }
            return counts.sorted { $0.key < $1.key }.map { "\($0.value) \($0.key)" }.joined(separator: ", ")
        }
    }

    /// Replays a request that the client never sends. The client can still classify the response as a success or a
    /// failure, and decide on a retry.
    private static func replayOtherRequest(
        _ exchange: RecordedAPIExchange,
        _ client: KubernetesClient
    ) async throws -> String {
        let method = HTTPRequest.Method(rawValue: exchange.method) ?? .GET
        let request = APITransport.Request(method: method, path: exchange.pathWithoutQuery, purpose: "ask")
        let answer = try await client.transport.exchange(request)
        if answer.isSuccess { return "done" }
        let failure = APIStatus(answer).failure(request, at: "server")
        let wait = failure.retryAfter.map { ", after \($0)" } ?? ""
        return "\(describe(failure.error))\(failure.isRetryable ? ", may pass" : "")\(wait)"
    }

    // MARK: Descriptions

    private static func describe(_ node: Node) -> String {
        let taints = node.taints.map { "\($0.key):\($0.effect.rawValue)" }.joined(separator: ",")
        return "node \(node.name), \(node.ready ? "ready" : "not ready"), "
            + "\(node.unschedulable ? "cordoned" : "open"), taints [\(taints)]"
    }

    private static func describe(_ observation: ClusterWatchEvent) -> String {
        switch observation {
        case .snapshot: "snapshot"
        case .relisted: "relisted"
        case .interrupted: "interrupted"
        case .upToDate: "answered"
        case .change(.node): "node"
        case .change(.pod): "pod"
        case .change(.podGone): "pod gone"
        case .change(.budget): "budget"
        case .change: "other"
        }
    }

    private static func describe(_ outcome: EvictionOutcome) -> String {
        switch outcome {
        case .admitted: "admitted"
        case .gone: "gone"
        case .blockedByBudget(let message): "budget spent: \(message)"
        case .budgetNotProcessed(let pause): "budget not counted, again after \(pause)"
        case .overloaded(let pause): "server overloaded, again after \(pause)"
        case .denied(let message): "denied: \(message)"
        case .impossible: "impossible for ever"
        case .namespaceTerminating: "its namespace is ending"
        }
    }

    private static func describe(_ error: ClusterAPIError) -> String {
        let code = error.description.split { !$0.isNumber }.first { $0.count == 3 && $0 != "127" }
        return "\(error.kind) (\(code ?? "-"))"
    }
}
