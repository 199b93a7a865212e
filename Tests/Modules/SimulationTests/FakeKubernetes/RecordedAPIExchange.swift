import Foundation
import Simulation
import Testing

/// A recorded request to a real API server, and its response.
struct RecordedAPIExchange: Sendable {
    let name: String
    var method: String
    var target: String
    var headers: [(String, String)]
    var body: FakeAPIJSONValue
    let status: Int
    let answerHeaders: [String: String]
    let answer: FakeAPIJSONValue

    init(_ name: String) throws {
        let file = URL(filePath: #filePath).deletingLastPathComponent()
            .appending(path: "Recordings/\(name.replacing("/", with: "__")).json")
        let json = try FakeAPIJSONValue(parsing: Array(try Data(contentsOf: file)))
        self.name = name
        method = try #require(json["request", "method"]?.string)
        target = try #require(json["request", "path"]?.string)
        headers = (json["request", "headers"]?.stringMembers ?? []).map { ($0.key, $0.value) }
        body = json["request", "body"] ?? .null
        status = try #require(json["status"]?.integer)
        let pairs = (json["headers"]?.array ?? []).compactMap { pair -> (String, String)? in
            guard let both = pair.array, both.count == 2 else { return nil }
            return (both[0].string?.lowercased() ?? "", both[1].string ?? "")
        }
        answerHeaders = Dictionary(pairs) { $1 }
        answer = json["body"] ?? .null
    }

    /// Sends the recorded request to the fake cluster.
    func replay(on cluster: inout FakeKubernetes) -> FakeAPIResponse {
        let bytes: [UInt8] =
            switch body {
            case .null: []
            case .string(let text): Array(text.utf8)
            default: body.bytes
            }
        let request = FakeAPIRequest(method: method, target: target, headers: headers, body: bytes)
        return cluster.handle(request, now: cluster.now)
    }

    /// Compares the response with the recorded one: status code, headers and the fields of a Status object. Ignores
    /// UIDs and revisions.
    func expect(_ response: FakeAPIResponse, comparingMessages: Bool = true) {
        #expect(response.status == status, "\(name): \(response.text)")
        for header in ["content-type", "retry-after", "warning"] {
            #expect(response.header(header) == answerHeaders[header], "\(name): \(header)")
        }
        guard answer.object != nil else {
            #expect(response.text == answer.string, "\(name)")
            return
        }
        let mine = response.json ?? .null
        #expect(mine["kind"] == answer["kind"], "\(name)")
        #expect(Set(mine.object?.keys ?? []) == Set(answer.object?.keys ?? []), "\(name)")
        guard answer["kind"] == "Status" else { return }
        #expect(mine["reason"] == answer["reason"], "\(name)")
        #expect(mine["code"] == answer["code"], "\(name)")
        #expect(keys(mine["details"]) == keys(answer["details"]), "\(name)")
        #expect(causes(mine, comparingMessages) == causes(answer, comparingMessages), "\(name)")
        for field in ["name", "kind", "group", "retryAfterSeconds"] {
            #expect(mine["details", field] == answer["details", field], "\(name): details.\(field)")
        }
        if comparingMessages { #expect(plain(mine["message"]) == plain(answer["message"]), "\(name)") }
    }

    private func keys(_ value: FakeAPIJSONValue?) -> Set<String> { Set(value?.object?.keys ?? []) }

    private func causes(_ status: FakeAPIJSONValue, _ withMessages: Bool) -> [[String?]] {
        (status["details", "causes"]?.array ?? []).map { cause in
            [cause["reason"]?.string, cause["field"]?.string, withMessages ? plain(cause["message"]) : nil]
        }
    }

    private func plain(_ message: FakeAPIJSONValue?) -> String? {
        message?.string?.replacing(/\([0-9a-f-]+\)/, with: "(…)").replacing(/current: \d+/, with: "current: …")
    }
}
