import Foundation
import NIOHTTP1
import TestServers
import TestSupport

@testable import Kubernetes

/// One response of the stub API server.
struct StubResponse: Sendable {
    var status = 200
    var headers: [(String, String)] = [("Content-Type", "application/json")]
    var body: String
    /// A binary body that replaces `body`.
    var bytes: [UInt8]?
    /// False keeps the response open, as for a running watch.
    var ends = true

    var steps: [TestWebServer.ResponseStep] {
        [.head(status, HTTPHeaders(headers)), .bytes(bytes ?? Array(body.utf8))] + (ends ? [.end] : [])
    }

    static func json(_ body: String, status: Int = 200) -> StubResponse { StubResponse(status: status, body: body) }

    /// Returns a watch response with these lines.
    static func stream(_ lines: [String], ends: Bool = true) -> StubResponse {
        StubResponse(body: lines.map { $0 + "\n" }.joined(), ends: ends)
    }

    static func version(_ release: String) -> StubResponse { json(#"{"major":"1","gitVersion":"\#(release)"}"#) }

    static func failure(_ code: Int, _ message: String) -> StubResponse {
        json(#"{"kind":"Status","status":"Failure","message":\#(quoted(message)),"code":\#(code)}"#, status: code)
    }

    static let openWatch = stream([], ends: false)
    static let unavailable = json("{}", status: 503)
    static let badToken = common("auth-bad-token-401")
    static let forbidden = common("auth-forbidden-list-nodes-403")
    static let conflict = common("patch-stale-409")
    static let timeout = common("patch-timeout-504")
    static let overloaded = common("list-overloaded-text")

    private static func common(_ name: String) -> StubResponse {
        do { return try recorded(name) } catch { preconditionFailure("\(error)") }
    }

    /// Loads a response from the `Recordings` folder. The file has the status, the headers, an empty line and the body.
    static func recorded(_ name: String) throws -> StubResponse {
        let url = Project.file("Tests/Modules/KubernetesTests/Recordings/\(name).http")
        let text = try String(contentsOf: url, encoding: .utf8)
        let halves = text.split(separator: "\n\n", maxSplits: 1, omittingEmptySubsequences: false)
        let head = halves[0].split(separator: "\n")
        let headers = head.dropFirst().compactMap { line -> (String, String)? in
            guard let colon = line.firstIndex(of: ":") else { return nil }
            return (String(line[..<colon]), String(line[line.index(colon, offsetBy: 2)...]))
        }
        return StubResponse(
            status: Int(head[0]) ?? 0,
            headers: headers,
            body: halves.count > 1 ? String(halves[1]) : ""
        )
    }

    /// Returns a list response with these items.
    static func list(_ kind: String, _ items: [String] = [], version: String = "100", next: String = "") -> StubResponse
    {
        let more = next.isEmpty ? "" : ",\"continue\":\"\(next)\""
        return .json(
            "{\"kind\":\"\(kind)List\",\"metadata\":{\"resourceVersion\":\"\(version)\"\(more)},"
                + "\"items\":[\(items.joined(separator: ","))]}"
        )
    }
}
