import Config
import Foundation
import HTTP
import Support

/// Sends the requests of `http` and `prometheus` gates. Each check returns nil if it passes.
struct GateHTTPClient: Sendable {
    let options: HTTPOptions

    func failureReason(of url: String) async throws -> String? {
        let response = try await fetch(url, of: url, logAs: HTTPRequestLogDescription("gate"))
        return (200..<400).contains(response.status) ? nil : "\(url.urlWithoutSecrets) returned \(response.status)"
    }

    func failureReason(of query: String, at server: String, below: Double?, above: Double?) async throws -> String? {
        let displayURL = server.urlWithoutSecrets
        var parts = URLComponents(string: server + "/api/v1/query")
        parts?.queryItems = [URLQueryItem(name: "query", value: query)]
        // Escape plus signs in the URL's query. The server would otherwise read them as spaces.
        guard let url = parts?.string?.replacing("+", with: "%2B") else { return "\(displayURL) is not a valid URL" }
        let response = try await fetch(
            url,
            of: server,
            logAs: HTTPRequestLogDescription("prometheus", path: "/api/v1/query")
        )
        guard response.status == 200 else { return "\(displayURL) returned \(response.status)" }
        guard let values = PrometheusInstantQuery.values(in: Data(response.bytes)) else {
            return "\(displayURL) did not return an instant vector for the query"
        }
        return PrometheusInstantQuery.failureReason(for: values, below: below, above: above)
    }

    private func fetch(
        _ url: String,
        of server: String,
        logAs label: HTTPRequestLogDescription
    ) async throws -> HTTPResponse {
        do {
            let request = HTTPRequest(.GET, url, timeout: .seconds(10), logLabel: label)
            return try await HTTPClient(options).send(request, maxResponseBytes: 1 << 22)
        } catch {
            throw ConnectionErrorMessage(error, to: server).map { UserError("\($0)") } ?? error
        }
    }
}
