import ClusterModel
import Foundation
import TestSupport
import Testing

/// A recorded request and response of a real API server (Kubernetes 1.36.2).
///
/// Long lists and watches keep only some of their items, unchanged.
struct RecordedAPIExchange: Decodable, Sendable, CustomTestStringConvertible {
    var name, method, path, status, watch: String
    var headers: [String: String]
    var body: String?
    /// The body in Base64, if it is not text.
    var base64: String?

    var testDescription: String { name }

    /// The path without its query.
    var pathWithoutQuery: String { String(path.prefix { $0 != "?" }) }

    /// The last part of the path.
    var last: String { String(pathWithoutQuery.split(separator: "/").last ?? "") }

    /// The pod that the path names. Nil if the path is not about a pod.
    var pod: PodID? {
        let parts = pathWithoutQuery.split(separator: "/").map(String.init)
        guard parts.count >= 6, parts[2] == "namespaces", parts[4] == "pods" else { return nil }
        return PodID(namespace: parts[3], name: parts[5])
    }

    var answer: StubResponse {
        StubResponse(
            status: Int(status) ?? 0,
            headers: headers.map { ($0.key, $0.value) },
            body: body ?? "",
            bytes: base64.flatMap { Data(base64Encoded: $0) }.map { Array($0) }
        )
    }

    static let all: [RecordedAPIExchange] = {
        let url = Project.file("Tests/Modules/KubernetesTests/Recordings/exchanges.ndjson")
        let text = (try? String(contentsOf: url, encoding: .utf8)) ?? ""
        return text.split(separator: "\n").compactMap { line in
            try? JSONDecoder().decode(RecordedAPIExchange.self, from: Data(line.utf8))
        }
    }()
}
