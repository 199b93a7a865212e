import ClusterModel
import Foundation
import LibCrypto

/// Signs requests with AWS Signature Version 4.
///
/// Source: "Create a signed AWS API request" in the IAM user guide.
struct AWSRequestSigner: Sendable {
    var credentials: AWSCredentials
    var region: String
    var service: String

    private static let algorithm = "AWS4-HMAC-SHA256"

    /// Adds the date and authorization headers. All headers of the request are signed.
    func sign(_ request: inout AWSRequest, at now: Instant) {
        let time = Self.compactTimestamp(now)
        request.headers["X-Amz-Date"] = time
        request.headers["X-Amz-Security-Token"] = credentials.sessionToken
        var headers = request.headers.reduce(into: [:]) { $0[$1.key.lowercased()] = Self.trimmed($1.value) }
        headers["host"] = Self.host(of: request.url)
        let names = headers.keys.sorted()
        let canonical = [
            request.method, Self.path(of: request.url), Self.query(of: request.url),
            names.map { "\($0):\(headers[$0, default: ""])\n" }.joined(), names.joined(separator: ";"),
            SHA256.digest(of: request.body).hexadecimal,
        ].joined(separator: "\n")
        let scope = "\(time.prefix(8))/\(region)/\(service)/aws4_request"
        let text = [Self.algorithm, time, scope, SHA256.digest(of: canonical.utf8).hexadecimal].joined(separator: "\n")
        let signature = Self.hmac(text, key: signingKey(on: String(time.prefix(8)))).hexadecimal
        request.headers["Authorization"] =
            "\(Self.algorithm) Credential=\(credentials.keyID)/\(scope), SignedHeaders=\(names.joined(separator: ";")), "
            + "Signature=\(signature)"
    }

    /// The signing key for one day, region and service.
    func signingKey(on day: String) -> [UInt8] {
        [day, region, service, "aws4_request"].reduce(Array("AWS4\(credentials.secret)".utf8)) {
            Self.hmac($1, key: $0)
        }
    }

    private static func hmac(_ text: String, key: [UInt8]) -> [UInt8] { HMAC.sha256(of: Array(text.utf8), key: key) }

    /// Formats a time like `20150830T123600Z`.
    private static func compactTimestamp(_ now: Instant) -> String {
        "\(now)".prefix { $0 != "." }.filter { $0 != "-" && $0 != ":" } + "Z"
    }

    private static func trimmed(_ value: String) -> String {
        value.split(separator: " ", omittingEmptySubsequences: true).joined(separator: " ")
    }

    private static func host(of url: URL) -> String {
        let host = url.host() ?? ""
        let usual = url.scheme == "http" ? 80 : 443
        return url.port.map { $0 == usual ? host : "\(host):\($0)" } ?? host
    }

    private static func path(of url: URL) -> String { url.path().isEmpty ? "/" : url.path() }

    private static func query(of url: URL) -> String {
        (url.query() ?? "").split(separator: "&").map { $0.contains("=") ? String($0) : "\($0)=" }.sorted()
            .joined(separator: "&")
    }
}
